/** Marks the source lines that called a callback wrongly, or should have called it. */
import type { CallbackMistake } from "../../../testing/checkers/facts.ts";
import { listProblems } from "../analysis/problems.ts";
import { type Remark, stackMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

const MISSING_CALLS: readonly (CallbackMistake | undefined)[] = [
  "uncalled-on-timeout",
  "uncalled-on-reply",
];
const AT_METHOD: Remark = {
  kind: "callback-call",
  label: "Should call the callback",
  looksAhead: true,
};
const AT_CALL: Remark = { kind: "callback-call", label: "Called the callback" };

/** The rule for the lines that the watch of a node's callbacks has recorded. */
export const CALLBACK_LINES: StackRule = {
  places({ result }) {
    // A thread may have died before it came to a correct call.
    if (result.threadError) return [];
    const [{ mistake, places = [] } = {}] = listProblems(result);
    const remark = MISSING_CALLS.includes(mistake) ? AT_METHOD : AT_CALL;
    // Both calls of a callback may come from the same line.
    const distinct = new Map(
      places.map((place) => [`${place.file}:${place.line}`, place]),
    );
    return [...distinct.values()].flatMap((place) =>
      stackMarks([place], remark)
    );
  },
  hasLines: ({ problem: { places = [] } }) => places.length > 0,
};
