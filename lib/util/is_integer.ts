/**
 * Like `Number.isSafeInteger`, but it also tells the compiler that the value is
 * a number.
 */
export function isSafeInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}
