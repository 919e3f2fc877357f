/** Records the events and violations of a simulation. */
import type { Facts } from "../../checkers/facts.ts";
import type { Violation } from "../result.ts";
import { Trace } from "../../trace/trace.ts";
import type { VirtualScheduler } from "./virtual_scheduler.ts";

/** Records events in the trace, with their times, and collects violations. */
export class Recorder {
  /** The violations, in order. */
  readonly violations: Violation[] = [];
  /** Whether the simulation has ended. Later events are ignored. */
  isClosed = false;
  readonly #scheduler: VirtualScheduler;
  readonly #trace: Trace;
  /** The start of a line, and the time in it. Formatting the time for each line would be slow. */
  #start = "";
  #startUs = -1;

  /**
   * Creates an empty record.
   *
   * @param onTrace Called with each line of the trace.
   */
  constructor(scheduler: VirtualScheduler, onTrace?: (line: string) => void) {
    this.#scheduler = scheduler;
    this.#trace = new Trace(onTrace);
  }

  /** The number of events. */
  get events(): number {
    return this.#trace.lines;
  }

  /** The hash of the trace. Read it only at the end. */
  get hash(): string {
    return this.#trace.hash;
  }

  /**
   * Records an event.
   *
   * @param fields Its other fields: the inside of a JSON object.
   */
  event(name: string, fields: string): void {
    if (this.isClosed) return;
    this.#trace.add(`${this.#lineStart()}"${name}",${fields}}`);
  }

  /**
   * Records that a message was sent.
   *
   * @param line The message as JSON.
   */
  sent(number: number, line: string): void {
    if (this.isClosed) return;
    this.#trace.add(
      `${this.#lineStart()}"send","m":${number},${line.slice(1)}`,
    );
  }

  /**
   * Records a violation.
   *
   * @param check The name of the failed check.
   * @param text The problem.
   * @param node The node that caused it, if it was a single one.
   * @param facts The problem as data. The trace leaves it out.
   */
  violated(check: string, text: string, node?: string, facts?: Facts): void {
    const event = this.events;
    const fields = JSON.stringify({ check, text, node }).slice(1, -1);
    this.event("violation", fields);
    this.violations.push({
      ...(node === undefined ? {} : { node, nodes: [node] }),
      ...facts,
      check,
      text,
      event,
      atMs: this.#scheduler.nowMs,
    });
  }

  #lineStart(): string {
    const { us } = this.#scheduler;
    if (this.#startUs !== us) {
      this.#startUs = us;
      this.#start = `{"t":${us / 1000},"e":`;
    }
    return this.#start;
  }
}
