/** Reads the reports of race detectors in a node's log. */
import type { Frame, RaceFormat } from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";

/** One side of a data race. */
export interface Access {
  isWrite: boolean;
  /** The innermost frame of the user's code, if the report has one. */
  frame: Frame | undefined;
}

/** Two accesses to the same memory that nothing orders, the earlier one first. */
export interface Race {
  node: string;
  accesses: readonly [Access, Access];
  /** The way to get files and lines, if the report has none. */
  forLines?: string | undefined;
  /** The seed whose run had it, if that is not the run that is shown. */
  seed?: number;
}

/** Returns a key that the races between the same two places share. */
export function raceKey({ accesses }: Pick<Race, "accesses">): string {
  return accesses.map(({ frame }) => JSON.stringify(frame)).sort().join();
}

/** The line before and after a report. */
export const REPORT_BORDER = "==================";
const FORMATS = all("races");
const ACCESS = /^\s*(?:previous )?(?:atomic )?(read|write) (?:at|of size) /i;
/** The sections after the two accesses. */
const FURTHER =
  /^\s*(Goroutine \d|Location is|Thread T\d|Mutex M\d|As if sync)/;
/** A report that is longer has lost its end. */
const MAX_LINES = 2000;

type Report = Omit<Race, "node">;

/** Follows the log of one process. */
export class RaceReader {
  readonly #onRace: (race: Report) => void;
  /** The report that is being printed. */
  #report: { format: RaceFormat; lines: string[] } | undefined;

  constructor(onRace: (race: Report) => void) {
    this.#onRace = onRace;
  }

  /** Takes a line of the log. Returns whether it stands in a report. */
  read(line: string): boolean {
    const started = FORMATS.find(({ heading }) => line.startsWith(heading));
    if (started) this.#report = { format: started, lines: [] };
    if (this.#report === undefined) return line === REPORT_BORDER;
    const { format, lines } = this.#report;
    if (line !== REPORT_BORDER && lines.push(line) < MAX_LINES) return true;
    this.#report = undefined;
    const race = raceIn(lines, format);
    if (race !== undefined) this.#onRace(race);
    return true;
  }
}

function raceIn(
  report: readonly string[],
  { framesOf, forLines }: RaceFormat,
): Report | undefined {
  const [later, earlier] = report.flatMap((line, i) => {
    const [, verb] = ACCESS.exec(line) ?? [];
    if (verb === undefined) return [];
    const rest = report.slice(i + 1);
    const end = rest.findIndex((one) => ACCESS.test(one) || FURTHER.test(one));
    const frames = framesOf(end === -1 ? rest : rest.slice(0, end));
    const isWrite = /write/i.test(verb);
    return [frames && { isWrite, frame: frames.find(({ isOwn }) => isOwn) }];
  });
  if (!later || !earlier) return undefined;
  const hasLines = earlier.frame?.line || later.frame?.line;
  return { accesses: [earlier, later], ...!hasLines && { forLines } };
}
