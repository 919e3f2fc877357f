/**
 * Looks for a forwarding loop, in which nodes pass the same message on without
 * end, while a run plays.
 */
import { describeCause } from "../../lib/testing/causes/rules/rules.ts";
import { LoopFinder } from "../../lib/testing/causes/detectors/simulated_loop.ts";
import { toExactContentKey } from "../../lib/testing/causes/messages/relevance.ts";
import { MessageTable } from "../../lib/testing/causes/messages/table.ts";
import type { Failure } from "../failure.ts";

/**
 * Searches a growing trace for a forwarding loop. Each line is read only once.
 */
export class LoopDetector {
  readonly #trace: readonly string[];
  readonly #table = new MessageTable();
  readonly #finder = new LoopFinder(this.#table, toExactContentKey);
  #linesRead = 0;
  #loop: Failure | undefined;

  /** @param trace The lines of the trace. More may be added. */
  constructor(trace: readonly string[]) {
    this.#trace = trace;
  }

  /** Returns the first loop in the first `lineCount` lines, as a failure. */
  findWithin(lineCount: number): Failure | undefined {
    for (const line of this.#trace.slice(this.#linesRead, lineCount)) {
      if (this.#loop) break;
      this.#linesRead++;
      this.#loop = this.#read(line);
    }
    // Reading stops at the loop. If the run has gone back, the loop is still to come.
    return this.#linesRead <= lineCount ? this.#loop : undefined;
  }

  #read(line: string): Failure | undefined {
    const sent = this.#table.add(line);
    if (!sent) return undefined;
    const loop = this.#finder.findLoopEndingIn(sent);
    if (!loop) return undefined;
    const cause = describeCause(loop);
    return {
      message:
        `${cause}. Pass it on only the first time, and remember it before you do`,
      atMs: loop.atMs,
    };
  }
}
