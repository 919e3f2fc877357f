/**
 * The link between a watch and one of its rounds. Each round is a process of its
 * own, so a watch can end it at any time, and inherits no state from it.
 */
import { appendFileSync } from "node:fs";
import process from "node:process";
import {
  interruptAll,
  onInterrupt,
  outlastInterrupts,
} from "../../process/system/interrupt.ts";
import { textOf } from "../../runtimes/shared/folders.ts";

/** The variable that passes a {@linkcode Round} to its process, as JSON. */
export const ROUND_VARIABLE = "GYRE_WATCH_ROUND";

export interface Round {
  /** The file to which the round appends its events. */
  journal: string;
  /** The challenges that did not pass in their latest run. */
  failed: readonly string[];
}

/** `name` is a challenge, a workload, "table" or "samples". Samples are not stored, so they have no `path`. */
export type RoundEvent =
  | { kind: "program"; path: string }
  | { kind: "began"; path: string }
  | { kind: "ended"; name: string; path?: string; hasFailed?: boolean }
  | { kind: "not-started"; name: string };

/** Returns the round that this process runs, if any. It is cancelled when its input ends. */
export function joinRound(): Round | undefined {
  const text = process.env[ROUND_VARIABLE];
  if (text === undefined) return undefined;
  // Nodes must get the same variables as without a watch, or a seed may give another run.
  delete process.env[ROUND_VARIABLE];
  const cancel = () => {
    console.log = console.error = () => {};
    interruptAll();
  };
  onInterrupt(cancel);
  outlastInterrupts(); // the watch kills a round that takes too long
  process.stdin.on("end", cancel).resume();
  return JSON.parse(text);
}

/** Any thread may call this. */
export function record(round: Round | undefined, event: RoundEvent): void {
  if (round) appendFileSync(round.journal, `${JSON.stringify(event)}\n`);
}

/** The last line is left out if the round was killed while it wrote that. */
export function eventsIn(journal: string): RoundEvent[] {
  const lines = textOf(journal).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}
