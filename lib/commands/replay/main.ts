/** `gyre replay`: gives one node the input that it had in a stored run. */
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { readScript } from "../../tools/debugging/node_script.ts";
import { needsWatch, WATCH_MS } from "../../tools/debugging/recurrence.ts";
import { Replay } from "../../tools/debugging/replay.ts";
import { ReplayView } from "../../tools/debugging/replay_view.ts";
import {
  checkNode,
  type OpenRun,
  openRun,
} from "../../tools/debugging/stored_run.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { paintFor } from "../../tools/report/terminal/verdict_colour.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import { ProgramError } from "../../tools/languages/shared/toolchain.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  nonEmpty,
  numberIn,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import { quoted } from "../../util/shell.ts";
import { build, unlessInterrupted } from "../shared/build.ts";
import type { Stated } from "../shared/picking/pick_program.ts";
import { withProgramFor } from "../shared/picking/programs.ts";
import { COMMANDS } from "../shared/commands.ts";
import { onInterrupt } from "../../tools/system/interrupt.ts";
import { programOf } from "../shared/program.ts";

/**
 * How long to wait after the last input, in ms: briefly in case the node
 * crashes, and longer if a client's request is still unanswered.
 */
const CRASH_MS = 100;
const REPLY_MS = 1000;

const FLAGS = {
  bin: {
    value: "PROGRAM",
    help:
      "the program or its source (default: the run's program, if the run is in store/)",
    parse: nonEmpty,
  },
  wait: {
    help:
      "build without optimisation, print the process id, and wait for Enter, so that you can attach a debugger",
  },
  all: { help: "print everything, not only the events near the failure" },
  timeout: {
    value: "SECONDS",
    help:
      "give up after waiting this long for a message that the node is expected to send (default: 3 to 30, to allow for its timers; no limit with --wait)",
    parse: numberIn({ min: 0, whole: false }),
  },
} as const satisfies Flags;

const REPLAY: CommandLine<typeof FLAGS> = {
  name: "gyre replay",
  does: COMMANDS.replay,
  about:
    "Starts one process, and marks the failing operation, and each reply to a client that differs from the stored one. Each input waits for the messages that the node had sent before it, and the replay ends if one of them never comes. Use --wait for breakpoints. RUN is a directory, or a challenge such as 3c for its latest run. The default is store/latest.",
  usage: ["NODE [RUN] [options] [-- ARGUMENTS]"],
  flags: FLAGS,
  examples: {
    "replay n1's input from the latest run": "n1",
    "wait for a debugger first": "n1 --wait",
    "replay n0 from the latest run of 3c": "n0 3c",
  },
  groups: {
    "The program": ["bin", "wait", "timeout"],
    "Output": ["all"],
  },
  positionals: true,
  notes: [
    "Exit code: 0 the same replies as in the run; 1 a reply differs, or the node has ended or left the run; 2 a wrong option, or a run that can't be read; 130 Ctrl-C.",
  ],
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = REPLAY;

/** Runs `gyre replay`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return unlessInterrupted(runCommand(REPLAY, args, replay), 130);
}

async function replay(parsed: Arguments<typeof FLAGS>): Promise<number> {
  const { positionals: [node, path, extra], values } = parsed;
  if (node === undefined || extra !== undefined || /^n\d+$/.test(path ?? "")) {
    throw new UsageError(
      "name one node, and then the run, as in gyre replay n1 store/latest. Arguments for the program follow after --",
    );
  }
  const run = await openRun(path);
  checkNode(run, node);
  const script = await readScript(run, node);
  if (script.inputs.length === 0) {
    throw new UsageError(`${node} got no input in this run`);
  }
  if (run.title) console.error(run.title);
  const program = await programFor(run, parsed);
  const command = [program.bin, ...program.args].map(quoted).join(" ");
  if (run.leftOut.messages > 0) {
    console.error("Only the start of this long run is stored.");
  }
  const print = (line: string) => void process.stdout.write(`${line}\n`);
  const paint = paintFor(process.stdout, process.env);
  const view = new ReplayView(script, print, values.all, paint);
  const input = values.wait ? createInterface(process.stdin) : undefined;
  const lines = input?.[Symbol.asyncIterator]();
  const prompt = async (text: string) => {
    view.note(text);
    await lines!.next();
  };
  const timeout = values.timeout ?? (values.wait ? Infinity : undefined);
  let wasWatched = false;
  const replay: Replay = new Replay(script, program, view, {
    timeoutMs: timeout === undefined ? undefined : timeout * 1000,
    async started(pid) {
      view.note(`Started ${node}: ${command}`);
      if (!values.wait) return;
      await prompt(
        `Its process id is ${pid}. Attach a debugger, then press Enter.`,
      );
    },
    async finished() {
      if (values.wait) {
        return await prompt(
          `${node} has got all its input. Press Enter to end it.`,
        );
      }
      if (!needsWatch(script)) {
        return await sleep(view.unanswered.size > 0 ? REPLY_MS : CRASH_MS);
      }
      await sleep(CRASH_MS);
      if (replay.isOver || view.hasMisprinted) return;
      view.note(
        `${node} has got all its input. Watching it for ${WATCH_MS / 1000} s …`,
      );
      await sleep(WATCH_MS);
      wasWatched = !replay.isOver;
    },
  });
  const interrupt = () => replay.cancel();
  const stopListening = onInterrupt(interrupt);
  // Also stop if a reader such as head closes the pipe.
  process.stdout.on("error", interrupt);
  try {
    const end = await replay.run();
    const isSame = view.conclude(end, wasWatched);
    return end.isCancelled ? 130 : isSame ? 0 : 1;
  } finally {
    stopListening();
    input?.close();
  }
}

/** Builds the program, or finds its interpreter. */
async function programFor(
  { program, isOwn, challenge }: OpenRun,
  { values: { bin, wait }, rest }: Arguments<typeof FLAGS>,
): Promise<NodeCommand> {
  if (bin === undefined && !isOwn) {
    throw new UsageError(
      "this run is not in the working directory's store/, so someone else may have chosen its program: name one with --bin, or change the directory",
    );
  }
  if (bin === undefined && !program) {
    throw new UsageError(
      "this run's nodes ran inside the simulator: name a program with --bin, such as main.ts",
    );
  }
  const prepare = async (
    path: string,
    stated?: Stated,
  ): Promise<NodeCommand> => {
    const known = bin === undefined ? program : stated;
    const args = rest.length === 0 ? known?.args ?? [] : rest;
    const env = known?.env;
    const source = sourceAt(path);
    if (source) {
      const purpose = wait ? "debugger" : "real-time";
      return { bin: await build(source, purpose, console.error), args, env };
    }
    if (!isWebAssembly(path)) return programOf(path, args, env);
    throw new ProgramError(
      "WebAssembly is no ordinary process: name the source, or a native build",
    );
  };
  const warn = (text: string) => console.error(`${REPLAY.name}: ${text}`);
  return await withProgramFor(challenge, bin ?? program!.bin, prepare, warn);
}
