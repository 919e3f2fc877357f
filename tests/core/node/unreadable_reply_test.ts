/** A reply that can't be read ends its RPC at once, instead of leaving it to time out. */
import { setImmediate } from "node:timers";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { serve } from "../../../lib/core/stdio/mod.ts";
import { MAX_DEPTH, MAX_PARTS, Node, type RpcError } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { nest } from "../../support/json_with_integers.ts";

function replyLine(fields: string, src = "n2", id = 0) {
  return `{"src":"${src}","dest":"n1","body":{${fields},"in_reply_to":${id}}}`;
}

function startRpc() {
  const test = new TestNode(() => {}, { log() {} });
  const errors: (RpcError | undefined)[] = [];
  const id = test.node.rpc("n2", { type: "get" }, (e) => errors.push(e));
  test.sent();
  return { test, errors, id };
}

const withValue = (json: string) => `"type":"get_ok","value":${json}`;
const UNREADABLE = {
  "the number 1e400": withValue("1e400"),
  "the number 0.12345678901234567890": withValue("[0.12345678901234567890]"),
  "more than 1000 digits": withValue("7".repeat(1001)),
  "deeper than 10000 levels": withValue(nest("", MAX_DEPTH)),
  "more than 250000 objects": withValue(`[${"{},".repeat(MAX_PARTS)}1]`),
  "not JSON": withValue("NaN"),
  "'body.type' is not a string": '"value":1',
};

Deno.test("an unreadable reply ends its RPC once, with an indefinite error that names the cause", async () => {
  for (const [cause, fields] of Object.entries(UNREADABLE)) {
    const { test, errors, id } = startRpc();
    test.node.receive(replyLine(fields, "n2", id));
    assertEquals(errors.map((e) => [e?.code, e?.definite]), [[13, false]]);
    assertStringIncludes(errors[0]!.message, "reply from n2 can't be read");
    assertStringIncludes(errors[0]!.message, cause);
    test.node.receive(replyLine(fields, "n2", id));
    await test.advance(10_000);
    const { pending, reaped, duplicate, invalid_lines } = test.node.stats();
    assertEquals([pending, reaped, duplicate, invalid_lines], [0, 0, 1, 2]);
    assertEquals([errors.length, test.sent()], [1, []]);
  }
});

Deno.test("an unreadable reply from another node, or to another RPC, ends nothing", () => {
  const { test, errors, id } = startRpc();
  for (const fields of Object.values(UNREADABLE)) {
    test.node.receive(replyLine(fields, "n3", id));
    test.node.receive(replyLine(fields, "n2", id + 1));
  }
  assertEquals([errors, test.node.pendingCount], [[], 1]);
});

Deno.test("a reply that is too long or not UTF-8 ends its RPC, however it is cut into reads", async () => {
  const lineWith = (text: string) => replyLine(withValue(`"${text}"`), "n2", 1);
  const cases = {
    "longer than 200 bytes": lineWith("x".repeat(1000)),
    "not UTF-8": lineWith("\xff"),
  };
  for (const [cause, line] of Object.entries(cases)) {
    for (const ending of ["\n", "\r\n{}\n", ""]) {
      for (const readSize of [1, 150, 10_000]) {
        const error = await errorAfter(line + ending, readSize);
        assertEquals(error, `the reply from n2 can't be read: ${cause}`);
      }
    }
  }
});

/** Serves a node that starts an RPC, and returns that RPC's error after some input in Latin-1. */
async function errorAfter(text: string, readSize: number) {
  const node = new Node({ firstMsgId: 0, rpcTimeoutMs: 1e6 });
  let message: string | undefined;
  node.on("init", () => {
    node.send("n2", { type: "hello" });
    node.rpc("n2", { type: "get" }, (error) => message = error?.message);
  });
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
  const initLine = JSON.stringify({ src: "c1", dest: "n1", body: init });
  const chunks = [`${initLine}\n`];
  for (let at = 0; at < text.length; at += readSize) {
    chunks.push(text.slice(at, at + readSize));
  }
  await serve(node, {
    maxLineBytes: 200,
    log() {},
    input: {
      async read(buffer) {
        await new Promise((resolve) => setImmediate(resolve));
        const chunk = chunks.shift();
        if (chunk === undefined) return null;
        buffer.set([...chunk].map((char) => char.charCodeAt(0)));
        return chunk.length;
      },
    },
    output: { write: (bytes) => Promise.resolve(bytes.length) },
  });
  return message;
}
