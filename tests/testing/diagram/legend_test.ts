import { assertEquals } from "@std/assert";
import { drawLegend } from "../../../lib/testing/diagram/legend.ts";
import type { KnownEvent } from "../../../lib/testing/trace/known_event.ts";
import {
  endRpc,
  extract,
  layOutPair,
  lose,
  send,
  startFault,
  startRpc,
} from "./events.ts";

const draw = (...events: KnownEvent[]) => drawLegend(layOutPair(events)).markup;
const listCaptions = (...events: KnownEvent[]) =>
  extract(draw(...events), /<text x="28">(.*?)</g);
const FAILURE = send(1, { body: { type: "error", code: 13 } });

Deno.test("legend: explains only what the diagram has", () => {
  assertEquals(draw(), '<svg data-legend="" width="450" height="30">\n</svg>');
  assertEquals(listCaptions(send(0)), ["tell"]);
  assertEquals(listCaptions(send(0), FAILURE, lose(0)), [
    "tell",
    "failed, or result unknown",
    "reply",
    "lost",
  ]);
  assertEquals(
    listCaptions(
      startRpc(1),
      startRpc(2),
      startRpc(3),
      endRpc(1),
      endRpc(2, "reaped"),
    ),
    ["request waiting", "request answered", "request timed out"],
  );
  assertEquals(listCaptions(startRpc(1), startFault(0, "crash")), [
    "request cancelled, or lost in a crash",
    "node down or paused",
  ]);
});

Deno.test("legend: each entry has a sample", () => {
  const markup = draw(FAILURE, startRpc(1), startFault(0, "pause"));
  assertEquals(extract(markup, /\)">(.*?)<text/g), [
    '<line x1="0" y1="-4" x2="22" y2="-4" stroke="#d93025" stroke-width="2" marker-end="url(#ad93025)"/>',
    '<line x1="0" y1="-4" x2="22" y2="-4" stroke="#555" stroke-dasharray="4 2"/>',
    '<rect x="9" y="-10" width="3" height="12" fill="#4263eb"/>',
    '<rect x="6" y="-10" width="10" height="12" fill="#5f6368" opacity="0.45"/>',
  ]);
});

Deno.test("legend: an entry that doesn't fit starts a new row, unless it is the first", () => {
  const place = (width: number) =>
    extract(
      drawLegend({ ...layOutPair([FAILURE]), width }).markup,
      /translate\((.*?)\)/g,
    );
  assertEquals(place(310), ["20 22", "235 22"]);
  for (const width of [309, 50]) assertEquals(place(width), ["20 22", "20 40"]);
});
