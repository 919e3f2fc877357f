import { assertEquals, assertStringIncludes } from "@std/assert";
import fc from "../../support/fast_check.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

function setUp() {
  const warnings: string[] = [];
  const test = new TestNode(() => {}, {
    log: (level, text) => level === "warn" && warnings.push(text),
  });
  return { test, node: test.node, warnings };
}

Deno.test("a Map in a message gets one warning for each type and field, and is still sent", () => {
  const { test, node, warnings } = setUp();
  const map = new Map([["a", 1]]);
  for (const type of ["gossip", "gossip", "sync"]) {
    node.send("n2", { type, sums: map, n: 1, seen: new Set([1]) });
  }
  assertEquals(warnings, [
    'mistake: the field "sums" of "gossip" holds a Map, which JSON turns into {}: send Object.fromEntries(map)',
    'mistake: the field "seen" of "gossip" holds a Set, which JSON turns into {}: send [...set]',
    'mistake: the field "sums" of "sync" holds a Map, which JSON turns into {}: send Object.fromEntries(map)',
    'mistake: the field "seen" of "sync" holds a Set, which JSON turns into {}: send [...set]',
  ]);
  assertEquals(test.sent()[0]!.body.sums, {});
});

Deno.test("replies, RPCs and stored values get that warning, too", async () => {
  const { test, node, warnings } = setUp();
  const set = new Set([1]);
  node.on("read", () => ({ messages: set.values() }));
  await test.deliver({ src: "c1", body: { type: "read", msg_id: 1 } });
  node.rpc("n2", { type: "ask", all: [Promise.resolve(1)] }, () => {});
  node.kv("lin-kv").write("k", set);
  node.send("n2", {
    type: "failed",
    why: { toJSON: 1, error: new Error("no") },
  });
  await test.advance(0);
  assertEquals(
    warnings.map((text) => text.replace("mistake: the field ", "")),
    [
      '"messages" of "read_ok" holds an iterator, which JSON turns into {}: send [...iterator]',
      '"all" of "ask" holds a promise, which JSON turns into {}: await it',
      '"value" of "write" holds a Set, which JSON turns into {}: send [...set]',
      '"why" of "failed" holds an Error, which JSON turns into {}: send String(error)',
    ],
  );
});

Deno.test("a Set is found at any depth, and JSON never gets a warning", () => {
  const nestings = fc.array(fc.constantFrom("array", "object"));
  fc.assert(fc.property(fc.jsonValue(), nestings, (json, levels) => {
    const { node, warnings } = setUp();
    const nest = (leaf: unknown) =>
      levels.reduce<unknown>(
        (inner, level) => level === "array" ? [json, inner] : { inner, json },
        leaf,
      );
    node.send("n2", { type: "x", empty: {}, value: nest({}) });
    assertEquals(warnings, []);
    node.send("n2", { type: "x", empty: {}, value: nest(new Set([1])) });
    assertEquals(warnings.length, 1);
    assertStringIncludes(warnings[0]!, '"value" of');
  }));
});

Deno.test("a value with toJSON gets no warning, whatever it holds", () => {
  class Sums extends Map {
    toJSON = () => [...this];
  }
  const cycle = { self: {}, seen: new Set([1]), toJSON: () => 1 };
  cycle.self = cycle;
  const { node, warnings } = setUp();
  node.send("n2", { type: "x", empty: {}, sums: new Sums(), cycle });
  assertEquals(warnings, []);
});

Deno.test("an object that JSON doesn't empty gets no warning", () => {
  const { node, warnings } = setUp();
  const error = Object.assign(new Error("no"), { code: 1 });
  node.send("n2", { type: "x", list: [], empty: {}, error });
  assertEquals(warnings, []);
});

Deno.test("a node gives at most 100 warnings", () => {
  const { node, warnings } = setUp();
  for (let n = 0; n < 101; n++) {
    node.send("n2", { type: `type ${n}`, seen: new Set() });
  }
  assertEquals(warnings.length, 100);
});
