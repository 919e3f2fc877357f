/** The text of a verdict of `gyre leaks`. */
import { join } from "node:path";
import { amount, counted, duration } from "./amounts.ts";
import type { LineSample } from "./by_line/rule.ts";
import { lineWords, TOPICS } from "./by_line/words.ts";
import { sizeWords } from "./by_size/words.ts";
import type { Sample } from "./sample.ts";
import type { LeakResult } from "./verdict.ts";

/** The file of a stored run with the fix for a library. */
export const FIX_FILE = "fix.md";

/**
 * Returns the verdict, and then the evidence.
 *
 * @param store The folder of the stored run.
 */
export function verdictLines(
  result: LeakResult,
  node: string,
  store: string,
): string[] {
  const { verdict, byLine, library } = result;
  const lines = byLine ? lineWords(result, byLine) : sizeWords(result, node);
  if (verdict.verdict === "unknown") {
    const reason = "failure" in verdict
      ? verdict.failure
      : REASONS[verdict.reason];
    const step = "needsRealTime" in verdict
      ? ["To look for leaks in real time, add --real-time."]
      : [];
    return [`No verdict: ${reason}.`, ...lines, ...step];
  }
  if (library === undefined) return lines;
  const [call] =
    byLine?.sites.flatMap(({ calls = "" }) =>
      library.calls.exec(calls)?.[1] ?? []
    ) ?? [];
  return [
    ...lines,
    `${byLine ? "Cause" : "Likely cause"}: ${library.cause(call)}.`,
    `Fix: ${library.fix}. The code is in ${join(store, FIX_FILE)}.`,
  ];
}

const REASONS = {
  "interrupted": "interrupted",
  "out-of-time": "time ran out. For a longer run, raise --max-seconds",
  "too-large":
    "the run was ended to protect the machine, as memory, threads or files grew too fast to tell a leak from a long timeout",
  "too-few": "the program sent too little to tell",
  "no-probe":
    "in real time, Gyre can measure only programs in which a probe runs",
};

/** Describes the state of a run. */
export function progressText(sample: Sample | LineSample): string {
  const { ms, unanswered, bytes } = sample;
  const size = `${counted(unanswered, "lost message")}, at ${
    amount("bytes", bytes)
  }`;
  return "question" in sample
    ? `${TOPICS[sample.question]}: ${counted(sample.rounds, "round")}, ${size}`
    : `${duration(ms)}, ${size}`;
}
