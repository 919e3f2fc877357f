import { assertEquals } from "@std/assert";
import type { Row } from "../../../lib/testing/diagram/rows.ts";
import { drawTimeAxis } from "../../../lib/testing/diagram/time_axis.ts";
import {
  endRpc,
  extract,
  heal,
  layOutPair,
  lose,
  note,
  receive,
  send,
  startRpc,
  toRows,
} from "./events.ts";

const rowAt = (t: number, y: number): Row => ({
  event: note(t),
  y,
  part: "inside",
});

function listTimes(rows: Row[], { isDense = false } = {}): unknown[] {
  return extract(
    drawTimeAxis(rows, { ...layOutPair(), isDense }).join(),
    />([\d.]+) ms</g,
  );
}

Deno.test("axis: a tick is a grid line with a time, in whole ms from 10 s on", () => {
  assertEquals(drawTimeAxis([rowAt(1, 10)], layOutPair()), [
    '<line x1="80" y1="10" x2="430" y2="10" stroke="#f0f1f3"/><text x="74" y="14" text-anchor="end" fill="#5f6368">1.0 ms</text>',
  ]);
  assertEquals(listTimes([rowAt(9999, 0), rowAt(10_000, 50)]), [
    "9999.0",
    "10000",
  ]);
});

Deno.test("axis: ticks keep their distance, and don't repeat a time", () => {
  const rows = [rowAt(1, 10), rowAt(2, 31), rowAt(3, 32), rowAt(4, 40)];
  assertEquals(listTimes(rows), ["1.0", "3.0"]);
  assertEquals(listTimes(rows, { isDense: true }), ["1.0", "4.0"]);
  assertEquals(listTimes([rowAt(1, 10), rowAt(1, 99)]), ["1.0"]);
});

Deno.test("axis: only messages, notes and the ends of RPCs inside the time span get ticks", () => {
  for (const event of [send(0), receive(0), lose(0), endRpc(0)]) {
    assertEquals(listTimes(toRows(event)), ["0.0"]);
  }
  assertEquals(
    listTimes([...toRows(startRpc(0), heal(0)), {
      ...rowAt(1, 0),
      part: "after",
    }]),
    [],
  );
});
