/**
 * The operations that all key-value services share. Maelstrom is written in
 * Clojure, so these operations follow Clojure's rules for truthiness, and print
 * values in Clojure's notation (EDN).
 */
import type { SendBody } from "../../../core/node/node.ts";
import type { Body } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import { copyData } from "../../../util/copy_data.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { isJsonObject } from "../../util/json_types.ts";

/** The types of requests that key-value stores answer. */
export const KV_TYPES: ReadonlySet<string> = new Set(["read", "write", "cas"]);

/** The result of an operation on one key. */
interface Outcome {
  reply: SendBody;
  /** The key's new value, if the operation writes one. */
  newValue?: unknown;
}

/**
 * Works out the effect of a `read`, `write` or `cas`. The caller stores the new value.
 * The outcome shares no data with the request or the current value.
 *
 * @param current The key's value; `undefined` if the key doesn't exist.
 * @param formatFrom Formats the `from` of a failed `cas` for its error text. `lww-kv`
 *   prints it differently from the other services.
 */
export function evaluate(
  request: Body,
  current: unknown,
  formatFrom: (value: unknown) => string = toEdn,
): Outcome {
  if (request.type === "cas") {
    return compareAndSet(request, current, formatFrom);
  }
  if (request.type === "write") {
    return {
      reply: { type: "write_ok" },
      newValue: copyData(request["value"] ?? null),
    };
  }
  if (current === undefined) return { reply: missingKeyReply() };
  return { reply: { type: "read_ok", value: copyData(current) } };
}

function compareAndSet(
  { from, to = null, create_if_not_exists }: Body,
  current: unknown,
  formatFrom: (value: unknown) => string,
): Outcome {
  const keyExists = current !== undefined;
  if (!keyExists && !isTruthy(create_if_not_exists)) {
    return { reply: missingKeyReply() };
  }
  if (keyExists && canonical(current) !== canonical(from)) {
    const text = `current value ${toEdn(current)} is not ${formatFrom(from)}`;
    return { reply: errorReply(ErrorCode.preconditionFailed, text) };
  }
  return { reply: { type: "cas_ok" }, newValue: copyData(to) };
}

function missingKeyReply(): SendBody {
  return errorReply(ErrorCode.keyDoesNotExist, "key does not exist");
}

function errorReply(code: number, text: string): SendBody {
  return { type: "error", code, text };
}

/** Only `false` and `null` are falsy in Clojure. A missing field counts as `null`. */
function isTruthy(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false;
}

/** Formats a JSON value like Clojure's `pr-str`, which Maelstrom's error texts use. */
function toEdn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toEdn).join(" ")}]`;
  if (isJsonObject(value)) {
    const entries = Object.entries(value)
      .map(([key, field]) => `${toEdn(key)} ${toEdn(field)}`);
    return `{${entries.join(", ")}}`;
  }
  if (value === undefined || value === null) return "nil";
  return canonical(value);
}

/**
 * Formats a JSON value like Clojure's `str`: strings without quotes, `null` as
 * nothing.
 */
export function toClojureString(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : toEdn(value);
}
