/** Describes the unexpected end of a node's process. */
import { isNonEmpty } from "../../util/non_empty.ts";
import { describeLastInputs } from "../process/input_words.ts";
import { exitText, type ProcessExit } from "../process/machine.ts";
import type { LogErrors, LoggedError } from "./log_errors.ts";
import type { NodeCrash } from "./result.ts";
import { REPORT_BORDER } from "./threads/races.ts";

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
): Omit<NodeCrash, "node" | "atMs" | "lastInputs"> {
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

/** Returns the text with which a crash fails a test. */
export function crashFailureText(
  { node, how, text, isEarlyEnd, lastInputs = [] }: NodeCrash,
): string {
  const crash = `${node} ${how}: ${text}`;
  if (!isNonEmpty(lastInputs) || isEarlyEnd) return crash;
  const inputs = describeLongInput(lastInputs, text) ??
    describeLastInputs(lastInputs);
  // An error's own text may end with a full stop.
  return `${crash.replace(/\.$/, "")}. ${inputs}`;
}

/** Gives the length of an input, if that explains the error. */
function describeLongInput(
  lines: readonly string[],
  error: string,
): string | undefined {
  if (!error.includes("Scanner: token too long")) return undefined;
  const bytes = lines.map((line) => new TextEncoder().encode(line).length)
    .find((length) => length >= SCANNER_MAX_BYTES);
  if (bytes === undefined) return undefined;
  const input = lines.length > 1 ? "One of its last inputs" : "Its last input";
  return `${input} was a line of ${bytes} bytes, and by default bufio.Scanner reads at most 64 KB of a line`;
}
