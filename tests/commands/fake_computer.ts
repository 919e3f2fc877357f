/** Stand-ins for the terminal, the signals and the machines that commands use. */
import { EventEmitter } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { singleRequest } from "../../lib/commands/challenges/arguments.ts";
import { withArguments } from "../../lib/commands/challenges/raw_arguments.ts";
import { computer } from "../../lib/commands/shared/computer.ts";
import type { Round } from "../../lib/commands/shared/round/round.ts";
import type { MachineOptions } from "../../lib/tools/process/open_machine.ts";
import { createStore } from "../../lib/tools/report/store/store.ts";
import {
  type CommandLine,
  type Flags,
  parseWithoutHelp,
} from "../../lib/util/command_line.ts";
import { replaced } from "../support/replaced.ts";
import { folderWith } from "../support/languages/fakes.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../support/runner/fake_machine.ts";
import { words } from "./helpers.ts";

export const LACK = { reason: "there is no tracer", step: "get one" };
export const WASM = "\0asm\x01\0\0\0";
export const ECHO: FakeProgram = () => ({ echo }) => ({ echo });

/** Returns the request of a command line with a program. */
export function requestOf<T extends Flags>(
  command: CommandLine<T>,
  line: string,
  bin = Deno.execPath(),
) {
  const args = withArguments(words(line), ["--bin", bin]);
  return singleRequest(parseWithoutHelp(command, args), args);
}

/** Returns the first round of a watch, with an empty journal. */
export function newRound(changes: Partial<Round> = {}): Round {
  const journal = join(folderWith(), "journal");
  const lists = { args: [], failed: [], passed: [], changed: [], said: [] };
  return { journal, isSeedDrawn: false, ...lists, ...changes };
}

/** Replaces the computer with a free one that has a tracer, runs `program`, and stores runs in a temporary folder. */
export function fakeComputer(
  program = ECHO,
  changes: Partial<typeof computer> = {},
) {
  const folder = folderWith();
  const opened: MachineOptions[] = [];
  const replacement = replaced(computer, {
    createStore: (workload, _, env) => createStore(workload, folder, env),
    lackOfNative: () => Promise.resolve(undefined),
    measureCapacity: () => ({
      processes: 9,
      load: () => Promise.resolve("free"),
    }),
    staysFree: () => Promise.resolve(true),
    openMachine(options) {
      opened.push(options);
      return Promise.resolve(fakeMachine(program));
    },
    ...changes,
  });
  return { folder, opened, ...replacement };
}

export const withoutTracer = () =>
  fakeComputer(ECHO, { lackOfNative: () => Promise.resolve(LACK) });

/** Keeps listeners for signals away from the real process. */
export function fakeSignals() {
  const signals = new EventEmitter();
  const replacement = replaced<object>(process, {
    on: signals.on.bind(signals),
    once: signals.once.bind(signals),
    off: signals.off.bind(signals),
  });
  return { signals, ...replacement };
}

/** Makes stdout and stderr a terminal without colours, or pipes. `write` gets the text that bypasses the console. */
export function fakeTerminal(
  screen: { isTTY: boolean; columns?: number; rows?: number },
  write: (text: string) => void = () => {},
) {
  const stream = { ...screen, write };
  return replaced<object>(process, {
    stdout: stream,
    stderr: stream,
    env: { ...process.env, TERM: "xterm", NO_COLOR: "1", FORCE_COLOR: "" },
  });
}

/** Collects the timers that start, instead of running them. */
export function heldTimers() {
  const timers = new Map<number, { ms: number; fire: () => void }>();
  let count = 0;
  const start = (fire: () => void, ms: number) => {
    timers.set(++count, { ms, fire });
    return count;
  };
  const clear = (id: number) => timers.delete(id);
  const replacement = replaced<object>(globalThis, {
    setTimeout: start,
    setInterval: start,
    clearTimeout: clear,
    clearInterval: clear,
  });
  return {
    delays: () => [...timers.values()].map(({ ms }) => ms),
    fire: () => [...timers.values()].forEach(({ fire }) => fire()),
    ...replacement,
  };
}
