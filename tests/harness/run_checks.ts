/** Runs the checks of a table stage by stage, and prints each one's output when it ends. */
import { existsSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { root } from "../support/root.ts";
import { commandOf, type Form } from "./command.ts";
import { excerptOf, type Result, resultOf } from "./result.ts";
import { type Check, STAGES } from "./table.ts";

/** A check that hangs is ended after this time. Deno has then said which tests still run. */
const LIMIT_MINUTES = { short: 10, all: 40, full: 40 };
/** The number of lines in which the end repeats the failures. */
const SUMMARY_LINES = 38;

/** Runs the checks, and returns the exit code. The last line is "N passed, N failed". */
export async function runChecks(
  checks: readonly [name: string, Check][],
  form: Form,
): Promise<number> {
  const results: Result[] = [];
  for (const [stage, width] of Object.entries(STAGES)) {
    const queue = checks.filter(([, check]) => check.stage === stage).values();
    await Promise.all(Array.from({ length: width }, async () => {
      for (const [name, check] of queue) {
        const missing = check.needsVariable;
        if (missing && !Deno.env.has(missing)) {
          console.log(`== ${name}: not checked, as ${missing} is not set`);
        } else results.push(await run(name, check, form));
      }
    }));
    if (stage === "static" && results.some(({ failed }) => failed > 0)) {
      console.log("== the other checks don't run after this failure");
      break;
    }
  }
  return summarize(results);
}

async function run(name: string, check: Check, form: Form): Promise<Result> {
  const startMs = performance.now();
  const { isSuccess, output: coloured } = await execute(check, form)
    .catch((error) => ({ isSuccess: false, output: String(error) }));
  const output = stripVTControlCharacters(coloured);
  const result = resultOf(name, isSuccess, output);
  const seconds = (ms: number) => `${Math.round(ms / 1000)} s`;
  const now = performance.now();
  console.log(
    `== ${name} (${seconds(now - startMs)}, ended after ${seconds(now)})`,
  );
  // `deno check` lists each file.
  console.log(output.replace(/^(Check|Download) \S+\n/gm, "").trimEnd());
  if (result.failed > 0) console.log(`FAILED: ${name}`);
  return result;
}

async function execute(check: Check, form: Form) {
  const { file, args, env } = await commandOf(check, form);
  const builds = Object.entries(check.reuses ?? {}).filter(([, path]) =>
    existsSync(path)
  );
  // Not node:child_process, which would give another Deno all permissions.
  const child = new Deno.Command(file, {
    args,
    cwd: root,
    env: { ...Object.fromEntries(builds), ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  let output = "";
  const collect = async (stream: typeof child.stdout) => {
    for await (const text of stream.pipeThrough(new TextDecoderStream())) {
      output += text;
    }
  };
  const ended = Promise.all([
    child.status,
    collect(child.stdout),
    collect(child.stderr),
  ]);
  const limit = Promise.withResolvers<undefined>();
  const timer = setTimeout(
    () => limit.resolve(undefined),
    LIMIT_MINUTES[form] * 60_000,
  );
  const [status] = await Promise.race([ended, limit.promise]) ?? [];
  clearTimeout(timer);
  if (status) return { isSuccess: status.success, output };
  child.kill();
  output += `\nThe check was ended after ${LIMIT_MINUTES[form]} minutes.`;
  return { isSuccess: false, output };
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
