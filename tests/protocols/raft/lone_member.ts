/** One Raft, b/0, whose peers a/0 and c/0 the test plays. Its election timeout is 15 ticks. */
import type { RaftMessage } from "../../../lib/protocols/raft/messages.ts";
import { Raft, type RaftOptions } from "../../../lib/protocols/raft/raft.ts";

export const A = "a/0";
export const B = "b/0";
export const C = "c/0";

/** The fields of a message that a test doesn't name. */
export const DEFAULTS = {
  requestVote: {
    preVote: false,
    transfer: false,
    lastLogIndex: 0,
    lastLogTerm: 0,
  },
  requestVoteReply: { preVote: false, voteGranted: true },
  appendEntries: {
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
    round: 0,
  },
  appendEntriesReply: {
    success: true,
    matchIndex: 0,
    prevLogIndex: 0,
    conflictIndex: 0,
    conflictTerm: 0,
    round: 0,
  },
  installSnapshot: {
    lastIncludedIndex: 5,
    lastIncludedTerm: 1,
    members: [A, B, C],
    offset: 0,
    data: "",
    done: false,
    round: 0,
  },
  installSnapshotReply: {
    lastIncludedIndex: 1,
    offset: 0,
    matchIndex: 0,
    round: 0,
  },
  timeoutNow: {},
};

export class LoneMember extends Raft {
  constructor(options: Partial<RaftOptions> = {}) {
    super({
      id: B,
      members: [A, B, C],
      electionTicks: 10,
      heartbeatTicks: 2,
      random: () => 0.5,
      ...options,
    });
  }

  /** Delivers a message, by default from a/0 in the current term. */
  hear(type: RaftMessage["type"], fields: object = {}) {
    const message = {
      type,
      from: A,
      to: B,
      term: this.currentTerm,
      ...DEFAULTS[type],
      ...fields,
    };
    this.step(message as RaftMessage);
    return this;
  }

  /** Gets entries with these terms from a leader of the last one. */
  withLog(...terms: number[]) {
    const entries = terms.map((term) => ({ term }));
    this.hear("appendEntries", { term: terms.at(-1), entries }).ready();
    return this;
  }

  /** Wins an election, and commits its first entry with a/0. */
  elected() {
    this.campaign();
    this.hear("requestVoteReply");
    this.hear("appendEntriesReply", { matchIndex: this.log.lastIndex }).ready();
    return this;
  }

  wait(ticks: number) {
    for (let i = 0; i < ticks; i++) this.tick();
    return this;
  }

  /** Returns some fields of each message since the last call, as text. */
  sent(...fields: string[]) {
    return this.ready().messages.map((message) =>
      fields.map((field) => Reflect.get(message, field)).join(" ")
    );
  }
}
