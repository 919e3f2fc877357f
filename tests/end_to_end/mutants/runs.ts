/** Runs `gyre test` on solutions and their mutants, one at a time. */
import { createHash } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { GYRE } from "../../support/gyre.ts";
import { latestRun } from "../../support/latest_run.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import {
  type Mutant,
  mutantsOf,
  type Solution,
  SOLUTIONS,
} from "./solutions.ts";

export interface Run extends Outcome {
  /** The project's folder, which also has `stdout.txt` and `stderr.txt`. */
  folder: string;
  /** The stored run's folder, with `messages.jsonl`. */
  stored: string;
}

export interface MutantRun extends Run {
  mutant: Mutant;
}

export interface RunOptions {
  /** Another checkout of Gyre to run. */
  checkout?: string | undefined;
  /** The parent of the runs' folders. The default is removed when the process ends. */
  keep?: string | undefined;
}

export interface SampleOptions extends RunOptions {
  solutions?: readonly Solution[];
  /** The seed of the sample. That of `gyre test` is always the same. */
  seed?: number;
  /** The names of mutants to run instead of a sample. */
  only?: readonly string[] | undefined;
}

const FAILURES_PER_SOLUTION = 15;
/** The exit codes of an invalid run and of a crash. */
const FAILED = [1, 255];
/** The exit codes of a valid run and of a run without a verdict. */
const NOT_FAILED = [0, 2];
const REPEATABLE = ["--virtual-time", "--seed=1", "--date=2026-01-01"];

function createProject(
  { name, solution, source }: Pick<Mutant, "name" | "solution" | "source">,
  { keep }: RunOptions,
): string {
  const folder = resolve(keep ?? temporaryFolder(), name);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  solution.language.writeProject(folder, source);
  return folder;
}

async function testProject(
  folder: string,
  { challenge, options, language }: Solution,
  { checkout }: RunOptions,
): Promise<Run> {
  const gyre: typeof GYRE = checkout === undefined
    ? GYRE
    : [Deno.execPath(), "run", "-A", resolve(checkout, "main.ts")];
  const args = [challenge, "--bin", language.file, ...options, ...REPEATABLE];
  const ended = await outcome([...gyre, "test", ...args], {
    cwd: folder,
    env: { PYTHONUNBUFFERED: "", PYTHONDONTWRITEBYTECODE: "" },
  });
  const write = (name: string, text: string) =>
    Deno.writeTextFileSync(join(folder, name), text);
  write("command.txt", `gyre test ${args.join(" ")}\n`);
  write("stdout.txt", ended.stdout);
  write("stderr.txt", ended.stderr);
  return { ...ended, folder, stored: latestRun(folder) };
}

/** Tests a solution without a change. */
export function runSolution(
  solution: Solution,
  options: RunOptions = {},
): Promise<Run> {
  const source = Deno.readTextFileSync(solution.path);
  const folder = createProject(
    { name: solution.name, solution, source },
    options,
  );
  return testProject(folder, solution, options);
}

/** Returns nothing if the mutant doesn't compile, passes, or gets no verdict. */
async function failureOf(
  mutant: Mutant,
  options: RunOptions,
): Promise<MutantRun | undefined> {
  const folder = createProject(mutant, options);
  if (await mutant.solution.language.compiles(folder)) {
    const run = await testProject(folder, mutant.solution, options);
    // Deno also exits with 1 if Gyre itself throws.
    if (FAILED.includes(run.code) && run.stdout !== "") {
      return { ...run, mutant };
    }
    if (!NOT_FAILED.includes(run.code)) {
      throw new Error(
        `gyre test broke on ${mutant.name}, with exit code ${run.code}: ${run.stderr}`,
      );
    }
  }
  rmSync(folder, { recursive: true });
  return undefined;
}

function shuffled(mutants: readonly Mutant[], seed: number): Mutant[] {
  const rank = ({ name }: Mutant) =>
    createHash("sha256").update(`${seed} ${name}`).digest().readUInt32BE();
  return mutants.toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Yields the runs of failing mutants. It tries each solution's mutants in a random
 * order until enough have failed, so all failing ones have the same chance.
 */
export async function* failingMutants(
  options: SampleOptions = {},
): AsyncGenerator<MutantRun> {
  const { solutions = SOLUTIONS, seed = 1, only } = options;
  for (const solution of solutions) {
    if (only?.every((name) => !name.startsWith(solution.name))) continue;
    let failures = 0;
    for (const mutant of shuffled(await mutantsOf(solution), seed)) {
      if (only && !only.includes(mutant.name)) continue;
      const run = await failureOf(mutant, options);
      if (run === undefined) continue;
      yield run;
      if (!only && ++failures === FAILURES_PER_SOLUTION) break;
    }
  }
}
