/**
 * Multiplexes all callbacks for an `AbortSignal` onto a single event listener.
 * `addEventListener` slows down as listeners accumulate, and Node.js prints a leak
 * warning when a signal has more than ten.
 */

/** A signal's event listener, and the callbacks that it calls in registration order. */
export interface SharedListener {
  readonly listener: () => void;
  readonly callbacks: Set<() => void>;
}

const sharedListeners = new WeakMap<AbortSignal, SharedListener>();

/** Returns a signal's shared listener, or `undefined` if no callback is registered. */
export function sharedListenerOf(
  signal: AbortSignal,
): SharedListener | undefined {
  return sharedListeners.get(signal);
}

/**
 * Calls `callback` when the signal aborts, or synchronously if it is already
 * aborted.
 *
 * @param callback Must not throw. Callbacks are stored in a set, so each
 * registration needs a distinct function.
 * @returns A function that unregisters the callback. Unregistering the last
 * callback also removes the shared listener from the signal.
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
  const { listener, callbacks } = sharedListeners.get(signal) ??
    addSharedListener(signal);
  callbacks.add(callback);
  return () => {
    const wasRegistered = callbacks.delete(callback);
    if (!wasRegistered || callbacks.size > 0) return;
    sharedListeners.delete(signal);
    signal.removeEventListener("abort", listener);
  };
}

function addSharedListener(signal: AbortSignal): SharedListener {
  const callbacks = new Set<() => void>();
  const listener = () => callbacks.forEach((callback) => callback());
  sharedListeners.set(signal, { listener, callbacks });
  signal.addEventListener("abort", listener);
  return { listener, callbacks };
}
