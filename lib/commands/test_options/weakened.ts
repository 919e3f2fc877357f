/** Finds the changed options that can make a challenge easier. `--strict` allows none of them. */
import { prohibitedBy } from "../../testing/checkers/consistency.ts";
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import type { TestOptions } from "../../tools/runner/options.ts";

type Options = Omit<TestOptions, "seed" | "bin" | "args">;

/** Whether a flag's value demands all that the official value does. */
type IsAsHard = (own: Options, official: Options) => boolean;

const hasEnoughNodes: IsAsHard = (own, official) =>
  own.nodeIds.length >= official.nodeIds.length;
const usesNoKeys: IsAsHard = ({ workload }) =>
  workload !== "kafka" && !isTransactional(workload);

/** The rules for any challenge. A change of a flag without a rule can make it easier. */
const RULES: Readonly<Record<string, IsAsHard>> = {
  "node-count": hasEnoughNodes,
  "nodes": hasEnoughNodes,
  "node": hasEnoughNodes,
  "nodes-file": hasEnoughNodes,
  "latency": (own, official) => own.latency.meanMs >= official.latency.meanMs,
  "latency-dist": (_, official) => official.latency.meanMs === 0,
  "nemesis-interval": (_, official) => official.nemesis.length === 0,
  "topology": ({ workload }) => workload !== "broadcast",
  "availability": (own, official) =>
    (own.availability ?? 0) >= (official.availability ?? 0),
  "consistency-models": prohibitsAsMuch,
  "key-count": usesNoKeys,
  "max-txn-length": usesNoKeys,
  "max-writes-per-key": usesNoKeys,
};

/**
 * Further rules for a challenge without limits. More requests lower the number of messages
 * for each, and faults turn the limits off.
 */
const RULES_WITHOUT_LIMITS: Readonly<Record<string, IsAsHard>> = {
  "time-limit": (own, official) => own.timeLimitMs >= official.timeLimitMs,
  "recovery-time": (own, official) => own.recoveryMs <= official.recoveryMs,
  "rate": (own, official) => own.rate >= official.rate,
  "concurrency": (own, official) =>
    clientsPerNode(own) >= clientsPerNode(official),
  "nemesis": (own, official) =>
    official.nemesis.every((kind) => own.nemesis.includes(kind)),
};

/** Returns those of the changed flags that can make a challenge easier. */
export function weakenedFlags(
  id: string,
  changed: readonly string[],
  own: Options,
  official: Options,
): string[] {
  const rules = CHALLENGES.get(id)?.limits
    ? RULES
    : { ...RULES, ...RULES_WITHOUT_LIMITS };
  return changed.filter((name) => !rules[name]?.(own, official));
}

function prohibitsAsMuch(own: Options, official: Options): boolean {
  if (!isTransactional(own.workload)) return true;
  const prohibited = prohibitedBy(own.consistencyModels);
  return [...prohibitedBy(official.consistencyModels)].every((anomaly) =>
    prohibited.has(anomaly)
  );
}

function isTransactional(workload: string): boolean {
  return workload.startsWith("txn-");
}

function clientsPerNode({ concurrency, nodeIds }: Options): number {
  return concurrency / nodeIds.length;
}
