/** Runs the core's tests in a temporary copy of the checkout. */
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "../../../support/permissions.ts";
import { root } from "../../../support/root.ts";

/** A mutant may loop or allocate forever. It gets this multiple of the unbroken code's time, and some more. */
const TIME_FACTOR = 4;
const EXTRA_MS = 5000;
const HEAP_MIB = 1024;

const COPIED = [
  "deno.json",
  "package.json",
  "main.ts",
  "examples",
  "lib",
  "playground",
  "scripts",
  "tests",
  "vendor",
];

export type Outcome = "failed" | "timed out" | "survived";

/** Test files that pass with the unbroken code. Without paths, they are those of a plain `deno test`. */
export interface Tests {
  paths: readonly string[];
  timeoutMs: number;
}

/** A copy of the checkout, which is removed when the process ends. */
export class Copy {
  readonly #folder: string = temporaryFolder("gyre-mutants-");

  constructor() {
    for (const name of COPIED) {
      const from = fileURLToPath(new URL(name, root));
      if (!existsSync(from)) continue;
      cpSync(from, join(this.#folder, name), {
        recursive: true,
        dereference: true,
      });
    }
  }

  read(file: string): string {
    return Deno.readTextFileSync(join(this.#folder, file));
  }

  /** Times tests with the unbroken code. Exits if they fail. */
  async baseline(paths: readonly string[]): Promise<Tests> {
    const start = performance.now();
    const { success, stdout, stderr } = await this.#test(paths);
    if (!success) {
      const output = await new Blob([stdout, stderr]).text();
      console.error(`The tests fail without a mutant:\n${output}`);
      Deno.exit(1); // An uncaught error would leave the copy behind.
    }
    const ms = Math.ceil(performance.now() - start);
    return { paths, timeoutMs: TIME_FACTOR * ms + EXTRA_MS };
  }

  /** Replaces a file's source while it runs groups of tests, until one fails. */
  async outcomeOf(
    file: string,
    source: string,
    groups: readonly Tests[],
  ): Promise<Outcome> {
    const original = this.read(file);
    Deno.writeTextFileSync(join(this.#folder, file), source);
    try {
      for (const { paths, timeoutMs } of groups) {
        const signal = AbortSignal.timeout(timeoutMs);
        const { success } = await this.#test(paths, signal);
        if (!success) return signal.aborted ? "timed out" : "failed";
      }
      return "survived";
    } finally {
      Deno.writeTextFileSync(join(this.#folder, file), original);
    }
  }

  #test(
    paths: readonly string[],
    signal?: AbortSignal,
  ): Promise<Deno.CommandOutput> {
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "test",
        "--no-check", // A type error must not count as a catch.
        "--fail-fast",
        `--v8-flags=--max-old-space-size=${HEAP_MIB}`,
        ...paths,
      ],
      cwd: this.#folder,
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    // An endless loop would never run a listener for SIGTERM.
    const kill = (): void => child.kill("SIGKILL");
    signal?.addEventListener("abort", kill);
    return child.output().finally(() =>
      signal?.removeEventListener("abort", kill)
    );
  }
}
