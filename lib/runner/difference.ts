/** Compares two runs that should be identical. */
import type { SentMessage } from "./network.ts";
import type { TestResult } from "./result.ts";

/** The first message that differs between two runs. */
export interface Difference {
  /** Its number, from 0. */
  index: number;
  /** The message in each run; `undefined` if that run has no more messages. */
  messages: [SentMessage | undefined, SentMessage | undefined];
}

/** Returns the first difference; `undefined` if all messages and their times are equal. */
export function firstDifference(
  { messages: first }: TestResult,
  { messages: second }: TestResult,
): Difference | undefined {
  for (let index = 0; index < Math.max(first.length, second.length); index++) {
    const [a, b] = [first[index], second[index]];
    if (a?.line !== b?.line || a?.sentUs !== b?.sentUs) {
      return { index, messages: [a, b] };
    }
  }
  return undefined;
}
