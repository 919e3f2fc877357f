/** Turns TypeScript into JavaScript. */
import { transform } from "sucrase";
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
  const wrong = firstSyntaxError(code);
  try {
    const { code: script } = transform(
      wrong || guard === undefined ? code : guardLoops(code, guard),
      {
        transforms: ["typescript", "imports"],
        disableESTransforms: true,
        preserveDynamicImport: true,
        filePath: "node.ts",
      },
    );
    return { script, suspect: wrong };
  } catch (error) {
    const message = (error as Error).message.replace(START, "");
    const [, text = message, line, column] = ERROR.exec(message) ?? [];
    // sucrase reports an error in an arrow function at the function's start.
    if (wrong !== undefined) return { failure: { message: text, ...wrong } };
    if (line === undefined) return { failure: { message } };
    return {
      failure: { message: text, line: Number(line), column: Number(column) },
    };
  }
}
