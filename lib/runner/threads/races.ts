/** Reads the reports of Go's race detector and of ThreadSanitizer in a node's log. */
import { type Frame, goFrames, MAELSTROM, sanitizerFrames } from "./frames.ts";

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
  /** The seed whose run had it, if that is not the run that is shown. */
  seed?: number;
}

/** Returns a key that the races between the same two places share. */
export function raceKey({ accesses }: Pick<Race, "accesses">): string {
  return accesses.map(({ frame }) => JSON.stringify(frame)).sort().join();
}

/** The line before and after a report. */
export const REPORT_BORDER = "==================";
const START = /^WARNING: (DATA RACE|ThreadSanitizer: data race)/;
const ACCESS = /^\s*(?:previous )?(?:atomic )?(read|write) (?:at|of size) /i;
/** The sections after the two accesses. */
const FURTHER =
  /^\s*(Goroutine \d|Location is|Thread T\d|Mutex M\d|As if sync)/;
/** A report that is longer has lost its end. */
const MAX_LINES = 2000;

/** Follows the log of one process. */
export class RaceReader {
  readonly #onRace: (accesses: Race["accesses"]) => void;
  /** The lines of the report that is being printed. */
  #report: string[] | undefined;

  constructor(onRace: (accesses: Race["accesses"]) => void) {
    this.#onRace = onRace;
  }

  /** Takes a line of the log. Returns whether it stands in a report. */
  read(line: string): boolean {
    if (START.test(line)) this.#report = [];
    const report = this.#report;
    if (report === undefined) return line === REPORT_BORDER;
    if (line !== REPORT_BORDER && report.push(line) < MAX_LINES) return true;
    this.#report = undefined;
    const accesses = accessesIn(report);
    if (accesses !== undefined) this.#onRace(accesses);
    return true;
  }
}

function accessesIn(report: readonly string[]): Race["accesses"] | undefined {
  const [later, earlier] = report.flatMap((line, i) => {
    const [, verb] = ACCESS.exec(line) ?? [];
    if (verb === undefined) return [];
    const rest = report.slice(i + 1);
    const end = rest.findIndex((one) => ACCESS.test(one) || FURTHER.test(one));
    const lines = end === -1 ? rest : rest.slice(0, end);
    const frames = [...goFrames(lines), ...sanitizerFrames(lines)];
    return { isWrite: /write/i.test(verb), frames };
  });
  if (!later || !earlier) return undefined;
  if (isOfLibrary(later.frames) || isOfLibrary(earlier.frames)) {
    return undefined;
  }
  const access = ({ isWrite, frames }: typeof later) => ({
    isWrite,
    frame: frames.find(({ isOwn }) => isOwn),
  });
  return [access(earlier), access(later)];
}

/**
 * Whether Maelstrom's Go library has made an access on its own. It stores the ids from
 * `init` without a lock, so any goroutine that is older races with that in `Send` or `ID`.
 */
function isOfLibrary(frames: readonly Frame[]): boolean {
  return frames.some(({ name }) => MAELSTROM.test(name)) &&
    !frames.some(({ isOwn }) => isOwn);
}
