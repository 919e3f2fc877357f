import { assertEquals } from "@std/assert";
import { LineBatch } from "../../../lib/core/stdio/line_batch.ts";
import { Outbox } from "../../../lib/core/stdio/outbox.ts";
import { plainEventLoop } from "../../../lib/core/stdio/runtime.ts";

Deno.test("LineBatch: each line expires after its own time, in batch after batch", () => {
  const batch = new LineBatch();
  for (
    const times of [[Infinity, 4, 4, 5, 3, Infinity, 4], [4, 9, 9, 9, 9], [5]]
  ) {
    for (const time of times) batch.add(String(time), time);
    assertEquals(batch.mayExpire, true);
    assertEquals(
      batch.takeUnexpired(5),
      times.filter((time) => time >= 5).map(String),
    );
    assertEquals([batch.size, batch.mayExpire], [0, false]);
  }
});

/** Returns an outbox of ten bytes, whose event loop only records what is scheduled. */
function createOutbox(
  write = (bytes: Uint8Array) => Promise.resolve(bytes.length),
) {
  const events: string[] = [];
  const loop = {
    ...plainEventLoop,
    onNextTurn: () => events.push("soon"),
    afterMicrotasks: () => events.push("settled"),
  };
  const expiry = {
    now: () => 5,
    onDropped: (count: number) => events.push(`dropped ${count}`),
  };
  return { outbox: new Outbox({ write }, 10, loop, expiry), events };
}

Deno.test("Outbox: it is backed up above half its limit, and may fill up exactly", () => {
  const { outbox, events } = createOutbox();
  outbox.send("1234");
  assertEquals(outbox.isBackedUp, false);
  outbox.send("1234");
  assertEquals([outbox.isBackedUp, events], [true, ["soon"]]);
});

Deno.test("Outbox: a handler that sends nothing at once gets one write at the end of the turn", () => {
  const { outbox, events } = createOutbox();
  outbox.runAndFlush(() => {});
  outbox.send("a");
  outbox.batchWrites();
  assertEquals(events, ["settled"]);
});

Deno.test("Outbox: it counts its writes and its expired lines", async () => {
  const { outbox, events } = createOutbox();
  for (const expiresAt of [4, 5]) {
    outbox.runAndFlush(() => outbox.send("a", expiresAt));
    await outbox.flush();
  }
  assertEquals(
    [outbox.writeCount, outbox.droppedLineCount, events],
    [1, 1, [
      "dropped 1",
    ]],
  );
});

Deno.test("Outbox: after a failure, it keeps and writes nothing", async () => {
  let attempts = 0;
  const { outbox } = createOutbox(() =>
    Promise.reject(new Error(`${++attempts}`))
  );
  outbox.runAndFlush(() => outbox.send("a"));
  outbox.send("b");
  await outbox.whenFailed;
  outbox.send("c");
  await outbox.flush();
  assertEquals([outbox.unwrittenBytes, attempts], [0, 1]);
});
