/** Rules for nodes that break a rule of Raft. */
import type {
  LossReason,
  LostEntry,
  RaftCause,
  Tally,
  TwoLeaders,
  TwoVotes,
} from "../detectors/cause.ts";
import { findRaftCause } from "../detectors/raft/find_broken_rule.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import { at, formatPreciseSeconds, type Phrase, say } from "../phrases.ts";
import type { Mark } from "../pointers.ts";
import { mark, markReplies } from "./marks.ts";
import type { Rule, RuleBlame, Rules } from "./rule.ts";

const RAFT_DEFAULTS: Omit<Rule<RaftCause>, "describe" | "marks"> = {
  find: findRaftCause,
  hides: [],
  label: "Cause",
  sourceToShow: "senders",
  holdsDespiteDelays: "always",
  breaksRaft: true,
  blame: blameSender,
};

/** The rule for each way to break Raft. */
export const RAFT_RULES: Rules<RaftCause> = {
  "two-votes": {
    ...RAFT_DEFAULTS,
    describe: describeTwoVotes,
    marks: (cause, subject) =>
      markBreach(cause, subject, `a second vote in term ${cause.term}`),
  },
  "two-leaders": {
    ...RAFT_DEFAULTS,
    describe: describeTwoLeaders,
    marks: (cause, subject) =>
      markBreach(cause, subject, `one of two leaders in term ${cause.term}`),
  },
  "lacks-entry": {
    ...RAFT_DEFAULTS,
    describe(cause) {
      const { node, term, entry, proof } = cause;
      return [
        ...say`${node} led term ${term} at ${at(proof.sentMs)} `,
        `without entry ${entry.index}, which ${describeCommit(cause)}`,
        ...describeReason(cause),
      ];
    },
    marks: markLoss,
  },
  "replaced-entry": {
    ...RAFT_DEFAULTS,
    shrinksTo: "lacks-entry",
    describe(cause) {
      const { node, term, entry, proof, isFollower } = cause;
      const action = isFollower
        ? `accepted another entry ${entry.index} from ${proof.dest}, the leader of term ${term},`
        : `sent another entry ${entry.index} as the leader of term ${term}`;
      return [
        ...say`${node} ${action} at ${at(proof.sentMs)}, `,
        `in place of the one that ${describeCommit(cause)}`,
        ...describeReason(cause),
      ];
    },
    marks: markLoss,
  },
  "accepted-mismatch": {
    ...RAFT_DEFAULTS,
    describe: ({ node, atMs, previous, messages: [reply] }) => [
      ...say`${node} accepted entries from ${reply.dest} at ${at(atMs)} `,
      `that must follow entry ${previous.index} of term ${previous.term}, `,
      "but it had never received that entry",
    ],
    marks: (cause, subject) =>
      markBreach(cause, subject, `lacks entry ${cause.previous.index}`),
  },
};

function describeTwoVotes(cause: TwoVotes): Phrase[] {
  const { node, term, candidates, crash, messages: [second, first] } = cause;
  const describeVote = (candidate: string, atMs: number) =>
    say`for ${candidate === node ? "itself" : candidate} at ${at(atMs)}`;
  return [
    `${node} voted twice in term ${term}: `,
    ...describeVote(candidates[0], first.sentMs),
    ", and ",
    ...describeVote(candidates[1], second.sentMs),
    crash ? ". It had restarted in between" : "",
  ];
}

function describeTwoLeaders(
  { node, term, votes, messages }: TwoLeaders,
): Phrase[] {
  const [own, rival] = messages;
  const [first, second] = own.m < rival.m ? [own, rival] : [rival, own];
  return [
    `term ${term} had two leaders: `,
    ...say`${first.src} from ${at(first.sentMs)}, `,
    ...say`and ${second.src} from ${at(second.sentMs)}`,
    votes ? `. ${describeVotes(node, votes)}` : "",
  ];
}

function describeVotes(node: string, { count, nodeCount }: Tally): string {
  return `${node} had only ${count} of ${nodeCount} votes in its term`;
}

function describeCommit({ committer }: LostEntry): string {
  return `${committer.node} committed in term ${committer.term}`;
}

function describeReason(cause: LostEntry): Phrase[] {
  return cause.reason ? [`. ${reasonText(cause.reason, cause)}`] : [];
}

function reasonText(
  reason: LossReason,
  { node, entry, committer }: LostEntry,
): string {
  switch (reason.kind) {
    case "few-copies": {
      const { count, nodeCount } = reason.copies;
      return `At that commit, only ${count} of ${nodeCount} nodes had received the entry`;
    }
    case "old-term":
      return `That entry is from term ${entry.term}, and ${committer.node} committed none of its own term after it`;
    case "few-votes":
      return describeVotes(node, reason.votes);
    case "holder":
      return describeHolder(reason, node);
  }
}

function describeHolder(
  { step: { src: holder }, setback }: LossReason & { kind: "holder" },
  leader: string,
): string {
  const receipt = `${holder} had confirmed that entry`;
  const vote = `voted for ${leader}`;
  if (setback === undefined) {
    return holder === leader ? receipt : `${receipt}, but ${vote}`;
  }
  const event = setback === "restart"
    ? "restarted"
    : "accepted a message whose entries end before it";
  return holder === leader
    ? `${receipt}, but then ${event}`
    : `${receipt}, but then ${event}, and ${vote}`;
}

/** Marks the blamed message. If a voter's mistake is not proven, its vote is a suspect, too. */
function markLoss(cause: LostEntry, subject: Subject): Mark[] {
  const { reason, node, messages: [blamed], entry } = cause;
  const marks = markBreach(cause, subject, labelLoss(cause));
  if (reason?.kind !== "holder") return marks;
  const { step, lateAppend } = reason;
  const isVoteSuspect = step !== blamed && step.src !== node;
  const label = { kind: "breaks-raft", text: labelVote(entry.index) } as const;
  const vote = isVoteSuspect ? mark(step, "breach", { label }) : [];
  return marks.toSpliced(1, 0, ...vote, ...markDelay(lateAppend));
}

function markDelay(append: TracedMessage | undefined): Mark[] {
  if (append === undefined) return [];
  const text = `delayed until ${formatPreciseSeconds(append.arrivedMs)}`;
  return mark(append, "breach", { label: { kind: "delayed", text } });
}

/** Says what the blamed message of a lost entry does. */
function labelLoss(cause: LostEntry): string {
  const { kind, entry: { index }, reason, node, messages: [blamed] } = cause;
  switch (reason?.kind) {
    case undefined:
      return `${
        kind === "replaced-entry" ? "replaces" : "lacks"
      } entry ${index}`;
    case "few-votes":
      return `lacks entry ${index}`;
    case "few-copies":
    case "old-term":
      return `commits entry ${index} too early`;
    case "holder":
      if (blamed === reason.step) {
        return blamed.src === node ? `lacks entry ${index}` : labelVote(index);
      }
      return reason.setback === "shorter-append"
        ? `accepts entries that end before entry ${index}`
        : `confirms entry ${index}`;
  }
}

function labelVote(index: number): string {
  return `votes for a log without entry ${index}`;
}

function markBreach(
  { messages: [blamed] }: RaftCause,
  subject: Subject,
  text: string,
): Mark[] {
  const label = { kind: "breaks-raft", text } as const;
  return [...mark(blamed, "breach", { label }), ...markReplies(subject)];
}

/** Directs the user to the sender of the blamed message, and to the period of the evidence. */
function blameSender({ messages }: RaftCause): RuleBlame {
  const [{ src: node, sentMs: atMs }] = messages;
  const timesMs = messages.map(({ sentMs }) => sentMs);
  const filter = {
    ends: [node],
    fromMs: Math.min(...timesMs),
    toMs: Math.max(...timesMs),
  };
  return { node, atMs, symptom: { kind: "messages" }, filter };
}
