/** Waits until all promises that can settle have settled. */

type Schedule = (fn: () => void) => unknown;

const { process, setImmediate } = globalThis as {
  process?: { nextTick?: Schedule };
  setImmediate?: Schedule;
};

/**
 * `process.nextTick` in Deno, Node.js and Bun: it runs after all microtasks and
 * before real events such as timers, which therefore can't interrupt a
 * simulation. Browsers get a message, as their `setTimeout` takes 4 ms. That doesn't
 * work in Deno, which may deliver it before all microtasks have run.
 */
const schedule: Schedule = process?.nextTick?.bind(process) ??
  setImmediate ?? afterMessage;

/**
 * Resolves after a number of microtask turns. Chained promises take half the time
 * of as many awaits.
 *
 * @param count The number, from 1.
 */
export function microtaskTurns(count: number): Promise<void> {
  let turns = Promise.resolve();
  for (let i = 1; i < count; i++) turns = turns.then(); // awaiting it is the last one
  return turns;
}

/** Resolves once no microtask is left. */
export async function nextMacrotask(): Promise<void> {
  await null; // outside a microtask, a tick would run before all of them
  return new Promise((resolve) => schedule(resolve));
}

/**
 * Resolves in the next turn of the event loop. The runtime has reported all
 * unhandled rejections by then. Timers and other real events may come first.
 */
export async function nextTurn(): Promise<void> {
  if (setImmediate !== undefined) {
    return new Promise((resolve) => setImmediate(resolve));
  }
  await message(); // browsers queue the report as a task by then,
  await message(); // and this message comes after it
}

/** Resolves after one task. */
function message(): Promise<void> {
  return new Promise(afterMessage);
}

/** The channel for such tasks. Only browsers create it: it would keep a process alive. */
let channel: MessageChannel | undefined;
const waiting: (() => void)[] = [];

/** Calls a function in a task of its own. */
function afterMessage(fn: () => void): void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.onmessage = () => waiting.shift()!();
  }
  waiting.push(fn);
  channel.port2.postMessage(undefined);
}
