/** Output lines that expire before they can be written. */
import { assertEquals } from "@std/assert";
import { Outbox } from "../../../lib/core/stdio/outbox.ts";
import { plainEventLoop } from "../../../lib/core/stdio/runtime.ts";

function setUp() {
  const written: string[] = [];
  const dropped: number[] = [];
  const clock = { now: 0 };
  const output = {
    write(bytes: Uint8Array) {
      written.push(new TextDecoder().decode(bytes));
      return Promise.resolve(bytes.length);
    },
  };
  const outbox = new Outbox(output, 1000, plainEventLoop, {
    now: () => clock.now,
    onDropped: (count) => dropped.push(count),
  });
  return { outbox, written, dropped, clock };
}

Deno.test("a line that has expired is dropped and counted, and the others are written", async () => {
  const { outbox, written, dropped, clock } = setUp();
  outbox.send("in time", 4500);
  outbox.send("late", 4499);
  outbox.send("no reply");
  for (const line of ["late, too", "and its neighbour"]) {
    outbox.send(line, 4000);
  }
  for (const line of ["a", "b"]) outbox.send(line, 5000);
  clock.now = 4500; // the process was stopped
  await outbox.flush();
  assertEquals([written, dropped], [["in time\nno reply\na\nb\n"], [3]]);
});

Deno.test("if all lines have expired, nothing is written until the next line", async () => {
  const { outbox, written, dropped, clock } = setUp();
  outbox.send("late", 1);
  clock.now = 2;
  await outbox.flush();
  assertEquals([written, dropped, outbox.unwrittenBytes], [[], [1], 0]);
  outbox.send("next");
  await outbox.flush();
  assertEquals([written, outbox.unwrittenBytes], [["next\n"], 0]);
});
