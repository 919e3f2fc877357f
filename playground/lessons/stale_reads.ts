/** A lesson: a sequentially consistent store may return old values. */
import { createRun } from "../runs.ts";
import { hasFailed, type Lesson } from "./lesson.ts";

const SEQ = `import type { Node } from "@gyre/node";

// All data is in a store that the nodes share.
const STORE = "seq-kv";

export function setUp(node: Node, { show }) {
  let last = "";
  show(() => last);

  for (const type of ["read", "write", "cas"]) {
    node.on(type, async ({ body }) => {
      const { msg_id, ...request } = body;
      const { value } = await node.rpc(STORE, request);
      if (type === "read") last = "read " + value + " from key " + body.key;
      if (type === "write") last = "wrote " + body.value + " to key " + body.key;
      return type === "read" ? { value } : {};
    });
  }
}
`;

const LIN = SEQ.replace(`"seq-kv"`, `"lin-kv"`);

export const staleReads: Lesson = {
  id: "stale-reads",
  title: "Reading after a write",
  run: createRun("lin-kv-proxy", {
    // With this seed, the client that gets the old value is drawn beside its node.
    seed: 62,
    nodes: 3,
    operations: 120,
    meanMs: 40,
    source: SEQ,
  }),
  fromMs: 400,
  speed: 0.5,
  idea:
    "The nodes keep their data in seq-kv, a store that they share. All nodes see its writes in the same order, but not at the same time. Below each node, you see its last result.",
  question: {
    text:
      "One client writes a new value. Then another client reads it. What can it get?",
    answers: [
      "Only the new value",
      "The new or an old value",
      "An error",
    ],
    right: 1,
  },
  task: ["Play, and watch the results below the nodes until the run stops."],
  isDone: (seen) => hasFailed(seen, "linearizable"),
  mistake({ broken: [violation] }) {
    if (violation === undefined) return undefined;
    return { nodes: violation.nodes.slice(0, 2), text: violation.said };
  },
  answer:
    "A client read a value that another one had replaced before. That is a stale read. The order was right, so seq-kv has kept its promise: it is sequentially consistent. Another store, lin-kv, is linearizable: each read sees the latest write. Better code uses it.",
  better: LIN,
  fixed: {
    afterMs: 100,
    text: "This time, the client got the latest value.",
  },
};
