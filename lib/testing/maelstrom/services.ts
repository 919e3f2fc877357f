/** Maelstrom's services, with the anomalies that they are meant to have. */
import { canonical } from "../../util/canonical.ts";
import { WholeFloat } from "../../util/whole_float.ts";
import { ErrorCode } from "../../util/errors.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { Chooser } from "../../util/random.ts";

/** A service: answers one request at a time. */
export interface Service {
  /**
   * Handles a request.
   *
   * @returns The reply's body, without its ids; `undefined` to send no reply.
   */
  handle(request: Message): SendBody | undefined;
}

/** Message types that key-value stores answer. */
const KV_TYPES: ReadonlySet<string> = new Set(["read", "write", "cas"]);

/** The types of a store's replies after it has stored a value. */
export const STORED = /^(?:write|cas)_ok$/;

/** Result of an operation on one key: the reply, and the key's new value if the operation writes one. */
interface Outcome {
  reply: SendBody;
  write?: unknown;
}

const MISSING = error(ErrorCode.keyDoesNotExist, "key does not exist");

function error(code: number, text: string): SendBody {
  return { type: "error", code, text };
}

/**
 * Executes one operation on a key-value store.
 *
 * @param current The key's value; `undefined` if the key doesn't exist.
 * @param shownFrom Formats a `cas` request's `from` in an error text.
 */
function operate(
  { body }: Message,
  current: unknown,
  shownFrom: (value: unknown) => string = toEdn,
): Outcome {
  switch (body.type) {
    case "read":
      return {
        reply: current === undefined
          ? MISSING
          : { type: "read_ok", value: current },
      };
    case "write":
      return { reply: { type: "write_ok" }, write: body["value"] ?? null };
    default: { // cas
      const write = body["to"] ?? null;
      if (current === undefined) {
        return isTruthy(body["create_if_not_exists"])
          ? { reply: { type: "cas_ok" }, write }
          : { reply: MISSING };
      }
      if (canonical(current) === canonical(body["from"])) {
        return { reply: { type: "cas_ok" }, write };
      }
      const text = `current value ${toEdn(current)} is not ${
        shownFrom(body["from"])
      }`;
      return { reply: error(ErrorCode.preconditionFailed, text) };
    }
  }
}

/** Only `false` and `null` are false in Clojure. */
function isTruthy(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false;
}

/** Formats a JSON value as Clojure's `pr-str`, which Maelstrom's error texts use. */
function toEdn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toEdn).join(" ")}]`;
  if (
    typeof value === "object" && value !== null &&
    !(value instanceof WholeFloat)
  ) {
    const entries = Object.entries(value)
      .map(([key, part]) => `${toEdn(key)} ${toEdn(part)}`);
    return `{${entries.join(", ")}}`;
  }
  return value === undefined || value === null ? "nil" : canonical(value);
}

/** Formats a JSON value as Clojure's `str`: strings without quotes, `null` as nothing. */
function toClojureString(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : toEdn(value);
}

/**
 * `lin-kv`: a linearizable key-value store with `read`, `write` and `cas`. A
 * `cas` with `create_if_not_exists` creates a missing key.
 *
 * @example
 * ```ts
 * import { LinKv } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const kv = new LinKv();
 * const ask = (body: { type: string; [key: string]: unknown }) =>
 *   kv.handle({ src: "n1", dest: "lin-kv", body });
 * assertEquals(ask({ type: "read", key: "x" }).code, 20);
 * ask({ type: "write", key: "x", value: 1 });
 * assertEquals(ask({ type: "cas", key: "x", from: 2, to: 3 }).code, 22);
 * assertEquals(ask({ type: "read", key: "x" }), { type: "read_ok", value: 1 });
 * ```
 */
export class LinKv implements Service {
  readonly #values: Map<string, unknown> = new Map();

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Requests of other types get no reply.
   */
  handle(request: Message): SendBody;
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    const key = canonical(request.body["key"]);
    const { reply, write } = operate(request, this.#values.get(key));
    if (write !== undefined) this.#values.set(key, write);
    return reply;
  }
}

/** The number of states that `seq-kv` remembers, including the newest, as in Maelstrom. */
const REMEMBERED_STATES = 32;

/**
 * `seq-kv`: a sequentially consistent key-value store. An operation that
 * changes nothing takes place in a random state between the last one that its
 * client saw and the newest. An operation that changes something takes place in
 * the newest state. A client therefore sees the states in order, but it may see
 * an old one. Reading again and again eventually returns the newest.
 *
 * Only the last 32 states are remembered. Maelstrom's `seq-kv` reads another,
 * newer state in place of a forgotten one. A client that is more than 32 states
 * behind can thus go back in time, and so can it here.
 */
export class SeqKv implements Service {
  readonly #random: Chooser;
  /** By key: its values, each with the number of the state that introduced it. */
  readonly #values: Map<string, { state: number; value: unknown }[]> =
    new Map();
  /** By client: the number of the last state that it saw. */
  readonly #seen: Map<string, number> = new Map();
  #newest = 0;

  /**
   * An empty store.
   *
   * @param random Picks the state.
   */
  constructor(random: Chooser) {
    this.#random = random;
  }

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Requests of other types get no reply.
   */
  handle(request: Message): SendBody;
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    const key = canonical(request.body["key"]);
    const seen = this.#seen.get(request.src) ?? 0;
    const picked = seen + this.#random.int(this.#newest - seen + 1);
    const current = this.#valueIn(this.#remembered(picked), key);
    const { reply, write } = operate(request, current);
    const isUnchanged = write === undefined ||
      (current !== undefined && canonical(write) === canonical(current));
    if (!isUnchanged) return this.#update(request, key);
    this.#seen.set(request.src, picked);
    return reply;
  }

  /** Executes an operation in the newest state. */
  #update(request: Message, key: string): SendBody {
    const current = this.#valueIn(this.#newest, key);
    const { reply, write } = operate(request, current);
    this.#newest++;
    this.#seen.set(request.src, this.#newest);
    if (write !== undefined) {
      const values = this.#values.get(key) ?? [];
      values.push({ state: this.#newest, value: write });
      while (
        values.length > 1 &&
        values[1]!.state <= this.#newest - REMEMBERED_STATES
      ) values.shift();
      this.#values.set(key, values);
    }
    return reply;
  }

  /** The state read for a number: Maelstrom's ring buffer takes offsets modulo its size. */
  #remembered(state: number): number {
    return this.#newest - (this.#newest - state) % REMEMBERED_STATES;
  }

  #valueIn(state: number, key: string): unknown {
    return this.#values.get(key)?.findLast((value) => value.state <= state)
      ?.value;
  }
}

/** One of the replicas of `lww-kv`. */
interface Replica {
  clock: number;
  values: Map<string, { time: number; value: unknown }>;
}

/** Options of {@linkcode LwwKv}. */
export interface LwwKvOptions {
  /**
   * Whether replicas are merged. In all Maelstrom versions up to 0.2.4 they are
   * not: its `lww-kv` computes each merge and then discards it.
   *
   * @default {true}
   */
  merges?: boolean;
}

/**
 * `lww-kv`: an eventually consistent key-value store. Each request merges one
 * random replica into another and then goes to a random replica. Of two values,
 * the one with the later Lamport timestamp stays. At equal timestamps, the value
 * of the replica that is merged into the other stays. Writes can therefore get
 * lost, and reads can go back in time. Once writing stops, the replicas
 * eventually agree. A `cas` creates no key.
 *
 * The `lww-kv` of {@linkcode maelstromServices} never merges, as Maelstrom's
 * doesn't: its replicas stay different until the same value is written to each.
 */
export class LwwKv implements Service {
  readonly #random: Chooser;
  readonly #replicas: Replica[];
  readonly #merges: boolean;

  /**
   * An empty store.
   *
   * @param random Picks the replicas.
   * @param options Whether replicas are merged.
   */
  constructor(random: Chooser, replicas = 2, options: LwwKvOptions = {}) {
    this.#random = random;
    this.#replicas = Array.from(
      { length: replicas },
      () => ({ clock: 0, values: new Map() }),
    );
    this.#merges = options.merges ?? true;
  }

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Requests of other types get no reply.
   */
  handle(request: Message): SendBody;
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    if (this.#merges) merge(this.#pick(), this.#pick());
    const replica = this.#pick();
    const key = canonical(request.body["key"]);
    const { create_if_not_exists: _, ...body } = request.body; // Maelstrom ignores it
    const { reply, write } = operate(
      { ...request, body },
      replica.values.get(key)?.value,
      toClojureString,
    );
    if (write !== undefined) {
      replica.values.set(key, { time: replica.clock++, value: write });
    }
    return reply;
  }

  #pick(): Replica {
    return this.#replicas[this.#random.int(this.#replicas.length)]!;
  }
}

/** Merges one replica into another. */
function merge(from: Replica, to: Replica): void {
  to.clock = Math.max(to.clock, from.clock);
  for (const [key, value] of from.values) {
    const replaced = to.values.get(key);
    if (replaced === undefined || value.time >= replaced.time) {
      to.values.set(key, value);
    }
  }
}

/** `lin-tso`: hands out timestamps, 0 first, each greater than all before. */
export class LinTso implements Service {
  #next = 0;

  /**
   * Handles a request.
   *
   * @param request A `ts`. Requests of other types get no reply.
   */
  handle(request: Message): SendBody;
  handle(request: Message): SendBody | undefined {
    if (request.body.type !== "ts") return undefined;
    return { type: "ts_ok", ts: this.#next++ };
  }
}

/**
 * Creates Maelstrom's four services, without data. Returns them by id.
 *
 * @param random Chooses the states that weakly consistent services return.
 */
export function maelstromServices(random: Chooser): Record<string, Service> {
  return {
    "lin-kv": new LinKv(),
    "seq-kv": new SeqKv(random),
    "lww-kv": new LwwKv(random, 2, { merges: false }),
    "lin-tso": new LinTso(),
  };
}
