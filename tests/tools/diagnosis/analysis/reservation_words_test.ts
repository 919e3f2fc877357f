/** The reservations of a test, and their words in every output. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import * as fc from "fast-check";
import { formatRowAsJson } from "../../../../lib/commands/table/row_json.ts";
import { tableLines } from "../../../../lib/commands/table/table.ts";
import { lastLine } from "../../../../lib/commands/test/watch/last_line.ts";
import { partitionDrops } from "../../../../lib/testing/sim/cluster/partition_drops.ts";
import { samplesVerdict } from "../../../../lib/commands/test/samples/verdict.ts";
import { joinReplyCounts } from "../../../../lib/tools/diagnosis/analysis/missing_replies.ts";
import { stuckText } from "../../../../lib/tools/diagnosis/words/ending_words.ts";
import {
  checkEnding,
  plainEnding,
} from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import {
  byImportance,
  type Reservation,
} from "../../../../lib/tools/diagnosis/analysis/reservations.ts";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import { compare } from "../../../../lib/tools/runner/samples/compare.ts";
import { cutsInTwo } from "../../../../lib/tools/runner/splits.ts";
import { otherOutputs } from "../../../support/outputs.ts";
import { resultWith } from "../../../support/results.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import type {
  FakeProgram,
  Fields,
} from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { NEVER } from "../../../support/report/advice_nodes.ts";
import { testOn } from "../../../support/report/test_on.ts";

/** Each kind and its words, from the most important to the least. */
const EXAMPLES: [Reservation, string][] = [
  [
    { kind: "old-build", build: { file: "a", step: "b" } },
    "build older than its source",
  ],
  [
    { kind: "stuck", stuck: { nodes: ["n1"], waitsForLock: true } },
    "n1 is stuck",
  ],
  [{ kind: "proves-little", gap: { kind: "one-id" } }, "there is only one id"],
  [{ kind: "service-leak" }, "memory leaks if a service fails"],
  [{ kind: "mistake", hints: 2 }, "2 hints"],
  [{ kind: "unconfirmed" }, "only when repeated alone"],
  [
    { kind: "missing-replies", count: 3, late: 1 },
    "3 requests got no reply in time",
  ],
  [{ kind: "few-leader-changes", count: 1 }, "only 1 change of leader"],
  [{ kind: "errors", count: 4, code: 13 }, "4 requests got error 13"],
  [
    { kind: "slow-replies", requests: 12 },
    "slow replies left time for only 12 requests",
  ],
  [{ kind: "risk", hints: 1 }, "1 hint"],
  [{ kind: "unjudged-limit" }, "the limit on messages was not applied"],
  [{ kind: "no-race-detector" }, "no race detector"],
  [{ kind: "no-split" }, "no partition cut the cluster in two"],
  [{ kind: "few-seeds" }, "rare bugs need more seeds"],
  [{ kind: "other-size", nodes: 2, official: 5 }, "2 nodes instead of 5"],
  [{ kind: "changed-options", flags: ["rate"] }, "--rate changed"],
];

const ECHOED = [{ f: "echo", value: 1, result: 1 }];

const kindsOf = (
  { reservations = [] }: { reservations?: readonly Reservation[] },
) => reservations.map(({ kind }) => kind);

Deno.test("each output names the most important reservation, and no pass with one is green", async () => {
  const { summary, lines } = testOn(["1"], ECHOED);
  await fc.assert(fc.property(fc.shuffledSubarray(EXAMPLES), (chosen) => {
    const reservations = chosen.map(([kind]) => kind).sort(byImportance);
    const [, words] = EXAMPLES.find((known) => chosen.includes(known)) ?? [];
    const run = { ...summary, reservations, text: lines };
    const { outputs: { row, ...outputs }, json } = otherOutputs(run);
    assertEquals([json.passed, json.reservations], [true, reservations]);
    assertEquals(row!.shade, words ? "unknown" : "valid");
    for (const { text, shade = row!.shade } of Object.values(outputs)) {
      assertEquals(shade, row!.shade);
      if (words) assertStringIncludes(text, words);
      else match(text, /^(1 challenge: )?(1 )?passed\.?$/);
    }
  }));
});

Deno.test("a run that was stored without reservations gets them from its other fields", () => {
  const { summary, lines } = testOn(["1", "--rate", "9"], ECHOED);
  const { reservations: _, ...old } = { ...summary, text: lines };
  const served = (changes: object) =>
    otherOutputs({ ...old, ...changes }).outputs["serve"];
  assertEquals(served({}), {
    text: "passed, with --rate changed",
    shade: "unknown",
  });
  assertEquals(served({ hints: ["a"] })!.text, "passed, with 1 hint");
  assertEquals(served({ verdict: "invalid", passed: false }), {
    text: "failed",
    shade: "invalid",
  });
});

Deno.test("a total and a watch count passes apart, and name the most important reservation of all rows", () => {
  const endings = [[], [EXAMPLES.at(-1)![0]], [EXAMPLES.at(-4)![0]]].map((
    reservations,
  ) => ({ ...plainEnding("valid"), reservations }));
  const rows = endings.map((ending, i) => (
    { id: `${i}`, program: "x", result: resultWith("valid", { ending }) }
  ));
  const reserved =
    "2 passed with a reservation (2: no partition cut the cluster in two)";
  assertEquals(
    tableLines(rows, { isTerminal: true }).at(-1),
    `3 challenges: 1 passed, ${reserved}.`,
  );
  const steps = endings.map((ending, i) => (
    { kind: "result", step: "test", name: `${i}`, ending } as const
  ));
  assertEquals(
    lastLine(steps, (text) => text),
    `Short search: not run. Test: ${reserved}, 1 passed.`,
  );
});

Deno.test("a row that passed only alone has that reservation in its total and its JSON", () => {
  const row = {
    id: "1",
    program: "x",
    result: resultWith("valid"),
    unconfirmed: resultWith("invalid"),
  };
  match(tableLines([row], { isTerminal: true }).at(-1)!, /repeated alone/);
  assertEquals(kindsOf(JSON.parse(formatRowAsJson(row))), ["unconfirmed"]);
});

/** Gives some replies first, and then unique ids. */
const startingWith = (...replies: Fields[]): FakeProgram => (node) => {
  let count = 0;
  return () => replies[count++] ?? { id: `${node.id}-${count}` };
};
const IDS = "-w unique-ids --node-count 1 --time-limit 20";

Deno.test("a pass counts its requests without a reply, also those that got one too late", async () => {
  assertEquals(kindsOf(await testProgram(IDS, startingWith())), []);
  const { text, missingReplies, figures, result, options } = await testProgram(
    IDS,
    startingWith(NEVER, NEVER),
  );
  const of = figures.operations;
  assertEquals(missingReplies, [{ type: "generate", count: 2, late: 0, of }]);
  match(text, /^Valid, but 2 requests got no reply\. All /);
  assertStringIncludes(
    text,
    `\n2 requests got no reply: 2 of ${of} "generate".`,
  );
  result.history[0]!.isAnsweredLate = true;
  const { row } = diagnose(endedRun(result, options)).diagnosis.story.headline;
  assertEquals(row, "passed, but 2 requests got no reply in time");
});

Deno.test("errors qualify a pass, unless its workload asks for them", () => {
  const kindsWith = (workload: string, ok: object, code: number) => {
    const failed = { ...ok, status: "fail", code, error: `${code}` };
    const steps = [failed, ok, { ...ok, result: 2 }] as never[];
    return kindsOf(testOn(["-w", workload], steps).summary);
  };
  const write = { f: "write", key: 1, value: 1 };
  assert(!kindsWith("lin-kv", write, 22).includes("errors"));
  assert(kindsWith("lin-kv", write, 11).includes("errors"));
  assertEquals(kindsWith("unique-ids", { f: "generate", result: 1 }, 22), [
    "errors",
  ]);
});

Deno.test("a pass quotes the library's warnings, which --strict allows", () => {
  const mistakes = [{ node: "n0", text: "a Map becomes {}" }];
  const { lines, summary } = testOn(["1", "--strict"], ECHOED, { mistakes });
  assertEquals([summary.passed, kindsOf(summary)], [true, ["risk"]]);
  assert(lines.includes("Hint: n0 logged a warning: a Map becomes {}"));
});

/** Keeps all values, and sends them to its peers every `everyMs`. */
const gossip = (everyMs: number): FakeProgram => (node) => {
  const seen = new Set<number>();
  (async () => {
    for (;;) {
      await node.sleep(everyMs);
      for (const peer of node.peers) {
        node.send(peer, { type: "tell", values: [...seen] });
      }
    }
  })();
  return ({ type, message, values = [message] }) => {
    if (type === "read") return { messages: [...seen] };
    for (const value of values) seen.add(value);
    return type === "tell" ? NEVER : {};
  };
};

Deno.test("the limit on messages applies unless the options inflate its figure", () => {
  const steps = [
    { f: "add", value: 1 },
    { f: "read", result: [1], final: true },
  ];
  const runWith = (flags: string, messagesBetweenNodes = 100) =>
    testOn(["3e", "--node-count", "1", ...flags.split(" ")], steps, {
      messagesBetweenNodes,
    });
  for (const flags of ["--time-limit 19", "--rate 99", "--recovery-time 11"]) {
    const { summary: { passed, limits, inflated }, lines } = runWith(flags);
    assertEquals([passed, limits.length, inflated?.value], [true, 2, 50]);
    match(lines[0]!, /but the limit on messages was not applied/);
    match(lines.join(), /had 50.0 messages .* limit of 20 doesn't apply/);
    assertEquals(runWith(flags, 10).summary.limits.length, 3);
  }
  for (const flags of ["--time-limit 20", "--rate 101", "--recovery-time 9"]) {
    const { passed, inflated } = runWith(flags).summary;
    assertEquals([passed, inflated], [false, undefined]);
  }
});

Deno.test("a partition cuts a cluster in two unless all nodes still reach each other", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const shapes = ["single", "halves", "majorities-ring"] as const;
  assertEquals(
    shapes.map((shape) => cutsInTwo(partitionDrops(shape, nodes), nodes)),
    [true, true, false],
  );
  const three = nodes.slice(0, 3);
  assert(!cutsInTwo({}, three));
  assert(!cutsInTwo({ n0: ["n1"], n1: ["n2"], n2: ["n0"] }, three), "a circle");
  assert(cutsInTwo({ n0: ["n1", "n2"] }, three), "n0 hears nobody");
  assert(cutsInTwo({ n1: ["n0"], n2: ["n0"] }, three), "nobody hears n0");
});

Deno.test("a pass says that no partition has split its cluster, if its nodes talk", async () => {
  const run = await testProgram("3c", gossip(1000));
  assertEquals(kindsOf(run), ["no-split"]);
  match(run.text, /may not have needed retries/);
  const lacksSplit = (changes: object, options = run.options) =>
    diagnose(endedRun({ ...run.result, ...changes }, options)).lacksSplit;
  const drops = partitionDrops("single", run.options.nodeIds);
  const causedFaults = [...run.result.causedFaults];
  causedFaults.push({ ...causedFaults[0]!, drops });
  const messages = run.result.messages.filter(({ src, dest }) =>
    src[0] === "c" || dest[0] === "c"
  );
  assertEquals(
    [
      lacksSplit({}),
      lacksSplit({ causedFaults }),
      lacksSplit({ messages }),
      lacksSplit({}, { ...run.options, nemesis: [] }),
    ],
    [true, undefined, undefined, undefined],
  );
  doesNotMatch((await testProgram("3b", gossip(1000))).text, /retries/);
});

Deno.test("the types without a reply come by their counts, and then by their names", () => {
  const counts = Object.entries({ b: 1, c: 2, a: 1 }).map(([type, count]) => (
    { type, count, late: 0, of: 2 }
  ));
  for (const given of [counts, counts.toReversed()]) {
    assertEquals(joinReplyCounts(given).map(({ type }) => type), [
      "c",
      "a",
      "b",
    ]);
  }
});

Deno.test("several stuck nodes share one verdict", () => {
  const nodes = ["n0", "n1"];
  assertEquals(
    [true, false].map((waitsForLock) => stuckText({ nodes, waitsForLock })),
    ["n0 and n1 are stuck", "n0 and n1 seem to be stuck"],
  );
});

Deno.test("samples that pass have reservations, too, and only an old build qualifies their failure", () => {
  const { options } = testOn(["1"], ECHOED);
  const staleBuild = { file: "a", step: "b" };
  const sample = { name: "", input: [], expected: [], timeoutMs: 1000 };
  const result = {
    sample,
    lines: [],
    exit: { code: 0 },
    ...compare(sample, []),
  };
  const verdictWith = (facts: object) =>
    samplesVerdict(
      {
        samples: [{ ...sample, doubts: [] }],
        skipped: [],
        results: [{ ...result, ...facts }],
      } as never,
      { ...options, staleBuild },
      { program: "node" },
    );
  assertEquals(kindsOf(verdictWith({}).ending), ["old-build"]);
  const hinted = verdictWith({ exit: undefined });
  assertEquals(kindsOf(hinted.ending), ["old-build", "risk"]);
  assertEquals(hinted.summary, "Valid: 1 sample passed, with 1 hint.");
  const risk = { kind: "risk", hints: 1 } as const;
  assertEquals(kindsOf(checkEnding("invalid", { staleBuild }, [risk])), [
    "old-build",
  ]);
});
