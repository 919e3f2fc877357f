/** A lesson: a leader that is cut off must not answer reads. */
import type { Frame } from "../frame.ts";
import {
  findSettledLeader,
  isolate,
  type Lesson,
  newClientId,
} from "./lesson.ts";
import { raftRun } from "./raft.ts";

/**
 * Returns the node that is cut off from all others. That is the old leader,
 * even after it has stepped down.
 */
function findIsolated({ nodes, cuts }: Frame): string | undefined {
  return nodes.find(({ id }) =>
    cuts.filter(({ src }) => src === id).length === nodes.length - 1
  )?.id;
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
  isDone: ({ panels: { asked }, frame }) =>
    asked.some(({ f, node, outcome }) =>
      f === "read" && (outcome === "failed" || outcome === "unanswered") &&
      frame.cuts.some(({ src }) => src === node)
    ),
  answer:
    "The client got no value. The old leader can’t know whether the others have changed it since. So it may only reply while it reaches a majority. It reached nobody. Gyre’s leaders then step down, which Raft’s paper doesn’t require.",
};
