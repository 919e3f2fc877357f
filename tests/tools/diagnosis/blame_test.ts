/** The node, the moment and the filter with which debugging starts. */
import { assertEquals } from "@std/assert";
import type { CheckedLimit } from "../../../lib/tools/diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../../lib/tools/diagnosis/analysis/traffic_figures.ts";
import { assignBlame } from "../../../lib/tools/diagnosis/blame.ts";
import { examine } from "../../../lib/tools/diagnosis/examine.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { testCommand } from "../../support/test_command.ts";
import { endedRun } from "../../support/verdict_lines.ts";
import type { Script } from "../../support/explain/scripted_run.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  finding,
  lockedStacks,
  rejection,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

const echo: Script = (run) => run.at(3).operation({ f: "echo" });
const blameIn = (changes: Partial<TestResult>, script = echo) =>
  examined(resultOf(script, changes)).blame;

Deno.test("blame: a valid run blames nobody", () => {
  const { blame, filter } = examined(resultOf(echo));
  assertEquals([blame, filter], [undefined, {}]);
});

Deno.test("blame: a crash is timed from the first request, and must recur with its error", () => {
  const { blame, filter } = examined(
    resultOf(echo, { ...crashed("boom"), startUs: 2000 }),
  );
  const symptom = { kind: "crash", text: "boom" } as const;
  assertEquals(blame, {
    node: "n0",
    atMs: 3,
    operations: [],
    messages: [],
    symptom,
  });
  assertEquals(filter, { ends: ["n0"] });
});

Deno.test("blame: a replay doesn't wait for the exit of a node that Gyre has ended", () => {
  const { blame } = examined(
    resultOf(echo, { ...crashed("boom"), outcome: "unknown" }),
  );
  assertEquals([blame?.node, blame?.symptom], ["n0", undefined]);
});

Deno.test("blame: the kind of a rejected output decides what a replay looks for", () => {
  const symptomAfter = (facts: object) =>
    blameIn({ outcome: "invalid", rejections: [rejection(facts)] })?.symptom;
  const misprint = { kind: "misprint", text: "oops" } as const;
  assertEquals(symptomAfter({}), misprint);
  assertEquals(symptomAfter({ operations: [0] }), misprint);
  assertEquals(symptomAfter({ kind: "misread-output" }), misprint);
  assertEquals(symptomAfter({ kind: "malformed-reply" }), { kind: "messages" });
  assertEquals(symptomAfter({ goneClient: "c9" }), misprint);
  assertEquals(symptomAfter({ goneClient: "c1" }), undefined);
});

Deno.test("blame: a rejected output starts at its operation, or else at its own time", () => {
  const startOf = (facts: object) => {
    const blame = blameIn({
      outcome: "invalid",
      rejections: [rejection(facts)],
    });
    return [blame?.atMs, blame?.operations];
  };
  assertEquals(startOf({ atUs: 9000, operations: [0] }), [3, [0]]);
  assertEquals(startOf({ atUs: 9000 }), [9, []]);
  assertEquals(startOf({}), [0, []]);
});

Deno.test("blame: without a cause, a looping node comes before a stuck one", () => {
  const stacks = [lockedStacks("n2")];
  assertEquals(
    blameIn({ outcome: "unknown", stacks, looping: "n1" })?.node,
    "n1",
  );
  assertEquals(blameIn({ outcome: "unknown", stacks }), {
    node: "n2",
    atMs: 3,
    operations: [],
    messages: [],
  });
  assertEquals(blameIn({ outcome: "unknown" }), undefined);
});

Deno.test("blame: a failed set-up points to the node of the last message", () => {
  const init: Script = (run) => run.ask("c0", "n4", { type: "init" });
  assertEquals(blameIn({ outcome: "unknown" }, init)?.node, "n4");
});

Deno.test("blame: an error that silences a node moves the blame to that node and time", () => {
  for (const node of ["n0", "n1"]) {
    const threadError = {
      node,
      atMs: 2,
      text: "boom",
      silences: true as const,
    };
    const { blame, filter } = examined(
      resultOf(echo, { findings: [finding()], threadError }),
    );
    assertEquals(
      [blame?.node, blame?.atMs, filter],
      [node, 2, {
        ends: [node],
      }],
    );
  }
});

Deno.test("blame: an error that may be harmless doesn't move the blame to another node", () => {
  const threadError = { node: "n1", atMs: 2, text: "boom" };
  const result = resultOf(echo, { findings: [finding()], threadError });
  assertEquals(examined(result).blame?.node, "n0");
});

Deno.test("blame: only a strict test blames the node of a hint", () => {
  const result = resultOf(echo, { hints: [finding()] });
  const { options } = testCommand(["1"]);
  const { blame, filter } = examine(
    endedRun(result, { ...options, seed: 1 }, { strict: true }),
  );
  assertEquals(blame, {
    node: "n0",
    atMs: 3,
    operations: [0],
    messages: [],
    symptom: { kind: "messages" },
  });
  assertEquals(filter, { operations: [0] });
  assertEquals(examined(result).blame, undefined);
});

Deno.test("blame: the filter for an unanswered request ends at its client's timeout", () => {
  const hang: Script = (run) =>
    run.at(3).operation({ f: "echo", unanswered: "timeout" });
  const result = resultOf(hang, { hints: [finding()] });
  const { options } = testCommand(["1"]);
  const { filter } = examine(
    endedRun(result, { ...options, seed: 1 }, { strict: true }),
  );
  assertEquals(filter, { operations: [0], toMs: 5003 });
});

Deno.test("blame: after a missed limit, the filter selects the slowest value or the most frequent type", () => {
  const run = examined(resultOf(echo));
  const route = (value: number) => ({
    value,
    startMs: 10 * value,
    totalMs: 5,
    hops: [],
  });
  const types = [{ type: "gossip" }] as TrafficFigures["types"];
  const filterAfter = (figure: CheckedLimit["figure"], routes: object) => {
    const limits = [{ figure, value: 9, limit: 1, met: false }];
    const traffic = { types, betweenNodes: 1, ...routes };
    return assignBlame(run, { ...run.summary, limits, traffic }).filter;
  };
  const routes = { typical: route(1), slowest: route(2) };
  assertEquals(filterAfter("medianLatencyMs", routes), {
    value: "2",
    toMs: 25,
  });
  assertEquals(filterAfter("messagesPerOperation", routes), {
    types: ["gossip"],
    value: "1",
    fromMs: 10,
  });
  assertEquals(filterAfter("medianLatencyMs", {}), {
    types: ["gossip"],
    value: undefined,
    fromMs: 0,
  });
});
