/** What a tool learns of a node while it watches. */
import { assertEquals, assertMatch } from "@std/assert";
import type { Node } from "../../../lib/core/node/node.ts";
import { WATCHER } from "../../../lib/core/node/watcher.ts";
import {
  TestNode,
  type TestNodeOptions,
} from "../../../lib/testing/unit/mod.ts";
import { errorLocation } from "../../../lib/util/error_location.ts";

/** Stands for the calls of the user's code. */
let present = "";

function as<T>(calls: string, run: () => T): T {
  present = calls;
  try {
    return run();
  } finally {
    present = "";
  }
}

/** Creates a node under a watcher. `starts` gets the type of each message that it sends, with what has started that. */
function watched(setUp: (node: Node) => void, options: TestNodeOptions = {}) {
  const handlers: string[] = [];
  const starts: string[] = [];
  const watcher = {
    startedBy: undefined,
    calls: () => present,
    handles: (type: string) => handlers.push(`${type} ${present}`),
  };
  Object.assign(globalThis, { [WATCHER]: watcher });
  const test = new TestNode((node) => {
    const send = node.send.bind(node);
    node.send = (dest: string, body: { type: string }) => {
      starts.push(`${body.type} ${watcher.startedBy}`);
      return send(dest, body);
    };
    setUp(node);
  }, options);
  const end = () => Object.assign(globalThis, { [WATCHER]: undefined });
  return { test, handlers, starts, [Symbol.dispose]: end };
}

const GO = { src: "c1", body: { type: "go", msg_id: 1 } };

Deno.test("watcher: it learns where each handler, timer and RPC began", async () => {
  using tool = watched((node) => {
    as("every", () => node.every(900, () => node.send("n2", { type: "tick" })));
    as("on", () =>
      node.on("go", () => {
        as(
          "after",
          () => node.after(5, () => node.send("n2", { type: "late" })),
        );
        as(
          "rpc",
          () =>
            node.rpc(
              "n2",
              { type: "ask" },
              () => node.send("n2", { type: "again" }),
              { timeoutMs: 50 },
            ),
        );
        node.send("n2", { type: "direct" });
      }));
  });
  await tool.test.deliver(GO);
  await tool.test.advance(1000);
  assertEquals(tool.handlers, ["go on"]);
  assertEquals(tool.starts, [
    "ask undefined",
    "direct undefined",
    "late after",
    "again rpc",
    "tick every",
  ]);
});

Deno.test("watcher: all RPCs of an update stem from its call", async () => {
  using tool = watched((node) => {
    node.on(
      "go",
      () =>
        void as("update", () => node.kv<number>("lin-kv").update("k", () => 1)),
    );
  });
  await tool.test.deliver(GO);
  assertEquals(tool.starts, ["read update", "cas update"]);
});

Deno.test("watcher: the error of an RPC has the stack of its call, but only while a tool watches", async () => {
  const errors: Error[] = [];
  const setUp = (node: Node) =>
    node.on("go", function asksPeer() {
      node.rpc("n2", { type: "ask" }).catch((error) => errors.push(error));
    });
  const play = async (test: TestNode) => {
    await test.deliver(GO);
    await test.advance(3000);
  };
  {
    using tool = watched(setUp);
    await play(tool.test);
  }
  await play(new TestNode(setUp));
  assertMatch(errors[0]!.stack!, /^RpcError: no reply from n2[^]*asksPeer/);
  assertEquals(errors[1]!.stack!.includes("asksPeer"), false);
  // `retry` and the stores wrap such an error.
  const wrapped = { cause: { cause: errors[0] } };
  assertMatch(errorLocation(wrapped)!, /watcher_test\.ts:\d+/);
});

Deno.test("watcher: the error of an update's later RPC has the stack of the update's call", async () => {
  const errors: Error[] = [];
  using tool = watched((node) =>
    node.on("go", function updatesKey() {
      node.kv<number>("lin-kv").update("k", () => 1)
        .catch((error) => errors.push(error));
    }), { services: { "lin-kv": null } });
  await tool.test.deliver(GO);
  // The cas starts after `updatesKey` has returned.
  const answer = (body: { type: string; value?: number; code?: number }) => {
    const in_reply_to = tool.test.messages.at(-1)!.body.msg_id!;
    return tool.test.deliver({ src: "lin-kv", body: { ...body, in_reply_to } });
  };
  await answer({ type: "read_ok", value: 0 });
  await answer({ type: "error", code: 12 });
  assertMatch(errors[0]!.stack!, /updatesKey/);
});
