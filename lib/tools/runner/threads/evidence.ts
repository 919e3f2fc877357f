/** Collects the data races and the stacks that the nodes' runtimes print. */
import type { Runtime } from "../../languages/runtime.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import { type Race, raceKey, RaceReader, withoutEchoes } from "./races.ts";
import { parseStacks, type Stacks } from "./stacks.ts";

/** The largest number of lines of a node's stacks that are read. */
const MAX_DUMP_LINES = 200_000;

/** The evidence on the threads of a test's nodes. */
export class ThreadEvidence {
  /** The node that seems to be in an endless loop. The test sets it. */
  looping: string | undefined;
  /** The first race between each pair of places. */
  readonly #races = new Map<string, Race>();
  /** The log lines in which each node has printed its stacks. */
  readonly #dumps = new Map<string, string[]>();

  get races(): Race[] {
    return withoutEchoes([...this.#races.values()]);
  }

  get stacks(): Stacks[] {
    return [...this.#dumps]
      .flatMap(([node, lines]) => parseStacks(node, lines) ?? []);
  }

  /**
   * Follows the log of a new process.
   *
   * @param isUnderTest Whether the test still runs. A program that is being
   * ended may race with its own clean-up.
   * @returns A function that reads a line, and returns whether the line belongs
   * to a race report or to stacks.
   */
  follow(node: string, isUnderTest: () => boolean): (line: string) => boolean {
    const reader = new RaceReader((race) => {
      const key = raceKey(race);
      if (!isUnderTest() || this.#races.has(key)) return;
      this.#races.set(key, { node, ...race });
    });
    return (line) => {
      if (findDeadlockReporter(line) && isUnderTest()) this.expectStacks(node);
      const dump = this.#dumps.get(node);
      if (dump === undefined) return reader.read(line);
      appendToDump(node, dump, line);
      return true;
    };
  }

  /** Treats the rest of a node's log as a dump of its stacks. */
  expectStacks(node: string): void {
    if (!this.#dumps.has(node)) this.#dumps.set(node, []);
  }

  /**
   * Returns the runtime that has ended a node because none of its threads could
   * run, if any.
   */
  deadlockOf(node: string): Runtime | undefined {
    const firstLine = this.#dumps.get(node)?.[0];
    return firstLine === undefined
      ? undefined
      : findDeadlockReporter(firstLine);
  }
}

/**
 * Adds a log line to a node's dump, if it has room. An endless loop may log many
 * lines before the first stack, so a dump that fills up without one is emptied.
 */
function appendToDump(node: string, dump: string[], line: string): void {
  const isAboutToFill = dump.length === MAX_DUMP_LINES - 1;
  if (isAboutToFill && !parseStacks(node, dump)) dump.length = 0;
  if (dump.length < MAX_DUMP_LINES) dump.push(line);
}

/** Returns the runtime that announces a deadlock with this log line, if any. */
function findDeadlockReporter(line: string): Runtime | undefined {
  return RUNTIMES.find(({ stacks }) => stacks?.deadlock === line);
}
