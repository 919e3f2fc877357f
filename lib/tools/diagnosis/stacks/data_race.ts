/**
 * Turns the reports of a node's race detector into notes and marked source
 * lines. A repeat is a second run of a failed test, without the race detector,
 * in which Gyre looks for source lines.
 */
import type { Blame } from "../../../testing/explain/pointers.ts";
import { alignColumns } from "../../../util/columns.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { HeldLock } from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Race } from "../../runner/threads/races.ts";
import { findExit } from "../analysis/node_error.ts";
import { listProblems } from "../analysis/problems.ts";
import type { Case } from "../case.ts";
import type { SourceMark } from "../story/story.ts";
import { hint, type Note } from "../words/note.ts";
import { raceFixText } from "../words/race_fix.ts";
import { fileAndLine, shortName } from "../words/place_words.ts";
import { MAX_PLACES, stackMarks, unblamed } from "./places.ts";
import type { StackedRun, StackRule } from "./rule.ts";

/** The largest number of races that are marked in the source beside another failure. */
const MAX_SEPARATE_RACES = 1;

const CAUSE =
  "two threads used the same memory, at least one of them wrote it, and no lock or channel ordered them. Maelstrom doesn't check for data races, so its test may pass.";
/**
 * The note for a verdict that describes a repeat, in which no race was
 * detected.
 */
const IN_FIRST_RUN: Note = {
  label: "Also",
  kind: "data-race",
  text: "the first run had a data race, which may be a separate bug.",
  only: "terminal",
};

/**
 * A data race is the cause if it is the run's first problem. Beside another
 * failure, it is reported as a separate bug.
 */
export const DATA_RACE: StackRule = {
  notes: raceNotes,
  mistakes: (result) => hint("data-race", raceLines(result, "")),
  places: ({ result }) => raceMarks(result),
  caveats: raceCaveats,
  hasLines: ({ problem }) => problem.kind === "data-race",
  isRace: ({ result, problem }, blame) =>
    problem.kind === "data-race" || overlapsWithRace(blame, result) ||
    hasCrashedOfRace(result),
};

function raceNotes({ result: { races = [] }, problem }: Case): Note[] {
  const [firstRace] = races;
  if (firstRace === undefined) return [];
  const fix = `${raceFixText(firstRace)}.`;
  if (problem.kind !== "data-race") {
    const race = raceText(firstRace);
    const text = `${race}, which may be a separate bug. Fix: ${fix}`;
    const evidence = describeUnmarked(races, MAX_SEPARATE_RACES);
    return [{ kind: "data-race", label: "Also", text, evidence }];
  }
  const evidence = describeUnmarked(races, MAX_PLACES);
  return [
    { kind: "data-race", label: "Cause", text: CAUSE, evidence },
    { kind: "lock-both", label: "Fix", text: fix },
  ];
}

function raceMarks(result: TestResult): SourceMark[] {
  const { races = [] } = result;
  const [problem] = listProblems(result);
  const markFirst = (count: number) =>
    races.slice(0, count).flatMap((race, i) =>
      accessMarks(race, i + 1, races.length)
    );
  // A data race beside another failure may have nothing to do with it.
  const isMainProblem = problem === undefined || problem.kind === "data-race";
  return isMainProblem
    ? markFirst(MAX_PLACES)
    : unblamed(markFirst(MAX_SEPARATE_RACES));
}

/** Mentions the races that only the first run has shown, or else says how to get the lines of a race. */
function raceCaveats(
  { result: { races = [] }, first: firstRun }: StackedRun,
): Note[] {
  // If the verdict describes a repeat, `races` is empty. A valid first run has
  // already shown its races as a hint.
  const isUnshown = firstRun.outcome !== "valid" && races.length === 0;
  const evidence = isUnshown ? raceLines(firstRun) : [];
  if (evidence.length > 0) return [{ ...IN_FIRST_RUN, evidence }];
  const step = findStepForLines(races);
  if (!step) return [];
  const text = `For the files and lines of a data race, ${step}.`;
  return [{ kind: "no-lines", text, only: "report" }];
}

/**
 * Whether a runtime ended a node because of a race, as Go does after concurrent
 * writes to a map.
 */
function hasCrashedOfRace(result: TestResult): boolean {
  const exit = findExit(result);
  if (exit === undefined) return false;
  const raceDetectors = all("races");
  return raceDetectors.some(({ crash }) => crash?.test(exit.text));
}

/**
 * Describes the races that aren't fully marked in the source: those with an
 * access whose source line is unknown, and all after the first `markedCount`.
 */
function describeUnmarked(
  races: readonly Race[],
  markedCount: number,
): string[] {
  const unmarked = races.filter((race, i) =>
    i >= markedCount || race.accesses.some(({ frame }) => !frame?.line)
  );
  return raceLines({ races: unmarked });
}

/**
 * Marks both accesses of a race, and their locks.
 *
 * @param number The position of the race, from 1 to `total`.
 */
function accessMarks(race: Race, number: number, total: number): SourceMark[] {
  const name = total > 1 ? `Data race ${number}` : "Data race";
  const label = total > 1 ? `${name} of ${total}` : name;
  return race.accesses.flatMap(({ frame, isWrite, inside, lock }, i) => {
    if (!frame) return [];
    const action = isWrite ? "a write" : "a read";
    const access = inside ? `${action} inside ${inside}` : action;
    const order = i === 0 ? "earlier" : "later";
    const marks = stackMarks([frame], {
      kind: "data-race",
      label,
      brief: `${name}: ${access}`,
      text: `The ${order} access in ${race.node}: ${access}`,
    });
    return lock ? [...marks, lockMark(lock, frame)] : marks;
  });
}

function lockMark({ file, line }: HeldLock, access: Place): SourceMark {
  const where = file === access.file
    ? `line ${access.line}`
    : fileAndLine(access);
  const label = `Still held at ${where}`;
  return { file, line, kind: "held-lock", tone: "related", label };
}

/**
 * Whether the blamed node has a data race, and ran its first two blamed
 * operations at once. Any other data race may be harmless.
 */
function overlapsWithRace(
  { node, operations }: Blame,
  { races = [], history }: TestResult,
): boolean {
  if (!races.some((race) => race.node === node)) return false;
  const [first, second] = history.filter((entry) =>
    entry.node === node && operations.includes(entry.index)
  );
  if (!first || !second) return false;
  return second.invokedAt < first.completedAt;
}

/** Describes each data race of a run. */
export function raceLines(
  { races = [] }: Pick<TestResult, "races">,
  indent = "  ",
): string[] {
  // A race has a seed only if it is from another run, whose logs are not stored.
  const logged = races.filter(({ seed }) => seed === undefined);
  const lines: string[] = [];
  for (const race of races) {
    const seed = race.seed === undefined ? "" : `, in seed ${race.seed}`;
    lines.push(
      `Two accesses in ${race.node} are a data race${seed}:`,
      ...alignColumns(race.accesses.map(accessRow), { indent }),
    );
    if (race === logged.at(-1)) lines.push(indent + pointToLogs(logged));
  }
  return lines;
}

/** Says which logs have the full stacks of some races. */
function pointToLogs(races: readonly Race[]): string {
  const nodes = [...new Set(races.map(({ node }) => node))];
  const pointer = nodes.length === 1
    ? `The log of ${nodes[0]} has their stacks.`
    : `The logs of ${joinWithAnd(nodes)} have their stacks.`;
  const step = findStepForLines(races);
  return step ? `${pointer} For files and lines, ${step}.` : pointer;
}

/** Returns the step that the user must take to get source lines in the reports of races. */
function findStepForLines(races: readonly Race[]): string | undefined {
  return races.find(({ forLines }) => forLines)?.forLines;
}

function accessRow({ isWrite, frame }: Race["accesses"][number]): string[] {
  const place = frame ? [fileAndLine(frame), shortName(frame)] : ["?", "?"];
  return [...place, isWrite ? "write" : "read"];
}

/** Names the node and the places of a data race. */
export function raceText({ node, accesses }: Race): string {
  const places = accesses.flatMap(({ frame }) =>
    frame?.line ? fileAndLine(frame) : []
  );
  const where = [...new Set(places)].join(" and ");
  const text = `${node} has a data race`;
  return where ? `${text} at ${where}` : text;
}
