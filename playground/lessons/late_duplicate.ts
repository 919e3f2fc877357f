import { HANDLERS, helloRun, inTurns } from "./hello.ts";
import { did, type Lesson, onNext, sum } from "./lesson.ts";

const ASK =
  `    node.rpc(next, { type: "hello" }, () => {}, { timeoutMs: 1500 });`;

const COUNTING = `import type { Node } from "@gyre/node";

// Waits 1.5 s for each reply, and shows if one came too late.
export function setUp(node: Node, { show }) {
  show(() => {
    const { reaped, late } = node.stats();
    const text = late > 0 ? "no reply in time, late one ignored" : "no reply in time";
    return reaped > 0 ? { text, alert: true } : {};
  });

${inTurns(1000, ASK)}${HANDLERS}`;

export const lateDuplicate: Lesson = {
  id: "late-duplicate",
  title: "A late reply",
  run: helloRun(COUNTING, 400),
  fromMs: 1600,
  speed: 0.25,
  idea:
    "A node waits 1.5 s for a reply. Then it tells its program: no reply in time. But the reply may just be slow.",
  question: {
    text: "The reply comes after the timeout. What does the node do?",
    answers: [
      "It tells its program: a reply after all",
      "It ignores the reply",
      "It asks again",
    ],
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
    "The ring ran out first, so the program has dealt with a failure. A second result for the same request would surprise it. So each request has exactly one: a reply or a timeout.",
};
