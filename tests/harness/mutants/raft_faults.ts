/**
 * Faults of Raft implementations, planted by replacing public methods. Each must
 * be found by simulation: `deno task verify simulation`.
 */
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import { Node } from "../../../lib/core/node/node.ts";
import { JournaledRaft } from "../../../lib/protocols/raft/journaled_raft.ts";
import { Log } from "../../../lib/protocols/raft/log.ts";
import {
  type Member,
  memberOf,
  type RaftMessage,
  serverOf,
} from "../../../lib/protocols/raft/messages.ts";
import { Progress } from "../../../lib/protocols/raft/progress.ts";
import { Raft } from "../../../lib/protocols/raft/raft.ts";
import { Replica } from "../../../lib/protocols/raft/replica.ts";
import { Sessions } from "../../../lib/protocols/raft/sessions.ts";
import { RaftStorage } from "../../../lib/protocols/raft/storage.ts";

/** Restores the methods that a fault has replaced. */
export type Repair = () => void;

// deno-lint-ignore no-explicit-any -- accepts methods with any parameters
type Method = (...args: any[]) => any;

/** Names of the methods of `T`. */
type MethodOf<T> = {
  [K in keyof T]: T[K] extends Method ? K : never;
}[keyof T];

/**
 * Replaces a method of a class.
 *
 * @param prototype The prototype of the class.
 * @param name The method.
 * @param replacement Called with the object and its original method, then with the arguments.
 */
function replace<T extends object, K extends MethodOf<T>>(
  prototype: T,
  name: K,
  replacement: (self: T, original: T[K] & Method) => T[K],
): Repair {
  const original = prototype[name] as T[K] & Method;
  prototype[name] = function (this: T, ...args: unknown[]) {
    const bound = original.bind(this) as T[K] & Method;
    return (replacement(this, bound) as Method)(...args);
  } as T[K];
  return () => prototype[name] = original;
}

/** Replaces a getter of a class. */
function replaceGetter<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  replacement: (self: T, original: () => T[K]) => T[K],
): Repair {
  const property = Object.getOwnPropertyDescriptor(prototype, name)!;
  Object.defineProperty(prototype, name, {
    ...property,
    get(this: T) {
      return replacement(this, () => property.get!.call(this));
    },
  });
  return () => Object.defineProperty(prototype, name, property);
}

const all = (...repairs: Repair[]): Repair => () => {
  for (const repair of repairs) repair();
};

/** Changes each message that a member receives, or drops it. */
function receive(
  change: (message: RaftMessage, raft: Raft) => RaftMessage | undefined,
): Repair {
  return replace(Raft.prototype, "step", (raft, step) => (message) => {
    const changed = change(message, raft);
    if (changed) step(changed);
  });
}

/** Changes each message that a member sends, or drops it. */
function send(
  change: (message: RaftMessage, raft: Raft) => RaftMessage | undefined,
): Repair {
  return replace(Raft.prototype, "ready", (raft, ready) => () => {
    const result = ready();
    const messages = result.messages.flatMap((message) =>
      change(message, raft) ?? []
    );
    return { ...result, messages };
  });
}

/** Accepts messages of older terms, if they are of these types. */
function acceptOld(...types: RaftMessage["type"][]): Repair {
  return receive((message, { currentTerm }) =>
    types.includes(message.type) && message.term < currentTerm
      ? { ...message, term: currentTerm }
      : message
  );
}

/** The members whose replication progress a leader keeps, with writable properties. */
const progressOf = (raft: Raft) => raft.progress as Map<Member, Progress>;

/** Whether a leader has committed an entry of its own term. */
const hasCommitted = ({ log, commitIndex, currentTerm }: Raft) =>
  log.termAt(commitIndex) === currentTerm;

const mayBeDone = (error: unknown) =>
  error instanceof RpcError && !error.definite;

/** The faults by name. Each function plants one and returns its {@linkcode Repair}. */
export const RAFT_FAULTS: Readonly<Record<string, () => Repair>> = {
  // Elections
  "a member votes for several candidates in a term": () =>
    send((message) =>
      message.type === "requestVoteReply" && !message.preVote
        ? { ...message, voteGranted: true }
        : message
    ),
  "a member votes for candidates with older logs": () =>
    receive((message) =>
      message.type === "requestVote"
        ? { ...message, lastLogTerm: Infinity }
        : message
    ),
  "logs are compared by length, without the last term": () =>
    receive((message, { log }) =>
      message.type === "requestVote"
        ? { ...message, lastLogTerm: log.lastTerm }
        : message
    ),
  "a pre-vote counts as a vote": () =>
    receive((message, { role, currentTerm }) =>
      message.type === "requestVoteReply" && role === "candidate"
        ? { ...message, preVote: false, term: currentTerm }
        : message
    ),
  "a refusal counts as a vote": () =>
    receive((message, { role, currentTerm }) =>
      message.type === "requestVoteReply" && message.term <= currentTerm
        ? {
          ...message,
          voteGranted: true,
          term: currentTerm + (role === "preCandidate" ? 1 : 0),
        }
        : message
    ),
  "half of the members are a majority": () =>
    replace(Raft.prototype, "step", (raft, step) => (message) => {
      step(message);
      const { votes, log: { members } } = raft;
      const granted = [...votes.values()].filter(Boolean).length;
      const silent = members.find((member) => !votes.has(member));
      if (
        message.type === "requestVoteReply" && message.voteGranted &&
        2 * granted === members.length && silent !== undefined
      ) step({ ...message, from: silent });
    }),
  "votes of an earlier election count": () => acceptOld("requestVoteReply"),
  "messages of older terms are accepted": () =>
    acceptOld("requestVote", "appendEntries", "installSnapshot"),
  "a leader ignores replies of newer terms": () =>
    receive((message, { role, currentTerm }) =>
      role === "leader" && message.type.endsWith("Reply") &&
        message.term > currentTerm
        ? undefined
        : message
    ),
  "a follower starts elections although it hears its leader": () => {
    const ticks = new WeakMap<Raft, number>();
    return replace(Raft.prototype, "tick", (raft, tick) => () => {
      tick();
      const count = (ticks.get(raft) ?? 0) + 1;
      ticks.set(raft, count);
      if (count % 10 === 0) raft.campaign();
    });
  },

  // Replication
  "acknowledgements of older terms count": () =>
    acceptOld("appendEntriesReply"),
  "a leader commits entries of earlier terms by counting": () => {
    let leader: Raft | undefined;
    return all(
      replace(Raft.prototype, "step", (raft, step) => (message) => {
        const counts = raft.role === "leader" &&
          message.type === "appendEntriesReply" && message.success;
        leader = counts ? raft : undefined;
        step(message);
        leader = undefined;
      }),
      replace(
        Log.prototype,
        "termAt",
        (log, termAt) => (index) =>
          log === leader?.log && index > leader.commitIndex
            ? leader.currentTerm
            : termAt(index),
      ),
    );
  },
  "a leader appends no entry at the start of its term": () =>
    replace(Log.prototype, "append", (_, append) => (entry) => {
      if (entry.command !== undefined || entry.members) append(entry);
    }),
  "a follower acknowledges all of its log": () =>
    send((message, { log }) =>
      message.type === "appendEntriesReply" && message.success
        ? { ...message, matchIndex: log.lastIndex }
        : message
    ),
  "each refusal in flight lowers nextIndex again": () =>
    all(
      replace(
        Progress.prototype,
        "isStale",
        ({ state }) => () => state === "snapshot",
      ),
      replace(
        Progress.prototype,
        "probe",
        (progress, probe) => (nextIndex) =>
          probe(Math.min(nextIndex, progress.nextIndex - 1)),
      ),
    ),
  "a follower acknowledges entries that it ignores": () => {
    const ignored = new WeakMap<Raft, Map<number, number>>();
    return all(
      receive((message, raft) => {
        if (message.type === "appendEntries") {
          const { prevLogIndex, entries } = message;
          const ends = ignored.get(raft) ?? new Map<number, number>();
          ignored.set(
            raft,
            ends.set(prevLogIndex, prevLogIndex + entries.length),
          );
        }
        return message;
      }),
      send((message, raft) => {
        if (message.type !== "appendEntriesReply" || !message.success) {
          return message;
        }
        const end = ignored.get(raft)?.get(message.prevLogIndex) ?? 0;
        return { ...message, matchIndex: Math.max(message.matchIndex, end) };
      }),
    );
  },
  "a follower appends entries without comparing the previous one": () =>
    receive((message, { log }) =>
      message.type === "appendEntries"
        ? {
          ...message,
          prevLogTerm: log.termAt(message.prevLogIndex) ?? message.prevLogTerm,
        }
        : message
    ),
  "a follower removes entries that it receives again": () =>
    receive((message, { log }) => {
      if (
        message.type === "appendEntries" && message.entries.length > 0 &&
        message.prevLogIndex >= log.snapshot.index &&
        message.prevLogIndex < log.lastIndex
      ) log.truncate(message.prevLogIndex + 1);
      return message;
    }),
  "a follower keeps entries that differ from the leader's": () =>
    receive((message, { log }) =>
      message.type === "appendEntries"
        ? {
          ...message,
          entries: message.entries.map((entry, i) =>
            log.entryAt(message.prevLogIndex + 1 + i) ?? entry
          ),
        }
        : message
    ),
  "a follower commits entries that the leader may not have": () =>
    all(
      replace(Raft.prototype, "step", ({ log }, step) => (message) => {
        step(message);
        if (message.type !== "appendEntries") return;
        const { lastIndex: prevLogIndex, lastTerm: prevLogTerm } = log;
        const end = { prevLogIndex, prevLogTerm, entries: [], round: -1 };
        step({ ...message, ...end });
      }),
      send((message) =>
        message.type === "appendEntriesReply" && message.round === -1
          ? undefined
          : message
      ),
    ),
  "a leader commits with one member less than a majority": () =>
    replace(Raft.prototype, "step", (raft, step) => (message) => {
      const isAcknowledged = raft.role === "leader" &&
        message.type === "appendEntriesReply" && message.success;
      const others = isAcknowledged
        ? [...progressOf(raft)].filter(([member]) => member !== message.from)
        : [];
      const [, other] = others.at(-1) ?? [];
      if (!isAcknowledged || other === undefined) return step(message);
      const { matchIndex } = other;
      other.matchIndex = Math.max(matchIndex, message.matchIndex);
      step(message);
      other.matchIndex = matchIndex;
    }),

  // Reads
  "a leader answers reads without asking the others": () =>
    replace(Raft.prototype, "read", (raft, read) => () => {
      for (const progress of progressOf(raft).values()) {
        progress.round = Infinity;
      }
      return read();
    }),
  "a leader answers reads before it has committed an entry": () =>
    replace(Raft.prototype, "read", (raft, read) => () => {
      const id = read();
      const asked = raft.reads.at(-1);
      if (id !== undefined && asked && !hasCommitted(raft)) {
        asked.index = raft.commitIndex;
        asked.round = 0;
      }
      return id;
    }),
  "one member's answer confirms a read": () =>
    receive((message, raft) => {
      if (message.type === "appendEntriesReply") {
        for (const progress of progressOf(raft).values()) {
          progress.round = Math.max(progress.round, message.round);
        }
      }
      return message;
    }),
  "a read joins the round in flight": () =>
    replace(Raft.prototype, "read", (raft, read) => () => {
      const rounds = raft.reads.map(({ round }) => round).filter(isFinite);
      const id = read();
      const asked = raft.reads.at(-1);
      if (id !== undefined && asked && rounds.length > 0) {
        asked.index = raft.commitIndex;
        asked.round = Math.max(...rounds);
      }
      return id;
    }),

  // Snapshots
  "a snapshot is not applied": () =>
    replace(
      Raft.prototype,
      "ready",
      (_, ready) => () => ({ ...ready(), snapshot: undefined }),
    ),
  "a snapshot lacks the sessions": () =>
    replace(Sessions.prototype, "save", () => () => []),
  "sessions are not restored from a snapshot": () =>
    replace(Sessions.prototype, "restore", () => () => {}),
  "compaction removes the entries after the snapshot": () =>
    replace(Log.prototype, "compact", (log, compact) => (snapshot, keep) => {
      compact(snapshot, keep);
      if (log.lastIndex > snapshot.index) log.truncate(snapshot.index + 1);
    }),

  // Membership
  "a server that has lost its memory keeps its name": () =>
    replaceGetter(
      Raft.prototype,
      "id",
      (_, id) => memberOf(serverOf(id()), "0"),
    ),
  "a leader never adds a server that rejoins": () =>
    replace(Raft.prototype, "admit", () => () => {}),

  // Storage
  "a vote is not stored": () =>
    replaceGetter(Raft.prototype, "stored", (_, stored) => ({
      ...stored(),
      votedFor: undefined,
    })),
  "entries are acknowledged before they are stored": () => {
    const terms = new WeakMap<RaftStorage, number>();
    return replace(
      RaftStorage.prototype,
      "save",
      (storage, save) => (state) => {
        if (terms.get(storage) === state.currentTerm) return;
        terms.set(storage, state.currentTerm);
        save(state);
      },
    );
  },
  "a restarted server reuses the numbers of its commands": () =>
    replaceGetter(RaftStorage.prototype, "starts", () => 1),

  // Clients
  "a command that arrives twice is applied twice": () =>
    replace(
      Sessions.prototype,
      "apply",
      (sessions, once) => (asked, apply) =>
        sessions.resultOf(asked) ? apply(asked.command) : once(asked, apply),
    ),
  "a command is never answered if its leader steps down": () =>
    replace(
      Replica.prototype,
      "command",
      (_, command) => (...args) =>
        command(...args).catch((error) => {
          if (mayBeDone(error)) return new Promise(() => {});
          throw error;
        }),
    ),
  "a read is never answered if it fails": () =>
    replace(
      Replica.prototype,
      "read",
      (_, read) => (...args) =>
        read(...args).catch(() => new Promise(() => {})),
    ),
  "a command that may be lost is reported as done": () =>
    replace(
      Replica.prototype,
      "command",
      (_, command) => (...args) =>
        command(...args).catch((error) => {
          if (!mayBeDone(error)) throw error;
        }),
    ),
  "a command that may be done is reported as failed": () =>
    replace(
      Replica.prototype,
      "command",
      (_, command) => (...args) =>
        command(...args).catch((error) => {
          throw mayBeDone(error)
            ? new RpcError(ErrorCode.temporarilyUnavailable, "not done")
            : error;
        }),
    ),
  "a command is answered before it is committed": () =>
    replace(Replica.prototype, "command", (_, command) => (...args) => {
      command(...args).catch(() => {});
      return Promise.resolve();
    }),
};

/** Faults that only show if a node loses its disk, and isn't told that it has restarted. */
export const WIPE_FAULTS: Readonly<Record<string, () => Repair>> = {
  "a server believes its launcher that it is new": () =>
    replace(Node.prototype, "connect", (node, connect) => (transport) => {
      Object.defineProperty(node, "isToldOfRestarts", { value: true });
      connect(transport);
    }),
  "a server without data takes the place of its predecessor": () =>
    replace(JournaledRaft.prototype, "enter", (member, enter) => (founders) => {
      const server = serverOf(member.ensureOpen().raft.id);
      enter(founders, founders.find((one) => serverOf(one) === server));
    }),
};
