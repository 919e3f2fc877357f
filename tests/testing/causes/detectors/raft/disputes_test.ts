import { assertEquals } from "@std/assert";
import { listDisputes } from "../../../../../lib/testing/causes/detectors/raft/disputes.ts";
import type { Facts } from "../../../../../lib/testing/checkers/facts.ts";
import type { Step } from "../../../../support/checkers/history.ts";
import { play } from "../../../../support/explain/scripted_run.ts";

/** Describes each dispute by the numbers of its operations. */
function disputesOf(steps: readonly Step[], facts: Facts): string[] {
  const run = play((run) => steps.forEach((step) => run.operation(step)));
  run.dataKind = steps[0]?.f === "txn" ? "transactions" : "registers";
  const subject = run.subject({ kind: "not-linearizable", ...facts });
  return listDisputes(subject).map(({ victim, write, writer }) =>
    `${victim.index} misses ${write.value} from ${writer.index}`
  );
}

const write = (value: number): Step => ({ f: "write", key: 1, value });
const read = (result: number): Step => ({ f: "read", key: 1, result });
const cas = (from: number, to: number): Step => ({
  f: "cas",
  key: 1,
  value: [from, to],
});
const refused = (step: Step, code = 22): Step => ({
  ...step,
  status: "fail",
  code,
});

function txn(...result: [f: string, key: number, value: unknown][]): Step {
  const value = result.map((
    [f, key, value],
  ) => [f, key, f === "r" ? null : value]);
  return { f: "txn", value, result };
}

Deno.test("a stale read misses the newer write, even if only a read has shown it", () => {
  const steps = [
    write(1),
    write(2),
    refused(write(2), 11),
    read(2),
    write(2),
    read(1),
  ];
  assertEquals(
    disputesOf(steps, { proof: "stale-value", operations: [5, 3, 0] }),
    ["5 misses 2 from 1"],
  );
});

Deno.test("a refused cas misses the value that it expects", () => {
  const steps = [write(1), refused(cas(1, 2)), read(2)];
  const expected = ["1 misses 1 from 0"];
  assertEquals(
    disputesOf(steps, { proof: "refused-cas", operations: [1, 0] }),
    expected,
  );
  assertEquals(
    disputesOf(steps, { proof: "refused-write", operations: [2, 1] }),
    expected,
  );
});

Deno.test("a cas that was refused for another reason misses nothing", () => {
  const steps = [write(1), refused(cas(1, 2), 11), read(2)];
  assertEquals(
    disputesOf(steps, { proof: "refused-write", operations: [2, 1] }),
    [],
  );
});

Deno.test("of two cas that replaced one value, the later misses the earlier", () => {
  const steps = [write(1), cas(1, 2), cas(1, 3)];
  assertEquals(
    disputesOf(steps, { proof: "double-cas", operations: [2, 1, 0] }),
    ["2 misses 2 from 1"],
  );
});

Deno.test("without a proof, an operation misses the values that it contradicts", () => {
  const facts = { operations: [2, 1, 0] };
  assertEquals(disputesOf([write(1), write(2), read(1)], facts), [
    "2 misses 2 from 1",
  ]);
  assertEquals(disputesOf([write(1), write(2), refused(cas(1, 3))], facts), [
    "2 misses 1 from 0",
  ]);
});

Deno.test("a transaction misses the elements of the faulty key that another has appended or read", () => {
  const steps = [
    txn(["append", 9, 1]),
    txn(["append", 9, 2], ["append", 8, 5]),
    txn(["r", 9, [1, 2]], ["r", 8, [5]]),
    txn(["r", 9, [1]], ["r", 8, null]),
  ];
  const disputes = (facts: Facts) => disputesOf(steps, { keys: [9], ...facts });
  assertEquals(disputes({ kind: "disagreement", operations: [3, 2] }), [
    "3 misses 2 from 1",
  ]);
  assertEquals(disputes({ kind: "cycle", operations: [1, 3], keys: [8] }), [
    "3 misses 5 from 1",
  ]);
  assertEquals(disputes({ kind: "duplicate", operations: [3, 2] }), []);
});
