/**
 * Writes the hints of a valid test. A hint points out a bug or a risk that
 * Maelstrom overlooks. docs/development/adding-a-hint.md has the steps for a
 * new one.
 */
import { hasAdditions } from "../../testing/checkers/data_kind.ts";
import { formatSeconds, formatValue } from "../../testing/causes/phrases.ts";
import { groupBy } from "../../util/group_by.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { findKnownFix } from "../languages/runtimes.ts";
import { Exercised, type UnsharedCommit } from "../runner/exercised.ts";
import type { TestResult } from "../runner/result.ts";
import { exitHints } from "../runner/samples/words.ts";
import type { Case } from "./case.ts";
import { causeHint, mistakeNotes } from "./notes.ts";
import { STACK_RULES } from "./stacks/rules.ts";
import { CALLBACK_FIXES } from "./words/callback_fixes.ts";
import { hint, type Note } from "./words/note.ts";
import { describeRejections } from "./words/problem_words.ts";

/** The largest number of hints from strict checks. */
const MAX_CHECK_HINTS = 5;

/** The lines of a hint: a sentence, and then any evidence, such as a node's output. */
type Hint = readonly string[];

/** Returns the hints that show a mistake in a valid test. They fail it with `--strict`. */
export function mistakeHints({ result, causes }: Case): Note[] {
  return [
    ...describeRejections(result.rejections).flatMap((lines) =>
      hint("output", lines)
    ),
    ...causes.map(causeHint),
    ...checkHints(result).slice(0, MAX_CHECK_HINTS),
    ...hint("null-reads", nullReadsHint(result)),
    ...hint("final-read", finalReadHint(result)),
    ...STACK_RULES.flatMap((rule) => rule.mistakes?.(result) ?? []),
  ];
}

/**
 * Returns the hints that warn of a risk. They don't prove a mistake, so they
 * don't fail a test even with `--strict`. A stuck node does fail a strict test,
 * but the summary decides that separately.
 */
export function riskHints(result: TestResult): Note[] {
  return [
    ...mistakeNotes(result).flatMap(({ kind, text }) => hint(kind, [text])),
    ...hint("exit", exitHints(result.samples ?? [])),
    ...hint("held-back", heldBackHint(result)),
    ...hint("slowed-loop", slowedLoopHint(result)),
    ...STACK_RULES.flatMap((rule) => rule.risks?.(result) ?? []),
  ];
}

/**
 * Returns a hint if the nodes of one or more valid runs don't seem to replicate
 * their writes or commits.
 */
export function replicationHints(exercised: Exercised): string[] {
  const { unsharedCommit } = exercised;
  if (unsharedCommit) return [describeUnsharedCommit(unsharedCommit)];
  return exercised.lacksReplication
    ? [
      `no node ever read another node's write, although ${exercised.chances} reads asked for a key that another node had written last. The checks accept nodes without replication, so make sure that yours pass their writes on`,
    ]
    : [];
}

function describeUnsharedCommit(
  { key, offset, confirmedBy, missedBy, ageMs }: UnsharedCommit,
): string {
  const age = formatSeconds(ageMs);
  return `${missedBy} did not list offset ${offset} of key ${
    formatValue(key)
  }, which ${confirmedBy} had confirmed ${age} before, and no node ever listed another node's commit. The checks accept that, but a client that changes nodes would get old messages again, so make sure that your nodes share their committed offsets`;
}

/** Returns the hint of {@linkcode replicationHints} for a single run. */
export function replicationNotes(result: TestResult): Note[] {
  return hint("replication", replicationHints(new Exercised().add(result)));
}

function slowedLoopHint({ slowedLoop }: TestResult): Hint {
  if (slowedLoop === undefined) return [];
  const { node, type, store, tries } = slowedLoop;
  return [
    `${node} retried a failing "${type}" to ${store} ${tries} times in quick succession. Gyre slowed that loop down, so expect more messages in real time`,
  ];
}

function heldBackHint({ heldBack }: TestResult): Hint {
  if (heldBack === undefined) return [];
  const { src, dest, body } = heldBack;
  const quotedType = formatValue(body.type);
  return [
    `${src} sent ${quotedType} to ${dest} before ${dest} had answered "init". Gyre held it back, but Maelstrom doesn't: make sure that a node handles other messages only after "init"`,
  ];
}

/**
 * Returns the first problem found by each check that is stricter than Maelstrom's.
 *
 * @param suffix A text to append to each problem.
 */
export function checkHints(
  { hints: problems }: TestResult,
  suffix = "",
): Note[] {
  const byCheck = groupBy(problems, ({ check }) => check);
  return [...byCheck].flatMap(([check, [firstProblem]]) => {
    const { text, mistake, detail } = firstProblem;
    const fix = mistake
      ? `. Fix: ${findKnownFix(detail) ?? CALLBACK_FIXES[mistake]}`
      : "";
    const lines = (text + fix + suffix).split("\n");
    return hint("strict-check", lines).map((note) => ({ ...note, check }));
  });
}

/**
 * Points out that no transaction read a value. A short run may read only empty
 * keys, so this applies only if a strict check has found a problem, too.
 */
function nullReadsHint(
  { history, dataKind, hints: problems }: TestResult,
): Hint {
  if (dataKind !== "transactions" || problems.length === 0) return [];
  const reads = history
    .filter(({ status }) => status === "ok")
    // The schema of a successful reply guarantees this shape.
    .flatMap(({ result }) => result as unknown[][])
    .filter(([type]) => type === "r");
  const areAllNull = reads.every(([_type, _key, value]) => value === null);
  return reads.length > 1 && areAllNull
    ? [`all ${reads.length} reads in transactions returned null`]
    : [];
}

/** Names the nodes whose final read failed or got no reply. */
function finalReadHint({ history, dataKind }: TestResult): Hint {
  if (!hasAdditions(dataKind)) return [];
  const unsuccessful = history.filter(({ final, f, status }) =>
    final && f === "read" && status !== "ok"
  );
  if (!isNonEmpty(unsuccessful)) return [];
  const nodes = [...new Set(unsuccessful.map(({ node }) => node))].sort();
  const { code, error = "no reply" } = unsuccessful[0];
  const verb = code === undefined ? "did not answer" : "failed";
  const reads = nodes.length === 1 ? "its last read" : "their last reads";
  return [`${joinWithAnd(nodes)} ${verb} ${reads}: ${error}`];
}
