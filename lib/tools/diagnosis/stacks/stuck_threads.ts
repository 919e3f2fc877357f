/** The rule for the threads that were blocked or still running when a run ended. */
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import type { Frame } from "../../languages/runtime.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import { findTellingStacks, missedFinalRequest } from "../analysis/stuck.ts";
import { type Case, hadFlood } from "../case.ts";
import type { SourceMark } from "../story/story.ts";
import { hint } from "../words/note.ts";
import { stuckNodeLines, waitLines } from "../words/thread_lines.ts";
import { hangLines } from "./hang_hint.ts";
import { MAX_PLACES, stackMarks } from "./places.ts";
import type { StackRule } from "./rule.ts";

/** Matches the function that Go's compiler makes of a `go` statement. */
const GO_STATEMENT = /\.gowrap\d+$/;

/** Shows where a stuck node's threads wait, or where its endless loop runs. */
export const STUCK_THREADS: StackRule = {
  notes({ result, causes }) {
    const stacks = findTellingStacks(result);
    if (stacks === undefined) return [];
    const evidence = stuckNodeLines(stacks, result.looping);
    // Without a wait or a loop, the note only points to the log.
    const isOptional = !showsWaits(stacks, causes) &&
      stacks.node !== result.looping;
    return [{ kind: "stacks", text: "", evidence, isOptional }];
  },
  risks(result) {
    const hang = hangLines(result);
    return hint("stuck", hang.length > 0 ? hang : blockedLines(result));
  },
  places({ result, stacks, causes }) {
    if (stacks === undefined) return [];
    const loops = stacks.node === result.looping ? loopMarks(stacks) : [];
    const waits = showsWaits(stacks, causes) ? waitMarks(stacks) : [];
    return [...loops, ...waits];
  },
  // If the node that didn't reply is in an endless loop, its stacks already show
  // the source lines, and the run needs no repeat to find them.
  hasLines({ result: { looping, stacks = [] } }, { silent: silentNode }) {
    if (looping === undefined || looping !== silentNode) return false;
    return stacks.some(({ node, threads, running = threads }) =>
      node === looping && running.length > 0
    );
  },
};

/** Whether a node's waits are evidence. In a flood of retries, a thread waits for each reply only briefly, so only locks count. */
function showsWaits({ waits }: Stacks, causes: Case["causes"]): boolean {
  if (hadFlood({ causes })) return waits.some(({ isLock }) => isLock);
  return waits.length > 0;
}

/** Shows the blocked threads of a node that left a final request unanswered. */
function blockedLines({ stacks = [], history }: TestResult): string[] {
  const blocked = stacks.find(({ node, waits }) =>
    waits.length > 0 && missedFinalRequest(history, node)
  );
  if (blocked === undefined) return [];
  const [heading, ...rows] = waitLines(blocked, "");
  return [
    `${blocked.node} may be stuck, as it left a request unanswered. ${heading}`,
    ...rows,
  ];
}

/**
 * Marks the running threads of a looping node, or all of its threads if their
 * states are unknown.
 */
function loopMarks({ node, unit, threads, running }: Stacks): SourceMark[] {
  const label = running ? "Still runs here" : "Was here";
  return (running ?? threads).slice(0, MAX_PLACES).flatMap((stack) =>
    stackMarks(stack, { kind: "runs", label, text: `A ${unit} of ${node}` })
  );
}

/**
 * Marks each source line at which threads wait, with the number of those
 * threads.
 */
function waitMarks({ node, unit, waits, threads }: Stacks): SourceMark[] {
  const byLine = groupBy(waits, ({ frame }) => `${frame.file}:${frame.line}`);
  return [...byLine.values()].slice(0, MAX_PLACES).flatMap((group) => {
    const { frame, call, isLock } = group[0];
    const frames = isLock ? findLockCalls(frame, threads) : [frame];
    return stackMarks(frames, {
      kind: "waits",
      label: "Waits here",
      text: `${plural(group.length, unit)} of ${node}, in ${call}`,
    });
  });
}

/**
 * Returns the call that waits for a lock, and its caller. Among the threads at
 * that line, it picks the deepest, which is the most likely to hold the lock already.
 */
function findLockCalls(lock: Frame, threads: Stacks["threads"]): Frame[] {
  const deepestFirst = threads
    .filter(([top]) => top?.file === lock.file && top?.line === lock.line)
    .sort((a, b) => b.length - a.length);
  const deepest = deepestFirst[0] ?? [lock];
  return deepest.filter(({ name }) => !GO_STATEMENT.test(name)).slice(0, 2);
}
