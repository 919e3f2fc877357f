/** Explains a thread that waits for a lock inside a block that has taken the same lock. */
import type { TestResult } from "../../runner/result.ts";
import type { Frame } from "../../languages/runtime.ts";
import { findTellingStacks } from "../analysis/stuck.ts";
import { fileAndLine } from "../words/place_words.ts";
import { stackMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

/** Only Python's stacks show such a wait. */
const FIX =
  "a thread can't take a threading.Lock twice. Take it only once, make that call after the block, or use threading.RLock().";

/** A wait for a lock, and the line at which the same thread has taken it. */
interface NestedLock {
  node: string;
  frame: Frame;
  takenAt: Frame;
}

/** Returns the first such wait in the node that seems to be stuck. */
export function findNestedLock(result: TestResult): NestedLock | undefined {
  const stacks = findTellingStacks(result);
  const wait = stacks?.waits.find(({ takenAt }) => takenAt);
  if (!stacks || !wait?.takenAt) return undefined;
  return { node: stacks.node, frame: wait.frame, takenAt: wait.takenAt };
}

/** The rule for a thread that waits for itself. */
export const NESTED_LOCK: StackRule = {
  notes({ result }) {
    const nested = findNestedLock(result);
    if (nested === undefined) return [];
    const { node, frame, takenAt } = nested;
    const text = `a thread of ${node} waits at ${
      fileAndLine(frame)
    } for a lock that it has taken at ${fileAndLine(takenAt)}.`;
    return [
      { label: "Seen", kind: "nested-lock", text },
      { label: "Fix", kind: "nested-lock", text: FIX },
    ];
  },
  places({ result }) {
    const nested = findNestedLock(result);
    if (nested === undefined) return [];
    return stackMarks([nested.takenAt], {
      kind: "nested-lock",
      label: "Took the same lock",
    });
  },
};
