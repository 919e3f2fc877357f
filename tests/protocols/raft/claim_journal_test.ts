/** Which journals a new test may set aside. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { linKv } from "../../../lib/mod.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const INITS = {
  test: { id: 0 },
  restartInTest: { id: 100 },
  plain: {},
  launcher: { body: { restarted: false } },
  numberedLauncher: { id: 0, body: { restarted: false } },
};
type Start = keyof typeof INITS;

class KeptJournal extends MemoryJournal {
  backups = 0;
  setAside() {
    this.backups++;
  }
}

/** Starts a node in each way in turn. The first writes, and the last one's read is returned. */
async function readAfter(journal: KeptJournal, ...starts: Start[]) {
  let reply;
  for (const start of starts) {
    const test = new TestNode((node) => linKv(node, { journal }), {
      init: false,
      log() {},
    });
    const init: { id?: number; body?: object } = INITS[start];
    const body = {
      type: "init",
      node_id: "n1",
      node_ids: ["n1"],
      ...init.body,
    };
    await test.deliver(
      JSON.stringify({ ...init, src: "c0", dest: "n1", body }),
    );
    await test.advance(1000);
    const type = reply ? "read" : "write";
    await test.deliver({
      src: "c1",
      body: { type, key: 1, value: 2, msg_id: 1 },
    });
    await test.advance(2000);
    reply = test.sent().find(({ dest }) => dest === "c1")!.body;
    await test.node.close();
  }
  return reply!;
}

Deno.test("a new test sets the journal of an earlier test aside, and starts empty", async () => {
  const journal = new KeptJournal();
  const reply = await readAfter(journal, "test", "restartInTest", "test");
  assertEquals([reply["code"], journal.backups], [20, 1]);
});

Deno.test("every other start continues from the journal", async () => {
  for (const first of Object.keys(INITS) as Start[]) {
    if (first === "restartInTest") continue;
    for (const second of Object.keys(INITS) as Start[]) {
      if (second === "test") continue;
      const journal = new KeptJournal();
      const reply = await readAfter(journal, first, second);
      assertEquals([reply["value"], journal.backups], [2, 0], first + second);
    }
  }
});

Deno.test("a test leaves a journal alone if anything but a test has used it", async () => {
  const histories: Start[][] = [
    ["plain"],
    ["launcher"],
    ["numberedLauncher"],
    ["test", "launcher"],
    ["launcher", "restartInTest"],
  ];
  for (const history of histories) {
    const journal = new KeptJournal();
    await readAfter(journal, ...history);
    const before = journal.read();
    const { code, text } = await readAfter(journal, "test");
    assertEquals([code, journal.backups, journal.read()], [11, 0, before]);
    assertStringIncludes(`${text}`, "give the test another directory");
  }
});
