/** The exercise's two sample cases and its reaper, with the parts that `main.ts` joins. */
import { assertEquals } from "@std/assert";
import { runNode } from "../lib/commands/dispatcher.ts";
import { callbacks } from "../lib/mod.ts";
import { pipe } from "../lib/core/stdio/pipe.ts";
import { TestNode } from "../lib/testing/unit/mod.ts";
import { SAMPLES } from "./support/samples.ts";
import { memoryStreams } from "./support/memory_streams.ts";

for (const { name, input, expected } of SAMPLES) {
  Deno.test(`sample case: ${name}`, async () => {
    const { streams, output } = memoryStreams(input);
    const host = {
      version: "0.0.0",
      main: "",
      self: () => ({ typed: [], file: "", args: [] }),
    };
    const code = await runNode(
      ["--log-level", "error"],
      host,
      (node, settings) =>
        pipe(streams.input, streams.lines, node, streams.output, settings),
    );
    assertEquals([code, output()], [0, expected]);
  });
}

Deno.test("the reaper removes a callback after 2 s, and reports it", async () => {
  const test = new TestNode(callbacks);
  const ask = async (body: { type: string; [field: string]: unknown }) => {
    await test.deliver({ src: "c1", body: { ...body, msg_id: 1 } });
    return test.sent().at(-1)!.body;
  };
  const pendingCount = async () =>
    (await ask({ type: "pending_count" }))["count"];
  await ask({
    type: "send_fire_forget",
    target: "n2",
    payload: { type: "echo" },
  });
  await test.advance(1999);
  assertEquals(await pendingCount(), 1);
  await test.advance(1);
  assertEquals(await pendingCount(), 0);
  assertEquals(test.logged.at(-1), [
    "info",
    "reaped 1 expired callback, the oldest 2000 ms old; 0 pending",
  ]);
});
