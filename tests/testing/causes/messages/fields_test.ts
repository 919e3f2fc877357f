import { assertEquals } from "@std/assert";
import {
  isNumeric,
  splitIntoFields,
} from "../../../../lib/testing/causes/messages/fields.ts";
import { createMessage, upTo } from "../../../support/explain/scripted_run.ts";

/** Returns the parts of each message by their paths. Only "n1" is data. */
function split(...bodies: object[]): Record<string, unknown[][]> {
  const fields = splitIntoFields(
    bodies.map((body) => createMessage(body)),
    (part) => part === "n1",
  );
  return Object.fromEntries(
    fields.map(({ path, cells }) => [
      path.join(" "),
      cells.map(({ parts }) => parts),
    ]),
  );
}

const listPaths = (...values: unknown[]) =>
  Object.keys(split(...values.map((a) => ({ a }))));

Deno.test("header fields are left out only at the top of a body", () => {
  assertEquals(split({ msg_id: 1, a: { msg_id: 2 } }), { ".a .msg_id": [[2]] });
});

Deno.test("a plain part keeps its path beside nested ones, and an empty list has no cell", () => {
  assertEquals(split({ a: null }, { a: [] }, { a: [2, [3]] }), {
    ".a": [[null]],
    ".a []": [[2]],
    ".a [] []": [[3]],
  });
});

Deno.test("numbers and data are a map's keys, except in a vector clock", () => {
  assertEquals(split({ a: { 7: 1, n1: "x" } }), {
    ".a keys": [["7", "n1"]],
    ".a values": [[1, "x"]],
  });
  assertEquals(listPaths({ n1: 3 }, { n1: "x" }), [".a .n1"]);
});

Deno.test("an object with very many keys becomes a map", () => {
  const a = Object.fromEntries(upTo(67).map((i) => [`k${i}`, i]));
  assertEquals(split({ a })[".a values"], [[65, 66]]);
});

Deno.test("lists may be tuples if they all have the same length, from 2 to 4", () => {
  assertEquals(
    upTo(6).filter((length) => listPaths(upTo(length)).includes(".a .0")),
    [2, 3, 4],
  );
  assertEquals(listPaths([1, 2], [3]), [".a []"]);
  assertEquals(listPaths([[1, 2], [3]], []), [".a [] []"]);
});

Deno.test("tuples may also be batches, unless they overlap or lie in a list", () => {
  assertEquals(listPaths([1, 2], [2, 1], [3, 4]), [".a .0", ".a .1", ".a []"]);
  assertEquals(listPaths([1, 2], [1, 3]), [".a .0", ".a .1"]);
  assertEquals(listPaths([[1, 2]]), [".a [] .0", ".a [] .1"]);
});

Deno.test("a list in a record may be a batch, even if the record lies in a list", () => {
  assertEquals(listPaths([{ b: [1, 2] }]), [
    ".a [] .b .0",
    ".a [] .b .1",
    ".a [] .b []",
  ]);
});

Deno.test("splitting stops after 13 steps", () => {
  const deep = upTo(20).reduce<unknown>((inner) => [inner], 1);
  assertEquals(listPaths(deep), [".a" + " []".repeat(12)]);
});

Deno.test("numbers, bigints and strings of digits are numeric", () => {
  assertEquals([1.5, 2n, "34", "n1", "1n", "", null].filter(isNumeric), [
    1.5,
    2n,
    "34",
  ]);
});
