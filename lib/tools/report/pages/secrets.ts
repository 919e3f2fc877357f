/**
 * Hides the values of variables, because people share reports. Those of `--env` count
 * too, as the commands that Gyre suggests pass on a script's variables in that way.
 */
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { SERVICES } from "../../../core/node/reply_limits.ts";
import type { NodeCommand } from "../../languages/runtime.ts";
import { quoted } from "../../../util/shell.ts";

/** The text in place of a value. */
export const HIDDEN = "[hidden]";
/** A shorter value, such as "1" or "true", occurs by chance. It is hidden only after its variable's name. */
const MIN_LENGTH = 6;
/** A part of this length is hidden, too, because reports shorten long texts. */
const PART_LENGTH = 12;
/** The further characters that Python and Go escape in JSON. */
const ESCAPED = [/[^ -~]/g, /[<>&]/g];

/** Replaces the secret parts of a text. */
export type Hide = (text: string) => string;

/** Returns `undefined` if there is nothing to hide. */
export function hiderOf(
  { env = {}, program }: {
    env?: NodeCommand["env"];
    program?: string | undefined;
  },
): Hide | undefined {
  // A report names these anyway.
  const isPublic = (value: string) =>
    Object.hasOwn(WORKLOADS, value) || SERVICES.has(value) || value === program;
  const secrets = Object.entries(env).flatMap(([name, value]) =>
    value && !isPublic(value) ? { name, value } : []
  );
  if (secrets.length === 0) return undefined;
  const parts = new Set(
    secrets.filter(({ value }) => value.length >= MIN_LENGTH)
      .flatMap(({ value }) => spellingsOf(value))
      .flatMap(partsOf),
  );
  return (text) => {
    for (const { name, value } of secrets) {
      const [open, hidden] = [`${name}=${value}`, `${name}=${HIDDEN}`];
      text = text.replaceAll(quoted(open), quoted(hidden)).replaceAll(
        open,
        hidden,
      );
    }
    return withoutParts(text, parts);
  };
}

/** A node may log a value as JSON, and the report's data is JSON again. */
function spellingsOf(value: string): string[] {
  const json = inJson(value);
  const escape = (char: string) =>
    `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const logged = [json, ...ESCAPED.map((chars) => json.replace(chars, escape))];
  return [value, ...logged, ...logged.map(inJson)];
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

function partsOf(value: string): string[] {
  const length = Math.max(1, value.length - PART_LENGTH + 1);
  return Array.from({ length }, (_, i) => value.slice(i, i + PART_LENGTH));
}

/** Replaces each series of overlapping parts once. */
function withoutParts(text: string, parts: ReadonlySet<string>): string {
  const ranges: [from: number, to: number][] = [];
  for (const part of parts) {
    for (
      let at = text.indexOf(part);
      at >= 0;
      at = text.indexOf(part, at + 1)
    ) {
      ranges.push([at, at + part.length]);
    }
  }
  let [result, end] = ["", 0];
  for (const [from, to] of ranges.sort(([a], [b]) => a - b)) {
    if (from >= end) result += text.slice(end, from) + HIDDEN;
    end = Math.max(end, to);
  }
  return result + text.slice(end);
}
