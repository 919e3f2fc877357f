/** A node's log, and its count of failures. */
import { guard } from "../../util/guard.ts";
import { errorLocation } from "../../util/error_location.ts";
import { describeError, stackOf } from "../../util/describe_error.ts";
import { MISTAKE_PREFIX } from "../../util/mistakes.ts";
import type { LogFacts } from "./log_facts.ts";
import type { LogLevel } from "./options.ts";

type Line = [level: LogLevel, text: string, place?: string];

/** Writes log lines. It never throws, even if the user's log does. */
export class NodeLog {
  readonly #output: (...line: Line) => unknown;
  readonly #onFacts: (facts: LogFacts) => void;
  #failures = 0;
  #isWriting = false;
  #isConnected = false;
  /** The warning about an id that was read before `init`. */
  #earlyReadWarning: string | undefined;

  /** @param onFacts Gets the data of a log line that has any, before the line is written. */
  constructor(
    output: (...line: Line) => unknown,
    onFacts: (facts: LogFacts) => void,
  ) {
    this.#output = output;
    this.#onFacts = onFacts;
  }

  /** The number of errors that the user's code has thrown. */
  get failures(): number {
    return this.#failures;
  }

  write(...line: Line): void {
    const output = this.#output; // so that the user's log doesn't get this object as `this`
    this.#isWriting = true;
    guard(() => output(...line), () => this.#failures++);
    this.#isWriting = false;
  }

  writeWithFacts(facts: LogFacts, ...line: Line): void {
    this.#onFacts(facts);
    this.write(...line);
  }

  /** Logs and counts an error. `culprit` names the code that threw it. */
  failed(
    culprit: string,
    error: unknown,
    facts: LogFacts = { kind: "failure" },
  ): void {
    this.#failures++;
    const text = `${culprit} failed: ${describeError(error)}`;
    const place = errorLocation(error);
    if (place) this.writeWithFacts({ ...facts, place }, "error", text, place);
    else this.writeWithFacts(facts, "error", text);
    const stack = stackOf(error);
    if (stack) this.write("debug", stack);
  }

  /** Warns that the program uses the library in a wrong way. */
  mistake(text: string): void {
    this.writeWithFacts({ kind: "mistake" }, "warn", MISTAKE_PREFIX + text);
  }

  /** Calls a function, and logs and counts the error that it throws. */
  guard(culprit: string, fn: () => unknown): void {
    guard(fn, (error) => this.failed(culprit, error));
  }

  /** Warns once that a property was read before `init`, unless the user's log read it. */
  readEarly(property: string): void {
    if (this.#earlyReadWarning !== undefined || this.#isWriting) return;
    this.#earlyReadWarning =
      `node.${property} was read before init, when it is empty: read it in a handler, such as that of "init", not while the node is set up`;
    this.#warnOfEarlyRead();
  }

  /** Called when the node gets a transport. Until then, the default log drops its lines. */
  connected(): void {
    if (this.#isConnected) return;
    this.#isConnected = true;
    this.#warnOfEarlyRead();
  }

  #warnOfEarlyRead(): void {
    if (!this.#isConnected || this.#earlyReadWarning === undefined) return;
    this.writeWithFacts({ kind: "early-read" }, "warn", this.#earlyReadWarning);
  }
}
