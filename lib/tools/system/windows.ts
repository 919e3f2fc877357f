/** Processes on Windows, which has neither signals nor process groups. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import process from "node:process";
import { withHeldPipes } from "./held_pipes.ts";
import type { ProcessTree, System, SystemCommand } from "./interface.ts";
import { assignToNewJob, guardDescendants } from "./job.ts";
import { loadKernel32 } from "./kernel32.ts";
import { pidOf } from "./pid.ts";

const BATCH_FILE = /\.(cmd|bat)$/i;

export const windows: System = {
  hasSignals: false,
  // No wrapper is needed: stdin is closed before a program has finished starting.
  piped: (command) => command,
  extensions: [".exe", ".com", ".cmd", ".bat"],
  commandOf,
  spawn(program, words, options) {
    const { file, args, ...quoting } = commandOf(program, words);
    guardDescendants();
    return withHeldPipes((stdio) =>
      spawn(file, args, { ...options, ...quoting, stdio, windowsHide: true })
    );
  },
  treeOf(child) {
    const api = loadKernel32();
    if (api === undefined) return withTaskkill(child);
    return assignToNewJob(api, pidOf(child)) ?? withTaskkill(child);
  },
  maxOpenFiles: () => Infinity,
};

/**
 * Returns the command that runs a program. A batch file has to run in cmd.exe,
 * which has quoting rules of its own.
 *
 * @throws {Error} An argument of a batch file has a line break, which would end
 * the command.
 */
function commandOf(file: string, args: readonly string[]): SystemCommand {
  if (!BATCH_FILE.test(file)) return { file, args };
  if (args.some((arg) => /[\r\n]/.test(arg))) {
    throw new Error("an argument of a batch file can't have a line break");
  }
  const line = [file, ...args].map(quoteForCmd).join(" ");
  return {
    file: process.env["ComSpec"] ?? "cmd.exe",
    // No start-up scripts, no echo to stdout, no !variables!, and only the outer quotes are removed.
    args: ["/d", "/q", "/e:on", "/v:off", "/s", "/c", `"${line}"`],
    windowsVerbatimArguments: true,
  };
}

/** Quotes a word so that it stays text, also when a batch file passes it on with `%*`. */
function quoteForCmd(word: string): string {
  if (/^[\w.:/-]+$/.test(word)) return word;
  // Double each quote, and the backslashes before a quote or at the end.
  const text = word.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""');
  // cmd expands %NAME% even in quotes. An empty part of %cd% after each % prevents that.
  return `"${text.replaceAll("%", "%%cd:~,%")}"`;
}

/**
 * The fallback if no job object is available. `taskkill` finds descendants only
 * while the child itself runs, and can't list them.
 */
function withTaskkill(child: ChildProcess): ProcessTree {
  return {
    signal(name) {
      // Windows may have given the id of an ended process to another process.
      const hasEnded = child.exitCode !== null || child.signalCode !== null;
      if (name !== "SIGKILL" || hasEnded) return;
      spawnSync("taskkill", ["/pid", String(child.pid), "/t", "/f"], {
        stdio: "ignore",
        windowsHide: true,
      });
      child.kill(name);
    },
    programs: () => [[pidOf(child), child.spawnfile]],
    release() {},
  };
}
