/** Elections of a small Raft cluster, for exploring every order of events, or for random walks. */
import type { Explorable } from "../../../../lib/testing/sim/mod.ts";
import type {
  Entry,
  Member,
  RaftMessage,
} from "../../../../lib/protocols/raft/messages.ts";
import { Raft, type StoredState } from "../../../../lib/protocols/raft/raft.ts";

/** Options of {@linkcode Elections}. */
export interface ElectionsOptions {
  /**
   * The initial situation.
   *
   * @default {"leader"}
   */
  scene?: keyof typeof SCENES;
  /**
   * Whether to use five members that may restart, without limits for the number of
   * actions. This suits random walks.
   *
   * @default {false}
   */
  walks?: boolean;
  /** Prints a line of the transcript. */
  print?: ((line: string) => void) | undefined;
}

const MEMBERS = ["n0/a", "n1/a", "n2/a", "n3/a", "n4/a"];
/** Maximum number of each of these actions. */
const BOUNDS = { double: 1, propose: 1, restart: 0 };
const UNBOUND = { double: Infinity, propose: Infinity, restart: Infinity };
/** Maximum number of messages in flight. Older ones get lost. */
const IN_FLIGHT_MAX = 12;

const CONTEST = [
  ...["depose-n0", "tick-n1", "tick-n2", "lose"], // no member knows a leader
  ...["tick-n1", "exchange", "tick-n2", "exchange"],
] as const;
/**
 * Initial situations. In each, n0 leads in term 1 and all members know it. Then
 * these steps follow: actions, `exchange` (all messages in flight arrive), `lose`
 * (they get lost), and `depose-n0` (n0 hears from no one until it steps down).
 */
const SCENES = {
  leader: [],
  /** There is no leader. n1 is a candidate in term 2, and n2 is about to win its pre-vote for the same term. */
  contest: CONTEST,
  /** n1 and n2 are candidates in term 2. n0 has voted for n1. */
  candidates: [...CONTEST, "deliver-24", "deliver-26"],
  /** n2 lacks an entry that n0 has committed. n1 and n2 know no leader. */
  behind: [
    ...["propose-n0", "lose-n2", "exchange", "exchange", "lose"],
    ...["tick-n1", "tick-n2"],
  ],
} as const;

/** A message in flight. */
interface InFlightMessage {
  number: number;
  message: RaftMessage;
}

/** The state of a member before or after an action. */
interface Seen {
  term: number;
  votedFor: Member | undefined;
  isLeader: boolean;
  commitIndex: number;
  log: Entry[];
}

/**
 * Elections of three members with an election timeout of one tick, or of five with
 * two ticks for random walks. The actions are:
 * - `tick-ID`: one tick passes for a member. A follower starts an election. A leader
 *   sends heartbeats, or steps down if no majority has replied.
 * - `deliver-N`: message N arrives. A message that never arrives is lost.
 * - `double-N`: message N arrives, and a copy stays in flight.
 * - `propose-ID`: a leader gets a command.
 * - `restart-ID`: a member restarts with its persistent state.
 *
 * The invariants are those of the paper's figure 3:
 * - Election safety: a member votes once per term, and a term has one leader (§5.2).
 * - Leader append-only: a leader never changes its log (§5.3).
 * - Log matching: if two logs have an entry with the same index and term, they are
 *   the same up to that entry (§5.3).
 * - Leader completeness: a new leader has all committed entries (§5.4).
 * - State machine safety: committed entries stay, and are the same on all members.
 */
export class Elections implements Explorable {
  readonly #newRaft: (id: Member, stored?: StoredState) => Raft;
  readonly #rafts: Map<Member, Raft>;
  readonly #print: ((line: string) => void) | undefined;
  readonly #walks: boolean;
  readonly #left: typeof BOUNDS;
  #inFlight: InFlightMessage[] = [];
  #messages = 0;
  /** Leaders by term. */
  readonly #leaders: Map<number, Member> = new Map();
  /** Granted votes by term and member. */
  readonly #votes: Map<string, Member> = new Map();
  #problem: string | undefined;

  /** @param options The initial situation and the size of the cluster. */
  constructor(
    { scene = "leader", walks = false, print }: ElectionsOptions = {},
  ) {
    this.#print = print;
    this.#walks = walks;
    this.#left = { ...walks ? UNBOUND : BOUNDS };
    const members = MEMBERS.slice(0, walks ? 5 : 3);
    this.#newRaft = (id, stored) =>
      new Raft({
        ...{ id, members, random: () => 0, ...stored ? { stored } : {} },
        ...{ electionTicks: walks ? 2 : 1, heartbeatTicks: 1 },
      });
    this.#rafts = new Map(members.map((id) => [id, this.#newRaft(id)]));
    const [first] = this.#rafts.values();
    first!.campaign();
    this.#take(first!);
    while (this.#inFlight.length > 0) this.#exchange();
    first!.tick(); // sends the commit index to all
    this.#take(first!);
    while (this.#inFlight.length > 0) this.#exchange();
    for (const action of SCENES[scene]) {
      if (action === "exchange") this.#exchange();
      else if (action.startsWith("lose")) this.#lose(action.slice(5));
      else if (action === "depose-n0") {
        while (first!.role === "leader") { // until it notices that no one replies
          this.act("tick-n0");
          this.#lose("");
        }
      } else this.act(action);
    }
  }

  actions(): string[] {
    // Equal messages have the same effect, so only the first one counts.
    const numbers = [
      ...new Map(
        this.#inFlight.toReversed().map(({ number, message }) => [
          JSON.stringify(message),
          number,
        ]),
      ).values(),
    ].reverse();
    const leaders = [...this.#rafts].filter(([, { role }]) =>
      role === "leader"
    );
    const members = [...this.#rafts.keys()].map(shortOf);
    return [
      ...members.map((id) => `tick-${id}`),
      ...numbers.map((number) => `deliver-${number}`),
      ...this.#left.double > 0
        ? numbers.slice(this.#walks ? -1 : 0).map((number) =>
          `double-${number}`
        )
        : [],
      ...this.#left.propose > 0
        ? leaders.map(([id]) => `propose-${shortOf(id)}`)
        : [],
      // One member at a time, as restarts of all of them would be too many actions.
      ...this.#left.restart > 0
        ? [`restart-${members[this.#messages % members.length]}`]
        : [],
    ];
  }

  act(action: string): void {
    const [what, which] = action.split("-") as [string, string];
    if (what === "deliver" || what === "double") {
      return this.#deliver(Number(which), what === "double");
    }
    const id = MEMBERS.find((id) => shortOf(id) === which)!;
    const raft = this.#rafts.get(id)!;
    if (what === "restart") {
      this.#left.restart--;
      this.#rafts.set(id, this.#newRaft(id, raft.stored));
      return;
    }
    const seen = seenOf(raft);
    if (what === "tick") raft.tick();
    else {
      this.#left.propose--;
      raft.propose(`command of term ${raft.currentTerm}`);
    }
    this.#take(raft, seen);
  }

  state(): string {
    return JSON.stringify([
      this.#left,
      [...this.#rafts.values()].map((raft) => this.#stateOf(raft)),
      this.#inFlight.map(({ message }) => JSON.stringify(message)).sort(),
      [...this.#leaders].sort(),
      [...this.#votes].sort(),
    ]);
  }

  problem(): string | undefined {
    return this.#problem;
  }

  #stateOf(raft: Raft): unknown[] {
    const { currentTerm, votedFor, role, leader, commitIndex, log } = raft;
    const entries = log.slice(1).map(({ term, command }) => [term, command]);
    const progress = [...raft.progress].map(([member, known]) => {
      const { nextIndex, matchIndex, state, active, maySend } = known;
      return [member, nextIndex, matchIndex, state, active, maySend];
    }).sort();
    // Only candidates use their votes.
    const asks = role === "preCandidate" || role === "candidate";
    const votes = asks ? [...raft.votes].sort() : [];
    return [
      ...[currentTerm, votedFor, role, leader, commitIndex, entries],
      ...[progress, votes, raft.hasGivenWay],
    ];
  }

  #deliver(number: number, again: boolean): void {
    const one = this.#inFlight.find((one) => one.number === number)!;
    if (again) this.#left.double--;
    else this.#inFlight = this.#inFlight.filter((other) => other !== one);
    const { message } = one;
    const raft = this.#rafts.get(message.to)!;
    const seen = seenOf(raft);
    raft.step(message);
    this.#take(raft, seen);
  }

  /** Delivers all messages in flight. Replies to them stay in flight. */
  #exchange(): void {
    for (const { number } of [...this.#inFlight]) {
      this.#deliver(number, false);
    }
  }

  /** Drops all messages in flight to a member, or to any if `to` is empty. */
  #lose(to: string): void {
    this.#inFlight = this.#inFlight.filter(({ message }) =>
      !shortOf(message.to).includes(to)
    );
  }

  /** Sends the output of a member, and checks the invariants. */
  #take(raft: Raft, seen = seenOf(raft)): void {
    const { messages } = raft.ready();
    const now = seenOf(raft);
    for (const message of messages) this.#send(message);
    this.#look(raft, seen, now);
  }

  #send(message: RaftMessage): void {
    const { from, to, term, ...rest } = message;
    const number = this.#messages++;
    this.#inFlight.push({ number, message });
    if (this.#inFlight.length > IN_FLIGHT_MAX) this.#inFlight.shift();
    this.#print?.(
      `message ${number}, ${shortOf(from)} to ${shortOf(to)}, term ${term}: ${
        JSON.stringify(rest)
      }`,
    );
    if (message.type !== "requestVoteReply") return;
    if (message.preVote || !message.voteGranted) return;
    this.#vote(from, term, to);
  }

  #vote(voter: Member, term: number, candidate: Member): void {
    const key = `${term} ${voter}`;
    const before = this.#votes.get(key) ?? candidate;
    this.#votes.set(key, before);
    if (before === candidate) return;
    this.#violated(
      `election safety: ${shortOf(voter)} votes for ${
        shortOf(before)
      } and for ${shortOf(candidate)} in term ${term}`,
    );
  }

  #look(raft: Raft, before: Seen, now: Seen): void {
    const name = shortOf(raft.id);
    if (now.term !== before.term || raft.role !== "follower") {
      this.#print?.(`${name} is a ${raft.role} in term ${now.term}`);
    }
    if (raft.role === "candidate") this.#vote(raft.id, now.term, raft.id);
    if (now.term < before.term) {
      this.#violated(
        `${name} goes back to term ${now.term} from ${before.term}`,
      );
    }
    if (now.commitIndex < before.commitIndex) {
      this.#violated(
        `state machine safety: ${name} lowers its commit index from ${before.commitIndex} to ${now.commitIndex}`,
      );
    }
    const goesOn = before.isLeader && now.isLeader && before.term === now.term;
    if (goesOn && !isPrefix(before.log, now.log)) {
      this.#violated(`leader append-only: ${name} replaces entries of its log`);
    }
    if (now.isLeader && !goesOn) this.#elected(raft);
    for (const other of this.#rafts.values()) this.#compare(raft, other);
  }

  #elected({ id, currentTerm, log }: Raft): void {
    const leader = this.#leaders.get(currentTerm) ?? id;
    this.#leaders.set(currentTerm, leader);
    if (leader !== id) {
      this.#violated(
        `election safety: ${shortOf(leader)} and ${
          shortOf(id)
        } lead in term ${currentTerm}`,
      );
    }
    for (const other of this.#rafts.values()) {
      // A leader need not have entries that were committed in later terms.
      if (other.currentTerm > currentTerm) continue;
      const committed = other.log.slice(1, other.commitIndex);
      if (isPrefix(committed, log.slice(1))) continue;
      this.#violated(
        `leader completeness: ${
          shortOf(id)
        } leads in term ${currentTerm} but lacks entries that ${
          shortOf(other.id)
        } has committed`,
      );
    }
  }

  #compare(one: Raft, other: Raft): void {
    const [a, b] = [one.log.slice(1), other.log.slice(1)];
    const last = a.findLastIndex((entry, i) => entry.term === b[i]?.term);
    if (!isPrefix(a.slice(0, last + 1), b)) {
      this.#violated(
        `log matching: ${shortOf(one.id)} and ${
          shortOf(other.id)
        } have an entry of the same term at index ${
          last + 1
        }, but differ before it`,
      );
    }
    const committed = Math.min(one.commitIndex, other.commitIndex);
    if (isPrefix(a.slice(0, committed), b)) return;
    this.#violated(
      `state machine safety: ${shortOf(one.id)} and ${
        shortOf(other.id)
      } have both committed up to index ${committed}, but differ`,
    );
  }

  #violated(text: string): void {
    this.#problem ??= text;
  }
}

function seenOf({ currentTerm, votedFor, role, commitIndex, log }: Raft): Seen {
  return {
    term: currentTerm,
    votedFor,
    isLeader: role === "leader",
    commitIndex,
    log: log.slice(1),
  };
}

/** Whether a log starts with certain entries. */
function isPrefix(entries: readonly Entry[], log: readonly Entry[]): boolean {
  return entries.every(({ term, command }, i) =>
    log[i]?.term === term && log[i].command === command
  );
}

function shortOf(member: Member): string {
  return member.slice(0, member.indexOf("/"));
}
