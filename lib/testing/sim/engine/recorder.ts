/** Records the events and violations of a simulation. */
import { stringifyJson } from "../../../util/json.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { Violation } from "../result.ts";
import { Trace } from "../../trace/trace.ts";
import type { VirtualScheduler } from "./virtual_scheduler.ts";

/** The point in a run at which a violation occurred. */
export interface ViolationOrigin extends Pick<Violation, "event" | "atMs"> {
  node: string | undefined;
}

/** Records events in the trace, with their times, and collects violations. */
export class Recorder {
  /** The violations in order of detection, except that a late one comes first. */
  readonly violations: Violation[] = [];
  #isClosed = false;
  readonly #scheduler: VirtualScheduler;
  readonly #trace: Trace;
  /**
   * The cached prefix of trace lines for the time `#prefixUs`. Formatting the
   * timestamp for every line would be slow.
   */
  #prefix = "";
  #prefixUs: number | undefined;

  /**
   * Creates a recorder with an empty trace.
   *
   * @param onTrace Called with each line of the trace.
   */
  constructor(
    scheduler: VirtualScheduler,
    onTrace: ((line: string) => void) | undefined,
  ) {
    this.#scheduler = scheduler;
    this.#trace = new Trace(onTrace);
  }

  /** The number of events in the trace. */
  get eventCount(): number {
    return this.#trace.lineCount;
  }

  /** Ends the trace, and returns its hash. */
  finishTrace(): string {
    return this.#trace.finish();
  }

  get hasViolations(): boolean {
    return this.violations.length > 0;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Marks the end of the simulation. The trace ignores events while it is closed. */
  close(): void {
    this.#isClosed = true;
  }

  /** Records an event that has at least one field. */
  recordEvent(name: string, fields: object): void {
    const withoutBraces = stringifyJson(fields).slice(1, -1);
    this.recordRawEvent(name, withoutBraces);
  }

  /**
   * Records an event whose fields are already formatted. Frequent events use
   * this method directly, because `JSON.stringify` would be too slow.
   *
   * @param fields A JSON object without its braces, such as `"m":7,"why":"loss"`.
   */
  recordRawEvent(name: string, fields: string): void {
    if (this.#isClosed) return;
    this.#trace.add(`${this.#linePrefix()}"${name}",${fields}}`);
  }

  /**
   * Records that a message was sent.
   *
   * @param line The message as JSON.
   */
  recordSend(messageNumber: number, line: string): void {
    if (this.#isClosed) return;
    const rest = line.slice(1); // the message's fields and its closing brace
    this.#trace.add(`${this.#linePrefix()}"send","m":${messageNumber},${rest}`);
  }

  /**
   * Adds a violation to the trace and to `violations`.
   *
   * @param check The name of the failed check.
   * @param text A description of the problem.
   * @param node The node at fault, if a single node is to blame.
   * @param facts Structured details of the problem, which are not written to the trace.
   */
  recordViolation(
    check: string,
    text: string,
    node?: string,
    facts?: Facts,
  ): void {
    this.violations.push(this.#traceViolation(check, text, node, facts));
  }

  /** Records a broken invariant of Gyre's library, which `node` happened to run. */
  recordGyreBug(invariant: string, problem: string, node: string): void {
    const text =
      `${problem}. This is a bug in Gyre, not in your node: please report it`;
    const violation = this.#traceViolation(invariant, text, node);
    this.violations.push({ ...violation, isGyreBug: true });
  }

  /**
   * Reopens the trace to record a violation that was detected after `close`. The
   * violation is listed first, because it may have caused the other violations.
   */
  prependLateViolation(
    check: string,
    text: string,
    { node, event, atMs }: ViolationOrigin,
  ): void {
    this.#isClosed = false;
    const violation = this.#traceViolation(check, text, node);
    this.violations.unshift({ ...violation, event, atMs });
  }

  /** Writes a violation to the trace, and returns it with its position and time. */
  #traceViolation(
    check: string,
    text: string,
    node?: string,
    facts?: Facts,
  ): Violation {
    const event = this.eventCount;
    this.recordEvent("violation", { check, text, node });
    const culprit = node === undefined ? {} : { node, nodes: [node] };
    const atMs = this.#scheduler.nowMs;
    // `facts` may replace `nodes` with a list of all the nodes involved.
    return { ...culprit, ...facts, check, text, event, atMs };
  }

  /** Returns the start of a trace line, up to the event's name. */
  #linePrefix(): string {
    const { nowUs } = this.#scheduler;
    if (this.#prefixUs !== nowUs) {
      this.#prefixUs = nowUs;
      this.#prefix = `{"t":${nowUs / 1000},"e":`;
    }
    return this.#prefix;
  }
}
