/** The exact text of `messages.jsonl` and `results.edn`, which scripts and later versions read. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import type { Summary } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import {
  storedEvents,
  writeMessages,
} from "../../../../lib/tools/report/store/messages_file.ts";
import { resultsEdn } from "../../../../lib/tools/report/store/results_edn.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import type { TestOptions } from "../../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";

const folder = temporaryFolder();

function message(src: string, dest: string, sentUs: number, fields = {}) {
  const line = JSON.stringify({
    id: 9,
    src,
    dest,
    body: { type: "read", msg_id: 1 },
  });
  return { src, dest, sentUs, line, ...fields };
}

const RESULT = {
  setUp: [message("c0", "n0", -1000, { arrivedUs: -500 })],
  messages: [
    message("c1", "n0", 1000, { arrivedUs: 1500, againUs: 2500, turn: 1 }),
    message("n0", "n1", 1000, { lost: "partition" }),
  ],
  messageCount: 5,
  history: [{
    index: 7,
    process: "c1.0",
    node: "n0",
    invokedAt: 1,
    completedAt: 2,
  }],
  causedFaults: [{ kind: "kill", nodes: ["n1"], fromUs: 1000, untilUs: 4000 }],
  rejections: [
    { atUs: 1000, nodes: ["n0"], line: "oops" },
    { nodes: ["n0"], line: "no time" },
  ],
  pipeEvents: [
    { t: 1, e: "exit", node: "n0" },
    { t: 2, e: "unfinished", node: "n0", text: "{" },
  ],
} as unknown as TestResult;

const LOGS = new TimedLogs([
  { atMs: 1, node: "n0", text: "between", sent: 2 },
  { atMs: 0.5, node: "n0", text: "early", sent: 3 },
  { atMs: 9, node: "n0", text: "late" },
]);

test("messages.jsonl has a header, and then all events by time and by the messages before them", () => {
  const options = { nodeIds: ["n0", "n1"] } as unknown as TestOptions;
  writeMessages(folder, RESULT, LOGS, options, { challenge: "3b" });
  assertEquals(
    Deno.readTextFileSync(join(folder, "messages.jsonl")).split("\n"),
    [
      '{"e":"run","format":1,"events":8,"nodes":["n0","n1"],"challenge":"3b","pipes":[{"t":2,"e":"unfinished","node":"n0","text":"{"}],"leftOut":{"messages":3,"logs":0,"echoes":0}}',
      '{"t":-1,"e":"send","m":0,"arrived":[-0.5],"src":"c0","dest":"n0","body":{"type":"read","msg_id":1}}',
      '{"t":0.5,"e":"log","node":"n0","text":"early"}',
      '{"t":1,"e":"fault","kind":"crash","node":"n1","until":4}',
      '{"t":1,"e":"send","m":1,"op":7,"arrived":[1.5,2.5],"turn":1,"src":"c1","dest":"n0","body":{"type":"read","msg_id":1}}',
      '{"t":1,"e":"log","node":"n0","text":"between"}',
      '{"t":1,"e":"send","m":2,"arrived":[],"lost":"partition","src":"n0","dest":"n1","body":{"type":"read","msg_id":1}}',
      '{"t":1,"e":"rejected","node":"n0","text":"oops"}',
      '{"t":9,"e":"log","node":"n0","text":"late"}',
      "",
    ],
  );
});

Deno.test("the events from a time on skip only earlier messages", () => {
  assertEquals(
    [...storedEvents(RESULT, LOGS, 1)].map(({ e }) => e).join(),
    "log,fault,send,log,send,rejected,log",
  );
});

const FIGURES = {
  operations: 3,
  ok: 2,
  fail: 1,
  info: 0,
  messages: 6,
  serverMessages: 1,
};
const edn = (figures: object, findings: object[] = [], verdict = "valid") =>
  resultsEdn(
    {
      verdict,
      figures: { ...FIGURES, ...figures },
      findings,
    } as unknown as Summary,
  );

Deno.test("results.edn has the counts, the fractions as floats, and the values of a set", () => {
  const values = { lost: 1, stable: 2, stale: 3 };
  const stableLatenciesMs = { 0: 1, 0.5: 2, 0.95: 3, 0.99: 4, 1: 5 };
  assertEquals(edn({ values, stableLatenciesMs }).split("\n"), [
    "{:stats {:count 3,",
    "         :ok-count 2,",
    "         :fail-count 1,",
    "         :info-count 0},",
    " :availability {:valid? true,",
    "                :ok-fraction 0.66666667},",
    " :net {:all {:send-count 6,",
    "             :msg-count 6,",
    "             :msgs-per-op 2.0},",
    "       :servers {:send-count 1,",
    "                 :msg-count 1,",
    "                 :msgs-per-op 0.33333333}},",
    " :workload {:lost-count 1,",
    "            :stable-count 2,",
    "            :stale-count 3,",
    "            :stable-latencies {0 1, 0.5 2, 0.95 3, 0.99 4, 1 5}},",
    " :valid? true}",
    "",
  ]);
  assertEquals(edn({ operations: 0 }).match(/per-op|fraction|workload/), null);
});

Deno.test("results.edn calls availability invalid only if that check has failed", () => {
  const verdicts = (check: string, outcome: string, verdict: string) =>
    edn({}, [{ check: "set", outcome: "pass" }, { check, outcome }], verdict)
      .match(/(?<=:valid\? )[:\w]+/g);
  assertEquals(verdicts("availability", "fail", "invalid"), ["false", "false"]);
  assertEquals(verdicts("availability", "pass", "unknown"), [
    "true",
    ":unknown",
  ]);
  assertEquals(verdicts("set", "fail", "failed"), ["true", ":unknown"]);
});
