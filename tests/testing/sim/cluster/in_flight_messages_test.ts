import { assertEquals } from "@std/assert";
import { InFlightMessages } from "../../../../lib/testing/sim/cluster/in_flight_messages.ts";
import { envelope, FakeTime } from "./fakes.ts";

const LINE = '{"body":{"type":"a"}}';

/** Sends message 7 at 1 ms, which arrives at 3 ms. */
function setUp() {
  const time = new FakeTime();
  const arrivals: string[] = [];
  const messages = new InFlightMessages({
    ...time,
    arrive: (_, transit) => arrivals.push(`${transit} at ${time.us}`),
  });
  time.runTo(1000);
  messages.depart(envelope(LINE, { number: 7 }), 2000, "corruptible");
  return { time, arrivals, messages, first: messages.find(7)! };
}

Deno.test("InFlightMessages: lists messages by number, without changing their envelopes", () => {
  const { messages, first } = setUp();
  messages.depart(envelope(LINE, { number: 6 }), 0, "set-up");
  const common = {
    copy: 0,
    src: "n1",
    dest: "n0",
    body: { type: "a" },
    sentAtMs: 1,
  };
  assertEquals(messages.list(), [
    { ...common, message: 6, arrivesAtMs: 1, setsUp: true },
    { ...common, message: 7, arrivesAtMs: 3, setsUp: false },
  ]);
  assertEquals(first.envelope.message, undefined);
});

Deno.test("InFlightMessages: both copies of a duplicated message arrive intact", () => {
  const { time, arrivals, messages, first } = setUp();
  messages.duplicate(first, 500);
  time.runTo(9000);
  assertEquals(
    [arrivals, messages.list()],
    [["intact at 3000", "intact at 3500"], []],
  );
});

Deno.test("InFlightMessages: finds a copy by its index or event, or else the next to arrive", () => {
  const { time, arrivals, messages, first } = setUp();
  messages.duplicate(first, 500);
  messages.duplicate(first, 100);
  messages.reschedule(first, 4000);
  assertEquals(
    [messages.find(7)?.index, messages.find(7, 1)?.index, messages.find(7, 3)],
    [2, 1, undefined],
  );
  assertEquals(messages.findByEvent(time.queue.first!)?.index, 2);
  messages.drop(messages.find(7)!);
  assertEquals(messages.list().map(({ copy }) => copy), [0, 1]);
  time.runTo(9000);
  assertEquals(arrivals, ["intact at 3500", "intact at 4000"]);
});
