import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { diagram, diagrams, Simulation } from "../../../lib/testing/sim/mod.ts";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { byForm } from "../../support/form.ts";

const event = (t: number, e: string, more: Record<string, unknown> = {}) =>
  JSON.stringify({ t, e, ...more });
const send = (t: number, m: number, src: string, dest: string, body: object) =>
  event(t, "send", { m, src, dest, body });

Deno.test("diagram: shows lanes, messages, pending RPCs, faults and violations", () => {
  const svg = diagram([
    event(0, "start", { node: "n1" }),
    event(0, "start", { node: "n2" }),
    send(1, 0, "c1", "n1", { type: "ask", msg_id: 1, text: '<&">\u0000' }),
    event(2, "recv", { m: 0 }),
    send(2, 1, "n1", "n2", { type: "get", msg_id: 0 }),
    event(2, "rpc", { node: "n1", id: 0 }),
    send(2, 2, "n1", "lin-kv", { type: "read", msg_id: 1 }),
    event(2, "rpc", { node: "n1", id: 1 }),
    event(3, "lost", { m: 1, why: "loss" }),
    event(4, "recv", { m: 2 }),
    send(4, 3, "lin-kv", "n1", { type: "read_ok", in_reply_to: 1 }),
    event(5, "recv", { m: 3 }),
    event(5, "end", { node: "n1", id: 1, how: "replied" }),
    event(9, "fault", { fault: 0, kind: "pause", node: "n2" }),
    event(19, "heal", { fault: 0 }),
    send(20, 4, "n1", "n1", { type: "self" }),
    event(21, "recv", { m: 4 }),
    event(22, "recv", { m: 4 }),
    event(30, "end", { node: "n1", id: 0, how: "reaped" }),
    event(31, "violation", { check: "in-order", text: "out of it" }),
  ]);
  for (const lane of ["c1", "n1", "n2", "lin-kv"]) {
    assertStringIncludes(svg, `>${lane}</text>`);
  }
  assertStringIncludes(svg, "n1: RPC 0 waits from 2 ms to 30 ms: reaped");
  assertStringIncludes(svg, "n1: RPC 1 waits from 2 ms to 5 ms: replied");
  assertStringIncludes(svg, "message 1 n1 to n2, lost: loss");
  assertStringIncludes(svg, "9 ms: pause: node n2");
  assertStringIncludes(svg, "19 ms: pause ends");
  assertStringIncludes(svg, "31 ms: in-order: out of it");
  assertEquals(svg.match(/message 4 n1 to n1/g)!.length, 2);
  assert(!/NaN|undefined/.test(svg));
});

Deno.test("diagram: a message to a node that is down ends at its lane, and another lost one before", () => {
  const svg = diagram([
    ...["n0", "n1"].map((node) => event(0, "start", { node })),
    send(1, 0, "n0", "n1", { type: "tell" }),
    event(9, "lost", { m: 0, why: "down" }),
    send(10, 1, "n0", "n1", { type: "tell" }),
    event(19, "lost", { m: 1, why: "partition" }),
  ]);
  const lane = /data-lane="n1" x="(\d+)"/.exec(svg)![1];
  const crosses = Array.from(
    svg.matchAll(/translate\(([\d.]+) [\d.]+\)"><path d="M-3.5/g),
    ([, x]) => x,
  ).slice(-2);
  assertEquals(crosses[0], lane);
  assertEquals(Number(crosses[1]), Number(lane) - 14);
});

Deno.test("diagram: is well-formed SVG", async () => {
  for (
    const [name, operations] of [
      ["callbacks", 20],
      ["lin-kv", byForm(30, 300)],
    ] as const
  ) {
    const trace: string[] = [];
    await new Simulation({
      ...SCENARIOS[name]!,
      seed: 1,
      operations,
      onTrace: (line) => trace.push(line),
    }).run();
    const svg = diagram(trace);
    assert(!/NaN|undefined/.test(svg));
    const tags = svg.match(/<[^>]*>/g)!.filter((tag) => !tag.endsWith("/>"));
    const open: string[] = [];
    for (const tag of tags) {
      const element = /^<\/?(\w+)/.exec(tag)![1]!;
      if (tag.startsWith("</")) assertEquals(open.pop(), element);
      else open.push(element);
    }
    assertEquals(open, []);
  }
  assertStringIncludes(diagram([]), "</svg>");
});

/** Creates a trace with a message from c1 each ms, to n0 and n1 alternately. */
function conversation(count: number): string[] {
  return [
    event(0, "start", { node: "n0" }),
    event(0, "start", { node: "n1" }),
    ...Array.from({ length: count }, (_, i) => [
      send(i, i, "c1", `n${i % 2}`, { type: `ask${i % 7}` }),
      event(i + 0.5, "recv", { m: i }),
    ]).flat(),
  ];
}

const heightOf = (svg: string) => Number(/height="([\d.]+)"/.exec(svg)![1]);
const messagesOf = (svg: string) =>
  Array.from(svg.matchAll(/message (\d+) /g), ([, m]) => Number(m));

Deno.test("diagram: `fromMs`, `toMs` and `lanes` select a part of the trace", () => {
  const whole = diagram(conversation(100));
  assertEquals(messagesOf(whole).length, 100);
  const part = diagram(conversation(100), { fromMs: 20, toMs: 29 });
  const messages = messagesOf(part);
  assert(messages.includes(20) && messages.includes(29), `${messages}`);
  assert(messages.length <= 12, `${messages}`);
  assert(heightOf(part) < heightOf(whole) / 4);
  const some = diagram(conversation(100), { lanes: ["c1", "n1"] });
  assertEquals(messagesOf(some).length, 50);
  assert(!some.includes(">n0</text>"));
});

Deno.test("diagram: `lanes: null` draws all lanes", () => {
  const trace = conversation(10);
  // @ts-expect-error Options from JavaScript or JSON may have `null`.
  assertEquals(diagram(trace, { lanes: null }), diagram(trace));
});

Deno.test("diagrams: splits a long trace into numbered pages of limited height", () => {
  const trace = conversation(8000);
  const pages = diagrams(trace);
  assert(pages.length > 1);
  for (const [i, page] of pages.entries()) {
    assert(heightOf(page) <= 32_767);
    assertStringIncludes(page, `page ${i + 1} of ${pages.length}`);
    assertStringIncludes(page, ">n0</text>");
  }
  assertEquals(new Set(pages.flatMap(messagesOf)).size, 8000);
  assertEquals(diagram(trace), pages[0]);
  assert(!diagram(conversation(10)).includes("page 1"));
});

Deno.test("diagram: names partitioned nodes, colours refusals and failures differently, and wraps text", () => {
  const drops = { n0: ["n1"], n1: ["n0"] };
  const long = `${"word ".repeat(60)}end`;
  const type = "a_type_with_a_name_longer_than_any_other_there_is";
  const svg = diagram([
    ...conversation(2),
    event(3, "fault", { fault: 0, kind: "partition", shape: "halves", drops }),
    send(4, 10, "n0", "c1", { type: "error", code: 22, in_reply_to: 1 }),
    event(5, "recv", { m: 10 }),
    send(6, 11, "n1", "c1", { type: "error", code: 13, in_reply_to: 1 }),
    event(7, "recv", { m: 11 }),
    send(8, 12, "n0", "n1", { type }),
    event(9, "recv", { m: 12 }),
    event(10, "violation", { check: "x", text: long }),
  ]);
  assertStringIncludes(
    svg,
    "halves: n0 hears nothing from n1; n1 hears nothing from n0",
  );
  assertStringIncludes(svg, `>${type}</text>`);
  const colour = (m: number) =>
    new RegExp(`message ${m} [^]*?stroke="(#\\w+)"`).exec(svg)![1];
  assert(colour(10) !== colour(11));
  const width = Number(/width="(\d+)"/.exec(svg)![1]);
  const lines = Array.from(
    svg.matchAll(/<tspan[^>]*>([^<]*)</g),
    ([, text]) => text!,
  );
  assertStringIncludes(lines.join(" "), long);
  for (const line of lines) assert(12 + line.length * 6 < width);
});

Deno.test("diagram: labels of messages sent at the same time don't overlap", () => {
  const others = ["n1", "n2", "n3"];
  const svg = diagram([
    ...["n0", ...others].map((node) => event(0, "start", { node })),
    ...others.map((dest, m) => send(1, m, "n0", dest, { type: "tell" })),
    ...others.map((_, m) => event(40, "recv", { m })),
  ]);
  const labels = Array.from(
    svg.matchAll(/<text x="([\d.]+)" y="([\d.]+)"[^>]*>tell</g),
    ([, x, y]) => ({ x: Number(x), y: Number(y) }),
  );
  assertEquals(labels.length, 3);
  const [width, height] = ["tell".length * 4, 8]; // minimum size
  labels.forEach((a, i) => {
    for (const b of labels.slice(0, i)) {
      const apart = Math.abs(a.x - b.x) >= width ||
        Math.abs(a.y - b.y) >= height;
      assert(apart, JSON.stringify(labels));
    }
  });
});

Deno.test("diagram: rejects a `toMs` before `fromMs` and an unknown lane", () => {
  const trace = [
    event(0, "start", { node: "n0" }),
    send(1, 0, "c1", "n0", { type: "ask", msg_id: 1 }),
  ];
  for (
    const [options, text] of [
      [{ fromMs: 100, toMs: 50 }, "current values are 100 and 50"],
      [
        { lanes: ["n0", "n99"] },
        `'lanes' has "n99", but in the trace are c1, n0`,
      ],
    ] as const
  ) assertThrows(() => diagrams(trace, options), RangeError, text);
});

Deno.test("diagram: `types` keeps colours stable, and `laneGap` sets the distance of lanes", () => {
  const first = [
    event(0, "start", { node: "n1" }),
    send(1, 0, "n1", "n2", { type: "one" }),
    event(2, "recv", { m: 0 }),
  ];
  const last = [
    send(3, 1, "n1", "n2", { type: "two" }),
    event(3, "rpc", { node: "n1", id: 0 }),
  ];
  const colourOf = (svg: string, m: number) =>
    RegExp(`data-m="${m}">.*?stroke="(#\\w+)"`, "s").exec(svg)![1];
  const whole = diagram([...first, ...last]);
  assert(colourOf(whole, 0) !== colourOf(whole, 1));
  assertEquals(
    colourOf(diagram(last, { types: ["one", "two"] }), 1),
    colourOf(whole, 1),
  );
  assert(colourOf(diagram(last), 1) !== colourOf(whole, 1));

  const xOf = (svg: string, lane: string) =>
    Number(RegExp(`data-lane="${lane}" x="([\\d.]+)"`).exec(svg)![1]);
  const near = diagram(first, { laneGap: 60 });
  assertEquals(xOf(near, "n2") - xOf(near, "n1"), 60);
  assertStringIncludes(whole, 'font-size="11"'); // labels
  assert(!near.includes('font-size="11"'));
  assertThrows(() => diagram(first, { laneGap: 0 }), RangeError, "'laneGap'");
  // The bars of many pending RPCs end before the next lane.
  const rpcs = Array.from(
    { length: 20 },
    (_, id) => event(3, "rpc", { node: "n1", id }),
  );
  const bars = diagram([...first, ...rpcs], { laneGap: 44 });
  const right = Math.max(
    ...[...bars.matchAll(/x="(\d+)" width="3" fill/g)].map(([, x]) =>
      Number(x)
    ),
  );
  assert(right + 3 < xOf(bars, "n2") - 5);

  // A pending RPC and one lost in a crash have different colours.
  const crash = event(4, "fault", { fault: 0, kind: "crash", node: "n1" });
  const barOf = (svg: string) =>
    /width="3" fill="(#\w+)" y="[\d.]+" height="[\d.]+"><title>n1: RPC 0/.exec(
      svg,
    )![1];
  assertEquals(barOf(whole), "#4263eb");
  assertEquals(barOf(diagram([...last, crash])), "#9aa0a6");
});

Deno.test("diagram: `describe` sets labels and kinds, and messages across the edges are complete", () => {
  const trace = [
    event(0, "start", { node: "n0" }),
    event(0, "start", { node: "n1" }),
    event(1, "note", { texts: { n0: "candidate", n1: "follower" } }),
    send(1, 0, "n0", "n1", { type: "early" }),
    event(2, "recv", { m: 0 }),
    send(10, 1, "n0", "n1", { type: "ask", term: 2 }),
    event(20, "recv", { m: 1 }),
    event(20, "note", { texts: { n0: "leader", elsewhere: "unseen" } }),
    send(20, 2, "n1", "n0", { type: "answer", term: 3 }),
    event(30, "recv", { m: 2 }),
    send(31, 3, "n0", "n1", { type: "late" }),
    event(32, "lost", { m: 3, why: "loss" }),
  ];
  const svg = diagram(trace, {
    ...{ fromMs: 15, toMs: 25 },
    describe({ type, term }) {
      if (type === "ask") return { kind: "vote", text: `vote in ${term}?` };
      if (type !== "answer") return undefined;
      return { kind: "vote", text: "never", answer: "no" };
    },
  });
  assertEquals(messagesOf(svg), [1, 2]);
  const texts = Array.from(
    svg.matchAll(/<(?:text|tspan)[^>]*>([^<]+)</g),
    ([, text]) => text!,
  ).filter((text) => !text.endsWith(" ms"));
  assertEquals(texts, [
    ...["vote", "refused", "reply", "n0", "n1"],
    ...["vote in 2?", "never", "leader", "candidate", "follower"],
  ]);
  const [, inside] = /<svg y="\d+" width="\d+" height="([\d.]+)"/.exec(svg)!;
  for (
    const [, from, to] of svg.matchAll(
      / y1="([\d.]+)" x2="[\d.]+" y2="([\d.]+)"/g,
    )
  ) {
    assert(Number(from) <= Number(inside) && Number(to) <= Number(inside));
  }
});
