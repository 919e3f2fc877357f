/** A lesson: requests without a short timeout pile up in memory. */
import { HANDLERS, helloRun } from "./hello.ts";
import type { Lesson } from "./lesson.ts";

const LEAKY = `import type { Node } from "@gyre/node";

// All nodes ask "nobody", which doesn't exist.
// n0 waits an hour for the reply, the others 1.5 s.
export function setUp(node: Node, { show }) {
  show(() => node.pendingCount + " waiting");

  node.every(150, () => {
    const timeoutMs = node.nodeId === "n0" ? 3_600_000 : 1500;
    node.rpc("nobody", { type: "hello" }, () => {}, { timeoutMs });
  });
${HANDLERS}`;

/** The question is about the next minutes, so the leak grows for that long. */
const DURATION_MS = 300_000;

// The lesson is done once n0 has more than MANY_PENDING requests while the
// other nodes have fewer than FEW_PENDING, so that the contrast is obvious.
const MANY_PENDING = 40;
const FEW_PENDING = 20;

export const leak: Lesson = {
  id: "leak",
  title: "Requests that wait",
  run: helloRun(LEAKY, 120, DURATION_MS),
  fromMs: 1500,
  speed: 1,
  idea:
    "Each ring is a request that waits for a reply, and needs memory. Again and again, all three nodes ask a server that is gone, the box called “nobody”. n1 and n2 wait for 1.5 s. n0 waits for an hour.",
  question: {
    text: "What happens to the memory of n0 in the next minutes?",
    answers: [
      "It grows, then it stays the same",
      "It grows and grows",
      "Nothing: no reply comes",
    ],
    right: 1,
  },
  task: ["Play, and compare the rings of the three nodes."],
  isDone: ({ frame: { leak, nodes: [leaky, ...others] } }) =>
    leak?.isCertain === true &&
    leaky !== undefined && leaky.pending > MANY_PENDING &&
    others.every(({ pending }) => pending < FEW_PENDING),
  answer:
    "n0 keeps all its requests for an hour. n1 and n2 remove theirs after 1.5 s, when the time is up. Gyre, the library that these nodes use, calls that reaping.",
};
