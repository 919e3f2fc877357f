/** A lesson's task is done when a real run shows its answer, and not before. */
import { assertEquals } from "@std/assert";
import type { InterventionAction } from "../../../lib/testing/sim/mod.ts";
import type { Frame } from "../../../playground/frame.ts";
import { findLeader } from "../../../playground/lessons/lesson.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { loadAt } from "../worker/loaded.ts";
import { byForm } from "../../support/form.ts";

/** A change, a function that returns one once it is possible, or a time to wait in ms. */
type Step =
  | InterventionAction
  | ((frame: Frame) => InterventionAction | undefined)
  | number;

/** Takes the steps, and returns whether the task is done soon after. */
async function isDoneAfter(id: string, steps: Step[]): Promise<boolean> {
  const lesson = LESSONS.find((lesson) => lesson.id === id)!;
  let { session, frame } = await loadAt(lesson.fromMs ?? 0, lesson.run);
  const wait = async (ms: number) =>
    frame = await session.seek({ atMs: frame.nowMs + ms });
  for (const step of steps) {
    if (typeof step === "number") {
      await wait(step);
      continue;
    }
    const act = typeof step === "function" ? step : () => step;
    while (act(frame) === undefined && !frame.ended) await wait(50);
    ({ frame } = await session.intervene(act(frame)!));
  }
  const intervalMs = lesson.run.source === undefined ? 2000 : 500; // Raft is slower
  // The client of `deposed` gives up after 1 s.
  const limitMs = id === "deposed" ? byForm(2000, 6000) : 6000;
  for (let waitedMs = 0; waitedMs <= limitMs; waitedMs += intervalMs) {
    if (waitedMs > 0) await wait(intervalMs);
    const panels = await session.panels({ made: true });
    if (panels.breaks) frame = await session.goToBreak();
    if (lesson.isDone({ frame, panels })) return true;
  }
  return false;
}

function controlsOf(id: string): Step[] {
  return LESSONS.find((lesson) => lesson.id === id)!.task
    .flatMap((part) => typeof part === "string" ? [] : part.act);
}

const onMessage = (type: string, change: object): Step => ({ flying }) => {
  const message = flying.find((message) => message.type === type);
  return message && { ...change, message: message.m } as InterventionAction;
};
const cutOff = (node: string): Step => ({
  kind: "partition",
  groups: [[node]],
});
const CONNECT: Step = { kind: "partition", groups: [[]] };
const onLeader = (act: (id: string) => Step): Step => (frame) => {
  const leader = frame.nowMs > 500 ? findLeader(frame) : undefined;
  return leader && act(leader.id) as InterventionAction;
};
const ask = (node: string, f = "read"): Step => ({
  kind: "ask",
  client: "c9",
  node,
  operation: f === "read" ? { f, key: 0 } : { f, key: 0, value: 1 },
});
const cutsOf = (src: string, ...others: string[]): Step[] =>
  others.map((dest) => ({ kind: "cut", src, dest }));

for (const { id } of LESSONS.filter(({ task }) => task.length > 1)) {
  Deno.test(`tasks: ${id} is done by its controls, but not by waiting`, async () => {
    assertEquals(await isDoneAfter(id, controlsOf(id)), true);
    assertEquals(await isDoneAfter(id, []), false);
  });
}

/** In the lessons on Raft, n0 is the first leader. */
const OTHER_WAYS: [id: string, name: string, isDone: boolean, Step[]][] = [
  ["lost-rpc", "a dropped reply", false, [
    onMessage("hello_ok", { kind: "drop" }),
  ]],
  ["lost-rpc", "an earlier timeout, and a drop of a spare copy", false, [
    cutOff("n1"),
    4000,
    CONNECT,
    2000,
    onMessage("hello", { kind: "duplicate" }),
    onMessage("hello", { kind: "drop" }),
  ]],
  ["wall-clock", "another node's clock", false, [
    { kind: "clock", node: "n1", wallOffsetMs: 60_000 },
  ]],
  ["wall-clock", "a clock that is set back after a lost request", false, [
    onMessage("hello", { kind: "drop" }),
    3000,
    { kind: "clock", node: "n0", wallOffsetMs: -60_000 },
  ]],
  ["late-duplicate", "an earlier late reply, and a short delay", false, [
    { kind: "pause", node: "n1" },
    4000,
    { kind: "resume", node: "n1" },
    2000,
    onMessage("hello_ok", { kind: "delay", ms: 10 }),
  ]],
  ["late-duplicate", "a delayed request", false, [
    onMessage("hello", { kind: "delay", ms: 1200 }),
  ]],
  ["late-duplicate", "a delayed reply that is dropped", false, [
    onMessage("hello_ok", { kind: "delay", ms: 1200 }),
    onMessage("hello_ok", { kind: "drop" }),
  ]],
  ["false-timeouts", "another slow node", false, [
    { kind: "slow", node: "n0", messageMs: 500, callbackMs: 20 },
  ]],
  ["false-timeouts", "earlier late replies, and a little slowness", false, [
    { kind: "pause", node: "n1" },
    3000,
    { kind: "resume", node: "n1" },
    1000,
    { kind: "slow", node: "n1", messageMs: 1 },
  ]],
  ["retries", "a copied request, and a dropped one", false, [
    onMessage("apply", { kind: "duplicate" }),
    1000,
    onMessage("apply", { kind: "drop" }),
  ]],
  ["gossip", "cutting off n3", false, [cutOff("n3"), 5000, CONNECT]],
  ["gossip", "connecting n0 before it misses news", false, [
    cutOff("n0"),
    CONNECT,
  ]],
  ["gossip", "leaving n0 cut off", false, [cutOff("n0")]],
  ["gossip", "cutting and mending single links", true, [
    ...cutsOf("n0", "n1", "n2", "n3", "n4"),
    5000,
    ...["n1", "n2", "n3", "n4"].map((dest): Step => ({
      kind: "mend",
      src: "n0",
      dest,
    })),
  ]],
  ["split-brain", "cutting off n2", false, [2000, cutOff("n2")]],
  ["split-brain", "a crash of n0, too", false, [
    2000,
    cutOff("n0"),
    { kind: "crash", node: "n0" },
    { kind: "restart", node: "n0" },
  ]],
  ["split-brain", "cutting single links", true, [
    2000,
    ...cutsOf("n0", "n1", "n2"),
  ]],
  ["election", "cutting off the leader", true, [onLeader(cutOff)]],
  ["election", "pausing the leader", true, [
    onLeader((node) => ({ kind: "pause", node })),
  ]],
  ["election", "a crashed follower, and a slow leader", false, [
    1000,
    { kind: "crash", node: "n3" },
    { kind: "slow", node: "n0", messageMs: 5000 },
  ]],
  ["deposed", "asking a follower that is cut off", false, [
    1000,
    cutOff("n3"),
    ask("n3"),
  ]],
  ["deposed", "asking a leader that is down", false, [
    onLeader(cutOff),
    { kind: "crash", node: "n0" },
    ask("n0"),
  ]],
  ["deposed", "a write", false, [onLeader(cutOff), ask("n0", "write")]],
  ["deposed", "a read that is answered after all", false, [
    onLeader(cutOff),
    ask("n0"),
    CONNECT,
  ]],
  ["deposed", "asking after the leader has stepped down", true, [
    onLeader(cutOff),
    3000,
    ask("n0"),
  ]],
];

for (const [id, name, isDone, steps] of OTHER_WAYS) {
  Deno.test(`tasks: ${id} is ${isDone ? "also" : "not"} done by ${name}`, async () => {
    assertEquals(await isDoneAfter(id, steps), isDone);
  });
}
