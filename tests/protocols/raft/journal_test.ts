import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import {
  MemoryJournal,
  openJournal,
} from "../../../lib/protocols/raft/journal.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { assertNothingShared } from "../../support/careless_caller.ts";

const fail = () => Promise.reject(new Error("disk full")) as never;

Deno.test("MemoryJournal keeps its lines if a reader changes them", async () => {
  await assertNothingShared((caller) => {
    const journal = new MemoryJournal();
    journal.append("a");
    caller.holds(journal.read());
    caller.movesOn();
    return journal.read();
  });
});

Deno.test("a journal that is opened or read asynchronously is refused", () => {
  const { node } = new TestNode(() => {});
  assertThrows(() => openJournal(fail, node), TypeError, "'journal' must be");
  const journal = Object.assign(new MemoryJournal(), { read: fail });
  const read = () => openJournal(() => journal, node).read();
  assertThrows(read, TypeError, "'journal.read' must be");
});

for (const method of ["append", "replace", "setAside"] as const) {
  Deno.test(`a journal's async \`${method}\` causes a warning, and its rejection is logged`, async () => {
    const lines: string[] = [];
    const test = new TestNode(() => {}, {
      log: (level, text) => level !== "debug" && lines.push(text),
    });
    lines.length = 0;
    const journal = Object.assign(new MemoryJournal(), { [method]: fail });
    openJournal(() => journal, test.node)[method]?.("line");
    await test.advance(0);
    assertEquals(lines.length, 2);
    assertStringIncludes(lines[0]!, `mistake: 'journal.${method}' returned`);
    assertStringIncludes(lines[1]!, "disk full");
  });
}
