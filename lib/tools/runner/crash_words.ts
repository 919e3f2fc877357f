/** Describes the unexpected end of a node's process. */
import { excerpt } from "../../util/shorten.ts";
import { exitText, type ProcessExit } from "../process/machine.ts";
import type { LogErrors, LoggedError } from "./log_errors.ts";
import type { NodeCrash } from "./result.ts";
import { REPORT_BORDER } from "./threads/races.ts";

/** The maximum length of a message in a failure. */
const MAX_SHOWN = 200;
/** The default limit of Go's `bufio.Scanner` for a line. */
const SCANNER_MAX_BYTES = 64 * 1024;
/** The exit code of a program that its race detector has ended. */
const RACE_EXIT_CODE = 66;
const EARLY_END = 'ended by itself, with code 0, without answering "init"';

/** Returns the error that has ended a process, if its log shows one. */
export function findFatalError(
  exit: ProcessExit,
  log: readonly string[],
  errors: LogErrors,
): LoggedError | undefined {
  const isEndedByDetector = exit.code === RACE_EXIT_CODE &&
    log.at(-1) === REPORT_BORDER;
  return isEndedByDetector
    ? { text: "its race detector ended it" }
    : errors.crashReason();
}

/** The evidence on a process that has ended unexpectedly. */
interface EndedProcess {
  exit: ProcessExit;
  log: readonly string[];
  fatalError: LoggedError | undefined;
  /** Whether the process has sent any message. */
  hasSent: boolean;
}

/** Says how a process has ended, and why. */
export function describeCrash(
  { exit, log, fatalError, hasSent }: EndedProcess,
): Omit<NodeCrash, "node" | "atMs"> {
  const isEarlyEnd = exit.code === 0 && !hasSent;
  const noError = log.length > 0
    ? "its log shows no reason"
    : "it wrote nothing to stderr";
  return {
    how: isEarlyEnd ? EARLY_END : `crashed: it ${exitText(exit)}`,
    text: fatalError?.text ?? noError,
    stack: fatalError?.stack ?? [],
    isEarlyEnd,
  };
}

/**
 * Returns the text with which a crash fails a test.
 *
 * @param lastInput The last line that the node was given, if any.
 */
export function crashFailureText(
  { node, how, text, isEarlyEnd }: NodeCrash,
  lastInput: string | undefined,
): string {
  const crash = `${node} ${how}: ${text}`;
  if (!lastInput || isEarlyEnd) return crash;
  return `${crash}. Its last input was ${describeLastInput(lastInput, text)}`;
}

/**
 * Quotes the last input of a crashed node, or gives its length if that explains
 * the error.
 */
function describeLastInput(line: string, error: string): string {
  const bytes = new TextEncoder().encode(line).length;
  return error.includes("Scanner: token too long") && bytes >= SCANNER_MAX_BYTES
    ? `a line of ${bytes} bytes, and by default bufio.Scanner reads at most 64 KB of a line`
    : excerpt(line, 0, MAX_SHOWN);
}
