/** Gaps in the evidence of a test that has passed. */
import { assertEquals } from "@std/assert";
import { type FinalGap, findGap } from "../../../lib/testing/maelstrom/gaps.ts";
import { create } from "../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

const gapIn = (...steps: Step[]) =>
  findGap(create("g-set"), historyOf(steps), ["n0", "n1"]);
const add: Step = { f: "add", value: 1 };
const served = (node: string): Step => ({ f: "read", final: true, node });
const refused = (node: string): Step => ({ ...served(node), status: "fail" });
const silent = (node: string): Step => ({
  ...served(node),
  status: "info",
  unanswered: "timeout",
});
const GAP: FinalGap = {
  kind: "no-final-read",
  type: "read",
  nodes: ["n1"],
  of: 2,
  isSilent: false,
};

Deno.test("gaps: there is none if each node served a final request, or if there were none", () => {
  assertEquals(
    gapIn(add, served("n0"), refused("n1"), served("n1")),
    undefined,
  );
  assertEquals(
    findGap(create("echo"), historyOf([{ f: "echo" }]), ["n0", "n1"]),
    undefined,
  );
});

Deno.test("gaps: a node is silent only if it was asked and never replied", () => {
  assertEquals(gapIn(add, served("n0"), silent("n1")), {
    ...GAP,
    isSilent: true,
  });
  assertEquals(gapIn(add, served("n0"), silent("n1"), refused("n1")), GAP);
  assertEquals(gapIn(add, served("n0"), { ...served("n1"), follows: 0 }), GAP);
});

Deno.test("gaps: missing evidence matters more than some unchecked nodes, but less than all", () => {
  assertEquals(gapIn(), { kind: "no-request" });
  assertEquals(gapIn(served("n0")), { kind: "no-write" });
  assertEquals(gapIn(silent("n0"), refused("n1")), {
    ...GAP,
    nodes: ["n0", "n1"],
  });
});
