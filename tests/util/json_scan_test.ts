import { assertEquals } from "@std/assert";
import {
  countParts,
  mayExceedCount,
  pruneBelow,
} from "../../lib/util/json_scan.ts";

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
