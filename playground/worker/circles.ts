/** Looks for a circle of messages while a run plays. */
import { describeCause } from "../../lib/testing/explain/causes/rules.ts";
import { findCircleEndingIn } from "../../lib/testing/explain/detectors/simulated_circle.ts";
import { toExactContentKey } from "../../lib/testing/explain/messages/relevance.ts";
import { MessageTable } from "../../lib/testing/explain/messages/table.ts";
import type { Failure } from "../failure.ts";

/** Reads each line of a trace once. */
export class Circles {
  readonly #trace: readonly string[];
  readonly #table = new MessageTable();
  #read = 0;
  #found: Failure | undefined;

  /** @param trace The lines of the trace. More may be added. */
  constructor(trace: readonly string[]) {
    this.#trace = trace;
  }

  /** Returns the first circle in the first lines of the trace, as an error. */
  within(lines: number): Failure | undefined {
    while (!this.#found && this.#read < lines) {
      const sent = this.#table.add(this.#trace[this.#read++]!);
      const circle = sent &&
        findCircleEndingIn(sent, this.#table, toExactContentKey);
      this.#found = circle && {
        message: `${
          describeCause(circle)
        }. Pass it on only the first time, and remember it before you do`,
        atMs: circle.atMs,
      };
    }
    return this.#read <= lines ? this.#found : undefined;
  }
}
