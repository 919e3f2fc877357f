/** Chooses the program of `gyre up`: one of Gyre's nodes, or the user's own. */
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import { problemWithProgram } from "../../tools/process/program_file.ts";
import type { HostOptions } from "../../tools/up/host.ts";
import { UsageError } from "../../util/command_line.ts";
import { didYouMean } from "../../util/suggest.ts";
import type { Self } from "../commands.ts";
import { SUBCOMMANDS } from "../nodes.ts";
import type { UpArguments } from "./flags.ts";

/**
 * The flags that choose between a workload's implementations, gossip or Raft,
 * with their defaults.
 */
const VARIANTS: Readonly<Record<string, string>> = {
  log: "gossip",
  on: "gossip",
};

/** The directory of the journals that the user gives no other place. */
const DATA_DIRECTORY = "gyre-data";

type UpOptions = UpArguments["values"];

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
  { positionals, rest, values }: UpArguments,
  self: Self,
): NodeProgram {
  const [workload, extra] = positionals;
  if (workload === undefined) return usersProgram(rest, values);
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
  return builtInProgram(workload, rest, values, self);
}

function builtInProgram(
  workload: string,
  args: string[],
  options: UpOptions,
  self: Self,
): NodeProgram {
  // Read only the flags that gyre up needs. The node validates all of them
  // itself.
  const text = { type: "string" } as const;
  const flags = { journal: text, log: text, on: text };
  const { journal, ...values } =
    parseArgs({ args, options: flags, strict: false }).values;
  // The workload's name includes its implementation, as in "kafka --log raft", unless that is the default.
  const variants = Object.entries(values)
    .filter(([name, value]) =>
      Object.hasOwn(VARIANTS, name) && value !== VARIANTS[name]
    )
    .map(([name, value]) => `--${name} ${value}`);
  const journals = chooseJournals(workload, journal, values, options);
  const journalArgs = journals !== undefined && journal === undefined
    ? [`--journal=${journals}`]
    : [];
  return {
    file: self.file,
    args: [...self.args, workload, ...journalArgs, ...args],
    workload: [workload, ...variants].join(" "),
    journals,
    command: ["gyre", workload, ...args].join(" "),
  };
}

/**
 * Returns the directory of the journals of Gyre's nodes; `undefined` if they have none.
 *
 * @param journal The value of the node's own option `--journal`.
 * @param variants The node's options that choose its implementation.
 */
function chooseJournals(
  workload: string,
  journal: string | boolean | undefined,
  variants: Readonly<Record<string, unknown>>,
  { journals, cluster, "in-memory": isInMemory }: UpOptions,
): string | undefined {
  const given = typeof journal === "string" ? journal : journals;
  if (isInMemory && given !== undefined) {
    throw new UsageError(
      `--in-memory keeps no journals, but ${given} is given for them: leave out one of the two`,
    );
  }
  if (typeof journal === "string") return journal;
  if (usesRaft(workload, variants)) {
    return isInMemory
      ? undefined
      : given ?? join(DATA_DIRECTORY, cluster, workload);
  }
  if (given === undefined) return undefined;
  throw new UsageError(
    `--journals needs Raft: these nodes of ${workload} store no state`,
  );
}

function usesRaft(
  workload: string,
  variants: Readonly<Record<string, unknown>>,
): boolean {
  const options = SUBCOMMANDS[workload]?.options ?? {};
  const variant = Object.keys(VARIANTS).find((name) => name in options);
  return variant === undefined
    ? "journal" in options
    : variants[variant] === "raft";
}

function usersProgram(
  [program, ...args]: readonly string[],
  { journals, "in-memory": isInMemory }: UpOptions,
): NodeProgram {
  if (program === undefined) {
    throw new UsageError(
      "name a workload, such as gyre up lin-kv, or a program, such as gyre up -- ./node",
    );
  }
  if (isInMemory) {
    throw new UsageError(
      "--in-memory is for Gyre's own nodes: a program decides itself where it keeps its data",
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
    journals,
    command: [file, ...args].join(" "),
  };
}
