/** Hints for people who type or paste a node's input. */

/** A longer line gets no hint, as the hint may repeat it. */
const MAX_LINE_LENGTH = 300;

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
  // Only a request with a `msg_id` gets a reply.
  const wrapped = (body: { type: string }) =>
    JSON.stringify({
      src: "c1",
      dest,
      body: { type: body.type, msg_id: 1, ...body as object },
    });
  // Every node answers `init`, also a second time.
  const init = {
    type: "init",
    node_id: dest,
    node_ids: nodeId === undefined ? [dest] : nodeIds,
  };
  if (beginsObject(line)) {
    return `write each message on one line, such as ${wrapped(init)}`;
  }
  const body = bodyIn(line);
  if (body === undefined) return undefined;
  const hint = `put the body into an envelope: ${wrapped(body)}`;
  return nodeId === undefined && body.type !== "init"
    ? `${hint} (but first send ${wrapped(init)})`
    : hint;
}

/** Whether a line begins an object, and ends where a formatter would break it. */
function beginsObject(line: string): boolean {
  return /^\s*\{(.*[{[,:])?\s*$/.test(line) || parsed(`${line}}`) !== undefined;
}

/** Parses a line that is a body, or an object with nothing but a `body`. */
function bodyIn(line: string): { type: string } | undefined {
  const value = parsed(line) ?? {};
  const body = Object.keys(value).join() === "body" ? value.body : value;
  return typeof body?.type === "string" && !("body" in body) ? body : undefined;
}

// deno-lint-ignore no-explicit-any
function parsed(text: string): any {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
