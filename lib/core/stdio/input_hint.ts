/** Hints for people who type or paste a node's input. */
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";

/** Longer lines get no hint, because a hint may quote the whole line. */
const MAX_LINE_LENGTH = 300;

/** Matches a line that opens an object, and ends with `{`, `[`, a comma or a colon. */
const UNFINISHED_OBJECT = /^\s*\{(.*[{[,:])?\s*$/;

type Fields = Record<string, unknown>;

/**
 * Returns a hint with a valid example for two common mistakes: a body without
 * its envelope (`src` and `dest`), and JSON that spans several lines. Returns
 * `undefined` for any other line.
 *
 * @param line A line that is not a valid message.
 * @param nodeId The node's id; `undefined` before `init`.
 * @param nodeIds The ids of all nodes; ignored before `init`.
 */
export function inputHint(
  line: string,
  nodeId: string | undefined,
  nodeIds: readonly string[],
): string | undefined {
  if (line.length > MAX_LINE_LENGTH) return undefined;
  const dest = nodeId ?? "n1";
  // `init` makes a good example: every node answers it, even a second time.
  const initLine = formatRequest(dest, {
    type: "init",
    node_id: dest,
    node_ids: nodeId === undefined ? [dest] : nodeIds,
  });
  if (startsMultilineObject(line)) {
    return `write each message on one line, such as ${initLine}`;
  }
  const body = parseBareBody(line);
  if (body === undefined) return undefined;
  const hint = `put the body into an envelope: ${formatRequest(dest, body)}`;
  const needsInit = nodeId === undefined && body["type"] !== "init";
  return needsInit ? `${hint} (but first send ${initLine})` : hint;
}

/**
 * Formats a client request, with a default `msg_id` so that the node replies.
 */
function formatRequest(dest: string, { type, ...fields }: Fields): string {
  // `type` is listed separately so that it is printed first.
  const body = { type, msg_id: 1, ...fields };
  return JSON.stringify({ src: "c1", dest, body });
}

/** Whether a line looks like the first line of a pretty-printed JSON object. */
function startsMultilineObject(line: string): boolean {
  const lacksOnlyBrace = tryParse(line + "}") !== undefined;
  return lacksOnlyBrace || UNFINISHED_OBJECT.test(line);
}

/**
 * Returns the message body if the line is a bare body, such as
 * `{"type":"read"}`, or an object whose only key is `body`.
 */
function parseBareBody(line: string): Fields | undefined {
  const value = tryParse(line);
  if (!isObject(value)) return undefined;
  const hasOnlyBody = "body" in value && Object.keys(value).length === 1;
  const body = hasOnlyBody ? value["body"] : value;
  // An object with a `body` field is a faulty envelope rather than a bare body.
  if (!isObject(body) || "body" in body) return undefined;
  return typeof body["type"] === "string" ? body : undefined;
}

function tryParse(text: string): unknown {
  return orElse(() => JSON.parse(text), undefined);
}
