import { assert, assertEquals, assertThrows } from "@std/assert";
import { Log } from "../../../lib/protocols/raft/log.ts";
import type { Entry } from "../../../lib/protocols/raft/messages.ts";

function logWith(...entries: Entry[]) {
  const log = new Log(["a"]);
  for (const entry of entries) log.append(entry);
  return log;
}

const threeTerms = () => logWith({ term: 1 }, { term: 2 }, { term: 3 });
const SNAPSHOT = { index: 2, term: 2, members: ["s"], data: "state" };

Deno.test("log: only a command or a snapshot counts as data", () => {
  const log = threeTerms();
  assertEquals([log.hasData, log.snapshot.data], [false, ""]);
  log.compact(SNAPSHOT, 0);
  assert(log.hasData);
  assert(logWith({ term: 1 }, { term: 1, command: null }).hasData);
});

Deno.test("log: a slice fits its size, but has at least one entry", () => {
  const size = '{"term":1}'.length;
  const count = (maxSize: number) => threeTerms().slice(1, 3, maxSize).length;
  assertEquals([1, 2 * size - 1, 2 * size, 9 * size].map(count), [1, 1, 2, 3]);
});

Deno.test("log: removing a configuration restores the one before it", () => {
  const log = logWith(
    { term: 1, members: ["b"] },
    { term: 1 },
    { term: 1, members: ["c"] },
  );
  log.truncate(3);
  assertEquals([log.members, log.membersIndex], [["b"], 1]);
  log.truncate(1);
  assertEquals([log.members, log.membersIndex], [["a"], 0]);
});

Deno.test("log: compaction keeps some entries, and the term of the last removed one", () => {
  const log = threeTerms();
  log.compact(SNAPSHOT, 5);
  assertEquals(log.firstIndex, 1);
  log.compact(SNAPSHOT, 1);
  assertEquals([log.firstIndex, log.lastIndex, log.knownTermAt(1)], [2, 3, 1]);
  assertThrows(() => log.knownTermAt(0), RangeError, "no entry 0");
});

Deno.test("log: a leader's snapshot keeps later entries only if its last entry matches", () => {
  function restored(term: number) {
    const log = threeTerms();
    log.restore({ ...SNAPSHOT, term });
    return [log.lastIndex, log.lastTerm, log.members];
  }
  assertEquals(restored(2), [3, 3, ["s"]]);
  assertEquals(restored(7), [2, 7, ["s"]]);
});
