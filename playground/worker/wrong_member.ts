/** Finds a name after `node.` that nodes don't have. */
import { Node } from "../../lib/mod.ts";
import type { Failure } from "../failure.ts";

/** Reads a member of the node, outside comments. */
const MEMBER = /\/\/.*|\/\*[^]*?\*\/|(?<![\w.$"'`/])node\.(\w+)/g;
/** The members that people look for, by the names that other libraries have for them. */
const MEANT: readonly (readonly [RegExp, string])[] = [
  [/^(?:id|name|node_?id)$/i, "nodeId"],
  [/^(?:ids|nodes|peers|node_?ids)$/i, "nodeIds"],
  [/^handle/i, "on"],
  [/rpc$|^request$/i, "rpc"],
];

/** Returns the first one as an error. */
export function wrongMemberIn(script: string): Failure | undefined {
  for (const { 1: name, index } of script.matchAll(MEMBER)) {
    if (name === undefined || name in Node.prototype) continue;
    const meant = MEANT.find(([pattern]) => pattern.test(name))?.[1];
    const isOwn = new RegExp(`\\.${name}\\s*(?:\\?\\?|\\|\\|)?=[^=]`).test(
      script,
    );
    if (meant === undefined || isOwn) continue;
    return {
      message: `There is no node.${name}. Do you mean node.${meant}?`,
      line: script.slice(0, index).split("\n").length,
    };
  }
  return undefined;
}
