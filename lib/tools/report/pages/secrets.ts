/**
 * Hides the values of environment variables in reports, because people share
 * reports. The values from `--env` are hidden too, because the commands that
 * Gyre suggests use that flag to pass on a script's variables.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { HIDDEN, listSpellings } from "../../../util/secrets.ts";
import { quotedForSh, quotedForWindows } from "../../../util/shell.ts";
import type { NodeCommand } from "../../languages/runtime.ts";

/**
 * Any part of a secret with this many characters is hidden too, because a node
 * may print only a part.
 */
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
  // A report names the workload, the services and the program anyway.
  const isPublic = (value: string) =>
    Object.hasOwn(WORKLOADS, value) || SERVICES.has(value) || value === program;
  return Object.entries(env).flatMap(([name, value]) =>
    value && !isPublic(value) ? { name, value } : []
  );
}

/** Returns a function that hides the secrets, or `undefined` if there are none. */
export function createHider(variables: Variables): Hide | undefined {
  const secrets = findSecrets(variables);
  if (secrets.length === 0) return undefined;
  const parts = new Set(
    secrets.flatMap(({ value }) => listSpellings(value)).flatMap(listParts),
  );
  return (text) => withoutParts(secrets.reduce(hideAssignment, text), parts);
}

/** Hides the value in `NAME=value`, even if a command has quoted that for a shell. */
function hideAssignment(text: string, { name, value }: Secret): string {
  const visible = `${name}=${value}`;
  const hidden = `${name}=${HIDDEN}`;
  // The flag may be part of the quoted word, and a stored run may come from
  // another system.
  for (const flag of ["--env=", ""]) {
    for (const quote of [quotedForSh, quotedForWindows]) {
      text = text.replaceAll(quote(flag + visible), quote(flag + hidden));
    }
  }
  return text.replaceAll(visible, hidden);
}

/** Returns all substrings of `PART_LENGTH` characters, or a shorter value itself. */
function listParts(value: string): string[] {
  const length = Math.max(1, value.length - PART_LENGTH + 1);
  return Array.from({ length }, (_, i) => value.slice(i, i + PART_LENGTH));
}

/**
 * Hides each occurrence of a part in a text. Overlapping parts are replaced
 * together, by one placeholder.
 */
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
