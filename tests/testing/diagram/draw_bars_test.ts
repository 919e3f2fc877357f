import { assertEquals, assertStringIncludes } from "@std/assert";
import type { Bar } from "../../../lib/testing/diagram/bars.ts";
import { drawBar } from "../../../lib/testing/diagram/draw_bars.ts";
import { extract } from "./events.ts";

const BAR: Bar = {
  node: "n0",
  kind: "replied",
  tooltip: "text",
  column: 0,
  laneX: 100,
  fromY: 10,
  toY: 30,
};

Deno.test("bars: an RPC lies beside its lane, and an outage on it", () => {
  assertEquals(
    drawBar(BAR, 150),
    '<rect x="105" width="3" fill="#34a853" y="10" height="20"><title>text</title></rect>',
  );
  assertStringIncludes(
    drawBar({ ...BAR, kind: "reaped", toY: 11 }, 150),
    'fill="#d93025" y="10" height="1.5"',
  );
  assertStringIncludes(
    drawBar({ ...BAR, kind: "crash" }, 150),
    'x="95" width="10" fill="#5f6368" opacity="0.6"',
  );
  assertStringIncludes(
    drawBar({ ...BAR, kind: "pause" }, 150),
    'opacity="0.3"',
  );
});

Deno.test("bars: there are as many columns as fit, from one to ten", () => {
  const findX = (laneGap: number) =>
    extract(drawBar({ ...BAR, column: 20 }, laneGap), / x="(\d+)"/g);
  assertEquals([5, 24, 150].flatMap(findX), ["105", "115", "150"]);
});
