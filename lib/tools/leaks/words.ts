/** The text of a verdict of `gyre leaks`. */
import { join } from "node:path";
import {
  noteText,
  type Statement,
  uncheckedNote,
} from "../diagnosis/words/note.ts";
import { loopLines, stackLines } from "../diagnosis/words/thread_lines.ts";
import { amount, counted, duration } from "./amounts.ts";
import { isAboutReplies, type LineSample } from "./by_line/samples.ts";
import { siteTable } from "./by_line/site_words.ts";
import { lineWords, TOPICS } from "./by_line/words.ts";
import { sizeWords } from "./by_size/words.ts";
import { reasonText } from "./reasons.ts";
import type { LeakOptions, Sample } from "./sample.ts";
import type { LeakStatement } from "./statement.ts";
import type { LeakResult } from "./verdict.ts";
import { threadErrorNotes } from "../diagnosis/stacks/errors.ts";
import type { Site } from "../languages/runtime.ts";

/** The file in a stored run that explains how to fix a leaky library. */
export const FIX_FILE = "fix.md";

/**
 * Lays a verdict out for the terminal.
 *
 * @param store The folder of the stored run.
 * @param mayQuote Whether the text may have the code of a site.
 */
export function verdictLines(
  result: LeakResult,
  options: Pick<LeakOptions, "nodeIds" | "load">,
  store: string,
  mayQuote?: (site: Site) => boolean,
): Statement[] {
  const statements = statementsOf(result, options, join(store, FIX_FILE));
  return statements.flatMap((one): Statement | Statement[] => {
    if (typeof one === "string") return one;
    if ("unchecked" in one) return uncheckedNote(one.unchecked.join("; "));
    // Unlike that of a test, this fix is not indented.
    if ("text" in one) return one.label === "Fix" ? noteText(one) : one;
    return [
      ...one.intro ? [one.intro] : [],
      ...siteTable(one.sites, one.after, mayQuote),
    ];
  });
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
): LeakStatement[] {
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
  const kind = "leaky-library";
  if (byLine === undefined) {
    return [...lines, {
      label: "Seen",
      kind,
      text:
        `the program contains code that can leak, but its size doesn't show whether that code ran: ${library.cause()}. ${fixFile} has the details.`,
    }];
  }
  const [call] = byLine.sites.flatMap(({ calls = "" }) =>
    library.calls.exec(calls)?.[1] ?? []
  );
  return [
    ...lines,
    { label: "Cause", kind, text: `${library.cause(call)}.` },
    { label: "Fix", kind, text: `${library.fix}. The code is in ${fixFile}.` },
  ];
}

function errorLines(
  { verdict, errors }: LeakResult,
  load: LeakOptions["load"],
): LeakStatement[] {
  if (!errors) return [];
  const lines = threadErrorNotes(errors, false);
  const hasReaper = load.leakLoad.maxCallbackLifetimeMs !== undefined &&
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
