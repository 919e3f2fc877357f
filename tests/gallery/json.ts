/** Lays out the output of `--json` for a transcript. */
import { parseLines } from "./stored_run.ts";

/** The fields of `diagnosis` that the manual describes. The others may change. */
const RELEASED = [
  "grade",
  "headline",
  "problems",
  "cause",
  "fix",
  "notes",
  "counts",
  "operations",
  "marks",
];
const WIDTH = 100;

/**
 * Returns the released fields of each line, sorted by name.
 *
 * @param masked Removes the varying parts of a string.
 */
export function readableJson(
  stdout: string,
  masked: (text: string) => string,
): string {
  function released(key: string, value: unknown): unknown {
    if (key === "durationMs") return "$N";
    if (typeof value === "string") return masked(value);
    if (!isObject(value) || Array.isArray(value)) return value;
    const names = Object.keys(value).sort()
      .filter((name) => key !== "diagnosis" || RELEASED.includes(name));
    return Object.fromEntries(names.map((name) => [name, value[name]]));
  }

  return parseLines(stdout)
    .map((value) => JSON.parse(JSON.stringify(value, released)))
    .map((value) => `${laidOut(value, "")}\n`).join("");
}

/** Keeps a value on one line if it is short. */
function laidOut(value: unknown, indent: string): string {
  const line = JSON.stringify(value);
  if (!isObject(value) || indent.length + line.length <= WIDTH) return line;
  const inner = `${indent}  `;
  const isList = Array.isArray(value);
  const rows = Object.entries(value).map(([name, item]) =>
    inner + (isList ? "" : `"${name}": `) + laidOut(item, inner)
  );
  return `${line[0]}\n${rows.join(",\n")}\n${indent}${line.at(-1)}`;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
