/** Finds a field that a handler reads, although its messages don't have it. */
import type { Facts } from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { Failure } from "../failure.ts";
import { handlersIn } from "./own_handlers.ts";

/** Reads a field: `body.name`, `body: { name }` or `{ name } = body`. */
const READS =
  /\bbody\.(\w+)|\bbody:\s*\{([\w\s,:]*)\}|\{([\w\s,:]*)\}\s*=\s*(?:\w+\.)?body\b(?!\.)/g;
/** The fields that Maelstrom's protocol itself defines. */
const COMMON = ["type", "msg_id", "in_reply_to"];

/** Whether a missing value can have caused a problem: JSON writes it as `null`, or leaves it out. */
export function lacksValue({ kind, keys = [], values = [] }: Facts): boolean {
  return kind === "malformed-reply" && keys.length > 0 ||
    values.flat(2).some((value) => value == null);
}

/** Whether the engine's or the user's error mentions such a value. */
export function mentionsNothing({ message }: Failure): boolean {
  return /\b(?:null|undefined|NaN)\b/.test(message);
}

/**
 * Returns the first such field as an error.
 *
 * @param fields The names of the fields that nodes have been sent, by the type of the message.
 */
export function wrongFieldIn(
  fields: ReadonlyMap<string, ReadonlySet<string>>,
  script: string,
): Failure | undefined {
  const all = [...fields.values()].flatMap((names) => [...names]);
  for (const { type, line, code } of handlersIn(script)) {
    const own = [...fields.get(type) ?? []];
    if (own.length === 0) continue; // it has not run
    // Replies have bodies, too.
    const known = [...COMMON, ...code.includes(".rpc(") ? all : own];
    for (const { 1: one, 2: inner, 3: taken, index } of code.matchAll(READS)) {
      const name = (one ?? inner ?? taken!).split(",")
        .map((part) => part.split(":")[0]!.trim())
        .find((name) => name !== "" && !known.includes(name));
      if (name === undefined) continue;
      const others = own.filter((name) => !COMMON.includes(name))
        .map((name) => `body.${name}`);
      return {
        message: `body.${name} is undefined: "${type}" ${
          others.length === 0
            ? "has no fields"
            : `only has ${joinWithAnd(others)}`
        }`,
        line: line + code.slice(0, index).split("\n").length - 1,
      };
    }
  }
  return undefined;
}
