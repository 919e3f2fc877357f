/** A learner's machine: a folder with solutions, an installed Gyre, and a shell. */
import { assertEquals } from "@std/assert";
import { cpSync, mkdirSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { findProgram } from "../../../lib/tools/process/find_program.ts";
import { isWindows } from "../../../lib/tools/system/system.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { writeArchives } from "../../support/archives.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";

export type Host = "Deno" | "Node.js";
export type Shell = "sh" | "cmd" | "powershell" | "pwsh";

const CHECKOUT = fileURLToPath(root);
/** No command takes this long unless it hangs. */
const MAX_MS = 600_000;

export class Learner {
  /** Its name needs quotes, is not ASCII, and looks like the version of a Go module. */
  readonly home = realpathSync.native(
    Deno.makeTempDirSync({ prefix: "gyre é@v2 " }),
  );
  readonly solutions = join(this.home, "solutions");
  /** The command that the learner types. */
  readonly gyre: string;
  /** The words that start Gyre without a shell. */
  readonly #words: readonly [string, ...string[]];
  readonly #host: Host;
  readonly #env: Record<string, string>;

  constructor(host: Host) {
    this.#host = host;
    this.gyre = host === "Deno" ? "gyre" : "npx gyre";
    this.#words = host === "Deno"
      ? [Deno.execPath(), "run", "-A", join(CHECKOUT, "main.ts")]
      : ["node", join(this.home, "node_modules/@gyre/cli/gyre.js")];
    cpSync(new URL("nodes", import.meta.url), this.solutions, {
      recursive: true,
    });
    // As on a Mac, the temporary folder is behind a link.
    const temporary = join(this.home, isWindows ? "temporary" : "link");
    mkdirSync(join(this.home, "temporary"));
    if (!isWindows) symlinkSync("temporary", temporary);
    const path = [join(this.home, "bin"), dirname(Deno.execPath())];
    this.#env = {
      PATH: [...path, Deno.env.get("PATH")].join(delimiter),
      TMPDIR: temporary,
      TEMP: temporary,
      TMP: temporary,
      NO_COLOR: "1",
    };
  }

  /** Installs Gyre as the docs say. */
  async install(): Promise<void> {
    if (this.#host === "Deno") {
      return await task("install", "--dir", join(this.home, "bin"));
    }
    const { commands } = await writeArchives(this.home);
    this.write("../package.json", "{}");
    // The package needs no other one.
    const { code, stderr } = await outcome(
      [
        isWindows ? "npm.cmd" : "npm",
        "install",
        "--offline",
        "--legacy-peer-deps",
        commands,
      ],
      { cwd: this.home },
    );
    assertEquals(code, 0, stderr);
  }

  /** Writes a file below the solutions. A script becomes executable. */
  write(path: string, text: string): void {
    const file = join(this.solutions, path);
    mkdirSync(dirname(file), { recursive: true });
    Deno.writeTextFileSync(file, text, { mode: 0o755 });
  }

  read(path: string): string {
    return Deno.readTextFileSync(join(this.solutions, path));
  }

  /** Types a line into a shell, checks the exit code, and returns all output. */
  async expect(
    code: number,
    line: string,
    folder = ".",
    shell: Shell = isWindows ? "cmd" : "sh",
  ): Promise<string> {
    // npx would only find the same script, which costs a second each time.
    const direct = line.replace(
      /^npx gyre/,
      () => this.#words.map(quoted).join(" "),
    );
    const result = await type(shell, direct, {
      cwd: join(this.solutions, folder),
      env: this.#env,
    });
    const output = (result.stdout + result.stderr).replaceAll("\r", "");
    assertEquals(result.code, code, `${line}\n${output}`);
    return output;
  }

  /** Starts Gyre without a shell, so that it can be killed. */
  start(...args: string[]): Deno.ChildProcess {
    const [program, ...first] = this.#words;
    return new Deno.Command(program, {
      args: [...first, ...args],
      cwd: this.solutions,
      env: this.#env,
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
  }

  /** Returns the command lines of the processes that run a file of this learner. Windows can't list them. */
  async processes(): Promise<string[]> {
    if (isWindows) return [];
    const { stdout } = await outcome(["ps", "-A", "-ww", "-o", "args="]);
    const name = this.home.split(" ").at(-1)!;
    return stdout.split("\n").filter((line) => line.includes(name));
  }

  /** On Windows, this fails if a node still runs, as its working directory is in there. */
  remove(): void {
    rmSync(this.home, { recursive: true });
  }
}

/** Returns the shells of this machine that a printed command must suit. */
export async function shells(): Promise<Shell[]> {
  if (!isWindows) return ["sh"];
  const working: Shell[] = ["cmd"];
  for (const shell of ["powershell", "pwsh"] as const) {
    if (!findProgram(shell)) continue;
    const { stdout } = await type(shell, "1 + 1", {});
    if (stdout.trim() === "2") working.push(shell);
  }
  return working;
}

async function type(
  shell: Shell,
  line: string,
  options: Deno.CommandOptions,
): Promise<Outcome> {
  const script = new Uint16Array(
    Array.from(`${line}; exit $LASTEXITCODE`, (one) => one.charCodeAt(0)),
  );
  const encoded = btoa(String.fromCharCode(...new Uint8Array(script.buffer)));
  const args = shell === "sh"
    ? ["-c", line]
    : shell === "cmd"
    ? ["/d", "/s", "/c", `"${line}"`]
    : ["-NoProfile", "-EncodedCommand", encoded];
  const { code, stdout, stderr } = await new Deno.Command(shell, {
    ...options,
    args,
    windowsRawArguments: true,
    stdin: "null",
    signal: AbortSignal.timeout(MAX_MS),
  }).output();
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  return { code, stdout: text(stdout), stderr: text(stderr) };
}

async function task(...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await outcome(
    [Deno.execPath(), "task", "--quiet", ...args],
    { cwd: CHECKOUT },
  );
  assertEquals(code, 0, stdout + stderr);
}
