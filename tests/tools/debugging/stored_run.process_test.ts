/** The files of a stored run, and the errors for damaged ones. */
import { join, sep } from "node:path";
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import {
  eachEvent,
  readMessageTable,
} from "../../../lib/tools/debugging/read_messages.ts";
import { checkNode, openRun } from "../../../lib/tools/debugging/stored_run.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { send } from "../../support/debugging/events.ts";

const HEADER = { e: "run", format: 1, nodes: ["n0"], leftOut: {} };
const LOG = { t: 0, e: "log", node: "n0", text: "hi" };
const RESULTS = {
  text: [],
  figures: { messagesPerOperation: 0 },
  limits: [],
  command: "gyre test 1",
  seed: 7,
};
const jsonLines = (...lines: unknown[]) =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join("");

/** Reads a run in a temporary folder. Returns its number of events, or the error without the folder's path. */
async function outcomeOf(
  files: Record<string, string>,
  name = "",
): Promise<string> {
  let outcome = "";
  await inFolder(files, async (folder) => {
    try {
      let count = 0;
      await eachEvent(await openRun(join(folder, name)), () => count++);
      outcome = `${count} events`;
    } catch (error) {
      outcome = (error as Error).message.replaceAll(folder + sep, "")
        .replaceAll(folder, "RUN");
    }
  });
  return outcome;
}
const outcomeOfLines = (...lines: unknown[]) =>
  outcomeOf({ "messages.jsonl": jsonLines(...lines) });

test("stored run: a header with a field of the wrong type is damaged", async () => {
  const flaws = [
    { e: "log" },
    { format: undefined },
    { format: "2" },
    { format: 0 },
    { nodes: 1 },
    { leftOut: null },
    { blame: { operations: 1 } },
    { blame: { messages: 1 } },
    { marks: {} },
    { marks: [{}, 1] },
    { stacks: {} },
    { stacks: [[{ file: "a" }], []] },
  ];
  for (const flaw of flaws) {
    assertEquals(
      await outcomeOfLines({ ...HEADER, ...flaw }),
      "line 1 of messages.jsonl is damaged",
    );
  }
  assertEquals(
    await outcomeOfLines({
      ...HEADER,
      blame: {},
      marks: [{}],
      stacks: [[{ file: "a" }]],
    }),
    "0 events",
  );
  assertEquals(
    await outcomeOfLines({ ...HEADER, format: 2 }),
    "messages.jsonl is from a later version: update Gyre",
  );
});

test("stored run: an event without one of its fields is damaged", async () => {
  const sent = send(0, "n0", "n1", {});
  const flawed = [
    null,
    { ...LOG, t: "0" },
    { ...LOG, text: 1 },
    { t: 0, e: "fault" },
    ...["src", "dest", "body", "arrived"].map((field) => ({
      ...sent,
      [field]: 1,
    })),
  ];
  for (const event of flawed) {
    assertEquals(
      await outcomeOfLines(HEADER, LOG, event),
      "line 3 of messages.jsonl is damaged",
    );
  }
  assertEquals(
    await outcomeOfLines(HEADER, LOG, sent, {
      t: 0,
      e: "fault",
      kind: "crash",
    }),
    "3 events",
  );
});

test("stored run: lines may span the chunks of a file, and the last one needs no line break", async () => {
  const long = { ...LOG, text: "é".repeat(100_000) };
  assertEquals(
    await outcomeOf({
      "messages.jsonl": jsonLines(HEADER, long, long).trimEnd(),
    }),
    "2 events",
  );
});

test("stored run: missing events are blamed on the disk only if the report is missing, too", async () => {
  const files = {
    "messages.jsonl": jsonLines({ ...HEADER, events: 2 }, LOG),
    "results.json": "{",
  };
  const problem = "messages.jsonl has only 1 of its 2 events";
  assertEquals(await outcomeOf({ ...files, "index.html": "" }), problem);
  assertStringIncludes(
    await outcomeOf(files),
    `${problem}: RUN was not stored completely`,
  );
});

test("stored run: a file of the run opens its messages, and any other file is a copy", async () => {
  const files = {
    "messages.jsonl": jsonLines(HEADER, LOG),
    "index.html": "",
    "copy": jsonLines(HEADER),
    "notes": "hi",
  };
  assertEquals(await outcomeOf(files, "index.html"), "1 events");
  assertEquals(await outcomeOf(files, "copy"), "0 events");
  assertStringIncludes(
    await outcomeOf(files, "notes"),
    "notes has no messages of a run",
  );
  assertEquals(await outcomeOf(files, "none"), "none does not exist");
});

test("stored run: a folder without messages says why it has none", async () => {
  const withResults = (facts: object) =>
    outcomeOf({ "results.json": JSON.stringify({ ...RESULTS, ...facts }) });
  assertStringIncludes(await outcomeOf({}), "RUN is not a finished run");
  assertStringIncludes(
    await withResults({ kind: "leaks" }),
    "RUN is a run of gyre leaks",
  );
  assertStringIncludes(
    await withResults({ traffic: { types: [] } }),
    "RUN was not stored completely",
  );
  assertStringIncludes(
    await withResults({}),
    "repeat the run with --seed 7: gyre test 1",
  );
  assertStringIncludes(
    await withResults({ command: "gyre test 1 --seed 7" }),
    "repeat the run: gyre",
  );
});

test("stored run: a run outside the store is foreign, and its table has the arrivals", () => {
  const files = {
    "messages.jsonl": jsonLines(
      HEADER,
      LOG,
      send(1, "n0", "n1", {}, { arrived: [2, 3] }),
    ),
    "repeat.jsonl": "",
    "results.json": JSON.stringify({ ...RESULTS, passed: true }),
  };
  return inFolder(files, async (folder) => {
    const run = await openRun(folder);
    assertEquals(
      [run.isOwn, run.repeat],
      [false, join(folder, "repeat.jsonl")],
    );
    assertStringIncludes(run.title ?? "", " passed: gyre test 1");
    const { messages } = await readMessageTable(run, Infinity);
    assertEquals(
      messages.map(({ arrivedMs, arrivals }) => [arrivedMs, arrivals]),
      [[2, 2]],
    );
    checkNode(run, "n0");
    assertThrows(() => checkNode(run, "server"), Error, "Its nodes are n0");
  });
});
