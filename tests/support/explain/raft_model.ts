/** A small Raft on a network that loses, delays and duplicates messages. */
import { MessageTable } from "../../../lib/testing/causes/messages/table.ts";
import type { TracedBody } from "../../../lib/testing/trace/event.ts";
import { Random } from "../../../lib/util/random.ts";
import type { Fields, Spelling } from "./raft_spellings.ts";

/** The choices that a correct Raft may make. */
export interface Variant {
  nodeCount: number;
  /** The fields that mark a pre-vote and its reply. */
  preVote: { suffix: string; flags: object } | undefined;
  hasIds: boolean;
  hasNoOps: boolean;
  echoesTerm: boolean;
  ignoresOldTerms: boolean;
  batchSize: number;
  /** The type of a snapshot, if the nodes compact their logs. */
  snapshotType: string | undefined;
  /** Whether the nodes restart, with their term, vote and log from a disk. */
  hasRestarts: boolean;
}

export const MISTAKES = [
  "votes twice",
  "counts old votes",
  "ignores logs",
  "ignores the previous term",
  "commits at once",
  "always truncates",
  "commits old terms",
  "has no disk",
] as const;
export type Mistake = typeof MISTAKES[number];

interface Entry {
  term: number;
  op: unknown;
}

/** The fields of all messages. Each has only some. */
interface Message {
  type: string;
  term: number;
  isPre?: boolean;
  msg_id?: number;
  last_log_index: number;
  last_log_term: number;
  vote_granted: boolean;
  prev_log_index: number;
  prev_log_term: number;
  entries: Entry[];
  leader_commit: number;
  success: boolean;
  match_index: number;
  /** Stands for a state machine's state. */
  state: string;
}

type Send = (dest: string, message: Partial<Message>, to?: Message) => void;

const STEPS = 600;
const KEPT_ENTRIES = 2;

/** The Raft of the paper's figure 2. */
export const PLAIN: Variant = {
  nodeCount: 3,
  preVote: undefined,
  hasIds: true,
  hasNoOps: false,
  echoesTerm: false,
  ignoresOldTerms: false,
  batchSize: Infinity,
  snapshotType: undefined,
  hasRestarts: false,
};

/** Draws the choices of a correct Raft. */
export function drawVariant(random: Random): Variant {
  return {
    nodeCount: random.pick([3, 3, 5]),
    preVote: random.pick([
      undefined,
      undefined,
      { suffix: "_probe", flags: {} },
      { suffix: "", flags: { pre_vote: true } },
      { suffix: "", flags: { phase: 1 } },
    ]),
    hasIds: random.chance(0.5),
    hasNoOps: random.chance(0.5),
    echoesTerm: random.chance(0.3),
    ignoresOldTerms: random.chance(0.2),
    batchSize: random.pick([1, 3, Infinity]),
    snapshotType: random.pick([undefined, "install_snapshot", "catch_up"]),
    hasRestarts: random.chance(0.5),
  };
}

class Server {
  role: "follower" | "prober" | "candidate" | "leader" = "follower";
  #term = 0;
  #vote: string | undefined;
  #votes = new Set<string>();
  #log: Entry[] = [{ term: 0, op: null }];
  #commit = 0;
  #next = new Map<string, number>();
  #match = new Map<string, number>();

  constructor(
    readonly id: string,
    readonly peers: string[],
    readonly variant: Variant,
    readonly mistake: Mistake | undefined,
    readonly send: Send,
  ) {}

  get #last(): { last_log_index: number; last_log_term: number } {
    const index = this.#log.length - 1;
    return { last_log_index: index, last_log_term: this.#log[index]!.term };
  }

  campaign(isPre = this.variant.preVote !== undefined): void {
    this.role = isPre ? "prober" : "candidate";
    const term = this.#term + 1;
    if (!isPre) [this.#term, this.#vote] = [term, this.id];
    this.#votes = new Set([this.id]);
    for (const peer of this.peers) {
      this.send(peer, { type: "request_vote", term, isPre, ...this.#last });
    }
  }

  /** Forgets all but the term, the vote and the log. */
  reload(): void {
    [this.role, this.#commit] = ["follower", 0];
  }

  submit(op: unknown): void {
    this.#log.push({ term: this.#term, op });
    this.replicate();
  }

  replicate(): void {
    const { snapshotType, batchSize } = this.variant;
    for (const peer of this.peers) {
      const next = this.#next.get(peer)!;
      if (snapshotType && next < this.#commit - KEPT_ENTRIES) {
        const state = JSON.stringify(this.#log.slice(0, this.#commit + 1));
        this.send(peer, { type: snapshotType, term: this.#term, state });
        continue;
      }
      this.send(peer, {
        type: "append_entries",
        term: this.#term,
        prev_log_index: next - 1,
        prev_log_term: this.#log[next - 1]!.term,
        entries: this.#log.slice(next, next + batchSize),
        leader_commit: this.#commit,
      });
    }
  }

  receive(src: string, message: Message): void {
    const { type, term, isPre } = message;
    if (term > this.#term && !isPre) {
      [this.role, this.#term, this.#vote] = ["follower", term, undefined];
    }
    const isOld = term < this.#term;
    if (type === "request_vote_res") return this.#countVote(src, message);
    if (isOld && this.variant.ignoresOldTerms) return;
    if (type === "request_vote") return this.#answerCandidate(src, message);
    if (type.endsWith("_res")) return this.#noteProgress(src, message);
    if (!isOld) this.role = "follower";
    const reached = isOld ? undefined : this.#store(message);
    const success = reached !== undefined;
    this.send(src, {
      type: `${type}_res`,
      term: this.variant.echoesTerm ? term : this.#term,
      success,
      match_index: reached ?? this.#commit,
    }, message);
  }

  #answerCandidate(src: string, request: Message): void {
    const { term, isPre = false } = request;
    const own = this.#last;
    const lead = request.last_log_term - own.last_log_term ||
      request.last_log_index - own.last_log_index;
    const isCurrent = lead >= 0 || this.mistake === "ignores logs";
    const isFree = (this.#vote ?? src) === src ||
      this.mistake === "votes twice";
    const mayVote = isPre ? term > this.#term : term === this.#term && isFree;
    const isGranted = isCurrent && mayVote;
    if (isGranted && !isPre) this.#vote = src;
    this.send(src, {
      type: "request_vote_res",
      term: isPre || this.variant.echoesTerm ? term : this.#term,
      isPre,
      vote_granted: isGranted,
    }, request);
  }

  #countVote(src: string, { term, isPre, vote_granted }: Message): void {
    const isCurrent = term === this.#term + (isPre ? 1 : 0) ||
      this.mistake === "counts old votes";
    const isAwaited = this.role === (isPre ? "prober" : "candidate");
    if (!vote_granted || !isCurrent || !isAwaited) return;
    if (2 * this.#votes.add(src).size <= this.variant.nodeCount) return;
    if (isPre) return this.campaign(false);
    this.role = "leader";
    this.#next = new Map(this.peers.map((peer) => [peer, this.#log.length]));
    this.#match = new Map(this.peers.map((peer) => [peer, 0]));
    if (this.variant.hasNoOps) this.submit(null);
    else this.replicate();
  }

  /** Returns the index up to which the log now matches, or `undefined` for a refusal. */
  #store(message: Message): number | undefined {
    const isSnapshot = message.state !== undefined;
    const previous = isSnapshot ? 0 : message.prev_log_index;
    const entries: Entry[] = isSnapshot
      ? JSON.parse(message.state).slice(1)
      : message.entries;
    const own = this.#log[previous];
    const fits = isSnapshot || own?.term === message.prev_log_term ||
      this.mistake === "ignores the previous term";
    if (!own || !fits) return undefined;
    if (this.mistake === "always truncates") this.#log.length = previous + 1;
    for (const [i, entry] of entries.entries()) {
      const index = previous + 1 + i;
      if (this.#log[index]?.term === entry.term) continue;
      this.#log.length = index;
      this.#log.push(entry);
    }
    const reached = previous + entries.length;
    const commit = Math.min(message.leader_commit ?? reached, reached);
    this.#commit = Math.min(
      Math.max(this.#commit, commit),
      this.#log.length - 1,
    );
    return reached;
  }

  #noteProgress(src: string, { term, success, match_index }: Message): void {
    if (this.role !== "leader" || term !== this.#term) return;
    const lastIndex = this.#log.length - 1;
    this.#next.set(src, Math.min(match_index, lastIndex) + 1);
    if (!success) return;
    this.#match.set(src, Math.max(this.#match.get(src)!, match_index));
    const reached = [lastIndex, ...this.#match.values()].sort((a, b) => b - a);
    const index = this.mistake === "commits at once"
      ? lastIndex
      : reached[reached.length >> 1]!;
    const isOwn = this.#log[index]?.term === this.#term;
    if (!isOwn && this.mistake !== "commits old terms") return;
    this.#commit = Math.max(this.#commit, index);
  }
}

/** Plays a random run, and returns its messages. */
export function playRaft(
  seed: number,
  variant: Variant,
  spelling: Spelling,
  mistake?: Mistake,
): MessageTable {
  const random = new Random(seed, "schedule");
  const table = new MessageTable([], { dataKind: "registers" });
  const inFlight: { m: number; src: string; dest: string; message: Message }[] =
    [];
  let nowMs = 0;

  const senderFor = (src: string): Send => (dest, message, request) => {
    const m = table.messages.length;
    const { isPre, ...fields } = message;
    const { suffix = "", flags } = isPre && variant.preVote || {};
    const ids = request ? { in_reply_to: request.msg_id } : { msg_id: m + 1 };
    const plain: Fields = {
      ...fields,
      ...flags,
      ...variant.hasIds ? ids : {},
      type: message.type + suffix,
    };
    const body = spelling(plain) as TracedBody;
    table.add({ t: nowMs, e: "send", m, src, dest, body });
    inFlight.push({ m, src, dest, message: { ...message, ...ids } as Message });
  };
  const ids = Array.from({ length: variant.nodeCount }, (_, i) => `n${i}`);
  const start = (id: string) => {
    const peers = ids.filter((peer) => peer !== id);
    return new Server(id, peers, variant, mistake, senderFor(id));
  };
  const servers = new Map(ids.map((id) => [id, start(id)]));

  function restart(node: string): void {
    const fault = table.faults.length;
    table.add({ t: ++nowMs, e: "fault", fault, kind: "crash", node });
    table.add({ t: ++nowMs, e: "heal", fault });
    if (mistake === "has no disk") servers.set(node, start(node));
    else servers.get(node)!.reload();
  }

  let isolated: string | undefined;
  /** Mostly delivers one of the latest messages, so that others stay for long. */
  function deliver(): void {
    const choices = random.chance(0.1) ? inFlight.length : variant.nodeCount;
    const age = Math.floor(
      random.fraction() * Math.min(choices, inFlight.length),
    );
    const [flight] = inFlight.splice(inFlight.length - 1 - age, 1);
    if (!flight || flight.src === isolated || flight.dest === isolated) return;
    if (random.chance(0.05)) inFlight.unshift(flight);
    table.add({ t: nowMs, e: "recv", m: flight.m });
    servers.get(flight.dest)!.receive(flight.src, flight.message);
  }

  for (let step = 0; step < STEPS; step++) {
    if (random.chance(0.5)) nowMs++;
    if (random.chance(0.02)) isolated = random.pick([undefined, ...ids]);
    const mayRestart = variant.hasRestarts || mistake === "has no disk";
    if (mayRestart && random.chance(0.01)) restart(random.pick(ids));
    const server = servers.get(random.pick(ids))!;
    if (server.role === "leader" && random.chance(0.3)) {
      if (random.chance(0.5)) server.submit(`write ${step}`);
      else server.replicate();
    } else if (server.role !== "leader" && random.chance(0.04)) {
      server.campaign();
    } else {
      deliver();
    }
  }
  return table;
}
