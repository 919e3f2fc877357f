/** The requests that follow a test of the callback exercise. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import { seekCalls } from "../../../../lib/testing/maelstrom/workloads/callback_rounds.ts";

const GRACE_MS = 7;
const passing = (check: string): Finding => ({
  check,
  outcome: "pass",
  text: "",
  nodes: ["n1"],
});
const [PROVEN, AWAITED] = [passing("calls"), passing("awaited-calls")];
const WITNESS = [1000 + GRACE_MS, "answered", 250];

/** Returns the waits and the requests, if the checks have these results in turn. */
function stepsFor(...results: Finding[][]): (number | string)[] {
  let outcome = "";
  const steps = seekCalls({
    target: {
      plan: (_, { isAnswered }) => outcome = isAnswered ? "answered" : "lost",
    },
    check: () => results.shift()!,
    fire: () => ({ f: outcome }),
    withTolerance: (ms) => ms + GRACE_MS,
  });
  return [...steps].map((step) =>
    typeof step === "number" ? step : step.create(0).f
  );
}

Deno.test("callback rounds: none follows a proof, a failure, or calls that Gyre can't see", () => {
  const failure: Finding = { ...PROVEN, outcome: "fail" };
  assertEquals(stepsFor([PROVEN]), []);
  assertEquals(stepsFor([AWAITED, failure]), []);
  assertEquals(stepsFor([passing("unseen-calls")]), []);
});

Deno.test("callback rounds: a missing call gets a wait, a witness, and then several RPCs of each outcome", () => {
  assertEquals(stepsFor([passing("unlogged-calls")], [PROVEN]), [250]);
  assertEquals(stepsFor([AWAITED], [AWAITED], [PROVEN]), [250, ...WITNESS]);
  assertEquals(stepsFor([AWAITED], [AWAITED], [AWAITED]), [
    250,
    ...WITNESS,
    ...Array(3).fill("lost"),
    ...Array(3).fill("answered"),
    3000 + GRACE_MS,
    "pending",
    ...WITNESS,
  ]);
});
