import { assertEquals } from "@std/assert";
import {
  countParts,
  findRoundedInteger,
  mayExceedCount,
  pruneBelow,
} from "../../../lib/core/rpc/json_scan.ts";

Deno.test("countParts: it counts objects, arrays and fields outside strings", () => {
  assertEquals(countParts('{"a[:":[1,{}],"\\"{\\\\":2}'), 5);
  assertEquals(countParts('["unfinished[['), 1);
  assertEquals(countParts('""[]'), 1);
});

Deno.test("pruneBelow: deeper values become null, even unfinished ones", () => {
  assertEquals(pruneBelow('[1,[[2],3],"[",{"a":4}]', 1), '[1,null,"[",null]');
  assertEquals(pruneBelow("[1,[2", 1), "[1,null");
});

Deno.test("mayExceedCount: it adds up all given characters, and allows the limit itself", () => {
  assertEquals(mayExceedCount("[{},[],1]", "[{", 2), true);
  assertEquals(mayExceedCount("[{},[],1]", "[{", 3), false);
  assertEquals(mayExceedCount("[[[[", "[", 2), false); // too short to be valid JSON
});

Deno.test("findRoundedInteger: it finds one at any position, but no part of a float or string", () => {
  const digits = "9007199254740993";
  for (let indent = 0; indent < 17; indent++) {
    assertEquals(
      findRoundedInteger(`${" ".repeat(indent)}[1,${digits}]`),
      digits,
    );
  }
  assertEquals(
    findRoundedInteger(`["${digits}",0.${digits},${digits}.5,${digits}e-1]`),
    undefined,
  );
});

Deno.test("findRoundedInteger: shorter runs of digits don't hide one that ends the line", () => {
  const digits = "9007199254740993";
  assertEquals(findRoundedInteger(digits), digits);
  for (let length = 0; length < digits.length; length++) {
    for (let indent = 0; indent <= digits.length; indent++) {
      const before = " ".repeat(indent) + "1".repeat(length);
      assertEquals(findRoundedInteger(`${before},${digits}`), digits);
    }
  }
});
