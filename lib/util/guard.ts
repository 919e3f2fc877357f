/** Contains errors thrown by user code. */

/** Whether a value is a promise, including those of other libraries. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)
    ?.then === "function";
}

/**
 * Calls a function, and catches its errors.
 *
 * @param fn The function. It may be async.
 * @param onError Called with the error. It must not throw.
 */
export function guard(
  fn: () => unknown,
  onError: (error: unknown) => void,
): void {
  try {
    const result = fn();
    if (isThenable(result)) Promise.resolve(result).catch(onError);
  } catch (error) {
    onError(error);
  }
}

/**
 * Formats an error, and the first reason of an `AggregateError`. It never throws,
 * even if reading the error does.
 *
 * @param error Any thrown value.
 */
export function describe(error: unknown): string {
  try {
    const [reason] = error instanceof AggregateError ? error.errors : [];
    if (reason !== undefined) return `${error}: ${reason}`;
  } catch {
    // Its title may still be readable.
  }
  return titleOf(error);
}

function titleOf(error: unknown): string {
  try {
    return String(error);
  } catch { // for example an object without a prototype
    return "an error that can't be shown";
  }
}

/**
 * Returns the stack of an error, if it has one.
 *
 * @param error Any thrown value.
 */
export function stackOf(error: unknown): string | undefined {
  try {
    return error instanceof Error ? error.stack : undefined;
  } catch {
    return undefined;
  }
}

/** A stack's line with a file of this machine. The runtime's own code has other addresses. */
const FRAME = /^ +at (?:async )?(?:.*? \()?((?:file:|\/|\w:\\).+?:\d+:\d+)/gm;
/** The number of characters at the end of a stack that are searched. */
const MAX_FRAMES = 10_000;
/** Installed packages. */
const PACKAGE = /\/node_modules\/|\/npm\/registry/;

/** This library's folder, or its file if it is bundled. */
let library: string | undefined;

/**
 * Finds the place in the user's own code that an error comes from, such as
 * "file:///home/me/node.ts:7:11".
 *
 * @param error Any thrown value.
 * @returns The place; empty if the stack has none.
 */
export function errorLocation(error: unknown): [place?: string] {
  library ??= (placesIn(new Error())[0] ?? "")
    .replace(/(util\/guard\.\w+)?:\d+:\d+$/, "");
  const place = [error, causeOf(error)].flatMap(placesIn).find((one) =>
    !one.startsWith(library!) && !PACKAGE.test(one)
  );
  return place === undefined ? [] : [place];
}

/** `retry` and the key-value stores wrap the error of an RPC, at most twice. */
function causeOf(error: unknown): unknown {
  try {
    const { cause } = error as Error;
    return (cause as Error).cause ?? cause;
  } catch { // it has none, or reading it throws
    return undefined;
  }
}

function placesIn(error: unknown): string[] {
  const stack = describe(stackOf(error) ?? ""); // it may be no string
  // The message may look like a stack. A long one would take long to search.
  const frames = stack.replace(titleOf(error), "").slice(-MAX_FRAMES);
  return Array.from(frames.matchAll(FRAME), ([, place]) => place!);
}
