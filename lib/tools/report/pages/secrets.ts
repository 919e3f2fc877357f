/**
 * Hides the values of variables, because people share reports. Those of `--env` count
 * too, as the commands that Gyre suggests pass on a script's variables in that way.
 */
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { SERVICES } from "../../../core/node/services.ts";
import type { NodeCommand } from "../../languages/runtime.ts";
import { quoted } from "../../../util/shell.ts";
import { HIDDEN, listSpellings } from "../../../util/secrets.ts";

/** A part of this length is hidden, too, because a node may shorten what it prints. */
const PART_LENGTH = 12;

/** Replaces the secret parts of a text. */
export type Hide = (text: string) => string;

interface Variables {
  env?: NodeCommand["env"];
  program?: string | undefined;
}

/** Returns the variables whose values a report hides. */
export function findSecrets(
  { env = {}, program }: Variables,
): { name: string; value: string }[] {
  // A report names these anyway.
  const isPublic = (value: string) =>
    Object.hasOwn(WORKLOADS, value) || SERVICES.has(value) || value === program;
  return Object.entries(env).flatMap(([name, value]) =>
    value && !isPublic(value) ? { name, value } : []
  );
}

/** Returns `undefined` if there is nothing to hide. */
export function hiderOf(variables: Variables): Hide | undefined {
  const secrets = findSecrets(variables);
  if (secrets.length === 0) return undefined;
  const parts = new Set(
    secrets.flatMap(({ value }) => listSpellings(value)).flatMap(partsOf),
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
