/** The rule for the data races that a node's detector has reported. */
import type { StackRule } from "./rule.ts";
import { hint, type Note } from "../words/note.ts";
import { problemsOf } from "../analysis/problems.ts";
import { MAX_PLACES, stackMarks, unblamed } from "./places.ts";
import { all } from "../../languages/runtimes.ts";
import { exitOf } from "../analysis/node_error.ts";
import type { Race } from "../../runner/threads/races.ts";
import type { SourceMark } from "../story/story.ts";
import type { Blame } from "../../../testing/explain/pointers.ts";
import type { TestResult } from "../../runner/result.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { fileAndLine, shortName } from "../words/thread_lines.ts";
import { alignColumns } from "../../../util/columns.ts";
import { raceFixText } from "../words/race_fix.ts";
import type { HeldLock } from "../../languages/runtime.ts";
import type { Place } from "../../languages/shared/place.ts";

const CAUSE =
  "two threads used the same memory, at least one of them wrote it, and no lock or channel ordered them. Maelstrom doesn't check for data races, so its test may pass.";
const IN_FIRST_RUN: Note = {
  label: "Also",
  kind: "data-race",
  text: "the first run had a data race, which may be a separate bug.",
  only: "terminal",
};

export const DATA_RACE: StackRule = {
  notes({ result: { races = [] }, problem }) {
    const [first] = races;
    if (first === undefined) return [];
    const kind = "data-race";
    const fix = `${raceFixText(first)}.`;
    if (problem.kind !== kind) {
      const race = raceText(first);
      const text = `${race}, which may be a separate bug. Fix: ${fix}`;
      return [{ kind, label: "Also", text, evidence: unmarkedLines(races, 1) }];
    }
    const evidence = unmarkedLines(races, MAX_PLACES);
    return [
      { kind, label: "Cause", text: CAUSE, evidence },
      { kind: "lock-both", label: "Fix", text: fix },
    ];
  },
  mistakes: (result) => hint("data-race", raceLines(result, "")),
  places({ result }) {
    const { races = [] } = result;
    const [problem] = problemsOf(result);
    // A data race beside another failure may have nothing to do with it.
    return problem === undefined || problem.kind === "data-race"
      ? races.slice(0, MAX_PLACES).flatMap((race) => accessMarks(race, races))
      : races.slice(0, 1).flatMap((race) => unblamed(accessMarks(race, races)));
  },
  caveats({ result, first }) {
    // A repeat has no race detector. A valid run has shown its races as a hint.
    const isUnshown = first.outcome !== "valid" && !result.races?.length;
    const evidence = isUnshown ? raceLines(first) : [];
    if (evidence.length > 0) return [{ ...IN_FIRST_RUN, evidence }];
    const step = result.races?.find(({ forLines }) => forLines)?.forLines;
    const text = `For the files and lines of a data race, ${step}.`;
    return step ? [{ kind: "no-lines", text, only: "report" }] : [];
  },
  hasLines: ({ problem }) => problem.kind === "data-race",
  isRace: ({ result, problem }, blame) =>
    problem.kind === "data-race" || overlapsWithRace(blame, result) ||
    all("races").some(({ crash }) => crash?.test(exitOf(result)?.text ?? "")),
};

/** Describes the races that the source doesn't show. It shows the first ones, if they have lines. */
function unmarkedLines(races: readonly Race[], markedCount: number): string[] {
  const unmarked = races.filter((race, i) =>
    i >= markedCount || race.accesses.some(({ frame }) => !frame?.line)
  );
  return raceLines({ races: unmarked });
}

function accessMarks(race: Race, races: readonly Race[]): SourceMark[] {
  const label = races.length > 1
    ? `Data race ${races.indexOf(race) + 1} of ${races.length}`
    : "Data race";
  const name = races.length > 1
    ? `Data race ${races.indexOf(race) + 1}`
    : label;
  return race.accesses.flatMap(({ frame, isWrite, inside, lock }, i) => {
    const access = `a ${isWrite ? "write" : "read"}${
      inside ? ` inside ${inside}` : ""
    }`;
    const order = i === 0 ? "earlier" : "later";
    const marks = stackMarks(frame ? [frame] : [], {
      kind: "data-race",
      label,
      brief: `${name}: ${access}`,
      text: `The ${order} access in ${race.node}: ${access}`,
    });
    return lock && frame ? [...marks, lockMark(lock, frame)] : marks;
  });
}

function lockMark({ file, line }: HeldLock, access: Place): SourceMark {
  const where = file === access.file
    ? `line ${access.line}`
    : fileAndLine(access);
  const label = `Still held at ${where}`;
  return { file, line, kind: "held-lock", tone: "related", label };
}

/** Whether two of the failed operations ran at once in a node that has a data race. Any other data race may be harmless. */
function overlapsWithRace(
  { node, operations }: Blame,
  { races = [], history }: TestResult,
): boolean {
  const [first, second] = history.filter((one) =>
    one.node === node && operations.includes(one.index)
  );
  return races.some((race) => race.node === node) && second !== undefined &&
    second.invokedAt < first!.completedAt;
}

/** Describes each data race of a run. */
export function raceLines(
  { races = [] }: Pick<TestResult, "races">,
  indent = "  ",
): string[] {
  const logged = races.filter(({ seed }) => seed === undefined);
  const forLines = logged.find(({ forLines }) => forLines)?.forLines;
  const nodes = [...new Set(logged.map(({ node }) => node))];
  const notes = [
    nodes.length === 1 && `The log of ${nodes[0]} has their stacks.`,
    nodes.length > 1 && `The logs of ${joinWithAnd(nodes)} have their stacks.`,
    forLines && `For files and lines, ${forLines}.`,
  ].filter(Boolean).join(" ");
  return races.flatMap((race) => [
    `Two accesses in ${race.node} are a data race${
      race.seed === undefined ? "" : `, in seed ${race.seed}`
    }:`,
    ...alignColumns(race.accesses.map(accessRow), { indent }),
    ...race === logged.at(-1) && notes ? [indent + notes] : [],
  ]);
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
  return `${node} has a data race${where && ` at ${where}`}`;
}
