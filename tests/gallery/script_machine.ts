/** A machine in virtual time that runs CommonJS nodes inside this process, the same way on every system. */
import { EventEmitter } from "node:events";
import { dirname, join } from "node:path";
import { compileFunction } from "node:vm";
import type {
  Machine,
  NodeProcess,
  ProcessExit,
  ProcessOptions,
} from "../../lib/tools/process/machine.ts";
import { VirtualTime } from "../../lib/tools/process/virtual_time.ts";
import { ScriptObserver } from "./script_observer.ts";

/** The time for which a node is busy before it reads a line, in ms. */
const BUSY_MS = 0.05;

export function scriptMachine(): Machine {
  const time = new VirtualTime();
  const observer = new ScriptObserver();
  return {
    time,
    start: (options) => Promise.resolve(start(options, time, observer)),
    close() {},
  };
}

function start(
  options: ProcessOptions,
  time: VirtualTime,
  observer: ScriptObserver,
): NodeProcess {
  const folder = dirname(options.file);
  const watch = options.reports ? observer.watch(options) : undefined;
  const exit = Promise.withResolvers<ProcessExit>();
  const input = new EventEmitter();
  const log: string[] = [];
  let unfinished = "";
  let paused: PromiseWithResolvers<void> | undefined;
  let isOver = false;

  function write(text: string): void {
    if (isOver) return;
    watch?.wrote(text);
    const lines = (unfinished + text).split("\n");
    unfinished = lines.pop()!;
    for (const line of lines) options.onLine(line);
  }

  function writeLog(value: unknown): void {
    const text = value instanceof Error ? value.stack! : String(value);
    for (const line of text.split("\n")) {
      if (/^\s+at /.test(line) && !line.includes(folder)) continue;
      log.push(line);
      options.onLog?.(line);
    }
  }

  function end(how: ProcessExit): Promise<ProcessExit> {
    isOver = true;
    exit.resolve(how);
    return exit.promise;
  }

  /** Calls the node's code later. An uncaught error ends the node, as in Node.js. */
  async function later(callback: () => unknown, ms: number): Promise<void> {
    await time.sleep(ms);
    if (paused) await paused.promise;
    try {
      if (!isOver) await callback();
    } catch (error) {
      if (isOver) return;
      writeLog(error);
      options.onExit?.(await end({ code: 1, signal: null }));
    }
  }

  function setInterval(callback: () => unknown, ms: number): void {
    later(() => (setInterval(callback, ms), callback()), ms);
  }

  function load(filename: string): unknown {
    const globals = {
      module: { exports: {} },
      require: (name: string) =>
        name === "node:readline"
          ? { createInterface: () => input }
          : load(join(folder, name)),
      console: { log: (text: string) => write(`${text}\n`), error: writeLog },
      process: { stdout: { write } },
      Date: { now: () => Math.floor(time.nowUs() / 1000) },
      setTimeout: later,
      setInterval,
    };
    const code = Deno.readTextFileSync(filename).replace(/^#!/, "//");
    compileFunction(
      watch?.loads(filename, code) ?? code,
      Object.keys(globals),
      { filename },
    )(
      ...Object.values(globals),
    );
    return globals.module.exports;
  }

  const emit = (event: string, line?: string) =>
    void later(() => input.listeners(event)[0]?.(line), BUSY_MS);
  const kill = () => end({ code: null, signal: "SIGKILL" });
  later(() => load(options.file), 0);
  return {
    exited: exit.promise,
    log,
    get unfinished() {
      return unfinished;
    },
    send: (line) => emit("line", line),
    endInput: () => emit("close"),
    signal(name) {
      if (name === "SIGKILL") kill();
      else if (name === "SIGSTOP") paused ??= Promise.withResolvers();
      else paused = void paused?.resolve();
    },
    stop: () => kill().finally(() => observer.report()),
  };
}
