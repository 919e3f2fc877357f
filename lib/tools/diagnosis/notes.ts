/**
 * Writes the notes below the headline of a run that is not valid: the causes,
 * the observations and the suggested fixes.
 */
import { isBuiltInProblem } from "../../testing/causes/messages/subject.ts";
import { checkRegisters } from "../../testing/checkers/linearizability.ts";
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import {
  formatPreciseSeconds,
  formatSeconds,
  joinPhrases,
} from "../../testing/causes/phrases.ts";
import { canonical } from "../../util/canonical.ts";
import { findKnownFix } from "../languages/runtimes.ts";
import { runtimeAt } from "../process/stack_signals.ts";
import { USAGE } from "../runner/log_errors.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import {
  findExit,
  findLoggedError,
  findSuspectThread,
  shortened,
} from "./analysis/node_error.ts";
import { findRemedy } from "./analysis/remedies.ts";
import {
  expectsPromptReplies,
  isAlwaysSlow,
  measurePace,
} from "./analysis/slow_replies.ts";
import { findBrokenRuleInTest } from "./broken_raft_rule.ts";
import type { Case } from "./case.ts";
import { nodeNotes } from "./node_facts.ts";
import { refusalNotes } from "./refusals.ts";
import { STACK_RULES } from "./stacks/rules.ts";
import { fixNotes, fixText } from "./words/fix_words.ts";
import { createNotes, type Note } from "./words/note.ts";
import { NEEDLESS_WAIT } from "./words/remarks.ts";
import { trailNotes } from "./words/trail_notes.ts";

/** The kinds of fixes that concern a node's error, and not its effects. */
const FIXES_OF_ERRORS: readonly Note["kind"][] = [
  "known-error",
  "skip-removed",
];

/** The advice for a program that has printed its usage. */
export const HOW_TO_PASS_ARGUMENTS =
  "To pass arguments or variables, test one challenge at a time: gyre test 1 --bin PROGRAM --env NAME=VALUE -- ARGUMENTS";

const BEYOND_MAELSTROM =
  "Maelstrom's own checker would miss this wrong reply: it ignores errors and reads of null.";

/** Returns the notes on a failure, in the order in which they are shown. */
export function failureNotes(run: Case, options: TestOptions): Note[] {
  const { result, causes, main, trail } = run;
  // A cycle of locks says more than an observation about one of its transactions.
  const told = causes.filter((cause) => !trail.lockCycle || cause !== main);
  const notes = [
    ...mistakeNotes(result),
    ...trailNotes(trail),
    ...putHintsLast(told).flatMap((cause) => causeNotes(cause, result)),
    ...refusalNotes(run.refusals),
    ...nodeNotes(run),
    ...beyondMaelstromNotes(run),
    ...STACK_RULES.flatMap((rule) => rule.notes?.(run) ?? []),
    ...languageNotes(run, options.bin),
    ...slownessNotes(run, options),
    ...adviceNotes(run),
    ...raftHints(result, causes),
  ]
    // A node whose calls are refused may need no other design, but only a better call.
    .filter(({ kind }) => kind !== "share-counts" || !run.refusals)
    .sort((a, b) => rankNote(a) - rankNote(b));
  // After a thread has died, suggest only the fix for its error: the node may have the right logic,
  // and only have lost the thread that runs it.
  const hasDeadThread = findSuspectThread(result) !== undefined;
  const isOtherFix = ({ label, kind }: Note) =>
    label === "Fix" && !FIXES_OF_ERRORS.includes(kind);
  return hasDeadThread ? notes.filter((note) => !isOtherFix(note)) : notes;
}

/**
 * Names the first rule of Raft that a run has broken, without saying that it did
 * harm. The hint is left out if a cause has its fix, or if it has no fix and a
 * cause is of its kind.
 */
export function raftHints(
  result: TestResult,
  causes: readonly AnyCause[] = [],
): Note[] {
  const broken = findBrokenRuleInTest(result);
  if (broken === undefined) return [];
  const isRepeated = causes.some(({ kind, remedy }) =>
    broken.remedy ? remedy?.kind === broken.remedy.kind : kind === broken.kind
  );
  return isRepeated ? [] : [causeHint(broken)];
}

function putHintsLast(causes: readonly AnyCause[]): AnyCause[] {
  const isHint = ({ kind }: AnyCause) => ALL_RULES[kind].label === "Hint";
  const others = causes.filter((cause) => !isHint(cause));
  return [...others, ...causes.filter(isHint)];
}

/**
 * Returns the sort key of a note. A harmful thread switch comes first, because
 * it explains the messages. A separate bug ("Also") comes last.
 */
function rankNote({ kind, label }: Note): number {
  if (kind === "thread-switch" && label === "Cause") return -1;
  return label === "Also" ? 1 : 0;
}

/**
 * Returns the statement of a cause, and its fix.
 *
 * @param result The run, if the notes appear above its timeline. The notes then
 * give times as precisely as the timeline.
 */
export function causeNotes(cause: AnyCause, result?: TestResult): Note[] {
  const { kind, isOnlyObservation, remedy } = cause;
  const { label, describe, repeatsProblem } = ALL_RULES[kind];
  // A rule without a label shows only its messages.
  if (label === undefined || repeatsProblem?.(cause)) return [];
  if (label === "Hint") return [causeHint(cause)];
  const formatTime = result ? formatPreciseSeconds : formatSeconds;
  const text = `${joinPhrases(describe(cause), formatTime)}.`;
  // Only the simulator, whose nodes use Gyre's library, finds its own causes.
  const usesLibrary = result?.causes !== undefined;
  return [
    { label: isOnlyObservation ? "Seen" : label, kind, text },
    ...fixNotes(remedy, { usesLibrary }),
  ];
}

/** Describes a cause and its fix in one line. */
export function causeHint(cause: AnyCause): Note {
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

/** Says that Maelstrom's checker accepts the operations on the failed key, so that its pass confuses nobody. */
function beyondMaelstromNotes({ problem, history, table }: Case): Note[] {
  if (!isBuiltInProblem({ problem, table }, "linearizable")) return [];
  const key = canonical(problem.keys?.[0]);
  const onKey = history.filter((entry) => canonical(entry.key) === key);
  const isAccepted = checkRegisters(onKey)
    .every(({ outcome }) => outcome === "pass");
  return isAccepted ? createNotes("beyond-maelstrom", BEYOND_MAELSTROM) : [];
}

/** Names a pitfall of the program's own language. */
function languageNotes({ result, causes }: Case, bin: string): Note[] {
  const [pitfallOfCause] = causes.flatMap(({ kind }) =>
    ALL_RULES[kind].pitfall ?? []
  );
  const pitfall = result.rejections[0]?.pitfall ?? pitfallOfCause;
  if (!pitfall) return [];
  const text = runtimeAt(bin)?.advice?.[pitfall];
  return text ? [{ label: "Hint", kind: "pitfall", text }] : [];
}

/** Points out slow replies, and says where to look, if the node had nothing to wait for. */
function slownessNotes({ result, causes }: Case, options: TestOptions): Note[] {
  if (!expectsPromptReplies(options)) return [];
  const isCause = causes.some(({ kind }) => ALL_RULES[kind].showsSlowReply);
  if (isCause) return [NEEDLESS_WAIT];
  const pace = measurePace(result, options);
  if (!isAlwaysSlow(pace)) return [];
  const text =
    `Each reply took ${pace.atLeastMs} ms or more, so the node's other work may be late, too.`;
  return [{ kind: "slow-replies", text }, NEEDLESS_WAIT];
}

/** Returns the fix for a mistake that the node's error or the problem itself names. */
function adviceNotes(run: Case): Note[] {
  const crashError = findExit(run.result)?.text ?? "";
  const hasPrintedUsage = run.history.length === 0 && USAGE.test(crashError);
  if (hasPrintedUsage) return createNotes("usage", HOW_TO_PASS_ARGUMENTS);
  // A node that never answered "init" may have caught its error, and logged it.
  const error = run.problem.kind === "no-set-up"
    ? findLoggedText(run)
    : crashError;
  const fix = findKnownFix(
    error,
    run.result.threadError?.text,
    findLoggedError(run.result)?.text,
    run.problem.mistake === "scan-fails" ? run.problem.detail : undefined,
  );
  return fix
    ? [{ label: "Fix", kind: "known-error", text: `${fix}.` }]
    : fixNotes(findRemedy(run));
}

/** Returns the error in the log of the problem's node, or "" if there is none. */
function findLoggedText({ problem, result }: Case): string {
  const node = problem.nodes?.[0];
  if (node === undefined) return "";
  return result.warnings[node]?.text ?? "";
}
