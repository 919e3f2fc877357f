/** The few operations that prove a history wrong, and the sentences about them. */
import { assert, assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import { checkRegisters } from "../../../../lib/testing/checkers/linearizability.ts";
import { findProof } from "../../../../lib/testing/checkers/linearizability/register_proof.ts";
import { checkListAppend } from "../../../../lib/testing/checkers/list_append.ts";
import fc from "../../../support/fast_check.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

type More = Partial<Step>;

const write = (value: number, more?: More): Step => ({
  f: "write",
  key: 7,
  value,
  ...more,
});
const read = (result: unknown, more?: More): Step => ({
  f: "read",
  key: 7,
  node: "n1",
  result,
  ...more,
});
const cas = (from: number, to: number, more?: More): Step => ({
  f: "cas",
  key: 7,
  value: [from, to],
  ...more,
});
const refused = (code: number) => ({ status: "fail", code } as const);
const UNKNOWN = { status: "info" } as const;

function check(history: readonly HistoryEntry[], checkRefusals = true) {
  return checkRegisters(history, undefined, { checkRefusals })[0];
}

const SENTENCES: [
  rule: string,
  steps: Step[],
  operations: number[],
  text: string,
][] = [
  [
    "an acknowledged write is lost",
    [write(1), read(1), read(undefined, refused(20))],
    [2, 0],
    "n0 acknowledged the write of 1 to key 7, but a later read at n1 found nothing",
  ],
  [
    "a value that was read vanishes",
    [write(1, UNKNOWN), read(1), read(null)],
    [2, 1, 0],
    "a read of key 7 at n1 found 1, but a later read at n1 found nothing",
  ],
  [
    "a cas misses its key",
    [write(1), cas(1, 2, refused(20))],
    [1, 0],
    "n0 acknowledged the write of 1 to key 7, but a later cas at n0 found nothing",
  ],
  [
    "a read is stale",
    [write(1), write(2), read(1)],
    [2, 1, 0],
    "n0 acknowledged the write of 2 to key 7, but a later read at n1 found the older value 1",
  ],
  [
    "a cas is stale",
    [write(1), cas(1, 2), cas(1, 3)],
    [2, 1, 0],
    "n0 acknowledged the cas of key 7 from 1 to 2, but n0 acknowledged a later cas from the older value 1",
  ],
  [
    "a value returns after its unanswered write was seen",
    [write(1, UNKNOWN), read(1), write(2), read(1)],
    [3, 2, 0, 1],
    "a read of key 7 at n1 found 1, and then n0 acknowledged the write of 2 to key 7, but a later read at n1 found 1 again",
  ],
  [
    "a value returns after a cas has replaced it",
    [write(1, UNKNOWN), read(1), cas(1, 2), cas(1, 3)],
    [3, 2, 0],
    "n0 acknowledged the cas of key 7 from 1 to 2, but n0 acknowledged a later cas from 1 again",
  ],
  [
    "a cas is refused wrongly",
    [write(2), write(1), cas(1, 3, refused(22))],
    [2, 1],
    "n0 acknowledged the write of 1 to key 7, but n0 refused a later cas from 1 with error 22",
  ],
  [
    "a refused write is visible",
    [write(1, refused(11)), write(2, refused(11)), read(1), write(1)],
    [2, 0],
    "n0 refused the write of 1 to key 7 with error 11, but a read at n1 found 1",
  ],
  [
    "nobody wrote a value to its key",
    [write(1), write(8, { key: 8 }), read(8)],
    [2, 0],
    "a read of key 7 at n1 found 8, but no client had written 8 to that key",
  ],
  [
    "two cas replace one value",
    [write(1), cas(1, 2, { completedAt: 4 }), cas(1, 3)],
    [2, 1, 0],
    "n0 acknowledged the cas of key 7 from 1 to 2, and n0 acknowledged another cas from 1, although nothing wrote 1 in between",
  ],
  [
    "an error doesn't fit its request",
    [read(undefined, refused(22))],
    [0],
    "n1 refused a read of key 7 with error 22, but that error never applies to a read",
  ],
];

for (const [rule, steps, operations, text] of SENTENCES) {
  Deno.test(`a failure is told in the client's terms if ${rule}`, () => {
    const found = check(historyOf(steps));
    assertEquals([found?.text, found?.operations], [text, operations]);
  });
}

/** The unknown write could explain the read or the refusal, but not both. */
const NEEDS_SEARCH = [
  write(2, UNKNOWN),
  read(2),
  write(1),
  cas(1, 3, refused(22)),
];

Deno.test("a write with an unknown outcome prevents the proof of a wrong refusal", () => {
  const { text, proof } = check(historyOf(NEEDS_SEARCH))!;
  assertEquals(
    [text, proof],
    ["key 7: no order explains operations 0, 1, 2 and 3", undefined],
  );
});

Deno.test("a failure with a proof comes before one without", () => {
  const history = historyOf([...NEEDS_SEARCH, read(1, { key: 8 })]);
  assertEquals(
    checkRegisters(history, undefined, { checkRefusals: true }).map((
      { keys },
    ) => keys),
    [[8], [7]],
  );
});

Deno.test("a later operation gives the proof if the first wrong one has none", () => {
  const history = historyOf([...NEEDS_SEARCH, read(null), read(9)]);
  assertEquals(check(history)?.proof, "lost-value");
  assertEquals(check(history, false)?.proof, "unwritten-value");
});

const VALUE = fc.nat(2);
const STEP = fc.record({
  step: fc.oneof(
    VALUE.map((value) => write(value)),
    fc.option(VALUE).map((result) => read(result)),
    fc.tuple(VALUE, VALUE).map(([from, to]) => cas(from, to)),
  ),
  outcome: fc.oneof(
    { weight: 8, arbitrary: fc.constant<More>({}) },
    {
      weight: 3,
      arbitrary: fc.constant<More>({ ...UNKNOWN, completedAt: Infinity }),
    },
    {
      weight: 2,
      arbitrary: fc.constantFrom<More>(refused(11), refused(20), refused(22)),
    },
  ),
  invokedAt: fc.nat(12),
  durationMs: fc.nat(4),
}).map(({ step, outcome, invokedAt, durationMs }): Step => ({
  ...step,
  invokedAt,
  completedAt: invokedAt + durationMs,
  ...outcome,
}));
const HISTORY = fc.array(STEP, { minLength: 1, maxLength: 7 }).map(historyOf);

Deno.test("a proof names an operation that no linearization can contain", async () => {
  const kinds = new Set<string>();
  const isSound = (history: HistoryEntry[], checkRefusals: boolean) => {
    const start = { ...history[0]!, completedAt: 0 };
    const proof = findProof(start, history, checkRefusals);
    const found = check(history, checkRefusals);
    // The search's own end must not hide a proof.
    assertEquals(found?.proof, proof?.kind);
    if (proof === undefined) return;
    kinds.add(proof.kind);
    assert(proof.operations.length <= 5);
    // The proof needs no other read, and no other refusal.
    const isKept = (entry: HistoryEntry) =>
      proof.operations.includes(entry) ||
      entry.f !== "read" && entry.status === "ok";
    const rest = history.filter((entry) =>
      isKept(entry) || entry.status === "info"
    );
    assertEquals(check(rest, checkRefusals)?.outcome, "fail");
  };
  await fc.assert(fc.property(HISTORY, fc.boolean(), isSound), {
    numRuns: 5000,
  });
  assert(kinds.has("stale-value") && kinds.has("lost-value"));
});

const append = (more?: More): Step => {
  const value = [["append", 7, 1]];
  return { f: "txn", value, result: value, ...more };
};
const readList = (list: number[] | null): Step => ({
  f: "txn",
  node: "n1",
  value: [["r", 7, null]],
  result: [["r", 7, list]],
});
const failureOf = (steps: Step[], options = {}) =>
  checkListAppend(historyOf(steps), options).find(({ outcome }) =>
    outcome === "fail"
  );

Deno.test("a lost append is told in the client's terms", () => {
  assertEquals(
    failureOf([append(), readList(null)])?.text,
    "n0 acknowledged the append of 1 to key 7, but a later read at n1 found nothing",
  );
  const second = [["append", 7, 2]];
  assertEquals(
    failureOf([
      append(),
      append({ value: second, result: second }),
      readList([1]),
    ])?.text,
    "n0 acknowledged the append of 2 to key 7, but a later read at n1 found a list without 2",
  );
});

Deno.test("an append with an unknown outcome is lost only once it has been read", () => {
  const unknown = append({ ...UNKNOWN, result: undefined });
  assertEquals(failureOf([unknown, readList([])]), undefined);
  const found = failureOf([unknown, readList([1]), readList([])]);
  assertEquals(
    [found?.text, found?.operations],
    ["a read of key 7 at n1 found 1, but a later read at n1 found nothing", [
      2,
      1,
      0,
    ]],
  );
});

Deno.test("an append that nobody had confirmed before a read is not the lost one", () => {
  const other = [["append", 7, 2]];
  const found = failureOf([
    append({ ...UNKNOWN, value: other, result: undefined }),
    readList([]),
    append(),
    readList([]),
    readList([1, 2]),
  ]);
  assertEquals([found?.operations, found?.values], [[3, 2], [1]]);
});

Deno.test("a missed append is no proof under a model that ignores real time", () => {
  const options = { consistencyModels: ["strong-session-serializable"] };
  const found = failureOf([append(), readList([])], options);
  assertEquals([found?.kind, found?.proof], ["cycle", undefined]);
});
