/** Maelstrom's error codes, and the error class that carries them. */
import {
  CallForm,
  OPTIONAL_OPTIONS,
  type ParameterKind,
  STRING,
} from "./call_form.ts";
import { copyData } from "./copy_data.ts";
import { isObject } from "./is_object.ts";

// Keep each code's doc comment on one line. `deno pack` puts the comment between
// `readonly` and the name, where TypeScript allows no line break.
/**
 * The error codes of Maelstrom's protocol (`doc/protocol.md`). A definite error
 * means that the operation did not happen and never will. After an indefinite
 * error, the outcome is unknown. Codes 1000 and above are free for your own use.
 */
export const ErrorCode = {
  /** The operation could not be completed in time. Indefinite. */
  timeout: 0,
  /** The receiver does not exist. Definite. */
  nodeNotFound: 1,
  /** This node does not support the operation. Definite. */
  notSupported: 10,
  /** The node can't perform the operation at the moment. Definite. */
  temporarilyUnavailable: 11,
  /** The request is malformed. Definite. */
  malformedRequest: 12,
  /** An unexpected error: the operation may or may not have happened. Indefinite. */
  crash: 13,
  /** The operation was aborted, and did not happen. Definite. */
  abort: 14,
  /** The key does not exist. Definite. */
  keyDoesNotExist: 20,
  /** The key already exists. Definite. */
  keyAlreadyExists: 21,
  /** A precondition, such as that of a compare-and-set, is not met. Definite. */
  preconditionFailed: 22,
  /** The transaction was aborted because it conflicts with another one. Definite. */
  txnConflict: 30,
} as const;

const DEFINITE_CODES: ReadonlySet<number> = new Set<number>([
  ErrorCode.nodeNotFound,
  ErrorCode.notSupported,
  ErrorCode.temporarilyUnavailable,
  ErrorCode.malformedRequest,
  ErrorCode.abort,
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
]);

/**
 * Whether errors with this code are definite: the operation did not happen and
 * never will. Timeouts, crashes, your own codes and unknown codes are indefinite.
 *
 * @example
 * ```ts
 * import { ErrorCode, isDefinite } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(isDefinite(ErrorCode.preconditionFailed), true);
 * assertEquals(isDefinite(ErrorCode.timeout), false);
 * assertEquals(isDefinite(1000), false);
 * ```
 */
export function isDefinite(code: number): boolean {
  return DEFINITE_CODES.has(code);
}

/** Options of an {@linkcode RpcError}. */
export interface RpcErrorOptions extends ErrorOptions {
  /**
   * Additional fields of the error reply's body, such as the node to ask instead.
   * The fields `type`, `code`, `text`, `msg_id` and `in_reply_to` are ignored. The
   * error keeps a copy.
   *
   * @default none
   */
  details?: object | undefined;
}

/** The fields that the protocol defines, which `details` must not override. */
const RESERVED_FIELDS: ReadonlySet<string> = new Set([
  "type",
  "code",
  "text",
  "msg_id",
  "in_reply_to",
]);
const NO_DETAILS: Readonly<Record<string, unknown>> = Object.freeze({});

const INTEGER: ParameterKind = {
  name: "an integer",
  accepts: Number.isSafeInteger,
};

const CONSTRUCTOR_FORM = new CallForm(
  "new RpcError",
  ["code", INTEGER, "essential"],
  ["text", STRING, "optional"],
  OPTIONAL_OPTIONS,
);

/**
 * An error with a Maelstrom error code. Throw it from a handler to send an error
 * reply. Failed RPCs also reject with an `RpcError`.
 *
 * @example
 * ```ts
 * import { ErrorCode, RpcError } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const error = new RpcError(ErrorCode.keyDoesNotExist, "no key 7");
 * assertEquals(error.code, 20);
 * assertEquals(error.definite, true);
 * ```
 *
 * @example Additional fields
 * ```ts
 * import { ErrorCode, RpcError } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const error = new RpcError(ErrorCode.temporarilyUnavailable, "not the leader", {
 *   details: { leader: "n2" },
 * });
 * assertEquals(error.details.leader, "n2"); // the RPC's sender sees this too
 * ```
 */
export class RpcError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override name = "RpcError";
  /** The error's code: see {@linkcode ErrorCode}. */
  readonly code: number;
  /** Additional fields of the error reply's body. */
  readonly details: Readonly<Record<string, unknown>>;

  /**
   * Creates an error.
   *
   * @param code The code: see {@linkcode ErrorCode}.
   * @param text A human-readable message.
   * @param options `cause` is the underlying error, `details` are additional
   * fields of the reply.
   * @throws {TypeError} The code is not a safe integer.
   */
  constructor(code: number, text: string, options?: RpcErrorOptions) {
    super(text, options);
    CONSTRUCTOR_FORM.check(arguments);
    this.code = code;
    this.details = options?.details
      ? copyData(omitReservedFields(options.details))
      : NO_DETAILS;
  }

  /** Whether the error is definite: the operation did not happen and never will. */
  get definite(): boolean {
    return isDefinite(this.code);
  }
}

function omitReservedFields(fields: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(fields).filter(([key]) => !RESERVED_FIELDS.has(key)),
  );
}

/**
 * Whether a thrown value is an {@linkcode RpcError} that can be sent as a reply. It
 * never throws, even if reading the value does.
 *
 * @param error Any thrown value.
 */
export function isRpcError(error: unknown): error is RpcError {
  try {
    // `readonly` isn't enforced at run time, so the fields may have been replaced.
    return error instanceof RpcError && Number.isSafeInteger(error.code) &&
      typeof error.message === "string" && isObject(error.details);
  } catch { // for example a revoked proxy
    return false;
  }
}
