/**
 * The forms with which the user can send a client's request by hand, for each
 * workload.
 */
import { stringifyJson } from "../../lib/util/json.ts";
import type {
  InterventionAction,
  Operation,
} from "../../lib/testing/sim/mod.ts";
import { baseWorkload } from "../runs.ts";

/** A field of the form. */
export interface Field {
  name: string;
  kind: "number" | "text" | "node";
  /**
   * The initial value, or `undefined` if each request needs a fresh value from
   * {@linkcode newValue}.
   */
  value: string | undefined;
}

/** The form for one kind of operation. */
export interface RequestForm {
  /** The operation's name, such as "read". */
  f: string;
  fields: readonly Field[];
  /** Creates the operation from the fields' values. */
  operation(values: Readonly<Record<string, string>>): Operation;
}

const numberField = (name: string, value: number): Field => ({
  name,
  kind: "number",
  value: String(value),
});
const uniqueField = (name: string): Field => ({
  name,
  kind: "number",
  value: undefined,
});
/** A key that the clients don't use by themselves, so that nobody overwrites the user's value. */
const FREE_KEY = 100;
const keyField = (name: string) => numberField(name, FREE_KEY);
const textField = (name: string, value: string): Field => ({
  name,
  kind: "text",
  value,
});

const ECHO: RequestForm = {
  f: "echo",
  fields: [textField("echo", "hello")],
  operation: ({ echo }) => ({ f: "echo", value: echo }),
};
const READ: RequestForm = {
  f: "read",
  fields: [],
  operation: () => ({ f: "read" }),
};
const addForm = (field: Field): RequestForm => ({
  f: "add",
  fields: [field],
  operation: (values) => ({ f: "add", value: Number(values[field.name]) }),
});

/** The maximum number of values that a client writes per operation. */
const MAX_VALUES = 4;

/**
 * Returns a number that no client has written yet, because checkers need a
 * different value for each write.
 *
 * @param operations The number of operations that the clients send by
 * themselves.
 */
export function newValue(
  operations: number,
  interventions: readonly InterventionAction[],
): string {
  // Start above 1000, and with more digits than any value that the clients
  // write by themselves.
  const digits = String(MAX_VALUES * operations).length;
  const first = 10 ** Math.max(3, digits) + 1;
  const asked = interventions.filter(({ kind }) => kind === "ask");
  // Avoid every number that occurs anywhere in the user's earlier requests.
  const used = stringifyJson(asked).match(/\d+/g) ?? [];
  const values = new Set(used.map(Number));
  let value = first;
  while (values.has(value)) value++;
  return String(value);
}

/** Returns the forms of a workload, regardless of its implementation. */
export function requestsOf(workload: string): readonly RequestForm[] {
  return REQUESTS[baseWorkload(workload)] ?? [];
}

/** The forms, by workload. */
const REQUESTS: Readonly<Record<string, readonly RequestForm[]>> = {
  callbacks: [
    {
      f: "fire",
      fields: [
        { name: "target", kind: "node", value: "n1" },
        textField("type", "echo"),
      ],
      operation: ({ target, type }) => ({
        f: "fire",
        value: { target, payload: { type, echo: "by hand" } },
      }),
    },
    ECHO,
    {
      f: "pending",
      fields: [],
      operation: () => ({ f: "pending", key: "pending" }),
    },
  ],
  echo: [ECHO],
  "unique-ids": [{
    f: "generate",
    fields: [],
    operation: () => ({ f: "generate" }),
  }],
  broadcast: [addForm(uniqueField("message")), READ],
  "g-set": [addForm(uniqueField("element")), READ],
  "g-counter": [addForm(numberField("delta", 1)), READ],
  "pn-counter": [addForm(numberField("delta", 1)), READ],
  "lin-kv": [
    {
      f: "read",
      fields: [keyField("key")],
      operation: ({ key }) => ({ f: "read", key: Number(key) }),
    },
    {
      f: "write",
      fields: [keyField("key"), uniqueField("value")],
      operation: ({ key, value }) => ({
        f: "write",
        key: Number(key),
        value: Number(value),
      }),
    },
    {
      f: "cas",
      fields: [keyField("key"), numberField("from", 1), numberField("to", 2)],
      operation: ({ key, from, to }) => ({
        f: "cas",
        key: Number(key),
        value: [Number(from), Number(to)],
      }),
    },
  ],
  "txn-rw-register": [{
    f: "txn",
    fields: [keyField("read"), keyField("write"), uniqueField("value")],
    operation: ({ read, write, value }) => ({
      f: "txn",
      value: [
        ["r", Number(read), null],
        ["w", Number(write), Number(value)],
      ],
    }),
  }],
  "txn-list-append": [{
    f: "txn",
    fields: [
      keyField("read"),
      keyField("append to"),
      uniqueField("value"),
    ],
    operation: ({ read, "append to": key, value }) => ({
      f: "txn",
      value: [
        ["r", Number(read), null],
        ["append", Number(key), Number(value)],
      ],
    }),
  }],
  kafka: [
    {
      f: "send",
      fields: [textField("key", "mine"), uniqueField("msg")],
      operation: ({ key, msg }) => ({ f: "send", key, value: Number(msg) }),
    },
    {
      f: "poll",
      fields: [textField("key", "mine"), numberField("from", 0)],
      operation: ({ key = "", from }) => ({
        f: "poll",
        value: { [key]: Number(from) },
      }),
    },
    {
      f: "commit",
      fields: [textField("key", "mine"), numberField("offset", 0)],
      operation: ({ key = "", offset }) => ({
        f: "commit",
        value: { [key]: Number(offset) },
      }),
    },
    {
      f: "committed",
      fields: [textField("key", "mine")],
      operation: ({ key }) => ({ f: "committed", value: [key] }),
    },
  ],
};
