import { assert, assertEquals, assertThrows } from "@std/assert";
import { ErrorCode, isRpcError, RpcError } from "../../../lib/util/errors.ts";
import type { Body, Message } from "../../../lib/core/rpc/message.ts";
import { Node, type ReplyBody } from "../../../lib/core/node/node.ts";
import {
  TestNode,
  type TestNodeOptions,
} from "../../../lib/testing/unit/mod.ts";

/** Returns the body of the last sent message. */
function lastBody(test: TestNode): Body | undefined {
  return test.sent().at(-1)?.body;
}

Deno.test("a reply has the type <request>_ok if a handler returns the request's body", async () => {
  const test = new TestNode((node) => {
    node.on("body", ({ body }) => body);
    node.on("copy", ({ body }) => ({ ...body }));
    node.on("without_ids", ({ body: { msg_id: _, ...rest } }) => rest);
    node.on("changed", ({ body }) => {
      body.type = "changed_ok";
      return body;
    });
    node.on("later", (request) => {
      node.after(10, () => node.reply(request, request.body));
    });
  });
  for (const type of ["body", "copy", "without_ids", "changed", "later"]) {
    const body = { type, msg_id: 7, deadline_ms: 500, echo: "hi" };
    await test.deliver({ src: "c1", body });
    await test.advance(10);
    const { msg_id: _, ...reply } = lastBody(test)!;
    assertEquals(reply, { type: `${type}_ok`, in_reply_to: 7, echo: "hi" });
  }
});

Deno.test("a forwarded reply of another node gets the type <request>_ok", async () => {
  const test = new TestNode((node) => {
    const get = () => node.rpc("n2", { type: "get" });
    node.on("ask", get);
    node.on("copy", async () => ({ ...await get() }));
    node.on("more", async () => ({ ...await get(), more: true }));
  });
  // The client's msg_id is that of the node's RPC, too.
  for (const type of ["ask", "copy", "more"]) {
    const next = test.messages.at(-1)!.body.msg_id! + 1;
    await test.deliver({ src: "c1", body: { type, msg_id: next } });
    assertEquals(lastBody(test), { type: "get", msg_id: next });
    const reply = { type: "get_ok", in_reply_to: next, msg_id: 70, value: 7 };
    await test.deliver({ src: "n2", body: reply });
    const { more: _, ...body } = lastBody(test)!;
    assertEquals(body, {
      type: `${type}_ok`,
      in_reply_to: next,
      msg_id: next + 1,
      value: 7,
    });
  }
});

Deno.test("errors and types set by a handler are sent unchanged", async () => {
  const failure = { type: "error", code: ErrorCode.abort, text: "no" };
  const bodies: Record<string, () => ReplyBody> = {
    error: () => failure,
    thrown: () => {
      throw new RpcError(ErrorCode.abort, "no");
    },
    ping: () => ({ type: "pong", value: 1 }),
    // All fields are set by the handler.
    full: () => ({ type: "full_ok", in_reply_to: 99, msg_id: 5 }),
    other: () => ({ type: "other_reply", in_reply_to: 99 }),
  };
  const test = new TestNode((node) => {
    for (const [type, reply] of Object.entries(bodies)) node.on(type, reply);
    node.on("forwarded", async () => {
      try {
        return await node.rpc("n2", { type: "get" });
      } catch (error) {
        if (!isRpcError(error)) throw error;
        return { type: "error", code: error.code, text: error.message };
      }
    });
  });
  const types = [];
  for (const type of Object.keys(bodies)) {
    await test.deliver({ src: "c1", body: { type, msg_id: 99 } });
    types.push(lastBody(test)!.type);
  }
  assertEquals(types, ["error", "error", "pong", "full_ok", "other_reply"]);

  await test.deliver({ src: "c1", body: { type: "forwarded", msg_id: 99 } });
  const in_reply_to = lastBody(test)!.msg_id!;
  await test.deliver({ src: "n2", body: { ...failure, in_reply_to } });
  const { msg_id: _, ...body } = lastBody(test)!;
  assertEquals(body, { ...failure, in_reply_to: 99 });
});

Deno.test("only RPCs and replies have a msg_id, not messages without a reply", async () => {
  const test = new TestNode((node) => {
    node.on("go", ({ body }) => {
      assertEquals(node.send("n2", { ...body, type: "know" }), 1);
      assertEquals(node.rpc("n2", { type: "get" }, () => {}), 2);
      return {};
    });
  });
  await test.deliver({ src: "c1", body: { type: "go", msg_id: 9 } });
  assertEquals(test.sent().map(({ body }) => body), [
    { type: "know" },
    { type: "get", msg_id: 2 },
    { type: "go_ok", in_reply_to: 9, msg_id: 3 },
  ]);
});

Deno.test("after a refused RPC, a sent message has no msg_id", () => {
  const test = new TestNode(() => {});
  assertThrows(() => test.node.rpc("", { type: "get" }, () => {}), TypeError);
  test.node.send("n2", { type: "know" });
  assertEquals(lastBody(test), { type: "know" });
});

/** Creates a node with a handler for each way to reply, `delayMs` after the request. */
function slowNode(delayMs: number, options: TestNodeOptions = {}): TestNode {
  return new TestNode((node) => {
    node.on("returns", async () => {
      await node.sleep(delayMs);
      return {};
    });
    node.on("throws", async () => {
      await node.sleep(delayMs);
      throw new RpcError(ErrorCode.abort, "no");
    });
    node.on("fails", async () => {
      await node.sleep(delayMs);
      return { value: Promise.resolve() }; // can't be sent: becomes error 13
    });
    node.on("replies", (request) => {
      node.after(delayMs, () => node.reply(request, {}));
    });
    node.on("replies_to_copy", ({ src, dest, body: { type, msg_id } }) => {
      const request: Message = { src, dest, body: { type, msg_id: msg_id! } };
      node.after(delayMs, () => node.reply(request, {}));
    });
    node.on("sends", ({ src, body: { msg_id } }) => {
      const reply = { type: "sends_ok", in_reply_to: msg_id };
      node.after(delayMs, () => node.send(src, reply));
    });
  }, options);
}

const WAYS = [
  "returns",
  "throws",
  "fails",
  "replies",
  "replies_to_copy",
  "sends",
];

Deno.test("a reply after `replyLimitMs` is dropped, counted and logged once per type", async () => {
  for (const type of WAYS) {
    const onTime = slowNode(5000);
    await onTime.deliver({ src: "c1", body: { type, msg_id: 1 } });
    await onTime.advance(5000);
    assertEquals(onTime.sent().length, 1, type);
    assertEquals(onTime.node.stats().dropped_replies, 0);

    const late = slowNode(5001);
    for (const src of ["c1", "c2"]) {
      await late.deliver({ src, body: { type, msg_id: 1 } });
      await late.advance(5001);
    }
    assertEquals(late.sent(), [], type);
    assertEquals(late.node.stats().dropped_replies, 2);
    const warnings = late.logged.filter(([level]) => level === "warn");
    assertEquals(warnings.length, 1);
    const pattern = new RegExp(`"${type}".* 5001 ms.*5000 ms`);
    assert(pattern.test(warnings[0]![1]), warnings[0]![1]);
  }
});

Deno.test("replies to nodes and services, and to clients without a limit, are never dropped", async () => {
  for (
    const [src, options] of [
      ["n2", {}],
      ["lin-kv", {}],
      ["c1", { replyLimitMs: Infinity }],
    ] as const
  ) {
    const test = slowNode(60_000, options);
    for (const type of WAYS) {
      await test.deliver({ src, body: { type, msg_id: 1 } });
    }
    await test.advance(60_000);
    assertEquals(test.sent().length, WAYS.length, src);
  }
});

Deno.test("`replyLimitMs` starts when the request becomes readable", async () => {
  const test = new TestNode((node) => node.on("echo", () => ({})), {
    replyLimitMs: new Node().replyLimitMs,
  });
  await test.advance(10_000);
  const echo = (src: string, body: object) => JSON.stringify({ src, body });
  const send = (type: unknown, readableAt?: number) =>
    test.node.receive(
      echo("c1", { type, msg_id: 1 }).replace("{", '{"dest":"n1",'),
      readableAt,
    );
  send("echo", 5500);
  assertEquals(test.sent().length, 1);
  send("echo", 5499);
  send("unknown", 5499); // no handler
  send(5, 5499); // malformed
  test.node.reject("", new Error("too long"), 5499);
  assertEquals(test.sent(), []);
  assertEquals(test.node.stats().dropped_replies, 3);
  send("echo");
  assertEquals(test.sent().length, 1);
});

Deno.test("a handler can have its own `replyLimitMs`, and that of init is longer", async () => {
  const test = new TestNode((node) => {
    const slow = async () => {
      await node.sleep(901);
      return {};
    };
    node.on("read", slow, { replyLimitMs: 900 });
    node.on("write", slow);
    node.on("init", () => node.sleep(9500));
  }, { init: false });
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
  await test.deliver({ src: "c0", body: init });
  await test.advance(9500);
  assertEquals(test.messages.map(({ body }) => body.type), ["init_ok"]);
  for (const type of ["read", "write"]) {
    await test.deliver({ src: "c1", body: { type, msg_id: 1 } });
  }
  await test.advance(901);
  assertEquals(test.messages.at(-1)!.body.type, "write_ok");
  assertEquals(test.node.stats().dropped_replies, 1);
});

Deno.test("an invalid `replyLimitMs` throws a RangeError", () => {
  for (const replyLimitMs of [0, NaN, "900" as unknown as number]) {
    assertThrows(() => new Node({ replyLimitMs }), RangeError, "replyLimitMs");
    const node = new Node();
    assertThrows(
      () => node.on("read", () => ({}), { replyLimitMs }),
      RangeError,
      "replyLimitMs",
    );
  }
});

Deno.test("by default, retries end early enough for an error reply", async () => {
  for (
    const [options, inMs] of [
      [{}, 4000],
      [{ replyLimitMs: 1000 }, 900],
    ] as const
  ) {
    const test = new TestNode((node) => {
      node.on("add", async () => {
        await node.kv<number>("seq-kv").update("sum", (sum = 0) => sum + 1);
        return {};
      });
    }, {
      ...options,
      services: { "seq-kv": { handle: () => ({ type: "error", code: 11 }) } },
    });
    await test.deliver({ src: "c1", body: { type: "add", msg_id: 1 } });
    await test.advance(inMs);
    const { dest, body } = test.sent().at(-1)!;
    assertEquals([dest, body.code], ["c1", 11]);
    assertEquals(test.node.stats().dropped_replies, 0);
  }
});

Deno.test("the transport's sendReply gets the expiry time, and its `droppedReplies` are counted", () => {
  const sent: unknown[][] = [];
  const node = new Node({ replyLimitMs: 1000 });
  node.connect({
    send: (...args) => sent.push(args),
    sendReply: (line, expiresAt) =>
      sent.push([JSON.parse(line).dest, expiresAt]),
    droppedReplies: 3,
  });
  const receive = (src: string, body: Body) =>
    node.receive(JSON.stringify({ src, dest: "n1", body }), readableAt);
  const readableAt = node.now();
  node.on("echo", () => ({}));
  receive("c0", {
    type: "init",
    msg_id: 1,
    node_id: "n1",
    node_ids: ["n1", "n2"],
  });
  receive("c1", { type: "echo", msg_id: 1 });
  receive("n2", { type: "echo", msg_id: 1 });
  assertEquals(sent.slice(0, 2), [
    ["c0", readableAt + 9500],
    ["c1", readableAt + 1000],
  ]);
  assertEquals([sent.length, sent[2]!.length], [3, 1]);
  assertEquals(node.stats().dropped_replies, 3);
});

Deno.test("a reply starts with its type and ends with its ids, whatever order its handler chose", async () => {
  const bodies = [
    { a: 1, b: 2 },
    { a: 1, type: "other", b: 2 },
    { msg_id: 9, a: 1, b: 2, type: "x" },
    { in_reply_to: 9, a: 1, b: 2 },
  ];
  for (const body of bodies) {
    const test = new TestNode((node) => node.on("x", () => body));
    await test.deliver({ src: "c1", body: { type: "x", msg_id: 7 } });
    assertEquals(Object.keys(lastBody(test)!), [
      "type",
      "a",
      "b",
      "in_reply_to",
      "msg_id",
    ]);
  }
});

Deno.test("send returns a unique number, which is negative for an overdue reply", async () => {
  const test = new TestNode((node) => node.on("ask", () => {}));
  await test.deliver({ src: "c1", body: { type: "ask", msg_id: 1 } });
  await test.advance(5001);
  const late = () => test.node.send("c1", { type: "ask_ok", in_reply_to: 1 });
  const tell = () => test.node.send("n2", { type: "tell" });
  assertEquals([late(), late(), tell(), tell()], [-1, -2, 1, 2]);
});
