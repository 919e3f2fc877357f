/** Portable ways to wait for microtasks and for the event loop. */

type Schedule = (fn: () => void) => unknown;

// Browsers have neither global, so the cast makes both optional.
const { process, setImmediate } = globalThis as {
  process?: { nextTick?: Schedule };
  setImmediate?: Schedule;
};

/**
 * Calls a function once no microtask is left.
 *
 * Deno, Node.js and Bun have `process.nextTick`. It runs before real events
 * such as timers, which therefore can't interrupt a simulation. Browsers use a
 * `MessageChannel`, because their `setTimeout` can take 4 ms. A channel would
 * not work in Deno, which may deliver a message before all microtasks have run.
 */
const afterMicrotasks: Schedule = process?.nextTick?.bind(process) ??
  setImmediate ?? queueTask;

/**
 * Resolves after a number of microtask turns. Chaining promises is twice as
 * fast as awaiting in a loop.
 *
 * @param count The number of turns, at least 1.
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
  return new Promise((resolve) => afterMicrotasks(resolve));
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
  // task that we queue. So wait for two tasks.
  await nextTask();
  await nextTask();
}

function nextTask(): Promise<void> {
  return new Promise(queueTask);
}

/**
 * Created on first use, because an open channel would keep a Deno or Node.js
 * process alive.
 */
let channel: MessageChannel | undefined;
/** One function for each message that the channel has yet to deliver. */
const queuedTasks: (() => void)[] = [];

/** Calls a function in a task of its own. */
function queueTask(fn: () => void): void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.onmessage = () => queuedTasks.shift()?.();
  }
  queuedTasks.push(fn);
  channel.port2.postMessage(undefined);
}
