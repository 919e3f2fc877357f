/**
 * Formats the stacks of a node's running and blocked threads for the terminal.
 */
import { alignColumns, indentedTable } from "../../util/columns.ts";
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import type { Wait } from "../../languages/runtime.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import { fileAndLine, shortName } from "./place_words.ts";

/** The maximum number of distinct stacks or blocking calls to show. */
const MAX_PLACES = 8;
/** The largest number of frames of a stack that are shown. */
const MAX_FRAMES = 4;
const NUMBER_WORDS = "One Two Three Four Five Six Seven Eight Nine".split(" ");

/**
 * Shows where a node's threads run or are blocked, or else points to its log.
 *
 * @param looping The node that was seen to keep running. In any other node, a
 * running thread is no evidence.
 */
export function stuckNodeLines(stacks: Stacks, looping?: string): string[] {
  const loop = stacks.node === looping ? loopLines(stacks) : [];
  const waits = stacks.waits.length > 0
    ? waitLines(stacks)
    : [pointToLog(stacks)];
  return [...loop, ...waits];
}

/** Shows the threads that may be in a node's endless loop. */
export function loopLines(stacks: Stacks): string[] {
  const { node, running } = stacks;
  return running
    ? stackLines({ ...stacks, threads: running }, `${node} was still running:`)
    : stackLines(stacks);
}

function pointToLog({ node, unit }: Stacks): string {
  return `The log of ${node} ends with the stacks of its ${unit}s.`;
}

/** Shows the user's code in each different stack of a node. */
export function stackLines(
  { node, unit, threads }: Stacks,
  heading = `The ${unit}s of ${node} were:`,
): string[] {
  const tables = threads.map(frameRows);
  const distinct = new Map(tables.map((table) => [table.join(), table]));
  const rows = [...distinct.values()].slice(0, MAX_PLACES).flat();
  if (rows.length === 0) return [];
  return [heading, ...indentedTable(rows)];
}

function frameRows(frames: Stacks["threads"][number]): string[][] {
  return frames.slice(0, MAX_FRAMES).map((frame, i) => [
    i === 0 ? "at" : "  from",
    fileAndLine(frame),
    shortName(frame),
  ]);
}

function waitCells({ frame, call }: Wait): string[] {
  return [fileAndLine(frame), shortName(frame), call];
}

/** Describes the places at which a node's threads are blocked. */
export function waitLines(stacks: Stacks, indent = "  "): string[] {
  const { unit, waits } = stacks;
  const sorted = waits.toSorted(byPlace);
  const places = [
    ...groupBy(sorted, (wait) => waitCells(wait).join()).values(),
  ];
  const rows = places.slice(0, MAX_PLACES).map((group) => {
    const count = group.length > 1 ? `(${group.length} ${unit}s)` : "";
    return [...waitCells(group[0]), count];
  });
  const lines = [describeWaits(stacks), ...alignColumns(rows, { indent })];
  const omitted = places.length - rows.length;
  if (omitted > 0) {
    lines.push(`${indent}and at ${plural(omitted, "other place")}`);
  }
  return lines;
}

function byPlace(a: Wait, b: Wait): number {
  return (a.frame.file ?? "").localeCompare(b.frame.file ?? "") ||
    (a.frame.line ?? 0) - (b.frame.line ?? 0) || a.call.localeCompare(b.call);
}

/** Returns a heading such as "Two goroutines of n1 wait for locks:". */
function describeWaits({ node, unit, waits, isPartial }: Stacks): string {
  const { length } = waits;
  const exactCount = NUMBER_WORDS[length - 1] ?? String(length);
  const count = isPartial ? `At least ${length}` : exactCount;
  const areLocks = waits.every(({ isLock }) => isLock);
  if (length === 1) {
    const state = areLocks ? "waits for a lock" : "is blocked";
    return `${count} ${unit} of ${node} ${state}:`;
  }
  const state = areLocks ? "wait for locks" : "are blocked";
  return `${count} ${unit}s of ${node} ${state}:`;
}
