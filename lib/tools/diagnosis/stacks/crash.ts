/**
 * Turns the end of a node's process into marked source lines and notes. The
 * node's log has the stack of most crashes. An exit and an unhandled rejection
 * need a repeat: a second run of the failed test, in which Gyre records stacks.
 */
import { mayBeRejection } from "../../languages/javascript/dropped_promise.ts";
import type { TestResult } from "../../runner/result.ts";
import { findCrash, findExit, hasStack } from "../analysis/node_error.ts";
import type { SourceLines } from "../analysis/source_lines.ts";
import type { SourceMark } from "../story/story.ts";
import { createNotes, type Note } from "../words/note.ts";
import { crashMarks, errorPeriods } from "./errors.ts";
import { repeatMarks, stackMarks, unblamed } from "./places.ts";
import type { StackedRun, StackRule } from "./rule.ts";

/** A node's process has ended. */
export const CRASH: StackRule = {
  periods(result) {
    const verb = result.crash?.isEarlyEnd ? "ends" : "crashes";
    return errorPeriods(findCrash(result), verb);
  },
  places: endMarks,
  caveats({ result }, places) {
    if (!findCrash(result) || places.length > 0) return [];
    return createNotes(
      "no-lines",
      "No lines of your code: Gyre found no stack with them in the node's log.",
    );
  },
  hasLines({ result }) {
    const crash = findCrash(result);
    if (crash) return hasStack(crash) && !mayBeRejection(crash);
    // The exit of a looping node is no crash, because Gyre killed the node.
    return findExit(result) !== undefined && result.looping === undefined;
  },
};

function endMarks({ result, lines }: StackedRun): SourceMark[] {
  const crash = findCrash(result);
  const end = lines?.end;
  if (!crash || !end) return crashMarks(crash);
  if (end.kind === "exit") {
    const label = `${crash.node} exited here`;
    return repeatMarks(end.stack, { kind: "exit-call", label });
  }
  const call = repeatMarks(end.stack, {
    kind: "no-catch",
    label: "This call's promise was rejected, and has no catch",
  });
  if (end.isThrown) return [...crashMarks(crash), ...call];
  const source = stackMarks(crash.stack ?? [], {
    kind: "crash",
    label: "The error comes from here",
  }, 1);
  return [...call, ...unblamed(source)];
}

/** Names an unhandled rejection, if a repeat has shown one. */
export function rejectionNotes({ result, lines }: StackedRun): Note[] {
  const crash = findCrash(result);
  if (!crash || lines?.end?.kind !== "unhandled") return [];
  const kind = "unhandled-rejection";
  const text =
    `an unhandled rejection ended ${crash.node}: a promise was rejected, and nothing handled that.`;
  const cause: Note = { label: "Cause", kind, text };
  // Without such a call, a handler has thrown, and the mistake may be that line.
  if (lines.end.stack.length === 0 && lines.end.isThrown) return [cause];
  const fix = "add .catch(…) to the call, or await it inside try and catch.";
  return [cause, { label: "Fix", kind, text: fix }];
}

/** Gives a run's crash the place that a repeat has found, so that the timeline names the marked line. */
export function withPlaceOfEnd(
  result: TestResult,
  lines: SourceLines | undefined,
): TestResult {
  const end = lines?.end;
  const isThrown = end?.kind === "unhandled" && end.isThrown;
  if (!result.crash || !end || isThrown) return result;
  return { ...result, crash: { ...result.crash, stack: end.stack } };
}
