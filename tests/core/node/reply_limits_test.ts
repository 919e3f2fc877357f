import { assertEquals, assertStringIncludes } from "@std/assert";
import { ReplyLimits } from "../../../lib/core/node/reply_limits.ts";
import { RequestTimes } from "../../../lib/core/node/request_times.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

Deno.test("reply limits: an open request keeps its time, and a copy has the client's latest", () => {
  const times = new RequestTimes();
  const request = { src: "c1" };
  times.recordLatest("c1", 1);
  times.recordUnanswered(request, 1);
  times.recordLatest("c1", 2);
  assertEquals(
    [times.readableAt(request), times.readableAt({ ...request })],
    [1, 2],
  );
});

Deno.test("reply limits: only the latest 10,000 clients are remembered", () => {
  const times = new RequestTimes();
  for (let i = 0; i <= 10_000; i++) times.recordLatest(`c${i}`, 7);
  assertEquals(["c0", "c1"].map((src) => times.readableAt({ src })), [
    undefined,
    7,
  ]);
});

Deno.test("reply limits: a new limit and the ids from init apply at once", () => {
  const limits = new ReplyLimits(100, () => {});
  const expiry = (src: string, nodeIds = ["n2"]) =>
    limits.expiryOf({ src, type: "read", readableAt: 1 }, nodeIds);
  assertEquals(
    [expiry("n2", []), expiry("n2"), expiry("c1")],
    [101, undefined, 101],
  );
  limits.set("read", 5);
  assertEquals(expiry("c1"), 6);
  for (const service of ["lin-kv", "seq-kv", "lww-kv", "lin-tso"]) {
    assertEquals(expiry(service), undefined);
  }
});

for (
  const [kind, result] of [
    ["nothing", undefined],
    ["a promise", Promise.resolve()],
  ] as const
) {
  Deno.test(`reply limits: after a handler has returned ${kind}, a newer request doesn't extend its time`, async () => {
    const test = new TestNode((node) =>
      node.on("read", (request) => {
        node.after(120, () => node.reply(request, {}));
        return result;
      }), { replyLimitMs: 100 });
    await test.advance(1000);
    for (const msg_id of [1, 2]) {
      await test.deliver({ src: "c1", body: { type: "read", msg_id } });
      await test.advance(60);
    }
    assertEquals(test.sent(), []);
    assertStringIncludes(
      String(test.logged.at(-1)),
      'warn,dropped the reply to "read" from c1: it took 120 ms',
    );
    test.node.send("c1", { type: "news", in_reply_to: null });
    await test.advance(500);
    test.node.send("c1", { type: "news" });
    assertEquals(test.sent().map(({ body }) => body), [
      { type: "news" },
      { type: "news" },
    ]);
  });
}

Deno.test("reply limits: consecutive requests expire by their own sender, type and time", () => {
  const limits = new ReplyLimits(100, () => {});
  limits.set("slow", 500);
  const expiryOf = (src: string, type: string, readableAt?: number) =>
    limits.expiryOf({ src, type, readableAt }, ["n1", "n2"]);
  assertEquals(expiryOf("c1", "read", 1), 101);
  assertEquals(expiryOf("c1", "read", 2), 102);
  assertEquals(expiryOf("c1", "read"), undefined);
  assertEquals(expiryOf("c1", "slow", 2), 502);
  assertEquals(expiryOf("n2", "slow", 2), undefined);
  assertEquals(expiryOf("n2", "slow", 3), undefined);
  assertEquals(expiryOf("c1", "slow", 3), 503);
});
