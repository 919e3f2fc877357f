/** Puts a script `gyre` on the PATH. It starts this checkout with a copy of Deno, so it needs no download but npm's. */
import { cpSync, existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { findProgram } from "../lib/tools/process/find_program.ts";
import { isWindows } from "../lib/tools/system/system.ts";
import { nonEmpty } from "../lib/util/command_line.ts";
import { quoted } from "../lib/tools/util/shell.ts";
import { readTask } from "./options.ts";

/** Marks a script as this task's, so that it may be replaced. */
const MARK = "GYRE_INSTALLED";
const root = fileURLToPath(new URL("../", import.meta.url));
const home = homedir();
const path = (Deno.env.get("PATH") ?? "").split(delimiter)
  .filter((folder) => folder !== "").map((folder) => resolve(folder));

const { values } = readTask({
  name: "deno task install",
  does: "puts gyre on the PATH",
  about:
    "It writes one small script, which starts this clone. So keep the clone; git pull updates the command.",
  flags: {
    dir: {
      value: "DIR",
      help:
        "the folder for the script (default: a usual one in the PATH that you may write to, else ~/.local/bin)",
      parse: nonEmpty,
    },
  },
});

/** Returns the usual folders for programs that are in the PATH, the user's own first. */
function usualFolders(): string[] {
  const ofNode = dirname(findProgram("node") ?? "");
  return [
    ...[".local", "", "go", ".cargo", ".deno"]
      .map((parent) => join(home, parent, "bin")),
    join(Deno.env.get("APPDATA") ?? home, "npm"),
    ...ofNode.startsWith(home) ? [ofNode] : [],
    "/opt/homebrew/bin",
    "/usr/local/bin",
  ].filter((folder) => path.includes(folder));
}

function isWritable(folder: string): boolean {
  try {
    Deno.mkdirSync(folder, { recursive: true });
    Deno.removeSync(Deno.makeTempFileSync({ dir: folder }));
    return true;
  } catch {
    return false;
  }
}

/** Returns a Deno that stays. The one that runs this task may be in the cache of npx. */
function keepDeno(): string {
  const name = isWindows ? "deno.exe" : "deno";
  const kept = join(root, "dist", `deno-${Deno.version.deno}`, name);
  if (existsSync(kept)) return kept;
  cpSync(Deno.execPath(), `${kept}.new`, { dereference: true });
  Deno.renameSync(`${kept}.new`, kept);
  return kept;
}

function scriptFor(deno: string): string {
  const command = [
    ...[deno, "run", "--quiet", "-A", "--config", join(root, "deno.json")],
    "--v8-flags=--max-semi-space-size=8,--expose-gc",
    join(root, "main.ts"),
  ];
  const gone = "gyre: its clone has moved or was cleaned. Install it again";
  const lines = isWindows
    ? [
      "@echo off",
      ...root.match(/[^ -~]/) ? ["chcp 65001 >nul"] : [], // this file is UTF-8
      "setlocal",
      `set ${MARK}=1`,
      'if not defined GYRE_NAME set "GYRE_NAME=%~n0"',
      `if not exist ${forCmd(deno)} (echo ${gone} 1>&2 & exit /b 127)`,
      `${command.map(forCmd).join(" ")} %*`,
    ]
    : [
      "#!/bin/sh",
      `[ -x ${quoted(deno)} ] || { echo "${gone}" >&2; exit 127; }`,
      'export GYRE_NAME="${GYRE_NAME:-${0##*/}}"',
      `${MARK}=1 exec ${command.map(quoted).join(" ")} "$@"`,
    ];
  return [...lines, ""].join(isWindows ? "\r\n" : "\n");
}

function forCmd(word: string): string {
  return `"${word.replaceAll("%", "%%")}"`;
}

function install(): void {
  const folder = values.dir === undefined
    ? usualFolders().find(isWritable) ?? join(home, ".local", "bin")
    : resolve(Deno.env.get("INIT_CWD") ?? ".", values.dir);
  const name = isWindows ? "gyre.cmd" : "gyre";
  const script = join(folder, name);
  if (existsSync(script) && !readFileSync(script).includes(`${MARK}=1`)) {
    throw new Error(
      `${script} is another program: remove it, or use --dir DIR`,
    );
  }
  if (!isWritable(folder)) {
    throw new Error(`can't write to ${folder}: choose a folder with --dir DIR`);
  }
  Deno.writeTextFileSync(script, scriptFor(keepDeno()), { mode: 0o755 });
  console.log(`Installed ${script}. It runs this clone, so keep that.`);
  const first = path.find((other) => existsSync(join(other, name)));
  if (!path.includes(folder)) {
    console.log(
      isWindows
        ? `Add ${folder} to your PATH, under "Edit environment variables for your account".`
        : `Its folder is not in your PATH. Run this, and add it to your shell's profile:\n  export PATH=${
          quoted(folder)
        }:"$PATH"`,
    );
  } else if (first !== folder) {
    console.log(`But ${join(first!, name)} comes first in your PATH.`);
  }
  console.log("Try it in the folder of your solutions: gyre test all --bin .");
  console.log(
    `To remove it: ${isWindows ? "del" : "rm"} ${quoted(script)}`,
  );
}

try {
  install();
} catch (error) {
  console.error(`install: ${(error as Error).message}`);
  Deno.exitCode = 1;
}
