/** Runs one command among many, and prints its output when it ends. */
import { existsSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { type Form, invocationOf } from "./command.ts";
import { type Result, resultOf } from "./result.ts";
import type { Command } from "./check.ts";

/** A command that hangs is ended after this time. Deno has then said which tests still run. */
const LIMIT_MINUTES = { short: 20, full: 40 };

export async function runCommand(
  name: string,
  command: Command,
  form: Form,
  cwd: string,
): Promise<Result> {
  const startMs = performance.now();
  const { isSuccess, output: coloured } = await execute(command, form, cwd)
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

async function execute(
  command: Command,
  form: Form,
  cwd: string,
): Promise<{ isSuccess: boolean; output: string }> {
  const { file, args, env } = await invocationOf(command, form);
  const builds = Object.entries(command.reuses ?? {}).filter(([, path]) =>
    existsSync(path)
  );
  // Not node:child_process, which would give another Deno all permissions.
  const child = new Deno.Command(file, {
    args,
    cwd,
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
