import { assertEquals } from "@std/assert";
import { layOutBanners } from "../../../lib/testing/diagram/annotations.ts";
import { FAILED_COLOUR } from "../../../lib/testing/diagram/message_colours.ts";
import {
  heal,
  layOutPair,
  note,
  startFault,
  toRows,
  violation,
} from "./events.ts";

Deno.test("banners: faults and violations inside the time span are announced", () => {
  const events = [
    startFault(0, "pause"),
    heal(0),
    heal(9),
    violation("wrong"),
    violation("late", 1),
  ];
  assertEquals(layOutPair(events, { toMs: 0 }).banners, [
    { y: 20, text: "0 ms: pause: node n0", colour: "#7a4b00" },
    { y: 36, text: "0 ms: pause ends", colour: "#5f6368" },
    { y: 76, text: "0 ms: set: wrong", colour: FAILED_COLOUR },
  ]);
});

Deno.test("banners: the end of a fault mentions another of the same kind and node", () => {
  const rows = toRows(
    startFault(0, "pause"),
    startFault(1, "pause"),
    startFault(2, "crash"),
    startFault(3, "pause", "n1"),
    heal(0),
    heal(1),
  );
  assertEquals(layOutBanners(rows).slice(-2).map(({ text }) => text), [
    "0 ms: pause ends, another goes on",
    "0 ms: pause ends",
  ]);
});

Deno.test("notes: the last texts before the time span are repeated at its top", () => {
  const events = [
    note(1, { n0: "a", n1: "b" }),
    note(1, { n0: "c" }),
    note(2, { n1: "d" }),
    note(2, { n9: "e" }),
    note(3, { n0: "f" }),
  ];
  assertEquals(layOutPair(events, { fromMs: 2, toMs: 2 }).notes, [
    { y: 32, texts: new Map([[310, "d"]]) },
    { y: 16, texts: new Map([[160, "c"], [310, "b"]]) },
  ]);
});
