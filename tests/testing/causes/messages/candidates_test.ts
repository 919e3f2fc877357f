import { assertEquals } from "@std/assert";
import { AddedValues } from "../../../../lib/testing/causes/messages/added_values.ts";
import {
  type Candidate,
  dropLessPlausible,
  dropRangeEnds,
  isSequenceNumber,
  toCandidate,
} from "../../../../lib/testing/causes/messages/candidates.ts";
import { splitIntoFields } from "../../../../lib/testing/causes/messages/fields.ts";
import { errorBody, Run, upTo } from "../../../support/explain/scripted_run.ts";

/** Returns the candidates in n0's messages, after clients have added 0 to 9. */
function listCandidates(
  bodies: object[],
  receivers: string[] = [],
): Candidate[] {
  const run = new Run().broadcast(...upTo(10));
  bodies.forEach((body, i) => run.send("n0", receivers[i] ?? "n1", body));
  const table = run.table();
  const added = new AddedValues(table);
  return splitIntoFields(table.internal, () => false).flatMap((field) =>
    toCandidate(field, added) ?? []
  );
}

const toPaths = (candidates: Candidate[]) =>
  candidates.map(({ field }) => field.path.join(""));

/** Returns the winners among the fields a and b, given their parts in each message. */
function compete(a: unknown[], b: unknown[]): string[] {
  return toPaths(
    dropLessPlausible(listCandidates(a.map((a, i) => ({ a, b: b[i] })))),
  );
}

Deno.test("a candidate has added values and no other number, and is in no error", () => {
  const bodies = [{ a: 1, b: 1, c: "x" }, { a: "x", b: 10 }, errorBody(1)];
  assertEquals(toPaths(listCandidates(bodies)), [".a"]);
});

Deno.test("a field loses if it reaches at most half as far as another in the same message", () => {
  assertEquals(compete([4], [9]), [".b"]);
  assertEquals(compete([5], [9]), [".a", ".b"]);
  assertEquals(compete([4, null], [null, 9]), [".a", ".b"]);
  assertEquals(compete([4, null], [8, 9]), [".b"]);
});

Deno.test("a sequence number loses to a field that reaches further, even if it is in a list", () => {
  assertEquals(compete([[1], [2]], [3, 0]), [".b"]);
  assertEquals(compete([[1], [2]], [2, 0]), [".a[]"]);
  assertEquals(compete([[2], [1]], [3, 0]), [".a[]"]);
});

Deno.test("a constant or a count loses to a field that has all its values and more", () => {
  assertEquals(compete([8, 8], [8, 9]), [".b"]);
  assertEquals(compete([2, 1, 1], [3, 2, 1]), [".b"]);
  assertEquals(compete([3, 1, 1], [3, 2, 1]), [".a", ".b"]);
  assertEquals(compete([2, 1, 1], [3, 2, 0]), [".a", ".b"]);
  assertEquals(compete([8], [8]), [".a", ".b"]);
});

Deno.test("a single number loses to a list, unless the list is a constant", () => {
  assertEquals(compete([8, 9], [[7], [8]]), [".b[]"]);
  assertEquals(compete([8, 9], [[8], [8]]), [".a"]);
  assertEquals(compete([8, 9], [[8], [8, 8]]), [".a"]);
});

Deno.test("a list loses to another only if it is a single lagging number", () => {
  assertEquals(compete([[8], [8]], [[8], [9]]), [".b[]"]);
  assertEquals(compete([[8], [8, 8]], [[8], [9]]), [".a[]", ".b[]"]);
});

Deno.test("numbers side by side that ever differ may be the ends of a range", () => {
  const keep = (...bodies: object[]) =>
    toPaths(dropRangeEnds(listCandidates(bodies)));
  assertEquals(keep({ a: 3, b: 3 }, { a: 3, b: 8 }), []);
  assertEquals(keep({ ranges: { 3: 8 } }), []);
  assertEquals(keep({ ranges: [{ a: 3, b: 8 }] }), []);
  assertEquals(keep({ a: 3, b: 3 }, { a: 4 }), [".a", ".b"]);
  assertEquals(keep({ a: [3], b: [8] }), [".a[]", ".b[]"]);
});

Deno.test("a sequence number counts from 0 or 1, in total or for each receiver", () => {
  const counts = (numbers: number[]) =>
    listCandidates(numbers.map((a) => ({ a })), ["n1", "n2", "n1"]).some(
      isSequenceNumber,
    );
  assertEquals([[0, 1, 2], [1, 1, 2], [2, 3, 4], [0, 1, 3]].map(counts), [
    true,
    true,
    false,
    false,
  ]);
});
