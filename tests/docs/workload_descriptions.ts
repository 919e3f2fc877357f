/** The facts of `docs/reference/requests.md` that the workloads' code doesn't state. */
import type { Schema } from "../../lib/testing/maelstrom/reply_schema.ts";

/** The fields of a message, besides its type and ids. */
export type Fields<Value> = Readonly<Record<string, Value>>;

/** One type of request. Its reply's schema comes from the workload. */
export interface RequestDescription {
  /** A test compares these schemas with the requests that the workload generates. */
  fields: Fields<Schema>;
  meaning: string;
  /** Only for a request whose schemas are too little to go on. */
  example?: { request: Fields<unknown>; reply: Fields<unknown> };
}

export interface WorkloadDescription {
  /** The library's protocol type, with the arguments that fit the clients' values. */
  protocol: string | undefined;
  /** The requests, by type. */
  requests: Readonly<Record<string, RequestDescription>>;
  /** The paragraphs on what a node must achieve, in Markdown. */
  demands: readonly string[];
}

const OFFSETS: Schema = { mapOf: "integer" };

const READ_COUNTER: RequestDescription = {
  fields: {},
  meaning: "Return the sum of the additions at all nodes.",
};

/** Returns the fields of a transaction whose writes are named `write`. */
function transactionFields(write: string): Fields<Schema> {
  const steps: Schema[] = [
    { tuple: [{ literal: "r" }, "integer", "any"] },
    { tuple: [{ literal: write }, "integer", "integer"] },
  ];
  return { txn: { listOf: { oneOf: steps } } };
}

/** The workloads, in the order of the challenges. */
export const DESCRIPTIONS: Readonly<Record<string, WorkloadDescription>> = {
  "echo": {
    protocol: "EchoProtocol<string>",
    requests: {
      echo: { fields: { echo: "string" }, meaning: "Return the same text." },
    },
    demands: [],
  },
  "unique-ids": {
    protocol: "UniqueIdsProtocol<string>",
    requests: {
      generate: {
        fields: {},
        meaning: "Return an id that no node has returned before.",
      },
    },
    demands: [
      "In challenge 2, every request must succeed, even during a partition.",
    ],
  },
  "broadcast": {
    protocol: "BroadcastProtocol<number>",
    requests: {
      topology: {
        fields: { topology: { mapOf: { listOf: "string" } } },
        meaning:
          "Suggests neighbours for each node, by its id. You may ignore them.",
      },
      broadcast: {
        fields: { message: "integer" },
        meaning: "Store the value, and spread it to all nodes.",
      },
      read: {
        fields: {},
        meaning: "Return all values that this node has, in any order.",
      },
    },
    demands: [
      "Each node's [final read](glossary.md) must contain every value that a node has acknowledged, or has returned in an earlier read. Challenges 3d and 3e also [limit messages and latency](../solutions/gyre-test.md#meeting-the-limits-of-3d-and-3e).",
    ],
  },
  "g-counter": {
    protocol: "CounterProtocol",
    requests: {
      add: {
        fields: { delta: "integer" },
        meaning: "Add `delta`, which is 0 or more. The counter starts at 0.",
      },
      read: READ_COUNTER,
    },
    demands: [
      "A read during the test may be out of date. Each node's [final read](glossary.md) must return the sum of all acknowledged additions. An addition that failed or timed out may be counted or left out.",
      "Challenge 4 has partitions between the nodes, but every node can always reach the services. [A recipe](../nodes/recipes.md#a-counter-in-a-service) solves it with `seq-kv`.",
    ],
  },
  "kafka": {
    protocol: "KafkaProtocol<number>",
    requests: {
      send: {
        fields: { key: "string", msg: "integer" },
        meaning:
          "Append `msg` to the log named `key`, and return its position there.",
      },
      poll: {
        fields: { offsets: OFFSETS },
        meaning:
          "For each log, return pairs of offset and message, from the given offset on.",
        example: {
          request: { offsets: { "7": 1 } },
          reply: { msgs: { "7": [[1, 40], [2, 41]] } },
        },
      },
      commit_offsets: {
        fields: { offsets: OFFSETS },
        meaning: "For each log, record the last offset that has been consumed.",
      },
      list_committed_offsets: {
        fields: { keys: { listOf: "string" } },
        meaning:
          "Return the recorded offset of each log. Leave out the logs that have none.",
      },
    },
    demands: [
      "A log's offsets must increase, but may have gaps. An offset must have the same message on all nodes. A poll may stop before the end of a log, but it must not skip a message. In the end, polls must return every acknowledged message.",
      "A poll may return only messages that clients have sent, each at a single offset. A client commits the offsets of each poll. If the node refuses that commit, the client discards the poll, and Maelstrom counts its messages as skipped.",
    ],
  },
  "txn-rw-register": {
    protocol: "TxnRwRegisterProtocol<number, number>",
    requests: {
      txn: {
        fields: transactionFields("w"),
        meaning:
          'Run the steps in order. `["r", key, null]` reads a key, and `["w", key, value]` writes one.',
        example: {
          request: { txn: [["r", 1, null], ["w", 1, 6], ["r", 1, null]] },
          reply: { txn: [["r", 1, null], ["w", 1, 6], ["r", 1, 6]] },
        },
      },
    },
    demands: [
      "The reply repeats all steps, and fills in the value of each read. A key that nobody has written reads as `null`.",
      "In the challenges, every transaction must succeed. 6b and 6c have partitions, so a node must reply without waiting for its peers, and pass its writes on afterwards. Each challenge demands a consistency model:",
      [
        "- **Read uncommitted** (6a and 6b): if two transactions write the same keys, their writes must take effect in the same order for all of those keys.",
        "- **Read committed** (6c): in addition, nobody may read a value of a failed transaction, or a value that its own transaction went on to overwrite. Transactions also must not depend on each other in a circle, as when each of two reads a write of the other.",
      ].join("\n"),
      "Both models allow stale reads. [A recipe](../nodes/recipes.md#transactions-without-waiting) outlines a solution. Without a challenge, `gyre test` demands strict serializability, unless you set `--consistency-models`.",
    ],
  },
  "txn-list-append": {
    protocol: "TxnListAppendProtocol<number, number>",
    requests: {
      txn: {
        fields: transactionFields("append"),
        meaning:
          'Run the steps in order. `["r", key, null]` reads a list, and `["append", key, element]` extends one.',
        example: {
          request: { txn: [["append", 1, 6], ["r", 1, null], ["r", 2, null]] },
          reply: { txn: [["append", 1, 6], ["r", 1, [5, 6]], ["r", 2, null]] },
        },
      },
    },
    demands: [
      "By default, transactions must be strict serializable: each must appear to take effect at one moment between its request and its reply.",
    ],
  },
  "g-set": {
    protocol: "GSetProtocol<number>",
    requests: {
      add: {
        fields: { element: "integer" },
        meaning: "Add the element to the set that all nodes share.",
      },
      read: { fields: {}, meaning: "Return all elements, in any order." },
    },
    demands: [
      "Each node's final read must contain every element that a node has acknowledged, or has returned in an earlier read.",
    ],
  },
  "pn-counter": {
    protocol: "CounterProtocol",
    requests: {
      add: {
        fields: { delta: "integer" },
        meaning: "Add `delta`, which may be negative.",
      },
      read: READ_COUNTER,
    },
    demands: ["The checks are those of [`g-counter`](#g-counter)."],
  },
  "lin-kv": {
    protocol: "KvProtocol<number, number>",
    requests: {
      read: {
        fields: { key: "integer" },
        meaning: "Return the key's value, or error 20 if it has none.",
      },
      write: {
        fields: { key: "integer", value: "integer" },
        meaning: "Set the key's value.",
      },
      cas: {
        fields: { key: "integer", from: "integer", to: "integer" },
        meaning:
          "If the value is `from`, set it to `to`. Otherwise return error 22, or error 20 if the key has no value.",
      },
    },
    demands: ["The operations must be [linearizable](glossary.md)."],
  },
  "callbacks": {
    protocol: undefined,
    requests: {
      send_fire_forget: {
        fields: { target: "string", payload: { mapOf: "any" } },
        meaning:
          "Send `payload` to `target` as an RPC. Reply at once, with the number of pending RPCs.",
      },
      pending_count: {
        fields: {},
        meaning: "Return the number of pending RPCs.",
      },
    },
    demands: [
      "This is [the callback exercise](../solutions/callback-exercise.md), which Maelstrom doesn't have.",
    ],
  },
};
