/** Maelstrom's built-in services, including their deliberate consistency anomalies. */
import { canonical } from "../../util/canonical.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { SendBody } from "../../core/node/node.ts";
import type { Chooser } from "../../util/random.ts";
import { evaluate, KV_TYPES } from "./services/kv_operations.ts";
import { LwwKv, type LwwKvOptions } from "./services/lww_kv.ts";
import { SeqKv } from "./services/seq_kv.ts";
import type { Service } from "./services/service.ts";

export { LwwKv, type LwwKvOptions, SeqKv, type Service };

/** Matches the reply types that confirm that a key-value service stored a value. */
export const STORED_REPLY_TYPE: RegExp = /^(?:write|cas)_ok$/;

/** The number of replicas of Maelstrom's `lww-kv`. */
const LWW_REPLICA_COUNT = 2;

/**
 * `lin-kv`: a linearizable key-value store with `read`, `write` and `cas`. A
 * `cas` with `create_if_not_exists` creates a missing key.
 *
 * @example
 * ```ts
 * import { LinKv } from "./services.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const kv = new LinKv();
 * const send = (body: { type: string; [key: string]: unknown }) =>
 *   kv.handle({ src: "n1", dest: "lin-kv", body });
 * assertEquals(send({ type: "read", key: "x" }).code, 20);
 * send({ type: "write", key: "x", value: 1 });
 * assertEquals(send({ type: "cas", key: "x", from: 2, to: 3 }).code, 22);
 * assertEquals(send({ type: "read", key: "x" }), { type: "read_ok", value: 1 });
 * ```
 */
export class LinKv implements Service {
  readonly #values: Map<string, unknown> = new Map();

  /**
   * Handles a request.
   *
   * @param request A `read`, `write` or `cas`. Other types get no reply: the result
   *   is then `undefined`, despite the declared type.
   */
  handle(request: Message): SendBody;
  // The public overload omits `undefined`, which only unsupported requests return.
  handle(request: Message): SendBody | undefined {
    if (!KV_TYPES.has(request.body.type)) return undefined;
    const key = canonical(request.body["key"]);
    const { reply, newValue } = evaluate(request.body, this.#values.get(key));
    if (newValue !== undefined) this.#values.set(key, newValue);
    return reply;
  }
}

/**
 * `lin-tso`: a timestamp oracle that returns strictly increasing integers, starting
 * at 0.
 */
export class LinTso implements Service {
  #nextTimestamp = 0;

  /**
   * Handles a request.
   *
   * @param request A `ts`. Other types get no reply: the result
   *   is then `undefined`, despite the declared type.
   */
  handle(request: Message): SendBody;
  // The public overload omits `undefined`, which only unsupported requests return.
  handle(request: Message): SendBody | undefined {
    if (request.body.type !== "ts") return undefined;
    return { type: "ts_ok", ts: this.#nextTimestamp++ };
  }
}

/**
 * Creates empty instances of Maelstrom's four services, keyed by service id.
 *
 * @param random Chooses the states that weakly consistent services return.
 */
export function maelstromServices(random: Chooser): Record<string, Service> {
  return {
    "lin-kv": new LinKv(),
    "seq-kv": new SeqKv(random),
    "lww-kv": new LwwKv(random, LWW_REPLICA_COUNT, { merges: false }),
    "lin-tso": new LinTso(),
  };
}
