import { assertEquals } from "@std/assert";
import { Latest } from "../../../lib/tools/util/latest.ts";

Deno.test("Latest has exactly the last items, before and after it drops a batch", () => {
  const latest = new Latest<number>(3);
  const all = [];
  for (let i = 0; i < 20; i++) {
    latest.add(i);
    all.push(i);
    assertEquals([latest.items, latest.last], [all.slice(-3), i]);
  }
});
