import { assertEquals } from "@std/assert";
import type { KnownEvent } from "../../../lib/testing/trace/known_event.ts";
import {
  endRpc,
  heal,
  layOutPair,
  lose,
  note,
  receive,
  send,
  startFault,
  startRpc,
  violation,
} from "./events.ts";

/** Returns the height that an event adds after a message at 1 ms. */
function measure(event: KnownEvent, laneGap = 150): number {
  const first = send(0, { t: 1 });
  const { height } = layOutPair([first, { ...event, t: event.t + 1 }], {
    laneGap,
  });
  return height - layOutPair([first], { laneGap }).height;
}

Deno.test("rows: each kind of event has its own height", () => {
  assertEquals(
    [
      measure(send(1)),
      measure(send(1), 99),
      measure(receive(0)),
      measure(lose(0)),
    ],
    [13, 9, 9, 9],
  );
  assertEquals(
    [
      measure(startRpc(1)),
      measure(endRpc(1)),
      measure({ ...startRpc(1, "n9"), t: 7 }),
    ],
    [3, 3, 0],
  );
  assertEquals(
    [measure(note(0)), measure(heal(0)), measure(startFault(0, "pause"))],
    [16, 16, 16],
  );
  assertEquals(
    [measure(violation("short")), measure(violation("long ".repeat(12)))],
    [24, 40],
  );
});

Deno.test("rows: a pause adds height logarithmically, up to three rows", () => {
  assertEquals([7, 63, 1e6].map((ms) => measure(receive(0, ms))), [18, 27, 36]);
});

Deno.test("rows: events outside the excerpt lie at its edges, below a line for earlier notes", () => {
  const { rows, height } = layOutPair([note(1), note(2), note(3)], {
    fromMs: 2,
    toMs: 2,
  });
  assertEquals(rows.slice(2).map(({ part, y }) => `${part} ${y}`), [
    "before 16",
    "inside 32",
    "after 44",
  ]);
  assertEquals(height, 44);
  assertEquals(layOutPair([note(2)], { fromMs: 2 }).height, 32);
});
