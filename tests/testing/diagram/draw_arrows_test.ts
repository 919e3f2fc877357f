import { assertEquals, assertStringIncludes } from "@std/assert";
import {
  CROSS,
  defineArrowheads,
  drawArrows,
} from "../../../lib/testing/diagram/draw_arrows.ts";
import type { Arrow } from "../../../lib/testing/diagram/layout.ts";
import { title } from "../../../lib/testing/diagram/svg.ts";
import { extract, layOutPair, send } from "./events.ts";

const ARROW: Arrow = {
  event: send(3),
  label: "tell",
  colour: "#123",
  isReply: false,
  fromX: 100,
  toX: 300,
  fromY: 10,
  toY: 110,
  end: "recv",
};
const LEFTWARDS = { fromX: 300, toX: 100 };
const FLAT = { toY: 10 };

function draw(...changes: Partial<Arrow>[]): string {
  return drawArrows(
    changes.map((change) => ({ ...ARROW, ...change })),
    layOutPair(),
  ).join("");
}

const placeLabels = (...changes: Partial<Arrow>[]) =>
  extract(draw(...changes), /<text x="(.*?)"/g).map(Number);

Deno.test("arrows: a message has a tooltip, a line with a head, and a label", () => {
  assertEquals(
    draw({}),
    '<g data-m="3">' + title('0 ms: message 3 n0 to n1\n{"type":"tell"}') +
      '<line x1="100" y1="10" x2="300" y2="110" stroke="#123" stroke-width="1.3" fill="none" marker-end="url(#a123)"/>' +
      '<text x="158" y="37" font-size="11" fill="#123" paint-order="stroke" stroke="#fff" stroke-width="2.5">tell</text></g>',
  );
  assertStringIncludes(draw({ isReply: true }), 'stroke-dasharray="5 2"');
});

Deno.test("arrows: each colour has a head, and a dense diagram has smaller arrows", () => {
  const layout = { ...layOutPair(), arrows: [ARROW, ARROW] };
  assertEquals(
    defineArrowheads(layout),
    '<defs>\n<marker id="a123" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto-start-reverse"><path d="M0 0L8 4L0 8z" fill="#123"/></marker>\n</defs>',
  );
  const dense = { ...layout, isDense: true };
  assertStringIncludes(defineArrowheads(dense), 'markerWidth="5"');
  assertStringIncludes(drawArrows([ARROW], dense).join(), 'stroke-width="1"');
});

Deno.test("arrows: a message to the sender itself is a loop", () => {
  assertStringIncludes(
    draw({ toX: 100, end: "in-flight" }),
    '<path d="M100 10C74 10 74 110 100 110" stroke="#123" stroke-width="1.3" fill="none" data-m="3"><title>0 ms: message 3 n0 to n1, on its way\n',
  );
});

Deno.test("arrows: one that didn't arrive ends early, unless its receiver was absent", () => {
  assertStringIncludes(draw({ end: "in-flight" }), 'x2="190" y2="18"');
  assertStringIncludes(
    draw({ end: "lost" }),
    `<g transform="translate(286 103)">${CROSS}</g>`,
  );
  assertStringIncludes(draw({ end: "lost", toX: 120 }), 'x2="110"');
  for (const lossReason of ["down", "starting", "nobody"]) {
    assertStringIncludes(draw({ end: "lost", lossReason }), 'x2="300"');
  }
});

Deno.test("labels: one on a leftward arrow ends near its sender, inside the picture", () => {
  assertStringIncludes(
    draw(LEFTWARDS),
    'x="290" y="13" font-size="11" fill="#123" text-anchor="end"',
  );
  assertEquals(placeLabels({ ...LEFTWARDS, label: "x".repeat(50) }), [345]);
});

Deno.test("labels: one that would overlap moves along its arrow while there is room", () => {
  const shifted = { ...FLAT, fromX: 101 };
  assertEquals(placeLabels(FLAT, shifted), [158, 186.3]);
  assertEquals(placeLabels(FLAT, { ...shifted, toX: 220 }), [158, 172.6]);
  assertEquals(placeLabels(FLAT, { ...FLAT, fromX: 200, toX: 0 }), [
    158,
    149.1,
  ]);
  assertEquals(placeLabels(FLAT, { fromY: 21, toY: 21 }), [158, 158]);
});

Deno.test("arrows: an empty label stays where another label covers it", () => {
  const covering = { ...FLAT, fromX: 95 };
  assertEquals(placeLabels(covering, { ...FLAT, label: "" }), [153, 158]);
});
