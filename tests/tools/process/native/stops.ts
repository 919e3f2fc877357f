/** Counts the stops of traced nodes. Unlike a time, that count doesn't depend on the machine's load. */
import { Tracee } from "../../../../lib/tools/process/native/tracee.ts";
import { openMachine } from "../../../../lib/tools/process/open_machine.ts";
import { TestRun } from "../../../../lib/tools/runner/run.ts";
import { testCommand } from "../../../support/test_command.ts";

/** Runs a test with seed 1 in virtual time. Returns the number of stops for each message to a node. */
export async function stopsPerMessage(
  bin: string,
  words: readonly string[],
): Promise<number> {
  const command = testCommand([...words, "--virtual-time"]);
  const options = { ...command.options, bin, seed: 1 };
  const machine = await openMachine(options);
  const { resume } = Tracee.prototype;
  let stops = 0;
  Tracee.prototype.resume = function (...args): void {
    stops++;
    resume.apply(this, args);
  };
  try {
    const { outcome, messages } = await new TestRun(options, machine, {
      print() {},
    }).run();
    if (outcome !== "valid") throw new Error(`the test is ${outcome}`);
    return stops /
      messages.filter(({ dest }) => options.nodeIds.includes(dest)).length;
  } finally {
    Tracee.prototype.resume = resume;
    machine.close();
  }
}
