/** Runs all checks, stage by stage. */
import { join } from "node:path";
import type { Form } from "./command.ts";
import { Progress } from "./progress.ts";
import { excerptOf, type Result, resultOf } from "./result.ts";
import { runCheck } from "./run_check.ts";
import { changesSince, snapshotOf } from "./snapshot.ts";
import type { Check, Stage } from "./table.ts";

/** The number of lines in which the end repeats the failures. */
const SUMMARY_LINES = 38;

export interface RunOptions {
  /** The path of the checkout. */
  cwd: string;
  /** The form of all checks except the searches, which are always short. */
  form: Form;
  /** Whether to skip the checks that the previous run passed with the same files. */
  resumes: boolean;
  isPortableOnly: boolean;
}

/** Runs the checks, and returns the exit code. The last line is "N passed, N failed". */
export async function runChecks(
  stages: readonly Stage[],
  { cwd, form, resumes, isPortableOnly }: RunOptions,
): Promise<number> {
  const snapshot = await snapshotOf(cwd);
  const progress = new Progress(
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
  const run = async (name: string, check: Check): Promise<void> => {
    const passed = progress.passed.get(name);
    if (passed !== undefined) {
      console.log(`== ${name}: passed in the previous run`);
      results.push({ name, output: "", passed, failed: 0 });
    } else if (check.needsVariable && !Deno.env.has(check.needsVariable)) {
      console.log(
        `== ${name}: not checked, as ${check.needsVariable} is not set`,
      );
    } else {
      const result = await runCheck(
        name,
        check,
        check.isSearch ? "short" : form,
        cwd,
      );
      results.push(result);
      if (result.failed === 0) progress.passed.set(name, result.passed);
      progress.save();
    }
  };

  for (const { checks, jobs, isRequired } of stages) {
    const mustStop = () =>
      isRequired && results.some(({ failed }) => failed > 0);
    const queue = Object.entries(checks)
      .filter(([, { isPortable }]) => isPortable || !isPortableOnly).values();
    await Promise.all(Array.from({ length: jobs }, async () => {
      for (const [name, check] of queue) {
        if (!mustStop()) await run(name, check);
      }
    }));
    if (mustStop()) {
      console.log("== the other checks don't run after this failure");
      break;
    }
  }

  const changes = await changesSince(snapshot, cwd);
  if (changes !== "") {
    results.push(resultOf("files changed during the run", false, changes));
    // Some checks have seen other files than those of the snapshot.
    progress.passed.clear();
    progress.save();
  }
  return summarize(results);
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
