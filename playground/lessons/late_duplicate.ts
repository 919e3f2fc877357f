import { HANDLERS, helloRun, inTurns } from "./hello.ts";
import { did, type Lesson, onNext, sum } from "./lesson.ts";

const ASK =
  `    node.rpc(next, { type: "hello" }, () => {}, { timeoutMs: 1500 });`;

const COUNTING = `import type { Node } from "@gyre/node";

// Waits 1.5 s for each reply, and shows how many came too late.
export function setUp(node: Node, { show }) {
  show(() => {
    const { late } = node.stats();
    const replies = late === 1 ? "1 reply" : late + " replies";
    return { text: late > 0 ? replies + " too late" : "", alert: late > 0 };
  });

${inTurns(1000, ASK)}${HANDLERS}`;

export const lateDuplicate: Lesson = {
  id: "late-duplicate",
  title: "A late reply",
  run: helloRun(COUNTING, 400),
  fromMs: 1600,
  speed: 0.25,
  idea:
    "A node waits 1.5 s for a reply. Then the request times out, and the node goes on without the reply. But the reply may just be slow.",
  question: {
    text: "What should a node do with a reply that comes after the timeout?",
    answers: ["Use it", "Ignore it", "Ask again"],
    right: 1,
  },
  task: [
    onNext("Delay the next reply", "hello_ok", ({ m }) => ({
      kind: "delay",
      message: m,
      ms: 1200,
    })),
    ", and follow the dot with the orange circle.",
  ],
  isDone: (seen) => did(seen, "delay") && sum(seen, "late") > 0,
  answer:
    "The ring ran out first, and the node has acted on that: it may have reported the other node as down, or asked again. If it also used the late reply, it would act twice on one request. So it ignores the reply.",
};
