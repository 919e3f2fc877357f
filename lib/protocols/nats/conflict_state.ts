/** Enforces the outcome of conflicts with other nodes on one local node. */
import { decodeForRouting } from "../../core/rpc/message.ts";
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
 * A node is evicted only if its rival is still announcing itself this many rounds
 * later. A process that resumes after a pause first reads stale announcements,
 * whose senders may have exited.
 */
const EVICTION_DELAY_ROUNDS = 2;

interface ConflictStateOptions {
  id: string;
  nodeIds: readonly string[];
  roster: Roster;
  /** Called with a log message when the node starts or stops refusing clients. */
  onStandoffChange(text: string): void;
  /** Called when the node must stop. */
  onEvicted(reason: Error): void;
}

/**
 * Tracks whether a node works normally, refuses clients (a standoff), or is muted.
 * A muted node receives no messages while its eviction is being confirmed.
 */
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

  /**
   * Compares the node's announcement, `own`, with each running node. Mutes or
   * evicts the node, or starts or ends a standoff, according to the verdicts. A muted
   * node is unmuted once no verdict is "stop".
   */
  update(own: Presence, running: readonly Announcement[]): void {
    const rivalsWithVerdict = (verdict: Verdict) =>
      running.filter((other) => judgeConflict(own, other, running) === verdict);
    // A verdict applies to this node, so "stop" means that the other node wins.
    const winners = rivalsWithVerdict("stop");
    if (isNonEmpty(winners)) return this.#muteOrEvict(own, winners);
    this.#mutedSinceRound = undefined;
    const [rival] = rivalsWithVerdict("refuse");
    if (rival) this.#refuseClients(own, rival);
    else this.#acceptClients();
  }

  /**
   * Returns whether a message may reach the node. A muted node gets none. During a
   * standoff, only clients' requests are refused. They get an error reply, unless
   * another process may serve them.
   */
  admitOrRefuse(line: string, endpoint: Endpoint): boolean {
    const { id, nodeIds, roster } = this.#options;
    const isMuted = this.#mutedSinceRound !== undefined;
    if (isMuted) return false;
    if (this.#standoff === undefined) return true;
    const { src, body } = decodeForRouting(line);
    const isClientRequest = !nodeIds.includes(src) &&
      body.in_reply_to === undefined;
    if (!isClientRequest) return true;
    // Another process with this node's id may execute the request. Stay silent in
    // that case, because a definite error would wrongly claim that the request had
    // no effect.
    const hasServingTwin = roster.nodes.some((other) =>
      other.id === id && !other.standoff
    );
    if (hasServingTwin) return false;
    const code = ErrorCode.temporarilyUnavailable;
    const text = `${id} ${describeStandoff(this.#standoff)}`;
    endpoint.refuse(line, { type: "error", code, text });
    return false;
  }

  #muteOrEvict(own: Presence, winners: NonEmpty<Announcement>): void {
    const { roster, onEvicted } = this.#options;
    this.#mutedSinceRound ??= roster.round;
    const evictionRound = this.#mutedSinceRound + EVICTION_DELAY_ROUNDS;
    // `winner.round` is the local round in which its latest announcement arrived.
    const isConfirmed = winners.some((winner) => winner.round >= evictionRound);
    if (isConfirmed) onEvicted(new Error(describeStop(own, winners)));
  }

  #refuseClients(own: Presence, rival: Presence): void {
    const { id, onStandoffChange } = this.#options;
    const isNewStandoff = this.#standoff === undefined;
    this.#standoff = {
      rival: `${rival.id} (${describeProcess(rival)})`,
      isReplaced: isRecoveredFrom(rival, own),
    };
    if (isNewStandoff) {
      onStandoffChange(`${id} ${describeStandoff(this.#standoff)}`);
    }
  }

  #acceptClients(): void {
    const { id, onStandoffChange } = this.#options;
    if (this.#standoff === undefined) return;
    this.#standoff = undefined;
    onStandoffChange(`${id} accepts clients again`);
  }
}
