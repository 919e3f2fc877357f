import { assert, assertEquals } from "@std/assert";
import { test } from "../../support/permissions.ts";

test("the table releases callbacks and destinations after use, and bodies after sending", async () => {
  // V8's background threads compile and sweep, which makes the heap's size vary.
  const flags = "--v8-flags=--expose-gc,--single-threaded";
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", flags, "tests/end_to_end/node/leak_check.ts"],
    cwd: new URL("../../../", import.meta.url),
    stderr: "inherit",
  }).output();
  const { leftHeap, heap, external, ...others } = JSON.parse(
    new TextDecoder().decode(stdout),
  );
  assertEquals(others, {
    keptBody: false,
    keptSleep: false,
    leftPending: 10,
    leftAlive: 10,
    pending: 0,
    emptied: 0,
    alive: 0,
  });
  // 30,000 leaked names would be over 6 MB.
  assert(leftHeap < 4_000_000, `${leftHeap} bytes more with 10 left`);
  assert(heap < 300_000, `${heap} bytes more on the heap`);
  assert(external < 500_000, `${external} bytes more beside it`);
});
