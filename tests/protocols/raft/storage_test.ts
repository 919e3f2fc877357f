/** The persistent state of Raft members. */
import { assertEquals, assertThrows } from "@std/assert";
import fc from "../../support/fast_check.ts";
import {
  type Journal,
  MemoryJournal,
} from "../../../lib/protocols/raft/journal.ts";
import type { Log } from "../../../lib/protocols/raft/log.ts";
import { FORMAT } from "../../../lib/protocols/raft/journal_lines.ts";
import { RaftStorage } from "../../../lib/protocols/raft/storage.ts";

const NODE_IDS = ["n1", "n2", "n3"];
const MEMBERS = ["n1/0", "n2/0", "n3/0"];

function journalOf(lines: readonly string[]): Journal {
  const journal = new MemoryJournal();
  lines.forEach((line) => journal.append(line));
  return journal;
}

/** The observable state of a log. */
function contentOf(log: Log) {
  const { snapshot, lastIndex, lastTerm, members } = log;
  const entries = log.slice(snapshot.index + 1);
  return { snapshot, lastIndex, lastTerm, members, entries };
}

Deno.test("storage: a restarted member has the last saved state after any changes of its log", async () => {
  const step = fc.record({
    what: fc.constantFrom("append", "truncate", "compact", "restore"),
    size: fc.integer({ min: 0, max: 5 }),
    votedFor: fc.constantFrom(undefined, ...MEMBERS),
    isSaved: fc.boolean(),
    fails: fc.boolean(),
  });
  await fc.assert(fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
    const journal = new MemoryJournal();
    const storage = new RaftStorage(journal, "n1/0", MEMBERS, NODE_IDS);
    const { log } = storage.stored;
    steps.forEach(({ what, size, votedFor, isSaved, fails }, currentTerm) => {
      const { snapshot, lastIndex } = log;
      const index = Math.min(snapshot.index + size, lastIndex);
      const term = log.termAt(index)!;
      const data = `${currentTerm}`;
      if (what === "append") {
        const members = MEMBERS.slice(0, size);
        const entry = { term: currentTerm, command: currentTerm };
        for (let i = 0; i < size; i++) log.append(entry);
        if (size < 3) log.append({ term: currentTerm, members });
      } else if (what === "truncate") log.truncate(index + 1);
      else if (what === "compact") {
        const { members = snapshot.members } =
          log.slice(snapshot.index + 1, index).findLast(({ members }) =>
            members
          ) ?? {};
        log.compact({ index, term, members, data }, size);
      } else {
        const index = lastIndex + size - 2;
        if (index <= snapshot.index) return;
        log.restore({ index, term: currentTerm, members: MEMBERS, data });
      }
      if (!isSaved) return;
      const state = { currentTerm, votedFor, log };
      if (fails) {
        const full = (line: string) => {
          MemoryJournal.prototype.append.call(journal, line.slice(0, size));
          throw new Error("the disk is full");
        };
        Object.assign(journal, { append: full });
        try {
          storage.save(state);
        } catch { // the next call writes the whole state
        }
        Reflect.deleteProperty(journal, "append");
      }
      storage.save(state);
      const next = new RaftStorage(
        journalOf(journal.read()),
        "n1/other",
        MEMBERS,
        NODE_IDS,
      );
      assertEquals(next.starts, 2);
      const { id, stored } = next;
      assertEquals(
        [id, stored.currentTerm, stored.votedFor, contentOf(stored.log)],
        ["n1/0", currentTerm, votedFor, contentOf(log)],
      );
    });
  }));
});

Deno.test("storage: large integers keep their digits, in a change and in the first line", () => {
  const journal = new MemoryJournal();
  const start = () => new RaftStorage(journal, "n1/0", ["n1/0"], ["n1"]);
  const storage = start();
  const entry = { term: 1, command: [2n ** 64n + 1n, 2 ** 60, 1e21] };
  storage.stored.log.append(entry);
  storage.save(storage.stored);
  assertEquals(start().stored.log.slice(1), [entry]);
  assertEquals(start().stored.log.slice(1), [entry]);
});

Deno.test("storage: an unchanged state is not written", () => {
  const journal = new MemoryJournal();
  const storage = new RaftStorage(journal, "n1/0", MEMBERS, NODE_IDS);
  const { stored } = storage;
  const before = journal.read();
  storage.save(stored);
  assertEquals(journal.read(), before);
});

Deno.test("storage: rejects the journal of another node and files that are not journals", () => {
  const journal = new MemoryJournal();
  new RaftStorage(journal, "n1/0", MEMBERS, NODE_IDS);
  assertThrows(
    () => new RaftStorage(journal, "n2/0", MEMBERS, NODE_IDS),
    Error,
    "the journal belongs to n1 of n1,n2,n3, not to n2 of n1,n2,n3: use a separate journal for each node, and new ones for each cluster",
  );
  new RaftStorage(journal, "n1/0", MEMBERS.toReversed(), NODE_IDS.toReversed()); // the same ones
  assertThrows(
    () => new RaftStorage(journalOf(["{}"]), "n1/0", MEMBERS, NODE_IDS),
    Error,
    "the journal belongs to an unknown node, not to n1 of n1,n2,n3",
  );
  assertThrows(
    () => new RaftStorage(journalOf(["{}", "{cut"]), "n1/0", MEMBERS, NODE_IDS),
    Error,
    'damaged, as line 2 is not a JSON object: "{cut"',
  );
});

Deno.test("storage: a line has only the change, and a new cluster replaces all lines", () => {
  const journal = new MemoryJournal();
  const storage = new RaftStorage(journal, "n1/0", ["n1/0"], ["n1"]);
  const { stored } = storage;
  const lines = () => journal.read().map((line) => JSON.parse(line));
  for (const term of [1, 2]) {
    stored.log.append({ term });
    storage.save(stored);
    storage.save(stored);
  }
  stored.log.truncate(2);
  storage.save(stored);
  const [first, ...changes] = lines();
  assertEquals(first.format, FORMAT);
  assertEquals(changes.map(({ same, entries }) => [same, entries]), [
    [0, [{ term: 1 }]],
    [1, [{ term: 2 }]],
    [1, []],
  ]);
  storage.enter("n1/a", ["n1/a"]);
  storage.rewriteIfNeeded(stored);
  assertEquals(lines().map(({ format, member }) => [format, member]), [[
    FORMAT,
    "n1/a",
  ]]);
});
