// deno-lint-ignore-file no-import-prefix -- projects that link to Gyre don't have its import map
/** Turns TypeScript into JavaScript. */
import { transform } from "npm:sucrase@3.35.1";

/**
 * Removes the types from a module, and keeps its line numbers.
 *
 * @throws {SyntaxError} The code is invalid. The error has a `loc` with a line
 * and a column.
 */
export function stripTypes(code: string): string {
  return transform(code, {
    transforms: ["typescript"],
    disableESTransforms: true,
  }).code;
}
