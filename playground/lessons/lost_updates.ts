/** A lesson: a read followed by a write loses concurrent updates. */
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { isNonEmpty } from "../../lib/util/non_empty.ts";
import type { Frame } from "../frame.ts";
import { createRun } from "../runs.ts";
import type { Lesson, Mistake } from "./lesson.ts";

const READ_AND_WRITE = `import type { Node } from "@gyre/node";

// The counter is in lin-kv, a store that all nodes share.
export function setUp(node: Node, { show }) {
  const kv = node.kv("lin-kv");
  let last = "";
  show(() => last);

  node.on("add", async ({ body }) => {
    const before = await kv.readOr("counter", 0);
    await kv.write("counter", before + body.delta);
    last = before + " + " + body.delta + " = " + (before + body.delta);
    return {};
  });
  node.on("read", async () => ({ value: await kv.readOr("counter", 0) }));
}
`;

const COMPARE_AND_SET = READ_AND_WRITE.replace(
  `    const before = await kv.readOr("counter", 0);
    await kv.write("counter", before + body.delta);
`,
  `    // Writes only if nobody else has written since the read. Else it tries again.
    const after = await kv.update("counter", (now = 0) => now + body.delta);
    const before = after - body.delta;
`,
);

/** A node's label after it has added more than 0, such as "3 + 2 = 5". */
const ADDITION = /^(\d+) \+ ([1-9]\d*)/;

/**
 * Finds the nodes that have added to the same value of the counter, and
 * describes the lost update.
 */
function findLostUpdate({ nodes }: Frame): Mistake | undefined {
  const additions = nodes.flatMap(({ id, shown = "" }) => {
    const match = ADDITION.exec(shown);
    if (match === null) return [];
    return [{ id, read: Number(match[1]), delta: Number(match[2]) }];
  });
  const rivals = additions.filter(({ id, read }) =>
    additions.some((other) => other.id !== id && other.read === read)
  );
  if (!isNonEmpty(rivals)) return undefined;
  const [{ read }] = rivals;
  const ids = rivals.map(({ id }) => id);
  const terms = [read, ...rivals.map(({ delta }) => delta)];
  const equation = `${terms.join(" + ")} = ${terms.reduce((a, b) => a + b)}`;
  const names = joinWithAnd(ids);
  return {
    nodes: ids,
    text:
      `${names} have added to the same ${read}. The counter should be ${equation}.`,
  };
}

export const lostUpdates: Lesson = {
  id: "lost-updates",
  title: "A shared counter",
  run: createRun("g-counter", {
    seed: 59, // loses the first update after 2.5 s, and more later
    nodes: 3,
    operations: 80,
    meanMs: 60,
    durationMs: 20_000,
    source: READ_AND_WRITE,
  }),
  fromMs: 2150, // at this time, no two nodes show the same number
  speed: 0.1,
  idea:
    "Clients (c1 to c3) send numbers to add. A node reads the counter from a shared database, the box lin-kv, and writes the sum. Then it shows its addition.",
  question: {
    text: "Two nodes read the same number, and both add to it. What is lost?",
    answers: ["Nothing", "One of the additions", "Both additions"],
    right: 1,
  },
  task: ["Play until two nodes have read the same number."],
  isDone: ({ frame }) => findLostUpdate(frame) !== undefined,
  mistake: findLostUpdate,
  answer:
    "Two nodes have read the same number. The second one has overwritten the sum of the first, which is lost. Better code writes only if the number is still the same.",
  better: COMPARE_AND_SET,
  fixed: {
    afterMs: 200,
    text:
      "Nothing is lost: the store refused the second sum, so that node read again.",
  },
};
