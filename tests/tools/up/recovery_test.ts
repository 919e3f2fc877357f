/** The steps of a node with `--recover n1@old`. */
import { assertEquals } from "@std/assert";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { decideStep } from "../../../lib/tools/up/recovery_step.ts";
import { announced } from "../../support/up/announcements.ts";

const source = { id: "n1", cluster: "old", number: 1 };

/** Returns the announcement of a node in one of the states that `CASES` names. */
function nodeIn(state: string, ids: string, all: string): Presence[] {
  if (state.endsWith("*")) {
    return nodeIn(state.slice(0, -1), ids, all)
      .map((one) => ({ ...one, spent: { old: 1 } }));
  }
  const [old] = announced({ ids, all, cluster: "old" }) as [Presence];
  const starting = { ...old, source, replica: undefined };
  const blank = { waiting: "no data", pendingRpcs: 0, ageMs: 0 };
  return {
    absent: [],
    journal: [{ ...starting, journal: old.replica!.raft }],
    earlier: [{
      ...starting,
      journal: old.replica!.raft,
      source: { ...source, number: 0 },
    }],
    empty: [starting],
    blank: [{ ...starting, replica: blank }],
    member: [old],
    successor: announced({ ids, all, cluster: "new", from: "old" }),
  }[state]!;
}

/**
 * The states of n1, n2 and so on, and the steps of those that have not started:
 * "journal" with one of the old cluster, and "empty" without one. An "earlier" node
 * has a journal and an earlier value. A node with `*` knows that the value is spent.
 */
const CASES: Record<string, string> = {
  "journal journal journal": "keep, keep, keep",
  "journal journal absent": "keep, keep",
  "journal blank member": "keep",
  "absent journal journal": "keep, keep",
  "journal absent absent": "1 of n2,n3",
  "absent journal blank": "1 of n1",
  "journal blank absent": "soon",
  "journal blank blank": "recover",
  "journal journal absent absent absent": "1 of n3,n4,n5, 1 of n3,n4,n5",
  "journal journal blank blank journal": "keep, keep, keep",
  "journal journal blank blank blank": "recover, recover",
  "journal member blank absent absent": "1 of n2,n4,n5",
  "successor journal absent": "join",
  "successor journal journal": "keep, keep",
  "empty absent absent": "2 of n2,n3",
  "empty successor absent": "join",
  "empty member member": "keep",
  "empty journal blank": "fail, 1 of n1",
  "journal* blank absent": "spent",
  "empty* journal* blank": "spent, spent",
  "successor* journal absent": "join",
  "successor journal* absent": "spent",
  "journal earlier blank absent absent": "1 of n2,n4,n5, 1 of n2,n4,n5",
};

for (const [states, expected] of Object.entries(CASES)) {
  Deno.test(`--recover with ${states}: ${expected}`, () => {
    const ids = states.split(" ").map((_, i) => `n${i + 1}`);
    const running = states.split(" ")
      .flatMap((state, i) => nodeIn(state, ids[i]!, `${ids}`));
    const steps = running.filter(({ replica }) => !replica)
      .map((own) => decideStep(own, source, running))
      .map((step) =>
        typeof step === "string" ? step : `${step.missing} of ${step.awaited}`
      );
    assertEquals(steps.join(", "), expected);
  });
}

Deno.test("--recover: a node without data consents only if it waits to join, and isn't the source", () => {
  const stepWith = (states: string) => {
    const running = states.split(" ")
      .flatMap((state, i) => nodeIn(state, `n${i + 1}`, "n1,n2,n3"));
    return decideStep(running.find(({ journal }) => journal)!, source, running);
  };
  assertEquals(["journal empty absent", "blank journal blank"].map(stepWith), [
    { missing: 1, awaited: ["n2", "n3"], strangers: [] },
    { missing: 1, awaited: ["n1"], strangers: [] },
  ]);
});
