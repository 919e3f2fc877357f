/** The challenges of Gossip Glomers, with their official options and limits. */

/** The figures that a run must stay below. */
export interface Limits {
  messagesPerOperation: number;
  medianLatencyMs: number;
  maximumLatencyMs: number;
}

/** A challenge. */
export interface Challenge {
  title: string;
  /** Its options of `gyre test` and `maelstrom test`, separated by spaces. */
  options: string;
  /** They apply only to runs without faults. */
  limits?: Limits;
  /** Whether its aim is fewer requests to services, without a limit. */
  showsRequests?: boolean;
}

/** Maelstrom's wait before the final requests. */
export const RECOVERY_SECONDS = 10;

const BROADCAST = "-w broadcast --node-count 5 --time-limit 20 --rate 10";
const EFFICIENT =
  "-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100";
const LOG =
  "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000";

function transactions(nodes: number, model: string): string {
  return `-w txn-rw-register --node-count ${nodes} --concurrency 2n --time-limit 20 --rate 1000 --consistency-models ${model} --availability total`;
}

/** The challenges by number, in order. */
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
  ["3b", { title: "multi-node broadcast", options: BROADCAST }],
  ["3c", {
    title: "fault-tolerant broadcast",
    options: `${BROADCAST} --nemesis partition`,
  }],
  ["3d", {
    title: "efficient broadcast",
    options: EFFICIENT,
    limits: {
      messagesPerOperation: 30,
      medianLatencyMs: 400,
      maximumLatencyMs: 600,
    },
  }],
  ["3e", {
    title: "efficient broadcast, part 2",
    options: EFFICIENT,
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
  ["5b", { title: "multi-node log", options: LOG }],
  ["5c", { title: "efficient log", options: LOG, showsRequests: true }],
  ["6a", {
    title: "single-node transactions",
    options: transactions(1, "read-uncommitted"),
  }],
  ["6b", {
    title: "read uncommitted",
    options: `${transactions(2, "read-uncommitted")} --nemesis partition`,
  }],
  ["6c", {
    title: "read committed",
    options: `${transactions(2, "read-committed")} --nemesis partition`,
  }],
]);

/** Returns the workload of a challenge; `undefined` if there is no such challenge. */
export function workloadOf(id: string): string | undefined {
  return /^-w (\S+)/.exec(CHALLENGES.get(id)?.options ?? "")?.[1];
}

/** Returns the value of one of a challenge's options; `NaN` if it doesn't set that. */
export function officialValue(
  id: string,
  flag: "node-count" | "time-limit" | "rate",
): number {
  const words = CHALLENGES.get(id)?.options.split(" ") ?? [];
  return Number(words.find((_, i) => words[i - 1] === `--${flag}`));
}
