/** The timeline of a failure in nodes that replicate their writes. */
import { assert, assertEquals } from "@std/assert";
import { checkRegisters } from "../../../../lib/testing/checkers/linearizability.ts";
import { wholeRunLines } from "../../../../lib/tools/diagnosis/story/whole_run.ts";
import {
  cutOffText,
  faultText,
} from "../../../../lib/tools/diagnosis/words/event_words.ts";
import { buildTimeline } from "../../../../lib/tools/report/story/events.ts";
import type { CausedFault } from "../../../../lib/tools/runner/nemesis.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import {
  LOST,
  type Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";
import type { Step } from "../../../support/checkers/history.ts";
import { diagnosed, examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  crashFault,
  rejection,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const NODES = ["n0", "n1", "n2"];
const WRITE = { type: "write", key: 7, value: 7 };
const BEAT = { type: "append", entries: [] };
const COPY = { type: "append", entries: [WRITE] };

function cutOff(node: string, fromMs: number, untilMs: number): CausedFault {
  const others = NODES.filter((id) => id !== node);
  const drops = Object.fromEntries(
    NODES.map((id) => [id, id === node ? others : [node]]),
  );
  return {
    kind: "partition",
    fromUs: fromMs * 1000,
    untilUs: untilMs * 1000,
    nodes: [],
    drops,
  };
}

function ledBy(
  ...leaders: [node: string, atMs: number][]
): Partial<TestResult> {
  const takeovers = leaders.map(([node, atMs]) => ({
    node,
    atUs: atMs * 1000,
  }));
  // A simulation's result doesn't list its nodes.
  return { leadership: { heartbeatType: "append", takeovers } };
}

function beat(run: Run, leader: string, follower: string): void {
  run.send(leader, follower, BEAT);
  run.send(follower, leader, { type: "ack", index: 1 });
}

/** n0 acknowledges a write at 1 s, and a read at n1 doesn't find it at 9 s. */
function lostWrite(
  replicate: Script,
  changes: Partial<TestResult> = {},
): TestResult {
  const result = resultOf((run) => {
    beat(run.at(900), "n0", "n1");
    run.at(1000).operation(
      { f: "write", key: 7, value: 7, request: WRITE },
      () => replicate(run),
    );
    run.at(9000).operation(
      { f: "read", key: 7, node: "n1", result: null },
      () => beat(run, "n1", "n2"),
    );
    run.send("n1", "n2", COPY);
  });
  const findings = checkRegisters(result.history, undefined, {
    checkRefusals: true,
  });
  return { ...result, outcome: "invalid", isShort: true, findings, ...changes };
}

function timelineOf(result: TestResult): string[] {
  return buildTimeline(diagnosed(result).diagnosis.story).map((
    { ends, text, remark },
  ) => [ends, text, remark && `(${remark})`].filter(Boolean).join(" "));
}

Deno.test("a lost write shows its copies, the leaders and their partitions, but no heartbeats", () => {
  const replicate = (run: Run) => {
    run.send("n0", "n1", COPY, LOST);
    run.send("n0", "n1", COPY, { travelMs: 3000 });
    run.send("n0", "n2", COPY, { travelMs: 3000 });
    run.send("n0", "n2", COPY);
    run.send("n0", "n2", COPY);
    beat(run, "n0", "n2");
  };
  const result = lostWrite(replicate, {
    ...ledBy(["n2", 100], ["n0", 500], ["n1", 5000], ["n2", 9500]),
    causedFaults: [
      cutOff("n2", 200, 600),
      cutOff("n1", 950, 2000),
      cutOff("n2", 2000, 3000),
      cutOff("n0", 4000, 6000),
      cutOff("n2", 6000, 7000),
      cutOff("n0", 8000, 9200),
      cutOff("n1", 9200, 9900),
    ],
  });
  assertEquals(timelineOf(result), [
    "n0 becomes the leader",
    "until 0.600 s, 1 fault not shown",
    "until 2.000 s, a partition separates n1 from n0 and n2",
    "c1 → n0 write",
    "n0 → n1 append with the value 7 (lost)",
    "n0 → n1 append with the value 7 (delayed until 4.000 s)",
    "n0 → n2 append with the value 7",
    "n0 → c1 write_ok",
    "until 3.000 s, 1 fault not shown",
    "until 6.000 s, a partition separates n0 from n1 and n2",
    "n1 becomes the leader",
    "until 7.000 s, 1 fault not shown",
    "until 9.200 s, a partition separates n0 from n1 and n2",
    "c2 → n1 read",
    "n1 → c2 read_ok",
  ]);
});

Deno.test("a forwarded write shows its way to the leader, and from there to all peers", () => {
  const result = lostWrite((run) => {
    run.send("n0", "n2", { type: "forward", request: WRITE });
    run.send("n2", "n0", COPY);
    run.send("n2", "n1", COPY, { travelMs: Infinity });
    run.send("n0", "n2", COPY);
    run.send("n2", "n0", { type: "result", request: WRITE });
  });
  assertEquals(
    timelineOf(result).filter((row) => row.includes("with the value 7")),
    [
      "n0 → n2 forward with the value 7",
      "n2 → n0 append with the value 7",
      "n2 → n1 append with the value 7 (still in flight at the end)",
    ],
  );
});

Deno.test("the wrong reply is shown even if the leader sent it in place of the asked node", () => {
  const result = lostWrite((run) => run.send("n0", "n1", COPY));
  const messages = result.messages.map((message) => {
    const { dest, body } = message;
    if (dest !== "c2") return message;
    const moved = { src: "n2", dest, body };
    return { ...message, ...moved, line: JSON.stringify(moved) };
  });
  const { arrows } = diagnosed({ ...result, messages }).diagnosis.story;
  const blamed = arrows.filter(({ isBlamed }) => isBlamed);
  assertEquals(blamed.map(({ src, type }) => `${src} ${type}`), ["n2 read_ok"]);
});

Deno.test("a leader is drawn on its own lane, and a timeline has at least two", () => {
  const result = lostWrite(
    () => {},
    ledBy(["n0", 1], ["n2", 100], ["n1", 500]),
  );
  const { periods } = diagnosed(result).diagnosis.story;
  assertEquals(periods.map(({ text, node }) => [text, node]), [
    ["n2 becomes the leader", undefined],
    ["n1 becomes the leader", "n1"],
  ]);
});

Deno.test("an election run shows the restart of a shown node", () => {
  const causedFaults = [crashFault("n1", 2000, 3000)];
  const rows = timelineOf(
    lostWrite(() => {}, { ...ledBy(["n0", 500]), causedFaults }),
  );
  assert(rows.includes("until 3.000 s, Gyre kills n1"));
});

Deno.test("a kill with an immediate restart is one row", () => {
  const causedFaults = [crashFault("n1", 2000, 2000)];
  const rows = timelineOf(
    lostWrite(() => {}, { ...ledBy(["n0", 500]), causedFaults }),
  );
  assert(rows.includes("Gyre kills n1, and restarts it"));
});

Deno.test("many leaders share a row that names each of them", () => {
  const leaders = ledBy(
    ["n0", 500],
    ["n1", 2000],
    ["n2", 3000],
    ["n0", 4000],
    ["n2", 5000],
    ["n1", 6000],
  );
  const rows = timelineOf(lostWrite(() => {}, leaders));
  assertEquals(rows.filter((row) => row.includes("leader")), [
    "n0 becomes the leader",
    "n1 becomes the leader",
    "n2 becomes the leader",
    "until 5.000 s, n0 and n2 become the leader in turn",
    "n1 becomes the leader",
  ]);
});

Deno.test("a reply points to code only if its node gave it without hearing from a peer", () => {
  const result = lostWrite((run) => run.send("n0", "n1", COPY));
  const { marks, table } = examined(result);
  const traced = marks.filter(({ role }) => role === "reply");
  assertEquals(traced.map(({ m }) => table.at(m)?.body.type), ["write_ok"]);
});

Deno.test("a wrong type of reply leaves out a write that was lost at another time", () => {
  const rejections = [rejection({ kind: "malformed-reply", operations: [0] })];
  const rows = timelineOf(
    lostWrite(() => {}, { ...ledBy(["n0", 500]), rejections }),
  );
  assertEquals(rows, [
    "n0 becomes the leader",
    "c1 → n0 write",
    "n0 → c1 write_ok",
  ]);
});

Deno.test("the whole run has each new leader, and drops heartbeats first", () => {
  const run = examined(lostWrite(() => {}, ledBy(["n0", 500], ["n0", 2000])));
  const lines = wholeRunLines(run, { lines: [], echoes: 0 }, 4).join("\n");
  assertEquals(lines.match(/becomes the leader/g)?.length, 2);
  assert(!lines.includes("append"));
});

Deno.test("a crash shows the last leaders and other messages than heartbeats", () => {
  const result = resultOf((run) => {
    run.at(2).send("n1", "n0", { type: "vote" });
    for (const ms of [3, 4, 5]) beat(run.at(ms), "n1", "n0");
  }, {
    ...crashed("boom"),
    ...ledBy(["n2", 0], ["n0", 1], ["n1", 3]),
    causedFaults: [cutOff("n2", 0, 1), cutOff("n0", 1.5, 2)],
  });
  const rows = timelineOf(result);
  assertEquals(rows.slice(0, 4), [
    "n0 becomes the leader",
    "until 0.002 s, a partition separates n0 from n1 and n2",
    "n1 → n0 vote",
    "n1 becomes the leader",
  ]);
  assert(rows.every((row) => !/append|ack/.test(row)));
});

Deno.test("a remark says that Maelstrom would miss a lost write, but not a wrong value", () => {
  const hasRemark = (result: TestResult) =>
    examined(result).notes.some(({ kind }) => kind === "beyond-maelstrom");
  const lost = lostWrite(() => {});
  assert(hasRemark(lost));
  const history = lost.history.with(1, { ...lost.history[1]!, result: 8 });
  assert(!hasRemark({ ...lost, history, findings: checkRegisters(history) }));
});

Deno.test("a partition that is not mutual keeps its longer description", () => {
  const drops = { n0: ["n1"], n1: ["n2"] };
  assertEquals(
    cutOffText({ kind: "partition", shape: "links", drops, at: 0, until: 1 }),
    "partition: n0 hears nothing from n1; n1 hears nothing from n2",
  );
});

Deno.test("a reordering is shown if it has held back a shown message, and otherwise counted", () => {
  const scripted = {
    kind: "reordering",
    probability: 0.1,
    at: 600,
    until: 2000,
  } as const;
  const reordering = {
    ...cutOff("n0", 600, 2000),
    kind: scripted.kind,
    scripted,
  };
  const rowWith = (travelMs: number) =>
    timelineOf(lostWrite(
      (run) => run.send("n0", "n1", COPY, { travelMs }),
      { ...ledBy(["n0", 500]), causedFaults: [reordering] },
    ))[1];
  assertEquals(rowWith(5), "until 2.000 s, 1 fault not shown");
  assertEquals(rowWith(3000), `until 2.000 s, ${faultText(scripted)}`);
});

Deno.test("a partition is not shown only because a message was slow during it", () => {
  const rows = timelineOf(lostWrite(
    (run) => run.send("n0", "n1", COPY, { travelMs: 3000 }),
    { ...ledBy(["n0", 500]), causedFaults: [cutOff("n2", 600, 2000)] },
  ));
  assertEquals(rows[1], "until 2.000 s, 1 fault not shown");
});

/** Fails a run whose operations, one every second, are all on one key. */
function conflictOf(
  steps: readonly Step[],
  between: Script = () => {},
): TestResult {
  const result = resultOf((run) => {
    for (const [i, step] of steps.entries()) {
      const { f: type, value } = step;
      const request = { type, key: 7, value };
      run.at(1000 * i).operation(
        { key: 7, request, ...step },
        () => between(run),
      );
    }
  });
  const history = result.history.map((entry) =>
    entry.status === "info" ? { ...entry, completedAt: Infinity } : entry
  );
  const findings = checkRegisters(history);
  return { ...result, history, outcome: "invalid", findings };
}

const OPEN_WRITE: Step = { f: "write", value: 7, status: "info" };
const READ: Step = { f: "read", result: 7 };

/** Returns a history whose unanswered writes explain all reads but one. Each operation is needed. */
function oneReadTooMany(writes: number): Step[] {
  const rounds = upTo(writes).flatMap((i) => [
    { f: "write", value: 100 + i, node: `n${i + 1}` },
    READ,
  ]);
  return [...upTo(writes).map(() => OPEN_WRITE), READ, ...rounds];
}

Deno.test("a timeline has all operations of a contradiction, even if they fill the screen", () => {
  const steps = oneReadTooMany(5);
  const { story } = diagnosed(conflictOf(steps)).diagnosis;
  const requests = story.arrows.filter(({ src }) => src.startsWith("c"));
  assertEquals(requests.map(({ operation }) => operation), upTo(steps.length));
  assertEquals([story.drawnOperations.length, story.asides], [16, []]);
});

Deno.test("a timeline counts the operations of a contradiction that it leaves out", () => {
  const { asides } = diagnosed(conflictOf(oneReadTooMany(6))).diagnosis.story;
  assertEquals(asides.map(({ text }) => text), [
    "the contradiction needs 3 more operations, not shown",
  ]);
});

Deno.test("a revived value shows the first and the last time that its node passed the write on", () => {
  const steps = [OPEN_WRITE, READ, { f: "write", value: 8 }, READ];
  const result = conflictOf(steps, (run) => {
    run.send("n0", "n1", { type: "forward", request: WRITE });
    run.send("n1", "n2", COPY);
  });
  const { arrows, notes } = diagnosed(result).diagnosis.story;
  const copies = arrows.filter(({ fields }) => fields === "with the value 7");
  assertEquals(copies.map(({ type, atMs }) => [type, atMs]), [
    ["forward", 0],
    ["forward", 3000],
  ]);
  assert(notes.some(({ kind }) => kind === "conflict"));
});
