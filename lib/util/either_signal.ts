/** Combines two abort signals. */
import { onAbort } from "./on_abort.ts";

/** A signal that follows other signals until it is released. */
export interface CombinedSignal {
  signal: AbortSignal;
  /** Removes the listeners from the other signals. */
  release(): void;
}

/**
 * Returns a signal that aborts as soon as one of the two does, with its reason.
 * Unlike `AbortSignal.any`, it leaves nothing on a long-lived signal once it is
 * released.
 */
export function eitherSignal(
  first: AbortSignal,
  second: AbortSignal | undefined,
): CombinedSignal {
  if (second === undefined) return { signal: first, release() {} };
  const controller = new AbortController();
  const stops = [first, second].map((signal) =>
    onAbort(signal, () => controller.abort(signal.reason))
  );
  return {
    signal: controller.signal,
    release: () => stops.forEach((stop) => stop()),
  };
}
