/** Compiles the TypeScript of a user's node to JavaScript, in the browser. */
import { transform } from "sucrase";
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Failure } from "../failure.ts";
import { firstSyntaxError, guardLoops, type Place } from "./syntax.ts";

/** The JavaScript of a node's code. */
export interface Script {
  script: string;
  /**
   * The position of the first apparent syntax error. Browsers tell only the line
   * of a syntax error, so this position is shown if they reject the script.
   */
  suspect: Place | undefined;
}

/** The JavaScript, or the error in the code. */
export type Stripped = Script | { failure: Failure };

/** Matches the prefix of some of sucrase's error messages. */
const ERROR_PREFIX = /^Error transforming [^:]*: /;
/** Matches an error message that ends in "(LINE:COLUMN)". */
const ERROR_WITH_POSITION = /^(.*?) \((\d+):(\d+)\)$/s;

/**
 * Removes types, and turns imports and exports into CommonJS. Lines keep their
 * numbers.
 *
 * @param guard The name of a function to call in each iteration of each loop,
 * so that endless loops can be detected. It gets the loop's line number.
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
    // Prefer `suspect` to sucrase's position, because sucrase reports an error
    // inside an arrow function at the function's start.
    return { failure: { ...parseSucraseError(error), ...suspect } };
  }
}

function parseSucraseError(error: unknown): Failure {
  const text = errorMessage(error).replace(ERROR_PREFIX, "");
  const [, message, line, column] = ERROR_WITH_POSITION.exec(text) ?? [];
  if (message === undefined) return { message: text };
  return { message, line: Number(line), column: Number(column) };
}
