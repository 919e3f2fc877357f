import { runOf } from "../runs.ts";
import { broke, did, type Lesson, without } from "./lesson.ts";

const TWO_LEADERS = `import type { Node } from "@gyre/node";

const WAIT = 1000; // ms

// The first node that is alive leads, and hands out numbers. If the others
// don't hear it for a second, the next node takes over.
export function setUp(node: Node, { show }) {
  let next = 1;
  const heardAt = new Map<string, number>();

  function leader() {
    return node.nodeIds.find((id) =>
      id === node.nodeId || node.now() - (heardAt.get(id) ?? 0) < WAIT
    );
  }
  show(() => ({
    role: leader() === node.nodeId ? "leader" : "follower",
    text: "next: " + next,
  }));

  node.every(200, () => {
    for (const other of node.nodeIds) {
      if (other === node.nodeId) continue;
      node.send(other, { type: "alive", next });
    }
  });
  node.on("alive", ({ src, body }) => {
    heardAt.set(src, node.now());
    next = Math.max(next, body.next);
  });

  node.on("number", () => ({ id: next++ }));
  node.on("generate", async () => {
    if (leader() === node.nodeId) return { id: next++ };
    const { id } = await node.rpc(leader(), { type: "number" });
    return { id };
  });
}
`;

export const splitBrain: Lesson = {
  id: "split-brain",
  title: "A leader is cut off",
  run: runOf("unique-ids", {
    nodes: 3,
    operations: 150,
    meanMs: 40,
    durationMs: 30_000,
    source: TWO_LEADERS,
  }),
  fromMs: 320,
  speed: 0.25,
  idea:
    "Clients can always reach all nodes, and ask any of them for a new number. No number may be handed out twice. So only the leader, n0, hands them out. If the others don’t hear n0 for a second, n1 takes over.",
  question: {
    text: "n0 is not down, but cut off from the others. How many nodes lead?",
    answers: ["None", "One", "Two"],
    right: 2,
  },
  task: [
    {
      text: "Cut n0 off",
      act: (frame) =>
        frame.nodes.some(({ shown }) => Number(/\d+/.exec(shown ?? "")) > 2)
          ? { kind: "partition", groups: without("n0", frame) }
          : undefined,
    },
    ", and play until the run stops.",
  ],
  // After a crash, n0 forgets its numbers, so a single leader hands them out twice.
  isDone: (seen) =>
    (did(seen, "partition") || did(seen, "cut")) && !did(seen, "crash") &&
    broke(seen),
  answer:
    "Both leaders have handed out the same number. Followers pass on the numbers of their leader, and clients reach both sides. The next two lessons show a way out: a leader needs a majority, both to be elected and to answer.",
};
