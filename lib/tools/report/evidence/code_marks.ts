/** Collects the lines of the user's code that a test's verdict names. */
import { crashOf, shortened } from "../../diagnosis/analysis/node_error.ts";
import { problemsOf } from "../../diagnosis/analysis/problems.ts";
import type { SourceLines } from "../../diagnosis/analysis/source_lines.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { fileAndLine } from "../../diagnosis/words/thread_lines.ts";
import type { ThreadError } from "../../runner/log_errors.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import type { Wait } from "../../languages/runtime.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import { type Item, shownItems } from "../text/place_lines.ts";
import type { NoSource } from "./own_source.ts";

/** The largest number of places at which threads wait or run, and of data races. */
const MAX_PLACES = 4;
/** The largest number of calls of a stack that are shown. */
const MAX_CALLS = 3;

/** Matches the function that Go's compiler makes of a `go` statement. */
const GO_STATEMENT = /\.gowrap\d+$/;

const LABELS: Readonly<Record<Item["kind"], string>> = {
  sent: "Sent here",
  waits: "Waits here",
  runs: "Still runs here",
  handles: "Handled here",
  locks: "Locked here",
};

type NodeError = Omit<ThreadError, "atMs">;

/** A named line, or a block of lines. */
export interface SourceMark extends Place {
  lastLine?: number;
  /** The line that opens the block. */
  opener?: Place | undefined;
  /** Whether the lines after it matter more, as those that hold a lock do. */
  looksAhead?: boolean;
  tone: "blamed" | "related" | "unused";
  /** The event at that line, such as "Crashed here". */
  label: string;
  text?: string | undefined;
  /** The terminal's remark, if the label says too little. */
  brief?: string | undefined;
  /** Whether it only calls a marked line. */
  isCaller?: boolean;
  /** Whether the timeline already says what it did. */
  isInTimeline?: boolean;
  /** The reason why its file must not be quoted, if the run knows one. */
  lack?: NoSource | undefined;
}

/** Marks the innermost call of a stack, and its callers. */
export function stackMarks(
  stack: Stack,
  label: string,
  text?: string,
): SourceMark[] {
  const calls = new Map(
    stack.map((place) => [`${place.file}:${place.line ?? place.name}`, place]),
  );
  const nameOf = (place: Place) => place.line ? fileAndLine(place) : place.name;
  return [...calls.values()].slice(0, MAX_CALLS).map((place, i, all) =>
    i === 0 ? { ...place, tone: "blamed", label, text } : {
      ...place,
      tone: "related",
      label: "Leads to",
      text: nameOf(all[i - 1]!),
      brief: `Leads to ${
        place.file === all[i - 1]!.file
          ? `line ${all[i - 1]!.line}`
          : nameOf(all[i - 1]!)
      }`,
      isCaller: true,
    }
  );
}

/** Returns the marks of a run, by importance. */
export function codeMarksOf(
  result: TestResult,
  { stacksOf, blame }: Diagnosis,
  lines: SourceLines | undefined,
): SourceMark[] {
  const { threadSwitch, looping } = result;
  const threadError = result.threadError?.stack?.length
    ? result.threadError
    : lines?.uncaught;
  const stacks = result.stacks?.find(({ node }) => node === stacksOf);
  const { unit, place } = threadSwitch ?? {};
  // The messages may prove a mistake of another node.
  const isSeparate = blame !== undefined && blame.node !== threadError?.node;
  return [
    ...stackMarks(
      place?.frames ?? [],
      "Overtaken here",
      `The run fails if a ${unit} of ${place?.node} waits before this line, and passes if none does`,
    ),
    ...errorMarks(crashOf(result), isSeparate ? undefined : threadError),
    // The line that took a lock matters more than those that wait for it.
    ...lines?.unreleased?.length ? observedMarks(lines) : [],
    ...stacks ? threadMarks(stacks, looping) : [],
    ...lines && !lines.unreleased?.length ? observedMarks(lines) : [],
    ...errorMarks(undefined, isSeparate ? threadError : undefined)
      .map((mark): SourceMark => ({ ...mark, tone: "related" })),
    ...raceMarks(result),
  ];
}

/** A data race beside another failure may have nothing to do with it. */
function raceMarks(result: TestResult): SourceMark[] {
  const { races = [] } = result;
  const [problem] = problemsOf(result);
  const isMain = problem === undefined || problem.kind === "data-race";
  return races.slice(0, isMain ? MAX_PLACES : 1).flatMap((
    { node, accesses },
    i,
  ) =>
    accesses.flatMap(({ frame, isWrite }, side): SourceMark | [] =>
      frame
        ? {
          ...frame,
          tone: isMain ? "blamed" : "related",
          label: races.length > 1
            ? `Data race ${i + 1} of ${races.length}`
            : "Data race",
          brief: `Data race: a ${isWrite ? "write" : "read"}`,
          text: `The ${side === 0 ? "earlier" : "later"} access in ${node}: a ${
            isWrite ? "write" : "read"
          }`,
        }
        : []
    )
  );
}

export function errorMarks(
  crash: NodeError | undefined,
  inThread: NodeError | undefined,
): SourceMark[] {
  const other = inThread?.text === crash?.text ? undefined : inThread;
  return [
    ...stackMarks(crash?.stack ?? [], `${crash?.node} crashed here`),
    ...stackMarks(
      other?.stack ?? [],
      `${other?.node} had an uncaught error here`,
      other && shortened(other.text),
    ),
  ];
}

/** Marks a stack of a repeat. That has the `code` of each line, unless the file is newer than the program. */
export function repeatMarks(
  stack: Stack,
  label: string,
  text?: string,
): SourceMark[] {
  return stackMarks(stack, label, text).map(withAge);
}

function withAge(mark: SourceMark): SourceMark {
  return mark.code === undefined ? { ...mark, lack: "changed" } : mark;
}

function observedMarks(lines: SourceLines): SourceMark[] {
  return [
    ...shownItems(lines).flatMap((
      { kind, heading, stack, isMinor, ...remark },
    ) =>
      repeatMarks(stack, LABELS[kind], heading).map((mark, i): SourceMark => ({
        ...mark,
        ...i === 0 && remark,
        looksAhead: mark.isHandler || kind === "locks",
        ...isMinor && { tone: "related" },
      }))
    ),
    ...lines.neverRan.map((block) =>
      withAge({ ...block, tone: "unused", label: "Never ran" })
    ),
  ];
}

/** @param looping The node that was seen to keep running. */
function threadMarks(
  stacks: Stacks,
  looping: string | undefined,
): SourceMark[] {
  const { node, unit, waits, threads, running } = stacks;
  const loops = node === looping ? running ?? threads : [];
  const byLine = groupBy(waits, ({ frame }) => `${frame.file}:${frame.line}`);
  // Of the threads at one lock, the deepest is the most likely to hold it already.
  const callsTo = ({ frame, isLock }: Wait) =>
    threads.filter(([first]) =>
      isLock && first!.file === frame.file && first!.line === frame.line
    ).sort((a, b) => b.length - a.length)[0]?.filter(({ name }) =>
      !GO_STATEMENT.test(name)
    ).slice(0, 2) ?? [frame];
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
        callsTo(group[0]!),
        LABELS.waits,
        `${plural(group.length, unit)} of ${node}, in ${group[0]!.call}`,
      ).map((mark, i) => ({ ...mark, looksAhead: i === 0 && group[0]!.isLock }))
    ),
  ];
}
