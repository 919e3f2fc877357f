/** The facts that qualify a pass. */
import { assertEquals } from "@std/assert";
import {
  listReservations,
  type PassFacts,
} from "../../../../lib/tools/diagnosis/analysis/reservations.ts";

const reservationsWith = (facts: Partial<PassFacts>) =>
  listReservations({
    workload: "echo",
    challenge: undefined,
    hints: 0,
    hasMistake: false,
    ...facts,
  });

Deno.test("reservations: a plain pass has none, and signs of a bug come first", () => {
  assertEquals(reservationsWith({}), []);
  const all = reservationsWith({
    hasFewSeeds: true,
    lacksSplit: true,
    lacksRaceDetector: true,
    inflated: {},
    hints: 1,
    errorReplies: [{ type: "echo", code: 11, count: 1, example: "" }],
    missingReplies: [{ type: "echo", count: 1, late: 0, of: 1 }],
    stuck: { nodes: ["n0"], waitsForLock: false },
  });
  assertEquals(all.map(({ kind }) => kind), [
    "stuck",
    "missing-replies",
    "errors",
    "risk",
    "unjudged-limit",
    "no-race-detector",
    "no-split",
    "few-seeds",
  ]);
});

Deno.test("reservations: a challenge's size and options count only if they were changed", () => {
  assertEquals(
    reservationsWith({ challenge: { id: "3b", changed: [] }, nodeCount: 5 }),
    [],
  );
  assertEquals(
    reservationsWith({
      challenge: { id: "3b", changed: ["node-count"] },
      nodeCount: 2,
    }),
    [
      { kind: "other-size", nodes: 2, official: 5 },
      { kind: "changed-options", flags: ["node-count"] },
    ],
  );
});

Deno.test("reservations: the errors that a workload expects don't count", () => {
  const errorReplies = [22, 11].map((code) => ({
    type: "cas",
    code,
    count: 2,
    example: "",
  }));
  assertEquals(reservationsWith({ workload: "lin-kv", errorReplies }), [{
    kind: "errors",
    count: 2,
    code: 11,
  }]);
});
