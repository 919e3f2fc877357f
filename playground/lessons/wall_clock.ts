/** A lesson: the wall clock can jump, so it can't measure timeouts. */
import { HANDLERS, helloRun, inTurns } from "./hello.ts";
import {
  changesOf,
  growthOf,
  type Lesson,
  type LessonState,
  nodeOf,
} from "./lesson.ts";

const ASK =
  `    const request = { deadline: now() + WAIT, stop: new AbortController() };
    waiting.add(request);
    node.rpc(next, { type: "hello" }, () => waiting.delete(request), {
      signal: request.stop.signal,
    });`;

const BY_WALL_CLOCK = `import type { Node } from "@gyre/node";

const WAIT = 2000; // ms

export function setUp(node: Node, { show }) {
  const now = () => Date.now(); // the wall clock: a mistake
  const waiting = new Set<{ deadline: number; stop: AbortController }>();
  let tooEarly = false;
  show(() => ({
    timers: [...waiting].map(({ deadline }) => ({
      leftMs: deadline - now(),
      ofMs: WAIT,
      isRequest: true,
    })),
    text: tooEarly ? "gave up too early" : "",
    alert: tooEarly,
  }));

  node.every(250, () => {
    for (const { deadline, stop } of waiting) {
      if (now() < deadline) continue;
      stop.abort(); // gives up
      tooEarly = true; // each reply comes after 1.4 s
    }
  });

${inTurns(500, ASK)}${HANDLERS}`;

const BY_STOPWATCH = BY_WALL_CLOCK.replace(
  "Date.now(); // the wall clock: a mistake",
  "node.now(); // never jumps",
);

/** Whether n0 has cancelled a request since its wall clock jumped ahead. */
function hasGivenUpEarly(seen: LessonState): boolean {
  const after = seen.frame;
  const aheadMs = nodeOf("n0", after)?.wallAheadMs ?? 0;
  return changesOf(seen, "clock").some(({ before }) =>
    aheadMs > (nodeOf("n0", before)?.wallAheadMs ?? 0) &&
    growthOf("n0", "cancelled", { before, after }) > 0
  );
}

export const wallClock: Lesson = {
  id: "wall-clock",
  title: "The time of day",
  run: helloRun(BY_WALL_CLOCK, 700),
  fromMs: 680,
  speed: 0.25,
  idea:
    "These nodes wait 2 s for each reply, which comes after 1.4 s. Their time limits, the rings, use the time of day: the wall clock.",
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
      // Act just after n0 has sent a request, so that n0 checks its clock
      // before the reply arrives.
      act: ({ flying }) =>
        flying.some(({ type, src }) => type === "hello" && src === "n0")
          ? { kind: "clock", node: "n0", wallOffsetMs: 60_000 }
          : undefined,
    },
    " while it waits, and watch its ring.",
  ],
  isDone: hasGivenUpEarly,
  answer:
    "By its clock, the time was up at once. So n0 gave up, although the reply would have come in time. Don’t measure time with Date.now(). Use a clock that never jumps, like performance.now(), or node.now() here.",
  better: BY_STOPWATCH,
  fixed: {
    afterMs: 1300,
    text:
      "The wall clock has jumped again, but n0 has waited, and got its reply.",
  },
};
