import { assertEquals, assertStringIncludes } from "@std/assert";
import type { Layout } from "../../../lib/testing/diagram/layout.ts";
import { drawPages } from "../../../lib/testing/diagram/pages.ts";
import { extract, layOutPair, send, startRpc } from "./events.ts";

/** The height of the layout that fits on a page with a legend of one row. */
const ROOM = 32_701;
const HALO = 'paint-order="stroke" stroke="#fff" stroke-width';
const ON_LANE = `font-weight="700" fill="#202124" ${HALO}="4"`;

function draw(change: Partial<Layout>): string[] {
  return drawPages({ ...layOutPair([], { lanes: ["n0"] }), ...change });
}

Deno.test("pages: a page has a background, the legend, the names and the lanes", () => {
  const lines = draw({}).join().split("\n").filter((line) =>
    /^<\w+ /.test(line)
  );
  assertEquals(lines, [
    '<svg xmlns="http://www.w3.org/2000/svg" width="300" height="82" viewBox="0 0 300 82" font-family="ui-sans-serif, Helvetica, Arial, sans-serif" font-size="13">',
    '<rect width="300" height="82" fill="#fff"/>',
    '<svg data-legend="" width="300" height="30">',
    `<text data-lane="n0" x="160" y="46" text-anchor="middle" font-size="14" ${ON_LANE}>n0</text>`,
    '<svg y="54" width="300" height="16" viewBox="0 0 300 16">',
    '<line x1="160" y1="0" x2="160" y2="16" stroke="#bdc1c6"/>',
  ]);
});

Deno.test("pages: a layout that is too high continues on a numbered page", () => {
  assertEquals(draw({ height: ROOM }).length, 1);
  const pages = draw({ height: ROOM + 5 }).join();
  assertEquals(extract(pages, /<svg y=.* viewBox="(.*)"/g), [
    `0 0 300 ${ROOM}`,
    `0 ${ROOM} 300 5`,
  ]);
  assertStringIncludes(
    pages,
    '<text x="20" y="12" font-weight="700">page 2 of 2</text>',
  );
});

Deno.test("pages: the names recur every 1200 px, but not near the bottom", () => {
  const findNames = (height: number) =>
    extract(draw({ height }).join(), /data-lane.*? y="(.*?)"/g);
  assertEquals([2600, 2601].map(findNames), [
    ["46", "1200"],
    ["46", "1200", "2400"],
  ]);
});

Deno.test("pages: a note or a banner is on each page that it may touch", () => {
  const notes = [-1, 0, 1].map((offset) => ({
    y: ROOM + offset,
    texts: new Map([[160, `${offset}`]]),
  }));
  const banners = [100, 101].map((offset) => ({
    y: ROOM + offset,
    text: `${offset}`,
    colour: "red",
  }));
  const pages = draw({ height: ROOM + 200, notes, banners });
  assertEquals(pages.map((page) => extract(page, /([-\d]+)<\/tspan/g)), [
    ["100", "-1", "0"],
    ["100", "101", "0", "1"],
  ]);
});

Deno.test("pages: ticks, bars and arrows are only on their own page", () => {
  const pages = drawPages({
    ...layOutPair([send(0), startRpc(1)]),
    height: ROOM + 5,
  });
  assertEquals(
    pages.map((page) => extract(page, /(0\.0 ms|RPC 1|message 0)/g).length),
    [3, 0],
  );
});

Deno.test("pages: a banner's lines stand above its rule, and a note is centred on its lane", () => {
  const word = "x".repeat(34);
  const page = draw({
    height: 99,
    banners: [{ y: 50, text: `${word} end`, colour: "red" }],
    notes: [{ y: 70, texts: new Map([[1, "a"], [2, "b"]]) }],
  }).join();
  assertStringIncludes(
    page,
    '<line x1="8" y1="50" x2="292" y2="50" stroke="red" stroke-opacity="0.35"/>' +
      `<text fill="red" font-weight="600" ${HALO}="3">` +
      `<tspan x="12" y="31">${word}</tspan><tspan x="12" y="47">end</tspan></text>`,
  );
  assertStringIncludes(
    page,
    `<text text-anchor="middle" ${ON_LANE}><tspan x="1" y="68">a</tspan><tspan x="2" y="68">b</tspan></text>`,
  );
});
