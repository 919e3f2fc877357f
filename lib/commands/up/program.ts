/** Chooses the program of `gyre up`: one of Gyre's nodes, or the user's own. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import { problemWithProgram } from "../../tools/process/program_file.ts";
import type { HostOptions } from "../../tools/up/host.ts";
import { UsageError } from "../../util/command_line.ts";
import { didYouMean } from "../../util/suggest.ts";
import type { Self } from "../shared/commands.ts";
import { SUBCOMMANDS } from "../shared/nodes.ts";
import type { UpArguments } from "./flags.ts";

/**
 * The flags that choose between a workload's implementations, gossip or Raft,
 * with their defaults.
 */
const VARIANTS: Readonly<Record<string, string>> = {
  log: "gossip",
  on: "gossip",
};

/** The program that runs a node, and its command line for display. */
export type NodeProgram =
  & Pick<HostOptions, "file" | "args" | "workload" | "journals">
  & { command: string };

/**
 * Chooses the program for the nodes: one of Gyre's workloads, or the command
 * after `--`.
 *
 * @throws {UsageError} The arguments name no workload, and no program that can
 * start.
 */
export function chooseProgram(
  { positionals, rest }: UpArguments,
  self: Self,
): NodeProgram {
  const [workload, extra] = positionals;
  if (workload === undefined) return usersProgram(rest);
  if (!Object.hasOwn(SUBCOMMANDS, workload)) {
    const similar = didYouMean(workload, Object.keys(SUBCOMMANDS));
    const example = `gyre up -- ${positionals.join(" ")}`;
    throw new UsageError(
      `there is no workload '${workload}'${similar} (a program comes after --, as in ${example})`,
    );
  }
  if (extra !== undefined) {
    throw new UsageError(
      `Unexpected argument '${extra}' (arguments of the node come after --, as in gyre up ${workload} -- ${extra})`,
    );
  }
  return builtInProgram(workload, rest, self);
}

function builtInProgram(
  workload: string,
  args: string[],
  self: Self,
): NodeProgram {
  // Read only the flags that gyre up needs. The node validates all of them
  // itself.
  const text = { type: "string" } as const;
  const options = { journal: text, log: text, on: text };
  const { journal, ...values } =
    parseArgs({ args, options, strict: false }).values;
  // The workload's name includes its implementation, as in "kafka --log raft", unless that is the default.
  const variants = Object.entries(values)
    .filter(([name, value]) =>
      Object.hasOwn(VARIANTS, name) && value !== VARIANTS[name]
    )
    .map(([name, value]) => `--${name} ${value}`);
  return {
    file: self.file,
    args: [...self.args, workload, ...args],
    workload: [workload, ...variants].join(" "),
    journals: typeof journal === "string" ? journal : undefined,
    command: ["gyre", workload, ...args].join(" "),
  };
}

function usersProgram([program, ...args]: readonly string[]): NodeProgram {
  if (program === undefined) {
    throw new UsageError(
      "name a workload, such as gyre up lin-kv, or a program, such as gyre up -- ./node",
    );
  }
  const isPath = /[\\/]/.test(program);
  const installed = isPath ? undefined : findProgram(program);
  const file = installed ?? withExtension(resolve(program));
  const problem = problemWithProgram(file);
  if (problem !== undefined) throw new UsageError(problem);
  return {
    file,
    args,
    journals: undefined,
    command: [file, ...args].join(" "),
  };
}
