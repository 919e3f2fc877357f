/** Recognizes a shared line: a line of output with several messages. */
import { firstObject } from "../../util/exact_json.ts";
import { parseLine } from "./parse_line.ts";

/** The facts about a line with several messages. */
export interface SharedLine {
  /** The number of its messages. */
  count: number;
  /** The type of its first message, which lacks a line break. */
  type: unknown;
}

/** Describes an empty line that follows a shared one, as a phrase that follows "printed". */
export const LATE_LINE_BREAK =
  "an empty line, after a line with several messages";

/** Returns the types of the messages with which a text starts. */
export function listLeadingTypes(text: string): unknown[] {
  const types: unknown[] = [];
  let rest = text;
  for (let object = firstObject(rest); object; object = firstObject(rest)) {
    const parsed = parseLine(object);
    if ("problem" in parsed) break;
    types.push(parsed.message.body.type);
    rest = rest.slice(object.length);
  }
  return types;
}

/** Returns the facts about a line, if it starts with several messages. */
export function toSharedLine(line: string): SharedLine | undefined {
  const types = listLeadingTypes(line);
  return types.length > 1 ? { count: types.length, type: types[0] } : undefined;
}

/** Describes a shared line whose cause is unknown, as a phrase that follows "printed". */
export function describeSharedLine({ count }: SharedLine): string {
  return `${count} messages on one line, of which only the first counts: print each message together with its line break`;
}
