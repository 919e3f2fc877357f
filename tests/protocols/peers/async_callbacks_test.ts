/** Async functions in the options of `Gossip` and the fan-outs. */
import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import {
  type Answer,
  Gossip,
  RpcError,
  rpcHedged,
  rpcQuorum,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const VOTE = { type: "vote" };
const isGood = ({ reply }: Answer) => Promise.resolve(reply.granted === true);

/** Answers the requests that the node has sent since the last call. */
async function vote(test: TestNode, granted: Record<string, boolean>) {
  for (const { dest, body } of test.sent()) {
    const reply = { granted: granted[dest], in_reply_to: body.msg_id! };
    await test.deliver({ src: dest, body: { type: "vote_ok", ...reply } });
  }
}

Deno.test("refused votes don't win a quorum if `isGood` is async", async () => {
  const test = new TestNode((node) => {
    node.on("campaign", async () => {
      await rpcQuorum(node, node.peers, VOTE, 1, { isGood });
      return {};
    });
  });
  await test.deliver({ src: "c1", body: { type: "campaign", msg_id: 1 } });
  await vote(test, { n2: false, n3: false });
  assertEquals(test.sent().map(({ body }) => body.type), ["error"]);
});

Deno.test("rpcHedged asks the next node once an async `isGood` has refused a reply", async () => {
  const test = new TestNode(() => {});
  const answer = rpcHedged(test.node, ["n2", "n3"], VOTE, { isGood });
  await vote(test, { n2: false });
  await vote(test, { n3: true });
  assertEquals((await answer).from, "n3");
});

Deno.test("a verdict of `isGood` that comes after the quorum changes nothing", async () => {
  const test = new TestNode(() => {});
  const { node } = test;
  const answers = rpcQuorum(node, ["n2", "n3", "n4"], VOTE, 1, {
    async isGood({ from }) {
      await node.sleep(from === "n3" ? 10 : 20);
      if (from === "n4") throw new Error("too late");
      return true;
    },
  });
  await vote(test, {});
  await test.advance(20);
  assertEquals((await answers).map(({ from }) => from), ["n3"]);
});

Deno.test("rpcQuorum rejects with the rejection of `isGood`, and cancels its RPCs", async () => {
  const test = new TestNode(() => {});
  const isGood = () => Promise.reject(new SyntaxError("no verdict"));
  const call = () => rpcQuorum(test.node, ["n2", "n3"], VOTE, 1, { isGood });
  await Promise.all([assertRejects(call, SyntaxError), vote(test, {})]);
  assertEquals(test.node.stats().cancelled, 1);
});

Deno.test("an abort ends the wait for `isGood`", async () => {
  const test = new TestNode(() => {});
  const controller = new AbortController();
  const answers = rpcQuorum(test.node, ["n2"], VOTE, 1, {
    isGood: () => new Promise(() => {}),
    signal: controller.signal,
  });
  await vote(test, {});
  controller.abort();
  await assertRejects(() => answers, RpcError, "aborted");
});

for (const name of ["merge", "join", "split", "full", "topology"]) {
  Deno.test(`Gossip refuses an async \`${name}\``, () => {
    const gossip = new Gossip<number[]>(new TestNode(() => {}).node, {
      merge: (numbers) => numbers,
      join: (a, b) => [...a, ...b],
      full: () => undefined,
      [name]: () => Promise.reject(new Error("must not end the process")),
    });
    const addTwice = () => [[1], [2]].forEach((update) => gossip.add(update));
    assertThrows(addTwice, TypeError, `'${name}' must be synchronous`);
  });
}

Deno.test("rpcQuorum: `isGood` can't change the answer that it judges", async () => {
  const test = new TestNode(() => {});
  const call = rpcQuorum(test.node, ["n2"], VOTE, 1, {
    isGood(answer) {
      answer.from = "nobody";
      return delete answer.reply.granted;
    },
  });
  await vote(test, { n2: true });
  assertEquals((await call).map(({ from, reply }) => [from, reply.granted]), [[
    "n2",
    true,
  ]]);
});
