/**
 * Finds a member of `node` in the user's code that doesn't exist, such as
 * `node.id`, and suggests the right name.
 */
import { Node } from "../../lib/mod.ts";
import type { Failure } from "../failure.ts";
import { lineAt, onlyCode } from "./script_lines.ts";

/** Matches `node.name`, unless it starts a regular expression, and captures the name. */
const MEMBER = /(?<![\w.$/])node\.(\w+)/g;
/** The names that other libraries use, and Gyre's names for the same members. */
const CORRECTIONS: readonly (readonly [RegExp, string])[] = [
  [/^(?:id|name|node_?id)$/i, "nodeId"],
  [/^(?:ids|nodes|node_?ids)$/i, "nodeIds"],
  [/^handle/i, "on"],
  [/rpc$|^request$/i, "rpc"],
];

/** Reports the first unknown member for which Gyre has another name. */
export function findWrongMember(script: string): Failure | undefined {
  const code = onlyCode(script);
  for (const { 1: name = "", index } of code.matchAll(MEMBER)) {
    if (name in Node.prototype) continue;
    const meant = CORRECTIONS.find(([pattern]) => pattern.test(name))?.[1];
    if (meant === undefined || isAssigned(name, code)) continue;
    return {
      message: `There is no node.${name}. Do you mean node.${meant}?`,
      line: lineAt(script, index),
    };
  }
  return undefined;
}

/** Whether the code sets a member itself, with `=`, `??=` or `||=`. */
function isAssigned(name: string, code: string): boolean {
  return new RegExp(`\\.${name}\\s*(?:\\?\\?|\\|\\|)?=[^=]`).test(code);
}
