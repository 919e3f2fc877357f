/** Hides secrets in JSON, which stays valid and keeps its layout and its exact numbers. */
import { JSON_STRING } from "../../../util/exact_json.ts";
import { groupBy } from "../../../util/group_by.ts";
import { orElse } from "../../../util/or_else.ts";
import type { Hider } from "../../../testing/util/secrets.ts";

/** Matches a string, a number or a bracket. Captures the token, and the colon after a key. */
const TOKEN = new RegExp(
  `(${JSON_STRING.source}|-?\\d[\\d.eE+-]*|[{}[\\]])(\\s*:)?`,
  "g",
);
/** Matches a number whose digits before the decimal point are not hidden. */
const KEPT_WHOLE_PART = /^-?\d+\./;
/** Matches the name of one of Gyre's fields. Other keys, such as paths, are data. */
const FIELD_NAME = /^[a-z][a-zA-Z]*$/;

/** The fields in which any key, number or string may come from a node. */
const NODE_FIELDS: ReadonlySet<string> = new Set([
  "body",
  "details",
  "key",
  "keys",
  "result",
  "value",
  "values",
]);
/** The fields that have only Gyre's own words. Scripts rely on them, even if a variable is "invalid". */
const OWN_FIELDS: ReadonlySet<string> = new Set([
  "check",
  "e",
  "figure",
  "grade",
  "kind",
  "node",
  "nodes",
  "outcome",
  "status",
  "verdict",
]);

/** A key, a string or a number that may have a secret. */
interface Scalar {
  index: number;
  token: string;
  /** The token without its quotes and escapes. */
  text: string;
}

/** An entry of a node's log. */
interface Logged {
  node: string;
  text: string;
}

/**
 * Hides the secrets in JSON. Any other text is treated as plain text.
 *
 * @param author Gyre's own JSON keeps its field names, its figures and its verdicts.
 */
export function hideInJson(
  json: string,
  hider: Hider,
  author: "gyre" | "node" = "gyre",
): string {
  if (tryParse(json) === undefined) return hider.hide(json);
  const scalars = [...listScalars(json, author)];
  const hiddenTexts = hider.hideAcross(scalars.map(({ text }) => text));
  let result = "";
  let end = 0;
  for (const [i, { index, token, text }] of scalars.entries()) {
    const hidden = hiddenTexts[i] ?? "";
    // A long fraction, such as that of a time, may have a secret's digits by chance.
    const isChance = token === text && KEPT_WHOLE_PART.test(hidden);
    if (hidden === text || isChance) continue;
    result += json.slice(end, index) + JSON.stringify(hidden);
    end = index + token.length;
  }
  return result + json.slice(end);
}

function* listScalars(
  json: string,
  author: "gyre" | "node",
): Generator<Scalar> {
  /** For each open bracket, the latest field of Gyre's that encloses its contents. */
  const outerFields: string[] = [];
  let field = author === "node" ? "body" : "";
  for (const { 1: token = "", 2: colon, index } of json.matchAll(TOKEN)) {
    if (token === "{" || token === "[") {
      outerFields.push(field);
    } else if (token === "}" || token === "]") {
      field = outerFields.pop() ?? "";
    } else {
      const isString = token.startsWith('"');
      const text = isString ? unquote(token) : token;
      const isGyresKey = colon && !NODE_FIELDS.has(outerFields.at(-1) ?? "");
      if (isGyresKey) field = text;
      const isOwn = isGyresKey
        ? FIELD_NAME.test(text)
        : OWN_FIELDS.has(field) || (!isString && !NODE_FIELDS.has(field));
      if (!isOwn) yield { index, token, text };
    }
  }
}

function unquote(token: string): string {
  return token.includes("\\") ? JSON.parse(token) : token.slice(1, -1);
}

/** Hides the secrets in the lines of a file such as `messages.jsonl`. A secret may span several log events. */
export function hideInJsonLines(
  lines: readonly string[],
  hider: Hider,
): string[] {
  const logs = lines.map(parseLogEvent);
  const changed = findChangedLogs(
    logs.filter((log) => log !== undefined),
    hider,
  );
  return lines.map((line, i) => {
    const log = logs[i];
    if (log === undefined) return hideInJson(line, hider);
    const text = changed.get(log);
    return text === undefined ? line : JSON.stringify({ ...log, text });
  });
}

function parseLogEvent(line: string): Logged | undefined {
  if (!line.includes('"e":"log"')) return undefined;
  const event = Object(tryParse(line));
  return event.e === "log" && typeof event.text === "string"
    ? event
    : undefined;
}

/** Returns the hidden text of each log entry that has a secret. The entries of each node count as one text. */
export function findChangedLogs(
  logs: readonly Logged[],
  hider: Hider,
): Map<Logged, string> {
  const changed = new Map<Logged, string>();
  for (const own of groupBy(logs, ({ node }) => node).values()) {
    const texts = hider.hideAcross(own.map(({ text }) => text));
    for (const [i, log] of own.entries()) {
      if (texts[i] !== log.text) changed.set(log, texts[i] ?? "");
    }
  }
  return changed;
}

function tryParse(json: string): unknown {
  return orElse(() => JSON.parse(json), undefined);
}
