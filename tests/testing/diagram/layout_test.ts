import { assertEquals, assertThrows } from "@std/assert";
import { layOutPair, lose, receive, send } from "./events.ts";

Deno.test("layout: labels need lanes that are 100 px apart, and at most 300 messages", () => {
  const layouts = [99, 100].map((laneGap) => layOutPair([], { laneGap }));
  assertEquals(layouts.map(({ isLabelled }) => isLabelled), [false, true]);
  assertEquals(layouts.map(({ lanes }) => [...lanes.values()]), [
    [110, 209],
    [160, 260],
  ]);
  const hasLabels = (length: number) =>
    layOutPair(Array.from({ length }, (_, m) => send(m))).isLabelled;
  assertEquals([300, 301].map(hasLabels), [true, false]);
});

Deno.test("layout: the width fits the lanes, the labels, the legend and the names", () => {
  const long = "x".repeat(50);
  const describe = () => ({ text: long, kind: "short" });
  assertEquals(layOutPair().width, 450);
  assertEquals(layOutPair([send(0)], { describe }).width, 569);
  assertEquals(layOutPair([], { types: [long], laneGap: 50 }).width, 431);
  assertEquals(layOutPair([send(0, { dest: long })]).width, 894);
});

Deno.test("layout: only messages between the lanes get colours", () => {
  assertEquals(
    layOutPair([send(0, { src: "c0" }), send(1, { dest: "c0" })]).colours.size,
    0,
  );
});

Deno.test("layout: each copy of a message has an arrow", () => {
  const { arrows } = layOutPair([send(0), receive(0), lose(0), send(1)]);
  assertEquals(arrows.map(({ end, fromY, toY }) => `${end} ${fromY}-${toY}`), [
    "recv 17-26",
    "lost 17-35",
    "in-flight 48-48",
  ]);
});

Deno.test("layout: rejects a start that is negative or NaN", () => {
  for (const fromMs of [-1, NaN]) {
    assertThrows(() => layOutPair([], { fromMs }), RangeError, "'fromMs'");
  }
});
