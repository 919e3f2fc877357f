import { assertEquals } from "@std/assert";
import { FreeStart } from "../../../../lib/tools/process/native/free_start.ts";
import { READING_NS } from "../../../../lib/tools/process/node_clock.ts";

function watchedStart() {
  const readings: number[] = [];
  const start = new FreeStart({ setReadingNs: (ns) => readings.push(ns) });
  return { start, readings };
}

Deno.test("start: only the stops of the first interpreter are free, until it waits", () => {
  const { start, readings } = watchedStart();
  assertEquals(start.takeStop(), false);
  start.begin();
  assertEquals(start.takeStop(), true);
  start.end();
  start.begin();
  assertEquals(start.takeStop(), false);
  assertEquals(readings, [1, READING_NS]);
});

Deno.test("start: time passes in a program that never waits", () => {
  const { start, readings } = watchedStart();
  start.begin();
  const stops = Array.from({ length: 10_000 }, () => start.takeStop());
  assertEquals([stops[1000], stops.at(-1)], [true, false]);
  assertEquals(readings, [1, READING_NS]);
});
