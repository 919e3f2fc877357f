/** Short notation for the operations on sets and counters. */
import type { Step } from "../../support/checkers/history.ts";

export function add(value: number, more?: Partial<Step>): Step {
  return { f: "add", value, ...more };
}

export function read(result: unknown, more?: Partial<Step>): Step {
  return { f: "read", result, ...more };
}

export function final(result: unknown, more?: Partial<Step>): Step {
  return read(result, { final: true, ...more });
}
