/**
 * Keeps faulty code away from the user's files and processes. A fault in the code
 * that cleans Gyre's cache could remove other folders, and one in the code that ends
 * nodes could end other programs.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import process from "node:process";
import { orElse } from "../../../lib/util/or_else.ts";

/** Runs a command where it sees only its own processes, which all end with it. The shell reaps orphans. */
const UNSHARE = [
  ...["--user", "--map-current-user", "--pid", "--mount-proc"],
  ...["--fork", "--kill-child", "sh", "-c", '"$@"; exit $?', "sh"],
];

/** Only Linux can hide other processes, and only if it allows user namespaces. */
export const canHideProcesses: boolean =
  spawnSync("unshare", [...UNSHARE, "true"]).status === 0;

/** The code that finds processes. A fault in it is safe only if other processes are hidden. */
export const PROCESS_CODE = "lib/tools/system/";

const running = new Set<ChildProcess>();
addEventListener("unload", () => running.forEach(killTree));

/** Returns the variables for a new home inside a folder, and a new folder for temporary files. Deno keeps its cache. */
export function privateFolders(folder: string): Record<string, string> {
  const home = join(folder, "home");
  mkdirSync(home);
  // A long path would break the lines of outputs that tests compare.
  const temporary = mkdtempSync(tmpdir() + sep);
  addEventListener(
    "unload",
    () => rmSync(temporary, { recursive: true, force: true }),
  );
  const info = spawnSync(Deno.execPath(), ["info", "--json", "--no-config"]);
  return {
    DENO_DIR: JSON.parse(info.stdout.toString()).denoDir,
    HOME: home,
    USERPROFILE: home,
    XDG_CACHE_HOME: join(home, ".cache"),
    TMPDIR: temporary,
    TEMP: temporary,
    TMP: temporary,
  };
}

export interface StartOptions {
  cwd: string;
  variables: Record<string, string>;
  /** The file for stdout and stderr. */
  outputPath: string;
}

/** Starts Deno. The processes that it leaves behind end with it. */
export function startDeno(
  args: readonly string[],
  { cwd, variables, outputPath }: StartOptions,
): ChildProcess {
  const [program, ...rest] = canHideProcesses
    ? ["unshare", ...UNSHARE, Deno.execPath(), ...args]
    : [Deno.execPath(), ...args];
  const output = openSync(outputPath, "w");
  const child = spawn(program, rest, {
    cwd,
    env: { ...process.env, ...variables },
    stdio: ["ignore", output, output],
    detached: true,
  });
  closeSync(output);
  running.add(child);
  child.on("exit", () => {
    killTree(child);
    running.delete(child);
  });
  return child;
}

/** Uses SIGKILL, because an endless loop would never run a listener for SIGTERM. */
export function killTree(child: ChildProcess): void {
  const group = child.pid;
  if (group) orElse(() => process.kill(-group, "SIGKILL"), false);
  child.kill("SIGKILL");
}
