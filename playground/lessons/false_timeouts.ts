import { runOf } from "../runs.ts";
import { did, type Lesson, sum } from "./lesson.ts";

const IMPATIENT = `import type { Node } from "@gyre/node";

// Waits only 400 ms. That is enough while no node is slow.
export function setUp(node: Node, { show }) {
  show(() => {
    const { reaped, late } = node.stats();
    const text = reaped + " timed out (" + late + " of them answered)";
    return reaped > 0 ? { text, alert: true } : {};
  });

  let next = 0;
  node.on("echo", ({ body }) => {
    const others = node.nodeIds.filter((id) => id !== node.nodeId);
    const other = others[next++ % others.length];
    node.rpc(other, { type: "hello" }, () => {}, { timeoutMs: 400 });
    return { echo: body.echo };
  });
  node.on("hello", () => ({}));
}
`;

export const falseTimeouts: Lesson = {
  id: "false-timeouts",
  title: "A busy node",
  run: runOf("echo", {
    nodes: 3,
    operations: 240,
    durationMs: 30_000,
    meanMs: 80,
    source: IMPATIENT,
  }),
  fromMs: 400,
  speed: 0.25,
  idea:
    "Here a node waits 400 ms. While no node is busy, a reply takes 320 ms at most. No message is ever lost. So no request times out.",
  question: {
    text:
      "n1 gets busy, and needs 200 ms for each message. What do the other nodes get?",
    answers: [
      "Timeouts, as if n1 were down",
      "A warning that n1 is busy",
      "No difference",
    ],
    right: 0,
  },
  task: [
    {
      text: "Slow n1 down",
      act: () => ({
        kind: "slow",
        node: "n1",
        messageMs: 200,
        callbackMs: 20,
      }),
    },
    ", and play on.",
  ],
  isDone: (seen) => did(seen, "slow") && sum(seen, "late") > 2,
  answer:
    "Requests time out, although n1 answers each of them, only too late. So after a timeout, the work may have been done. If the limit is too short, a busy cluster looks like a broken one.",
};
