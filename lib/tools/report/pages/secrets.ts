/**
 * Hides the values of variables, because people share reports. Those of `--env` count
 * too, as the commands that Gyre suggests pass on a script's variables in that way.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { HIDDEN, listSpellings } from "../../../util/secrets.ts";
import { quoted } from "../../../util/shell.ts";
import type { NodeCommand } from "../../languages/runtime.ts";

/** A part of this length is hidden, too, because a node may shorten what it prints. */
const PART_LENGTH = 12;

/** Replaces the secret parts of a text. */
export type Hide = (text: string) => string;

interface Secret {
  name: string;
  value: string;
}

interface Variables {
  env?: NodeCommand["env"];
  program?: string | undefined;
}

/** Returns the variables whose values a report hides. */
export function findSecrets(
  { env = {}, program }: Variables,
): Secret[] {
  // A report names these anyway.
  const isPublic = (value: string) =>
    Object.hasOwn(WORKLOADS, value) || SERVICES.has(value) || value === program;
  return Object.entries(env).flatMap(([name, value]) =>
    value && !isPublic(value) ? { name, value } : []
  );
}

/** Returns a function that hides the secrets, or `undefined` if there are none. */
export function hiderOf(variables: Variables): Hide | undefined {
  const secrets = findSecrets(variables);
  if (secrets.length === 0) return undefined;
  const parts = new Set(
    secrets.flatMap(({ value }) => listSpellings(value)).flatMap(listParts),
  );
  return (text) => withoutParts(secrets.reduce(hideAssignment, text), parts);
}

/** Hides the value in `NAME=value`, even if a command has quoted that for a shell. */
function hideAssignment(text: string, { name, value }: Secret): string {
  const open = `${name}=${value}`;
  const hidden = `${name}=${HIDDEN}`;
  return text.replaceAll(quoted(open), quoted(hidden)).replaceAll(open, hidden);
}

/** Returns all substrings of `PART_LENGTH` characters, or a shorter value itself. */
function listParts(value: string): string[] {
  const length = Math.max(1, value.length - PART_LENGTH + 1);
  return Array.from({ length }, (_, i) => value.slice(i, i + PART_LENGTH));
}

/** Replaces each series of overlapping parts once. */
function withoutParts(text: string, parts: ReadonlySet<string>): string {
  const ranges: [from: number, to: number][] = [];
  for (const part of parts) {
    let at = text.indexOf(part);
    while (at !== -1) {
      ranges.push([at, at + part.length]);
      at = text.indexOf(part, at + 1);
    }
  }
  let result = "";
  let end = 0;
  for (const [from, to] of ranges.sort(([a], [b]) => a - b)) {
    if (from >= end) result += text.slice(end, from) + HIDDEN;
    end = Math.max(end, to);
  }
  return result + text.slice(end);
}
