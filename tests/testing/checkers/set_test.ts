/** The comparison of a node's successive reads of a set. */
import { assertEquals } from "@std/assert";
import { checkSet } from "../../../lib/testing/checkers/set.ts";
import {
  hasListResult,
  ReadDiffer,
} from "../../../lib/testing/checkers/read_differ.ts";
import { historyOf } from "./history.ts";

Deno.test("set: a read is compared with the node's previous one, in any order", () => {
  const differ = new ReadDiffer();
  const changes = historyOf([
    { f: "read", result: [1, 2, 2] },
    { f: "read", result: [3], node: "n1" },
    { f: "read", result: [2, "1", 1, { a: 1, b: 2 }] },
    { f: "read", result: [2, { b: 2, a: 1 }, 3] },
  ]).filter(hasListResult).map((read) => {
    const { added, removed, elements } = differ.next(read);
    return [added.join(), removed.join(), elements.size];
  });
  assertEquals(changes, [
    ["1,2", "", 2],
    ["3", "", 1],
    ['"1",{"a":1,"b":2}', "", 4],
    ["3", '"1",1', 3],
  ]);
});

Deno.test("set: a read must not lack what its node returned before, even if an overlapping read lacks it", () => {
  const history = historyOf([
    { f: "add", value: 1, node: "n1" },
    { f: "read", result: [1] },
    { f: "read", result: [], completedAt: 7 },
    { f: "read", result: [] },
  ]);
  const findings = checkSet(history, { ownWrites: true });
  assertEquals(findings.map(({ operations }) => operations), [[2, 1], [3, 1]]);
});
