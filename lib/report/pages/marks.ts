/** Collects the lines of the user's code that a test's verdict names. */
import { crashOf } from "../../diagnosis/analysis/node_error.ts";
import { problemsOf } from "../../diagnosis/analysis/problems.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import type { ThreadError } from "../../runner/log_errors.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import type { Stack } from "../../runtimes/shared/observer.ts";
import { groupBy } from "../../util/group_by.ts";
import { plural } from "../../util/plural.ts";
import { type Item, shownItems } from "../text/place_lines.ts";
import { type Mark, stackMarks } from "./excerpts.ts";

/** The largest number of places at which threads wait or run, and of data races. */
const MAX_PLACES = 4;

const LABELS: Readonly<Record<Item["kind"], string>> = {
  sent: "Sent here",
  waits: "Waits here",
  runs: "Still runs here",
};

/** Returns them by importance. */
export function codeMarksOf(
  result: TestResult,
  { stacksOf }: Diagnosis,
  lines: SourceLines | undefined,
): Mark[] {
  const { threadError, threadSwitch, looping } = result;
  const stacks = result.stacks?.find(({ node }) => node === stacksOf);
  const { unit, place } = threadSwitch ?? {};
  return [
    ...stackMarks(
      place?.frames ?? [],
      "Overtaken here",
      `The run fails if a ${unit} of ${place?.node} waits before this line, and passes if none does`,
    ),
    ...errorMarks(crashOf(result), threadError),
    ...stacks ? threadMarks(stacks, looping) : [],
    ...lines ? observedMarks(lines) : [],
    ...raceMarks(result),
  ];
}

/** A data race beside another failure may have nothing to do with it. */
function raceMarks(result: TestResult): Mark[] {
  const { races = [] } = result;
  const [problem] = problemsOf(result);
  const isMain = problem === undefined || problem.kind === "data-race";
  return races.slice(0, isMain ? MAX_PLACES : 1).flatMap((
    { node, accesses },
    i,
  ) =>
    accesses.flatMap(({ frame, isWrite }, side): Mark | [] =>
      frame
        ? {
          ...frame,
          tone: isMain ? "blamed" : "related",
          label: races.length > 1
            ? `Data race ${i + 1} of ${races.length}`
            : "Data race",
          text: `The ${side === 0 ? "earlier" : "later"} access in ${node}: a ${
            isWrite ? "write" : "read"
          }`,
        }
        : []
    )
  );
}

export function errorMarks(
  crash: ThreadError | undefined,
  inThread: ThreadError | undefined,
): Mark[] {
  const other = inThread?.text === crash?.text ? undefined : inThread;
  return [
    ...stackMarks(crash?.stack ?? [], `${crash?.node} crashed here`),
    ...stackMarks(
      other?.stack ?? [],
      `${other?.node} had an uncaught error here`,
    ),
  ];
}

/** Marks a stack of a repeat. That has the `code` of each line, unless the file is newer than the program. */
export function repeatMarks(
  stack: Stack,
  label: string,
  text?: string,
): Mark[] {
  return stackMarks(stack, label, text).map(withAge);
}

function withAge(mark: Mark): Mark {
  return mark.code === undefined ? { ...mark, lack: "changed" } : mark;
}

function observedMarks(lines: SourceLines): Mark[] {
  // The nodes and operations of that run differ from those in the diagram.
  const where = lines.fromOtherRun === "all" ? ", in another run" : "";
  return [
    ...shownItems(lines).flatMap(({ kind, heading, stack, isMinor }) =>
      repeatMarks(stack, LABELS[kind], heading + where).map((mark): Mark =>
        isMinor ? { ...mark, tone: "related" } : mark
      )
    ),
    ...lines.neverRan.map((block) =>
      withAge({ ...block, tone: "unused", label: "Never ran" })
    ),
  ];
}

/** @param looping The node that was seen to keep running. */
function threadMarks(stacks: Stacks, looping: string | undefined): Mark[] {
  const { node, unit, waits, threads, running } = stacks;
  const loops = node === looping ? running ?? threads : [];
  const byLine = groupBy(waits, ({ frame }) => `${frame.file}:${frame.line}`);
  return [
    ...loops.slice(0, MAX_PLACES).flatMap((stack) =>
      stackMarks(
        stack,
        running ? LABELS.runs : "Was here",
        `A ${unit} of ${node}`,
      )
    ),
    ...[...byLine.values()].slice(0, MAX_PLACES).flatMap((group) =>
      stackMarks(
        [group[0]!.frame],
        LABELS.waits,
        `${plural(group.length, unit)} of ${node}, in ${group[0]!.call}`,
      ).map((mark) => ({ ...mark, looksAhead: group[0]!.isLock }))
    ),
  ];
}
