/** Work that stops and resumes listening for Ctrl-C. */
import { assertEquals } from "@std/assert";
import process from "node:process";
import { interruptibly } from "../../../lib/tools/system/interrupt.ts";
import { test } from "../../support/permissions.ts";

test({
  name:
    "interruptible work has one listener while it listens, and none afterwards",
  ignore: Deno.build.os === "windows",
  async fn() {
    const before = process.listenerCount("SIGINT");
    const added = () => process.listenerCount("SIGINT") - before;
    const counts = await interruptibly((_, listening) =>
      Promise.resolve([true, false, false, true].map((isOn) => {
        if (isOn) listening.resume();
        else listening.stop();
        return added();
      }))
    );
    assertEquals([...counts, added()], [1, 0, 0, 1, 0]);
  },
});
