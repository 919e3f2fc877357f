/** Collects the output of `console` in the user's code. */
import { formatLogged } from "./own_values.ts";

/** The methods of `console` that the user's code can call. */
const LEVELS = ["debug", "log", "info", "warn", "error"] as const;
/** The level of a line. */
export type ConsoleLevel = typeof LEVELS[number];

/** The `console` of a node that takes no part in the run. */
export const SILENT_CONSOLE: Pick<Console, ConsoleLevel> = {
  debug() {},
  log() {},
  info() {},
  warn() {},
  error() {},
};

/** A line of output. */
export interface ConsoleLine {
  /** The id of the node; `undefined` until `init` has arrived. */
  node: string | undefined;
  /** The number of steps so far. */
  step: number;
  atMs: number;
  level: ConsoleLevel;
  text: string;
}

/** A point of a run. */
export interface Moment {
  step: number;
  atMs: number;
}

/** The maximum number of lines. Later ones are ignored. */
const MAX_LINES = 20_000;
/** The maximum length of a line. */
const MAX_LINE_LENGTH = 2000;

/**
 * The console output of all processes. A run that goes back repeats its steps,
 * and so prints their output again, but the output of each step is kept only
 * once.
 */
export class OwnConsole {
  /** Returns the current moment of the run; `undefined` while output is ignored. */
  now: () => Moment | undefined = () => undefined;
  #lines: ConsoleLine[] = [];
  /**
   * For each step in which a node wrote output before `init`, a function that
   * returns the node's id once it has one. A step starts at most one node.
   */
  readonly #starting: Map<number, () => string | undefined> = new Map();
  /** The last step whose output is complete. */
  #completeStep = -1;

  /**
   * Returns the `console` of a process.
   *
   * @param getNodeId Returns the id of the process's node, or `undefined`
   * before `init`.
   */
  createConsole(
    getNodeId: () => string | undefined,
  ): Pick<Console, ConsoleLevel> {
    const functions = LEVELS.map((level) => [
      level,
      (...values: unknown[]) => this.#write(getNodeId, level, values),
    ]);
    return Object.fromEntries(functions);
  }

  #write(
    getNodeId: () => string | undefined,
    level: ConsoleLevel,
    values: unknown[],
  ): void {
    const now = this.now();
    if (now === undefined) return;
    const node = getNodeId();
    if (node === undefined) this.#starting.set(now.step, getNodeId);
    if (now.step <= this.#completeStep) return;
    if (this.#lines.length > MAX_LINES) return;
    if (this.#lines.length === MAX_LINES) {
      const warning = `The first ${MAX_LINES} lines are shown, no later ones`;
      this.#lines.push({ node, ...now, level: "warn", text: warning });
      return;
    }
    const text = values.map((value) => formatLogged(value, MAX_LINE_LENGTH))
      .join(" ").slice(0, MAX_LINE_LENGTH);
    this.#lines.push({ node, ...now, level, text });
  }

  /**
   * Marks the output up to a step as complete, and fills in the ids of nodes
   * that wrote output before `init`.
   */
  markComplete(step: number): void {
    this.#completeStep = Math.max(this.#completeStep, step);
    for (const [startStep, getNodeId] of this.#starting) {
      const node = getNodeId();
      if (node === undefined) continue;
      this.#starting.delete(startStep);
      for (const line of this.#lines) {
        if (line.step === startStep) line.node = node;
      }
    }
  }

  /** Discards the output after a step, because the run has changed there. */
  forgetAfter(step: number): void {
    this.#lines = this.#lines.filter((line) => line.step <= step);
    this.#completeStep = Math.min(this.#completeStep, step);
  }

  /** Returns the output up to and including a step. */
  until(step: number): readonly ConsoleLine[] {
    return this.#lines.filter((line) => line.step <= step);
  }
}
