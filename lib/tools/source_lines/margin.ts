/**
 * Prepares the margin of the quoted code: how often the failed node ran each
 * line, and when it last ran those lines whose time is worth reading.
 */
import {
  isBetweenNodes,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { REACTION_MS } from "../../testing/causes/messages/timing.ts";
import { groupBy } from "../../util/group_by.ts";
import {
  type FileMargin,
  lookUpSenderStack,
  type Margin,
  type Senders,
} from "../diagnosis/analysis/source_lines.ts";
import type { LineCount } from "../languages/shared/observer.ts";
import { lastProcess } from "./observed_run.ts";
import { keyOf } from "./place_key.ts";
import { failedNodeOf, type Repeat } from "./failed_repeat.ts";
import { contains, type Part } from "./program_text.ts";
import type { RunCounts } from "./run_counts.ts";
import type { SourceFiles } from "./source_files.ts";
import { hasStopped, type Series, TIMER_GAPS } from "./stopped.ts";

/**
 * Code outside of timers and threads ran regularly if it ran at least `count`
 * times. Requests come at random, so it has stopped only after many `gaps`.
 */
const REGULAR = { count: 5, gaps: 10 };

/** The facts about a program's code that decide which times are shown. */
export interface MarginContext {
  counts: RunCounts;
  files: SourceFiles;
  senders: Senders;
  /** The code that runs in threads and timers. */
  background: readonly Part[];
}

/** A line that has run, and whose times are known. */
interface TimedLine extends Series {
  line: number;
  /** Whether the line has sent a message that may have been too rare, or too late. */
  isSender: boolean;
}

/** Returns the margin of the failed node, unless that node has no counts. */
export function createMargin(
  run: Repeat,
  context: MarginContext,
): Margin | undefined {
  const node = failedNodeOf(run) ?? "";
  const process = lastProcess(run, node);
  const counted = process && context.counts.byProcess.get(process);
  if (!counted) return undefined;
  const isSinceRestart = run.processes.some((other) =>
    other.node === node && other !== process
  );
  const chooseTimes = createTimeChooser(run, node, context);
  const files = [...counted].map(([file, byLine]): FileMargin => {
    const { functions } = context.files(file);
    // A line such as `n.Handle("read", func(…) {` has the count of the registration.
    const opensFunction = (line: number) =>
      functions.startsAt(line) && functions.around(line).to > line;
    const lines = [...byLine.values()]
      .filter(({ line }) =>
        functions.outline.hasCode(line) && !opensFunction(line)
      )
      .sort((a, b) => a.line - b.line);
    const times = chooseTimes(file, lines);
    // A 0 would clear a line, although another node may have done harm there.
    const elsewhere = lines.filter(({ count }) =>
      count === 0 && !isSinceRestart
    )
      .map(({ line }) => [line, context.counts.totalAt(file, line)])
      .filter(([, total]) => total !== 0);
    return {
      file,
      counts: Object.fromEntries(lines.map(({ line, count }) => [line, count])),
      elsewhere: Object.fromEntries(elsewhere),
      lastMs: Object.fromEntries(
        times.map(({ line, lastMs }) => [line, lastMs]),
      ),
    };
  });
  return { node, isSinceRestart, files };
}

/** Returns a function that chooses the lines of a file whose last run is shown. */
function createTimeChooser(
  run: Repeat,
  node: string,
  { counts, files, senders, background }: MarginContext,
): (file: string, lines: readonly LineCount[]) => TimedLine[] {
  const endMs = run.table.messages.at(-1)?.sentMs ?? 0;
  const lastRequestMs =
    run.history.findLast((entry) => entry.node === node && !entry.final)
      ?.invokedAt ?? 0;
  const sendingKeys = new Set(listSendingKeys(run, senders));

  function isTelling(file: string, timed: TimedLine): boolean {
    if (timed.isSender && timed.lastMs >= 0) return true;
    const task = background.find((part) =>
      contains(part, { file, line: timed.line })
    );
    if (task === undefined) {
      return timed.count >= REGULAR.count && timed.lastMs >= 0 &&
        hasStopped(timed, lastRequestMs, REGULAR.gaps);
    }
    // The lines before the loop of a working task also end with the set-up.
    if (timed.lastMs < 0) return counts.phaseOf(task) === "set-up";
    return hasStopped(timed, endMs, TIMER_GAPS);
  }

  return (file, lines) => {
    const { functions } = files(file);
    const children = groupBy(
      lines,
      ({ line }) => functions.outline.parent(line),
    );
    // The first line of a loop counts only its starts, so it seems to stop early.
    const goesOnInside = ({ line, lastMs }: TimedLine) =>
      children.get(line)?.some((inner) =>
        (inner.lastMs ?? -Infinity) > lastMs + REACTION_MS
      );
    const telling = lines.flatMap(({ line, count, firstMs, lastMs }) => {
      if (count === 0 || firstMs === undefined || lastMs === undefined) {
        return [];
      }
      const isSender = sendingKeys.has(keyOf({ file, line }));
      return { line, count, firstMs, lastMs, isSender };
    }).filter((timed) => isTelling(file, timed) && !goesOnInside(timed));
    const byFunction = groupBy(
      telling,
      ({ line }) => functions.around(line).from,
    );
    return [...byFunction.values()].flatMap(withoutSameTimes);
  };
}

/** Lists the lines that have called peers, if the failure may be a missing message. */
function listSendingKeys(
  { table, symptoms }: Repeat,
  senders: Senders,
): string[] {
  if (!symptoms.isOmission || symptoms.isFlood) return [];
  const stacks = new Set(
    table.messages.filter(isCallToPeer).map(({ m }) =>
      lookUpSenderStack(m, senders)
    ),
  );
  return [...stacks].flatMap(([call]) => call ? keyOf(call) : []);
}

function isCallToPeer(message: TracedMessage): boolean {
  return isBetweenNodes(message) && message.request === undefined;
}

/** Keeps one of a function's lines for each time: the first sender, or else the first line. */
function withoutSameTimes(lines: readonly TimedLine[]): TimedLine[] {
  const sendersFirst = lines.toSorted((a, b) =>
    Number(b.isSender) - Number(a.isSender)
  );
  const kept: TimedLine[] = [];
  for (const timed of sendersFirst) {
    const isNew = kept.every(({ lastMs }) =>
      Math.abs(lastMs - timed.lastMs) > REACTION_MS
    );
    if (isNew) kept.push(timed);
  }
  return kept;
}
