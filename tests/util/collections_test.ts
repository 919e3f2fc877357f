import { assertEquals } from "@std/assert";
import { groupBy } from "../../lib/util/group_by.ts";
import { isSameList } from "../../lib/util/is_same_list.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { memoized } from "../../lib/util/memoized.ts";

Deno.test("groupBy: groups and their items keep their order", () => {
  assertEquals([...groupBy([1, 2, 3], (n) => n % 2)], [[1, [1, 3]], [0, [2]]]);
});

Deno.test("isSameList: the length and every position must agree", () => {
  assertEquals(isSameList([1, 2], [1, 2]), true);
  assertEquals(isSameList([1, 2], [1, 3]), false);
  assertEquals(isSameList([1], [1, 2]), false);
});

Deno.test("joinWithAnd: only the last two words are joined with 'and'", () => {
  const lists = [[], ["a"], ["a", "b"], ["a", "b", "c"]];
  assertEquals(lists.map(joinWithAnd), ["", "a", "a and b", "a, b and c"]);
});

Deno.test("memoized: it computes each key once, even if the result is undefined", () => {
  const keys: number[] = [];
  const get = memoized((key: number) => {
    keys.push(key);
    return key || undefined;
  });
  assertEquals([0, 1, 0, 1].map(get), [undefined, 1, undefined, 1]);
  assertEquals(keys, [0, 1]);
});
