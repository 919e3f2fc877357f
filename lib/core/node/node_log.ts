/** A node's log, and its count of failures. */
import { guard } from "../../util/guard.ts";
import { errorLocation } from "../../util/error_location.ts";
import { describeError, stackOf } from "../../util/describe_error.ts";
import { MISTAKE_PREFIX } from "../../util/mistakes.ts";
import type { LogFacts } from "./log_facts.ts";
import type { LogLevel } from "./options.ts";

/** `place` is the position in the source code at which an error was thrown. */
type LogArgs = [level: LogLevel, text: string, place?: string];

/** Writes log lines. It never throws, even if the user's logger does. */
export class NodeLog {
  readonly #output: (...args: LogArgs) => unknown;
  readonly #onFacts: (facts: LogFacts) => void;
  #failureCount = 0;
  /** Whether `#output` is running. */
  #isWriting = false;
  #isConnected = false;
  /** The warning about the first property that was read before `init`. */
  #earlyReadWarning: string | undefined;

  /**
   * @param onFacts Called with a log line's structured data, just before the
   * line is written.
   */
  constructor(
    output: (...args: LogArgs) => unknown,
    onFacts: (facts: LogFacts) => void,
  ) {
    this.#output = output;
    this.#onFacts = onFacts;
  }

  /** The number of reported failures, plus the errors thrown by the user's logger. */
  get failureCount(): number {
    return this.#failureCount;
  }

  write(...args: LogArgs): void {
    const output = this.#output; // so that the user's logger doesn't get this object as `this`
    this.#isWriting = true;
    guard(() => output(...args), () => this.#failureCount++);
    this.#isWriting = false;
  }

  writeWithFacts(facts: LogFacts, ...args: LogArgs): void {
    this.#onFacts(facts);
    this.write(...args);
  }

  /** Logs and counts an error. `culprit` names the code that threw it. */
  reportFailure(
    culprit: string,
    error: unknown,
    facts: LogFacts = { kind: "failure" },
  ): void {
    this.#failureCount++;
    const text = `${culprit} failed: ${describeError(error)}`;
    const place = errorLocation(error);
    // Without a place, the logger gets two arguments, not a third that is `undefined`.
    if (place) this.writeWithFacts({ ...facts, place }, "error", text, place);
    else this.writeWithFacts(facts, "error", text);
    const stack = stackOf(error);
    if (stack) this.write("debug", stack);
  }

  /** Warns that the program is misusing the library. */
  warnOfMistake(text: string): void {
    this.writeWithFacts({ kind: "mistake" }, "warn", MISTAKE_PREFIX + text);
  }

  /** Calls a function, and logs and counts any error that it throws. */
  guard(culprit: string, fn: () => unknown): void {
    guard(fn, (error) => this.reportFailure(culprit, error));
  }

  /**
   * Warns that a property was read before `init`. Only the first read is reported,
   * and not until the node is connected. Reads by the user's logger are ignored.
   */
  reportEarlyRead(property: string): void {
    if (this.#earlyReadWarning !== undefined || this.#isWriting) return;
    this.#earlyReadWarning =
      `node.${property} was read before init, when it is empty: read it in a handler, such as that of "init", not while the node is set up`;
    this.#writeEarlyReadWarningIfConnected();
  }

  /**
   * Called when the node gets a transport. Writes the deferred early-read warning,
   * if any, which the default logger would have dropped without a transport.
   */
  onConnected(): void {
    if (this.#isConnected) return;
    this.#isConnected = true;
    this.#writeEarlyReadWarningIfConnected();
  }

  #writeEarlyReadWarningIfConnected(): void {
    if (!this.#isConnected || this.#earlyReadWarning === undefined) return;
    this.writeWithFacts({ kind: "early-read" }, "warn", this.#earlyReadWarning);
  }
}
