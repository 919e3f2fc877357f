/** Runs scripts in the test's own process, which is much cheaper than starting Deno. */
import type { EventEmitter } from "node:events";
import process from "node:process";
import { format } from "node:util";
import type { Command } from "../../lib/commands/commands.ts";
import type { Outcome } from "./outcome.ts";
import { fixFirstSeed } from "./form.ts";

/** Ends a script in place of `Deno.exit()`. */
class Exit extends Error {}

const KEEP_ALIVE_MS = 60_000;

/** Properties of messages that answer a request, after which a worker can go on. */
const ANSWERS = ["done", "error", "refused"];

/** Workers without pending requests, by the URL of their module. */
const idle = new Map<string, Worker[]>();
const RealWorker = Worker;

/**
 * A worker of `deno task sim` that the next script uses again, so that modules are
 * loaded only once. It really ends if it hasn't answered.
 */
class ReusedWorker extends EventTarget {
  readonly #url: string;
  readonly #worker: Worker;
  #isIdle = true;
  onmessage: ((event: MessageEvent) => void) | null = null;
  onerror: ((event: ErrorEvent) => void) | null = null;

  constructor(url: string | URL, options: WorkerOptions) {
    super();
    this.#url = String(url);
    const used = idle.get(this.#url)?.pop();
    this.#worker = used ?? new RealWorker(url, options);
    this.#worker.onmessage = (event) => {
      this.#isIdle = ANSWERS.some((name) => name in event.data);
      if ("hangs" in event.data) skipWaits(() => this.onmessage?.(event));
      else this.onmessage?.(event);
    };
    this.#worker.onerror = (event) => this.onerror?.(event);
    workers.add(this);
    if (used === undefined) return;
    // A new worker says that it is loaded. From then on, it may not hang.
    const data = { alive: undefined };
    queueMicrotask(() =>
      this.onmessage?.(new MessageEvent("message", { data }))
    );
  }

  postMessage(message: unknown): void {
    this.#isIdle = false;
    this.#worker.postMessage(message);
  }

  terminate(): void {
    if (!workers.delete(this)) return;
    if (!this.#isIdle) return this.#worker.terminate();
    this.#worker.onmessage = this.#worker.onerror = null;
    const others = idle.get(this.#url) ?? [];
    idle.set(this.#url, [...others, this.#worker]);
  }
}

/** Code that blocks a simulated node for good, and makes its watchdog's time pass at once. */
export const HANGS = `(globalThis as any).postMessage({ hangs: true });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`;

/** The delays of the timers that {@linkcode HANGS} has skipped, in ms. */
export const skippedWaits: number[] = [];

/** Runs a function, and then the timers that it starts, without their delays. */
function skipWaits(run: () => void): void {
  const due = [run];
  const restore = replace(globalThis, {
    setTimeout(callback: () => void, ms: number) {
      skippedWaits.push(ms);
      due.push(callback);
    },
  });
  try {
    for (const callback of due) callback();
  } finally {
    restore();
  }
}

/** The workers of the running script. */
const workers = new Set<ReusedWorker>();

let runs = 0;
let last: Promise<unknown> = Promise.resolve();

/**
 * Runs a script like `deno run` does, in this process and after the scripts before
 * it. The script must end with `Deno.exit()`, or by itself. Modules that it imports
 * are loaded only once.
 */
export function runScript(script: URL, ...args: string[]): Promise<Outcome> {
  // Another URL makes Deno run the module again.
  return runCaptured(() => import(`${script.href}?run=${++runs}`), args);
}

/** Runs a script as {@linkcode runScript} does, with a directory as `process.cwd()`. */
export function runScriptIn(
  cwd: string,
  script: URL,
  ...args: string[]
): Promise<Outcome> {
  return runCaptured(async () => {
    const restore = replace(process, { cwd: () => cwd });
    await import(`${script.href}?run=${++runs}`).finally(restore);
  }, args);
}

/** Runs one of Gyre's commands in this process, as {@linkcode runScript} does. */
export function runMain(main: Command, ...args: string[]): Promise<Outcome> {
  const self = { typed: ["gyre"], version: "0.0.0", file: "gyre", args: [] };
  return runCaptured(async () => Deno.exit(await main(args, self)), args);
}

/** Runs a script's function as {@linkcode runScriptIn} runs the script. It returns the exit code. */
export function runMainIn(
  cwd: string,
  main: (args: string[]) => Promise<number>,
  ...args: string[]
): Promise<Outcome> {
  return runCaptured(async () => {
    const restore = replace(process, { cwd: () => cwd });
    Deno.exit(await main(args).finally(restore));
  }, args);
}

function runCaptured(
  start: () => Promise<unknown>,
  args: string[],
): Promise<Outcome> {
  const run = last.then(() => runNow(start, args));
  last = run.catch(() => {});
  return run;
}

async function runNow(
  start: () => Promise<unknown>,
  args: string[],
): Promise<Outcome> {
  const outcome: Outcome = { code: 0, stdout: "", stderr: "" };
  let hasEnded = false;
  const write = (stream: "stdout" | "stderr", text: string) => {
    if (!hasEnded) outcome[stream] += text;
  };
  const print = (stream: "stdout" | "stderr") => (...values: unknown[]) =>
    write(stream, `${format(...values)}\n`);
  const exit = (code = 0): never => {
    if (!hasEnded) outcome.code = code;
    hasEnded = true;
    throw new Exit("the script has ended");
  };
  const stderr = {
    isTTY: false,
    on() {},
    write: (text: string) => write("stderr", text),
  };
  const restore = [
    replace(console, { log: print("stdout"), error: print("stderr") }),
    replace(process, {
      stderr,
      exit,
      argv: ["deno", "script", ...args],
    }),
    replace(Deno, { args, exit }),
    replace(globalThis, { Worker: ReusedWorker }),
    fixFirstSeed(),
    keepListeners("uncaughtException"),
    keepListeners("unhandledRejection"),
  ];
  // Without a pending timer, Deno takes a series of scripts for a stalled module.
  const keepAlive = setTimeout(() => {}, KEEP_ALIVE_MS);
  try {
    await start();
  } catch (error) {
    if (!hasEnded) throw error;
  } finally {
    for (const undo of restore) undo();
    clearTimeout(keepAlive);
    for (const worker of workers) worker.terminate();
  }
  return outcome;
}

/** Returns a function that removes the process's listeners for an event that were added meanwhile. */
function keepListeners(event: string): () => void {
  const events: EventEmitter = process;
  const kept = new Set(events.listeners(event));
  return () => {
    for (const listener of events.listeners(event)) {
      if (!kept.has(listener)) events.off(event, listener as () => void);
    }
  };
}

/** Replaces properties of a global object. Returns a function that restores them. */
function replace(target: object, values: Record<string, unknown>): () => void {
  const names = Object.keys(values);
  const old = names.map((name) =>
    [name, Object.getOwnPropertyDescriptor(target, name)!] as const
  );
  for (const name of names) {
    Object.defineProperty(target, name, {
      value: values[name],
      configurable: true,
      writable: true,
    });
  }
  return () => Object.defineProperties(target, Object.fromEntries(old));
}
