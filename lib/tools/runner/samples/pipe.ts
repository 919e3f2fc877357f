/**
 * Pipes the input of a sample (a fixed input with its expected output) into a
 * new process, as `program < input` does, and collects the process's output.
 */
import type { Sample } from "../../../testing/maelstrom/built_in.ts";
import { IN_REAL_TIME } from "../../process/guest.ts";
import {
  type Machine,
  MachineError,
  type NodeProcess,
  type ProcessExit,
  type ProcessOptions,
} from "../../process/machine.ts";
import { onAbort } from "../../../util/on_abort.ts";
import { LogErrors } from "../log_errors.ts";

/**
 * A program is ended if it prints this many lines besides the expected ones and
 * a reply to each line of the input. It may never stop.
 */
const MAX_EXTRA_LINES = 1000;

/** The output of one process, and the way in which it ended. */
export interface Output {
  lines: string[];
  /** The last lines of stderr. */
  log: readonly string[];
  /** The process's own exit; missing if Gyre has ended it. */
  exit?: ProcessExit;
  /**
   * The error that has ended the process, with its source line. If the process
   * has not failed, it is the first uncaught error of a thread.
   */
  error?: string;
  /** Whether Gyre has ended the process because of the number of its lines. */
  isCut: boolean;
  /** The duration on the machine's clock. */
  ms: number;
  /** The action that virtual time could not simulate. */
  unsupported?: string;
}

/** A sample, and the way in which to run it. */
export interface Piping extends Sample, Pick<ProcessOptions, "favoursMain"> {
  /** The program's arguments. */
  args: readonly string[];
  /**
   * Whether stdin stays open. The run then ends at the expected number of
   * lines.
   */
  staysOpen?: boolean;
}

/**
 * Feeds a sample's input to a new process, and returns what it printed and how
 * it ended.
 *
 * @throws {Error} The program can't be started, or the signal has aborted.
 */
export async function pipeSample(
  { input, expected, timeoutMs, args, staysOpen, favoursMain }: Piping,
  program: Pick<
    ProcessOptions,
    "file" | "env" | "logFile" | "checkForStall"
  >,
  machine: Machine,
  signal: AbortSignal,
): Promise<Output> {
  signal.throwIfAborted();
  const { time } = machine;
  const startUs = time.nowUs();
  const extraLines = staysOpen ? 0 : input.length + MAX_EXTRA_LINES;
  const maxLines = expected.length + extraLines;
  const lines: string[] = [];
  const ended = Promise.withResolvers<Pick<Output, "exit" | "unsupported">>();
  const end = () => ended.resolve({});
  const errors = new LogErrors();
  const onLine = (line: string) => {
    errors.sentMs = time.nowUs() / 1000;
    if (lines.length < maxLines) lines.push(line);
    if (lines.length === maxLines) end();
  };
  const process = await machine.start({
    ...program,
    args,
    isPiped: !staysOpen,
    favoursMain,
    onLine,
    onLongLine: onLine,
    onLog: (line) => errors.add(line, time.nowUs() / 1000),
    onLoop: end,
    onUnsupported: (unsupported) => ended.resolve({ unsupported }),
    onExit: (exit) => ended.resolve({ exit }),
  }).catch((error) => {
    throw new MachineError(
      `${program.file} can't be started: ${error.message}`,
    );
  });
  for (const line of input) process.send(line);
  if (!staysOpen) process.endInput();
  const cancelTimeout = time.schedule(time.nowUs() + timeoutMs * 1000, end);
  const stopListening = onAbort(signal, end);
  const ending = await ended.promise;
  const printed = { lines, isCut: lines.length === maxLines };
  const output = {
    ...findUnsupportedNeed(process, lines.length, expected.length),
    ...ending,
    ...collectOutput(process, printed),
    ...findError(ending.exit, errors),
    ms: (time.nowUs() - startUs) / 1000,
  };
  cancelTimeout();
  stopListening();
  await process.stop();
  signal.throwIfAborted();
  return output;
}

/** Whether a process has ended by itself, with an error code or a signal. */
export function isFailedExit(
  exit: ProcessExit | undefined,
): exit is ProcessExit {
  return exit !== undefined && exit.code !== 0;
}

function findError(
  exit: ProcessExit | undefined,
  errors: LogErrors,
): Pick<Output, "error"> {
  const error = isFailedExit(exit)
    ? errors.crashReason()
    : errors.threadErrors()[0];
  return error ? { error: error.text } : {};
}

/**
 * Blames missing lines on virtual time if it has refused the process something.
 */
function findUnsupportedNeed(
  { needed }: NodeProcess,
  lineCount: number,
  expectedCount: number,
): Pick<Output, "unsupported"> {
  if (!needed || lineCount >= expectedCount) return {};
  const unsupported =
    `needs ${needed.name}, which virtual time doesn't have. ${IN_REAL_TIME}`;
  return { unsupported };
}

/**
 * Adds the log to the lines of a process, and its unfinished last line unless
 * the output was cut.
 */
function collectOutput(
  { unfinished, log }: NodeProcess,
  { lines, isCut }: Pick<Output, "lines" | "isCut">,
): Pick<Output, "isCut" | "lines" | "log"> {
  return {
    isCut,
    lines: isCut ? lines : withoutBlankEnd([...lines, unfinished]),
    log: [...log],
  };
}

function withoutBlankEnd(lines: readonly string[]): string[] {
  const lastWithText = lines.findLastIndex((line) => line.trim() !== "");
  return lines.slice(0, lastWithText + 1);
}
