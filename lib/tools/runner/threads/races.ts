/** Reads the reports of race detectors in a node's log. */
import type { Frame, HeldLock, RaceFormat } from "../../languages/runtime.ts";
import { all } from "../../languages/runtimes.ts";

/** One side of a data race. */
export interface Access {
  isWrite: boolean;
  /** The innermost frame of the user's code, if the report has one. */
  frame: Frame | undefined;
  /**
   * The library function that the user's code has called, if the access happens
   * inside that call.
   */
  inside?: string | undefined;
  /** The lock that the thread held during the access. */
  lock?: HeldLock | undefined;
}

/**
 * Two accesses to the same memory that nothing orders, the earlier one first.
 */
export interface Race {
  node: string;
  accesses: readonly [Access, Access];
  /** Advice on how to get files and lines, if the report has none. */
  forLines?: string | undefined;
  /** The seed whose run had the race, if that is not the run that is shown. */
  seed?: number;
}

/** Returns a key that the races between the same two lines share. */
export function raceKey({ accesses }: Pick<Race, "accesses">): string {
  return accesses.map(placeKey).sort().join();
}

function placeKey({ frame }: Access): string {
  if (frame?.line) return `${frame.file}:${frame.line}`;
  return frame?.name ?? "";
}

/**
 * Leaves out echoes: races with a write inside a library, whose other line also
 * races with the user's own code. For example, a line that reads a list without
 * a lock also races with the function that has filled the list, such as
 * `json.Unmarshal`.
 *
 * @param others Further races that may make one of `races` an echo.
 */
export function withoutEchoes<T extends Pick<Race, "accesses">>(
  races: readonly T[],
  others: readonly Pick<Race, "accesses">[] = [],
): T[] {
  const isDirect = ({ accesses }: Pick<Race, "accesses">) =>
    accesses.every(({ inside }) => inside === undefined);
  const directRaces = [...races, ...others].filter(isDirect);
  const directPlaces = new Set(
    directRaces.flatMap(({ accesses }) => accesses.map(placeKey)),
  );
  const isEcho = (write: Access, other: Access) =>
    write.isWrite && write.inside !== undefined &&
    directPlaces.has(placeKey(other));
  return races.filter(({ accesses: [earlier, later] }) =>
    !isEcho(earlier, later) && !isEcho(later, earlier)
  );
}

/** The line before and after a report. */
export const REPORT_BORDER = "==================";
const FORMATS = all("races");
/**
 * Matches the heading of an access, such as "Previous write at 0x1" or "Read of
 * size 8".
 */
const ACCESS = /^\s*(?:previous )?(?:atomic )?(read|write) (?:at|of size) /i;
/** Matches the headings of the sections after the two accesses. */
const LATER_SECTION =
  /^\s*(Goroutine \d|Location is|Thread T\d|Mutex M\d|As if sync)/;
/** A report with this many lines is assumed to have lost its closing border. */
const MAX_LINES = 2000;

/** A race as a log describes it, which doesn't name the node. */
type ReportedRace = Omit<Race, "node">;

/** Follows the log of one process. */
export class RaceReader {
  readonly #onRace: (race: ReportedRace) => void;
  /** The report that is being printed. */
  #report: { format: RaceFormat; lines: string[] } | undefined;

  constructor(onRace: (race: ReportedRace) => void) {
    this.#onRace = onRace;
  }

  /** Reads a line of the log. Returns whether the line is part of a report. */
  read(line: string): boolean {
    const started = FORMATS.find(({ heading }) => line.startsWith(heading));
    if (started) this.#report = { format: started, lines: [] };
    // The opening border comes before the heading.
    if (this.#report === undefined) return line === REPORT_BORDER;
    const { format, lines } = this.#report;
    if (line !== REPORT_BORDER) {
      lines.push(line);
      if (lines.length < MAX_LINES) return true;
    }
    this.#report = undefined;
    const race = parseReport(lines, format);
    if (race !== undefined) this.#onRace(race);
    return true;
  }
}

function parseReport(
  report: readonly string[],
  format: RaceFormat,
): ReportedRace | undefined {
  // A report starts with the access that revealed the race.
  const [later, earlier] = report.flatMap((line, i) => {
    const verb = ACCESS.exec(line)?.[1];
    return verb ? [parseAccess(verb, report.slice(i + 1), format)] : [];
  });
  if (!later || !earlier) return undefined;
  const accesses = [earlier, later] as const;
  const hasLines = accesses.some(({ frame }) => frame?.line);
  return hasLines ? { accesses } : { accesses, forLines: format.forLines };
}

/**
 * Reads one of the two accesses in a race report.
 *
 * @param rest The lines of the report after the heading of the access.
 */
function parseAccess(
  verb: string,
  rest: readonly string[],
  { framesOf, libraryCall, lockAround }: RaceFormat,
): Access | undefined {
  const end = rest.findIndex((line) =>
    ACCESS.test(line) || LATER_SECTION.test(line)
  );
  const lines = end === -1 ? rest : rest.slice(0, end);
  const frames = framesOf(lines);
  if (!frames) return undefined;
  return {
    isWrite: verb.toLowerCase() === "write",
    frame: frames.find(({ isOwn }) => isOwn),
    inside: libraryCall?.(lines),
    lock: lockAround?.(frames),
  };
}
