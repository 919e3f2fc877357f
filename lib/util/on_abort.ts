/**
 * Gives all users of an `AbortSignal` one listener. Adding a listener takes longer
 * the more there are, and Node.js warns of a leak from the eleventh on.
 */

/** The one listener of a signal, and the functions that it calls in order. */
export interface SharedListener {
  readonly listener: () => void;
  readonly callbacks: Set<() => void>;
}

const shared = new WeakMap<AbortSignal, SharedListener>();

/** Returns the shared listener of a signal, if it has one now. */
export function sharedListenerOf(
  signal: AbortSignal,
): SharedListener | undefined {
  return shared.get(signal);
}

/**
 * Calls a function when a signal aborts, or at once if it has. Returns a function
 * that undoes this. The signal's listener is removed with its last callback.
 *
 * @param callback A new function for each call. It must not throw.
 */
export function onAbort(
  signal: AbortSignal | undefined,
  callback: () => void,
): () => void {
  if (signal === undefined) return () => {};
  if (signal.aborted) {
    callback();
    return () => {};
  }
  const { listener, callbacks } = shared.get(signal) ?? listenTo(signal);
  callbacks.add(callback);
  return () => {
    const wasRegistered = callbacks.delete(callback);
    if (!wasRegistered || callbacks.size > 0) return;
    shared.delete(signal);
    signal.removeEventListener("abort", listener);
  };
}

function listenTo(signal: AbortSignal): SharedListener {
  const callbacks = new Set<() => void>();
  const listener = () => callbacks.forEach((callback) => callback());
  shared.set(signal, { listener, callbacks });
  signal.addEventListener("abort", listener);
  return { listener, callbacks };
}
