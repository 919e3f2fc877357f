/** A lesson: Raft elects a new leader after a crash. */
import {
  changesOf,
  findLeader,
  findSettledLeader,
  type Lesson,
  type LessonState,
} from "./lesson.ts";
import { FIRST_TERM, raftRun } from "./raft.ts";

/** Whether the user has stopped or cut off a leader, and another node leads a later term. */
function hasNextLeader(seen: LessonState): boolean {
  const { frame } = seen;
  const next = findLeader(frame);
  const changes = changesOf(seen, "crash", "pause", "partition", "cut");
  return changes.some(({ change, before }) => {
    const old = findLeader(before);
    if (old === undefined || next === undefined) return false;
    const isHit = "node" in change
      ? change.node === old.id
      : frame.cuts.some(({ src, dest }) => src === old.id && dest === next.id);
    return isHit && (next.term ?? 0) > (old.term ?? 0);
  });
}

export const election: Lesson = {
  id: "election",
  title: "The next leader",
  run: raftRun(150),
  fromMs: 200,
  speed: 0.1,
  idea:
    "These nodes elect a leader with Raft. The leader sends messages all the time. Each message refills the orange ring of the node that gets it. How long a ring lasts is random.",
  question: {
    text: "The leader crashes. Which node leads next?",
    answers: [
      "The one with the lowest number",
      "One whose ring runs out early",
      "All that are left",
    ],
    right: 1,
  },
  task: [
    {
      text: "Crash the leader",
      isOver: (frame) => {
        // The crash has happened if a node is down and nobody leads, or if a new leader does.
        const term = findLeader(frame)?.term;
        return term === undefined
          ? frame.nodes.some(({ state }) => state === "down")
          : term > FIRST_TERM;
      },
      act: (frame) => {
        const leader = findSettledLeader(frame);
        if (leader === undefined) return undefined;
        return { kind: "crash", node: leader.id };
      },
    },
    ", and watch the rings.",
  ],
  isDone: hasNextLeader,
  answer:
    "When a node’s ring runs out, it asks whether it could win (pre-candidate), and then for votes. The first to get three of five votes leads. Each node votes once per term, and only for a node whose data is at least as new as its own. The new term has a new colour.",
};
