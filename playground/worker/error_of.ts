/** Classifies error replies, which the page draws in different colours. */
import { ErrorCode, isDefinite } from "../../lib/util/errors.ts";

/** The errors that a healthy store answers with. They are drawn like any other reply. */
const ORDINARY_ERRORS: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.preconditionFailed,
];

/**
 * Returns "refused" for an error that means that the request had no effect, and
 * "failed" if it may have had one. Returns `undefined` for any other message,
 * and for ordinary errors.
 */
export function classifyError(
  { type, code }: { type: string; code?: unknown },
): "failed" | "refused" | undefined {
  if (type !== "error" || ORDINARY_ERRORS.includes(code)) return undefined;
  return isDefinite(Number(code)) ? "refused" : "failed";
}
