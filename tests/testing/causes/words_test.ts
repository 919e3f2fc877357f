/** The sentences for causes that the gallery's nodes don't have. */
import { assertEquals } from "@std/assert";
import { type Cause, describeCause } from "../../../lib/testing/sim/mod.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

const READ = { src: "c1", dest: "n0", body: { type: "read" } };
const WRITE = { f: "write", key: 1, value: 3, node: "n1" };

/** The last step contradicts the one before it. */
const conflict = (...steps: Step[]) => ({
  kind: "conflict",
  operations: historyOf(steps).reverse(),
});

const CASES: [cause: object, sentence: string][] = [
  [
    { kind: "undelivered", messages: [{ ...READ, lost: "partition" }] },
    'c1 sent "read" to n0, but that message was lost in a partition',
  ],
  [
    { kind: "silent", messages: [READ], crash: { fromMs: 9 } },
    'n0 got "read" at 5 ms, and sent nothing afterwards. It crashed at 9 ms',
  ],
  [
    { kind: "operations", operations: historyOf([WRITE, WRITE]) },
    "Operation 0 began at 0 ms, operation 1 began at 2 ms",
  ],
  [
    conflict(WRITE, { f: "read", key: 1, status: "fail", error: "20" }),
    "n0 refused a read with error 20 for key 1 at 2 ms, which fits no order of 1 other operation on that key",
  ],
  [
    conflict({ ...WRITE, completedAt: 2 }, { f: "read", key: 1, result: 4 }),
    "n0 read 4 for key 1 at 2 ms, which fits no order of 1 other operation on that key",
  ],
];

for (const [cause, sentence] of CASES) {
  Deno.test(`words: ${sentence}`, () => {
    assertEquals(
      describeCause({ node: "n0", atMs: 5, ...cause } as Cause),
      sentence,
    );
  });
}
