/** Records the calls that the state machines of a simulation get. */
import type { LoggedCommand } from "../../../protocols/raft/inspection.ts";
import { canonical } from "../../../util/canonical.ts";

/** The number of different queries that reveal a machine's state. */
const MAX_PROBES = 30;

/** Later calls are left out, to bound the time that repeating them takes. */
const MAX_CALLS = 2000;

/** A call of a state machine's `read`. */
export interface Query {
  method: "read";
  query: unknown;
}

/** A call of a state machine's method. */
export type Call =
  | { method: "apply"; logged: LoggedCommand }
  | Query
  | { method: "save" };

/** The commands and queries of a run, in an order in which one machine could get them. */
export class MachineRecord {
  readonly calls: Call[] = [];
  /** The state before the first command, as JSON; `undefined` if `save` has failed. */
  initialState: string | undefined;
  /** The replicas' `compactAfter`, or the lowest one; `undefined` without replicas. */
  compactAfter: number | undefined;
  /** Whether a node has restored a snapshot during the run. */
  hasRestored = false;
  #lastIndex = 0;

  get hasCommands(): boolean {
    return this.#lastIndex > 0;
  }

  addReplica(compactAfter: number): void {
    this.compactAfter = Math.min(this.compactAfter ?? Infinity, compactAfter);
  }

  /** Adds a command, unless another replica has applied it before. */
  addCommand(logged: LoggedCommand): void {
    if (logged.index <= this.#lastIndex) return;
    this.#lastIndex = logged.index;
    this.#add({ method: "apply", logged });
  }

  addQuery(query: unknown): void {
    // Queries alone must not fill the record.
    if (this.hasCommands) this.#add({ method: "read", query });
  }

  /** Returns the run's different queries, or some of them if there are many. */
  listProbes(): Query[] {
    const queries = this.calls.filter((call) => call.method === "read");
    const distinct = new Map(queries.map((call) => [canonical(call), call]));
    return pickEvenly([...distinct.values()], MAX_PROBES);
  }

  #add(call: Call): void {
    if (this.calls.length < MAX_CALLS) this.calls.push(call);
  }
}

/** Returns up to `count` items at equal distances, including the last one. */
export function pickEvenly<T>(items: readonly T[], count: number): T[] {
  const partOf = (index: number) => Math.floor(index * count / items.length);
  return items.filter((_, index) => partOf(index + 1) > partOf(index));
}
