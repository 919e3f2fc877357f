/**
 * Warnings about a program's use of the library, such as arguments in the wrong
 * order. They are not errors, because programs with such mistakes may run.
 */
import { isObject } from "./is_object.ts";

/** The start of each warning. `gyre test` recognizes it in a node's stderr. */
export const MISTAKE_PREFIX = "mistake: ";

/** The maximum number of warnings, because their keys may come from input. */
const MAX_WARNINGS = 100;

/** Warns once of each mistake. */
export class Mistakes {
  readonly #warned: Set<string> = new Set();
  readonly #write: (text: string) => void;

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  /** Whether a mistake with this key would get a warning. */
  isNew(key: string): boolean {
    return this.#warned.size < MAX_WARNINGS && !this.#warned.has(key);
  }

  /** @param key Identifies the mistake. Unlike the text, it has no values that vary. */
  warn(key: string, text: string): void {
    if (!this.isNew(key)) return;
    this.#warned.add(key);
    this.#write(text);
  }
}

/** Prints the mistakes for which no node has a log, once for the whole process. */
export const CONSOLE_MISTAKES: Mistakes = new Mistakes((text) =>
  console.warn(`warn: ${MISTAKE_PREFIX}${text}`)
);

/** Functions such as `retry` have no other access to a node's log. */
const byNode = new WeakMap<object, Mistakes>();

/** Registers the object that logs a node's warnings. */
export function setMistakes(node: object, mistakes: Mistakes): void {
  byNode.set(node, mistakes);
}

/** Returns the warnings of a node, or those of the console for any other value. */
export function mistakesOf(node: unknown): Mistakes {
  if (!isObject(node)) return CONSOLE_MISTAKES;
  return byNode.get(node) ?? CONSOLE_MISTAKES;
}
