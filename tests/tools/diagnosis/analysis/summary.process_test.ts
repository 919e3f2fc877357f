/** Limits of challenges, `--strict`, and the files of a test. */
import { join } from "node:path";
import { endedRun, verdictLines } from "../../../support/verdict_lines.ts";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { resultsEdn } from "../../../../lib/tools/report/store/results_edn.ts";
import { percentiles } from "../../../../lib/tools/diagnosis/analysis/figures.ts";
import { progressText } from "../../../../lib/tools/report/terminal/progress.ts";
import {
  findComparableRun,
  writeResults,
} from "../../../../lib/tools/report/store/results.ts";
import {
  gradeOf,
  type Summary,
} from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { paintFor } from "../../../../lib/tools/report/terminal/verdict_colour.ts";
import { NOT_KEPT } from "../../../../lib/tools/runner/load.ts";
import { test } from "../../../support/permissions.ts";
import { testOn } from "../../../support/report/test_on.ts";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";

/** A broadcast of four operations, whose value reaches n1 after `latencyMs`. */
function broadcast(
  line: string,
  messages: number,
  latencyMs: number,
  longestMs = 0,
) {
  const at = (ms: number) => ({ invokedAt: ms, completedAt: ms + 1 });
  const last = { f: "read", result: [0], final: true, ...at(5000) };
  return testOn(
    [...line.split(" "), "--node-count", "2"],
    [
      { f: "add", value: 0 },
      { f: "read", result: [], node: "n1", ...at(1 + latencyMs) },
      last,
      { ...last, node: "n1" },
    ],
    {
      messagesBetweenNodes: messages,
      messageCount: messages + 8,
      lag: { share: 0, longestMs },
    },
  );
}

Deno.test("percentiles are Jepsen's: values of the list, rounded up", () => {
  assertEquals(percentiles([10, 9, 100, 1]), {
    ...{ 0: 1, 0.5: 10 },
    ...{ 0.95: 100, 0.99: 100, 1: 100 },
  });
  const { 0.95: p95, 0.99: p99 } = percentiles([...Array(200).keys()])!;
  assertEquals([p95, p99, percentiles([])], [190, 198, undefined]);
});

Deno.test("a challenge passes only below all its limits, which don't apply with faults", () => {
  const grade = (...args: Parameters<typeof broadcast>) =>
    gradeOf(broadcast(...args).summary);
  assertEquals(grade("3d", 119, 399.9), "valid");
  assertEquals(grade("3d", 120, 399), "invalid");
  assertEquals(grade("3d", 119, 400), "invalid");
  assertEquals(grade("3e", 79, 999), "valid");
  assertEquals(grade("3d --nemesis partition", 500, 3000), "valid");
  assertEquals(grade("-w broadcast", 500, 3000), "valid");
});

Deno.test("one long delay of Gyre's makes a miss doubtful, and is named beside a pass", () => {
  assertEquals(gradeOf(broadcast("3d", 8, 410, 50).summary), "invalid");
  assertEquals(gradeOf(broadcast("3d", 8, 410, 200).summary), "unknown");
  const { summary, lines } = broadcast("3d", 8, 390, 200);
  assertEquals(gradeOf(summary), "valid");
  assertStringIncludes(lines.join("\n"), "timers were up to 200 ms late");
});

Deno.test("latencies that Gyre couldn't measure for lack of reads fail no test", () => {
  const gradeWithoutRead = (messages: number) => {
    const { result, options, summary: { challenge } } = broadcast(
      "3d",
      messages,
      390,
    );
    result.history[1]!.result = NOT_KEPT;
    result.history = result.history.filter(({ final }) => !final);
    return gradeOf(diagnose(endedRun(result, options, { challenge })));
  };
  assertEquals([8, 214].map(gradeWithoutRead), ["unknown", "invalid"]);
});

Deno.test("the latencies of a long test include the reads that Gyre hasn't kept", () => {
  const gradeWithSummary = (latencyMs: number) => {
    const { result, options, summary: { challenge } } = broadcast(
      "3d",
      8,
      latencyMs,
    );
    const [add, read] = result.history;
    read!.result = NOT_KEPT;
    result.unkeptSightings = new Map([[add!, { lastMiss: read! }]]);
    return gradeOf(diagnose(endedRun(result, options, { challenge })));
  };
  assertEquals([399, 400].map(gradeWithSummary), ["valid", "invalid"]);
});

Deno.test("a missed limit is shown beside the last run", () => {
  const { result, options, summary: { challenge } } = broadcast("3d", 214, 394);
  const last = broadcast("3d", 244, 1097).summary;
  const [headline, ...rest] = verdictLines(
    diagnose(endedRun(result, options, { challenge, last, durationMs: 1000 })),
  );
  assertStringIncludes(
    headline!,
    "Challenge 3d, efficient broadcast: failed. All 2 nodes have ",
  );
  assertEquals(rest, [
    "                          this run   last run   limit",
    "  messages per operation      53.5       61.0      30   too many",
    "  median stable latency     394 ms   1,097 ms     400",
    "  maximum stable latency    394 ms   1,097 ms     600",
    "Only the messages until 0.00 s were kept and analysed.",
    "4 requests, 53.5 messages each, 1.0 s.",
    "This run differs from the official challenge in --node-count.",
  ]);
});

Deno.test("--strict fails a valid test only if it has hints", () => {
  const run = (flags: string[], line?: string) =>
    testOn(["-w", "echo", ...flags], [{ f: "echo", value: 1, result: 1 }], {
      rejections: line
        ? [{ kind: "invalid-output", nodes: ["n1"], text: "no JSON", line }]
        : [],
    });
  assertEquals(run([], "hello").summary.passed, true);
  assertEquals(run(["--strict"]).summary.passed, true);
  const { summary, lines } = run(["--strict"], "hello");
  assertEquals([summary.verdict, gradeOf(summary)], ["valid", "invalid"]);
  assertStringIncludes(lines[0]!, ", but --strict allows no such hints:");
  assertEquals(lines.slice(1, 3), ["Hint: no JSON", "  hello"]);
});

Deno.test("results.edn has Maelstrom's nesting, and its verdict in the last line", () => {
  assertEquals(
    resultsEdn(broadcast("3d", 214, 394).summary),
    `{:stats {:count 4,
         :ok-count 4,
         :fail-count 0,
         :info-count 0},
 :availability {:valid? true,
                :ok-fraction 1.0},
 :net {:all {:send-count 222,
             :msg-count 222,
             :msgs-per-op 55.5},
       :servers {:send-count 214,
                 :msg-count 214,
                 :msgs-per-op 53.5}},
 :workload {:lost-count 0,
            :stable-count 1,
            :stale-count 1,
            :stable-latencies {0 394, 0.5 394, 0.95 394, 0.99 394, 1 394}},
 :valid? true}
`,
  );
  const { summary } = testOn(["1"], [{ f: "echo", value: 1, result: 2 }]);
  assertStringIncludes(resultsEdn(summary), "\n :valid? false}");
});

test("the stored files keep large integers, and the whole history", () => {
  const directory = Deno.makeTempDirSync();
  const id = { f: "generate", result: 2n ** 60n + 1n };
  const { summary, result, lines } = testOn(["2"], Array(450).fill(id));
  writeResults(directory, { ...summary, text: lines }, result.history);
  const read = (name: string) => Deno.readTextFileSync(join(directory, name));
  const history = read("history.jsonl").trimEnd().split("\n");
  assertEquals(history.map((line) => JSON.parse(line).index), [
    ...Array(450).keys(),
  ]);
  assertStringIncludes(history[0]!, `"result":${id.result}`);
  const { seed, verdict, findings } = JSON.parse(read("results.json"));
  assertEquals(
    [seed, verdict, findings[0].kind],
    [4711, "invalid", "duplicate"],
  );
  Deno.removeSync(directory, { recursive: true });
});

test("the last run is the latest one of the same challenge with figures", () => {
  const store = Deno.makeTempDirSync();
  const add = (second: number, summary: Summary) => {
    const directory = join(store, "broadcast", `20260101T00000${second}.000Z`);
    Deno.mkdirSync(directory, { recursive: true });
    writeResults(directory, { ...summary, text: [] }, []);
    return directory;
  };
  const of = (line: string, messages: number) =>
    broadcast(line, messages, 1).summary;
  add(1, of("3d", 4));
  add(2, of("3d", 8));
  add(3, of("3e", 12));
  add(4, of("3d --nemesis partition", 16));
  Deno.writeTextFileSync(join(add(5, of("3d", 20)), "results.json"), "{}");
  assertEquals(
    findComparableRun(of("3d", 24), true, store)?.limits,
    of("3d", 8).limits,
  );
  Deno.removeSync(store, { recursive: true });
});

Deno.test("the verdict has a colour only on a terminal without NO_COLOR", () => {
  const terminal = { isTTY: true };
  assertEquals(paintFor(terminal, {})("a", "valid"), "\x1b[32ma\x1b[0m");
  assertEquals(paintFor(terminal, {})("a", "invalid"), "\x1b[31ma\x1b[0m");
  assertEquals(paintFor(terminal, { NO_COLOR: "1" })("a", "valid"), "a");
  assertEquals(paintFor(terminal, { TERM: "dumb" })("a", "valid"), "a");
  assertEquals(paintFor({ isTTY: false }, {})("a", "valid"), "a");
});

Deno.test("the progress line shows active faults, and the wait for the final reads", () => {
  const progress = { nowMs: 3500, requests: 30, recoveryLeftMs: undefined };
  assertEquals(
    progressText({ ...progress, faults: ["partition"] }, 20_000),
    "3 of 20 s, 30 requests, network partitioned",
  );
  assertEquals(
    progressText({ ...progress, faults: [], recoveryLeftMs: 8500 }, 2000),
    "30 requests, final reads in 9 s",
  );
});
