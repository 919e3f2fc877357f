/** Runs `gyre test` in virtual time, with nodes that are functions. */
import { TestRun } from "../../../lib/tools/runner/run.ts";
import { testCommand } from "../test_command.ts";
import { endedRun, verdictLines } from "../verdict_lines.ts";
import { fakeMachine, type FakeProgram } from "./fake_machine.ts";
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";

/**
 * @param line The arguments, without `--bin`.
 * @param interruptMs The time of a Ctrl-C.
 */
export async function testProgram(
  line: string,
  program: FakeProgram,
  interruptMs?: number,
) {
  const args = line.split(" ");
  const command = testCommand(args);
  const failFast = args.includes("--fail-fast");
  const stopsIfMalformed = args.includes("--watch");
  const options = { ...command.options, seed: 1, failFast, stopsIfMalformed };
  const machine = fakeMachine(program);
  const run = new TestRun(options, machine, { print() {} });
  if (interruptMs !== undefined) {
    machine.time.sleep(interruptMs).then(() => run.cutShort("interrupted"));
  }
  const result = await run.run();
  const summary = diagnose(endedRun(result, options, { ...command, args }));
  const text = verdictLines(summary).join("\n");
  const { row } = summary.diagnosis.story.headline;
  return { ...summary, result, options, text, row };
}
