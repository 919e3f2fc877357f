import { runOf } from "../runs.ts";
import type { Frame } from "../frame.ts";
import { type Lesson, without } from "./lesson.ts";

const GOSSIP = `import type { Node } from "@gyre/node";

// Each node regularly tells all others everything that it knows.
export function setUp(node: Node, { show }) {
  const known = new Set<number>();
  const latest = () => [...known].sort((a, b) => a - b).slice(-3);
  show(() => "news " + latest().map((number) => "#" + number).join(" "));

  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...known] }));
  node.on("broadcast", ({ body }) => {
    known.add(body.message);
    return {};
  });

  node.every(700, () => {
    for (const other of node.nodeIds) {
      if (other === node.nodeId) continue;
      node.send(other, { type: "gossip", known: [...known] });
    }
  });
  node.on("gossip", ({ body }) => {
    for (const message of body.known) known.add(message);
  });
}
`;

/** The time after which each node has got all that the others knew, in ms. */
const ROUND_MS = 1000;

/** The number of news that a node shows, as in its code. */
const MOST_SHOWN = 3;

/** Returns the latest news that each node knows. */
function newsIn({ nodes }: Frame): number[][] {
  return nodes.map(({ shown = "" }) => (shown.match(/\d+/g) ?? []).map(Number));
}

/** Whether n0 lacks something that another node knows. */
export function lacksNews(frame: Frame): boolean {
  const [own = [], ...others] = newsIn(frame);
  // Earlier news than the first one in a full list is known.
  const first = own.length < MOST_SHOWN ? -Infinity : Math.min(...own);
  return others.flat().some((one) => one > first && !own.includes(one));
}

export const gossip: Lesson = {
  id: "gossip",
  title: "Missed news",
  run: {
    ...runOf("broadcast", {
      seed: 57,
      nodes: 5,
      operations: 120,
      durationMs: 120_000, // enough to talk about it while n0 is cut off
      source: GOSSIP,
    }),
    leavesOut: true, // with this seed, the reads: they would leave gaps in the numbers of the news
  },
  speed: 0.5,
  idea:
    "A client tells one node some news, and all nodes should know it. So each node regularly tells the others all that it knows. Below each node, you see the numbers of its latest news.",
  question: {
    text:
      "n0 is cut off for a while, and misses some news. When does n0 learn it?",
    answers: [
      "Never, unless a client repeats it",
      "Soon after it is connected again",
      "Only after a restart",
    ],
    right: 1,
  },
  task: [
    {
      text: "Cut n0 off",
      act: (frame) => ({ kind: "partition", groups: without("n0", frame) }),
    },
    " and play until it lacks some news. Then ",
    {
      text: "connect it again",
      act: (frame) => {
        return frame.cuts.length > 0 && lacksNews(frame)
          ? { kind: "partition", groups: [frame.nodes.map(({ id }) => id)] }
          : undefined;
      },
    },
    ".",
  ],
  isDone: ({ frame, panels }) => {
    const { intervention } =
      panels.interventions.findLast((one) =>
        one.outcome === "done" &&
        ["partition", "mend"].includes(one.intervention.kind)
      ) ?? {};
    return intervention !== undefined && frame.cuts.length === 0 &&
      frame.nowMs > intervention.atMs! + ROUND_MS &&
      new Set(newsIn(frame).map(String)).size === 1;
  },
  answer:
    "n0 has caught up. Nobody had to remember what it had missed, because each message contains everything.",
};
