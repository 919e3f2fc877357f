/**
 * Turns the reports of a node's race detector into notes and marked source
 * lines. A repeat is a second run of a failed test, without the race detector,
 * in which Gyre looks for source lines.
 */
import type { Blame } from "../../../testing/causes/pointers.ts";
import { alignColumns } from "../../util/columns.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import type { HeldLock } from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Race } from "../../runner/threads/races.ts";
import { findExit } from "../analysis/node_error.ts";
import { listProblems } from "../analysis/problems.ts";
import type { Case } from "../case.ts";
import type { SourceMark } from "../story/story.ts";
import { hint, type Note, onlyIn } from "../words/note.ts";
import { raceFixText } from "../words/race_fix.ts";
import { fileAndLine, shortName } from "../words/place_words.ts";
import { MAX_PLACES, stackMarks, unblamed } from "./places.ts";
import type { StackedRun, StackRule } from "./rule.ts";

const CAUSE =
  "two threads used the same memory, at least one of them wrote it, and no lock or channel ordered them. Maelstrom doesn't check for data races, so its test may pass.";

/**
 * A data race is the cause if it is the run's first problem. Beside another
 * failure, it is reported as a separate bug.
 */
export const DATA_RACE: StackRule = {
  notes: raceNotes,
  mistakes: raceHints,
  places: ({ result }) => raceMarks(result),
  caveats: raceCaveats,
  hasLines: ({ problem }) => problem.kind === "data-race",
  isRace: ({ result, problem }, blame) =>
    problem.kind === "data-race" || overlapsWithRace(blame, result) ||
    hasCrashedOfRace(result),
};

/** Describes the first race of a valid run, and counts the others. */
function raceHints({ races = [] }: TestResult): Note[] {
  const example = raceLines({ races: races.slice(0, 1) }, "");
  const others = races.slice(1);
  if (others.length === 0) return hint("data-race", example);
  return hint("data-race", [...example, countFurther(others)])
    .map((note) => ({ ...note, list: raceLines({ races: others }) }));
}

function raceNotes({ result: { races = [] }, problem }: Case): Note[] {
  if (!isNonEmpty(races)) return [];
  if (problem.kind !== "data-race") return [separateRacesNote(races)];
  const marked = races.slice(0, MAX_PLACES);
  const others = races.slice(MAX_PLACES);
  const evidence = raceLines({ races: marked.filter(lacksLine) });
  const notes: Note[] = [
    { kind: "data-race", label: "Cause", text: CAUSE, evidence },
    { kind: "lock-both", label: "Fix", text: `${raceFixText(races[0])}.` },
  ];
  if (others.length === 0) return notes;
  const list = raceLines({ races: others });
  return [...notes, { kind: "data-race", text: countFurther(others), list }];
}

function countFurther(races: readonly Race[]): string {
  return `Gyre found ${plural(races.length, "more data race")}.`;
}

/** Counts the races that are not the failure, and gives one example. */
export function separateRacesNote(races: Readonly<NonEmpty<Race>>): Note {
  const [first] = races;
  const example = raceText(first) + seedText(first);
  const fix = `Fix: ${raceFixText(first)}.`;
  // The sentence can't name an access whose line is unknown.
  const evidence = lacksLine(first) ? raceLines({ races: [first] }) : [];
  const note = { kind: "data-race", label: "Also", evidence } as const;
  if (races.length === 1) {
    return { ...note, text: `${example}, which may be a separate bug. ${fix}` };
  }
  const text =
    `Gyre found ${races.length} data races, which may be separate bugs. For example, ${example}. ${fix}`;
  return { ...note, text, list: raceLines({ races }) };
}

function lacksLine({ accesses }: Race): boolean {
  return accesses.some(({ frame }) => !frame?.line);
}

function seedText({ seed }: Race): string {
  return seed === undefined ? "" : `, in seed ${seed}`;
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
  return isMainProblem ? markFirst(MAX_PLACES) : unblamed(markFirst(1));
}

/** Mentions the races that only the first run has shown, or else says how to get the lines of a race. */
function raceCaveats(
  { result: { races = [] }, first: firstRun }: StackedRun,
): Note[] {
  // If the verdict describes a repeat, `races` is empty. A valid first run has
  // already shown its races as a hint.
  const isUnshown = firstRun.outcome !== "valid" && races.length === 0;
  const { races: firstRaces = [] } = firstRun;
  if (isUnshown && isNonEmpty(firstRaces)) {
    return onlyIn("terminal", [separateRacesNote(firstRaces)]);
  }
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
    lines.push(
      `Two accesses in ${race.node} are a data race${seedText(race)}:`,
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
