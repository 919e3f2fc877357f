/** The geometry of the network, and what the canvas paints. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { type Frame, MAX_RINGS } from "../../../playground/frame.ts";
import { layOutRecording } from "../../../playground/replay/layout.ts";
import {
  DARK,
  LIGHT,
  termColours,
  typeColour,
} from "../../../playground/views/colours.ts";
import { Flashes } from "../../../playground/views/flashes.ts";
import {
  along,
  crossesBox,
  distanceBetween,
  distanceFromLine,
  onTheWay,
  overlapOf,
  pairs,
  type Point,
  towards,
} from "../../../playground/views/geometry.ts";
import {
  interpolateLayout,
  type Layout,
  layOut,
} from "../../../playground/views/layout.ts";
import { MAX_LINKED } from "../../../playground/views/links.ts";
import {
  messageAt,
  messagePosition,
} from "../../../playground/views/message_place.ts";
import { nodeLabels } from "../../../playground/views/node_labels.ts";
import { paint, type Picture } from "../../../playground/views/paint.ts";
import { serviceHalfSize } from "../../../playground/views/service_places.ts";
import type { Things } from "../../../playground/views/things.ts";
import { unbroken } from "../../../playground/views/unbroken.ts";
import fc from "../../support/fast_check.ts";
import { replaced } from "../../support/replaced.ts";
import { postToWorker } from "../post_to_worker.ts";
import {
  cutsBetween,
  sampleFlying,
  sampleFrame,
  sampleNode,
  sampleNodes,
} from "../sample_frames.ts";
import { byForm } from "../../support/form.ts";

const ids = (letter: string, count: number, first = 0) =>
  Array.from({ length: count }, (_, i) => `${letter}${i + first}`);
const things = (
  nodes: number,
  clients = 0,
  fields: Partial<Things> = {},
): Things => ({
  nodes: ids("n", nodes),
  clients: ids("c", clients, 1),
  services: [],
  groups: [],
  ...fields,
});

/** Describes a layout in whole pixels. */
function describe({ places, areas, nodeRadius, ringRoom }: Layout): string {
  return [
    `radius ${nodeRadius}+${ringRoom}`,
    ...areas.map(({ x, width }) => `area ${x}+${width}`),
    ...Array.from(places, ([id, { x, y }]) => `${id} ${x},${y}`),
  ].join("; ").replace(/\.\d+/g, "");
}

Deno.test("layout: an only client or service is in the middle, and other clients are beside their nodes", () => {
  assertEquals(
    describe(layOut(600, 460, things(3, 1))),
    "radius 36+30; n0 300,76; n1 465,363; n2 134,363; c1 300,219",
  );
  assertEquals(
    describe(layOut(600, 200, things(5, 1))),
    "radius 19+12; n0 300,41; n1 419,78; n2 373,138; n3 226,138; n4 180,78; c1 300,113",
  );
  assertEquals(
    describe(layOut(600, 460, things(1, 3, { services: ["s"] }))),
    "radius 36+30; n0 300,234; c1 300,149; c2 336,149; c3 372,149; s 300,356",
  );
  assertEquals(
    describe(layOut(330, 260, things(4, 6, { services: ["s"] }))),
    "radius 11+9; n0 165,62; c1 165,21; c5 201,21; n1 270,135; c2 306,115; c6 306,89; n2 165,209; c3 201,188; n3 60,135; c4 23,115; s 90,48",
  );
  assertEquals(
    describe(layOut(500, 300, things(2, 2, { homes: { c2: "n1" } }))),
    "radius 19+12; n0 250,70; n1 250,238; c2 293,213; c1 250,143",
  );
  assertEquals(
    describe(layOut(500, 300, things(1, 4, { services: ["s", "t"] }))),
    "radius 36+30; n0 250,154; c1 250,10; c2 379,139; c3 250,268; c4 121,139; s 171,272; t 328,272",
  );
  assertEquals(
    describe(layOut(500, 169, things(2, 2))),
    "radius 36+30; n0 250,59; n1 407,89",
  );
  assertEquals(
    describe(layOut(400, 400, things(13, 7))),
    "radius 15+12; n0 200,66; c1 200,21; n1 264,82; c2 286,42; n2 314,127; c3 352,101; n3 338,189; c4 382,184; n4 330,256; c5 373,272; n5 292,311; c6 323,345; n6 233,342; c7 244,386; n7 166,342; n8 107,311; n9 69,256; n10 61,189; n11 85,127; n12 135,82",
  );
});

Deno.test("layout: groups are side by side if they fit, and no node lies between two others", () => {
  const groups = [["n0", "n1"], ["n2", "n3", "n4"]];
  assertEquals(
    describe(layOut(600, 460, things(5, 1, { groups }))),
    "radius 36+30; area 0+181; area 201+398; n0 90,111; n1 90,298; n2 400,76; n3 526,363; n4 275,363; c1 191,21",
  );
  assertEquals(
    describe(
      layOut(
        800,
        260,
        things(4, 0, { groups: [["n0", "n1"], ["n2", "n3"]], services: ["s"] }),
      ),
    ),
    "radius 34+27; area 0+390; area 410+390; n0 195,71; n1 327,168; n2 605,71; n3 737,168; s 400,21",
  );
  assertEquals(
    describe(
      layOut(360, 300, things(3, 3, { groups: [["n0"], ["n1"], ["n2"]] })),
    ),
    "radius 29+23; area 0+106; area 126+106; area 253+106; n0 53,154; c1 53,83; n1 180,154; c2 180,83; n2 306,154; c3 306,83",
  );
  assertEquals(
    describe(
      layOut(600, 300, things(3, 0, { groups: [["n0"], ["n1", "n2"]] })),
    ),
    "radius 36+30; area 0+148; area 168+431; n0 74,140; n1 384,76; n2 511,203",
  );
  assertEquals(layOut(100, 100, things(5, 0, { groups })).areas, []);
  assertEquals(
    describe(
      interpolateLayout(
        layOut(100, 100, things(1)),
        layOut(300, 300, things(2)),
        0.25,
      ),
    ),
    "radius 29+23; n0 75,47; n1 239,210",
  );
});

Deno.test("layout: everything lies inside the picture", async () => {
  const pictures = fc.record({
    width: fc.integer({ min: 200, max: 1000 }),
    height: fc.constantFrom(120, 170, 200, 260, 460),
    nodes: fc.constantFrom(1, 2, 3, 4, 5, 7, 13, 25),
    clientsPerNode: fc.nat(4),
    services: fc.nat(3),
    cutOff: fc.nat(2),
  });
  const isInside = fc.property(pictures, (picture) => {
    const { width, height, nodes, clientsPerNode, services, cutOff } = picture;
    const all = ids("n", nodes);
    const groups = [all.slice(0, cutOff), all.slice(cutOff)]
      .filter((group) => group.length > 0);
    const { places } = layOut(
      width,
      height,
      things(nodes, nodes * clientsPerNode, {
        services: ids("s", services),
        groups,
      }),
    );
    return places.values().every(({ x, y }) =>
      x > 0 && x < width && y > 0 && y < height
    );
  });
  await fc.assert(isInside, { seed: 1, numRuns: byForm(60, 400) });
});

Deno.test("layout: the clients above a node form a row up to the very edge, and then a column", () => {
  const isInRow = (width: number) => {
    const { places } = layOut(width, 460, things(1, 3));
    return places.get("c3")!.y === places.get("c1")!.y;
  };
  assertEquals([180, 179].map(isInRow), [true, false]);
});

Deno.test("layout: a client that has no room above the others goes beside them", () => {
  const groups = [["n0", "n1"], ["n2"]];
  const { places } = layOut(200, 260, things(3, 9, { groups }));
  const clients = ["c1", "c4", "c7"].map((id) => places.get(id)!);
  assertEquals(clients.map(({ y }) => y), [21, 21, 47]);
  assert(pairs(clients).every(([a, b]) => distanceBetween(a, b) >= 26));
});

Deno.test("layout: services cover neither a node that is alone nor each other", () => {
  const alone = [things(1), things(3, 0, { groups: [["n0"], ["n1", "n2"]] })];
  for (const [width, height] of [[200, 120], [360, 260], [900, 460]] as const) {
    for (const cluster of alone) {
      for (const services of [ids("s", 1), ids("s", 2), ids("s", 3)]) {
        const { places, nodeRadius } = layOut(width, height, {
          ...cluster,
          services,
        });
        const shown = ["n0", ...services].map((id) => places.get(id)!);
        const gaps = pairs(shown).map(([a, b]) => distanceBetween(a, b));
        assert(
          Math.min(...gaps) > nodeRadius,
          `${width} px: ${[...places.keys()]}`,
        );
      }
    }
  }
});

/** The sizes of the picture on phones, tablets and laptops, with and without a lesson. */
const COMMON_SIZES = [
  [302, 200],
  [342, 160],
  [372, 180],
  [372, 240],
  [372, 275],
  [400, 220],
  [550, 640],
  [750, 340],
  [850, 560],
  [1400, 850],
] as const;

/** Whether a point is inside the box of a service. */
function isInService({ x, y }: Point, id: string, layout: Layout): boolean {
  const [centre, half] = [layout.places.get(id)!, serviceHalfSize(layout)];
  return Math.abs(x - centre.x) < half.x && Math.abs(y - centre.y) < half.y;
}

Deno.test("layout: no box of a service lies on a link between nodes", async () => {
  const pictures = fc.record({
    size: fc.constantFrom(...COMMON_SIZES),
    nodes: fc.integer({ min: 2, max: MAX_LINKED }),
    hasClients: fc.boolean(),
    services: fc.integer({ min: 1, max: 3 }),
    cutOff: fc.nat(2),
  });
  await fc.assert(
    fc.property(pictures, ({ size: [width, height], nodes, ...picture }) => {
      const all = ids("n", nodes);
      const groups = [all.slice(0, picture.cutOff), all.slice(picture.cutOff)]
        .filter((group) => group.length > 0);
      const services = ids("s", picture.services);
      const clients = picture.hasClients ? nodes : 0;
      const layout = layOut(
        width,
        height,
        things(nodes, clients, { services, groups }),
      );
      const linked = layout.areas.length > 0 ? groups : [all];
      for (const [a, b] of linked.flatMap((group) => pairs(group))) {
        for (let part = 0; part <= 1; part += 0.01) {
          const point = along(
            layout.places.get(a)!,
            layout.places.get(b)!,
            part,
          );
          const covering = services.filter((id) =>
            isInService(point, id, layout)
          );
          assertEquals(covering, [], `${a} – ${b}`);
        }
      }
    }),
    { numRuns: byForm(40, 300) },
  );
});

Deno.test("layout: the box of a service is inside the picture, and covers no node, label or client of a small cluster", () => {
  for (const [width, height] of COMMON_SIZES) {
    for (
      const [nodes, clients] of [
        [1, 0],
        [2, 2],
        [3, 0],
        [3, 3],
        [4, 0],
        [5, 0],
      ] as const
    ) {
      const layout = layOut(
        width,
        height,
        things(nodes, clients, { services: ["s"] }),
      );
      const { places, nodeRadius, ringRoom } = layout;
      const labels = ids("n", nodes).map((id) => places.get(id)!)
        .map(({ x, y }) => ({ x, y: y + nodeRadius + ringRoom + 12 }));
      const others = [...places].filter(([id]) => id !== "s").map(([, place]) =>
        place
      );
      const corners = [
        { x: -1, y: places.get("s")!.y },
        { x: places.get("s")!.x, y: height + 1 },
      ];
      const covered = [...others, ...labels, ...corners].filter((point) =>
        isInService(point, "s", layout)
      );
      assertEquals(covered, [], `${width} × ${height}, ${nodes} nodes`);
    }
  }
});

Deno.test("layout: a service is in the middle of a cluster that is too large to show links", () => {
  const isInMiddle = (nodes: number) =>
    layOut(600, 460, things(nodes, 0, { services: ["s"] })).places.get("s")!
      .x === 300;
  assertEquals([MAX_LINKED - 1, MAX_LINKED + 1].map(isInMiddle), [false, true]);
});

Deno.test("geometry: boxes overlap by an area, and lines cross them", () => {
  const box = { centre: { x: 0, y: 0 }, half: { x: 10, y: 5 } };
  const small = (x: number, y: number) => ({
    centre: { x, y },
    half: { x: 2, y: 1 },
  });
  assertEquals(
    [small(1, 1), small(-11, 5), small(13, 0), small(0, -7)].map((other) =>
      overlapOf(box, other)
    ),
    [8, 1, 0, 0],
  );
  const crosses = (x: number, y: number, toX: number, toY: number) =>
    crossesBox({ x, y }, { x: toX, y: toY }, box);
  assertEquals(
    [crosses(-20, 4, 20, 4), crosses(0, 14, 14, 0), crosses(9, 0, 30, 0)],
    [true, true, true],
  );
  assertEquals(
    [crosses(0, 16, 16, 0), crosses(11, 0, 30, 0), crosses(0, -6, 0, -30)],
    [false, false, false],
  );
});

Deno.test("layout of a recording: services are in a row, and crowded clients are left out", () => {
  assertEquals(
    describe(
      layOutRecording(600, 400, things(2, 2, { services: ["s", "t", "u"] })),
    ),
    "radius 36+30; n0 300,105; c1 300,21; n1 382,273; c2 455,230; s 180,385; t 300,385; u 420,385",
  );
  const crowded = layOutRecording(300, 260, things(16, 16));
  assertEquals(
    [crowded.places.has("c1"), crowded.nodeRadius, crowded.height],
    [true, 13, 260],
  );
  assertEquals(
    Math.round(layOutRecording(220, 220, things(25)).nodeRadius * 10),
    90,
  );
});

Deno.test("layout of a recording: clients give way if they would touch each other, or hide a partition", () => {
  const showsClients = (width: number, height: number, shown: Things) =>
    layOutRecording(width, height, shown).places.has("c1");
  const groups = [["n0", "n1"], ["n2", "n3", "n4"]];
  assertEquals(
    [
      showsClients(600, 400, things(5, 5)),
      showsClients(600, 400, things(5, 6)),
      showsClients(600, 400, things(5, 5, { groups })),
      showsClients(200, 400, things(5, 5, { groups })),
    ],
    [true, false, true, false],
  );
  assertEquals(
    layOutRecording(200, 400, things(5, 5, { groups })).areas.length,
    2,
  );
});

Deno.test("geometry: ways, loops and distances", () => {
  const [a, b] = [{ x: 10, y: 10 }, { x: 40, y: 50 }];
  assertEquals(
    [towards(a, b, 5), towards(a, b, 99), towards(a, a, 5)],
    [{ x: 13, y: 14 }, { x: 25, y: 30 }, a],
  );
  assertEquals(
    [onTheWay(a, b, 0.5), onTheWay(a, a, 0.25).x, onTheWay(a, a, 0.5).y],
    [{ x: 21, y: 33 }, 36, -42],
  );
  const points = [{ x: 21, y: 33 }, { x: 10, y: 0 }, { x: 47, y: 50 }];
  assertEquals(
    [
      ...points.map((point) => distanceFromLine(point, a, b)),
      distanceFromLine(b, a, a),
    ],
    [5, 10, 7, 50],
  );
});

/** Two nodes on a horizontal line, and a third below them. */
const LAYOUT: Layout = {
  width: 400,
  height: 200,
  nodeRadius: 20,
  ringRoom: 18,
  areas: [],
  places: new Map(
    Object.entries({
      n0: { x: 100, y: 50 },
      n1: { x: 300, y: 50 },
      n2: { x: 100, y: 150 },
      c1: { x: 100, y: 250 },
    }),
  ),
};
const APART = {
  ...LAYOUT,
  areas: [{ x: 0, width: 140 }, { x: 160, width: 240 }],
};
const HELLO = sampleFlying(1, "hello", "n0", "n1");

Deno.test("messages: move from edge to edge, continue after a delay, and stop at a border", () => {
  const x = (fields: object, atMs: number, layout = LAYOUT) =>
    messagePosition({ ...HELLO, ...fields }, atMs, layout)?.x;
  assertEquals(
    [
      x({}, -1),
      x({}, 5),
      x({}, 11),
      x({ arrivesMs: 0 }, 0),
      x({ dest: "n9" }, 0),
    ],
    [125.5, 200, 274.5, 274.5, undefined],
  );
  assertEquals(
    [
      x({ delayed: { atMs: 6, part: 0.5 } }, 8),
      x({ isCut: true }, 10, APART),
      x({ isCut: true }, 10),
    ],
    [237.25, 150, 274.5],
  );
  const shown = {
    frame: sampleFrame({ flying: [HELLO] }),
    shownMs: 5,
    layout: LAYOUT,
  };
  const hits = (x: number, agoMs?: number) =>
    messageAt({ x, y: 55 }, 10, shown, agoMs) === HELLO;
  assertEquals(
    [hits(209), hits(210), hits(130), hits(130, 5), hits(163, 5)],
    [true, false, false, true, true],
  );
});

Deno.test("colours: terms take turns, replies share their request's, and dark ones are lighter", () => {
  assertEquals(
    [0, 1, 2, 8].map((term) => termColours(term, LIGHT).strong),
    ["#2f55d4", "#2f55d4", "#0b7a5e", "#2f55d4"],
  );
  const colour = (type: string, palette = LIGHT) =>
    typeColour(type, ["a", "b"], palette);
  assertEquals(
    [
      colour("a"),
      colour("b"),
      colour("b_ok"),
      colour("new"),
      colour("b", DARK),
    ],
    ["#1f6fb4", "#b8860b", "#b8860b", "#1f6fb4", "#d2b263"],
  );
});

/** Returns the contrast of two colours of the form `#rrggbb`, as WCAG defines it. */
function contrast(a: string, b: string): number {
  const luminance = (colour: string) =>
    [0.2126, 0.7152, 0.0722].reduce((sum, weight, index) => {
      const channel = parseInt(colour.slice(1 + 2 * index, 3 + 2 * index), 16) /
        255;
      return sum + weight * ((channel + 0.055) / 1.055) ** 2.4;
    }, 0.05);
  const ratio = luminance(a) / luminance(b);
  return Math.max(ratio, 1 / ratio);
}

Deno.test("colours: in both themes, text is readable on its background, and marks stand out", () => {
  for (const palette of [LIGHT, DARK]) {
    const {
      ink,
      soft,
      error,
      background,
      line,
      disc,
      rpcOutcome,
      waiting,
      timer,
      mark,
    } = palette;
    const terms = Array.from(
      { length: 7 },
      (_, index) => termColours(index + 1, palette),
    );
    const strong = terms.map(({ strong }) => strong);
    assertEquals(new Set(strong).size, 7);
    for (const text of [ink, soft, error, ...strong]) {
      assert(contrast(text, background) >= 4.5, text);
    }
    for (
      const background of [
        ...Object.values(disc),
        ...terms.map(({ pale }) => pale),
      ]
    ) {
      assert(contrast(ink, background) >= 4.5, background);
    }
    for (const ring of [waiting, timer, mark, ...Object.values(rpcOutcome)]) {
      assert(contrast(ring, background) >= 2.5, ring);
    }
    assert(contrast(line, background) > 1.3, line);
  }
});

Deno.test("labels: they share a line, or are left out, only where room is short", () => {
  const ROOMY = { ...LAYOUT, ringRoom: 40 };
  const labels = (fields: object, layout: Layout, x = 200, group?: string) =>
    nodeLabels(sampleNode("n0", fields), {
      layout,
      place: { x, y: 0 },
      group,
      isWrong: true,
    })
      .map(({ text, kind }) => `${text} (${kind})`).join(", ");
  const trial = { role: "pre-candidate", term: 1 };
  const crowded = (size: number) => ({
    ...ROOMY,
    places: new Map(ids("n", size).map((id) => [id, { x: 0, y: 0 }])),
  });
  assertEquals([
    labels(trial, ROOMY, 81),
    labels(trial, ROOMY, 80),
    labels(trial, ROOMY, 320),
    labels(trial, LAYOUT),
    labels(trial, { ...LAYOUT, width: 399 }),
    labels({ term: 1 }, { ...ROOMY, width: 399 }),
    labels({ shown: "x" }, crowded(19)),
    labels({ shown: "x" }, crowded(20)),
    labels({ state: "paused", rate: 2 }, ROOMY, 200, "A"),
    labels({ state: "paused" }, ROOMY, 200, "A"),
  ], [
    "pre-candidate · term 1 (term)",
    "pre-candidate (term), term 1 (term)",
    "pre-candidate (term), term 1 (term)",
    "term 1 (term)",
    "",
    "term 1 (term)",
    "x (bad)",
    "",
    "paused (plain), clock × 2 (plain), group A (group)",
    "paused (plain), group A (group)",
  ]);
});

Deno.test("texts: a line breaks neither before a unit of time, nor inside the name of a store", () => {
  assertEquals(
    unbroken("4 ms, 2 s, 3 sends, the ms of lin-kv"),
    "4\u00a0ms, 2\u00a0s, 3 sends, the ms of lin-\u2060kv",
  );
});

Deno.test("flashes: fade while the run plays, stay at a pause, and skip a jump", () => {
  let isPlaying = true;
  const flashes = new Flashes(() => isPlaying);
  const lost = (atMs: number, isDropped = false) => ({
    m: 1,
    src: "n0",
    dest: "n1",
    atMs,
    part: 1,
    isDropped,
  });
  const ended = (node: string, how: "reaped" | "replied", atMs: number) => ({
    node,
    id: 1,
    how,
    atMs,
  });
  const at = (
    now: number,
  ) => [
    flashes.fade(now),
    flashes.ended(now).map(({ left }) => left),
    flashes.lost(now, LAYOUT, []).map(({ left }) => left),
  ];
  flashes.add(
    sampleFrame({
      nowMs: 2000,
      lost: [lost(5), lost(5, true)],
      callbacksEnded: [ended("n0", "reaped", 2000)],
    }),
    0,
  );
  assertEquals(
    [
      flashes.lost(0, APART, [["n0"], ["n1"]])[0]!.at.x,
      flashes.lost(0, APART, [["n0"]])[0]!.at.x,
    ],
    [150, 260],
  );
  assertEquals(
    [at(450)[1], at(2950), at(3400)],
    [[0.5], [true, [], [0.5]], [false, [], []]],
  );
  isPlaying = false;
  const callbacksEnded = [
    ended("n0", "reaped", 2701),
    ended("n1", "reaped", 2700),
    ended("n2", "replied", 3000),
  ];
  flashes.add(
    sampleFrame({
      nowMs: 3000,
      lost: [lost(3000), lost(2999)],
      callbacksEnded,
    }),
    0,
  );
  assertEquals(
    [at(450), at(900)],
    [[true, [1, 0.5, 0.5], [1, 0.5]], [false, [1], [1]]],
  );
  flashes.add(
    sampleFrame({
      nowMs: 4001,
      lost: [lost(4000), lost(4001)],
      callbacksEnded: [ended("n1", "reaped", 4001)],
    }),
    900,
  );
  assertEquals(at(900), [false, [], [1]]);
});

/** A canvas that describes each shape as a line. */
class RecordingCanvas {
  readonly shapes: string[] = [];
  readonly canvas = this;
  strokeStyle = "";
  fillStyle = "";
  lineWidth = 0;
  globalAlpha = 1;
  #dashes: number[] = [];
  #path: string[] = [];

  constructor(public width = 0, public height = 0) {}

  getContext = () => this;
  transferToImageBitmap = () => this;
  setTransform() {}
  clearRect() {}
  scale() {}
  setLineDash = (dashes: number[]) => this.#dashes = dashes;
  beginPath = () => this.#path = [];
  moveTo = (x: number, y: number) => this.#path.push(`${x},${y}`);
  lineTo = (x: number, y: number) => this.#path.push(`to ${x},${y}`);
  rect = (...numbers: number[]) => this.#path.push(`rect ${numbers}`);
  arc(x: number, y: number, radius: number, from: number, to: number) {
    const turns = (to - from) / (2 * Math.PI);
    this.#path.push(
      turns === 1
        ? `circle ${x},${y} r${radius}`
        : `arc r${radius} from ${from} by ${turns}`,
    );
  }
  stroke = () =>
    this.#add(
      `${this.strokeStyle} ${this.lineWidth}px ${this.#dashes}`,
      this.#path,
    );
  fill = () => this.#add(`fill ${this.fillStyle}`, this.#path);
  drawImage = (image: RecordingCanvas, ...box: number[]) =>
    this.#add(`image ${box}`, image.shapes);

  #add(style: string, parts: string[]) {
    if (parts.length === 0) return;
    const opacity = this.globalAlpha === 1
      ? ""
      : ` opacity ${this.globalAlpha}`;
    this.shapes.push(
      `${style.trim()}${opacity}: ${parts.join(" ")}`.replace(
        /(\.\d\d)\d+/g,
        "$1",
      ),
    );
  }
}

/** A palette whose colours are their own names. */
const NAMED = {
  ...LIGHT,
  ...Object.fromEntries(
    ["soft", "line", "error", "background", "waiting", "timer", "mark"].map((
      name,
    ) => [name, name]),
  ),
};

function shapes(
  frame: Partial<Frame>,
  fields: Partial<Picture> = {},
): string[] {
  using _canvas = replaced<object>(globalThis, {
    OffscreenCanvas: RecordingCanvas,
  });
  const ctx = new RecordingCanvas();
  paint(ctx as never, {
    frame: sampleFrame(frame),
    shownMs: 5,
    layout: LAYOUT,
    scale: 2,
    palette: NAMED,
    types: ["a", "hello"],
    marked: undefined,
    link: undefined,
    flashes: [],
    lost: [],
    ...fields,
  });
  assertEquals([ctx.width, ctx.height, ctx.globalAlpha], [800, 400, 1]);
  return ctx.shapes;
}

Deno.test("paint: links are solid, cut in one direction, or broken", () => {
  const lines = (frame: Partial<Frame>, fields = {}) =>
    shapes({ nodes: sampleNodes({}, {}, {}), ...frame }, fields).filter((
      shape,
    ) => shape.includes(" to "));
  const cuts = [
    ...cutsBetween("n1", "n2"),
    { src: "n0", dest: "n1" },
    { src: "n2", dest: "n0" },
  ];
  assertEquals(lines({ cuts }, { link: { src: "n0", dest: "n2" } }), [
    "mark 4px: 100,50 to 100,150",
    "line 1.25px: 100,50 to 300,50 100,50 to 100,150",
    "error 1.25px 2,6: 300,50 to 100,150",
    "error 3px: 244,58 to 244,42 92,78 to 108,78 196.42,92.84 to 203.57,107.15",
  ]);
  const flying = [HELLO, { ...HELLO, src: "c1" }, { ...HELLO, dest: "c1" }];
  assertEquals(
    lines(
      { cuts: cutsBetween("n1", "n0", "n2"), clients: ["c1"], flying },
      { layout: APART, lost: [{ at: { x: 10, y: 20 }, left: 0.5 }] },
    ),
    [
      "soft 2px 4,8: 150,8 to 150,192",
      "line 1.25px 2,5: 100,250 to 300,50 100,50 to 100,250",
      "line 1.25px: 100,50 to 100,150",
      "error 3px opacity 0.75: 4,14 to 16,26 16,14 to 4,26",
    ],
  );
});

Deno.test("paint: a node's disc shows its state, and its rings the time that is left", () => {
  const node = (fields: object, picture = {}) =>
    shapes({ nodes: sampleNodes(fields) }, picture);
  const timers = [
    { sinceMs: 0, untilMs: 20 },
    { sinceMs: 5, untilMs: 5, isRequest: true },
  ];
  const flashes = [{ ended: { node: "n0", how: "reaped" }, left: 0.4 }];
  assertEquals(node({ role: "leader", term: 2, timers }, { flashes }), [
    "fill background: circle 100,50 r46",
    "fill #0b7a5e: circle 100,50 r20",
    "#0b7a5e 3px: circle 100,50 r20",
    "#0b7a5e 2px: circle 100,50 r25",
    "line 4.55px: circle 100,50 r31.25",
    "timer 4.55px: arc r31.25 from -1.57 by 0.75",
    "line 4.55px: circle 100,50 r37.75",
    "waiting 4.55px: arc r37.75 from -1.57 by 0",
  ]);
  assertEquals(
    node(
      {
        pending: 2,
        waiting: [{ sinceMs: 0, untilMs: 10 }, { sinceMs: 0, untilMs: 4 }],
      },
      { flashes },
    ),
    [
      "fill background: circle 100,50 r32",
      "fill #edf0f6: circle 100,50 r20",
      "soft 1.5px: circle 100,50 r20",
      "waiting 2.97px: 100,24.75 arc r25.25 from -1.57 by 0.5 100,20.25 arc r29.75 from -1.57 by 0",
      "#d93025 3px opacity 0.60: circle 100,50 r22.5",
    ],
  );
  const discs = [
    { role: "candidate" },
    { term: 2, state: "slow" },
    { role: "leader", state: "down" },
    { term: 1, state: "joining" },
  ].map((fields) =>
    node(fields).slice(1).join("; ").replaceAll(": circle 100,50 r20", "")
  );
  assertEquals(discs, [
    "fill #dbe4ff; #2f55d4 1.5px 4,4",
    "fill #fff0cc; #0b7a5e 1.5px",
    "fill #ffffff; error 1.5px 4,4",
    "fill #f7f8fa; soft 1.5px 4,4",
  ]);
});

Deno.test("paint: callbacks without a ring form a pile behind the nodes, which visibly grows", () => {
  const pile = (fields: object) =>
    /^fill waiting opacity 0.25: .*circle 100,50 r([\d.]+)$/
      .exec(shapes({ nodes: sampleNodes(fields) })[0]!)?.[1];
  assertEquals(pile({ pending: MAX_RINGS }), undefined);
  assertEquals(pile({ pending: 199, timers: [] }), undefined);
  const room = LAYOUT.nodeRadius + LAYOUT.ringRoom;
  let before = room;
  for (const pending of [40, 199, 1000, 5000]) {
    const radius = Number(pile({ pending }));
    assert(radius > before + room / 2, `${pending}: ${radius} px`);
    before = radius;
  }
  assert(before < 4 * room, "thousands must fit into the picture");
});

Deno.test("paint: a message's dot shows its type or term, and passes behind other nodes", () => {
  const dots = (fields: object, nodes: object[] = [], picture = {}) =>
    shapes({
      flying: [{ ...HELLO, ...fields }],
      nodes: sampleNodes(...nodes),
      clients: ["c1"],
    }, picture).filter((shape) => /^(image|mark)/.test(shape)).join("; ");
  assertEquals(
    dots({}, [], { marked: 1 }),
    "image 192.5,47.5,15,15: fill #b8860b: circle 7.5,7.5 r5.5; mark 2.5px: circle 200,55 r10.5",
  );
  assertEquals(
    dots({ isReply: true, dest: "c1" }),
    "image 87.5,147,15,15: fill background: rect 3,3,9,9 soft 2px: rect 3,3,9,9",
  );
  assertEquals(
    dots({ isCut: true, error: "failed" }),
    "image 192.5,47.5,15,15 opacity 0.3: fill error: circle 7.5,7.5 r5.5",
  );
  const colour = (fields: object, nodes: object[]) =>
    /fill (\S+):/.exec(dots(fields, nodes))![1];
  assertEquals(
    [
      colour({}, [{ term: 2 }]),
      colour({ term: 1 }, [{ term: 2 }]),
      colour({}, [{}, { term: 2 }]),
      // If no node shows a term, the legend lists types.
      colour({ term: 1 }, []),
    ],
    ["#0b7a5e", "#2f55d4", "soft", "#b8860b"],
  );
  const rings = (m: number) => {
    const blamed = [{ ...HELLO, m, label: "lost", seenMs: 0 }];
    const recorded = { hasLog: false, hasPeers: true, senders: {}, blamed };
    return shapes({ flying: [HELLO], recorded })
      .filter((shape) => shape.startsWith("error"));
  };
  assertEquals(
    [rings(1), rings(2)],
    [["error 2.5px: circle 200,55 r14.5"], []],
  );
  const isLast = (dest: string, shownMs: number) =>
    shapes(
      { flying: [{ ...HELLO, dest }], nodes: sampleNodes({}, {}, {}) },
      { shownMs },
    ).at(-1)!.startsWith("image");
  assertEquals([isLast("c1", 5), isLast("c1", 1)], [false, true]);
  assert(isLast("n2", 10));
});

Deno.test("painter: it needs a canvas first, keeps the parts of a picture that haven't changed, and confirms each picture", async () => {
  const replies: unknown[] = [];
  using _scope = replaced<object>(globalThis, {
    postMessage: (reply: unknown) => replies.push(reply),
    onmessage: null,
  });
  await import("../../../playground/painter.ts");
  assertThrows(() => postToWorker({}), Error, "no 2D context");
  const canvas = new RecordingCanvas();
  postToWorker({ canvas });
  postToWorker({
    frame: sampleFrame(),
    layout: LAYOUT,
    scale: 2,
    palette: LIGHT,
    flashes: [],
    lost: [],
  });
  postToWorker({ scale: 1 });
  assertEquals([canvas.width, replies], [400, ["painted", "painted"]]);
});
