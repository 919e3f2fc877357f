/** A lesson: a repeated request takes effect twice, unless it has an id. */
import { createRun } from "../runs.ts";
import {
  changesOf,
  findTimedOut,
  type Lesson,
  type LessonState,
  messageOf,
  nodeOf,
} from "./lesson.ts";

const RETRYING = `import type { Node } from "@gyre/node";

// n0 keeps the counter. The others send it their additions,
// and try again if no reply comes within a second.
export function setUp(node: Node, { show }) {
  let counter = 0;
  function apply({ id, delta }) {
    counter += delta;
    asked.set(id, delta); // only for the label
    return {};
  }
  node.on("apply", ({ body }) => apply(body));
  node.on("get_counter", () => ({ value: counter }));

  let next = 0;
  node.on("add", async ({ body }) => {
    const request = { type: "apply", id: node.nodeId + " " + next++, delta: body.delta };
    if (node.nodeId === "n0") return apply(request);
    for (;;) {
      try {
        await node.rpc("n0", request, { timeoutMs: 1000 });
        return {};
      } catch {
        // No reply: try again.
      }
    }
  });
  node.on("read", async () => {
    if (node.nodeId === "n0") return { value: counter };
    const { value } = await node.rpc("n0", { type: "get_counter" }, { timeoutMs: 1000 });
    return { value };
  });

  // The label below n0.
  const asked = new Map<string, number>();
  show(() => {
    if (node.nodeId !== "n0") return {};
    const right = [...asked.values()].reduce((a, b) => a + b, 0);
    return { text: "counter " + counter + (counter === right ? "" : ", should be " + right), alert: counter !== right };
  });
}
`;

const ONCE = RETRYING.replace(
  `  function apply({ id, delta }) {
`,
  `  const done = new Set<string>();
  function apply({ id, delta }) {
    if (done.has(id)) return {}; // only reply again
    done.add(id);
`,
);

/** Whether the user has dropped a reply to an addition, and the counter is wrong after the retry. */
function hasAddedTwice(seen: LessonState): boolean {
  const hasRetried = changesOf(seen, "drop").some((made) =>
    messageOf(made)?.type === "apply_ok" &&
    findTimedOut(made, seen.frame) !== undefined
  );
  return hasRetried && nodeOf("n0", seen.frame)?.alert === true;
}

export const retries: Lesson = {
  id: "retries",
  title: "Trying again",
  run: createRun("g-counter", {
    // With this seed, the first addition overlaps no other, and no addition in
    // the first 8 s adds 0.
    seed: 1055,
    nodes: 3,
    clients: 1,
    operations: 60,
    durationMs: 30_000,
    meanMs: 200,
    clientTimeoutMs: 4000,
    source: RETRYING,
  }),
  fromMs: 620,
  speed: 0.25,
  idea:
    "n0 keeps a counter. A client gives any node a number to add, and that node passes it on to n0: “apply”. If no reply comes, it tries again.",
  question: {
    text:
      "n0 has made an addition, but its reply is lost. What does the counter show in the end?",
    answers: ["The right number", "Too little", "Too much"],
    right: 2,
  },
  task: [
    {
      text: "Drop the next reply",
      act: ({ flying }) => {
        const reply = flying.find(({ type, src, dest }) =>
          type === "apply_ok" && src === "n0" && dest !== "n0"
        );
        return reply && { kind: "drop", message: reply.m };
      },
    },
    " from n0, and watch the counter below it.",
  ],
  isDone: hasAddedTwice,
  answer:
    "n0 added the same number twice. The sender can’t know whether the request or the reply was lost. So give each request an id, and do each id only once.",
  better: ONCE,
  fixed: {
    afterMs: 1700,
    text: "The reply was lost again, but n0 has added the number only once.",
  },
};
