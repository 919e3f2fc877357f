/**
 * Controls the code that pauses Python's threads, so that a search can provoke
 * races. That code is in `embedded/_gyre_pauses/`. Gyre passes it a plan in a
 * file, so that a node starts in the same way for all seeds, and reads its reports from stderr.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import type { PauseCoverage, PauseGap, Variables } from "../runtime.ts";
import type { Place } from "../shared/place.ts";
import { installModules } from "./probe.ts";

/** Matches the embedded files that the pauses need. */
const FILES = /sitecustomize|_gyre_(files|isolation|pauses)/;
const VARIABLE = "GYRE_PAUSES";
/** A report is a line of stderr with this text, and then JSON. */
const MARKER = "gyre-pauses ";

/** The pauses of one process. */
export interface PausePlan {
  seed: number;
  /** The share of the source lines at which threads pause. */
  share: number;
  /**
   * The longest pause. A pause takes at least half of this time, and in an
   * experiment the whole time.
   */
  maxMs: number;
  /**
   * If set, a line pauses only in its first few visits after no thread has come to
   * it for this long. `share` then applies to those visits, and not to lines.
   */
  restMs?: number;
  /**
   * An experiment tests one explanation of a failure. Its `place` replaces the
   * lines that the seed would choose, and it turns on all kinds of reports.
   */
  experiment?: {
    /**
     * "hold" pauses only the thread at the line. "stall" makes the other
     * threads wait, too. `null` pauses nothing.
     */
    action: "hold" | "stall" | null;
    /** The only line with pauses, or `null` for all lines. */
    place: [file: string, line: number] | null;
  } | undefined;
}

/** A report from the code in the node. */
export type PauseReport =
  /** The program has started its first thread. */
  | { switches: Exclude<PauseCoverage, "none"> }
  /** The node has left out pauses, because they weren't safe. */
  | { gap: PauseGap }
  /**
   * A thread has come to a line for the first time. `isChosen` says whether the
   * seed has chosen that line for pauses.
   */
  | { place: Place & { file: string; line: number }; isChosen: boolean }
  /** A thread pauses for this long, in an experiment or after a rest. */
  | { waitMs: number };

/** Writes the code into a folder. Returns a function that makes Python load it, and follow a plan. */
export function installPauses(
  folder: string,
): (env: Variables, plan: PausePlan) => Variables {
  const load = installModules(folder, FILES);
  return (env, plan) => {
    // The nodes of a run have the same plan, except for an experiment's action.
    const path = join(
      folder,
      `pauses-${plan.experiment?.action ?? "none"}.json`,
    );
    if (!existsSync(path)) writeFileSync(path, JSON.stringify(plan));
    return { ...load(env), [VARIABLE]: path };
  };
}

/**
 * Parses a line of stderr. Returns `undefined` for the program's own log lines.
 * A report may start in the middle of a line that another thread has begun.
 */
export function readReport(line: string): PauseReport | undefined {
  const at = line.indexOf(MARKER);
  if (at === -1) return undefined;
  return orElse(() => JSON.parse(line.slice(at + MARKER.length)), undefined);
}
