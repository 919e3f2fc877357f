/** Turns TypeScript into JavaScript. */
import { transform } from "sucrase";
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Failure } from "../failure.ts";
import { firstSyntaxError, guardLoops, type Place } from "./syntax.ts";

/** The JavaScript of a node's code. */
export interface Script {
  script: string;
  /** The position of the error if the browser refuses the script. */
  suspect: Place | undefined;
}

/** The JavaScript, or the error in the code. */
export type Stripped = Script | { failure: Failure };

/** The start of some of sucrase's error messages. */
const START = /^Error transforming [^:]*: /;
/** An error message with its line and column. */
const ERROR = /^(.*?) \((\d+):(\d+)\)$/s;

/**
 * Removes types, and turns imports and exports into CommonJS. Lines keep their
 * numbers.
 *
 * @param guard The name of a function that each loop calls with its line.
 */
export function strip(code: string, guard?: string): Stripped {
  const suspect = firstSyntaxError(code);
  const canGuard = guard !== undefined && suspect === undefined;
  try {
    const { code: script } = transform(
      canGuard ? guardLoops(code, guard) : code,
      {
        transforms: ["typescript", "imports"],
        disableESTransforms: true,
        preserveDynamicImport: true,
        filePath: "node.ts",
      },
    );
    return { script, suspect };
  } catch (error) {
    // Our own place wins: sucrase reports an error in an arrow function at the function's start.
    return { failure: { ...parseSucraseError(error), ...suspect } };
  }
}

function parseSucraseError(error: unknown): Failure {
  const text = errorMessage(error).replace(START, "");
  const [, message, line, column] = ERROR.exec(text) ?? [];
  if (message === undefined) return { message: text };
  return { message, line: Number(line), column: Number(column) };
}
