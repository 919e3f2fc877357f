/** The names of consistency models in Elle, Maelstrom's checker for transactions. */
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
} from "../checkers/consistency.ts";

/**
 * Maps the isolation levels of Adya's thesis, "Weak Consistency" (1999), and Elle's
 * variants of these levels, to model names.
 */
const ALIASES: Readonly<Record<string, ConsistencyModel>> = {
  "PL-1": "read-uncommitted",
  "PL-2": "read-committed",
  "PL-2L": "monotonic-view",
  "PL-2+": "consistent-view",
  "PL-2.99": "repeatable-read",
  "PL-3": "serializable",
  "PL-3U": "update-serializable",
  "PL-CS": "cursor-stability",
  "PL-FCV": "forward-consistent-view",
  "PL-MSR": "monotonic-snapshot-read",
  "PL-SI": "snapshot-isolation",
  "PL-SS": "strict-serializable",
  "strong-PL-1": "strong-read-uncommitted",
  "strong-PL-2": "strong-read-committed",
  "strong-session-PL-1": "strong-session-read-uncommitted",
  "strong-session-PL-2": "strong-session-read-committed",
};

/** Models that Elle knows, but for which it prohibits no anomaly. */
const MODELS_WITHOUT_RULES = [
  "1SR",
  "PRAM",
  "causal",
  "linearizable",
  "monotonic-reads",
  "monotonic-writes",
  "read-your-writes",
  "sequential",
  "session-serializable",
  "view-serializable",
  "writes-follow-reads",
];

/** The names that `--consistency-models` accepts. */
export const MODEL_NAMES: readonly string[] = [
  ...CONSISTENCY_MODELS,
  ...Object.keys(ALIASES),
  ...MODELS_WITHOUT_RULES,
];

/**
 * Resolves aliases, and drops the models without rules. Each name must be one
 * of {@linkcode MODEL_NAMES}.
 */
export function resolveModels(names: readonly string[]): ConsistencyModel[] {
  // The cast is safe: the rest of `MODEL_NAMES` is `CONSISTENCY_MODELS`.
  return names.filter((name) => !MODELS_WITHOUT_RULES.includes(name))
    .map((name) => ALIASES[name] ?? name as ConsistencyModel);
}
