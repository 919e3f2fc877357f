import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  type SimulatedProcess,
  TestNode,
} from "../../../lib/testing/unit/mod.ts";
import { Random } from "../../../lib/util/random.ts";
import { printedWarnings } from "../../support/printed_warnings.ts";

Deno.test("TestNode: random numbers depend on the seed and the node's id", () => {
  let process: SimulatedProcess | undefined;
  const { node } = new TestNode((_, given) => process = given, {
    seed: 3,
    nodeId: "n2",
  });
  assertEquals(node.random(), new Random(3, "numbers n2").fraction());
  assertEquals(process?.random.fraction(), new Random(3, "node n2").fraction());
  assert(process?.journal);
});

Deno.test("TestNode: every id must be a string", () => {
  const nodeIds = ["n1", 2 as never];
  assertThrows(
    () => new TestNode(() => {}, { nodeIds }),
    TypeError,
    `'nodeIds' must be an array of strings, got ["n1",2]`,
  );
});

Deno.test("TestNode: prints only the log lines about a wrong use of the library", async () => {
  using printed = printedWarnings();
  const test = new TestNode(() => {});
  await test.deliver("junk");
  assertEquals([...printed], []);
  Reflect.apply(test.node.after, test.node, [1, () => {}, "surplus"]);
  assertEquals([...printed], [test.logged.at(-1)?.join(": ")]);
});

Deno.test("TestNode: services return their newest data", async () => {
  const test = new TestNode(() => {});
  const kv = test.node.kv("lww-kv");
  const value = kv.write("a", 1).then(() => kv.read("a"));
  await test.advance(0);
  assertEquals(await value, 1);
});

Deno.test("TestNode: `sent` hides only the init_ok to its own client", async () => {
  const test = new TestNode(() => {}, { init: false });
  await test.deliver({
    src: "c1",
    body: { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] },
  });
  test.node.send("c0", { type: "hello" });
  assertEquals(test.sent().map(({ body }) => body.type), ["init_ok", "hello"]);
});

Deno.test("TestNode: a real timer is an error only while a handler runs and nothing was sent", async () => {
  let cancel = () => {};
  const test = new TestNode((node) => {
    const timer = setTimeout(() => {}, 60_000);
    cancel = () => clearTimeout(timer);
    node.on("wait", () => node.rpc("n2", { type: "ask" }));
  });
  assertEquals(test.sent(), []);
  await test.deliver({ src: "c1", body: { type: "wait", msg_id: 1 } });
  assertEquals(test.sent().length, 1);
  assertThrows(() => test.sent(), Error, "setTimeout(…, 60000)");
  cancel();
  assertEquals(test.sent(), []);
});

Deno.test("TestNode: a service doesn't get replies", async () => {
  const types: string[] = [];
  const test = new TestNode(() => {}, {
    services: { mine: { handle: ({ body }) => void types.push(body.type) } },
  });
  test.node.send("mine", { type: "request" });
  test.node.send("mine", { type: "reply", in_reply_to: 1 });
  await test.advance(0);
  assertEquals(types, ["request"]);
});

Deno.test("TestNode: once an async init has ended, `deliver` runs handlers at once", async () => {
  const test = new TestNode((node) => {
    node.on("init", () => Promise.resolve());
    node.on("ping", () => ({}));
  });
  await test.advance(0);
  const delivered = test.deliver({
    src: "c1",
    body: { type: "ping", msg_id: 1 },
  });
  assertEquals(test.sent().length, 1);
  await delivered;
});

Deno.test("TestNode: an undefined option selects the test's default", () => {
  const { node } = new TestNode(() => {}, {
    random: undefined,
    replyLimitMs: undefined,
  });
  assertEquals(node.random(), new Random(0, "numbers n1").fraction());
  assertEquals(node.replyLimitMs, 5000);
});
