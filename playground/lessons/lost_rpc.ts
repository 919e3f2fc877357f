import { runOf } from "../runs.ts";
import { did, type Lesson, onNext, sum } from "./lesson.ts";

const GREETING = `import type { Node } from "@gyre/node";

// With each echo, a node also says hello to another node.
// It waits 1.5 s for the reply.
export function setUp(node: Node, { show }) {
  let timedOut = 0;
  show(() => ({
    text: timedOut > 0 ? timedOut + " timed out" : "",
    alert: timedOut > 0,
  }));

  let next = 0;
  node.on("echo", ({ body }) => {
    const others = node.nodeIds.filter((id) => id !== node.nodeId);
    const other = others[next++ % others.length];
    node.rpc(other, { type: "hello" }, (error) => {
      if (error) timedOut++;
    }, { timeoutMs: 1500 });
    return { echo: body.echo };
  });
  node.on("hello", () => ({}));
}
`;

export const lostRpc: Lesson = {
  id: "lost-rpc",
  title: "A lost message",
  run: runOf("echo", {
    nodes: 3,
    operations: 60,
    durationMs: 30_000,
    meanMs: 250,
    source: GREETING,
  }),
  fromMs: 1100,
  speed: 0.25,
  idea:
    "For each client’s question, a node sends a request to another node: the gold dot. It waits for the reply while a blue ring shrinks, one per request.",
  question: {
    text: "The network loses a request. What does its sender notice?",
    answers: [
      "An error from the network",
      "Nothing, until its time is up",
      "The receiver complains",
    ],
    right: 1,
  },
  task: [
    onNext("Drop the next request", "hello", ({ m }) => ({
      kind: "drop",
      message: m,
    })),
    ", and watch the blue ring of its sender.",
  ],
  isDone: (seen) => did(seen, "drop") && sum(seen, "reaped") > 0,
  answer:
    "The ring of that request ran out, and turned red: it has timed out. Nothing else told the sender. That is why every request needs a time limit.",
};
