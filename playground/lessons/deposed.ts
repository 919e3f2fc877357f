/** A lesson: a leader that is cut off must not answer reads. */
import type { Frame } from "../frame.ts";
import {
  changesOf,
  findLeader,
  findSettledLeader,
  isIsolated,
  isolate,
  type Lesson,
  type LessonState,
  newClientId,
  nodeOf,
} from "./lesson.ts";
import { raftRun } from "./raft.ts";

/**
 * Returns the node that is cut off from all others. That is the old leader,
 * even after it has stepped down.
 */
function findIsolated(frame: Frame): string | undefined {
  return frame.nodes.find(({ id }) => isIsolated(id, frame))?.id;
}

/** Whether the user has cut a leader off and then asked it for a value, in vain. */
function hasAskedInVain(seen: LessonState): boolean {
  const cuts = changesOf(seen, "partition", "cut");
  return changesOf(seen, "ask").some(({ number, before }) => {
    const request = seen.panels.asked.find((asked) => asked.number === number);
    if (request?.f !== "read") return false;
    const { node, outcome } = request;
    const hasLed = cuts.some((cut) =>
      cut.number < number && findLeader(cut.before)?.id === node
    );
    // A node that is down or paused answers nobody, whatever it believes.
    const isOnlyCutOff = isIsolated(node, before) &&
      isIsolated(node, seen.frame) &&
      nodeOf(node, before)?.state === "up";
    return hasLed && isOnlyCutOff &&
      (outcome === "failed" || outcome === "unanswered");
  });
}

export const deposed: Lesson = {
  id: "deposed",
  title: "The old leader",
  run: raftRun(190, { clientTimeoutMs: 1000 }),
  fromMs: 200,
  speed: 0.1,
  idea:
    "A leader that is cut off doesn’t notice it at once. For a moment, it still believes that it leads. But the others will soon elect another one, which may change the data.",
  question: {
    text:
      "A client asks the old leader for a value. What must the old leader do?",
    answers: [
      "Reply with the value that it has",
      "Not reply with a value",
      "Ask the client to vote",
    ],
    right: 1,
  },
  task: [
    {
      text: "Cut the leader off",
      pauses: true,
      act: (frame) => {
        const leader = findSettledLeader(frame);
        if (leader === undefined) return undefined;
        return {
          kind: "partition",
          groups: isolate(leader.id, frame),
        };
      },
    },
    ". Then ",
    {
      text: "ask it for key 0",
      act: (frame) => {
        const node = findIsolated(frame);
        if (node === undefined) return undefined;
        return {
          kind: "ask",
          client: newClientId(frame), // an existing client may still be waiting for a reply
          node,
          operation: { f: "read", key: 0 },
        };
      },
    },
    " as a new client, and play until the client gives up.",
  ],
  isDone: hasAskedInVain,
  answer:
    "The client got no value. The old leader can’t know whether the others have changed it since. So it may only reply while it reaches a majority. It reached nobody. Gyre’s leaders then step down, which Raft’s paper doesn’t require.",
};
