/** Nodes that wait for each other, and stuck nodes that only look like it. */
import { doesNotMatch, match } from "node:assert";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { assertEquals } from "@std/assert";
import { MUTUAL_WAIT } from "../../../../lib/tools/diagnosis/stacks/mutual_wait.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import { resultOf } from "../../../support/diagnosis/scripted_result.ts";

const TEST = "3b --node-count 3 --time-limit 2 --rate 20 --latency 100";
const WAIT = /seem to wait for each other's replies: n\d sent "copy" to n\d/;
const never = () => new Promise<never>(() => {});

Deno.test("mutual wait: nodes that handle one message at a time wait for each other", async () => {
  const program: FakeProgram = (node) => {
    let turn: Promise<unknown> = Promise.resolve();
    const seen: unknown[] = [];
    return ({ type, message }) =>
      turn = turn.then(async () => {
        if (message !== undefined) seen.push(message);
        for (const peer of type === "broadcast" ? node.peers : []) {
          await node.call(peer, { type: "copy", message });
        }
        return type === "read" ? { messages: seen } : {};
      });
  };
  const { text, result } = await testProgram(TEST, program);
  match(text, WAIT);
  // If later messages were not kept, the nodes may have gone on.
  result.messageCount++;
  assertEquals(MUTUAL_WAIT.risks!(result), []);
});

Deno.test("mutual wait: stuck nodes whose messages never needed a reply don't wait", async () => {
  const program: FakeProgram = (node) => {
    let sent = 0;
    return ({ type, message }) => {
      if (type === "copy" || sent === 3) return never();
      if (type !== "broadcast") return type === "read" ? { messages: [] } : {};
      node.call(node.peers[0]!, { type: "copy", message });
      return ++sent === 3 ? never() : {};
    };
  };
  const { text } = await testProgram(TEST, program);
  match(text, /stuck|No final read/);
  doesNotMatch(text, WAIT);
});

Deno.test("mutual wait: it is an observation in a failed run, and a hint in a valid one", () => {
  const result = resultOf((run) => {
    for (const [node, peer] of [["n0", "n1"], ["n1", "n0"]] as const) {
      run.operation(
        { f: "add", node, unanswered: "timeout", completedAt: 5000 },
        () => run.ask(node, peer, { type: "copy" }),
      );
    }
  });
  const notes = [
    ...MUTUAL_WAIT.notes!(examined(result)),
    ...MUTUAL_WAIT.risks!(result),
  ];
  assertEquals(notes.map(({ label }) => label), ["Seen", "Hint"]);
});
