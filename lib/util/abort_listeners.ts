/** Counts the listeners that RPCs add to an `AbortSignal`, to find leaks. */
import { getOrInsert } from "./get_or_insert.ts";
import { sharedListenerOf } from "./on_abort.ts";

/** Everything that was attached to a signal while an RPC was being sent. */
interface Recording {
  /** The listeners from `addEventListener` that haven't been removed. */
  readonly listeners: Set<unknown>;
  /**
   * The callbacks registered with `onAbort`. All of them share one listener, which
   * other work, such as a sleep, may legitimately keep alive. The callbacks are
   * therefore counted instead of the shared listener.
   */
  readonly callbacks: WeakSet<object>;
  /** Whether an RPC is being sent right now, so that new listeners belong to it. */
  isSending: boolean;
}

const recordings = new WeakMap<AbortSignal, Recording>();

/**
 * Calls `send` and records the listeners that it adds to the signal. The first call
 * for a signal patches its `addEventListener` and `removeEventListener`.
 *
 * @param signal The RPC's signal, if it has one.
 */
export function recordAddedListeners<T>(
  signal: AbortSignal | undefined,
  send: () => T,
): T {
  if (signal === undefined) return send();
  const recording = getOrInsert(recordings, signal, () => instrument(signal));
  const countBefore = callbacksOf(signal).size;
  recording.isSending = true;
  try {
    return send();
  } finally {
    recording.isSending = false;
    const callbacks = callbacksOf(signal);
    if (callbacks.size > countBefore) {
      // Sets iterate in insertion order, so the new callbacks come last.
      const added = [...callbacks].slice(countBefore);
      for (const callback of added) recording.callbacks.add(callback);
    }
  }
}

/** Returns the number of listeners that RPCs have added to a signal, and not removed. */
export function countRpcListeners(signal: AbortSignal): number {
  const recording = recordings.get(signal);
  if (recording === undefined) return 0;
  const rpcCallbacks = [...callbacksOf(signal)]
    .filter((callback) => recording.callbacks.has(callback));
  return recording.listeners.size + rpcCallbacks.length;
}

/** Wraps a signal's methods, because the platform has no way to list its listeners. */
function instrument(signal: AbortSignal): Recording {
  const recording: Recording = {
    listeners: new Set(),
    callbacks: new WeakSet(),
    isSending: false,
  };
  const { addEventListener: add, removeEventListener: remove } = signal;
  signal.addEventListener = (...args: Parameters<typeof add>) => {
    const [, listener] = args;
    const isShared = listener === sharedListenerOf(signal)?.listener;
    if (recording.isSending && !isShared) recording.listeners.add(listener);
    add.apply(signal, args);
  };
  signal.removeEventListener = (...args: Parameters<typeof remove>) => {
    const [, listener] = args;
    recording.listeners.delete(listener);
    remove.apply(signal, args);
  };
  return recording;
}

/** Returns the callbacks that are registered on a signal with `onAbort`. */
function callbacksOf(signal: AbortSignal): ReadonlySet<object> {
  return sharedListenerOf(signal)?.callbacks ?? new Set();
}
