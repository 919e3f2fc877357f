import { assertEquals } from "@std/assert";
import { succeed } from "../support/succeed.ts";

Deno.test("the checks leave no changes in the checkout", async () => {
  assertEquals(await succeed(["git", "status", "--porcelain"]), "");
});
