/** A lesson: a busy node looks like one that is down. */
import { HANDLERS, helloRun } from "./hello.ts";
import {
  changesOf,
  growthOf,
  type Lesson,
  type LessonState,
  nodeOf,
} from "./lesson.ts";

const IMPATIENT = `import type { Node } from "@gyre/node";

// The others ask n1, and wait only 400 ms. That is enough while it isn't busy.
export function setUp(node: Node, { show }) {
  show(() => {
    const { reaped, late } = node.stats();
    const text = reaped + " timed out" + (late > 0 ? " (late replies)" : "");
    return reaped > 0 ? { text, alert: true } : {};
  });

  node.every(600, () => {
    if (node.nodeId === "n1") return;
    node.rpc("n1", { type: "hello" }, () => {}, { timeoutMs: 400 });
  });
${HANDLERS}`;

/** This many late replies show that the timeouts are no accident. */
const SEVERAL_REPLIES = 3;

/** Whether n1 is slow, and several of its replies have come too late since. */
function hasLateReplies(seen: LessonState): boolean {
  const after = seen.frame;
  const slowing = changesOf(seen, "slow").findLast(({ change }) =>
    "node" in change && change.node === "n1"
  );
  if (!slowing || nodeOf("n1", after)?.state !== "slow") return false;
  const period = { before: slowing.before, after };
  const late = growthOf("n0", "late", period) + growthOf("n2", "late", period);
  return late >= SEVERAL_REPLIES;
}

export const falseTimeouts: Lesson = {
  id: "false-timeouts",
  title: "A busy node",
  run: helloRun(IMPATIENT, 130),
  fromMs: 750,
  speed: 0.25,
  idea:
    "n0 and n2 ask n1, and wait 400 ms for each reply. It comes after 260 ms, and no message is lost. So no request times out.",
  question: {
    text:
      "n1 gets busy: after each reply, it does other work for half a second. What do the other nodes get?",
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
        messageMs: 500,
        callbackMs: 20,
      }),
    },
    ", and watch the rings.",
  ],
  isDone: hasLateReplies,
  answer:
    "Requests time out, although n1 answers each of them in the end. So after a timeout, the work may have been done. If the limit is too short, a busy node looks like a broken one.",
};
