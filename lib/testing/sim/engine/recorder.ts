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
  /** The cached start of the lines at the time `#prefixUs`, because formatting a number is slow. */
  #prefix = "";
  #prefixUs = -1;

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

  get hasViolations(): boolean {
    return this.violations.length > 0;
  }

  /** Records an event that has at least one field. */
  event(name: string, fields: object): void {
    const withoutBraces = JSON.stringify(fields).slice(1, -1);
    this.rawEvent(name, withoutBraces);
  }

  /**
   * Records a frequent event, for which `JSON.stringify` would be too slow.
   *
   * @param fields The inside of a JSON object, such as `"m":7,"why":"loss"`.
   */
  rawEvent(name: string, fields: string): void {
    if (this.isClosed) return;
    this.#trace.add(`${this.#linePrefix()}"${name}",${fields}}`);
  }

  /**
   * Records that a message was sent.
   *
   * @param line The message as JSON.
   */
  sent(number: number, line: string): void {
    if (this.isClosed) return;
    const rest = line.slice(1); // the message's fields and its closing brace
    this.#trace.add(`${this.#linePrefix()}"send","m":${number},${rest}`);
  }

  /**
   * Records a violation, and returns it.
   *
   * @param check The name of the failed check.
   * @param text The problem.
   * @param node The node that caused it, if it was a single one.
   * @param facts The problem as data. The trace leaves it out.
   */
  violated(
    check: string,
    text: string,
    node?: string,
    facts?: Facts,
  ): Violation {
    const event = this.events;
    this.event("violation", { check, text, node });
    const culprit = node === undefined ? {} : { node, nodes: [node] };
    const atMs = this.#scheduler.nowMs;
    const violation = { ...culprit, ...facts, check, text, event, atMs };
    this.violations.push(violation);
    return violation;
  }

  #linePrefix(): string {
    const { us } = this.#scheduler;
    if (this.#prefixUs !== us) {
      this.#prefixUs = us;
      this.#prefix = `{"t":${us / 1000},"e":`;
    }
    return this.#prefix;
  }
}
