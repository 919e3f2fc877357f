/**
 * Finds the warnings about a wrong use of Gyre's library in the nodes' logs.
 */
import { MISTAKE_PREFIX } from "../../util/mistakes.ts";

/** The number of different warnings that a verdict shows. */
const MAX_KEPT = 3;

/**
 * Matches a warning about a mistake on stderr, after the logger's name and
 * level.
 */
const WARNING = RegExp(`\\bwarn: (${MISTAKE_PREFIX}.+)`);

export interface LoggedMistake {
  node: string;
  text: string;
}

/** Whether a log line of a process or a simulation warns of a mistake. */
export function isMistake(line: string): boolean {
  return line.startsWith(MISTAKE_PREFIX) || WARNING.test(line);
}

/** Keeps the first few different warnings of a run. */
export class LoggedMistakes {
  readonly #byKind = new Map<string, LoggedMistake>();

  /** The first distinct warnings, in the order in which they appeared. */
  get first(): LoggedMistake[] {
    return [...this.#byKind.values()];
  }

  /** Adds a line of a node's stderr, if it is a warning about a mistake. */
  add(node: string, line: string): void {
    const warning = WARNING.exec(line)?.[1];
    if (warning !== undefined) this.addWarning(node, warning);
  }

  /**
   * Adds a warning that starts with {@linkcode MISTAKE_PREFIX}, and keeps its
   * first line.
   */
  addWarning(node: string, warning: string): void {
    if (this.#byKind.size === MAX_KEPT) return;
    const [text = ""] = warning.slice(MISTAKE_PREFIX.length).split("\n", 1);
    // Each node warns of the same mistake, but possibly with other numbers.
    const kind = text.replace(/\d+/g, "0");
    if (!this.#byKind.has(kind)) this.#byKind.set(kind, { node, text });
  }
}
