/**
 * Warns about "mistakes": misuses of the library, such as arguments in the wrong
 * order. Mistakes don't throw, because the program may still work.
 */
import { isObject } from "./is_object.ts";

/** The start of each warning. `gyre test` recognizes it in a node's stderr. */
export const MISTAKE_PREFIX = "mistake: ";

/** Bounds memory use and log output, because keys may be derived from input. */
const MAX_WARNINGS = 100;

/** Logs one warning per distinct mistake, up to {@linkcode MAX_WARNINGS}. */
export class MistakeLogger {
  readonly #reportedKeys: Set<string> = new Set();
  readonly #write: (text: string) => void;

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  /** Whether a mistake with this key would get a warning. */
  wouldWarn(key: string): boolean {
    return this.#reportedKeys.size < MAX_WARNINGS &&
      !this.#reportedKeys.has(key);
  }

  /**
   * Logs a warning, unless its key was already reported or the limit is reached.
   *
   * @param key The deduplication key. Unlike `text`, it must be the same for every
   * occurrence of the mistake.
   */
  warn(key: string, text: string): void {
    if (!this.wouldWarn(key)) return;
    this.#reportedKeys.add(key);
    this.#write(text);
  }
}

/** The process-wide fallback logger, for mistakes that aren't tied to a node. */
export const CONSOLE_MISTAKE_LOGGER: MistakeLogger = new MistakeLogger((text) =>
  console.warn(`warn: ${MISTAKE_PREFIX}${text}`)
);

/** Gives standalone functions such as `retry` access to a node's private logger. */
const loggersByNode = new WeakMap<object, MistakeLogger>();

/** Registers the logger for a node's mistakes. */
export function setMistakeLogger(node: object, mistakes: MistakeLogger): void {
  loggersByNode.set(node, mistakes);
}

/** Returns the logger registered for `node`, or the console logger if there is none. */
export function mistakeLoggerOf(node: unknown): MistakeLogger {
  if (!isObject(node)) return CONSOLE_MISTAKE_LOGGER;
  return loggersByNode.get(node) ?? CONSOLE_MISTAKE_LOGGER;
}
