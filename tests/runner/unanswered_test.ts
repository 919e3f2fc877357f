/** Nodes that don't reply to the requests of the set-up. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { SetUpClient } from "../../lib/runner/set_up_client.ts";
import {
  findWrongReply,
  lastStep,
  whyUninitialized,
} from "../../lib/runner/unanswered.ts";
import type { TestResult } from "../../lib/runner/result.ts";
import type { Message } from "../../lib/rpc/message.ts";

function sent(src: string, body: object) {
  const line = JSON.stringify({ src, dest: "c0", body });
  return { sentUs: 0, src, dest: "c0", line };
}

Deno.test("a missing reply to init is explained by the node's last message", () => {
  const request = sent("c0", { type: "init", msg_id: 1 });
  const why = (...bodies: object[]) =>
    whyUninitialized(
      "n0",
      [request, ...bodies.map((body) => sent("n0", body))],
      "",
    );
  assertStringIncludes(why(), "must flush its output");
  assertStringIncludes(
    why({ type: "init_ok" }),
    `its last message has no 'in_reply_to', which must be the request's 'msg_id': {"src":"n0"`,
  );
  assertStringIncludes(
    why({ type: "init_ok", in_reply_to: "1" }),
    "its last message has an 'in_reply_to' that is not a number: {",
  );
  assertStringIncludes(
    why({ type: "init_ok", in_reply_to: 1 }),
    'its last message was: {"src":"n0"',
  );
  assertEquals(
    whyUninitialized("n0", [], '{"src":"n0"}'),
    'it has printed a message without a line break after it: {"src":"n0"}',
  );
});

Deno.test("a reply that didn't reach its client is explained", () => {
  const echo = { type: "echo", msg_id: 7 };
  const why = (src: string, dest: string, body: object, text?: string) => {
    const messages = [["c1", "n0", echo], ["n0", "c2", { in_reply_to: 7 }], [
      src,
      dest,
      body,
    ]].map(([src, dest, body], i) => {
      const line = JSON.stringify({ src, dest, body });
      return { sentUs: 1000 + i, src, dest, line };
    });
    const asked = { node: "n0", process: "c1.0", invokedAt: 1 };
    return findWrongReply({
      history: [{ ...asked, error: "no reply" }],
      messages,
      unfinished: text === undefined ? {} : { n0: text },
    } as unknown as TestResult) ?? "";
  };
  const reply = { type: "echo_ok", in_reply_to: 7 };
  assertStringIncludes(
    why("n0", "c1", { type: "echo_ok" }),
    `n0's reply to c1 has no 'in_reply_to', which must be`,
  );
  assertStringIncludes(
    why("n0", "c1", { ...reply, in_reply_to: 8 }),
    "n0's reply to c1 has the 'in_reply_to' 8, which must be the request's 'msg_id', 7: {",
  );
  assertStringIncludes(
    why("n0", "n0", reply),
    "n0 sent its reply to itself: 'dest' must be the request's 'src', c1: {",
  );
  assertStringIncludes(why("n0", "c0", reply), "n0 sent its reply to c0: ");
  assertStringIncludes(
    why("c1", "n0", reply),
    "'src' and 'dest' are swapped in n0's reply to c1: {",
  );
  assertEquals(
    why("n0", "c1", reply, "{}"),
    "n0 has printed a message without a line break after it: {}",
  );
  assertEquals(why("n0", "c1", reply), ""); // it came too late
  assertEquals(why("n0", "n0", { type: "other", in_reply_to: 7 }), "");
});

Deno.test("a missing reply is explained by the node's last step", () => {
  const why = (...messages: [src: string, dest: string, body: object][]) =>
    lastStep({
      history: [{
        node: "n0",
        invokedAt: 1,
        request: { type: "add" },
        error: "no reply",
      }],
      messages: messages.map(([src, dest, body], i) => ({
        sentUs: 1000 + i,
        src,
        dest,
        line: JSON.stringify({ src, dest, body }),
      })),
    } as unknown as TestResult) ?? "";
  const read = ["n0", "seq-kv", { type: "read", msg_id: 3 }] as const;
  assertStringIncludes(why(), 'n0 has printed nothing since it got "add"');
  assertStringIncludes(
    why([...read]),
    'n0 sent "read" to seq-kv, which did not reply. A handler that waits',
  );
  const reply = (body: object): [string, string, object] => [
    "seq-kv",
    "n0",
    { ...body, in_reply_to: 3 },
  ];
  assertStringIncludes(
    why([...read], reply({ type: "read_ok" })),
    'n0 sent "read" to seq-kv, got the reply, and did not reply to its client',
  );
  assertEquals(
    why([...read], reply({ type: "error", code: 20, text: "no key" })),
    'n0 sent "read" to seq-kv, got error 20 (no key), and did not reply to its client',
  );
});

Deno.test("a reply whose in_reply_to is a string is ignored, as in Maelstrom", () => {
  const clients = new Map<string, (message: Message) => void>();
  const received: Message[] = [];
  const client = new SetUpClient(
    { clients, send: () => {} },
    (reply) => received.push(reply),
  );
  client.send({ src: "c00", dest: "n0", body: { type: "init", msg_id: 1 } });
  const reply = (in_reply_to: unknown) =>
    clients.get("c0")!({
      src: "n0",
      dest: "c0",
      body: { type: "init_ok", in_reply_to: in_reply_to as number },
    });
  reply("1");
  assertEquals(received, []);
  reply(1);
  assertEquals(received.map(({ dest }) => dest), ["c00"]);
});
