/** Contrasts the reply that a check expected with the reply that it found. */
import {
  type CheckName,
  isFromCheck,
  type LogCheckName,
  type TransactionCheckName,
} from "../../../testing/checkers/check_name.ts";
import type { DataKind } from "../../../testing/checkers/data_kind.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import { traitsOf } from "../../../testing/checkers/traits.ts";
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import { briefFields } from "../story/brief_body.ts";
import type { Expectation, Expectations } from "./expectation.ts";
import { LOGS } from "./logs.ts";
import { expectFromProof } from "./proofs.ts";
import { CALLBACKS, COUNTER, ECHO, IDS, REGISTER, SET } from "./simple.ts";
import { TRANSACTIONS } from "./transactions.ts";

/** The rules of the workloads that have only one check, by the check's name. */
const RULES_BY_CHECK: ReadonlyMap<string, Expectations> = new Map<
  CheckName,
  Expectations
>([
  ["echo", ECHO],
  ["unique-ids", IDS],
  ["set", SET],
  ["counter", COUNTER],
  ["callbacks", CALLBACKS],
  ["linearizable", REGISTER],
]);

/**
 * The checks to which the rules for logs apply. A user's own check may mean
 * something else by the same kind of finding.
 */
const LOG_CHECKS: readonly LogCheckName[] = [
  "shape",
  "offsets",
  "duplicates",
  "unsent",
  "order",
  "skipped",
  "lost",
  "unseen",
  "committed",
];
/** The checks to which the rules for transactions apply. */
const TRANSACTION_CHECKS: readonly TransactionCheckName[] = [
  "shape",
  "internal",
  "unwritten",
  "G1a",
  "G1b",
  "G1c",
  "duplicates",
  "lost-update",
  "agreement",
  "monotonic",
  "own-writes",
  "incompatible-order",
];

/** An expectation as plain data, which refers to operations by their index. */
export interface Contrast extends Omit<Expectation, "found"> {
  /** The wrong part of each reply. `origin` names that reply in words. */
  found: readonly { operation: number; part: string; origin: string }[];
}

/**
 * Contrasts the expected reply with the actual one. Returns `undefined` unless
 * one or two replies suffice to show the problem.
 */
export function findContrast(
  finding: Finding,
  history: readonly HistoryEntry[],
  dataKind: DataKind | undefined,
): Contrast | undefined {
  const expectation = findExpectation(finding, history, dataKind);
  if (expectation === undefined) return undefined;
  const found = expectation.found.map(([entry, part]) => ({
    operation: entry.index,
    part,
    origin: describeOrigin(entry, finding.keys?.[0]),
  }));
  return { ...expectation, found };
}

function findExpectation(
  finding: Finding,
  history: readonly HistoryEntry[],
  dataKind: DataKind | undefined,
): Expectation | undefined {
  const { check, kind, proof, operations = [], keys = [], values } = finding;
  const [first, ...others] = lookUpOperations(history, operations);
  if (!first || !kind) return undefined;
  const rules = selectRules(finding, dataKind);
  // A register may correctly answer with an error, such as a failed compare-and-set.
  const rulesCoverErrors = rules === REGISTER;
  if (first.status !== "ok" && !rulesCoverErrors) {
    // A user's check may object to the effect of a request, and not to its error.
    const needsSuccess = rules !== undefined ||
      traitsOf(finding).lacks === "success";
    return needsSuccess ? expectSuccess(first) : undefined;
  }
  // A user's own checker may leave out the values.
  if (!values) return undefined;
  // Some problems involve only one operation.
  const other = others[0] ?? first;
  const breach = { check, first, other, others, key: keys[0], values };
  return proof
    ? expectFromProof(proof, breach, history)
    : rules?.[kind]?.(breach);
}

/** Chooses a workload's rules. Logs and transactions share names of checks, so the kind of data decides. */
function selectRules(
  finding: Finding,
  dataKind: DataKind | undefined,
): Expectations | undefined {
  // Of the built-in checks, only that of echo has no kind of data.
  if (!dataKind && !isFromCheck(finding, "echo")) return undefined;
  if (dataKind === "transactions") {
    return isFromCheck(finding, ...TRANSACTION_CHECKS)
      ? TRANSACTIONS
      : undefined;
  }
  const isAboutLog = dataKind === "logs" &&
    isFromCheck(finding, ...LOG_CHECKS);
  return isAboutLog ? LOGS : RULES_BY_CHECK.get(finding.check);
}

/** Returns the expectation for a request that got an error, or no reply. */
function expectSuccess(entry: HistoryEntry): Expectation | undefined {
  const { request, code, unanswered } = entry;
  if (!request || (code === undefined && !unanswered)) return undefined;
  return {
    expected: `${request.type}_ok`,
    rule: "a node must serve its clients",
    found: [[entry, unanswered ? "no reply in time" : `error ${code}`]],
  };
}

/** Names an operation, as in "operation 4, final read at n1". */
function describeOrigin(entry: HistoryEntry, key: unknown): string {
  const { index, node, final } = entry;
  const request = entry.request ?? { type: entry.f };
  const fields = key === undefined
    ? ""
    : briefFields(request, { key, values: [key] });
  const name = `${final ? "final " : ""}${request.type} ${fields}`.trimEnd();
  return `operation ${index}, ${name} at ${node}`;
}
