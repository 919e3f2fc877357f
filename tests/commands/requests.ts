/**
 * Shows the requests that command lines lead to, without building or running
 * anything. Run as a script, it prints them for the working directory.
 */
import { fileURLToPath } from "node:url";
import { LEAKS_COMMAND } from "../../lib/commands/leaks/main.ts";
import type { ChallengeCommand } from "../../lib/commands/challenges/command.ts";
import { eachChallenge } from "../../lib/commands/challenges/each_challenge.ts";
import { needsBin } from "../../lib/commands/sim/arguments.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { TEST_COMMAND } from "../../lib/commands/test/main.ts";
import { isFile } from "../../lib/tools/languages/shared/folders.ts";
import { NotOneProgram } from "../../lib/tools/languages/shared/program_errors.ts";
import { plainResult } from "../../lib/tools/report/terminal/command_result.ts";
import type { Flags } from "../../lib/util/command_line.ts";
import { outcome } from "../support/outcome.ts";

/** Returns the arguments of each request, by command line. */
export async function requestsIn(
  cwd: string,
  lines: readonly string[],
): Promise<Record<string, string[]>> {
  const script = fileURLToPath(import.meta.url);
  const { stdout, stderr } = await outcome(
    [Deno.execPath(), "run", "--quiet", "-A", script, ...lines],
    { cwd },
  );
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

async function requestsOf(line: string): Promise<string[]> {
  const [name, ...args] = line.split(" ");
  const commands = {
    test: TEST_COMMAND,
    leaks: LEAKS_COMMAND,
    sim: { line: SIM, needsBin },
  };
  const requests: string[] = [];
  await eachChallenge<Flags, undefined>({
    ...commands[name as "test"] as ChallengeCommand<Flags, unknown>,
    search: undefined,
    prepare({ args, challenge, parsed: { values } }) {
      const isOneProgram = isFile("main.go") || isFile("cmd/a/main.go");
      if (challenge && String(values["bin"]) === "." && !isOneProgram) {
        throw new NotOneProgram("");
      }
      requests.push(args.join(" ").replaceAll("\\", "/"));
      const task = { options: undefined, errorGrade: "failed" } as const;
      return Promise.resolve({ ...task, needs: "machine" });
    },
    run: () => Promise.resolve(plainResult("valid", "")),
  }, args);
  return requests;
}

if (import.meta.main) {
  const { log } = console;
  console.log = () => {};
  const all: Record<string, string[]> = {};
  for (const line of Deno.args) all[line] = await requestsOf(line);
  log(JSON.stringify(all));
}
