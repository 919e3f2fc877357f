/** The notes, periods and source lines that stacks give. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert";
import type { SourceLines } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import {
  DATA_RACE,
  raceLines,
  separateRacesNote,
} from "../../../../lib/tools/diagnosis/stacks/data_race.ts";
import {
  errorMarks,
  errorNote,
  threadErrorNotes,
} from "../../../../lib/tools/diagnosis/stacks/errors.ts";
import { hangLines } from "../../../../lib/tools/diagnosis/stacks/hang_hint.ts";
import { STUCK_THREADS } from "../../../../lib/tools/diagnosis/stacks/stuck_threads.ts";
import {
  THREAD_SWITCH,
  waitText,
} from "../../../../lib/tools/diagnosis/stacks/thread_switch.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import type { Race } from "../../../../lib/tools/runner/threads/races.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import {
  createMessage,
  type Script,
} from "../../../support/explain/scripted_run.ts";
import { diagnosed, examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  crashFault,
  finding,
  frame,
  lockedStacks,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const echo: Script = (run) => run.operation({ f: "echo" });
const storyWith = (changes: Partial<TestResult>, script = echo) =>
  diagnosed(resultOf(script, { findings: [finding()], ...changes })).diagnosis
    .story;
const switchAt = (frames: object[], waits = [{ fromMs: 1, untilMs: 2 }]) => ({
  unit: "thread",
  place: { node: "n0", frames, waits },
});
const race = (node: string, facts: Partial<Race> = {}): Race => ({
  node,
  accesses: [
    { isWrite: true, frame: frame(1) },
    { isWrite: false, frame: frame(2) },
  ],
  ...facts,
});

Deno.test("thread switch: the cause says at which kind of step the thread was overtaken", () => {
  const textWith = (code: string | undefined, hasPauses = false) =>
    storyWith({ threadSwitch: switchAt([{ ...frame(1), code }]), hasPauses })
      .notes[0]?.text;
  const start = "a thread of n0 was overtaken";
  for (const code of [undefined, "mu.Lock()", "state.write()", "long…"]) {
    assertEquals(textWith(code), `${start} just before it took a lock.`);
  }
  assertEquals(
    textWith("clock <- 1"),
    `${start} just before it used shared state.`,
  );
  assertEquals(
    textWith("x += 1", true),
    `${start} at a line where Python can switch threads.`,
  );
});

Deno.test("thread switch: the evidence lists the calls from the outermost one", () => {
  const { notes, places, caveats } = storyWith({
    threadSwitch: switchAt([
      { ...frame(1), code: "mu.Lock()" },
      frame(9, "main"),
    ]),
  });
  assertEquals(notes[0]?.evidence, [
    "  main.go:9  main",
    "  main.go:1  mu.Lock()",
    "  The run fails if it waits only there, and passes if it doesn't.",
  ]);
  assertEquals(
    places[0]?.text,
    "The run fails if a thread of n0 waits before this line, and passes if none does",
  );
  assertEquals(caveats, []);
});

Deno.test("thread switch: a place without a line asks for debug information", () => {
  const { notes, caveats } = storyWith({
    threadSwitch: switchAt([{ name: "store" }]),
  });
  match(
    notes[0]?.evidence?.at(-1) ?? "",
    /^ {2}For the line, Gyre needs both addr2line/,
  );
  assertEquals(caveats.map(({ kind, only }) => [kind, only]), [[
    "no-lines",
    "report",
  ]]);
});

Deno.test("thread switch: without a place, it is only an observation, but rules out a replay", () => {
  const { notes, blame, needsLines } = examined(
    resultOf(echo, {
      findings: [finding()],
      threadSwitch: { unit: "goroutine" },
    }),
  );
  assertEquals(notes, [{
    label: "Seen",
    kind: "thread-switch",
    text: "the failure depends on the order of goroutines.",
  }]);
  assertEquals([blame?.isRace, needsLines], [true, true]);
});

Deno.test("thread switch: the two waits with the most messages are drawn, and always one", () => {
  const waits = [0, 10, 20, 30].map((fromMs) => ({
    fromMs,
    untilMs: fromMs + 5,
  }));
  const result = resultOf(echo, { threadSwitch: switchAt([frame(1)], waits) });
  const periodsAt = (...times: number[]) =>
    THREAD_SWITCH.periods?.(
      result,
      times.map((sentMs) => createMessage({}, { sentMs })),
    );
  assertEquals(periodsAt(11, 21, 22, 31)?.map(({ fromMs }) => fromMs), [
    20,
    10,
  ]);
  assertEquals(periodsAt(10, 14.999), [{
    kind: "wait",
    fromMs: 0,
    node: "n0",
    text: "a thread waits 5 ms at main.go:1",
    end: { atMs: 4.998, text: "the wait of 5 ms ends" },
  }]);
  assertEquals(
    waitText("thread", "n0", [frame(1), { name: "main" }]),
    "a thread of n0 was held up at main → main.go:1",
  );
  assertEquals(
    waitText("thread", "n0", []),
    "a thread of n0 was held up at a lock",
  );
});

Deno.test("data race: the logs are named once, after the last race of this seed", () => {
  const accesses = ["  main.go:1  f  write", "  main.go:2  f  read"];
  assertEquals(
    raceLines({
      races: [
        race("n0", { forLines: "add -g" }),
        race("n1"),
        race("n2", { seed: 4 }),
      ],
    }),
    [
      "Two accesses in n0 are a data race:",
      ...accesses,
      "Two accesses in n1 are a data race:",
      ...accesses,
      "  The logs of n0 and n1 have their stacks. For files and lines, add -g.",
      "Two accesses in n2 are a data race, in seed 4:",
      ...accesses,
    ],
  );
  assertEquals(
    raceLines({ races: [race("n0")] }).at(-1),
    "  The log of n0 has their stacks.",
  );
});

Deno.test("data race: beside another failure, only the first is marked, and none is blamed", () => {
  const { notes, places } = storyWith({ races: [race("n0"), race("n1")] });
  const note = notes.at(-1);
  assertEquals(
    [note?.label, note?.evidence, note?.list?.length],
    ["Also", [], 7],
  );
  assertEquals(
    note?.text,
    "Gyre found 2 data races, which may be separate bugs. For example, n0 has a data race at main.go:1 and main.go:2. Fix: hold the same mutex at both accesses.",
  );
  assertEquals(places.map(({ tone, brief, text }) => [tone, brief, text]), [
    ["related", "Data race 1: a write", "The earlier access in n0: a write"],
    ["related", "Data race 1: a read", "The later access in n0: a read"],
  ]);
});

Deno.test("data race: a single one needs no count, and shows its accesses only if a line is unknown", () => {
  const { text, evidence, list } = separateRacesNote([race("n0")]);
  assertEquals(
    [text, evidence, list],
    [
      "n0 has a data race at main.go:1 and main.go:2, which may be a separate bug. Fix: hold the same mutex at both accesses.",
      [],
      undefined,
    ],
  );
  const accesses = [
    { isWrite: true, frame: frame(6) },
    { isWrite: false, frame: undefined },
  ] as const;
  const unlined = separateRacesNote([race("n0", { accesses }), race("n1")]);
  assertEquals(unlined.evidence?.length, 4);
});

Deno.test("data race: as the failure, the first four are marked, and the others are only counted", () => {
  const notesOf = (count: number) =>
    storyWith({
      findings: [finding({ kind: "data-race" })],
      races: Array(count).fill(race("n0")),
    }).notes;
  const [cause, fix, rest] = notesOf(5);
  assertEquals(
    [cause?.evidence, fix?.text],
    [[], "hold the same mutex at both accesses."],
  );
  assertEquals(rest, {
    kind: "data-race",
    text: "Gyre found 1 more data race.",
    list: raceLines({ races: [race("n0")] }),
  });
  assertEquals(notesOf(4).length, 2);
});

Deno.test("data race: a pass describes the first, and counts the others", () => {
  const hints = (...nodes: string[]) =>
    DATA_RACE.mistakes!({ races: nodes.map((node) => race(node)) } as never);
  const [text, ...rows] = raceLines({ races: [race("n0")] }, "");
  const first = { label: "Hint", kind: "data-race", text, rows };
  assertEquals<unknown>([hints(), hints("n0")], [[], [first]]);
  assertEquals<unknown>(hints("n0", "n1"), [{
    ...first,
    rows: [...rows, "Gyre found 1 more data race."],
    list: raceLines({ races: [race("n1")] }),
  }]);
});

Deno.test("data race: the terminal names those of a failed run, if the story is about its repeat", () => {
  const races = [race("n0")] as const;
  const caveats = (outcome: string) =>
    DATA_RACE.caveats!({ result: {}, first: { outcome, races } } as never, []);
  assertEquals(caveats("invalid"), [{
    ...separateRacesNote(races),
    only: "terminal",
  }]);
  assertEquals(caveats("valid"), []);
});

Deno.test("data race: as the problem itself, it is the cause, and shows the locks that were held", () => {
  const lock = { file: "main.go", line: 5, mutex: "mu", isShared: false };
  const accesses = [
    { isWrite: true, frame: frame(6), inside: "append", lock },
    { isWrite: false, frame: undefined },
  ] as const;
  const { notes, places, caveats } = storyWith({
    findings: [finding({ kind: "data-race" })],
    races: [race("n0", { accesses, forLines: "add -g" })],
  });
  assertEquals(notes.map(({ label, kind }) => `${label} ${kind}`), [
    "Cause data-race",
    "Fix lock-both",
  ]);
  assertEquals(notes[0]?.evidence?.length, 4);
  assertEquals(places.map(({ label, brief }) => brief ?? label), [
    "Data race: a write inside append",
    "Still held at line 6",
  ]);
  assertEquals(caveats, [{
    kind: "no-lines",
    text: "For the files and lines of a data race, add -g.",
    only: "report",
  }]);
});

Deno.test("data race: a crash of the runtime's own check rules out a replay", () => {
  const isRace = (text: string) =>
    examined(resultOf(echo, crashed(text))).blame?.isRace;
  assertEquals(
    [isRace("fatal error: concurrent map writes"), isRace("boom")],
    [true, undefined],
  );
});

Deno.test("errors: an uncaught error has its time, unless it came during the set-up", () => {
  const error = { node: "n0", text: "boom" };
  const start = "a thread or task of n0 had an uncaught error or a panic";
  assertEquals([undefined, -1, 0].map((atMs) => errorNote(error, atMs).text), [
    `${start}: boom`,
    `${start} during the set-up: boom`,
    `${start} at 0.00 s: boom`,
  ]);
});

Deno.test("errors: the error of a crash is not repeated as that of a thread", () => {
  const threadError = { node: "n0", atMs: 0, text: "boom", stack: [frame(1)] };
  assertEquals(
    threadErrorNotes(resultOf(echo, { ...crashed("boom"), threadError })),
    [],
  );
  assertEquals(errorMarks(threadError, threadError), []);
  const { places, periods } = storyWith({ threadError });
  assertEquals(places.map(({ label, tone }) => [label, tone]), [[
    "n0 had an uncaught error here",
    "blamed",
  ]]);
  assertEquals(periods, [{
    kind: "error",
    fromMs: 0,
    node: "n0",
    text: "n0 has an uncaught error at main.go:1",
    isMoment: true,
  }]);
});

Deno.test("errors: a logged error is marked if a reply is missing", () => {
  const warnings = {
    n0: { node: "n0", atMs: 0, text: "boom", stack: [frame(1)] },
  };
  const { places } = storyWith({
    findings: [finding({ kind: "no-final-read" })],
    warnings,
  });
  assertEquals(places.map(({ kind, label }) => [kind, label]), [[
    "logged-error",
    "n0 logged an error from here",
  ]]);
});

Deno.test("stacks: a repeat is needed unless the run already has the failure's lines", () => {
  const hang: Script = (run) =>
    run.operation({ f: "echo", unanswered: "timeout" });
  const needsLines = (changes: Partial<TestResult>) =>
    examined(resultOf(hang, { findings: [finding()], causes: [], ...changes }))
      .needsLines;
  const threadError = { node: "n0", atMs: 0, text: "boom", stack: [frame(1)] };
  const crashedIn = (file: string, text: string) => {
    const result = crashed(text);
    const stack = [{ file, line: 1 }];
    return { ...result, crash: { ...result.crash!, stack } };
  };
  const enough: Partial<TestResult>[] = [
    { threadError },
    crashedIn("main.go", "boom"),
    crashedIn("node.js", "TypeError: f is not a function"),
    { threadSwitch: switchAt([]) },
    { looping: "n0", stacks: [lockedStacks("n0")] },
    { stacks: [lockedStacks("n0", { unit: "fibre" })] },
  ];
  const lacking: Partial<TestResult>[] = [
    {},
    crashed("boom"),
    crashedIn("node.js", "Error: timeout"),
    { threadError: { ...threadError, stack: [] } },
    { threadError: { ...threadError, node: "n1" } },
    { looping: "n0", stacks: [lockedStacks("n0", { running: [] })] },
    { stacks: [lockedStacks("n0", { unit: "goroutine" })] },
  ];
  assertEquals(enough.map(needsLines), enough.map(() => false));
  assertEquals(lacking.map(needsLines), lacking.map(() => true));
});

Deno.test("hang: the hint says whether a node's last requests hang, or only earlier ones", () => {
  const headingAfter = (pattern: string, changes: Partial<TestResult> = {}) =>
    hangLines(
      resultOf((run) =>
        [...pattern].map((letter) =>
          run.operation(
            letter === "?"
              ? { f: "add", unanswered: "timeout" }
              : { f: letter === "F" ? "read" : "add", final: letter === "F" },
          )
        ), changes),
    )[0];
  const last =
    'n0 may be stuck, as it left its last "add" request, operation 1, unanswered:';
  assertEquals(headingAfter(".?"), last);
  assertEquals(
    headingAfter(".??"),
    'n0 may be stuck, as it left its last 2 "add" requests, from operation 1 on, unanswered:',
  );
  assertEquals(
    headingAfter(".?."),
    "n0 left a request unanswered, although no fault disturbed it:",
  );
  assertEquals(
    headingAfter(".??."),
    "n0 left a request and 1 later one unanswered, although no fault disturbed it:",
  );
  // A fault is an excuse, unless a thread still waits for a lock after the final reads.
  const causedFaults = [crashFault("n0", 0, 1)];
  const stacks = [lockedStacks("n0")];
  assertEquals(
    [
      headingAfter(".?F", { causedFaults }),
      headingAfter(".?", { causedFaults, stacks }),
    ],
    [undefined, undefined],
  );
  assertEquals(headingAfter(".?F", { causedFaults, stacks }), last);
});

Deno.test("hang: a final request without a reply shows the node's blocked threads", () => {
  const result = resultOf(
    (run) => run.operation({ f: "read", final: true, unanswered: "timeout" }),
    { stacks: [lockedStacks("n1"), lockedStacks("n0")] },
  );
  assertEquals(
    STUCK_THREADS.risks?.(result).map(({ text, rows }) => [text, rows]),
    [[
      "n0 may be stuck, as it left a request unanswered. One thread of n0 waits for a lock:",
      ["main.go:7  f  Lock"],
    ]],
  );
});

Deno.test("data race: it rules out a replay only if failed operations overlap in its node", () => {
  const overlap = (node: string): Script => (run) =>
    run.operation(
      { f: "echo" },
      () => run.wait(1).operation({ f: "echo", node }),
    );
  const isRace = (script: Script, node = "n0") => {
    const findings = [finding({ operations: [0, 1] })];
    return examined(resultOf(script, { findings, races: [race(node)] })).blame
      ?.isRace;
  };
  assertEquals(isRace(overlap("n0")), true);
  assertEquals(
    [
      isRace(overlap("n1")),
      isRace(overlap("n0"), "n1"),
      isRace((run) => [echo(run), echo(run)]),
    ],
    [undefined, undefined, undefined],
  );
});

Deno.test("errors: a crash is marked, or else a caveat says that it has no lines", () => {
  const kindsWith = (stack: ReturnType<typeof frame>[]) => {
    const crash = { node: "n0", atMs: 5, text: "boom", how: "crashed", stack };
    const { places, caveats } = storyWith({ ...crashed("boom"), crash });
    return [...places, ...caveats].map(({ kind }) => kind);
  };
  assertEquals(kindsWith([frame(1), frame(2)]), ["crash", "caller"]);
  assertEquals(kindsWith([]), ["no-lines"]);
});

Deno.test("locks: waits may be innocent, unless the line that took the lock is known", () => {
  const ended = endedRun(
    resultOf(echo, { findings: [finding()], stacks: [lockedStacks("n0")] }),
    { ...testCommand(["1"]).options, seed: 1 },
  );
  const kindsWith = (unreleased: SourceLines["unreleased"]) => {
    const lines = {
      sent: [],
      frequent: [],
      neverRan: [],
      stuck: [],
      unreleased,
    };
    const { places, caveats } = diagnose(ended, { lines }).diagnosis.story;
    return [...places, ...caveats].map(({ kind }) => kind);
  };
  assertEquals(kindsWith([]), ["waits", "innocent-waits"]);
  assertEquals(kindsWith([{ node: "n0", stack: [frame(2)] }]), [
    "unreleased-lock",
    "waits",
  ]);
});
