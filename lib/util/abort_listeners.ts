/** Counts the listeners that RPCs add to an `AbortSignal`, to find leaks. */
import { sharedListenerOf } from "./on_abort.ts";

/** The listeners that were added to a signal while an RPC was sent. */
interface Watched {
  readonly listeners: Set<unknown>;
  /** Callbacks of the shared listener. That one doesn't count, as a sleep may keep it. */
  readonly callbacks: WeakSet<object>;
  sending: boolean;
}

const watched = new WeakMap<AbortSignal, Watched>();

function watch(signal: AbortSignal): Watched {
  let record = watched.get(signal);
  if (record !== undefined) return record;
  record = { listeners: new Set(), callbacks: new WeakSet(), sending: false };
  watched.set(signal, record);
  const { addEventListener, removeEventListener } = signal;
  const { listeners } = record;
  signal.addEventListener = (...args: Parameters<typeof addEventListener>) => {
    const isShared = args[1] === sharedListenerOf(signal)?.listener;
    if (record.sending && !isShared) listeners.add(args[1]);
    addEventListener.apply(signal, args);
  };
  signal.removeEventListener = (
    ...args: Parameters<typeof removeEventListener>
  ) => {
    listeners.delete(args[1]);
    removeEventListener.apply(signal, args);
  };
  return record;
}

/**
 * Sends an RPC, and records the listeners that this adds to its signal.
 *
 * @param signal The RPC's signal, if it has one.
 */
export function watching<T>(signal: AbortSignal | undefined, send: () => T): T {
  if (signal === undefined) return send();
  const record = watch(signal);
  const before = callbacksOf(signal).size;
  record.sending = true;
  try {
    return send();
  } finally {
    record.sending = false;
    const now = callbacksOf(signal);
    const added = now.size > before ? [...now].slice(before) : [];
    for (const callback of added) record.callbacks.add(callback);
  }
}

function callbacksOf(signal: AbortSignal): ReadonlySet<object> {
  return sharedListenerOf(signal)?.callbacks ?? new Set();
}

/** Returns the number of listeners that RPCs have added to a signal. */
export function listenersOf(signal: AbortSignal): number {
  const record = watched.get(signal);
  if (record === undefined) return 0;
  return record.listeners.size +
    [...callbacksOf(signal)].filter((one) => record.callbacks.has(one)).length;
}
