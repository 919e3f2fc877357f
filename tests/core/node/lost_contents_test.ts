/** Values that JSON would replace are refused where they enter the library. */
import {
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { Gossip, rpcHedged } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import fc from "../../support/fast_check.ts";

class Account {
  #balance = 1;
  withdraw() {
    return this.#balance--;
  }
}
class Unread {
  #value = 1;
}
class Savings extends Account {
  note = undefined;
  onChange = () => {};
}
const hidden = new WeakMap<object, number>();
class WithGetter {
  get balance() {
    return hidden.get(this);
  }
}

/** Each value, with its name and a part of its fix. */
const LOSSY: [unknown, string, string][] = [
  [new Map([[1, 2]]), "a Map", "[...map]"],
  [new Map(), "a Map", "[...map]"],
  [new Set([1]), "a Set", "[...set]"],
  [[1].values(), "an iterator", "[...iterator]"],
  [new Error("no"), "an Error", "String(error)"],
  [Promise.resolve(1), "a promise", "await it"],
  [new Account(), "an instance of Account", "toJSON"],
  [new Unread(), "an instance of Unread", "toJSON"],
  [new Savings(), "an instance of Savings", "toJSON"],
  [new WithGetter(), "an instance of WithGetter", "toJSON"],
  [/a/, "an instance of RegExp", "toJSON"],
  [{ toJSON: () => new Set([1]) }, "a Set", "[...set]"],
  [NaN, "NaN", "finite"],
  [-Infinity, "-Infinity", "finite"],
];

Deno.test("a message is refused with the path and the fix, wherever the value is", async () => {
  const steps = fc.array(fc.constantFrom("[1]", ".inner", '["a b"]'), {
    maxLength: 8,
  });
  const lossy = fc.constantFrom(...LOSSY);
  await fc.assert(
    fc.property(fc.jsonValue(), steps, lossy, (json, path, entry) => {
      const [leaf, name, fix] = entry;
      const nest = (leaf: unknown) =>
        path.reduceRight<unknown>((inner, step) => {
          if (step === "[1]") return [json, inner];
          return step === ".inner" ? { inner, json } : { json, "a b": inner };
        }, leaf);
      const test = new TestNode(() => {});
      test.node.send("n2", { type: "x", none: null, value: nest({}) });
      const { message } = assertThrows(
        () => test.node.send("n2", { type: "x", value: nest(leaf) }),
        TypeError,
      );
      assertStringIncludes(message, `'body.value${path.join("")}' is ${name}`);
      assertStringIncludes(message, fix);
      assertEquals(test.sent().length, 1);
    }),
  );
});

Deno.test("values that lose nothing are sent", () => {
  class Marker {
    describe() {
      return "#1 of its kind";
    }
  }
  class Sums extends Map {
    toJSON = () => [...this];
  }
  class Public extends Account {
    owner = "ann";
  }
  const cycle = { self: {}, seen: new Set([1]), toJSON: () => 1 };
  cycle.self = cycle;
  const values = [
    ...[
      { toJSON: 1 },
      new Marker(),
      Object.create(null),
      { gone: undefined },
      [],
      null,
    ],
    ...[new Sums(), cycle, new Public(), new Date(0), Object(1), Object(true)],
    Object.assign(new Error("no"), { code: 1 }),
  ];
  const test = new TestNode(() => {});
  test.node.send("n2", { type: "x", values });
  const expected = JSON.parse(JSON.stringify(values));
  assertEquals(test.sent()[0]?.body["values"], expected);
});

Deno.test("a long path is shortened, and deep nesting is no problem", () => {
  let value: unknown = new Set();
  for (let depth = 0; depth < 2000; depth++) value = [value];
  const { node } = new TestNode(() => {});
  const send = () => node.send("n2", { type: "x", value });
  const { message } = assertThrows(send, TypeError, "[0]' is a Set");
  assertStringIncludes(message, "'body.value[0]");
  assertEquals(message.length < 200, true);
});

Deno.test("a reply that JSON would change becomes error 13", async () => {
  for (
    const [reply, text] of [
      [{ messages: new Set([1]) }, "'body.messages' is a Set"],
      [new Account(), "an instance of Account"],
    ] as const
  ) {
    const test = new TestNode((node) => node.on("read", () => reply), {
      log() {},
    });
    await test.deliver({ src: "c1", body: { type: "read", msg_id: 1 } });
    const [{ body }] = test.sent() as [ReturnType<TestNode["sent"]>[0]];
    assertEquals(body["code"], 13);
    assertStringIncludes(`${body["text"]}`, text);
  }
});

Deno.test("RPCs, stores and gossip refuse such a value, and leave nothing pending", async () => {
  const test = new TestNode(() => {});
  const { node } = test;
  const kv = node.kv("lin-kv");
  const set = new Set([1]);
  const gossip = new Gossip<Set<number>>(node, {
    merge: (delta) => delta,
    join: (a) => a,
    full: () => undefined,
  });
  assertThrows(() => gossip.add(set), TypeError, "'merge()' is a Set");
  await Promise.all([kv.write("k", {}), test.advance(1)]);
  for (
    const call of [
      () => node.rpc("n2", { type: "x", set }),
      () => rpcHedged(node, ["n2", "n3"], { type: "x", set }),
      () => kv.write("k", set),
      () => kv.update("k", () => set),
    ]
  ) {
    const refused = assertRejects(call, TypeError, "is a Set");
    await Promise.all([refused, test.advance(1)]);
  }
  assertEquals([node.pendingCount, gossip.unacknowledged], [0, 0]);
});
