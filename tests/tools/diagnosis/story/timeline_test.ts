/** The periods, log lines and steps of a timeline. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { selectEvents } from "../../../../lib/tools/diagnosis/story/events.ts";
import {
  briefText,
  withoutHuge,
} from "../../../../lib/tools/diagnosis/story/huge_values.ts";
import { selectPeriods } from "../../../../lib/tools/diagnosis/story/periods.ts";
import { listUnchecked } from "../../../../lib/tools/diagnosis/story/unchecked.ts";
import { wholeRunLines } from "../../../../lib/tools/diagnosis/story/whole_run.ts";
import type { LogLine } from "../../../../lib/tools/diagnosis/words/log_lines.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { tableOf } from "../../../../lib/tools/runner/trace.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import {
  type Delivery,
  errorBody,
  LOST,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashFault,
  finding,
  rejection,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const log = (
  atMs: number,
  text: string,
  facts: Partial<LogLine> = {},
): LogLine => ({ atMs, node: "n0", text, ...facts });

function periodsAmong(
  script: Script,
  causedFaults: TestResult["causedFaults"],
) {
  const result = resultOf(script, { causedFaults });
  const [first, ...rest] = tableOf(result).messages;
  assert(first);
  return selectPeriods(result, [first, ...rest]);
}
const twoMessages: Script = (
  run,
) => [run.at(10).send("n0", "n1"), run.at(20).send("n0", "n1")];

Deno.test("periods: a crash is shown if it overlaps the messages of its node, and counted if it overlaps others", () => {
  const faults = [
    crashFault("n0", 1, 9),
    crashFault("n0", 9, 10),
    crashFault("n2", 11, 12),
    crashFault("n1", 20, Infinity),
    crashFault("n0", 21, 22),
  ];
  assertEquals(periodsAmong(twoMessages, faults), [
    {
      kind: "fault",
      fromMs: 9,
      node: "n0",
      text: "Gyre kills n0",
      end: { atMs: 10, text: "n0 restarts" },
    },
    {
      kind: "fault",
      fromMs: 20,
      node: "n1",
      text: "Gyre kills n1",
      end: undefined,
    },
    {
      kind: "fault",
      fromMs: 11,
      text: "1 fault not shown",
      end: { atMs: 12, text: "end of the 1 fault not shown" },
    },
  ]);
});

Deno.test("periods: three faults are drawn, and the others are counted until their end", () => {
  const periods = periodsAmong(
    twoMessages,
    upTo(5).map((i) => crashFault("n0", 11 + i, 12 + i)),
  );
  assertEquals(periods.slice(3), [{
    kind: "fault",
    fromMs: 14,
    text: "2 faults not shown",
    end: { atMs: 16, text: "end of the 2 faults not shown" },
  }]);
});

Deno.test("periods: a pause is only counted unless it has held up a shown message", () => {
  const pause = (node: string, fromMs: number, untilMs: number) =>
    periodsAmong((run) => {
      run.at(10).send("n0", "n1", {});
      run.at(20).send("n1", "n0", {});
    }, [{
      kind: "pause",
      fromUs: fromMs * 1000,
      untilUs: untilMs * 1000,
      nodes: [node],
      drops: {},
    }])
      .map(({ text }) => text);
  assertEquals(pause("n1", 10, 15), ["Gyre pauses n1"]);
  assertEquals(pause("n1", 5, 10), ["Gyre pauses n1"]);
  assertEquals(pause("n0", 10, 15), ["1 fault not shown"]);
  assertEquals(pause("n1", 15, 25), ["1 fault not shown"]);
});

Deno.test("periods: a partition counts during a message between shown nodes, or if it cut one in flight", () => {
  const dropsWith = (
    fromMs: number,
    drops: Record<string, string[]>,
    delivery?: Delivery,
  ) =>
    periodsAmong((run) => run.at(10).send("n0", "n1", {}, delivery), [{
      kind: "partition",
      fromUs: fromMs * 1000,
      untilUs: fromMs * 1000 + 2000,
      nodes: [],
      drops,
    }]).map(({ drops }) => drops).filter(Boolean);
  const cut = { n1: ["n0"] };
  assertEquals(dropsWith(10, { n1: ["n0", "n2"], n2: ["n0"], n0: ["n2"] }), [
    cut,
  ]);
  assertEquals([dropsWith(8, cut), dropsWith(11, cut, LOST)], [[cut], [cut]]);
  assertEquals(
    [
      dropsWith(10, { n2: ["n0"] }),
      dropsWith(11, cut),
      dropsWith(7, cut, LOST),
      dropsWith(11, { n0: ["n1"] }, LOST),
    ],
    [[], [], [], []],
  );
});

Deno.test("periods: a partition is counted only if the nodes send each other messages", () => {
  const partition = {
    ...crashFault("n0", 5, 15),
    kind: "partition",
    drops: { n2: ["n0"] },
  } as const;
  const textsWith = (dest: string) =>
    periodsAmong((run) => run.at(10).send("n0", dest), [partition]).map((
      { text },
    ) => text);
  assertEquals(
    [textsWith("n1"), textsWith("lin-kv")],
    [["1 fault not shown"], []],
  );
});

function asidesWith(logs: LogLine[], isShort = false): string[] {
  const script: Script = (run) =>
    run.at(10).operation({ f: "add", status: "info" }, () => run.wait(5))
      .completedAt = Infinity;
  const run = examined(resultOf(script, { findings: [finding()], isShort }));
  return selectEvents(run, undefined, logs).asides.map(({ text }) =>
    text.replace("n0 logged: ", "")
  );
}

Deno.test("asides: a node's errors count from its failed request until just after the reply", () => {
  const errors = [9, 10, 115, 116].map((atMs) => log(atMs, `error ${atMs}`));
  assertEquals(
    asidesWith([
      ...errors,
      log(11, "fine"),
      log(11, "error", { node: "n1" }),
      log(11, "error", { isDump: true }),
      log(11, "  raise Error"),
    ]),
    ["error 10", "error 115"],
  );
  assertEquals(asidesWith(upTo(4).map((i) => log(10, `error ${i}`))).length, 3);
});

Deno.test("asides: a shrunken run shows up to three lines of any kind", () => {
  const lines = ["a", "error", "got 0x1, 0x2, 0x3, 0xff"].map((text) =>
    log(0, text)
  );
  assertEquals(asidesWith([log(0, "Node n0 initialized"), ...lines], true), [
    "a",
    "error",
    "got …",
  ]);
  assertEquals(asidesWith([...lines, log(0, "d")], true), ["error"]);
});

function timeline(
  script: Script,
  lines: LogLine[] = [],
  maxLines?: number,
  changes?: Partial<TestResult>,
): string[] {
  const run = examined(resultOf(script, changes));
  return wholeRunLines(run, { lines, echoes: 0 }, maxLines).map((line) =>
    line.trim().replace(/ +/g, " ").replace(
      " The report has the messages and logs.",
      "",
    )
  );
}

Deno.test("whole run: more than three identical messages are folded", () => {
  const repeats = (count: number): Script => (run) =>
    upTo(count).forEach((i) => run.at(i).send("n0", "n1"));
  assertEquals(timeline(repeats(3)).length, 3);
  assertEquals(timeline(repeats(4)), [
    "0.000 s n0 sent tell to n1 (3 more like this, until 0.003 s)",
    "Left out: 3 similar lines.",
  ]);
});

Deno.test("whole run: other values are folded only to fit, and other nodes last", () => {
  const script: Script = (run) => {
    for (const value of upTo(4)) run.send("n0", "n1", { value });
    run.at(1).send("n2", "n1");
    run.at(2).send("n0", "n2");
  };
  assertEquals(
    [6, 5].map((maxLines) => timeline(script, [], maxLines).length),
    [6, 4],
  );
  assertStringIncludes(
    timeline(script, [], 2).join(),
    "(3 more like this, until 0.000 s; 1 by other nodes, until 0.001 s; 1 to other receivers, until 0.002 s)",
  );
});

Deno.test("whole run: plain steps are dropped before losses and errors", () => {
  const script: Script = (run) => {
    run.send("n0", "n1", { type: "plain" });
    run.send("n0", "n1", {}, LOST);
    run.reply(run.ask("n0", "n1"), errorBody(11), LOST);
  };
  const lines = timeline(script, [], 2, { messageCount: 10 });
  assertEquals(
    [lines[0], lines[2]],
    [
      "0.000 s n0 sent tell to n1, lost (partition)",
      "Left out: 7 other lines.",
    ],
  );
  assertStringIncludes(lines[1] ?? "", "n0 sent tell to n1, lost reply: error");
});

Deno.test("whole run: a late message says so, and isn't folded with prompt ones", () => {
  const script: Script = (run) => {
    for (const value of upTo(4)) run.send("n0", "n1", { value });
    run.send("n0", "n1", {}, { travelMs: Infinity });
    run.reply(run.ask("n1", "n2"), {}, { travelMs: 3000 });
  };
  const lines = timeline(script, [], 4).join("\n");
  assertStringIncludes(lines, "n0 sent tell to n1, still in flight at the end");
  assertStringIncludes(lines, "reply: tell_ok, delayed until 3.000 s");
});

Deno.test("whole run: a burst of log lines is cut after eight", () => {
  const countWith = (facts: (i: number) => Partial<LogLine>) =>
    timeline(
      () => {},
      [..."abcdefghij"].map((text, i) => log(1, text, facts(i))),
    ).filter((line) => line.includes("logged")).length;
  assertEquals(countWith((i) => ({ atMs: 1 + i * 0.4 })), 8);
  assertEquals(
    [
      countWith((i) => ({ atMs: 1 + i * 0.5 })),
      countWith((sent) => ({ sent })),
      countWith((i) => ({ node: `n${i}` })),
    ],
    [10, 10, 10],
  );
});

Deno.test("whole run: the nodes' similar lines from the set-up are folded", () => {
  const lines = ["n0", "n1"].map((node) => log(0, `I am ${node}`, { node }));
  assertEquals(
    timeline((run) => run.operation({ f: "echo" }), lines)[0],
    "set-up n0 logged: I am n0 (1 at other nodes)",
  );
});

Deno.test("whole run: at one time, a fault comes first, log lines keep their place, and a rejection comes last", () => {
  const script: Script = (
    run,
  ) => [run.at(1).send("n0", "n1"), run.send("n0", "n2")];
  const changes = {
    causedFaults: [crashFault("n1", 1, 5)],
    rejections: [rejection({ atUs: 1000 })],
  };
  const starts = timeline(
    script,
    [log(1, "hi", { sent: 1 })],
    undefined,
    changes,
  ).map((line) => line.split(" ").slice(2, 4).join(" "));
  assertEquals(starts, [
    "until 0.005",
    "n0 sent",
    "n0 logged:",
    "n0 sent",
    "n0 printed",
  ]);
});

Deno.test("huge values: texts and data are shortened, but not the fields that repeat a run", () => {
  const huge = "x".repeat(1999);
  const fits = huge.slice(1);
  const exact = {
    command: huge,
    program: { args: [huge] },
    blame: { text: huge },
    text: fits,
    values: [1, [fits.slice(2)]],
  };
  assertEquals(withoutHuge(exact), exact);
  const short = withoutHuge({
    rows: [huge],
    keys: [upTo(999)],
    values: [upTo(999)],
  });
  assert(JSON.stringify(short).length < 1000);
  assertEquals(typeof short.keys[0], "string");
  const values = [upTo(999), upTo(998)];
  assertEquals(
    briefText(finding({ text: `got ${JSON.stringify(values[0])}`, values })),
    "got [<998 items>,998]",
  );
});

Deno.test("unchecked: a pass names the conditions that it never had", () => {
  const conditions = (
    nodeIds: string[],
    causedFaults: TestResult["causedFaults"] = [],
  ) => {
    const options = { ...testCommand(["1"]).options, seed: 1, nodeIds };
    return listUnchecked(
      endedRun(resultOf(undefined, { causedFaults }), options),
    )
      .filter((text) => text.includes("as this run"));
  };
  const crash = crashFault("n0", 0, 1);
  assertEquals(conditions(["n0"]), [
    "several nodes, as this run had only one",
    "restarts of nodes, as this run had none",
  ]);
  assertEquals(conditions(["n0", "n1"]), [
    "partitions and restarts of nodes, as this run had none",
  ]);
  assertEquals(conditions(["n0", "n1"], [crash]), [
    "partitions, as this run had none",
  ]);
  assertEquals(
    conditions(
      ["n0", "n1"],
      [{ ...crash, kind: "kill" }, { ...crash, kind: "partition" }],
    ),
    [],
  );
});

const PAUSE = {
  ...crashFault("n1", 11, 12),
  kind: "pause",
  scripted: { kind: "pause", node: "n1", at: 11, until: 12 },
} as const;

Deno.test("periods: any other fault has its own description and end", () => {
  const [period] = periodsAmong(
    (run) => [run.at(10).send("n0", "n1"), run.at(11).send("n0", "n1")],
    [PAUSE],
  );
  assertEquals(
    [period?.node, period?.end],
    ["n1", {
      atMs: 12,
      text: "the pause ends",
    }],
  );
});

Deno.test("whole run: a pause is dropped before a crash", () => {
  const [line] = timeline(() => {}, [], 1, {
    causedFaults: [PAUSE, crashFault("n0", 20, 21)],
  });
  assertStringIncludes(line ?? "", "0.020 s until 0.021 s");
});
