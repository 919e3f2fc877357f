import { assertEquals } from "@std/assert";
import { clusterIdOf } from "../../../lib/protocols/raft/identity.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import {
  openJournalCopy,
  summarizeJournal,
  toRaftState,
} from "../../../lib/protocols/raft/journal_contents.ts";
import { RaftStorage } from "../../../lib/protocols/raft/storage.ts";
import {
  buildSuccessorJournal,
  findRecoverySource,
} from "../../../lib/protocols/raft/successor.ts";

const NODE_IDS = ["n1", "n2"];
const FOUNDERS = ["n1/0", "n2/0"];
const ENTRIES = [{ term: 1, command: "a" }, { term: 2, command: "b" }];

function journalOfN1({ isCompacted = false } = {}) {
  const journal = new MemoryJournal();
  const storage = new RaftStorage(journal, "n1/0", FOUNDERS, NODE_IDS);
  const { log } = storage.stored;
  for (const entry of ENTRIES) log.append(entry);
  if (isCompacted) {
    log.compact({ index: 1, term: 1, members: FOUNDERS, data: "a" }, 0);
  }
  storage.save({ currentTerm: 4, votedFor: undefined, log });
  return journal;
}

const open = (lines: readonly string[]) =>
  openJournalCopy(lines, "n1", NODE_IDS);
const successorOf = (journal: MemoryJournal) =>
  open([buildSuccessorJournal(open(journal.read()), "n1", NODE_IDS)]);

Deno.test("journal contents: a node would start as a follower, with its snapshot committed", () => {
  const journal = journalOfN1({ isCompacted: true });
  assertEquals(summarizeJournal(journal), { cluster: "0", lastIndex: 2 });
  assertEquals(toRaftState(open(journal.read())), {
    member: "n1/0",
    founders: FOUNDERS,
    cluster: undefined,
    hasJournal: true,
    hasData: true,
    log: { members: FOUNDERS, lastTerm: 2, lastIndex: 2 },
    isMember: true,
    role: "follower",
    term: 4,
    commitIndex: 1,
  });
});

Deno.test("journal contents: an empty, blank or damaged journal has no cluster", () => {
  const journal = new MemoryJournal();
  assertEquals(
    [summarizeJournal(journal), toRaftState(open([]))],
    [undefined, undefined],
  );
  new RaftStorage(journal, "n1/a", [], NODE_IDS);
  assertEquals(summarizeJournal(journal), undefined);
  journal.replace("{");
  assertEquals(summarizeJournal(journal), undefined);
});

Deno.test("successor: its log has the old members, the old entries, and itself in a new term", () => {
  const { id, founders, stored: { log } } = successorOf(journalOfN1());
  assertEquals(log.snapshot.members, [id]);
  assertEquals(log.slice(1), [{ term: 1, members: FOUNDERS }, ...ENTRIES, {
    term: 5,
    members: [id],
  }]);
  assertEquals(
    [founders, FOUNDERS, undefined].map((list) => findRecoverySource(list)),
    [
      { id: "n1", cluster: "0" },
      undefined,
      undefined,
    ],
  );
});

Deno.test("successor: it keeps a snapshot", () => {
  const { id, stored: { log } } = successorOf(
    journalOfN1({ isCompacted: true }),
  );
  assertEquals(
    [log.snapshot.data, ...log.slice(2)],
    ["a", ENTRIES[1], {
      term: 5,
      members: [id],
    }],
  );
});

Deno.test("identity: all versions derive the same id from the same founders", () => {
  assertEquals(clusterIdOf(["n1/0", "n2/a"]), "2ebqdafgn4");
});
