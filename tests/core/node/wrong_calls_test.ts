// deno-lint-ignore-file no-explicit-any -- these calls are those of plain JavaScript
import { assert, assertEquals, assertThrows } from "@std/assert";
import * as gyre from "../../../lib/mod.ts";
import { run, serve } from "../../../lib/core/stdio/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { CONSOLE_MISTAKE_LOGGER } from "../../../lib/util/mistakes.ts";
import { printedWarnings } from "../../support/printed_warnings.ts";

const GET = { type: "get" };
const REQUEST = { src: "c1", dest: "n1", body: { type: "x", msg_id: 1 } };
const LINE = JSON.stringify(REQUEST);
const fn = () => {};
const MACHINE = { apply: fn, read: fn, save: fn, restore: fn };
const GOSSIP = { merge: fn, join: fn, full: fn };
/** Stands for the node in a list of arguments. */
const NODE = Symbol("node");

type Callee = (test: TestNode) => (...args: any[]) => unknown;

interface Call {
  callee: Callee;
  /** The arguments of a right call, with all optional ones. */
  args: unknown[];
  /** The number of arguments that a right call needs. */
  needed: number;
}

function call(callee: Callee, needed: unknown[], ...optional: unknown[]): Call {
  return { callee, args: [...needed, ...optional], needed: needed.length };
}

const method = (object: any, name: string) => object[name].bind(object);
const ofNode = (name: string): Callee => ({ node }) => method(node, name);
const ofKv = (name: string): Callee => ({ node }) =>
  method(node.kv("lin-kv"), name);
const ofReplica = (name: string): Callee => ({ node }) =>
  method(new gyre.Replica(node, MACHINE), name);
const ofTest = (name: string): Callee => (test) => method(test, name);
const create = (Class: any): Callee => () => (...args) => new Class(...args);

const CALLS: Record<string, Call> = {
  "new Node": call(create(gyre.Node), [], {}),
  "node.receive": call(ofNode("receive"), [LINE], 0),
  "node.on": call(ofNode("on"), ["get", fn], {}),
  "node.reply": call(ofNode("reply"), [REQUEST, {}]),
  "node.send": call(ofNode("send"), ["n2", GET]),
  "node.rpc": call(ofNode("rpc"), ["n2", GET], fn, {}),
  "node.kv": call(ofNode("kv"), ["lin-kv"]),
  "node.tso": call(ofNode("tso"), [], {}),
  "node.now": call(ofNode("now"), []),
  "node.random": call(ofNode("random"), []),
  "node.every": call(ofNode("every"), [100, fn]),
  "node.after": call(ofNode("after"), [100, fn]),
  "node.sleep": call(ofNode("sleep"), [100], {}),
  "node.stats": call(ofNode("stats"), []),
  "node.connect": call(ofNode("connect"), [{ send: fn }]),
  "node.reject": call(ofNode("reject"), ["{", new Error("no")], 0),
  "node.unhandled": call(ofNode("unhandled"), [new Error("no")]),
  "node.close": call(ofNode("close"), [], 100),
  "new Kv": call(create(gyre.Kv), [NODE, "lin-kv"]),
  "kv.read": call(ofKv("read"), ["k"], {}),
  "kv.readOr": call(ofKv("readOr"), ["k", 0], {}),
  "kv.write": call(ofKv("write"), ["k", 1], {}),
  "kv.cas": call(ofKv("cas"), ["k", 1, 2], {}),
  "kv.createIfNotExists": call(ofKv("createIfNotExists"), ["k", 1], {}),
  "kv.update": call(ofKv("update"), ["k", () => 1], {}),
  "retry": call(() => gyre.retry, [NODE, fn], {}),
  "rpcAll": call(() => gyre.rpcAll, [NODE, ["n2"], GET], {}),
  "rpcQuorum": call(() => gyre.rpcQuorum, [NODE, ["n2"], GET, 1], {}),
  "rpcHedged": call(() => gyre.rpcHedged, [NODE, ["n2"], GET], {}),
  "new Gossip": call(create(gyre.Gossip), [NODE, GOSSIP]),
  "gossip.add": call(
    ({ node }) => method(new gyre.Gossip<any>(node, GOSSIP), "add"),
    [[1]],
  ),
  "chunks": call(() => gyre.chunks, [[1, 2], 1]),
  "star": call(() => gyre.star, [], {}),
  "new Replica": call(create(gyre.Replica), [NODE, MACHINE], {}),
  "replica.command": call(ofReplica("command"), [GET], {}),
  "replica.read": call(ofReplica("read"), [], "k", {}),
  "new RpcError": call(create(gyre.RpcError), [11], "busy", {}),
  "new TestNode": call(create(TestNode), [fn], {}),
  "test.deliver": call(ofTest("deliver"), [REQUEST]),
  "test.sent": call(ofTest("sent"), []),
  "test.advance": call(ofTest("advance"), [100]),
};

/** Makes a call, and returns its warnings and its error. Timeouts are no errors. */
async function attempt(callee: Callee, args: unknown[]) {
  const warnings: string[] = [];
  const test = new TestNode(() => {}, {
    log: (_, text) => text.startsWith("mistake: ") && warnings.push(text),
  });
  let error: Error | undefined;
  const failed = (thrown: any) => {
    if (!(thrown instanceof gyre.RpcError)) error = thrown;
  };
  CONSOLE_MISTAKE_LOGGER.warn = (_, text) => warnings.push(text);
  try {
    const values = args.map((value) => value === NODE ? test.node : value);
    Promise.resolve(callee(test)(...values)).catch(failed);
  } catch (thrown) {
    failed(thrown);
  }
  await test.advance(0);
  Reflect.deleteProperty(CONSOLE_MISTAKE_LOGGER, "warn");
  await test.node.close(0);
  return { warnings, error };
}

async function assertShowsForm(name: string, callee: Callee, args: unknown[]) {
  const { warnings, error } = await attempt(callee, args);
  const texts = [...warnings, String(error)];
  assert(
    texts.some((text) => text.includes(`: use ${name}(`)),
    `${name} with ${Deno.inspect(args)}: ${texts}`,
  );
}

/** Any JSON is a key or a value, so no check can tell that these are swapped. */
const TAKES_ANY_JSON = /^kv\.(?!update)|^replica\.command/;

for (const [name, { callee, args, needed }] of Object.entries(CALLS)) {
  Deno.test(`${name}: right calls get no warning, and wrong ones show the right form`, async () => {
    for (let count = needed; count <= args.length; count++) {
      const right = args.slice(0, count);
      const padded = Array.from([...args, 0], (_, index) => right[index]);
      for (const given of [right, padded]) {
        const { warnings, error } = await attempt(callee, given);
        assertEquals([warnings, error], [[], undefined]);
      }
    }
    for (let count = 0; count < needed; count++) {
      await assertShowsForm(name, callee, args.slice(0, count));
    }
    for (const extra of [fn, 100]) {
      await assertShowsForm(name, callee, [...args, extra]);
      const { error } = await attempt(callee, [...args, extra]);
      assertEquals(error, undefined, "a call with an extra argument runs");
    }
    if (TAKES_ANY_JSON.test(name)) return;
    for (let second = 1; second < args.length; second++) {
      for (let first = 0; first < second; first++) {
        // Only the messages tell a body or a machine from options.
        const [a, b] = [args[first], args[second]];
        if (typeof a === typeof b && second >= needed) continue;
        await assertShowsForm(
          name,
          callee,
          args.with(first, b).with(second, a),
        );
      }
    }
  });
}

Deno.test("a call with something else in the place of its options runs, and gets one warning", async () => {
  for (const [name, { callee, args }] of Object.entries(CALLS)) {
    if (Deno.inspect(args.at(-1)) !== "{}" || name === "node.reply") continue;
    for (const wrong of [100, true, null, "x", new AbortController().signal]) {
      const { warnings, error } = await attempt(callee, args.with(-1, wrong));
      assertEquals(error, undefined, `${name} with ${wrong}`);
      assert(warnings[0]?.includes(`: use ${name}(`), `${name} with ${wrong}`);
      if (typeof wrong !== "object") assertEquals(warnings.length, 1, name);
    }
  }
});

Deno.test("a function in the place of a key or a value gets a warning", async () => {
  await assertShowsForm("kv.read", ofKv("read"), [fn]);
  await assertShowsForm("kv.write", ofKv("write"), ["k", fn]);
  await assertShowsForm("replica.command", ofReplica("command"), [fn]);
});

Deno.test("the list of calls has every public method", () => {
  const classes = {
    node: gyre.Node,
    kv: gyre.Kv,
    gossip: gyre.Gossip,
    replica: gyre.Replica,
    test: TestNode,
  };
  for (const [object, { prototype }] of Object.entries(classes)) {
    const members = Object.getOwnPropertyDescriptors(prototype);
    for (const [name, { value }] of Object.entries(members)) {
      if (typeof value !== "function" || name === "constructor") continue;
      assert(`${object}.${name}` in CALLS, `${object}.${name}`);
    }
  }
});

Deno.test("run and serve show their form if one gets the argument of the other", async () => {
  await assertShowsForm("run", () => run, [NODE]);
  await assertShowsForm("run", () => run, []);
  await assertShowsForm("serve", () => serve, [fn]);
});

Deno.test("a message names the first wrong argument, its value, and the form", async () => {
  const cases: [string, unknown[], string][] = [
    [
      "node.every",
      [fn, 100],
      "RangeError: 'ms' must be a number, got a function: use node.every(ms, fn)",
    ],
    [
      "node.after",
      [100, Promise.resolve()],
      "mistake: 'fn' must be a function, got a promise: use node.after(ms, fn)",
    ],
    [
      "node.send",
      [["n2"], GET],
      `TypeError: 'dest' must be one id, such as "n2", got an array: use node.send(dest, body)`,
    ],
    [
      "node.send",
      ["n2", GET, fn],
      "mistake: argument 3, a function, is one too many: use node.send(dest, body)",
    ],
    [
      "node.send",
      ["n2", [GET]],
      `TypeError: 'body' must be an object, such as { type: "read" }, got an array: use node.send(dest, body)`,
    ],
    [
      "node.rpc",
      [{}, GET, fn],
      `TypeError: 'dest' must be one id, such as "n2", got an object: use node.rpc(dest, body, callback, options?)`,
    ],
    [
      "node.reply",
      [REQUEST],
      "TypeError: 'body' is missing: use node.reply(request, body)",
    ],
    [
      "node.reply",
      [undefined, {}],
      "TypeError: 'request' must be the whole message that the handler got, got undefined: use node.reply(request, body)",
    ],
    [
      "node.connect",
      [{ write: fn }],
      "mistake: 'transport' must be an object with a method send, got an object: use node.connect(transport)",
    ],
    [
      "node.connect",
      [null],
      "mistake: 'transport' must be an object with a method send, got null: use node.connect(transport)",
    ],
    [
      "node.close",
      ["500"],
      `RangeError: 'graceMs' must be a number, got "500": use node.close(graceMs?)`,
    ],
    [
      "node.receive",
      [LINE, "now"],
      `mistake: 'readableAt' must be a number, got "now": use node.receive(line, readableAt?)`,
    ],
    [
      "retry",
      [undefined, fn],
      "TypeError: 'node' must be a Node, got undefined: use retry(node, attempt, options?)",
    ],
    [
      "node.on",
      ["get"],
      "TypeError: 'handler' must be a function, got nothing: use node.on(type, handler, options?)",
    ],
    [
      "rpcAll",
      [["n2"], GET],
      "TypeError: 'node' must be a Node, got an array: use rpcAll(node, dests, body, options?)",
    ],
    [
      "rpcAll",
      [NODE, new Set(["n2"]), GET],
      "TypeError: 'dests' must be an array, got an object of type Set: use rpcAll(node, dests, body, options?)",
    ],
  ];
  for (const [name, args, text] of cases) {
    const { warnings, error } = await attempt(CALLS[name]!.callee, args);
    assertEquals(error ? [String(error), ...warnings] : warnings, [text]);
  }
});

Deno.test("a TestNode logs and prints each mistake once", () => {
  using printed = printedWarnings();
  const test = new TestNode(() => {});
  const send = method(test.node, "send");
  for (const extra of [1, 2]) send("n2", GET, extra);
  const text =
    "mistake: argument 3, 1, is one too many: use node.send(dest, body)";
  assertEquals(test.logged.slice(1), [["warn", text]]);
  assertEquals([...printed], [`warn: ${text}`]);
  assertEquals(test.sent().length, 2);
});

Deno.test("a mistake goes to the transport's log, or to the console if there is no log", () => {
  using printed = printedWarnings();
  const logged: string[] = [];
  const node = new gyre.Node();
  method(node, "kv")("only here", 1);
  node.connect({ send() {}, log: (_, text) => logged.push(text) });
  method(node, "stats")(1);
  assertEquals(
    [[...printed], logged],
    [
      ["warn: mistake: argument 2, 1, is one too many: use node.kv(service)"],
      ["mistake: argument 1, 1, is one too many: use node.stats()"],
    ],
  );
});

Deno.test("receive counts a message that isn't a string as an invalid line", () => {
  const { node } = new TestNode(() => {}, { log() {} });
  method(node, "receive")(REQUEST);
  assertEquals(node.stats().invalid_lines, 1);
  assertThrows(
    () => method(node, "reply")(REQUEST.body, {}),
    TypeError,
    "whole",
  );
});

Deno.test("node.random as a callback, and a transport with only sendTo, get no warning", async () => {
  const asCallback = await attempt(ofNode("random"), [undefined, 0]);
  const connected = await attempt(ofNode("connect"), [{ sendTo: fn }]);
  assertEquals([...asCallback.warnings, ...connected.warnings], []);
});
