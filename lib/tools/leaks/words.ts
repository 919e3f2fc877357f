/** The text of a verdict of `gyre leaks`. */
import { join } from "node:path";
import { noteText } from "../diagnosis/words/note.ts";
import {
  loopLines,
  stackLines,
  threadErrorNotes,
} from "../diagnosis/words/thread_lines.ts";
import {
  type CommandResult,
  NOT_CHECKED,
} from "../report/terminal/command_result.ts";
import { amount, counted, duration } from "./amounts.ts";
import { isAboutReplies, type LineSample } from "./by_line/samples.ts";
import { siteTable } from "./by_line/site_words.ts";
import { lineWords, TOPICS } from "./by_line/words.ts";
import { sizeWords } from "./by_size/words.ts";
import { reasonText } from "./reasons.ts";
import type { LeakOptions, Sample } from "./sample.ts";
import type { Statement } from "./statement.ts";
import type { LeakResult } from "./verdict.ts";

/** The file in a stored run that explains how to fix a leaky library. */
export const FIX_FILE = "fix.md";

/**
 * Lays a verdict out for the terminal.
 *
 * @param store The folder of the stored run.
 */
export function verdictLines(
  result: LeakResult,
  options: Pick<LeakOptions, "nodeIds" | "load">,
  store: string,
): Pick<CommandResult, "lines" | "unchecked"> {
  let unchecked: string | undefined;
  const statements = statementsOf(result, options, join(store, FIX_FILE));
  const lines = statements.flatMap((one) => {
    if (typeof one === "string") return one;
    if ("unchecked" in one) {
      unchecked = `${NOT_CHECKED} ${one.unchecked.join("; ")}.`;
      return unchecked;
    }
    if ("text" in one) return noteText(one);
    return [
      ...one.intro ? [one.intro] : [],
      ...siteTable(one.sites, one.after),
    ];
  });
  return { lines, unchecked };
}

/**
 * Returns the verdict, and then the evidence.
 *
 * @param fixFile The place that has the fix for a leaky library.
 */
export function statementsOf(
  result: LeakResult,
  { nodeIds: [node], load }: Pick<LeakOptions, "nodeIds" | "load">,
  fixFile: string,
): Statement[] {
  const { verdict, byLine, library, stacks } = result;
  const lines = [
    ...byLine ? lineWords(result, byLine, load) : sizeWords(result, node!),
    ...errorLines(result, load),
  ];
  if (verdict.verdict === "unknown") {
    const step = "needsRealTime" in verdict
      ? ["To look for leaks in real time, add --real-time."]
      : [];
    const show = verdict.reason === "storm" ? stackLines : loopLines;
    if (stacks) lines.push(...show(stacks));
    return [`No verdict: ${reasonText(verdict)}.`, ...lines, ...step];
  }
  if (library === undefined) return lines;
  if (byLine === undefined) {
    return [...lines, {
      label: "Seen",
      text:
        `the program contains code that can leak, but its size doesn't show whether that code ran: ${library.cause()}. ${fixFile} has the details.`,
    }];
  }
  const [call] = byLine.sites.flatMap(({ calls = "" }) =>
    library.calls.exec(calls)?.[1] ?? []
  );
  return [
    ...lines,
    { label: "Cause", text: `${library.cause(call)}.` },
    { label: "Fix", text: `${library.fix}. The code is in ${fixFile}.` },
  ];
}

function errorLines(
  { verdict, errors }: LeakResult,
  load: LeakOptions["load"],
): Statement[] {
  if (!errors) return [];
  const lines = threadErrorNotes(errors, false);
  const hasReaper = load.leakLoad.goneMs !== undefined &&
    verdict.verdict === "leak";
  return lines.length > 0 && hasReaper
    ? [
      ...lines,
      "If that thread is the reaper, then reaping has stopped there.",
    ]
    : lines;
}

/** Describes the state of a run. */
export function progressText(sample: Sample | LineSample): string {
  const { ms, unanswered, bytes } = sample;
  const faults = "question" in sample && isAboutReplies(sample.question)
    ? counted(sample.released, "delayed message")
    : counted(unanswered, "lost message");
  const size = `${faults}, at ${amount("bytes", bytes)}`;
  return "question" in sample
    ? `${counted(sample.nodes, "node")}, ${TOPICS[sample.question]}: ${
      counted(sample.rounds, "round")
    }, ${size}`
    : `${duration(ms)}, ${size}`;
}
