import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { succeed } from "../support/succeed.ts";
import { changesSince, snapshotOf } from "../harness/snapshot.ts";

/** `verify.ts` takes this snapshot before it runs all checks. */
const before = Deno.env.get("GYRE_SNAPSHOT");

Deno.test("a run of all checks leaves the checkout as it was", {
  ignore: before === undefined,
}, async () => {
  assertEquals(await changesSince(before!, root), "");
});

Deno.test("uncommitted work counts only if it changes after the snapshot", async () => {
  const folder = temporaryFolder();
  const write = (name: string, text: string) =>
    Deno.writeTextFileSync(`${folder}/${name}`, text);
  await succeed(["git", "init"], folder);
  write("draft", "one");
  const snapshot = await snapshotOf(folder);
  assertEquals(await changesSince(snapshot, folder), "");
  write("draft", "two");
  write("litter", "");
  assertEquals(await changesSince(snapshot, folder), "M\tdraft\nA\tlitter\n");
  assertEquals(await succeed(["git", "ls-files"], folder), "");
});
