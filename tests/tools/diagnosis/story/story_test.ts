/** The arrows, the headline and the remarks of a story. */
import { assertEquals } from "@std/assert";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import type { EndedRun } from "../../../../lib/tools/diagnosis/examine.ts";
import type { Arrow } from "../../../../lib/tools/diagnosis/story/story.ts";
import type { FoundLines } from "../../../../lib/tools/diagnosis/story/create_story.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import {
  errorBody,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";
import { diagnosed, examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  finding,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const options = { ...testCommand(["1"]).options, seed: 1 };
const echo: Script = (run) => run.operation({ f: "echo" });
const failed = { findings: [finding()] };
const storyIn = (
  result: TestResult,
  facts: Partial<EndedRun> = {},
  found?: FoundLines,
) =>
  diagnose({ ...endedRun(result, options), ...facts }, found).diagnosis.story;

Deno.test("arrows: a store's messages have few names, and its errors have a meaning", () => {
  const script: Script = (run) => {
    run.operation({ f: "add", final: true }, () => {
      run.call("n0", "lin-kv", { type: "read", key: "k" }, { value: 1 });
      run.call(
        "n0",
        "lin-kv",
        { type: "cas", key: "k", from: 1, to: 3 },
        errorBody(22),
      );
    });
    // A store that refuses all writes would share the blame.
    run.call("n1", "lin-kv", { type: "write", key: "k", value: 2 });
  };
  const { arrows } = storyIn(resultOf(script, failed));
  assertEquals(
    arrows.slice(1, 5).map(({ fields, meaning }) => meaning ?? fields),
    ['"k"', "1", '"k" from 1 to 3', "error 22 (conflict)"],
  );
  const flagged = (flag: keyof Arrow) =>
    arrows.filter((arrow) => arrow[flag]).map(({ m }) => m);
  assertEquals(flagged("isFromService"), [2, 4]);
  assertEquals(flagged("isReply"), [2, 4, 5]);
  assertEquals(flagged("isFinal"), [0, 5]);
  assertEquals(flagged("isBlamed"), [5]);
});

Deno.test("arrows: of two replies that contradict each other, neither is blamed", () => {
  const { arrows } = storyIn(
    resultOf((run) => [echo(run), echo(run)], {
      findings: [finding({ operations: [1, 0] })],
    }),
  );
  assertEquals(arrows.map(({ isBlamed }) => isBlamed), [
    false,
    false,
    false,
    false,
  ]);
});

Deno.test("arrows: a long stored value keeps what differs from the key's other values", () => {
  const script: Script = (run) =>
    run.operation(
      { f: "add" },
      () =>
        run.call("n0", "lin-kv", {
          type: "cas",
          key: "k",
          from: upTo(9),
          to: upTo(10),
        }),
    );
  assertEquals(
    storyIn(resultOf(script, failed)).arrows[1]?.fields,
    '"k" from [<9 items>] to [<9 items>,9]',
  );
});

Deno.test("story: an operation whose messages were not kept is shown as an aside", () => {
  const { asides } = storyIn(resultOf(echo, { ...failed, messages: [] }));
  assertEquals(asides.map(({ atMs }) => atMs), [0]);
});

Deno.test("story: a repeat that differs is introduced, with its problem if that has other words", () => {
  const aboutRepeat = (text: string, isRealTime?: true) => {
    const lines = {
      sent: [],
      frequent: [],
      neverRan: [],
      stuck: [],
      isRealTime,
    };
    const other = examined(resultOf(echo, { findings: [finding({ text })] }));
    const story = storyIn(resultOf(echo, failed), {}, { lines, other });
    return story.aboutRepeat;
  };
  assertEquals(aboutRepeat("wrong"), [
    "The code and the timeline are from a second run in virtual time, which failed in the same way.",
  ]);
  assertEquals(aboutRepeat("worse", true), [
    "The code and the timeline are from a second run in real time, which failed in the same way:",
    "Worse.",
  ]);
});

Deno.test("story: a search has its own headline, and the whole run only below a title", () => {
  const search = { verdict: "Seed 1 fails", opening: ["a"] };
  const titled = storyIn(resultOf(echo, failed), {
    search: { ...search, title: "Shrunk" },
  });
  assertEquals(
    [titled.headline.row, titled.opening, titled.isComplete, titled.extras[0]],
    ["Seed 1 fails: wrong.", ["a"], false, "The whole run:"],
  );
  const passed = storyIn(resultOf(echo), { search });
  assertEquals(
    [passed.headline.line, passed.isComplete, passed.extras, passed.unchecked],
    ["Seed 1 fails", true, [], ["other seeds (use --seeds)"]],
  );
});

Deno.test("story: the heading of a crash leaves out its error", () => {
  const { line, row, heading, word, error } =
    storyIn(resultOf(echo, crashed("boom"))).headline;
  assertEquals(
    [line, row, heading, word, error],
    [
      "Failed: n0 crashed: boom",
      "failed: n0 crashed: boom",
      "n0 crashed.",
      "failed",
      "boom",
    ],
  );
});

Deno.test("story: the program's variables are not stored", () => {
  const named = { bin: "node", args: ["a.js"], env: { TOKEN: "secret" } };
  assertEquals(
    storyIn(resultOf(echo), { options: { ...options, named } }).program.named,
    { bin: "node", args: ["a.js"] },
  );
});

Deno.test("story: the remarks name a substitute only in the report, and lag only after a complete run", () => {
  const lag = { share: 1, longestMs: 0 };
  const substitute = { used: "python3", wanted: "python", step: "" };
  const { remarks } = storyIn(resultOf(echo, { lag }), {
    options: { ...options, substitute },
  });
  assertEquals(remarks[0], {
    kind: "substitute",
    text: "Gyre used python3 in place of python.",
    only: "report",
  });
  assertEquals(remarks.slice(1).map(({ kind }) => kind), ["lag", "lag"]);
  assertEquals(
    storyIn(resultOf(echo, { lag, ...crashed("boom") })).remarks,
    [],
  );
});

Deno.test("story: if no partition has split the cluster, a note suggests a search", () => {
  const result = resultOf((run) =>
    run.operation({ f: "echo" }, () => run.call("n0", "n1", { type: "a" }))
  );
  const stepAfter = (search: EndedRun["search"]) =>
    storyIn(result, {
      ...endedRun(result, {
        ...options,
        nodeIds: ["n0", "n1"],
        nemesis: ["partition"],
      }),
      search,
    }).remarks.find(({ kind }) => kind === "no-split")?.suggests;
  assertEquals([undefined, { verdict: "Passed" }].map(stepAfter), [
    ["sim"],
    ["sim"],
  ]);
});

Deno.test("story: the counts of messages include the set-up", () => {
  const setUp =
    resultOf((run) => run.at(-1).call("c0", "n0", { type: "init" })).messages;
  const { counts } = diagnosed(
    resultOf(echo, { setUp, messageCount: 9, messagesBetweenNodes: 7 }),
  ).diagnosis;
  assertEquals(counts, { requests: 1, messages: 11, internal: 7, stored: 4 });
});
