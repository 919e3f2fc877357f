/** Tests that end early report what their history already proves, and nothing else. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import {
  broadcast,
  counter,
  every,
  retrying,
  tellAll,
} from "../../support/report/advice_nodes.ts";
import type { FakeProgram, Fields } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const counting: FakeProgram = () => {
  let id = 0;
  return () => ({ id: id++ });
};

Deno.test("after Ctrl-C, duplicate ids fail the test", async () => {
  const { text, verdict } = await testProgram("2", counting, 200);
  assertEquals(verdict, "invalid");
  match(
    text,
    /^Challenge 2, unique IDs: failed\. Operations 0 and 1 both got 0/,
  );
  match(text, /The test ended early \(interrupted\)/);
});

Deno.test("after a flood, duplicate ids fail the test", async () => {
  const { text } = await testProgram("2 --virtual-time", (node) => {
    every(node, 100, () => node.send(node.peers[0]!, { type: "hello" }));
    const handle = counting(node);
    return (body, src) =>
      body.type === "generate"
        ? handle(body, src)
        : { type: "error", code: 10 };
  });
  match(
    text,
    /failed\. Operations 0 and 1 both got 0[^]*ended early[^]*Errors answer errors/,
  );
});

/** Replies late, so that other clients see the effects of open requests. */
const slow = (program: FakeProgram): FakeProgram => (node) => {
  const handle = program(node);
  return async (body, src) => {
    const reply = structuredClone(await handle(body, src));
    await node.sleep(Number(src.slice(1)) % 2 * 70);
    return reply;
  };
};

const log: FakeProgram = () => {
  const logs: Record<string, number[]> = {};
  return ({ type, key, msg, offsets }): Fields => {
    if (type === "send") return { offset: (logs[key] ??= []).push(msg) - 1 };
    if (type !== "poll") {
      return type === "commit_offsets" ? {} : { offsets: {} };
    }
    const polled = Object.keys(offsets).map((
      key,
    ) => [key, [...(logs[key] ?? []).entries()].slice(offsets[key])]);
    return { msgs: Object.fromEntries(polled) };
  };
};

const transactions: FakeProgram = () => {
  const values: Fields = {};
  return ({ txn }) => ({
    txn: txn.map(([f, key, value]: [string, number, number]) => {
      if (f === "r") return [f, key, values[key] ?? null];
      values[key] = f === "w" ? value : [...values[key] ?? [], value];
      return [f, key, value];
    }),
  });
};

const register: FakeProgram = (node) => ({ msg_id: _, ...body }) =>
  node.call("lin-kv", body);

const CORRECT: Record<string, FakeProgram> = {
  "1 --rate 100": () => ({ echo }) => ({ echo }),
  "3b --latency 1000 --rate 100": broadcast(tellAll),
  "3c --nemesis-interval 0.1": retrying(500),
  "4": counter({}),
  "5a": log,
  "6a": transactions,
  "-w txn-list-append --node-count 1 --concurrency 4 --rate 100": transactions,
  "-w lin-kv --concurrency 2n --rate 100": register,
};

for (const [args, program] of Object.entries(CORRECT)) {
  Deno.test(`after Ctrl-C, a correct node has no verdict: ${args}`, async () => {
    for (const ms of [1, 120, 333, 800, 1500]) {
      const { text, verdict } = await testProgram(args, slow(program), ms);
      assertEquals(verdict, "unknown", text);
    }
  });
}
