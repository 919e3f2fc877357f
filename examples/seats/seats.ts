/** An exercise: sell each seat only once, whichever node a customer asks. */
import { ErrorCode } from "@gyre/node";
import {
  type Finding,
  type HistoryEntry,
  isLinearizable,
  type SequentialModel,
  type Workload,
} from "@gyre/node/sim";

export const settings = {
  "node-count": 3,
  "nemesis": "partition",
  "time-limit": 20,
  "rate": 20,
};

/** One seat. Its state is the number of its customer, or 0 while it is free. */
const seat: SequentialModel<unknown> = {
  initial: 0,
  // This error claims that the seat is sold. Other errors claim nothing.
  constrainsState: ({ code }) => code === ErrorCode.preconditionFailed,
  step(owner, { f, value, status, result }) {
    const isFree = owner === 0;
    if (f === "owner") {
      return status === "info" || result === owner ? owner : undefined;
    }
    if (status === "ok") return isFree ? value : undefined;
    if (status === "fail") return isFree ? undefined : owner;
    return isFree ? value : owner; // a booking whose outcome is unknown
  },
};

function checkSeat(key: unknown, entries: HistoryEntry[]): Finding[] {
  const { outcome, stuckAt } = isLinearizable(entries, seat);
  if (outcome === "pass") return [];
  const sales = entries.filter((e) => e.f === "book" && e.status === "ok");
  const text = `the replies about seat ${key} fit no single buyer`;
  const operations = [stuckAt, ...sales].flatMap((entry) => entry?.index ?? []);
  return [{ check: "seats", outcome, text, operations }];
}

export const workload: Workload = {
  generate(random, index) {
    // A few customers in a row compete for two seats.
    const key = Math.floor(index / 4) + random.int(2);
    return random.chance(0.6)
      ? { f: "book", key, value: index + 1 }
      : { f: "owner", key };
  },
  request: ({ f, key, value }) => ({ type: f, seat: key, customer: value }),
  replies: { book: {}, owner: { customer: "integer" } },
  result: (_, reply) => reply.customer,
  probe: (_, number) => [{ f: "book", key: 1e6 + number, value: 1 }],
  final: (history = []) =>
    [...new Set(history.map(({ key }) => key))]
      .map((key) => ({ f: "owner", key })),
  check: (history) =>
    [...Map.groupBy(history, ({ key }) => key)]
      .flatMap(([key, entries]) => checkSeat(key, entries)),
  leakLoad: {
    createUpdate: (index) => ({ f: "book", key: index, value: index + 1 }),
    repeated: [{ f: "owner", key: 0 }, { f: "owner", key: 1 }],
  },
};
