import { runOf } from "../runs.ts";
import { alerts, did, type Lesson } from "./lesson.ts";

const BY_WALL_CLOCK = `import type { Node } from "@gyre/node";

const WAIT = 3000; // ms

// Measures the time for a reply by the wall clock: a mistake.
export function setUp(node: Node, { wallNow, show }) {
  const waiting = new Set<{ deadline: number; stop: AbortController }>();
  let tooEarly = false;
  show(() => ({
    timers: [...waiting].map(({ deadline }) => ({
      leftMs: deadline - wallNow(),
      ofMs: WAIT,
    })),
    text: tooEarly ? "gave up too early" : "",
    alert: tooEarly,
  }));

  let next = 0;
  node.on("echo", ({ body }) => {
    const others = node.nodeIds.filter((id) => id !== node.nodeId);
    const other = others[next++ % others.length];
    const request = { deadline: wallNow() + WAIT, stop: new AbortController() };
    waiting.add(request);
    node.rpc(other, { type: "hello" }, () => waiting.delete(request), {
      signal: request.stop.signal,
    });
    return { echo: body.echo };
  });
  node.on("hello", () => ({}));

  node.every(50, () => {
    for (const { deadline, stop } of waiting) {
      if (wallNow() < deadline) continue;
      stop.abort(); // gives up
      tooEarly = true; // each reply comes within 1.5 s
    }
  });
}
`;

export const wallClock: Lesson = {
  id: "wall-clock",
  title: "The time of day",
  run: runOf("echo", {
    nodes: 3,
    operations: 160,
    seed: 36, // n0 has a request to wait for almost all the time
    durationMs: 30_000,
    meanMs: 300,
    rpcTimeoutMs: 3000, // the details of a node show it, too
    source: BY_WALL_CLOCK,
  }),
  fromMs: 600,
  speed: 0.1,
  idea:
    "These nodes wait 3 s for each reply, by the wall clock: the time of day, as in Date.now(). Such a timer is an orange ring here. Every reply comes within 1.5 s.",
  question: {
    text:
      "The clock of n0 jumps a minute ahead. What happens to its waiting requests?",
    answers: [
      "Nothing",
      "They wait a minute longer",
      "n0 gives up on them at once",
    ],
    right: 2,
  },
  task: [
    {
      text: "Set n0’s wall clock ahead",
      // The ring has been visible for a while, and n0 looks at its clock before the reply arrives.
      act: ({ flying, nowMs }) =>
        flying.some(({ type, src, dest, sentMs, arrivesMs }) =>
            (type === "hello_ok" && dest === "n0" ||
              type === "hello" && src === "n0" && sentMs < nowMs - 100) &&
            arrivesMs > nowMs + 60
          )
          ? { kind: "clock", node: "n0", wallOffsetMs: 60_000 }
          : undefined,
    },
    " while it waits, and watch its ring.",
  ],
  isDone: (seen) => did(seen, "clock") && alerts(seen),
  answer:
    "The ring was empty at once, although the reply would have come in time. Measure waiting time with a clock that never jumps, like performance.now(). The blue rings of the other lessons do that.",
};
