/** The steps of a whole run, with the keys by which they are folded, and the limits of a pass. */
import { assertEquals } from "@std/assert";
import { riskHints } from "../../../../lib/tools/diagnosis/hints.ts";
import {
  eventSteps,
  logSteps,
  Weight,
} from "../../../../lib/tools/diagnosis/story/steps.ts";
import {
  listUnchecked,
  uncheckedNotes,
} from "../../../../lib/tools/diagnosis/story/unchecked.ts";
import { fixNotes } from "../../../../lib/tools/diagnosis/words/fix_words.ts";
import { noteText } from "../../../../lib/tools/diagnosis/words/note.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import {
  errorBody,
  LOST,
  type Script,
} from "../../../support/explain/scripted_run.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashFault,
  finding,
  frame,
  rejection,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const stepsOf = (changes: Partial<TestResult>, script?: Script) =>
  eventSteps({
    ...examined(resultOf(script)),
    result: resultOf(script, changes),
  });
const sameKeys = (key: string) => ({ exact: key, anyValue: key, anyNode: key });

Deno.test("steps: a fault without an end has its planned one, and one without a script has no step", () => {
  const endless = { ...crashFault("n1", 2, 5), untilUs: Infinity };
  const { scripted: _, ...unscripted } = endless;
  const [step, ...others] = stepsOf({ causedFaults: [endless, unscripted] });
  const text = "until 0.005 s, crash: node n1";
  assertEquals(
    [step, others],
    [{
      atMs: 2,
      order: -1,
      text,
      node: "n1",
      keys: { exact: text, anyValue: "crash: node n1", anyNode: "crash" },
      maxUnfolded: 3,
      weight: Weight.related,
    }, []],
  );
});

Deno.test("steps: each wait of a thread is one, and a rejection only if it has a time", () => {
  const place = {
    node: "n0",
    frames: [frame(7)],
    waits: [{ fromMs: 1, untilMs: 2 }],
  };
  const held = "a thread of n0 was held up at main.go:7";
  assertEquals(stepsOf({ threadSwitch: { unit: "thread", place } as never }), [{
    atMs: 1,
    order: Infinity,
    text: `until 0.002 s, ${held}`,
    keys: sameKeys(held),
    maxUnfolded: 6,
    weight: Weight.related,
  }]);
  assertEquals(stepsOf({ threadSwitch: { unit: "thread" } as never }), []);
  const text = "n0 printed oops, and is ignored from now on";
  assertEquals(
    stepsOf({ rejections: [rejection(), rejection({ atUs: 3000 })] }),
    [{
      atMs: 3,
      order: Infinity,
      text,
      keys: sameKeys(text),
      maxUnfolded: 1,
      weight: Weight.evidence,
    }],
  );
});

Deno.test("steps: a loss or an error is unusual, and a message's keys leave out its values and then its nodes", () => {
  const steps = stepsOf({}, (run) => {
    run.send("n0", "n1", { value: 1 });
    run.send("n0", "n1", { value: 2 }, LOST);
    run.send("n0", "n1", errorBody(11));
  });
  assertEquals(steps.map(({ weight }) => weight), [
    Weight.plain,
    Weight.unusual,
    Weight.unusual,
  ]);
  const [{ keys, text, node, dest }] = steps as [typeof steps[0]];
  assertEquals(
    [node, dest, keys.exact, keys.anyValue],
    ["n0", "n1", text, `n0 n1 ${keys.anyNode}`],
  );
  assertEquals(/value|n0/.test(keys.anyNode), false);
  assertEquals(new Set(steps.map(({ keys }) => keys.anyNode)).size, 3);
});

Deno.test("steps: final and probing operations are routine, and say so", () => {
  const steps = stepsOf({}, (run) => {
    for (const phase of [{}, { final: true }, { probe: true }]) {
      run.operation({ f: "read", ...phase });
    }
  });
  assertEquals(
    steps.map((
      { text, weight, maxUnfolded },
    ) => [text.split("operation")[0], weight, maxUnfolded]),
    [
      ["", Weight.unusual, 3],
      ["final ", Weight.plain, 1],
      ["probing ", Weight.plain, 1],
    ],
  );
});

Deno.test("steps: a log line is folded by its words without numbers and data, and those of the set-up by one key", () => {
  const line = { atMs: 5, node: "n0", text: "got 12 in {a} or [b]", sent: 2 };
  const [text, shape] = [`n0 logged: ${line.text}`, "log got 0 in 0"];
  const step = {
    atMs: 5,
    order: 1.5,
    text,
    node: "n0",
    keys: { exact: text, anyValue: `n0 ${shape}`, anyNode: shape },
    maxUnfolded: 3,
    weight: Weight.plain,
  };
  const early = { ...step, keys: sameKeys(shape), maxUnfolded: 1 };
  assertEquals(logSteps([line], 5), [step]);
  assertEquals(logSteps([line], 6), [early]);
  assertEquals(logSteps([{ ...line, sent: 0 }], 6), [{ ...step, order: -0.5 }]);
  assertEquals(logSteps([{ ...line, atMs: 0 }], 0), [{ ...early, atMs: -1 }]);
});

Deno.test("steps: a burst of log lines ends at half a millisecond, another node, or a message", () => {
  const countWith = (change: object) => {
    const line = { atMs: 1, node: "n0", text: "a" };
    return logSteps([...Array(8).fill(line), { ...line, ...change }], 0).length;
  };
  assertEquals(
    [{ atMs: 1.25 }, { sent: 0 }, { atMs: 1.5 }, { node: "n1" }, { sent: 1 }]
      .map(countWith),
    [8, 8, 9, 9, 9],
  );
});

const endedWith = (args: string[], changes: Partial<TestResult> = {}) =>
  endedRun(resultOf(undefined, changes), {
    ...testCommand(args).options,
    seed: 1,
  });

Deno.test("unchecked: a test that has missed some duties also names the other commands", () => {
  const findings = [
    finding({ outcome: "pass", kind: "unchecked", text: "late replies" }),
  ];
  const checks = ["calls", "reported-number"].map((check) =>
    finding({ outcome: "pass", check })
  );
  assertEquals(uncheckedNotes(endedWith(["1"])), []);
  assertEquals(
    uncheckedNotes(
      endedWith(["-w", "callbacks"], { findings: [...findings, ...checks] }),
    ).flatMap((
      note,
    ) => [noteText(note), note.suggests]),
    [
      "Not checked: late replies, as this run had too few requests; races between messages, sleeps and threads. --verbose lists 7 more.",
      ["sim", "leaks"],
    ],
  );
});

Deno.test("unchecked: a long list shows its first two items, and all with --verbose", () => {
  const findings = [
    finding({ outcome: "pass", kind: "unchecked", text: "late replies" }),
  ];
  const ended = endedWith(["-w", "callbacks"], { findings });
  const itemsWith = (isVerbose: boolean) => {
    const invocation = { ...ended.invocation, isVerbose };
    return uncheckedNotes({ ...ended, invocation })[0]!.text.split("; ");
  };
  const [missed, requirement, ...rest] = itemsWith(true);
  assertEquals(missed, "late replies, as this run had too few requests");
  assertEquals(itemsWith(false), [
    missed,
    `${requirement}. --verbose lists ${rest.length} more.`,
  ]);
});

Deno.test("unchecked: a search names other seeds, and its own blind spots", () => {
  const search = {
    ...endedWith(["1"]),
    search: {} as never,
    blindSpots: ["a"],
  };
  assertEquals(listUnchecked(search), ["other seeds (use --seeds)", "a"]);
});

Deno.test("hints: a loop that Gyre has slowed down is a risk", () => {
  const slowedLoop = {
    node: "n0",
    type: "cas",
    store: "lin-kv",
    tries: 50,
  } as never;
  assertEquals(riskHints(resultOf(undefined, { slowedLoop })), [{
    label: "Hint",
    kind: "slowed-loop",
    text:
      'n0 retried a failing "cas" to lin-kv 50 times in quick succession. Gyre slowed that loop down, so expect more messages in real time',
    rows: [],
  }]);
});

Deno.test("fixes: each one without facts has a sentence of its own", () => {
  const kinds =
    "repeat forward-once ignore-replies reply-first keep-numbers share-counts use-cas repeat-cas read-again check-from sync use-lin-kv start-empty create-key own-ids id-as-string new-msg-id copy-msg-id swap-addresses add-type answer-at-once end-line read-unbuffered"
      .split(" ");
  const texts = kinds.map((kind) => fixNotes({ kind } as never)[0]!.text);
  assertEquals(texts.filter((text) => text.split(" ").length < 4), []);
  assertEquals(new Set(texts).size, kinds.length);
});
