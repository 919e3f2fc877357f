/** Warns of arguments of `gyre test` that probably don't mean what the user thinks. */
import { CHALLENGES } from "../../testing/maelstrom/challenges.ts";
import { endOfOptions } from "../challenges/raw_arguments.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import type { TestCommand } from "../test_options/options.ts";

/** Returns the warnings of a command, and adds those for likely misunderstandings. */
export function collectWarnings(
  command: TestCommand,
  args: readonly string[],
  gyre: string,
): string[] {
  const warnings = [...command.warnings];
  const [id = "", ...otherIds] = command.options.nodeIds;
  if (otherIds.length === 0 && /^\d+$/.test(id)) {
    warnings.push(
      `there is one node, with the id "${id}", as in Maelstrom. For a number of nodes, use --node-count ${id}`,
    );
  }
  if (command.hasDefaultWorkload) {
    warnings.push(describeDefaultWorkload(command, args, gyre));
  }
  return warnings;
}

/** Users rarely intend the default workload. They may have put their challenge after the options. */
function describeDefaultWorkload(
  { options: { workload, args: programArgs } }: TestCommand,
  args: readonly string[],
  gyre: string,
): string {
  const usualAdvice =
    `the workload is ${workload}. For another, use -w, or start with a challenge: gyre test 3b --bin …`;
  const id = programArgs.find((word) => CHALLENGES.has(word));
  if (id === undefined) return usualAdvice;
  const index = args.lastIndexOf(id);
  const isBeforeDashes = index !== -1 && index < endOfOptions(args);
  if (!isBeforeDashes) return usualAdvice;
  const meant = shellCommand(gyre, ["test", id, ...args.toSpliced(index, 1)]);
  return `as in Maelstrom, ${id} is an argument for the program, and the workload is ${workload}. For challenge ${id}, run: ${meant}`;
}
