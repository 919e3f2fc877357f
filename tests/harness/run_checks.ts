/** Runs all checks, stage by stage. */
import { join } from "node:path";
import type { Form } from "./command.ts";
import { Progress } from "./progress.ts";
import { excerptOf, type Result, resultOf } from "./result.ts";
import { runCommand } from "./run_command.ts";
import { changesSince, snapshotOf } from "./snapshot.ts";
import { type Checks, type Command, commandsOf, type Stage } from "./check.ts";

/** The number of lines in which the end repeats the failures. */
const SUMMARY_LINES = 38;

export interface RunOptions {
  /** The path of the checkout. */
  cwd: string;
  /** The form of all checks except the long ones, which are always short. */
  form: Form;
  /** Whether to skip the checks that the previous run passed with the same files. */
  resumes: boolean;
  isPortableOnly: boolean;
}

/** A command of a check, as this run executes it. */
interface Job {
  /** The check's name, and the command's number if there are several. */
  name: string;
  command: Command;
  form: Form;
}

/** Runs the checks, and returns the exit code. The last line is "N passed, N failed". */
export async function runChecks(
  stages: readonly Stage[],
  options: RunOptions,
): Promise<number> {
  const { cwd, form, resumes } = options;
  const snapshot = await snapshotOf(cwd);
  const progress = new Progress<number>(
    join(cwd, `dist/checks-${form}.json`),
    snapshot,
  );
  if (!resumes) {
    console.log("== after an interruption, repeat this command with --resume");
  } else if (!progress.resume()) {
    console.log(
      "== starting anew: there is no run of this form and these files to resume",
    );
  }
  progress.save();

  const results: Result[] = [];
  const run = async ({ name, command, form }: Job): Promise<void> => {
    const passed = progress.done.get(name);
    if (passed !== undefined) {
      console.log(`== ${name}: passed in the previous run`);
      results.push({ name, output: "", passed, failed: 0 });
    } else if (command.needsVariable && !Deno.env.has(command.needsVariable)) {
      console.log(
        `== ${name}: not checked, as ${command.needsVariable} is not set`,
      );
    } else {
      const result = await runCommand(name, command, form, cwd);
      results.push(result);
      if (result.failed === 0) progress.done.set(name, result.passed);
      progress.save();
    }
  };

  for (const { checks, jobs, isRequired } of stages) {
    const mustStop = () =>
      isRequired && results.some(({ failed }) => failed > 0);
    const queue = jobsOf(checks, form)
      .filter((job) => isChosen(job, options)).values();
    await Promise.all(Array.from({ length: jobs }, async () => {
      for (const job of queue) {
        if (!mustStop()) await run(job);
      }
    }));
    if (mustStop()) {
      console.log("== the other checks don't run after this failure");
      break;
    }
  }

  const leftOut = stages.flatMap(({ checks }) => jobsOf(checks, form))
    .filter((job) => !isChosen(job, options)).map(({ name }) => name);
  if (leftOut.length > 0) console.log(`== not checked: ${leftOut.join(", ")}`);

  const changes = await changesSince(snapshot, cwd);
  if (changes !== "") {
    results.push(resultOf("files changed during the run", false, changes));
    // Some checks have seen other files than those of the snapshot.
    progress.done.clear();
    progress.save();
  }
  return summarize(results);
}

function jobsOf(checks: Checks, form: Form): Job[] {
  return Object.entries(checks).flatMap(([name, check]) =>
    commandsOf(check).map((command, index, { length }) => ({
      name: length === 1 ? name : `${name} ${index + 1}/${length}`,
      command,
      form: check.isLong ? "short" : form,
    }))
  );
}

function isChosen(
  { command }: Job,
  { form, isPortableOnly }: RunOptions,
): boolean {
  if (isPortableOnly) return command.isPortable === true;
  return form === "full" || command.coveredBy === undefined;
}

function summarize(results: readonly Result[]): number {
  const failures = results.filter(({ failed }) => failed > 0);
  if (failures.length > 0) console.log("== failures");
  const lines = Math.max(1, Math.floor(SUMMARY_LINES / failures.length) - 1);
  for (const failure of failures) {
    console.log(`-- ${failure.name}\n${excerptOf(failure, lines).join("\n")}`);
  }
  const sum = (count: "passed" | "failed") =>
    results.reduce((total, result) => total + result[count], 0);
  console.log(`${sum("passed")} passed, ${sum("failed")} failed`);
  return failures.length > 0 ? 1 : 0;
}
