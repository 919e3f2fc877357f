/** Example requests and replies of each workload, for the editor's guide. */
import { stringifyJson } from "../../lib/util/json.ts";

/** A request, and a possible reply. */
export interface Exchange {
  request: { type: string } & Readonly<Record<string, unknown>>;
  /** The reply without its type. */
  reply: Readonly<Record<string, unknown>>;
  /** Tells the user what a node must do with the request. */
  task: string;
}

const ECHO: Exchange = {
  request: { type: "echo", echo: "hello" },
  reply: { echo: "hello" },
  task: "Repeat the text.",
};
const COUNT: Exchange = {
  request: { type: "read" },
  reply: { value: 3 },
  task: "Return the sum of all additions.",
};

/** The example exchanges of each workload, by the workload's name. */
export const EXCHANGES: Readonly<Record<string, readonly Exchange[]>> = {
  echo: [ECHO],
  "unique-ids": [{
    request: { type: "generate" },
    reply: { id: "n0-7" },
    task: "Return an id that no node has returned before.",
  }],
  broadcast: [
    {
      request: { type: "broadcast", message: 7 },
      reply: {},
      task: "Bring the message to all nodes.",
    },
    {
      request: { type: "read" },
      reply: { messages: [7, 8] },
      task: "Return all messages, each of them once.",
    },
    {
      request: { type: "topology", topology: { n0: ["n1"], n1: ["n0"] } },
      reply: {},
      task: "A proposal of who talks to whom. You may ignore it.",
    },
  ],
  "g-set": [
    {
      request: { type: "add", element: 7 },
      reply: {},
      task: "Add the element to the set, on all nodes.",
    },
    {
      request: { type: "read" },
      reply: { value: [7, 8] },
      task: "Return the set.",
    },
  ],
  "g-counter": [
    {
      request: { type: "add", delta: 3 },
      reply: {},
      task: "Add the number to the counter of all nodes.",
    },
    COUNT,
  ],
  "pn-counter": [
    {
      request: { type: "add", delta: -3 },
      reply: {},
      task:
        "Add the number, which may be negative, to the counter of all nodes.",
    },
    COUNT,
  ],
  "lin-kv": [
    {
      request: { type: "read", key: 1 },
      reply: { value: 4 },
      task: "Return the latest value. Without one, throw error 20.",
    },
    {
      request: { type: "write", key: 1, value: 4 },
      reply: {},
      task: "Replace the value.",
    },
    {
      request: { type: "cas", key: 1, from: 4, to: 5 },
      reply: {},
      task:
        "Replace the value if it is “from”. If it is another one, throw error 22; without one, error 20.",
    },
  ],
  kafka: [
    {
      request: { type: "send", key: "k", msg: 9 },
      reply: { offset: 0 },
      task: "Append the message to the key's log. Return its position.",
    },
    {
      request: { type: "poll", offsets: { k: 0 } },
      reply: { msgs: { k: [[0, 9]] } },
      task: "Return messages from these positions on, with their positions.",
    },
    {
      request: { type: "commit_offsets", offsets: { k: 0 } },
      reply: {},
      task: "Remember how far the clients have read.",
    },
    {
      request: { type: "list_committed_offsets", keys: ["k"] },
      reply: { offsets: { k: 0 } },
      task: "Return the remembered positions.",
    },
  ],
  "txn-rw-register": [{
    request: { type: "txn", txn: [["r", 1, null], ["w", 2, 5]] },
    reply: { txn: [["r", 1, 4], ["w", 2, 5]] },
    task: "Read and write registers, all at once. Fill in what was read.",
  }],
  "txn-list-append": [{
    request: { type: "txn", txn: [["r", 1, null], ["append", 1, 5]] },
    reply: { txn: [["r", 1, [4]], ["append", 1, 5]] },
    task: "Read and extend lists, all at once. Fill in what was read.",
  }],
  callbacks: [
    {
      request: {
        type: "send_fire_forget",
        target: "n1",
        payload: { type: "echo", echo: "hello" },
      },
      reply: { pending: 1 },
      task:
        "Send the payload to the target. Return the number of open requests.",
    },
    {
      request: { type: "pending_count" },
      reply: { count: 1 },
      task: "Return the number of open requests.",
    },
    ECHO,
  ],
};

/** Formats a JSON value as a JavaScript literal, such as `{ type: "read" }`. */
export function formatAsCode(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatAsCode).join(", ")}]`;
  if (typeof value !== "object" || value === null) return stringifyJson(value);
  const fields = Object.entries(value).map(([name, field]) =>
    `${name}: ${formatAsCode(field)}`
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}
