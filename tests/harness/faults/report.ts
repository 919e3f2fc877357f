/** Describes the faults that no test has caught. */
import { plural } from "../../../lib/util/plural.ts";
import { type Fault, plant } from "./fault.ts";
import type { Verdict } from "./trial.ts";

/** A longer side of a diff is cut to this many lines. */
const MAX_DIFF_LINES = 4;

export interface Judged {
  fault: Fault;
  verdict: Verdict;
  /** The source of the fault's file. */
  source: string;
  /** The reason why no test can catch it, if it is listed as equivalent. */
  reason: string | undefined;
}

export function isCaught({ verdict }: Judged): boolean {
  return verdict.kind === "caught" || verdict.kind === "timed out";
}

export function isUndecided({ verdict }: Judged): boolean {
  return verdict.kind === "undecided";
}

function hasEscaped({ verdict }: Judged): boolean {
  return verdict.kind === "survived" || verdict.kind === "not reached";
}

/** Whether a fault has escaped the tests, although it is not listed as equivalent. */
export function isSurvivor(judged: Judged): boolean {
  return hasEscaped(judged) && judged.reason === undefined;
}

export function describeVerdict(fault: Fault, verdict: Verdict): string {
  const line = `${verdict.kind}: ${fault.file}:${fault.line} ${fault.name}`;
  if (!("by" in verdict)) return line;
  return `${line}\n    in ${verdict.by.file}: ${verdict.by.name}`;
}

/** Returns the lists of the faults that were not caught. */
export function describeSurvivors(all: readonly Judged[]): string[] {
  const survivors = all.filter(isSurvivor);
  const isReached = ({ verdict }: Judged) => verdict.kind === "survived";
  const lists: [title: string, items: Judged[]][] = [
    ["Survived the tests that reach them", survivors.filter(isReached)],
    [
      "Reached by no test",
      survivors.filter((survivor) => !isReached(survivor)),
    ],
    [
      "Listed as equivalent, and not counted",
      all.filter((judged) => hasEscaped(judged) && !isSurvivor(judged)),
    ],
    ["Undecided, and not counted", all.filter(isUndecided)],
  ];
  return lists.filter(([, items]) => items.length > 0).map(([title, items]) =>
    [`== ${title}: ${items.length}`, ...items.map(describeFault)].join("\n\n")
  );
}

/** Returns a line such as "lib/core: 36 of 40 faults caught (90 %); 3 survived, 1 not reached". */
export function describeShare(path: string, all: readonly Judged[]): string {
  const caught = all.filter(isCaught).length;
  const survivors = all.filter(isSurvivor);
  const total = caught + survivors.length;
  const parts = [
    total === 0 ? "no faults to count" : describeCaught(caught, total),
  ];
  if (survivors.length > 0) {
    const unreached = survivors
      .filter(({ verdict }) => verdict.kind === "not reached").length;
    parts.push(
      `${survivors.length - unreached} survived, ${unreached} not reached`,
    );
  }
  const undecided = all.filter(isUndecided).length;
  if (undecided > 0) parts.push(`${undecided} undecided`);
  return `${path}: ${parts.join("; ")}`;
}

function describeCaught(caught: number, total: number): string {
  // Rounding up could make 100 % of a share with a survivor.
  const percent = Math.floor(100 * caught / total);
  return `${caught} of ${plural(total, "fault")} caught (${percent} %)`;
}

function describeFault({ fault, verdict, source, reason }: Judged): string {
  const place = `${fault.file}:${fault.line}`;
  const heading = verdict.kind === "survived"
    ? `${place} (${plural(verdict.tests, "test")})`
    : place;
  const lines = [heading, ...diff(fault, source)];
  if (verdict.kind === "undecided") {
    const { file, name } = verdict.by;
    lines.push(`This test fails without the fault, too: ${file}: ${name}`);
  } else if (reason) lines.push(reason);
  return lines.join("\n");
}

function diff(fault: Fault, source: string): string[] {
  const { start, end, replacement } = fault;
  return [
    ...diffSide("-", source, start, end),
    ...diffSide("+", plant(fault, source), start, start + replacement.length),
  ];
}

/** Returns the whole lines around a range of a text, each with a sign. */
function diffSide(
  sign: string,
  text: string,
  start: number,
  end: number,
): string[] {
  const lineStart = text.lastIndexOf("\n", start) + 1;
  const lineEnd = `${text}\n`.indexOf("\n", end);
  const lines = text.slice(lineStart, lineEnd).split("\n");
  if (lines.length > MAX_DIFF_LINES) {
    const omitted = lines.splice(MAX_DIFF_LINES - 1);
    lines.push(`… and ${omitted.length} more lines`);
  }
  return lines.map((line) => `${sign} ${line}`);
}
