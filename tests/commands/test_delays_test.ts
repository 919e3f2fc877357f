/** The results that a busy machine could explain. */
import { assertEquals } from "@std/assert";
import { mayBeDelayed } from "../../lib/commands/test_delays.ts";
import type { FakeProgram } from "../runner/fake_machine.ts";
import { testProgram } from "../runner/test_program.ts";

/** Sends each value to its peers once, after a wait. */
const sendsOnce = (waitMs: number): FakeProgram => (node) => {
  const messages: number[] = [];
  return ({ type, message }) => {
    if (type === "read") return { messages };
    if (message !== undefined) messages.push(message);
    if (type !== "broadcast") return {};
    node.sleep(waitMs).then(() => {
      for (const peer of node.peers) node.call(peer, { type: "news", message });
    });
    return {};
  };
};

async function judge(line: string, program: FakeProgram, recoveryMs = 10_000) {
  const test = await testProgram(line, program);
  return [test.passed, mayBeDelayed(test.result, test, { recoveryMs })];
}

Deno.test("a delay can explain a missing value, unless a partition lost it and the nodes had time", async () => {
  assertEquals(await judge("3b", sendsOnce(12_000)), [false, true]);
  assertEquals(await judge("3c", sendsOnce(0)), [false, false]);
  assertEquals(await judge("3c", sendsOnce(0), 1000), [false, true]);
});

Deno.test("a delay can't explain a duplicate id", async () => {
  const same = () => () => ({ id: 1 });
  assertEquals(await judge("2 --time-limit 1", same), [false, false]);
});

Deno.test("a delay can explain the unanswered requests of a pass", async () => {
  const silentAtEnd: FakeProgram = (node) => {
    const handle = sendsOnce(0)(node);
    let isOver = false;
    node.sleep(25_000).then(() => isOver = node.id === "n0");
    return (body, src) => isOver ? new Promise(() => {}) : handle(body, src);
  };
  assertEquals(await judge("3b", sendsOnce(0)), [true, false]);
  assertEquals(await judge("3b", silentAtEnd), [true, true]);
});
