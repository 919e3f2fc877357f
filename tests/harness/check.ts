/** The type of the table's rows, and helpers to write them. */
import { fileURLToPath } from "node:url";
import { root } from "../support/root.ts";

/** A command of Deno, in a full and a short form. */
export interface Command {
  /** Deno's arguments for the full form. */
  full: string;
  /** Those for the short form, if it differs by more than `GYRE_FORM`. */
  short?: string;
  /** Only the tests whose names match one of these run in the short form. */
  shortTests?: readonly string[];
  /** Those for a script with options of its own. If the check is given options, only this script runs. */
  script?: string;
  /** The npm package of another Deno that runs it. */
  deno?: string;
  /** The npm package of the runtime for its nodes, which becomes `GYRE_NODE`. */
  node?: string;
  env?: Record<string, string>;
  /** Variables for builds of earlier stages. They are set only if all checks run, and the build exists. */
  reuses?: Record<string, string>;
  /** A run of all checks skips it unless this variable is set. */
  needsVariable?: string;
  /** Whether the workflow also runs it on macOS and Windows. There, it runs for each change. */
  isPortable?: true;
  /** Leaves it to `--all`. The value names the tests that cover its code for each change. */
  coveredBy?: string;
}

/** A name for `deno task verify`. It has one command, or several that don't depend on each other. */
export type Check = (Command | { commands: readonly Command[] }) & {
  does: string;
  /** A paragraph for `deno task verify NAME --help`. */
  details?: string;
  /** Marks a long check. `--all` runs its short form, and the weekly workflow its full form. */
  isLong?: true;
};

export function commandsOf(check: Check): readonly Command[] {
  return "commands" in check ? check.commands : [check];
}

export type Checks = Readonly<Record<string, Check>>;

/** Checks that may run at the same time. */
export interface Stage {
  title: string;
  checks: Checks;
  /** The number of commands that run at once. */
  jobs: number;
  /** Whether a failure ends the whole run. */
  isRequired?: true;
}

function inDist(name: string): string {
  return fileURLToPath(new URL(`dist/${name}`, root));
}

export const BINARY = {
  GYRE_BIN: inDist(Deno.build.os === "windows" ? "gyre.exe" : "gyre"),
};

/** Runs the rest of the line on a terminal, without the variables of CI. */
export const AS_TYPED = "run -A tests/harness/as_typed.ts";

/** The option of `deno test` that gives each test a time limit. */
export const TIME_LIMIT = "--preload=./tests/harness/time_limit.ts";

/** Returns the arguments that run test files. Their paths are relative to `tests/`, and may have wildcards. */
export function tests(...paths: string[]): string {
  const files = paths.map((path) => `tests/${path}.ts`);
  return `test --no-check --parallel -A ${TIME_LIMIT} ${files.join(" ")}`;
}

/** Returns the forms of a script, given the options of the short one. */
export function script(
  command: string,
  shortOptions: string,
): Command {
  return {
    full: `run ${command}`,
    short: `run ${command} ${shortOptions}`,
    script: `run ${command}`,
  };
}
