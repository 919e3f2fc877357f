/** Running and blocked threads in words. */
import { basename, isAbsolute, relative } from "node:path";
import { isInside } from "../../languages/shared/folders.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import type { Frame } from "../../languages/runtime.ts";
import type { Place } from "../../languages/shared/place.ts";
import { alignColumns, indentedTable } from "../../../util/columns.ts";
import { plural } from "../../../util/plural.ts";

/** The maximum number of distinct stacks or blocking calls to show. */
const MAX_PLACES = 8;
/** The largest number of frames of a stack that are shown. */
const MAX_FRAMES = 4;
const NUMBERS = "One Two Three Four Five Six Seven Eight Nine".split(" ");

/**
 * Shows where a node's threads run or are blocked, or else points to its log.
 *
 * @param looping The node that was seen to keep running. In any other, a running thread is no evidence.
 */
export function stacksLines(stacks: Stacks, looping?: string): string[] {
  return [
    ...stacks.node === looping ? loopLines(stacks) : [],
    ...stacks.waits.length > 0 ? waitLines(stacks) : [pointerTo(stacks)],
  ];
}

/** Shows the threads that may be in a node's endless loop. */
export function loopLines(stacks: Stacks): string[] {
  const { node, running } = stacks;
  return running
    ? stackLines({ ...stacks, threads: running }, `${node} was still running:`)
    : stackLines(stacks);
}

function pointerTo({ node, unit }: Stacks): string {
  return `The log of ${node} ends with the stacks of its ${unit}s.`;
}

/** Shows the user's code in each different stack of a node. */
export function stackLines(
  { node, unit, threads }: Stacks,
  heading = `The ${unit}s of ${node} were:`,
): string[] {
  const stacks = new Map(threads.map((frames) => {
    const rows = frames.slice(0, MAX_FRAMES).map((frame, i) => [
      i === 0 ? "at" : "  from",
      fileAndLine(frame),
      shortName(frame),
    ]);
    return [rows.join(), rows];
  }));
  const rows = [...stacks.values()].slice(0, MAX_PLACES).flat();
  if (rows.length === 0) return [];
  return [heading, ...indentedTable(rows)];
}

/** Describes the places at which a node's threads are blocked. */
export function waitLines(
  { node, unit, waits, isPartial }: Stacks,
  indent = "  ",
): string[] {
  const rows = new Map<string, { cells: string[]; count: number }>();
  const sorted = waits.toSorted((a, b) =>
    (a.frame.file ?? "").localeCompare(b.frame.file ?? "") ||
    (a.frame.line ?? 0) - (b.frame.line ?? 0) || a.call.localeCompare(b.call)
  );
  for (const { frame, call } of sorted) {
    const cells = [fileAndLine(frame), shortName(frame), call];
    const count = (rows.get(cells.join())?.count ?? 0) + 1;
    rows.set(cells.join(), { cells, count });
  }
  const { length } = waits;
  const [one, many] = waits.every(({ isLock }) => isLock)
    ? ["waits for a lock", "wait for locks"]
    : ["is blocked", "are blocked"];
  const table = [...rows.values()].slice(0, MAX_PLACES)
    .map((
      { cells, count },
    ) => [...cells, count > 1 ? `(${count} ${unit}s)` : ""]);
  const rest = rows.size - MAX_PLACES;
  return [
    `${isPartial ? `At least ${length}` : NUMBERS[length - 1] ?? length} ${
      length === 1 ? `${unit} of ${node} ${one}` : `${unit}s of ${node} ${many}`
    }:`,
    ...alignColumns(table, { indent }),
    ...rest > 0 ? [`${indent}and at ${plural(rest, "other place")}`] : [],
  ];
}

/** Returns the name of a place's function. In Rust, that has no modules, traits, closures or type arguments. */
export function shortName({ name = "", file = "" }: Place): string {
  if (!file.endsWith(".rs")) return name;
  // "<Type as Trait>" becomes "Type<Trait>", and "<Type>" loses its brackets.
  let plain = name.replace(/::\{+[^{}]*\}+/g, "").replace(/^<(.*?) as /, "$1<");
  if (plain.startsWith("<")) plain = plain.slice(1).replace(/>(?=::\w)/, "");
  for (let before = ""; before !== plain;) {
    before = plain;
    plain = plain.replace(/(::)?<[^<>]*>/g, "");
  }
  const parts = plain.split("::");
  return parts.slice(/^[A-Z]/.test(parts.at(-2) ?? "") ? -2 : -1).join("::");
}

/** A file below the working directory gets its path, so that editors can open it. */
export function fileAndLine(
  { file, line }: Pick<Frame, "file" | "line">,
): string {
  if (!file || !line) return "?";
  const isLocal = isAbsolute(file) && isInside(".", file);
  return `${isLocal ? relative(".", file) : basename(file)}:${line}`;
}
