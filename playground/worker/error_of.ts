/** Classifies error replies, which the page draws in different colours. */
import { ErrorCode, isDefinite } from "../../lib/util/errors.ts";

/** The errors that a healthy store answers with. They are drawn like any other reply. */
const ORDINARY_ERRORS: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.preconditionFailed,
];

/** Returns "refused" for a definite error, and "failed" if the request may have had an effect. */
export function classifyError(
  { type, code }: { type: string; code?: unknown },
): "failed" | "refused" | undefined {
  if (type !== "error" || ORDINARY_ERRORS.includes(code)) return undefined;
  return isDefinite(Number(code)) ? "refused" : "failed";
}
