/** Hints for people who type or paste a node's input. */
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";

/** A longer line gets no hint, as the hint may repeat it. */
const MAX_LINE_LENGTH = 300;

/** Matches a line that opens an object, and ends with a bracket, a comma or a colon. */
const UNFINISHED_OBJECT = /^\s*\{(.*[{[,:])?\s*$/;

type Fields = Record<string, unknown>;

/**
 * Returns a hint with a valid example for a line that is a body without an
 * envelope, or the start of JSON over several lines.
 *
 * @param line A line that is not a valid message.
 * @param nodeId The node's id; `undefined` before `init`.
 */
export function inputHint(
  line: string,
  nodeId: string | undefined,
  nodeIds: readonly string[],
): string | undefined {
  if (line.length > MAX_LINE_LENGTH) return undefined;
  const dest = nodeId ?? "n1";
  // `init` makes a good example: every node answers it, even a second time.
  const init = formatRequest(dest, {
    type: "init",
    node_id: dest,
    node_ids: nodeId === undefined ? [dest] : nodeIds,
  });
  if (beginsObject(line)) {
    return `write each message on one line, such as ${init}`;
  }
  const body = parseBareBody(line);
  if (body === undefined) return undefined;
  const hint = `put the body into an envelope: ${formatRequest(dest, body)}`;
  const needsInit = nodeId === undefined && body["type"] !== "init";
  return needsInit ? `${hint} (but first send ${init})` : hint;
}

/** Formats a client's request. It gets a `msg_id`, or the node would not reply. */
function formatRequest(dest: string, { type, ...fields }: Fields): string {
  const body = { type, msg_id: 1, ...fields };
  return JSON.stringify({ src: "c1", dest, body });
}

/** Whether a line begins an object, and ends where a formatter would break it. */
function beginsObject(line: string): boolean {
  const lacksOnlyBrace = tryParse(line + "}") !== undefined;
  return lacksOnlyBrace || UNFINISHED_OBJECT.test(line);
}

/** Parses a line that is a body, or an object with nothing but a `body`. */
function parseBareBody(line: string): Fields | undefined {
  const value = tryParse(line);
  if (!isObject(value)) return undefined;
  const hasOnlyBody = "body" in value && Object.keys(value).length === 1;
  const body = hasOnlyBody ? value["body"] : value;
  if (!isObject(body) || "body" in body) return undefined;
  return typeof body["type"] === "string" ? body : undefined;
}

function tryParse(text: string): unknown {
  return orElse(() => JSON.parse(text), undefined);
}
