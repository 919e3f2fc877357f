/** Describes the last inputs of a node that has crashed, or that never stops computing. */
import { tryParseExact } from "../../util/exact_json.ts";
import { groupBy } from "../../util/group_by.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { isJsonObject } from "../../testing/util/json_types.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { excerpt } from "../../testing/util/shorten.ts";

/** The maximum length of a quoted input. */
const MAX_QUOTED = 200;
/** The maximum length of an input's name in a list. */
const MAX_NAME = 60;
/** The largest number of names in a list. */
const MAX_NAMES = 4;

/**
 * Quotes a node's last input. If several came together, the node may have failed
 * at any of them, so the sentence names them all.
 *
 * @param when Words that follow "input", with a space before them.
 */
export function describeLastInputs(
  lines: Readonly<NonEmpty<string>>,
  when = "",
): string {
  if (lines.length === 1) {
    return `Its last input${when} was ${excerpt(lines[0], 0, MAX_QUOTED)}`;
  }
  const groups = [...groupBy(lines, nameInput)];
  const names = groups.slice(0, MAX_NAMES).map(([name, { length }]) =>
    length === 1 ? name : `${length} times ${name}`
  );
  const unnamed = groups.slice(MAX_NAMES).flatMap(([, group]) => group);
  if (unnamed.length > 0) names.push(`${unnamed.length} more`);
  const list = joinWithAnd(names);
  return `Its last ${lines.length} inputs${when} came close together: ${list}`;
}

/** Names a message by its type and its sender, as in `"read" from c2`. */
function nameInput(line: string): string {
  const message = tryParseExact(line);
  if (!isJsonObject(message)) return excerpt(line, 0, MAX_NAME);
  const { src, body } = message;
  const type = isJsonObject(body) ? body["type"] : undefined;
  const name = typeof type === "string" ? `"${type}"` : "a message";
  return excerpt(`${name} from ${src}`, 0, MAX_NAME);
}
