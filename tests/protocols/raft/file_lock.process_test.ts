/** How long a process keeps the lock of a journal. `process_faults.process_test.ts` has two processes. */
import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { linKv } from "../../../lib/mod.ts";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { reserveJournal } from "../../../lib/tools/up/reserve_journal.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const folder = temporaryFolder();

/** Opens a lock's file anew, which conflicts with a lock as another process would. */
function openLock(name: string) {
  return Deno.openSync(`${folder}/${name}`, { create: true, write: true });
}

function isLocked(name: string): boolean {
  using file = openLock(name);
  const isFree = file.tryLockSync(true);
  if (isFree) file.unlockSync(); // another test's child process may share the file
  return !isFree;
}

test("a journal is locked from its first write until its last user unlocks it", () => {
  const first = new FileJournal(`${folder}/a`);
  const second = new FileJournal(`${folder}/./a`);
  first.read();
  assertEquals(isLocked("a.lock"), false);
  first.replace("1");
  first.append("2");
  second.append("3");
  first.unlock();
  first.unlock();
  assertEquals(isLocked("a.lock"), true);
  second.unlock();
  assertEquals(isLocked("a.lock"), false);
  first.lock();
  assertEquals(isLocked("a.lock"), true);
  first.unlock();
});

test("a locked journal can be read, but no method changes it", () => {
  Deno.writeTextFileSync(`${folder}/b`, "1\n");
  using file = openLock("b.lock");
  file.lockSync(true);
  const journal = new FileJournal(`${folder}/b`);
  for (
    const write of [
      () => journal.append("2"),
      () => journal.replace("2"),
      () => journal.setAside(),
    ]
  ) assertThrows(write, Error, "is in use by another process");
  assertEquals(journal.read(), ["1"]);
});

test("a refusal names the last process that took the lock", () => {
  const journal = new FileJournal(`${folder}/named`);
  journal.lock();
  journal.unlock();
  using file = openLock("named.lock");
  file.lockSync(true);
  const { message } = assertThrows(() => journal.lock(), Error);
  assertMatch(
    message,
    RegExp(`by a node of .+ \\(process ${Deno.pid}\\): stop`),
  );
});

test("a node keeps the lock until it has closed", async () => {
  const journal = () => new FileJournal(`${folder}/c`);
  const test = new TestNode((node) => linKv(node, { journal }));
  await test.advance(10);
  assertEquals(isLocked("c.lock"), true);
  await test.node.close();
  assertEquals(isLocked("c.lock"), false);
});

test("gyre up reserves a journal only if no node uses it, and leaves the node's lock free", () => {
  const user = { cluster: "shop", nodeIds: ["d"], isNew: false };
  const locks = () => [isLocked("d.up.lock"), isLocked("d.lock")];
  {
    using file = openLock("d.lock");
    file.lockSync(true);
    assertThrows(() => reserveJournal(folder, "d", user), Error, "in use");
  }
  assertEquals(locks(), [false, false]);
  const release = reserveJournal(folder, "d", user);
  assertEquals(locks(), [true, false]);
  release();
  assertEquals(locks(), [false, false]);
});
