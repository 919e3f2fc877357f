/** Waits until all promises that can settle have settled. */

type Schedule = (fn: () => void) => unknown;

const { process, setImmediate } = globalThis as {
  process?: { nextTick?: Schedule };
  setImmediate?: Schedule;
};

/**
 * Calls a function once no microtask is left.
 *
 * Deno, Node.js and Bun have `process.nextTick`. It runs before real events such
 * as timers, which therefore can't interrupt a simulation. Browsers use a
 * `MessageChannel`, because their `setTimeout` takes 4 ms. Deno can't do the same,
 * because it may deliver a message before all microtasks have run.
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
  // Start at 1, because the caller's `await` takes a turn as well.
  for (let i = 1; i < count; i++) turns = turns.then();
  return turns;
}

/** Resolves once no microtask is left. */
export async function nextMacrotask(): Promise<void> {
  // Enter a microtask first. If `nextTick` is called outside of one, its callback
  // may run before the pending microtasks.
  await null;
  return new Promise((resolve) => schedule(resolve));
}

/**
 * Resolves in the next turn of the event loop. The runtime has reported all
 * unhandled rejections by then. Timers and other real events may come first.
 */
export async function nextEventLoopTurn(): Promise<void> {
  if (setImmediate !== undefined) {
    return new Promise((resolve) => setImmediate(resolve));
  }
  // A browser reports rejections in a task, which it may queue behind the first
  // of these two.
  await nextTask();
  await nextTask();
}

function nextTask(): Promise<void> {
  return new Promise(afterMessage);
}

/** Created on first use, because an open channel would keep a Deno or Node.js process alive. */
let channel: MessageChannel | undefined;
/** One function for each message that the channel has yet to deliver. */
const waiting: (() => void)[] = [];

/** Calls a function in a task of its own. */
function afterMessage(fn: () => void): void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.onmessage = () => waiting.shift()?.();
  }
  waiting.push(fn);
  channel.port2.postMessage(undefined);
}
