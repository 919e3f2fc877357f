import { assertEquals } from "@std/assert";
import {
  ArrivalTimes,
  FULL_PIPE_BYTES,
} from "../../../lib/core/stdio/arrivals.ts";
import { Inbox } from "../../../lib/core/stdio/inbox.ts";
import {
  InputDecoder,
  READ_BYTES,
} from "../../../lib/core/stdio/input_decoder.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

/** Returns an inbox that reads all the time. The node's clock is a second ahead of the loop's. */
function createReadingInbox() {
  const clock = new VirtualClock();
  const loop = {
    now: () => clock.now(),
    setTimer: clock.setTimer.bind(clock),
    afterMicrotasks: queueMicrotask,
    onNextTurn: (fn: () => void) => clock.setTimer(fn, 0),
  };
  let finishRead = (_text: string) => {};
  const read = (buffer: Uint8Array) =>
    new Promise<number>((resolve) => {
      finishRead = (text) =>
        resolve(new TextEncoder().encodeInto(text, buffer).written);
    });
  const inbox = new Inbox({
    input: { read },
    loop,
    decoder: new InputDecoder({ maxLineBytes: Infinity, onSkipped() {} }),
    nodeClock: { now: () => clock.now() + 1000 },
    arrivalTimes: new ArrivalTimes(loop),
  });
  let current = inbox.read();
  async function arrive(text: string) {
    finishRead(text);
    await current;
    current = inbox.read();
  }
  /**
   * Returns the time in ms that the inbox takes to catch up, optionally with
   * new input every ms.
   */
  async function timeToCatchUp(steadyText?: string) {
    let hasCaughtUp = false;
    inbox.caughtUp(0).then(() => hasCaughtUp = true);
    for (let ms = 1; ms <= 30; ms++) {
      if (steadyText) await arrive(steadyText);
      await clock.advanceSettled(1, nextMacrotask);
      if (hasCaughtUp) return ms;
    }
    return Infinity;
  }
  return { clock, inbox, arrive, timeToCatchUp };
}

const oneLine = (bytes: number) => "\n".padStart(bytes);

Deno.test("inbox: input that has waited during a stop is dated back, on the node's clock", async () => {
  const { clock, inbox, arrive } = createReadingInbox();
  await arrive("a\n");
  clock.busy(5000);
  await arrive("b\n");
  assertEquals(inbox.readableAt, 1000);
});

Deno.test("inbox: only after a pipe full of messages must the input stay empty for 25 ms", async () => {
  const { clock, arrive, timeToCatchUp } = createReadingInbox();
  const times = [];
  for (
    const text of [
      "a\nb\n",
      oneLine(FULL_PIPE_BYTES),
      "\n".repeat(FULL_PIPE_BYTES),
    ]
  ) {
    await arrive(text);
    times.push(await timeToCatchUp());
  }
  assertEquals(times, [4, 4, 28]); // it polls every 4 ms
  assertEquals(clock.timers, 1); // only the check of the arrival times is left
});

Deno.test("inbox: under steady input, it has caught up only if a later read empties the pipe", async () => {
  const { timeToCatchUp } = createReadingInbox();
  assertEquals(await timeToCatchUp("a\n"), 4);
  assertEquals(await timeToCatchUp(oneLine(READ_BYTES)), Infinity);
});
