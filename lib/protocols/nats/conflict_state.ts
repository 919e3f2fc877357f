/** Applies the verdicts on conflicts to one node of this launcher. */
import { decode } from "../../core/rpc/message.ts";
import { ErrorCode } from "../../util/errors.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import {
  describeProcess,
  describeStandoff,
  describeStop,
} from "./conflict_texts.ts";
import { isRecoveredFrom, judgeConflict, type Verdict } from "./conflicts.ts";
import type { Endpoint } from "./endpoint.ts";
import type { Presence, Standoff } from "./presence.ts";
import type { Announcement, Roster } from "./roster.ts";

/**
 * A node is evicted only if its rival still announces itself after this many rounds. A
 * process that wakes up first reads old announcements, whose senders may be gone.
 */
const CONFIRMING_ROUNDS = 2;

interface ConflictStateOptions {
  id: string;
  nodeIds: readonly string[];
  roster: Roster;
  /** Called with a log line when the node begins or ceases to refuse clients. */
  onStandoffChange(text: string): void;
  /** Called when the node must stop. */
  onEvicted(reason: Error): void;
}

/** A node works normally, refuses clients, or is muted because it is about to be evicted. */
export class ConflictState {
  readonly #options: ConflictStateOptions;
  #mutedSinceRound: number | undefined;
  #standoff: Standoff | undefined;

  constructor(options: ConflictStateOptions) {
    this.#options = options;
  }

  /** The reason why the node refuses clients, if it does. */
  get standoff(): Standoff | undefined {
    return this.#standoff;
  }

  /** Judges the node, whose announcement is `own`, against each running node. */
  update(own: Presence, running: readonly Announcement[]): void {
    const rivalsWith = (verdict: Verdict) =>
      running.filter((other) => judgeConflict(own, other, running) === verdict);
    const winners = rivalsWith("stop");
    if (isNonEmpty(winners)) return this.#yieldTo(own, winners);
    this.#mutedSinceRound = undefined;
    const [rival] = rivalsWith("refuse");
    if (rival) this.#refuseClients(own, rival);
    else this.#acceptClients();
  }

  /** Returns whether a message may reach the node. A refused client gets an error reply. */
  admitOrRefuse(line: string, endpoint: Endpoint): boolean {
    const { id, nodeIds, roster } = this.#options;
    if (this.#mutedSinceRound !== undefined) return false;
    if (this.#standoff === undefined) return true;
    const { src, body } = decode(line);
    if (nodeIds.includes(src) || body.in_reply_to !== undefined) return true;
    // Another process of this node may execute the request. A definite error would then be false.
    const hasServingTwin = roster.nodes.some((other) =>
      other.id === id && !other.standoff
    );
    if (hasServingTwin) return false;
    const code = ErrorCode.temporarilyUnavailable;
    const text = `${id} ${describeStandoff(this.#standoff)}`;
    endpoint.refuse(line, { type: "error", code, text });
    return false;
  }

  #yieldTo(own: Presence, winners: NonEmpty<Announcement>): void {
    const { roster, onEvicted } = this.#options;
    this.#mutedSinceRound ??= roster.round;
    const confirmingRound = this.#mutedSinceRound + CONFIRMING_ROUNDS;
    if (winners.some(({ round }) => round >= confirmingRound)) {
      onEvicted(new Error(describeStop(own, winners)));
    }
  }

  #refuseClients(own: Presence, rival: Presence): void {
    const { id, onStandoffChange } = this.#options;
    const isNew = this.#standoff === undefined;
    this.#standoff = {
      rival: `${rival.id} (${describeProcess(rival)})`,
      isReplaced: isRecoveredFrom(rival, own),
    };
    if (isNew) onStandoffChange(`${id} ${describeStandoff(this.#standoff)}`);
  }

  #acceptClients(): void {
    const { id, onStandoffChange } = this.#options;
    if (this.#standoff === undefined) return;
    this.#standoff = undefined;
    onStandoffChange(`${id} accepts clients again`);
  }
}
