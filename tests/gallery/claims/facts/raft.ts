/** Facts about broken rules of Raft. They need the paper's fields in snake case, and `in_reply_to`. */
import { getOrInsert } from "../../../../lib/util/get_or_insert.ts";
import { type Facts, labels, type Parts, says } from "../fact.ts";
import { arrival, sent } from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt } from "../texts.ts";

const APPEND = "append_entries";

function termOf(message: Message | undefined): number {
  return Number(message?.plain.term);
}

function appendsOf(run: Run, src = "", term?: string | number): Message[] {
  return sent(run, { src, type: APPEND }).filter((one) =>
    term === undefined || termOf(one) === +term
  );
}

function entriesOf({ plain }: Message): { term: number }[] {
  return Array.isArray(plain.entries) ? plain.entries : [];
}

function endOf(append: Message | undefined): number {
  if (!append) return NaN;
  return Number(append.plain.prev_log_index) + entriesOf(append).length;
}

/** Returns the term of the entry that an append contains for an index. */
function sentTerm(append: Message, index: number): number | undefined {
  const position = index - Number(append.plain.prev_log_index) - 1;
  return entriesOf(append)[position]?.term;
}

/** Returns the term that a leader's appends show for an index. */
function termAt(appends: Message[], index: number): number | undefined {
  return appends.map((one) =>
    one.plain.prev_log_index === index
      ? Number(one.plain.prev_log_term)
      : sentTerm(one, index)
  ).find((term) => term !== undefined);
}

function isVote({ plain }: Message): boolean {
  return plain.vote_granted === true;
}

function isAcceptance({ plain, request }: Message): boolean {
  return plain.success === true && request?.plain.type === APPEND;
}

/** Returns a node's votes in a term. A leader's requests for votes stand for its own. */
function votesOf(run: Run, src: string, term: string | number): Message[] {
  const granted = sent(run, { src })
    .filter((one) => isVote(one) && termOf(one.request) === +term);
  const requests = sent(run, { src, type: "request_vote" }).filter((one) =>
    termOf(one) === +term
  );
  return appendsOf(run, src, term).length > 0
    ? [...granted, ...requests]
    : granted;
}

function candidateOf(vote: Message): string {
  return isVote(vote) ? vote.dest : vote.src;
}

function hasRestarted(run: Run, first: Message, second: Message): boolean {
  return run.events.some((one) =>
    one.e === "fault" && one.kind === "crash" && one.node === first.src &&
    first.t <= one.t && one.t <= second.t
  );
}

/** Returns the pairs of votes that one node gave to different candidates in a term. */
function doubleVotes(run: Run): [Message, Message][] {
  return run.messages.filter(isVote).flatMap((vote) =>
    votesOf(run, vote.src, termOf(vote.request))
      .filter((other) => candidateOf(other) !== vote.dest)
      .map((other): [Message, Message] =>
        other.m < vote.m ? [other, vote] : [vote, other]
      )
  );
}

/** Counts the votes for a leader at its first append, including its own. */
function countVotes(run: Run, leader: string, term: string | number): number {
  const [start] = appendsOf(run, leader, term);
  const voters = sent(run, { dest: leader }).filter((one) =>
    start && isVote(one) && termOf(one.request) === +term &&
    one.m < start.m && arrival(one) <= start.t
  );
  return new Set([leader, ...voters.map(({ src }) => src)]).size;
}

function mayHave(run: Run, node: string, entry: Entry, at: Message): boolean {
  return appendsOf(run, node, entry.term).length > 0 ||
    sent(run, { dest: node, type: APPEND }).some((one) =>
      sentTerm(one, entry.index) === entry.term && one.m < at.m &&
      arrival(one) <= at.t
    );
}

interface Entry {
  index: number;
  term: number;
}

/** An entry, and the first append in which a leader calls it committed. */
interface Commit extends Entry {
  append: Message;
}

function findCommit(
  run: Run,
  leader: string,
  leaderTerm: string | number,
  index: number,
): Commit | undefined {
  const appends = appendsOf(run, leader, leaderTerm);
  const append = appends.find(({ plain }) =>
    Number(plain.leader_commit) >= index
  );
  const term = termAt(appends, index);
  return append && term ? { index, term, append } : undefined;
}

const commitsByRun = new WeakMap<Run, Commit[]>();

/** Returns the entries that each leader has called committed. */
function listCommits(run: Run): Commit[] {
  return getOrInsert(commitsByRun, run, () => {
    const leaders = Map.groupBy(
      appendsOf(run),
      (one) => `${one.src} ${termOf(one)}`,
    );
    return [...leaders.values()].flatMap((appends) => {
      const last = appends.at(-1)!;
      const length = Math.max(...appends.map(endOf)) + 1;
      return Array.from({ length }, (_, index) => index).flatMap((index) =>
        findCommit(run, last.src, termOf(last), index) ?? []
      );
    });
  });
}

function countCopies(run: Run, commit: Commit): number {
  return run.nodes.filter((node) =>
    node === commit.append.src || mayHave(run, node, commit, commit.append)
  ).length;
}

function isMinority(run: Run, count: number): boolean {
  return 2 * count <= run.nodes.length;
}

/** Returns the messages in which a node accepts or sends an entry, or a later one. */
function receipts(run: Run, src: string, { index, term }: Entry): Message[] {
  return sent(run, { src }).filter((one) => {
    const append = isAcceptance(one) ? one.request : one;
    return append?.plain.type === APPEND && endOf(append) >= index &&
      termAt(appendsOf(run, append.src, termOf(append)), index) === term;
  });
}

function isBehind(request: Message | undefined, entry: Entry): boolean {
  const { last_log_index: index, last_log_term: term } = request?.plain ?? {};
  return (Number(term) - entry.term || Number(index) - entry.index) < 0;
}

function lacksPrevious(reply: Message, run: Run): boolean {
  const { prev_log_index, prev_log_term } = reply.request?.plain ?? {};
  const entry = { index: Number(prev_log_index), term: Number(prev_log_term) };
  return isAcceptance(reply) && entry.term > 0 &&
    !mayHave(run, reply.src, entry, reply);
}

/** The leader that lacks a committed entry. */
interface Loss {
  commit: Commit;
  leader: string;
  term: string;
}

/** Checks the sentence that follows a lost entry. */
function isTrueReason(run: Run, text: string, loss: Loss): boolean {
  const { commit, leader, term } = loss;
  const { length } = run.nodes;
  const checks = [
    says("", () => true),
    says(
      "At that commit, only {count} of {count2} nodes had received the entry",
      (_, { count, count2 }) =>
        +count === countCopies(run, commit) && +count2 === length,
    ),
    says(
      "That entry is from term {count}, and {node} committed none of its own term after it",
      (_, { count, node }) =>
        +count === commit.term && node === commit.append.src &&
        !listCommits(run).some((one) => one.term === termOf(commit.append)),
    ),
    says(
      "{node} had only {count} of {count2} votes in its term",
      (_, { node, count, count2 }) =>
        node === leader && +count === countVotes(run, leader, term) &&
        +count2 === length,
    ),
    says(
      "{node} had confirmed that entry[, but then <restarted|accepted a message whose entries end before it>][, <but|and> voted for {peer}]",
      (_, parts) => isTrueHolder(run, text, parts, loss),
    ),
  ];
  return checks.some((check) => check(run, { kind: "", text }));
}

function isTrueHolder(
  run: Run,
  text: string,
  { node, peer }: Record<"node" | "peer", string>,
  { commit, leader, term }: Loss,
): boolean {
  const step = node === leader
    ? appendsOf(run, node, term)[0]
    : votesOf(run, node, term).find((vote) => candidateOf(vote) === leader);
  if (!step || (peer || node) !== leader) return false;
  const receipt = receipts(run, node, commit).findLast(({ m }) => m < step.m);
  if (!receipt) return false;
  if (text.includes("restarted")) return hasRestarted(run, receipt, step);
  return !text.includes("end before it") ||
    run.messages.slice(receipt.m, step.m).some((one) =>
      one.src === node && isAcceptance(one) && endOf(one.request) < commit.index
    );
}

const COMMIT = "{peer} committed in term {count3}[. {reason}]";
type LossParts = Parts<`{node} {count} {count2} {time} ${typeof COMMIT}`>;

/** Checks that an entry was committed, that `isLost` holds, and the reason. */
function isTrueLoss(
  run: Run,
  { node: leader, count: term, count2, peer, count3, reason }: LossParts,
  isLost: (commit: Commit) => boolean,
): boolean {
  const commit = findCommit(run, peer, count3, +count2);
  return commit !== undefined && isLost(commit) &&
    isTrueReason(run, reason, { commit, leader, term });
}

function isWithout(run: Run, append: Message, entry: Entry): boolean {
  const { src, plain } = append;
  const own = termAt(appendsOf(run, src, termOf(append)), entry.index);
  if (own !== undefined) return own !== entry.term;
  return Number(plain.prev_log_index) < entry.index ||
    Number(plain.prev_log_term) < entry.term;
}

function isOther(append: Message | undefined, entry: Entry): boolean {
  const term = append && sentTerm(append, entry.index);
  return term !== undefined && term !== entry.term;
}

/** Returns the committed entries that a voter had confirmed, and that its candidate lacks. */
function ignoredEntries(vote: Message, run: Run): Commit[] {
  return listCommits(run).filter((commit) =>
    isVote(vote) && isBehind(vote.request, commit) &&
    receipts(run, vote.src, commit).some(({ m }) => m < vote.m)
  );
}

export const RAFT = {
  "two-votes": {
    fact: "The node supported both candidates in that term, at those times.",
    checks: [says(
      "{node} voted twice in term {count}: for {peer} at {time} s, and for {peer2} at {time2} s[. It had restarted in between]",
      (run, { node, count, peer, time, peer2, time2 }, { text }) => {
        const find = (name: string, seconds: string) =>
          votesOf(run, node, count).find((vote) =>
            candidateOf(vote) === (name === "itself" ? node : name) &&
            isAt(seconds, vote)
          );
        const [first, second] = [find(peer, time), find(peer2, time2)];
        return first && second && peer !== peer2 &&
          hasRestarted(run, first, second) === text.includes("restarted");
      },
    )],
  },
  "two-leaders": {
    fact: "Both nodes sent their first append of that term at those times.",
    checks: [says(
      "term {count} had two leaders: {node} from {time} s, and {node2} from {time2} s[. {peer} had only {count2} of {count3} votes in its term]",
      (run, { count, node, time, node2, time2, peer, count2, count3 }) =>
        isAt(time, appendsOf(run, node, count)[0]) &&
        isAt(time2, appendsOf(run, node2, count)[0]) && node !== node2 &&
        (!peer ||
          ([node, node2].includes(peer) && +count3 === run.nodes.length &&
            +count2 === countVotes(run, peer, count))),
    )],
  },
  "lacks-entry": {
    fact:
      "A leader called the entry committed, and an append of a later leader shows a log without it.",
    checks: [says(
      `{node} led term {count} at {time} s without entry {count2}, which ${COMMIT}`,
      (run, parts) =>
        +parts.count > +parts.count3 &&
        isTrueLoss(
          run,
          parts,
          (commit) =>
            appendsOf(run, parts.node, parts.count).some((one) =>
              isAt(parts.time, one) && isWithout(run, one, commit)
            ),
        ),
    )],
  },
  "replaced-entry": {
    fact:
      "A leader called the entry committed, and the node sent or accepted one of another term for that index.",
    checks: [
      says(
        `{node} sent another entry {count2} as the leader of term {count} at {time} s, in place of the one that ${COMMIT}`,
        (run, parts) =>
          isTrueLoss(
            run,
            parts,
            (commit) =>
              appendsOf(run, parts.node, parts.count).some((one) =>
                isAt(parts.time, one) && isOther(one, commit)
              ),
          ),
      ),
      says(
        `{node} accepted another entry {count2} from {src}, the leader of term {count}, at {time} s, in place of the one that ${COMMIT}`,
        (run, parts) =>
          isTrueLoss(
            run,
            parts,
            (commit) =>
              sent(run, { src: parts.node, dest: parts.src }).some((one) =>
                isAcceptance(one) && isAt(parts.time, one) &&
                termOf(one.request) === +parts.count &&
                isOther(one.request, commit)
              ),
          ),
      ),
    ],
  },
  "accepted-mismatch": {
    fact:
      "The node accepted an append, although no append with its previous entry had arrived.",
    checks: [says(
      "{node} accepted entries from {peer} at {time} s that must follow entry {count} of term {count2}, but it had never received that entry",
      (run, { node, peer, time, count, count2 }) =>
        sent(run, { src: node, dest: peer }).some((one) =>
          isAt(time, one) && lacksPrevious(one, run) &&
          one.request?.plain.prev_log_index === +count &&
          one.request.plain.prev_log_term === +count2
        ),
    )],
  },
  "breaks-raft": {
    fact: "The message does what the label says.",
    except: "the number of the entry, which the cause's own fact confirms",
    checks: [
      labels(
        "a second vote in term {count}",
        (one, run, { count }) =>
          votesOf(run, one.src, count).some((other) =>
            other.m < one.m && candidateOf(other) !== candidateOf(one)
          ),
      ),
      labels(
        "one of two leaders in term {count}",
        (one, run, { count }) =>
          appendsOf(run, one.src, count).includes(one) &&
          appendsOf(run, "", count).some(({ src }) => src !== one.src),
      ),
      labels(
        "commits entry {count} too early",
        ({ plain }, _, { count }) => Number(plain.leader_commit) >= +count,
      ),
      labels(
        "accepts entries that end before entry {count}",
        (one, _, { count }) => isAcceptance(one) && endOf(one.request) < +count,
      ),
      labels(
        "votes for a log without entry {count}",
        (one, run) => ignoredEntries(one, run).length > 0,
      ),
      labels(
        "confirms entry {count}",
        (one, _, { count }) =>
          endOf(isAcceptance(one) ? one.request : one) >= +count,
      ),
      labels(
        "replaces entry {count}",
        (one, _, { count }) =>
          endOf(isAcceptance(one) ? one.request : one) >= +count,
      ),
      labels("lacks entry {count}", (one, run) =>
        lacksPrevious(one, run) ||
        listCommits(run).some((commit) => isWithout(run, one, commit))),
    ],
  },
  "vote-once": {
    fact: "A node voted twice in a term, without a restart in between.",
    checks: [says(
      "vote for one candidate in each term, {advice}",
      (run) => doubleVotes(run).some((votes) => !hasRestarted(run, ...votes)),
    )],
  },
  "count-votes": {
    fact: "A leader had no majority of votes in its term.",
    checks: [says(
      "lead only with the votes of a majority of all nodes. {advice}",
      (run) =>
        appendsOf(run).some((one) =>
          isMinority(run, countVotes(run, one.src, termOf(one)))
        ),
    )],
  },
  "compare-logs": {
    fact:
      "A node voted for a candidate whose log was behind a committed entry that the node had confirmed.",
    checks: [says(
      "vote only for a candidate whose last entry has a higher term {advice}",
      (run) => run.messages.some((one) => ignoredEntries(one, run).length > 0),
    )],
  },
  "count-copies": {
    fact: "A leader committed an entry that no majority had received.",
    checks: [says(
      "commit an entry only when a majority has it. {advice}",
      (run) =>
        listCommits(run).some((one) => isMinority(run, countCopies(run, one))),
    )],
  },
  "commit-own-term": {
    fact: "A leader's commit index points to an entry of an earlier term.",
    except: "the number of the figure",
    checks: [says(
      "count copies only for an entry of the leader's own term, {advice}",
      (run) =>
        listCommits(run).some(({ index, term, append }) =>
          term < termOf(append) && index === append.plain.leader_commit
        ),
    )],
  },
  "check-previous": {
    fact:
      "A follower accepted an append without having got its previous entry.",
    checks: [says(
      "refuse entries unless the log has an entry with both the previous index and the previous term",
      (run) => run.messages.some((one) => lacksPrevious(one, run)),
    )],
  },
  "store-raft-state": {
    fact: "A node restarted after it had voted, or confirmed an entry.",
    checks: [says(
      "Raft survives a restart only if a node stores {advice}",
      (run) =>
        run.messages.some((one) =>
          (isVote(one) || isAcceptance(one) || one.plain.type === APPEND) &&
          hasRestarted(run, one, run.messages.at(-1) ?? one)
        ),
    )],
  },
} satisfies Facts;
