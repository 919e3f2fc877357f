/**
 * Lays out the bars along a node's lane: its pending RPCs, crashes and pauses.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import type {
  FaultEvent,
  HealEvent,
  RpcEndEvent,
  RpcStartEvent,
} from "../trace/known_event.ts";
import type { Lanes } from "./lanes.ts";
import type { Row } from "./rows.ts";

/** The last column of bars. RPCs that find no free column share this one. */
export const MAX_COLUMN_INDEX = 9;

/** The outcome of an RPC, or "waiting" if the trace ends before it has one. */
export type RpcState = RpcEndEvent["how"] | "waiting";

/** A period in which a node waits for a reply, is down or is paused. */
export interface Bar {
  node: string;
  kind: RpcState | "crash" | "pause";
  tooltip: string;
  /**
   * Concurrent RPCs lie side by side, with column 0 next to the lane. Crashes and
   * pauses always have column 0.
   */
  column: number;
  laneX: number;
  fromY: number;
  toY: number;
}

/** A bar whose end is not known yet. */
type OpenBar = Omit<Bar, "laneX" | "toY">;

/** Returns the visible bars. Unfinished bars extend to `height`. */
export function layOutBars(
  rows: readonly Row[],
  lanes: Lanes,
  height: number,
): Bar[] {
  const tracker = new BarTracker(lanes);
  for (const { event, y } of rows) {
    if (event.e === "rpc") tracker.startRpc(event, y);
    else if (event.e === "end") tracker.endRpc(event, y);
    else if (event.e === "fault") tracker.startFault(event, y);
    else if (event.e === "heal") tracker.endFault(event, y);
  }
  return tracker.finish(height);
}

/** Identifies an RPC. A `msg_id` is unique only within its node. */
function toRpcKey(node: string, msgId: number): string {
  return `${node} ${msgId}`;
}

/** Pairs the start and end events of RPCs and faults to form bars. */
class BarTracker {
  readonly #lanes: Lanes;
  /** The pending RPCs, by node and `msg_id`. */
  readonly #pendingRpcs = new Map<string, OpenBar>();
  /** For each node, the key of the latest RPC in each column. */
  readonly #columnsByNode = new Map<string, string[]>();
  /** The active crashes and pauses, by the fault's id. */
  readonly #outages = new Map<number, OpenBar>();
  readonly #closedBars: Bar[] = [];

  constructor(lanes: Lanes) {
    this.#lanes = lanes;
  }

  startRpc({ t: atMs, node, id: msgId }: RpcStartEvent, y: number): void {
    const key = toRpcKey(node, msgId);
    this.#pendingRpcs.set(key, {
      node,
      kind: "waiting",
      tooltip: `${node}: RPC ${msgId} waits from ${atMs} ms`,
      column: this.#takeColumn(node, key),
      fromY: y,
    });
  }

  endRpc(
    { t: atMs, node, id: msgId, how: outcome }: RpcEndEvent,
    y: number,
  ): void {
    const key = toRpcKey(node, msgId);
    const bar = this.#pendingRpcs.get(key);
    if (bar === undefined) return;
    this.#pendingRpcs.delete(key);
    const tooltip = `${bar.tooltip} to ${atMs} ms: ${outcome}`;
    this.#close({ ...bar, kind: outcome, tooltip }, y);
  }

  startFault(event: FaultEvent, y: number): void {
    if (event.kind !== "crash" && event.kind !== "pause") return;
    const { fault: faultId, node, kind } = event;
    const tooltip = `${node}: ${kind}`;
    this.#outages.set(faultId, { node, kind, tooltip, column: 0, fromY: y });
    if (kind === "crash") this.#cancelRpcs(node, y);
  }

  endFault({ fault: faultId }: HealEvent, y: number): void {
    const bar = this.#outages.get(faultId);
    if (bar === undefined) return;
    this.#outages.delete(faultId);
    this.#close(bar, y);
  }

  /** Closes the remaining bars at `y`, and returns all bars. */
  finish(y: number): Bar[] {
    for (const bar of this.#pendingRpcs.values()) this.#close(bar, y);
    for (const bar of this.#outages.values()) this.#close(bar, y);
    return this.#closedBars;
  }

  /** Puts an RPC into its node's first free column, and returns that column. */
  #takeColumn(node: string, rpcKey: string): number {
    const keys = getOrInsert(this.#columnsByNode, node, () => []);
    const isTaken = (column: number) => {
      const key = keys[column];
      // A restarted node may reuse a key in another column.
      return key !== undefined && this.#pendingRpcs.get(key)?.column === column;
    };
    let column = 0;
    while (column < MAX_COLUMN_INDEX && isTaken(column)) column++;
    keys[column] = rpcKey;
    return column;
  }

  /** Ends the bars of the RPCs that a node loses in a crash. */
  #cancelRpcs(node: string, y: number): void {
    for (const [key, bar] of this.#pendingRpcs) {
      if (bar.node !== node) continue;
      this.#pendingRpcs.delete(key);
      const tooltip = `${bar.tooltip}: lost in a crash`;
      this.#close({ ...bar, kind: "cancelled", tooltip }, y);
    }
  }

  /** Completes a bar, or drops it if it would be invisible. */
  #close(bar: OpenBar, toY: number): void {
    const laneX = this.#lanes.get(bar.node);
    if (laneX === undefined) return;
    // A bar that lies wholly outside the drawn time span has no height.
    if (toY <= bar.fromY) return;
    this.#closedBars.push({ ...bar, laneX, toY });
  }
}
