/** Work that stops and resumes listening for Ctrl-C. */
import { assertEquals } from "@std/assert";
import process from "node:process";
import {
  interruptibly,
  outlastInterrupts,
} from "../../../lib/tools/system/interrupt.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";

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

test("each of the three terminating signals aborts the work, and can be outlasted", async () => {
  const calls: string[] = [];
  let interrupt = () => {};
  const record = (method: string) => (name: string, listener: () => void) => {
    calls.push(`${method} ${name}`);
    interrupt = listener;
  };
  using _ = replaced(
    process,
    {
      once: record("once"),
      off: record("off"),
      on: record("on"),
    } as unknown as typeof process,
  );
  const states = await interruptibly((signal) => {
    const before = signal.aborted;
    interrupt();
    return Promise.resolve([before, signal.aborted]);
  });
  outlastInterrupts();
  assertEquals(
    [states, calls],
    [
      [false, true],
      ["once", "off", "on"].flatMap((method) =>
        ["SIGINT", "SIGTERM", "SIGHUP"].map((name) => `${method} ${name}`)
      ),
    ],
  );
});
