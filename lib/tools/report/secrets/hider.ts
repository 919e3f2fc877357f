/**
 * Hides the values of `--env` in texts that people may share. That includes the
 * variables of `gyre.json` and of a project's scripts, which Gyre passes on with
 * that flag.
 */
import { SERVICES } from "../../../core/node/services.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { JSON_STRING } from "../../../util/exact_json.ts";
import { HIDDEN, listSpellings } from "../../../util/secrets.ts";
import { quotedForSh, quotedForWindows } from "../../../util/shell.ts";
import type { NodeCommand } from "../../languages/runtime.ts";

/**
 * Any part of a secret with this many characters is hidden too, because a node
 * may print only a part.
 */
const PART_LENGTH = 12;
/** Matches a string or a number in JSON. */
const JSON_SCALAR = new RegExp(`${JSON_STRING.source}|-?\\d[\\d.eE+-]*`, "g");
/** Matches a number whose digits before the decimal point are not hidden. */
const KEPT_WHOLE_PART = /^-?\d+\./;

/** The ways to write a variable. A stored run may come from another system, so both shells count. */
const ASSIGNMENT_FORMS: readonly AssignmentForm[] = [
  (name, value) => quotedForSh(`--env=${name}=${value}`),
  (name, value) => quotedForWindows(`--env=${name}=${value}`),
  (name, value) => quotedForSh(`${name}=${value}`),
  (name, value) => quotedForWindows(`${name}=${value}`),
  (name, value) => `${name}=${value}`,
];

type AssignmentForm = (name: string, value: string) => string;
type Replacement = [visible: string, hidden: string];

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
export function createHider(...sets: readonly Variables[]): Hide | undefined {
  // One value may be the start of another, so the longer one must go first.
  const secrets = sets.flatMap(findSecrets)
    .sort((a, b) => b.value.length - a.value.length);
  if (secrets.length === 0) return undefined;
  const assignments = [...new Map(secrets.flatMap(listAssignments))];
  const parts = new Set(
    secrets.flatMap(({ value }) => listSpellings(value)).flatMap(listParts),
  );
  return (text) =>
    withoutParts(assignments.reduce(hideAssignment, text), parts);
}

/**
 * Hides the secrets in JSON. Each string and number is replaced on its own, so
 * that the result is still valid.
 */
export function hideInJson(json: string, hide: Hide): string {
  const canSkip = !json.includes("\\") && hide(json) === json;
  if (canSkip) return json;
  return json.replace(JSON_SCALAR, (token) => {
    const isString = token.startsWith('"');
    const text: string = isString ? JSON.parse(token) : token;
    const hidden = hide(text);
    // A long fraction, such as that of a time, may have a secret's digits by chance.
    const isChance = !isString && KEPT_WHOLE_PART.test(hidden);
    return hidden === text || isChance ? token : JSON.stringify(hidden);
  });
}

/** Returns the ways in which Gyre prints `NAME=value`, each with its replacement. */
function listAssignments({ name, value }: Secret): Replacement[] {
  return ASSIGNMENT_FORMS
    .map((form) => [form(name, value), form(name, HIDDEN)]);
}

function hideAssignment(text: string, [visible, hidden]: Replacement): string {
  return text.replaceAll(visible, (_, at: number) => {
    // `N=1` must not hide a part of `N=10`.
    const isLonger = /\w/.test(text.charAt(at + visible.length));
    return isLonger ? visible : hidden;
  });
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
