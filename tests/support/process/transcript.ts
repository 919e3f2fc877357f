/** Runs one program in virtual time, and records what it does. */
import { execFileSync } from "node:child_process";
import type {
  NodeProcess,
  Pace,
  ProcessExit,
  TestTime,
} from "../../../lib/tools/process/machine.ts";
import { openMachine } from "../../../lib/tools/process/open_machine.ts";

/** The interpreter itself, without the wrapper scripts of a version manager. */
export const PYTHON: string = execFileSync(
  "python3",
  ["-c", "import sys; print(sys.executable, end='')"],
  { encoding: "utf8" },
);
const LIMIT_MS = 600_000;

export interface Transcript {
  lines: string[];
  /** The time of each line, in µs. */
  timesUs: number[];
  log: readonly string[];
  exit: ProcessExit;
  unsupported: string | undefined;
}

export interface Script {
  seed?: number;
  pace?: Pace;
  stopsAtOutput?: boolean;
  /** The run's folder. With one, the run uses and leaves checkpoints, as in a search. */
  folder?: string;
  /** Acts on the program once it has been started. */
  play?(process: NodeProcess, time: TestTime): unknown;
}

/** Runs a command until it ends, or for ten minutes of virtual time. */
export async function transcriptOf(
  [file, ...args]: readonly string[],
  {
    seed = 1,
    pace = { busyMs: 0.1, interleaves: false },
    stopsAtOutput = false,
    folder,
    play,
  }: Script = {},
): Promise<Transcript> {
  const machine = await openMachine({
    bin: file!,
    seed,
    pace,
    date: "2024-01-01",
    folder,
    usesCheckpoints: folder !== undefined,
  });
  const { time } = machine;
  const lines: string[] = [];
  const timesUs: number[] = [];
  let unsupported: string | undefined;
  const process = await machine.start({
    file: file!,
    args,
    stopsAtOutput: () => stopsAtOutput,
    onLine(line) {
      lines.push(line);
      timesUs.push(time.nowUs());
    },
    onUnsupported: (action) => unsupported = action,
  });
  play?.(process, time);
  await Promise.race([process.exited, time.sleep(LIMIT_MS)]);
  const exit = await process.stop();
  time.stop();
  machine.close();
  return { lines, timesUs, log: process.log, exit, unsupported };
}
