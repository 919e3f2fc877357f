/** A node for each workload that is mostly right, but slow, and that makes mistakes at random. */
import type { Random } from "../../../lib/util/random.ts";
import type {
  FakeNode,
  FakeProgram,
  Fields,
} from "../../support/runner/fake_machine.ts";

/** The treatment of a reply that is ready. */
export type Fate = "send" | "refuse" | "drop";

interface Means {
  node: FakeNode;
  /** Whether to make a mistake now. */
  errs(): boolean;
}

type Handler = (body: Fields) => Fields | Promise<Fields>;

const set = (field: string) => ({ errs }: Means): Handler => {
  const all: number[] = [];
  return ({ type, message, element = message }) => {
    if (type === "read") return { [field]: errs() ? all.slice(1) : [...all] };
    all.push(element);
    return {};
  };
};

function counter({ errs }: Means): Handler {
  let sum = 0;
  return ({ type, delta }) => {
    if (type === "read") return { value: sum - Number(errs()) };
    sum += delta;
    return {};
  };
}

function transactions({ node, errs }: Means): Handler {
  const values: Fields = {};
  return async (body) => {
    const txn = [];
    for (const [f, key, value] of body.txn) {
      if (errs()) await node.sleep(20);
      const old = values[key] ?? null;
      if (f !== "r") values[key] = f === "w" ? value : [...old ?? [], value];
      // The next element is easy to guess, because elements count up.
      const isGuess = Array.isArray(old) && errs();
      const read = isGuess ? [...old, Math.max(...old) + 1] : old;
      txn.push([f, key, f === "r" ? read : value]);
    }
    return { txn: errs() && errs() ? [] : txn };
  };
}

function log({ errs }: Means): Handler {
  const logs: Record<string, number[]> = {};
  return ({ type, key, msg, offsets }) => {
    if (type === "send") {
      return { offset: (logs[key] ??= []).push(msg) - (errs() ? 0 : 1) };
    }
    if (type === "commit_offsets") return {};
    if (type !== "poll") return { offsets: {} };
    const polled = Object.keys(offsets).map((key) => [
      key,
      [...(logs[key] ?? []).entries()].slice(offsets[key]),
    ]);
    return { msgs: Object.fromEntries(polled) };
  };
}

function registers({ errs }: Means): Handler {
  const values: Fields = {};
  return ({ type, key, value, from, to }) => {
    if (type === "read") return { value: errs() ? 1 : values[key] ?? null };
    if (type === "cas" && values[key] !== from) {
      return { type: "error", code: 22 };
    }
    values[key] = value ?? to;
    return {};
  };
}

/** It counts an RPC at once, but may send it a little later. */
function callbacks({ node, errs }: Means): Handler {
  const pending = new Set<symbol>();
  let nextId = 0;
  const { print } = node;
  node.print = ({ body, ...envelope }) =>
    print({ ...envelope, body: { msg_id: nextId++, ...body } });
  return async ({ type, target, payload }) => {
    if (type === "pending_count") {
      return { count: pending.size + Number(errs()) };
    }
    const mark = Symbol();
    pending.add(mark);
    node.sleep(2500).then(() => pending.delete(mark));
    // The sample cases need the RPC before the reply.
    if (target !== "n2") await node.sleep(40);
    node.call(target, { ...payload, msg_id: nextId })
      .then(() => pending.delete(mark));
    return { pending: pending.size };
  };
}

const HANDLERS: Record<string, (means: Means) => Handler> = {
  "broadcast": set("messages"),
  "callbacks": callbacks,
  "echo": ({ errs }) => ({ echo }) => ({ echo: errs() ? "" : echo }),
  "g-counter": counter,
  "g-set": set("value"),
  "kafka": log,
  "lin-kv": registers,
  "pn-counter": counter,
  "txn-list-append": transactions,
  "txn-rw-register": transactions,
  "unique-ids": ({ errs }) => {
    let id = 0;
    return () => ({ id: errs() ? 0 : id++ });
  },
};

export function hasSloppyNode(workload: string): boolean {
  return Object.hasOwn(HANDLERS, workload);
}

/** @param describeFate Returns the fate of a reply, if it isn't left to chance. */
export function sloppyNode(
  workload: string,
  random: Random,
  describeFate: () => Fate | undefined,
): FakeProgram {
  const carelessness = random.pick([0, 0.02, 0.1, 0.3]);
  return (node) => {
    const dawdle = () => node.sleep(random.pick([0, 0, 5, 30]));
    const errs = () =>
      describeFate() === undefined && random.chance(carelessness);
    const handle = HANDLERS[workload]!({ node, errs });
    return async (body) => {
      await dawdle();
      const reply = await handle(body);
      await dawdle();
      const fate = describeFate() ??
        (errs() ? random.pick(["refuse", "drop"]) : "send");
      if (fate === "drop") await new Promise(() => {});
      return fate === "send" ? reply : { type: "error", code: 11 };
    };
  };
}
