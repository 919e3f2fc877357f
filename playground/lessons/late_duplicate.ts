/** A lesson: a reply that comes after its timeout is ignored. */
import { HANDLERS, helloRun, inTurns } from "./hello.ts";
import {
  changesOf,
  findTimedOut,
  growthOf,
  type Lesson,
  messageOf,
  onNext,
} from "./lesson.ts";

const ASK =
  `    node.rpc(next, { type: "hello" }, () => {}, { timeoutMs: 1500 });`;

const COUNTING = `import type { Node } from "@gyre/node";

// Waits 1.5 s for each reply, and shows if one came too late.
export function setUp(node: Node, { show }) {
  show(() => {
    const { reaped, late } = node.stats();
    const text = late > 0 ? "ignored a late reply" : "timed out";
    return reaped > 0 ? { text, alert: late === 0 } : {};
  });

${inTurns(1000, ASK)}${HANDLERS}`;

export const lateDuplicate: Lesson = {
  id: "late-duplicate",
  title: "A late reply",
  run: helloRun(COUNTING, 400),
  fromMs: 1600,
  speed: 0.25,
  idea:
    "A node waits 1.5 s for a reply. Then it treats the request as failed. But the reply may just be slow.",
  question: {
    text: "The reply comes after the timeout. What does the node do?",
    answers: [
      "It uses the reply after all",
      "It ignores the reply",
      "It asks again",
    ],
    right: 1,
  },
  task: [
    onNext("Delay a reply", "hello_ok", ({ m }) => ({
      kind: "delay",
      message: m,
      ms: 1200,
    })),
    ", and follow the dot with the orange circle.",
  ],
  isDone: (seen) =>
    changesOf(seen, "delay").some((made) => {
      const asker = findTimedOut(made, seen.frame);
      const period = { before: made.before, after: seen.frame };
      return messageOf(made)?.isReply === true && asker !== undefined &&
        growthOf(asker, "late", period) > 0;
    }),
  answer:
    "The ring ran out first, and the node has dealt with the failure. If it also used the reply, it would finish one request twice. So each request ends once: with a reply or a timeout.",
};
