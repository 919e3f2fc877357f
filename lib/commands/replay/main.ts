/** `gyre replay`: gives one node the input that it had in a stored run. */
import process from "node:process";
import { readScript } from "../../tools/debugging/node_script.ts";
import { checkNode, openRun } from "../../tools/debugging/stored_run.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { unlessInterrupted } from "../program/build.ts";
import { EXIT_INTERRUPTED, type Self } from "../commands.ts";
import { refuseCommandAsBin } from "../suggestions/command_as_bin.ts";
import { typedCommand } from "../suggestions/typed_command.ts";
import { REPLAY, type ReplayArguments } from "./flags.ts";
import { prepareProgram } from "./program.ts";
import { Session } from "./session.ts";

const NODE_ID = /^n\d+$/;

/** Runs `gyre replay`, and returns its exit code. */
export function main(
  args: readonly string[],
  self: Pick<Self, "typed"> = { typed: ["gyre"] },
): Promise<number> {
  const start = typedCommand([...self.typed, "replay"], process);
  const running = runCommand(REPLAY, args, (parsed) => {
    const typed = { start, flags: REPLAY.flags, args };
    refuseCommandAsBin(parsed.values.bin ?? "", typed);
    return replay(parsed);
  });
  return unlessInterrupted(running, EXIT_INTERRUPTED);
}

async function replay(parsed: ReplayArguments): Promise<number> {
  const { positionals: [node, path, extra], values } = parsed;
  const hasSecondNode = path !== undefined && NODE_ID.test(path);
  if (node === undefined || extra !== undefined || hasSecondNode) {
    throw new UsageError(
      "name one node, and then the run, as in gyre replay n1 store/latest. Arguments for the program follow after --",
    );
  }
  const run = await openRun(path);
  checkNode(run, node);
  const script = await readScript(run, node);
  if (script.inputs.length === 0) {
    throw new UsageError(`${node} got no input in this run`);
  }
  if (run.title) console.error(run.title);
  const program = await prepareProgram(run, parsed);
  if (run.leftOut.messages > 0) {
    console.error("Only the start of this long run is stored.");
  }
  return await new Session(node, script, program, values).run();
}
