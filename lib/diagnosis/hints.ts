/** The problems of a valid test: real bugs and risks that Maelstrom overlooks. */
import type { Exercised } from "../runner/exercised.ts";
import type { Fault } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { listed } from "../util/listed.ts";
import { hintOf, seconds } from "./words/cause_lines.ts";
import { shown } from "./words/cause_words.ts";
import { hangLines } from "./hang_hint.ts";
import { threadErrorText } from "./analysis/node_error.ts";
import { causesOfTest } from "./test_causes.ts";
import { raceLines, waitLines } from "./words/thread_lines.ts";

/** The maximum number of problems, and of hints from checks. */
export const MAX_SHOWN = 5;
/** The maximum length of a line that a node printed. */
export const MAX_LINE = 300;

/** The note for a search in which no partition dropped a message. */
export const NOTHING_CUT =
  "The partitions never cut a message, so they had no effect. They separate nodes from each other, but not from clients or services.";

/** The lines of a hint: a sentence, and then any evidence, such as a node's output. */
export type Hint = readonly string[];

/** Returns the hints that show a mistake in a valid test. They fail it with `--strict`. */
export function hintsOf(result: TestResult): Hint[] {
  return [
    ...rejectionsOf(result.faults),
    ...causesOfTest(result).map((cause) => [hintOf(cause, seconds)]),
    ...checkHints(result).map((text) => [text]),
    unindented(raceLines(result)),
  ].filter((hint) => hint.length > 0);
}

/**
 * Returns the hints that are only warnings, by kind. They don't prove a
 * mistake, so they don't fail a test even with `--strict`, unless `stuckOf`
 * finds a node.
 */
export function cautionsOf(result: TestResult): Map<string, Hint> {
  const hang = hangLines(result);
  const kinds = {
    heldBack: heldBackHint(result),
    threadError: result.threadError
      ? [threadErrorText(result.threadError)]
      : [],
    stuck: hang.length > 0 ? hang : blockedHint(result),
  };
  return new Map(Object.entries(kinds).filter(([, hint]) => hint.length > 0));
}

/**
 * Returns a hint if the nodes of one or more valid runs don't seem to replicate
 * their writes.
 */
export function replicationHints(exercised: Exercised): string[] {
  return exercised.lacksReplication
    ? [
      `no node ever read another node's write, although ${exercised.chances} reads asked for a key that another node had written last. The checks accept nodes without replication, so make sure that yours pass their writes on`,
    ]
    : [];
}

/** Shows the blocked threads of a node that left a final request unanswered. */
function blockedHint({ stacks = [], history }: TestResult): Hint {
  const blocked = stacks.find(({ node, waits }) =>
    waits.length > 0 &&
    history.some((one) => one.node === node && one.final && one.unanswered)
  );
  if (blocked === undefined) return [];
  const [heading, ...rows] = unindented(waitLines(blocked));
  return [
    `${blocked.node} may be stuck, as it left a request unanswered. ${heading}`,
    ...rows,
  ];
}

function unindented(lines: readonly string[]): string[] {
  return lines.map((line) => line.trim());
}

function heldBackHint({ heldBack }: TestResult): Hint {
  if (heldBack === undefined) return [];
  const { src, dest, body: { type } } = heldBack;
  return [
    `${src} sent ${
      shown(type)
    } to ${dest} before ${dest} had answered "init". Gyre held it back, but Maelstrom doesn't: make sure that a node handles other messages only after "init"`,
  ];
}

/** Describes the first rejected output of each kind, followed by the line that the node printed. */
export function rejectionsOf(faults: readonly Fault[]): string[][] {
  return [...new Set(faults.map(({ kind }) => kind))].map((kind) => {
    const group = faults.filter((fault) => fault.kind === kind);
    const [{ text, line }] = group as [Fault];
    const more = group.length > 1 ? ` (${group.length} times)` : "";
    return [text + more, ...line === "" ? [] : [line.slice(0, MAX_LINE)]];
  });
}

/**
 * Returns the first problem found by each check that is stricter than
 * Maelstrom's, and a hint if final reads failed.
 */
function checkHints({ hints, history }: TestResult): string[] {
  const texts = hints.filter(({ check }, i) =>
    hints.findIndex((other) => other.check === check) === i
  ).map(({ text }) => text);
  const refused = history.filter(({ final, f, status }) =>
    final && f === "read" && status !== "ok"
  );
  const nodes = [...new Set(refused.map(({ node }) => node))].sort();
  if (nodes.length > 0) {
    const reads = nodes.length === 1 ? "its last read" : "their last reads";
    texts.push(
      `${listed(nodes)} ${
        refused[0]!.code === undefined ? "did not answer" : "failed"
      } ${reads}: ${refused[0]!.error ?? "no reply"}`,
    );
  }
  return texts.slice(0, MAX_SHOWN);
}
