/** The linearizability checker. */
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import {
  constrainsState,
  type SequentialModel,
} from "./linearizability/model.ts";
import { conflictProblem } from "./linearizability/register_conflict.ts";
import {
  lenientRegisterModel,
  registerModel,
} from "./linearizability/register_model.ts";
import {
  type LinearizabilityResult,
  searchLinearization,
} from "./linearizability/search.ts";

export { type LinearizabilityResult, registerModel, type SequentialModel };

const CHECK = "linearizable";
const DEFAULT_MAX_STEPS = 1_000_000;

/**
 * Checks whether operations could have happened one after the other, each between
 * its request and its reply, with the results that they had. This is the search of
 * Wing and Gong ("Testing and verifying concurrent objects", 1993) with Lowe's
 * just-in-time linearization and cache of configurations ("Testing for
 * linearizability", 2017), structured like the Go checker Porcupine.
 *
 * Failed operations are ignored unless they constrain the state. Operations with an
 * unknown outcome may have happened at any time after the request, or never.
 * If one operation ends exactly when another starts, the two count as concurrent.
 *
 * @example
 * ```ts
 * import { isLinearizable, registerModel } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const entry = (f: string, invokedAt: number, completedAt: number, value: unknown) => ({
 *   index: 0, process: "c1", node: "n1", status: "ok" as const, final: false,
 *   f, invokedAt, completedAt, value, result: value,
 * });
 * const write = entry("write", 0, 10, 1);
 * const { outcome } = isLinearizable([write, entry("read", 5, 7, 1)], registerModel);
 * assertEquals(outcome, "pass");
 * const stale = isLinearizable([write, entry("read", 11, 12, 2)], registerModel);
 * assertEquals(stale.outcome, "fail");
 * ```
 *
 * @param history The operations on one object.
 * @param model The object's sequential specification.
 * @param maxSteps The maximum number of search steps, by default a million. If the
 *   search needs more, the outcome is "unknown".
 */
export function isLinearizable<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  maxSteps: number = DEFAULT_MAX_STEPS,
): LinearizabilityResult {
  const relevant = history.filter((entry) =>
    entry.status !== "fail" || constrainsState(model, entry)
  );
  return searchLinearization(relevant, model, maxSteps);
}

/** Options of {@linkcode checkRegisters}. */
export interface RegistersOptions {
  /**
   * Whether to check errors and reads of `null`, too. If so, `null` and
   * `keyDoesNotExist` are valid only if the key is missing, and
   * `preconditionFailed` only if the register differs from the expected value.
   * Maelstrom doesn't check this.
   *
   * @default {false}
   */
  checkRefusals?: boolean;
}

/**
 * Checks that a history of registers, one for each key, is linearizable. By default,
 * as in Maelstrom, an operation that was refused did not happen, and a read that
 * returns `null` is compatible with any value.
 *
 * Promise: The operations on each key are linearizable.
 * Source: docs/reference/requests.md#lin-kv
 *
 * Promise: In a run that forces elections, errors 20 and 22 are true as well.
 * Source: docs/reference/verdicts.md#election-runs
 *
 * @param history Operations `read`, `write` and `cas`.
 * @param maxSteps The maximum number of search steps per key, by default a million.
 *   If the search needs more, the outcome is "unknown".
 * @param options Whether to check more than Maelstrom does.
 */
export function checkRegisters(
  history: readonly HistoryEntry[],
  maxSteps: number = DEFAULT_MAX_STEPS,
  options: RegistersOptions = {},
): Finding[] {
  const { checkRefusals = false } = options;
  const model = checkRefusals ? registerModel : lenientRegisterModel;
  if (history.length === 0) {
    return [undecided(CHECK, "no operations")];
  }
  // A read without a result constrains nothing, and would only widen the search.
  const relevant = history.filter((entry) => !isReadWithUnknownOutcome(entry));
  const byKey = groupBy(relevant, ({ key }) => canonical(key));
  const findings = [...byKey].map(([keyJson, entries]) => {
    const result = isLinearizable(entries, model, maxSteps);
    return toFinding(keyJson, entries, result, checkRefusals);
  });
  // A verdict shows the first failure, and one with a proof is easier to read.
  const proven = findings.filter(({ proof }) => proof);
  return [...proven, ...findings.filter(({ proof }) => !proof)];
}

function isReadWithUnknownOutcome({ f, status }: HistoryEntry): boolean {
  return f === "read" && status === "info";
}

/**
 * Describes the result of the search for one register, given its key as
 * canonical JSON.
 */
function toFinding(
  keyJson: string,
  entries: NonEmpty<HistoryEntry>,
  { outcome, steps, stuckAt }: LinearizabilityResult,
  checkRefusals: boolean,
): Finding {
  if (outcome === "pass") {
    const text =
      `key ${keyJson}: ${entries.length} operations in ${steps} steps`;
    return { check: CHECK, outcome, text };
  }
  if (outcome === "fail" && stuckAt) {
    const problem = conflictProblem(stuckAt, entries, checkRefusals);
    return { check: CHECK, outcome, ...problem };
  }
  const text =
    `key ${keyJson}: nothing found in ${steps} steps, the limit 'maxSteps'`;
  return { ...undecided(CHECK, text), keys: [entries[0].key] };
}
