import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { TestNode, VirtualClock } from "../../../lib/testing/unit/mod.ts";
import { LinKv } from "../../../lib/testing/maelstrom/services.ts";

Deno.test("TestNode: services reply to RPCs of async handlers", async () => {
  const test = new TestNode((node) => {
    node.on("count", async () => {
      const { ts } = await node.rpc<{ ts: number }>("lin-tso", { type: "ts" });
      await node.rpc("lin-kv", { type: "write", key: "k", value: ts });
      return await node.rpc("lin-kv", { type: "read", key: "k" });
    });
  });
  for (const value of [0, 1]) {
    await test.deliver({ src: "c1", body: { type: "count", msg_id: 1 } });
    const sent = test.sent();
    assertEquals(sent.map(({ dest }) => dest), [
      "lin-tso",
      "lin-kv",
      "lin-kv",
      "c1",
    ]);
    assertEquals(sent.at(-1)!.body.value, value);
  }
  assertEquals([test.node.pendingCount, test.clock.timers], [0, 0]);
});

Deno.test("TestNode: `advance` settles promises between timers", async () => {
  const times: number[] = [];
  const test = new TestNode((node) => {
    node.on("retry", async () => {
      for (let i = 0; i < 3; i++) {
        await node.rpc("n2", { type: "x" }).catch(() =>
          times.push(test.clock.now())
        );
      }
    });
  }, { rpcTimeoutMs: 100 });
  test.deliver({ src: "c1", body: { type: "retry" } });
  await test.advance(1000);
  assertEquals(times, [100, 200, 300]);
  assertEquals(test.clock.now(), 1000);
});

Deno.test("TestNode: supports `init: false`, other node ids and invalid lines", async () => {
  const blank = new TestNode(() => {}, { init: false });
  await blank.deliver({ src: "c1", body: { type: "x", msg_id: 1 } });
  assertEquals(blank.sent()[0]!.body.code, 11);
  const test = new TestNode((node) => {
    node.on("init", () => void node.send("n3", { type: "hello" }));
  }, { nodeId: "n2", nodeIds: ["n2"], services: { n3: new LinKv() } });
  assertEquals(test.node.nodeIds, ["n2"]);
  assertEquals(test.messages[0]!.body.type, "hello");
  await test.deliver("nope");
  assertEquals(test.node.stats().invalid_lines, 1);
  assertEquals(test.logged.filter(([level]) => level === "warn").length, 1);
});

Deno.test("TestNode: a reply to a service is not handled as a request", async () => {
  const test = new TestNode((node) => node.on("x", () => ({})));
  await test.deliver({ src: "lin-kv", body: { type: "x", msg_id: 3 } });
  assertEquals(test.sent().map(({ body }) => body.type), ["x_ok"]);
});

Deno.test("VirtualClock rejects delays that a real timer doesn't support", () => {
  const clock = new VirtualClock();
  for (const delayMs of [-1, 0.5, NaN, 2 ** 31]) {
    assertThrows(
      () => clock.setTimer(() => {}, delayMs),
      RangeError,
      `got ${delayMs}`,
    );
  }
});

Deno.test("TestNode: waits for an async init handler, and `sent` omits init_ok", async () => {
  const test = new TestNode((node) => {
    let ts: unknown;
    node.on("init", async () => {
      ({ ts } = await node.rpc("lin-tso", { type: "ts" }));
    });
    node.on("when", () => ({ ts }));
  });
  await test.deliver({ src: "c1", body: { type: "when", msg_id: 1 } });
  assertEquals(
    test.sent().map(({ dest, body }) => `${dest} ${body.type} ${body.ts}`),
    ["lin-tso ts undefined", "c1 when_ok 0"],
  );
});

Deno.test("TestNode: setUp gets `random` and `wallNow`, as in a simulation", async () => {
  const rolls = async (seed?: number) => {
    const test = new TestNode((node, { random, wallNow }) => {
      node.on("roll", () => ({ roll: random.int(1_000_000), at: wallNow() }));
    }, seed === undefined ? {} : { seed });
    await test.advance(5);
    await test.deliver({ src: "c1", body: { type: "roll", msg_id: 1 } });
    const { roll, at } = test.sent()[0]!.body;
    assertEquals(at, 5);
    return roll;
  };
  assertEquals(await rolls(), await rolls(0));
  assert(await rolls(1) !== await rolls(2));
});

Deno.test("TestNode: `services` adds to the default services, and null removes one", async () => {
  const test = new TestNode((node) => {
    node.on("ask", () => {
      for (const id of ["lin-kv", "lin-tso", "mine"]) {
        node.rpc(id, { type: id === "mine" ? "read" : "ts" }, () => {});
      }
    });
  }, { services: { mine: new LinKv(), "lin-kv": null } });
  await test.deliver({ src: "c1", body: { type: "ask" } });
  assertEquals(test.node.pendingCount, 1);
});

// deno-lint-ignore no-explicit-any -- arguments from untyped JavaScript
type Any = any;

Deno.test("TestNode and VirtualClock reject an invalid `ms` without advancing the time", async () => {
  const test = new TestNode((node) => node.every(10, () => {}));
  const { clock } = test;
  for (const ms of [NaN, -1, Infinity, "5", undefined] as Any[]) {
    const text = `'ms' must be a finite number from 0, got ${
      ms === "5" ? '"5"' : ms
    }`;
    await assertRejects(() => test.advance(ms), RangeError, text);
    assertThrows(() => clock.advance(ms), RangeError, text);
    assertThrows(() => clock.busy(ms), RangeError, text);
  }
  assertEquals(clock.now(), 0);
  await test.advance(0.5);
  assertEquals(clock.now(), 0.5);
});

Deno.test("TestNode rejects invalid arguments and options", () => {
  for (
    const [args, text] of [
      [[], "'setUp' must be a function"],
      [[{}], "'setUp' must be a function"],
      [[() => {}, { nodeId: "" }], `'nodeId' must be a non-empty string`],
      [[() => {}, { nodeId: 5 }], `'nodeId' must be a non-empty string`],
      [[() => {}, { nodeIds: "n1" }], `'nodeIds' must be an array of strings`],
      [[() => {}, { nodeIds: [1] }], `got [1]`],
      [
        [() => {}, { nodeIds: ["n2"] }],
        `'nodeIds' must contain 'nodeId', "n1", got ["n2"]`,
      ],
      [
        [() => {}, { rpcTimeout: 5 }],
        "a TestNode has no option 'rpcTimeout': there are nodeId, nodeIds, init, services, seed, rpcTimeoutMs, ",
      ],
      [
        [() => {}, { services: { x: 7 } }],
        `'services["x"]' must be an object, got 7`,
      ],
      [
        [() => {}, { services: { x: {} } }],
        `'services["x"].handle' must be a function`,
      ],
    ] as Any[]
  ) assertThrows(() => new (TestNode as Any)(...args), TypeError, text);
});

Deno.test("TestNode: `deliver` rejects an invalid message and names the problem", () => {
  const test = new TestNode((node) => node.on("x", () => ({})));
  for (
    const [message, problem] of [
      [undefined, "Cannot deliver undefined: 'src' is not"],
      [{ body: { type: "x" } }, "'src' is not a non-empty string"],
      [{ src: "c1" }, `Cannot deliver {"src":"c1"}: 'body' is not an object`],
      [{ src: "c1", body: {} }, "'body.type' is not a string"],
      [{ src: "c1", body: { type: "x", msg_id: "1" } }, "'body.msg_id' is not"],
      [
        { src: "c1", dest: "n2", body: { type: "x" } },
        "Cannot deliver a message to n2: the node under test is n1. Omit 'dest'",
      ],
    ] as Any[]
  ) assertThrows(() => test.deliver(message), TypeError, problem);
  assertEquals([test.node.stats().received, test.messages.length], [1, 1]);
});

Deno.test("TestNode: by default, the cluster consists of n1, n2, n3 and `nodeId`", () => {
  const { node } = new TestNode(() => {}, { nodeId: "n5" });
  assertEquals(node.nodeIds, ["n1", "n2", "n3", "n5"]);
});

Deno.test("TestNode: a handler that awaits a real timer causes an error that suggests node.sleep", async () => {
  const fired = Promise.withResolvers<void>();
  const test = new TestNode((node) => {
    node.on("slow", async () => {
      await node.sleep(10); // code after an await is detected, too
      await new Promise((resolve) => setTimeout(resolve, 25));
      fired.resolve();
      return {};
    });
  });
  await test.deliver({ src: "c1", body: { type: "slow", msg_id: 1 } });
  assertEquals(test.sent(), []); // still in the virtual sleep
  const { message } = await assertRejects(() => test.advance(10), Error);
  assertStringIncludes(message, "use `await node.sleep(25)`");
  assertThrows(() => test.sent(), Error, "setTimeout(…, 25)");
  await fired.promise;
  await test.advance(0);
  assertEquals(test.sent().map(({ body }) => body.type), ["slow_ok"]);
});

Deno.test("TestNode: real timers are allowed if no handler awaits them", async () => {
  const test = new TestNode((node) => {
    const timer = setTimeout(() => {}, 60_000);
    node.on("stop", () => clearTimeout(timer));
    node.on("wait", () => node.rpc("n2", { type: "get" }));
  });
  const timer = setTimeout(() => {}, 60_000);
  await test.deliver({ src: "c1", body: { type: "stop", msg_id: 1 } });
  assertEquals(test.sent(), []);
  await test.deliver({ src: "c1", body: { type: "wait", msg_id: 2 } });
  await test.advance(1);
  assertEquals(test.sent().length, 1);
  clearTimeout(timer);
});
