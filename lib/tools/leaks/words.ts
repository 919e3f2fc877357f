/** Writes the text of a verdict of `gyre leaks`, and of the progress line. */
import { join } from "node:path";
import { threadErrorNotes } from "../diagnosis/stacks/errors.ts";
import {
  noteText,
  type Statement,
  uncheckedNote,
} from "../diagnosis/words/note.ts";
import { abridgeUnchecked } from "../diagnosis/words/unchecked_words.ts";
import { loopLines, stackLines } from "../diagnosis/words/thread_lines.ts";
import type { Site } from "../languages/runtime.ts";
import { amount, counted, duration } from "./amounts.ts";
import { isAboutReplies } from "./by_line/questions.ts";
import { isLineSample, type LineSample } from "./by_line/samples.ts";
import { TOPICS } from "./by_line/words/facts.ts";
import { siteTable } from "./by_line/words/sites.ts";
import { describeByLine } from "./by_line/words/verdict.ts";
import { describeBySize } from "./by_size/words.ts";
import type { LeakOptions, Sample } from "./sample.ts";
import type { LeakStatement, LeakText } from "./statement.ts";
import type { LeakResult, NoVerdict } from "./verdict.ts";

/** The file in a stored run that explains how to fix a leaky library. */
export const FIX_FILE = "fix.md";

/**
 * Lays a verdict out for the terminal.
 *
 * @param store The folder of the stored run.
 * @param mayQuote Whether the text may quote the source line of a site.
 */
export function verdictLines(
  result: LeakResult,
  options: Pick<LeakOptions, "nodeIds" | "load"> & {
    isVerbose?: boolean | undefined;
  },
  store: string,
  mayQuote?: (site: Site) => boolean,
): Statement[] {
  // Only a workload's requirements make the list of unchecked bugs long.
  const isComplete = options.isVerbose || !options.load.listUnchecked;
  const fixFile = join(store, FIX_FILE);
  const { headline, statements } = describeResult(result, options, fixFile);
  return [
    headline,
    ...statements.flatMap((statement) =>
      layOut(statement, isComplete, mayQuote)
    ),
  ];
}

/** @param isComplete Whether to show all items of a list of unchecked bugs. */
function layOut(
  statement: LeakStatement,
  isComplete: boolean,
  mayQuote: ((site: Site) => boolean) | undefined,
): Statement[] {
  if (typeof statement === "string") return [statement];
  if ("unchecked" in statement) {
    const { unchecked, suggests } = statement;
    return [uncheckedNote(abridgeUnchecked(unchecked, isComplete), suggests)];
  }
  if ("text" in statement) {
    // As a plain string, the fix is printed without the indentation of a note.
    return [statement.label === "Fix" ? noteText(statement) : statement];
  }
  const { intro, sites, after } = statement;
  const table = siteTable(sites, after, mayQuote);
  return intro ? [intro, ...table] : table;
}

/**
 * Puts the result of an experiment into a headline and statements.
 *
 * @param fixFile The file or section to which the text refers for the fix of a
 * leaky library.
 */
export function describeResult(
  result: LeakResult,
  { nodeIds: [node = ""], load }: Pick<LeakOptions, "nodeIds" | "load">,
  fixFile: string,
): LeakText {
  const { verdict, byLine } = result;
  const { headline, statements } = byLine
    ? describeByLine(result, byLine, load)
    : describeBySize(result, node);
  const closing = verdict.verdict === "unknown"
    ? describeStuckNode(verdict, result)
    : describeLibrary(result, fixFile);
  return {
    headline,
    statements: [...statements, ...describeErrors(result, load), ...closing],
  };
}

/** Shows where a node was when it looped or flooded the network. */
function describeStuckNode(
  verdict: NoVerdict,
  { stacks }: LeakResult,
): LeakStatement[] {
  const show = verdict.reason === "storm" ? stackLines : loopLines;
  const lines: LeakStatement[] = stacks ? [...show(stacks)] : [];
  if ("needsRealTime" in verdict) {
    lines.push("To look for leaks in real time, add --real-time.");
  }
  return lines;
}

/**
 * Describes a library with a known leak. Only a measurement by source line
 * proves that the library is the cause.
 */
function describeLibrary(
  { library, byLine }: LeakResult,
  fixFile: string,
): LeakStatement[] {
  if (library === undefined) return [];
  const kind = "leaky-library";
  if (byLine === undefined) {
    return [{
      label: "Seen",
      kind,
      text:
        `the program contains code that can leak, but its size doesn't show whether that code ran: ${library.cause()}. ${fixFile} has the details.`,
    }];
  }
  // `library.calls` captures the name of the library's function that a site
  // calls.
  const calledFunction = byLine.sites
    .map(({ calls = "" }) => library.calls.exec(calls)?.[1])
    .find((name) => name !== undefined);
  return [
    { label: "Cause", kind, text: `${library.cause(calledFunction)}.` },
    { label: "Fix", kind, text: `${library.fix}. The code is in ${fixFile}.` },
  ];
}

/**
 * Describes the uncaught errors of threads. Such an error may explain a leak if
 * the workload needs a reaper, a thread that removes the callbacks of old RPCs.
 */
function describeErrors(
  { verdict, errors }: LeakResult,
  { leakLoad }: LeakOptions["load"],
): LeakStatement[] {
  if (!errors) return [];
  const notes = threadErrorNotes(errors, { hasClock: false });
  const needsReaper = leakLoad.maxCallbackLifetimeMs !== undefined;
  const mayExplainLeak = needsReaper && verdict.verdict === "leak";
  if (notes.length === 0 || !mayExplainLeak) return notes;
  return [
    ...notes,
    "If that thread is the reaper, then reaping has stopped there.",
  ];
}

/** Returns the progress line for the latest sample. */
export function progressText(sample: Sample | LineSample): string {
  const size = amount("bytes", sample.bytes);
  const lost = counted(sample.unanswered, "lost message");
  if (!isLineSample(sample)) {
    return `${duration(sample.ms)}, ${lost}, at ${size}`;
  }
  const { question, released } = sample;
  const faults = isAboutReplies(question)
    ? counted(released, "delayed message")
    : lost;
  const nodes = counted(sample.nodes, "node");
  const rounds = counted(sample.rounds, "round");
  return `${nodes}, ${TOPICS[question]}: ${rounds}, ${faults}, at ${size}`;
}
