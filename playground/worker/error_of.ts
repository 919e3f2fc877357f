/** Errors in messages. */
import { ErrorCode, isDefinite } from "../../lib/util/errors.ts";

/** The errors that a healthy store answers with. */
const ANSWERS: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.preconditionFailed,
];

/** Returns the kind of error of a message. */
export function errorOf(
  { type, code }: { type: string; code?: unknown },
): "failed" | "refused" | undefined {
  if (type !== "error" || ANSWERS.includes(code)) return undefined;
  return isDefinite(Number(code)) ? "refused" : "failed";
}
