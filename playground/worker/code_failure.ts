/** Errors in the user's code, and their positions. */
import type { Failure } from "../failure.ts";

/** The file name under which the user's code appears in stack traces. */
export const CODE_FILE = "node.ts";
/** A position in the user's code, such as "node.ts:12:5". */
const POSITION = /\bnode\.ts:(\d+):(\d+)/;

/** An error in the user's code. */
export class CodeFailure extends Error {
  override name = "CodeFailure";
  /** The error and its position. */
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

/** Returns the first line of a stack, and its innermost position in the user's code. */
export function parseStack(stack: string): Failure {
  const [message = ""] = stack.split("\n", 1);
  const position = POSITION.exec(stack);
  if (position === null) return { message };
  return { message, line: Number(position[1]), column: Number(position[2]) };
}

/** Describes a thrown value, with its position in the user's code if it has one. */
export function locateError(error: unknown): Failure {
  const { stack, name, message }: Partial<Error> = Object(error);
  if (typeof stack !== "string") return parseStack(String(error));
  // In some engines, the stack doesn't start with the error's message.
  const hasMessage = name !== undefined && stack.startsWith(name);
  return parseStack(hasMessage ? stack : `${name}: ${message}\n${stack}`);
}

/**
 * Calls a function, and rethrows any error as a {@linkcode CodeFailure} with
 * its position.
 */
export function locatingErrors<T>(fn: () => T): T {
  try {
    return fn();
  } catch (error) {
    if (error instanceof CodeFailure) throw error;
    throw new CodeFailure(locateError(error));
  }
}
