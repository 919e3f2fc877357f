import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import { copyData } from "../../lib/util/copy_data.ts";
import { assertNothingShared } from "../support/careless_caller.ts";
import fc from "../support/fast_check.ts";

Deno.test("copyData returns an equal value that doesn't follow the original", async () => {
  const values = fc.anything({
    withBigInt: true,
    withMap: true,
    withSet: true,
  });
  await fc.assert(fc.property(values, async (value) => {
    const copy = await assertNothingShared((caller) => {
      const copy = copyData(caller.holds(structuredClone(value)));
      caller.movesOn();
      return copy;
    });
    assertEquals(copy, value);
  }));
});

Deno.test("copyData copies dates, objects without a prototype, and the contents of maps and sets", () => {
  const item = { n: 1 };
  const bare = Object.assign(Object.create(null), { item });
  const date = new Date(1);
  const copy = copyData({
    bare,
    date,
    map: new Map([[item, item]]),
    set: new Set([item]),
  });
  item.n = 2;
  date.setTime(2);
  assertEquals(
    [copy.bare.item, ...[...copy.map].flat(), ...copy.set],
    Array(4).fill({ n: 1 }),
  );
  assertEquals(copy.date.getTime(), 1);
  assertEquals(Object.getPrototypeOf(copy.bare), null);
});

Deno.test("copyData keeps functions and instances of classes", () => {
  for (const value of [() => {}, new AbortController(), new Error()]) {
    assertStrictEquals(copyData([value])[0], value);
  }
});

Deno.test("copyData treats `__proto__` as an ordinary field", () => {
  const json = '{"__proto__":{"a":1}}';
  assertEquals(JSON.stringify(copyData(JSON.parse(json))), json);
});

Deno.test("copyData accepts cycles, and any depth", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  assert(copyData(cycle) !== cycle);

  let deep: unknown[] = [];
  for (let i = 0; i < 30_000; i++) deep = [deep];
  assert(copyData(deep)[0] !== deep[0]);
});
