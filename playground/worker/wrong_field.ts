/** Finds a field that a handler reads, although its messages don't have it. */
import type { Facts } from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { Failure } from "../failure.ts";
import { lineAt, listHandlers } from "./script_lines.ts";

/**
 * Matches the ways to read fields: `body.name`, `body: { a, b: renamed }` and
 * `{ a, b } = request.body`.
 */
const FIELD_READ =
  /\bbody\.(\w+)|\bbody:\s*\{([\w\s,:]*)\}|\{([\w\s,:]*)\}\s*=\s*(?:\w+\.)?body\b(?!\.)/g;
/** The fields that Maelstrom's protocol itself defines. */
const PROTOCOL_FIELDS = ["type", "msg_id", "in_reply_to"];

/**
 * Whether a missing value may have caused a problem. JSON writes such a value
 * as `null`, or leaves it out.
 */
export function lacksValue({ kind, keys = [], values = [] }: Facts): boolean {
  const lacksField = kind === "malformed-reply" && keys.length > 0;
  return lacksField || values.flat(2).some((value) => value == null);
}

/** Whether an error's message mentions `null`, `undefined` or `NaN`. */
export function mentionsMissingValue({ message }: Failure): boolean {
  return /\b(?:null|undefined|NaN)\b/.test(message);
}

/**
 * Reports the first field that a handler reads, but that no message has
 * contained.
 *
 * @param fields The names of the fields that nodes have received, by the type
 * of the message.
 */
export function findWrongField(
  fields: ReadonlyMap<string, ReadonlySet<string>>,
  script: string,
): Failure | undefined {
  const allFields = [...fields.values()].flatMap((names) => [...names]);
  for (const { type, line, code } of listHandlers(script)) {
    const ownFields = [...fields.get(type) ?? []];
    if (ownFields.length === 0) continue; // the handler has never run
    // In a handler that sends requests, `body` may be that of a reply.
    const sent = code.includes(".rpc(") ? allFields : ownFields;
    const wrong = listFieldReads(code).find(({ name }) =>
      !PROTOCOL_FIELDS.includes(name) && !sent.includes(name)
    );
    if (wrong === undefined) continue;
    const contents = describeFields(ownFields);
    return {
      message: `body.${wrong.name} is undefined: "${type}" ${contents}`,
      line: line + lineAt(code, wrong.index) - 1,
    };
  }
  return undefined;
}

function listFieldReads(code: string): { name: string; index: number }[] {
  return [...code.matchAll(FIELD_READ)].flatMap((match) => {
    // Only one of the groups has matched.
    const list = match.slice(1).join("");
    return list.split(",")
      .map((part) => part.replace(/:.*/s, "").trim())
      .filter((name) => name !== "")
      .map((name) => ({ name, index: match.index }));
  });
}

function describeFields(fields: readonly string[]): string {
  const names = fields.filter((name) => !PROTOCOL_FIELDS.includes(name))
    .map((name) => `body.${name}`);
  return names.length === 0
    ? "has no fields"
    : `only has ${joinWithAnd(names)}`;
}
