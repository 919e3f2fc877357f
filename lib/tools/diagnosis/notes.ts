/** The statements below the headline of a run that is not valid. */
import { runtimeAt } from "../process/stack_signals.ts";
import { USAGE } from "../runner/log_errors.ts";
import type { TestResult } from "../runner/result.ts";
import { allAdvice } from "../languages/runtimes.ts";
import { deadThreadOf, exitOf, shortened } from "./analysis/node_error.ts";
import { remedyOf } from "./analysis/remedies.ts";
import type { Case } from "./case.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import { nodeNotes } from "./node_facts.ts";
import type { Trail } from "./trail/trail.ts";
import { fixNotes, fixText } from "./words/fix_words.ts";
import { type Note, notesOf } from "./words/note.ts";
import {
  formatPreciseSeconds,
  formatSeconds,
  formatType,
  joinPhrases,
} from "../../testing/explain/phrases.ts";
import { STACK_RULES } from "./stacks/rules.ts";

/** The advice for a program that has printed its usage. */
export const HOW_TO_PASS =
  "To pass arguments or variables, test one challenge at a time: gyre test 1 --bin PROGRAM --env NAME=VALUE -- ARGUMENTS";

export function failureNotes(run: Case, bin: string): Note[] {
  const { result, causes } = run;
  const rank = ({ kind }: AnyCause) => Number(ALL_RULES[kind].label === "Hint");
  const notes = [
    ...mistakeNotes(result),
    ...lossNotes(run.trail),
    ...causes.toSorted((a, b) => rank(a) - rank(b)).flatMap((cause) =>
      causeNotes(cause, result)
    ),
    ...nodeNotes(run),
    ...STACK_RULES.flatMap((rule) => rule.notes?.(run) ?? []),
    ...languageNotes(run, bin),
    ...adviceNotes(run),
  ];
  // The messages can't show whether a node lacks some logic, or has only lost the thread that runs it.
  const hasDeadThread = deadThreadOf(result) !== undefined;
  return notes.filter(({ label }) => !hasDeadThread || label !== "Fix")
    .sort((a, b) => rankNote(a) - rankNote(b));
}

/** An overtaken thread is the reason for what the messages show, and a separate bug comes after the fix. */
function rankNote({ kind, label }: Note): number {
  if (kind === "thread-switch" && label === "Cause") return -1;
  return label === "Also" ? 1 : 0;
}

/** Returns the statement of a cause, and its fix. */
export function causeNotes(cause: AnyCause, result?: TestResult): Note[] {
  const { kind, isOnlyObservation, remedy } = cause;
  const { label, describe } = ALL_RULES[kind];
  const timeOf = result ? formatPreciseSeconds : formatSeconds;
  if (label === undefined) return [];
  if (label === "Hint") return [hintOf(cause)];
  const text = `${joinPhrases(describe(cause), timeOf)}.`;
  return [
    { label: isOnlyObservation ? "Seen" : label, kind, text },
    ...fixNotes(remedy, result?.causes !== undefined),
  ];
}

/** Describes a cause and its fix in one line. */
export function hintOf(cause: AnyCause): Note {
  const { kind, remedy } = cause;
  const sentence = joinPhrases(ALL_RULES[kind].describe(cause), formatSeconds);
  const fix = remedy ? ` Fix: ${fixText(remedy)}.` : "";
  return { label: "Hint", kind, text: `${sentence}.${fix}` };
}

/** Quotes the library's warnings. The run doesn't prove that they explain its failure. */
export function mistakeNotes({ mistakes = [] }: TestResult): Note[] {
  return mistakes.map(({ node, text }) => ({
    label: "Seen",
    kind: "library-warning",
    text: `${node} logged a warning: ${shortened(text)}`,
  }));
}

/** States that messages to the node were lost, and not replaced before its reply. */
function lossNotes({ losses }: Trail): Note[] {
  if (!losses?.isFinal) return [];
  const { messages: [first], count, sum } = losses;
  const what = `${formatType(first)} message`;
  const [lost, whose] = count === 1
    ? [`a ${what} to ${first!.dest} was`, "Its amount is"]
    : [`${count} ${what}s to ${first!.dest} were`, "Their amounts add up to"];
  const amount = sum && `. ${whose} the missing ${sum}`;
  const text = `${lost} lost${amount || ", and no copy arrived in time"}.`;
  return [{ label: "Seen", kind: "lost-inputs", text }];
}

/** Names a pitfall of the program's own language. */
function languageNotes({ result, causes }: Case, bin: string): Note[] {
  const pitfall = result.rejections[0]?.pitfall ??
    causes.map(({ kind }) => ALL_RULES[kind].pitfall).find(Boolean);
  const text = pitfall && runtimeAt(bin)?.advice?.[pitfall];
  return text ? [{ label: "Hint", kind: "pitfall", text }] : [];
}

/** Returns the fix for a mistake that the problem itself names. */
function adviceNotes(run: Case): Note[] {
  const { problem: { kind, nodes }, history, result } = run;
  const crash = exitOf(result)?.text ?? "";
  if (history.length === 0 && USAGE.test(crash)) {
    return notesOf("usage", HOW_TO_PASS);
  }
  // A node that never answered "init" may have caught its error, and logged it.
  const error = kind === "no-set-up"
    ? result.warnings[nodes?.[0] ?? ""]?.text
    : crash;
  const [fix] = allAdvice("fixFor").flatMap((find) => find(error ?? "") ?? []);
  return fix
    ? [{ label: "Fix", kind: "known-error", text: `${fix}.` }]
    : fixNotes(remedyOf(run));
}
