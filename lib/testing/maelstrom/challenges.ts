/**
 * The challenges of Gossip Glomers, Fly.io's course on distributed systems,
 * with their official options and limits.
 */

/** The performance limits that a run must stay below. */
export interface Limits {
  messagesPerOperation: number;
  medianLatencyMs: number;
  maximumLatencyMs: number;
}

/** The official test configuration of one challenge. */
export interface Challenge {
  title: string;
  /** The space-separated arguments for `gyre test` or `maelstrom test`. */
  options: string;
  /** Performance limits, which apply only to runs without faults. */
  limits?: Limits;
  /**
   * Whether to show the number of requests to services, which the challenge
   * asks to reduce but doesn't limit.
   */
  showsServiceRequestCount?: boolean;
}

/** The time that Maelstrom gives nodes to recover before its final requests. */
export const RECOVERY_SECONDS = 10;

const BROADCAST_OPTIONS =
  "-w broadcast --node-count 5 --time-limit 20 --rate 10";
const EFFICIENT_BROADCAST_OPTIONS =
  "-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100";
const MULTI_NODE_LOG_OPTIONS =
  "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000";

function transactionOptions(
  nodeCount: number,
  consistencyModel: string,
): string {
  return `-w txn-rw-register --node-count ${nodeCount} --concurrency 2n --time-limit 20 --rate 1000 --consistency-models ${consistencyModel} --availability total`;
}

/** The challenges in course order, keyed by ids such as "3b". */
export const CHALLENGES: ReadonlyMap<string, Challenge> = new Map([
  ["1", { title: "echo", options: "-w echo --node-count 1 --time-limit 10" }],
  ["2", {
    title: "unique IDs",
    options:
      "-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition",
  }],
  ["3a", {
    title: "single-node broadcast",
    options: "-w broadcast --node-count 1 --time-limit 20 --rate 10",
  }],
  ["3b", { title: "multi-node broadcast", options: BROADCAST_OPTIONS }],
  ["3c", {
    title: "fault-tolerant broadcast",
    options: `${BROADCAST_OPTIONS} --nemesis partition`,
  }],
  ["3d", {
    title: "efficient broadcast",
    options: EFFICIENT_BROADCAST_OPTIONS,
    limits: {
      messagesPerOperation: 30,
      medianLatencyMs: 400,
      maximumLatencyMs: 600,
    },
  }],
  ["3e", {
    title: "efficient broadcast, part 2",
    options: EFFICIENT_BROADCAST_OPTIONS,
    limits: {
      messagesPerOperation: 20,
      medianLatencyMs: 1000,
      maximumLatencyMs: 2000,
    },
  }],
  ["4", {
    title: "grow-only counter",
    options:
      "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
  }],
  ["5a", {
    title: "single-node log",
    options:
      "-w kafka --node-count 1 --concurrency 2n --time-limit 20 --rate 1000",
  }],
  ["5b", { title: "multi-node log", options: MULTI_NODE_LOG_OPTIONS }],
  ["5c", {
    title: "efficient log",
    options: MULTI_NODE_LOG_OPTIONS,
    showsServiceRequestCount: true,
  }],
  ["6a", {
    title: "single-node transactions",
    options: transactionOptions(1, "read-uncommitted"),
  }],
  ["6b", {
    title: "read uncommitted",
    options: `${transactionOptions(2, "read-uncommitted")} --nemesis partition`,
  }],
  ["6c", {
    title: "read committed",
    options: `${transactionOptions(2, "read-committed")} --nemesis partition`,
  }],
]);

/**
 * Returns the workload of a challenge; `undefined` if there is no such
 * challenge.
 */
export function workloadOf(id: string): string | undefined {
  return findFlagValue(id, "-w");
}

/**
 * Returns the numeric value of a flag in a challenge's options, or `NaN` if the
 * challenge or the flag is missing.
 */
export function officialValue(
  id: string,
  flag: "node-count" | "time-limit" | "rate",
): number {
  return Number(findFlagValue(id, `--${flag}`));
}

function findFlagValue(id: string, flag: string): string | undefined {
  const args = CHALLENGES.get(id)?.options.split(" ") ?? [];
  const index = args.indexOf(flag);
  return index === -1 ? undefined : args[index + 1];
}
