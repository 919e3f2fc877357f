/** A lesson: gossip lets a node catch up after a partition. */
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Frame, NodeView, Scene } from "../frame.ts";
import { createRun } from "../runs.ts";
import {
  changesOf,
  isIsolated,
  isolate,
  type Lesson,
  type LessonState,
} from "./lesson.ts";

const GOSSIP = `import type { Node } from "@gyre/node";

// Each node regularly tells all others everything that it knows.
export function setUp(node: Node, { show }) {
  const known = new Set<number>();
  show(() => known.size === 0 ? "no news yet" : "has news " + ranges(known));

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

// Only for the label: "#0–2, #5" for 0, 1, 2 and 5.
function ranges(known: Set<number>) {
  const sorted = [...known].sort((a, b) => a - b);
  return sorted.filter((first) => !known.has(first - 1)).map((first) => {
    const last = sorted.find((one) => one >= first && !known.has(one + 1));
    return "#" + first + (last === first ? "" : "–" + last);
  }).join(", ");
}
`;

/** The time that one round of gossip needs to reach all nodes, in ms. */
const ROUND_MS = 1000;

/** A number or a range in a node's label, such as "5" or "0–2". */
const RANGE = /(\d+)(?:–(\d+))?/g;

/**
 * Parses a node's label, and returns the numbers of the news that the node has.
 */
function listNews({ shown = "" }: NodeView): number[] {
  const news: number[] = [];
  for (const [, first, last = first] of shown.matchAll(RANGE)) {
    for (let n = Number(first); n <= Number(last); n++) news.push(n);
  }
  return news;
}

/** Whether n0 lacks something that all other nodes know. */
export function lacksNews({ nodes }: Scene): boolean {
  const [own = [], ...others] = nodes.map(listNews);
  return others.flat().some((number) =>
    !own.includes(number) && others.every((news) => news.includes(number))
  );
}

function hasMissedNews(scene: Scene): boolean {
  return isIsolated("n0", scene) && lacksNews(scene);
}

/** Returns the action that reconnects all nodes, once n0 has missed some news. */
function reconnect(frame: Frame): InterventionAction | undefined {
  if (!hasMissedNews(frame)) return undefined;
  const allNodes = frame.nodes.map(({ id }) => id);
  return { kind: "partition", groups: [allNodes] };
}

/**
 * Whether n0 had missed news when the user reconnected it, and all nodes have the
 * same news one round later.
 */
function hasCaughtUp(seen: LessonState): boolean {
  const { nodes, cuts, nowMs } = seen.frame;
  // A partition with a single group connects all nodes.
  const reconnection = changesOf(seen, "partition", "mend")
    .findLast(({ before }) => hasMissedNews(before));
  const connectedMs = reconnection?.change.atMs;
  if (connectedMs === undefined || cuts.length > 0) return false;
  const versions = new Set(nodes.map((node) => listNews(node).join()));
  return nowMs > connectedMs + ROUND_MS && versions.size === 1;
}

export const gossip: Lesson = {
  id: "gossip",
  title: "Missed news",
  run: {
    ...createRun("broadcast", {
      seed: 57,
      nodes: 5,
      clients: 1,
      operations: 120,
      durationMs: 120_000, // leaves time for a discussion while n0 is cut off
      source: GOSSIP,
    }),
    // Omits some kinds of operation. With this seed it omits the reads, which
    // would leave gaps in the numbering of the news.
    leavesOut: true,
  },
  fromMs: 200,
  speed: 0.5,
  idea:
    "A client tells any node some news, and all should know it. So each node regularly tells the others all that it knows. Each piece of news has a number.",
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
      act: (frame) => ({ kind: "partition", groups: isolate("n0", frame) }),
    },
    ". The run stops when it lacks some news. Then ",
    {
      text: "connect it again",
      isAwaited: true,
      act: reconnect,
    },
    ".",
  ],
  isDone: hasCaughtUp,
  answer:
    "n0 has caught up. Nobody had to remember what it had missed, because each message contains everything.",
};
