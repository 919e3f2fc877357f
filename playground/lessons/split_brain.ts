/** A lesson: a partition can leave two leaders. */
import type { Frame } from "../frame.ts";
import { createRun } from "../runs.ts";
import {
  changesOf,
  hasFailed,
  isIsolated,
  isolate,
  type Lesson,
} from "./lesson.ts";

const TWO_LEADERS = `import type { Node } from "@gyre/node";

const WAIT = 1000; // ms

// The first node that is alive leads, and hands out numbers. If the others
// don't hear it for a second, the next node takes over.
export function setUp(node: Node, { show }) {
  let next = 1;
  const given: number[] = []; // only for the label
  const heardAt = new Map<string, number>();

  function leader() {
    return node.nodeIds.find((id) =>
      id === node.nodeId || node.now() - (heardAt.get(id) ?? 0) < WAIT
    );
  }
  show(() => ({
    role: leader() === node.nodeId ? "leader" : "follower",
    text: given.length > 0 ? "gave out " + given.slice(-3).join(", ") : "",
  }));

  function tellOthers() {
    for (const other of node.nodeIds) {
      if (other === node.nodeId) continue;
      node.send(other, { type: "alive", next });
    }
  }
  node.every(200, tellOthers);
  node.on("alive", ({ src, body }) => {
    heardAt.set(src, node.now());
    next = Math.max(next, body.next);
  });

  function handOut() {
    const id = next++;
    given.push(id);
    tellOthers();
    return { id };
  }
  node.on("number", handOut);
  node.on("generate", async () => {
    if (leader() === node.nodeId) return handOut();
    const { id } = await node.rpc(leader(), { type: "number" }, { timeoutMs: 400 });
    return { id };
  });
}
`;

/**
 * Whether the leader has handed out at least two numbers, and all nodes have
 * heard of them.
 */
function isGoodMomentToCut({ nodes, waitingClients, flying }: Frame): boolean {
  // A label such as "gave out 1, 2" ends with the latest number.
  const hasHandedOutTwo = nodes.some(({ shown = "" }) => {
    const [latest] = /\d+$/.exec(shown) ?? [];
    return latest !== undefined && Number(latest) > 1;
  });
  const isLeaderQuiet = flying.every(({ src }) => src !== "n0");
  return hasHandedOutTwo && waitingClients.length === 0 && isLeaderQuiet;
}

export const splitBrain: Lesson = {
  id: "split-brain",
  title: "A leader is cut off",
  run: createRun("unique-ids", {
    nodes: 3,
    clients: 1,
    operations: 150,
    meanMs: 40,
    durationMs: 30_000,
    source: TWO_LEADERS,
  }),
  fromMs: 320,
  speed: 0.25,
  idea:
    "A client asks any node for a new number. None may be given out twice, so only the leader, n0, gives them out. If the others don’t hear n0 for a second, n1 takes over.",
  question: {
    text: "n0 is not down, but cut off from the others. How many nodes lead?",
    answers: ["None", "One", "Two"],
    right: 2,
  },
  task: [
    {
      text: "Cut n0 off",
      act: (frame) =>
        isGoodMomentToCut(frame)
          ? { kind: "partition", groups: isolate("n0", frame) }
          : undefined,
    },
    ", and play until the run stops.",
  ],
  // A crash doesn't count. It makes n0 forget its numbers, so the check would
  // fail even with a single leader.
  isDone: (state) =>
    isIsolated("n0", state.frame) && changesOf(state, "crash").length === 0 &&
    hasFailed(state, "unique-ids"),
  mistake: ({ broken: [violation], nodes }) => {
    if (violation === undefined) return undefined;
    const leaders = nodes.filter(({ role }) => role === "leader");
    return { nodes: leaders.map(({ id }) => id), text: violation.said };
  },
  answer:
    "Both leaders have handed out the same number. The client reaches both sides, so it got it twice. The next two lessons show a way out: a leader needs a majority, both to be elected and to answer.",
};
