/** The files of a stored run, before and after its source lines are known. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { assertEquals, assertStringIncludes } from "@std/assert";
import type { FoundLines } from "../../../../lib/tools/diagnosis/story/create_story.ts";
import {
  resultsOf,
  saveLines,
  saveRun,
} from "../../../../lib/tools/report/store/save.ts";
import {
  createStore,
  removeStored,
  storedRuns,
} from "../../../../lib/tools/report/store/store.ts";
import {
  countFrom,
  TimedLogs,
} from "../../../../lib/tools/report/store/timed_logs.ts";
import { suggestForReport } from "../../../../lib/commands/suggestions/next_steps.ts";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { NO_LINES } from "../../../../lib/tools/source_lines/in_failed_run.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import {
  BROADCAST,
  neverTells,
  observe,
} from "../../../support/source_lines/observed.ts";

const folder = temporaryFolder();
const newStore = () => Deno.makeTempDirSync({ dir: folder });

test("a stored run has Maelstrom's files and a report, and later the stacks of its messages or of a repeat", async () => {
  const observed = await observe(BROADCAST, neverTells);
  const { directory } = createStore("broadcast", newStore());
  Deno.writeTextFileSync(
    join(directory, "node-logs", "n1.log"),
    "the end of a log",
  );
  const invocation = { gyre: "gyre", program: "node.py", startedMs: 0 };
  const run = {
    ...observed.ended,
    invocation,
    logs: new TimedLogs(),
    repeat: "gyre test again",
  };
  const results = resultsOf(run, diagnose(run));
  const conclusion = {
    results,
    commands: suggestForReport(
      { show: [], sim: ["3b"], replay: "n0" },
      directory,
      invocation,
    ),
  };
  const read = (name: string) => Deno.readTextFileSync(join(directory, name));
  const headerOf = (name: string) => JSON.parse(read(name).split("\n")[0]!);

  await saveRun(directory, run, conclusion);
  const files = [
    "history.jsonl",
    "index.html",
    "jepsen.log",
    "messages.jsonl",
    "node-logs",
    "results.edn",
    "results.json",
  ];
  assertEquals(readdirSync(directory).sort(), files);
  assertEquals(
    [results.kind, results.program, headerOf("messages.jsonl").challenge],
    ["test", "node.py", "3b"],
  );
  const texts = [
    "The log of n1",
    "the end of a log",
    "gyre test again",
    "gyre sim 3b",
    "Debug n0",
    "<h2>All messages</h2>",
  ];
  for (const text of texts) assertStringIncludes(read("index.html"), text);

  const senders = { stacks: [[{ line: 1 }]], byMessage: [0] };
  const save = (found: Partial<FoundLines>) =>
    saveLines(directory, run, conclusion, { lines: NO_LINES, ...found });
  await save({ senders, other: observed });
  assertEquals(
    [headerOf("repeat.jsonl").stacks, headerOf("messages.jsonl").stacks],
    [senders.stacks, undefined],
  );
  assertStringIncludes(read("index.html"), "All messages of the first run");
  await save({ senders });
  assertEquals(headerOf("messages.jsonl").stacks, senders.stacks);
  assertEquals(read("messages.jsonl").match(/"stack":\d+/g), ['"stack":0']);
  assertEquals(
    readdirSync(directory).sort(),
    [...files, "repeat.jsonl"].sort(),
  );
});

test("after a run is removed, each link leads to the latest run that is left in its folder", () => {
  const parent = newStore();
  const store = join(parent, "store");
  const [echo, old, latest] = ["echo", "kafka", "kafka"].map((workload) =>
    createStore(workload, parent).directory
  );
  const target = (...link: string[]) => Deno.realPathSync(join(store, ...link));
  removeStored(latest!);
  assertEquals([target("kafka", "latest"), storedRuns(store).length], [old, 2]);
  removeStored(old!);
  assertEquals([target("latest"), target("current")], [echo, echo]);
  assertEquals(readdirSync(join(store, "kafka")), []);
});

Deno.test("logs: beyond 50 million characters or half a million lines, they are only counted", () => {
  const long = { atMs: 0, node: "n0", text: "x".repeat(10_000_000) };
  const byLength = new TimedLogs(Array(6).fill(long));
  assertEquals([byLength.lines.length, byLength.dropped], [4, 2]);
  const byCount = new TimedLogs();
  byCount.lines.length = 499_999;
  for (const text of "ab") byCount.add({ ...long, text });
  assertEquals([byCount.lines.at(-1)?.text, byCount.dropped], ["a", 1]);
});

Deno.test("logs: a line that repeats a message is only counted, and times count from the first request", () => {
  const texts = [
    "a",
    'Received {"src":"c1","dest":"n0","body":{"type":"read"}}',
  ];
  const logs = new TimedLogs(
    texts.map((text) => ({ atMs: 5, node: "n0", text })),
  );
  countFrom({ startUs: 1500 } as TestResult, logs.lines);
  assertEquals(
    [logs.lines, logs.echoes, logs.dropped],
    [[{ atMs: 3.5, node: "n0", text: "a" }], 1, 0],
  );
});
