/**
 * Stand-in for `@std/assert` where JSR is out of reach: the part that Gyre's tests
 * use, over `node:assert/strict`. It must refuse all that the real package refuses,
 * in its types and when it runs. It may refuse more, such as -0 for 0.
 */
import nodeAssert from "node:assert/strict";

/** Thrown by every assertion that does not hold. */
export class AssertionError extends Error {
  override name = "AssertionError";
}

function asserting(run: () => void, msg?: string): void {
  try {
    run();
  } catch (error) {
    const { message } = error as Error;
    throw new AssertionError(msg ? `${msg}\n${message}` : message, {
      cause: error,
    });
  }
}

/** Passes if `expr` is truthy. */
export function assert(expr: unknown, msg = ""): asserts expr {
  if (!expr) throw new AssertionError(msg);
}

/** Passes if both are deeply equal. */
export function assertEquals<T>(actual: T, expected: T, msg?: string): void {
  asserting(() => {
    nodeAssert.deepEqual(actual, expected);
    compareHidden(actual, expected, new Set());
  }, msg);
}

/**
 * Compares the properties that Node.js skips in two equal values: the getters of
 * classes, and properties that aren't enumerable, such as an error's `stack`.
 */
function compareHidden(a: unknown, b: unknown, seen: Set<object>): void {
  if (typeof a !== "object" || a === null || a === b || seen.has(a)) return;
  if (ArrayBuffer.isView(a) || a instanceof Set || a instanceof URL) return;
  seen.add(a);
  const [first, second] = [a, b] as [Fields, Fields];
  if (a instanceof Map) {
    for (const [key, value] of a) {
      const other = (b as typeof a).get(key);
      if (other !== undefined) compareHidden(value, other, seen);
    }
    return;
  }
  for (const key of hiddenKeysOf(a)) {
    nodeAssert.deepEqual(first[key], second[key], `'${key}' differs`);
  }
  for (const key in a) compareHidden(first[key], second[key], seen);
}

type Fields = Record<string, unknown>;

/** Returns the names of an instance's properties, including the inherited ones. Plain objects and arrays have none. */
function hiddenKeysOf(object: object): string[] {
  const parent = Object.getPrototypeOf(object);
  if ([null, Object.prototype, Array.prototype].includes(parent)) return [];
  return [object, parent].flatMap(Object.getOwnPropertyNames)
    .concat(hiddenKeysOf(parent));
}

/** Passes if both are the same value, by `Object.is`. */
export function assertStrictEquals<T>(
  actual: unknown,
  expected: T,
  msg?: string,
): asserts actual is T {
  asserting(() => nodeAssert.equal(actual, expected), msg);
}

/** Passes if `actual` contains `expected`. */
export function assertStringIncludes(
  actual: string,
  expected: string,
  msg?: string,
): void {
  if (!actual.includes(expected)) {
    throw new AssertionError(
      `Expected "${actual}" to contain "${expected}". ${msg ?? ""}`.trimEnd(),
    );
  }
}

/** Passes if `actual` matches a pattern. */
export function assertMatch(
  actual: string,
  expected: RegExp,
  msg?: string,
): void {
  asserting(() => nodeAssert.match(actual, expected), msg);
}

/** Passes unless `actual` matches a pattern. */
export function assertNotMatch(
  actual: string,
  expected: RegExp,
  msg?: string,
): void {
  asserting(() => nodeAssert.doesNotMatch(actual, expected), msg);
}

// deno-lint-ignore no-explicit-any
type ErrorClass<E extends Error> = abstract new (...args: any[]) => E;

function checkThrown(
  error: unknown,
  errorClass: ErrorClass<Error> | string | undefined,
  msgIncludes: string | undefined,
): unknown {
  if (typeof errorClass !== "function") return error;
  if (!(error instanceof errorClass)) {
    throw new AssertionError(
      `Expected an error of class ${errorClass.name}, got ${String(error)}.`,
    );
  }
  if (msgIncludes) assertStringIncludes(error.message, msgIncludes);
  return error;
}

/** Passes if `fn` throws; returns what it threw. */
export function assertThrows(fn: () => unknown, msg?: string): unknown;
/** Passes if `fn` throws an error of a class; returns that error. */
export function assertThrows<E extends Error = Error>(
  fn: () => unknown,
  errorClass: ErrorClass<E>,
  msgIncludes?: string,
  msg?: string,
): E;
export function assertThrows(
  fn: () => unknown,
  errorClass?: ErrorClass<Error> | string,
  msgIncludes?: string,
): unknown {
  try {
    fn();
  } catch (error) {
    return checkThrown(error, errorClass, msgIncludes);
  }
  throw new AssertionError("Expected function to throw.");
}

/** Passes if the promise that `fn` returns rejects; resolves with the reason. */
export function assertRejects(
  fn: () => PromiseLike<unknown>,
  msg?: string,
): Promise<unknown>;
/** Passes if the promise that `fn` returns rejects with an error of a class; resolves with that error. */
export function assertRejects<E extends Error = Error>(
  fn: () => PromiseLike<unknown>,
  errorClass: ErrorClass<E>,
  msgIncludes?: string,
  msg?: string,
): Promise<E>;
export async function assertRejects(
  fn: () => PromiseLike<unknown>,
  errorClass?: ErrorClass<Error> | string,
  msgIncludes?: string,
): Promise<unknown> {
  let promise;
  try {
    promise = fn();
  } catch (cause) {
    throw new AssertionError("Expected a rejection, but the function threw.", {
      cause,
    });
  }
  try {
    await promise;
  } catch (error) {
    return checkThrown(error, errorClass, msgIncludes);
  }
  throw new AssertionError("Expected function to reject.");
}
