/** The rules that each row of the table of traits must follow. */
import { assertEquals } from "@std/assert";
import type { FindingKind } from "../../../lib/testing/checkers/facts.ts";
import {
  lacksData,
  TRAITS,
  type Traits,
  traitsOf,
} from "../../../lib/testing/checkers/traits.ts";

const KINDS = Object.keys(TRAITS) as FindingKind[];

const kindsWith = (isWanted: (traits: Traits) => unknown) =>
  KINDS.filter((kind) => isWanted(traitsOf({ kind })));

Deno.test("traits: a delay may explain whatever is missing, because it may only be late", () => {
  assertEquals(kindsWith((t) => t.lacks && t.holdsDespiteDelays), []);
});

Deno.test("traits: an omission names the thing that is missing", () => {
  assertEquals(kindsWith((t) => t.isOmission && !t.lacks), []);
});

Deno.test("traits: a missed update is a dispute", () => {
  assertEquals(kindsWith((t) => t.lacks === "update" && !t.isDispute), []);
});

Deno.test("traits: a contradiction is a dispute that no delay explains", () => {
  assertEquals(
    kindsWith((t) =>
      t.isContradiction && !(t.isDispute && t.holdsDespiteDelays)
    ),
    [],
  );
});

Deno.test("traits: a result lacks data if a lost message can explain it", () => {
  const lacks = (kind: FindingKind) => lacksData({ kind });
  const lacking = [
    "missing-values",
    "wrong-sum",
    "stale-read",
    "disagreement",
  ] as const;
  const others = ["duplicate", "kept-callback", "unavailable"] as const;
  assertEquals([...lacking, ...others].filter(lacks), [...lacking]);
});

Deno.test("traits: a request that had to succeed lacks a success, whichever check demanded it", () => {
  const kinds = [
    "unavailable",
    "none-succeeded",
    "no-progress",
    "no-recovery",
  ] as const;
  for (const kind of kinds) {
    assertEquals(traitsOf({ kind }).lacks, "success", kind);
  }
});

Deno.test("traits: a line is a misprint if Maelstrom rejects or misreads it, but not if its message is wrong", () => {
  const kinds = [
    "invalid-output",
    "misread-output",
    "malformed-reply",
  ] as const;
  assertEquals(kinds.map((kind) => traitsOf({ kind }).isMisprint), [
    true,
    true,
    undefined,
  ]);
});

Deno.test("traits: a user's finding has none without a known kind", () => {
  const madeUp = { kind: "mine" as FindingKind };
  assertEquals([undefined, {}, madeUp].map(traitsOf), [{}, {}, {}]);
});
