/** A short run for each way to break a rule, with the words and the mark that it must get. */
import { LOST } from "./scripted_run.ts";
import type { RaftScript } from "./raft_run.ts";

export interface Breach {
  script: RaftScript;
  /** The sentence without its times, followed by the kind of its fix. */
  words: string;
  /** The blamed messages and their labels. */
  marks: string[];
}

const LACKS =
  "n2 led term 2 at T without entry 1, which n0 committed in term 1";

export const BREACHES: Readonly<Record<string, Breach>> = {
  "a node votes for two candidates": {
    script: (run) => run.elect("n0", "n1", 1).elect("n2", "n1", 1),
    words: "n1 voted twice in term 1: for n0 at T, and for n2 at T [vote-once]",
    marks: ["n1>n2 request_vote_ok: a second vote in term 1"],
  },
  "a leader votes for a rival": {
    script: (run) => run.elect("n0", "n1", 1).elect("n2", "n0", 1),
    words:
      "n0 voted twice in term 1: for itself at T, and for n2 at T [vote-once]",
    marks: ["n0>n2 request_vote_ok: a second vote in term 1"],
  },
  "a node votes again after a restart": {
    script: (run) =>
      run.elect("n0", "n1", 1).restart("n1").elect("n2", "n1", 1),
    words:
      "n1 voted twice in term 1: for n0 at T, and for n2 at T. It had restarted in between [store-raft-state]",
    marks: ["n1>n2 request_vote_ok: a second vote in term 1"],
  },
  "the first of two leaders has counted an old vote": {
    script(run) {
      run.grant(run.requestVote("n2", "n1", 1));
      run.requestVote("n2", "n1", 2);
      run.lead("n2", 2).elect("n0", "n1", 2);
    },
    words:
      "term 2 had two leaders: n2 from T, and n0 from T. n2 had only 1 of 3 votes in its term [count-votes]",
    marks: ["n2>n0 append_entries: one of two leaders in term 2"],
  },
  "a second leader appears without an election": {
    script: (run) => run.elect("n0", "n1", 1).lead("n2", 1),
    words: "term 1 had two leaders: n0 from T, and n2 from T",
    marks: ["n2>n0 append_entries: one of two leaders in term 1"],
  },
  "a voter ignores the candidate's log": {
    script: (run) => run.commitAtN0().elect("n2", "n1", 2),
    words:
      `${LACKS}. n1 had confirmed that entry, but voted for n2 [compare-logs]`,
    marks: ["n1>n2 request_vote_ok: votes for a log without entry 1"],
  },
  "a voter prefers a longer log of an older term": {
    script(run) {
      run.elect("n2", "n1", 1).append("n2", "n1", 1, [1, 1], LOST);
      run.elect("n0", "n1", 2).accept(run.append("n0", "n1", 2, [2]));
      run.lead("n0", 2, [2], 1).elect("n2", "n1", 3, [1, 1]);
    },
    words:
      "n2 led term 3 at T without entry 1, which n0 committed in term 2. n1 had confirmed that entry, but voted for n2 [compare-logs]",
    marks: ["n1>n2 request_vote_ok: votes for a log without entry 1"],
  },
  "a voter that may have kept an older entry gets no fix": {
    script(run) {
      run.elect("n2", "n1", 1).accept(run.append("n2", "n1", 1, [1]));
      run.elect("n1", "n0", 2, [1]).elect("n0", "n2", 3);
      run.accept(run.append("n0", "n1", 3, [3]));
      run.lead("n0", 3, [3], 1).elect("n2", "n1", 4, [1]);
    },
    words:
      "n2 led term 4 at T without entry 1, which n0 committed in term 3. n1 had confirmed that entry, but voted for n2",
    marks: [
      "n1>n0 append_entries_ok: confirms entry 1",
      "n1>n2 request_vote_ok: votes for a log without entry 1",
    ],
  },
  "a voter that got an old heartbeat gets no fix": {
    script(run) {
      run.commitAtN0().append("n0", "n1", 1, []);
      run.elect("n2", "n1", 2);
    },
    words: `${LACKS}. n1 had confirmed that entry, but voted for n2`,
    marks: [
      "n1>n0 append_entries_ok: confirms entry 1",
      "n1>n2 request_vote_ok: votes for a log without entry 1",
    ],
  },
  "a voter's own candidacy shows that it still had the entry": {
    script(run) {
      run.commitAtN0().append("n0", "n1", 1, []);
      run.requestVote("n1", "n0", 2, [1]);
      run.append("n0", "n1", 1, []);
      run.elect("n2", "n1", 3);
    },
    words:
      "n2 led term 3 at T without entry 1, which n0 committed in term 1. n1 had confirmed that entry, but voted for n2 [compare-logs]",
    marks: ["n1>n2 request_vote_ok: votes for a log without entry 1"],
  },
  "a voter has accepted a late append": {
    script(run) {
      run.commitAtN0([1, 1]).accept(run.append("n0", "n1", 1, [1]));
      run.elect("n2", "n1", 2, [1]);
    },
    words:
      "n2 led term 2 at T without entry 2, which n0 committed in term 1. n1 had confirmed that entry, but then accepted a message whose entries end before it, and voted for n2",
    marks: [
      "n1>n0 append_entries_ok: accepts entries that end before entry 2",
      "n1>n2 request_vote_ok: votes for a log without entry 2",
    ],
  },
  "a voter has accepted a late heartbeat": {
    script(run) {
      run.commitAtN0([1, 1]).accept(
        run.append("n0", "n1", 1, [1], { after: 1 }),
      );
      run.elect("n2", "n1", 2, [1]);
    },
    words:
      "n2 led term 2 at T without entry 2, which n0 committed in term 1. n1 had confirmed that entry, but then accepted a message whose entries end before it, and voted for n2",
    marks: [
      "n1>n0 append_entries_ok: accepts entries that end before entry 2",
      "n1>n2 request_vote_ok: votes for a log without entry 2",
    ],
  },
  "a voter has lost its log in a restart": {
    script: (run) => run.commitAtN0().restart("n1").elect("n2", "n1", 2),
    words:
      `${LACKS}. n1 had confirmed that entry, but then restarted, and voted for n2 [store-raft-state]`,
    marks: ["n1>n2 request_vote_ok: votes for a log without entry 1"],
  },
  "the new leader has confirmed the entry that it lacks": {
    script: (run) => run.commitAtN0().elect("n1", "n2", 2),
    words:
      "n1 led term 2 at T without entry 1, which n0 committed in term 1. n1 had confirmed that entry",
    marks: ["n1>n0 append_entries_ok: confirms entry 1"],
  },
  "the new leader has lost its log in a restart": {
    script: (run) => run.commitAtN0().restart("n1").elect("n1", "n2", 2),
    words:
      "n1 led term 2 at T without entry 1, which n0 committed in term 1. n1 had confirmed that entry, but then restarted [store-raft-state]",
    marks: ["n1>n0 append_entries: lacks entry 1"],
  },
  "nothing shows how the new leader could win": {
    script(run) {
      run.elect("n0", "n1", 1).append("n0", "n1", 1, [1]);
      run.lead("n0", 1, [1], 1).elect("n2", "n1", 2);
    },
    words: LACKS,
    marks: ["n2>n0 append_entries: lacks entry 1"],
  },
  "the second of two leaders has asked in vain": {
    script(run) {
      run.requestVote("n2", "n1", 1);
      run.elect("n0", "n1", 1).lead("n2", 1);
    },
    words:
      "term 1 had two leaders: n0 from T, and n2 from T. n2 had only 1 of 3 votes in its term [count-votes]",
    marks: ["n2>n0 append_entries: one of two leaders in term 1"],
  },
  "the new leader has no majority": {
    script(run) {
      run.commitAtN0().requestVote("n2", "n1", 2);
      run.lead("n2", 2);
    },
    words: `${LACKS}. n2 had only 1 of 3 votes in its term [count-votes]`,
    marks: ["n2>n0 append_entries: lacks entry 1"],
  },
  "a leader commits an entry that only it has": {
    script(run) {
      run.elect("n0", "n1", 1).append("n0", "n1", 1, [1], LOST);
      run.lead("n0", 1, [1], 1).elect("n2", "n1", 2);
    },
    words:
      `${LACKS}. At that commit, only 1 of 3 nodes had received the entry [count-copies]`,
    marks: ["n0>n1 append_entries: commits entry 1 too early"],
  },
  "a leader commits an entry of an earlier term, as in figure 8": {
    script(run) {
      run.elect("n0", "n1", 1).append("n0", "n1", 1, [1], LOST);
      run.elect("n2", "n1", 2).append("n2", "n1", 2, [2], LOST);
      run.elect("n0", "n1", 3, [1]).accept(run.append("n0", "n1", 3, [1]));
      run.lead("n0", 3, [1], 1).elect("n2", "n1", 4, [2]);
    },
    words:
      "n2 led term 4 at T without entry 1, which n0 committed in term 3. That entry is from term 1, and n0 committed none of its own term after it [commit-own-term]",
    marks: ["n0>n1 append_entries: commits entry 1 too early"],
  },
  "a leader sends another entry in place of a committed one": {
    script: (run) => run.commitAtN0().append("n2", "n1", 2, [2]),
    words:
      "n2 sent another entry 1 as the leader of term 2 at T, in place of the one that n0 committed in term 1",
    marks: ["n2>n1 append_entries: replaces entry 1"],
  },
  "a follower replaces a committed entry for a deposed leader": {
    script(run) {
      run.elect("n2", "n1", 1).elect("n0", "n1", 2);
      run.accept(run.append("n0", "n1", 2, [2]));
      run.lead("n0", 2, [2], 1).accept(run.append("n2", "n1", 1, [1]));
    },
    words:
      "n1 accepted another entry 1 from n2, the leader of term 1, at T, in place of the one that n0 committed in term 2",
    marks: ["n1>n2 append_entries_ok: replaces entry 1"],
  },
  "a follower accepts entries after one that it never got": {
    script: (run) =>
      run.commitAtN0().accept(run.append("n0", "n2", 1, [1, 1], { after: 1 })),
    words:
      "n2 accepted entries from n0 at T that must follow entry 1 of term 1, but it had never received that entry [check-previous]",
    marks: ["n2>n0 append_entries_ok: lacks entry 1"],
  },
};
