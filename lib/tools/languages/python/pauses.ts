/** The exchange with the code that pauses Python's threads, in `embedded/_gyre_pauses/`. */
import { orElse } from "../../../util/or_else.ts";
import type { PauseCoverage, Variables } from "../runtime.ts";
import type { Place } from "../shared/place.ts";
import { installModules } from "./probe.ts";

const FILES = /sitecustomize|_gyre_(files|pauses)/;
const VARIABLE = "GYRE_PAUSES";
/** A report is a line of stderr with this text, and then JSON. */
const MARKER = "gyre-pauses ";

/** The pauses of one process. */
export interface PausePlan {
  seed: number;
  /** The share of the source lines at which threads pause. */
  share: number;
  /** A pause takes at least half of this time, and in an experiment all of it. */
  maxMs: number;
  /** It replaces the lines that the seed has chosen, and asks for all kinds of reports. */
  experiment?: {
    /** During a stall, the other threads wait, too. */
    action: "hold" | "stall" | null;
    /** The only line with pauses. By default, all have some. */
    place: [file: string, line: number] | null;
  } | undefined;
}

export type PauseReport =
  /** The program has started its first thread. */
  | { switches: Exclude<PauseCoverage, "none"> }
  /** A thread has come to a line for the first time. The seed may have chosen that line. */
  | { place: Place & { file: string; line: number }; isChosen: boolean }
  | { waitMs: number };

/** Writes the code into a folder. Returns a function that makes Python load it, and follow a plan. */
export function installPauses(
  folder: string,
): (env: Variables, plan: PausePlan) => Variables {
  const load = installModules(folder, FILES);
  return (env, plan) => ({ ...load(env), [VARIABLE]: JSON.stringify(plan) });
}

/** Returns `undefined` for a line of the program's own log. Another thread may have begun the line. */
export function readReport(line: string): PauseReport | undefined {
  const at = line.indexOf(MARKER);
  if (at === -1) return undefined;
  return orElse(() => JSON.parse(line.slice(at + MARKER.length)), undefined);
}
