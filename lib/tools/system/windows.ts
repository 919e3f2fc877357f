/** Processes on Windows, which has neither signals nor process groups. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import process from "node:process";
import { withHeldPipes } from "./held_pipes.ts";
import type { ProcessTree, System, SystemCommand } from "./interface.ts";
import { guardDescendants, jobOf } from "./job.ts";
import { loadKernel32 } from "./kernel32.ts";
import { pidOf } from "./pid.ts";

const BATCH_FILE = /\.(cmd|bat)$/i;

export const windows: System = {
  hasSignals: false,
  piped: (command) => command, // a start takes longer there than closing a pipe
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
    const job = api && jobOf(api, pidOf(child));
    return job ?? withTaskkill(child);
  },
  maxOpenFiles: () => Infinity,
};

/**
 * Only cmd can run a batch file. It doesn't read its command line as other programs do.
 *
 * @throws {Error} An argument of a batch file has a line break, which would end the command.
 */
function commandOf(file: string, args: readonly string[]): SystemCommand {
  if (!BATCH_FILE.test(file)) return { file, args };
  if (args.some((arg) => /[\r\n]/.test(arg))) {
    throw new Error("an argument of a batch file can't have a line break");
  }
  const line = [file, ...args].map(forCmd).join(" ");
  return {
    file: process.env["ComSpec"] ?? "cmd.exe",
    // No start-up scripts, no echo to stdout, no !variables!, and only the outer quotes are removed.
    args: ["/d", "/q", "/e:on", "/v:off", "/s", "/c", `"${line}"`],
    windowsVerbatimArguments: true,
  };
}

/** Quotes a word so that it stays text, also when a batch file passes it on with `%*`. */
function forCmd(word: string): string {
  if (/^[\w.:/-]+$/.test(word)) return word;
  const text = word.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""');
  // cmd expands %NAME% even in quotes. An empty part of %cd% after each % prevents that.
  return `"${text.replaceAll("%", "%%cd:~,%")}"`;
}

/** Stands in for a job. It finds only the descendants of a process that still runs, and can't list them. */
function withTaskkill(child: ChildProcess): ProcessTree {
  return {
    signal(name) {
      // Another process may have the id of one that has ended.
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
