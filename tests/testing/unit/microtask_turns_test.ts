import { assertEquals } from "@std/assert";
import { microtaskTurns } from "../../../lib/testing/unit/macrotask.ts";

Deno.test("microtaskTurns takes exactly as long as that many awaits", async () => {
  for (const count of [1, 4, 24]) {
    const ended: string[] = [];
    const awaits = async (name: string) => {
      for (let i = 0; i < count; i++) await null;
      ended.push(name);
    };
    const turns = async () => {
      await microtaskTurns(count);
      ended.push("turns");
    };
    await Promise.all([awaits("before"), turns(), awaits("after")]);
    assertEquals(ended, ["before", "turns", "after"]);
  }
});
