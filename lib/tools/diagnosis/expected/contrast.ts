/** Says what a run's first problem expected of a reply, and what it found there. */
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import { lookUpOperations } from "../../../testing/explain/messages/subject.ts";
import { briefFields } from "../story/brief_body.ts";
import { CALLBACKS, COUNTER, ECHO, IDS, REGISTER, SET } from "./simple.ts";
import type { Expectation, Expectations } from "./expectation.ts";
import { LOGS } from "./logs.ts";
import { TRANSACTIONS } from "./transactions.ts";

/** The rules of the workloads that have one check, by its name. */
const BY_CHECK = new Map<string, Expectations>([
  ["echo", ECHO],
  ["unique-ids", IDS],
  ["set", SET],
  ["counter", COUNTER],
  ["callbacks", CALLBACKS],
  ["linearizable", REGISTER],
]);

/** The checks of logs and of transactions. A user's own check may mean something else by the same kind. */
const LOG_CHECKS =
  /^(shape|offsets|duplicates|unsent|order|skipped|lost|unseen|committed)$/;
const TRANSACTION_CHECKS =
  /^(shape|internal|unwritten|G1[abc]|duplicates|lost-update|agreement|monotonic|own-writes|incompatible-order)$/;

export interface Contrast extends Omit<Expectation, "found"> {
  /** `origin` names the reply that has this `part`. */
  found: readonly { operation: number; part: string; origin: string }[];
}

/** Returns `undefined` if the problem is no matter of one or two replies. */
export function contrastOf(
  { check, kind, operations, keys: [key] = [], values }: Finding,
  history: readonly HistoryEntry[],
): Contrast | undefined {
  const [first, other = first] = lookUpOperations(
    history,
    operations?.slice(0, 2),
  );

  if (!first || !other || !kind) return undefined;
  const rules = rulesOf(check, first);
  const isRefused = first.status !== "ok" && rules !== REGISTER;
  // A user's own checker may leave out the values.
  const expectation = isRefused
    ? success(first)
    : values && rules?.[kind]?.({ check, first, other, key, values });
  return expectation && {
    ...expectation,
    found: expectation.found.map(([entry, part]) => (
      { operation: entry.index, part, origin: originOf(entry, key) }
    )),
  };
}

function rulesOf(check: string, { f }: HistoryEntry): Expectations | undefined {
  if (f === "txn") {
    return TRANSACTION_CHECKS.test(check) ? TRANSACTIONS : undefined;
  }
  const isOfLog = ["send", "poll", "committed"].includes(f) &&
    LOG_CHECKS.test(check);
  return isOfLog ? LOGS : BY_CHECK.get(check);
}

function success(entry: HistoryEntry): Expectation | undefined {
  const { request, code, unanswered } = entry;
  if (!request || code === undefined && !unanswered) return undefined;
  return {
    expected: `${request.type}_ok`,
    rule: "a node must serve its clients",
    found: [[entry, unanswered ? "no reply in time" : `error ${code}`]],
  };
}

function originOf(
  { index, node, final, f, request = { type: f } }: HistoryEntry,
  key: unknown,
): string {
  const fields = key === undefined
    ? ""
    : briefFields(request, { key, values: [key] });
  const name = `${final ? "final " : ""}${request.type} ${fields}`.trimEnd();
  return `operation ${index}, ${name} at ${node}`;
}
