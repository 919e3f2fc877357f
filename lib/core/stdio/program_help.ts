/** Builds the `--help` content of a program that runs a node. */
import type { CommandLine, Flags } from "../../util/command_line.ts";
import { collectFlags } from "./program_flags.ts";
import type { Program, Workloads } from "./program_types.ts";

/** The number of a workload's own options that fit into the summary of `-h`. */
const MAX_SUMMARY_OPTIONS = 2;

/**
 * Returns the help content for the workload given on the command line, or for
 * the whole program if no workload is given.
 */
export function describeProgram(program: Program): CommandLine {
  const {
    name,
    does = "",
    version,
    workloads,
    workloadArgument,
    workload,
  } = program;
  const workloadOptionNames = Object.keys(workload.options ?? {});
  const baseHelp: CommandLine = {
    name,
    does,
    examples: {
      "answer the messages in a file": "< input.jsonl",
      "give up on an RPC after 500 ms": "--rpc-timeout 500",
      "log every message": "--log-level debug",
    },
    about:
      "A node reads messages from stdin and writes messages to stdout, one JSON object per line. It logs to stderr.",
    flags: describeFlags(program, program.workload.firstMsgId ?? "random"),
    groups: {
      "Options of the workload": workloadOptionNames,
      "The node's RPCs": ["rpc-timeout", "reap-interval", "first-msg-id"],
      "The node's limits": ["max-pending", "max-running", "max-line-bytes"],
    },
    // The options in the summary of `-h`.
    common: [
      ...workloadOptionNames.slice(0, MAX_SUMMARY_OPTIONS),
      "rpc-timeout",
      "log-level",
    ],
  };
  if (workloadArgument !== undefined) {
    return {
      ...baseHelp,
      name: `${name} ${workloadArgument}`,
      does: workload.does,
    };
  }
  if (workloads === undefined) return { ...baseHelp, version };
  return { ...baseHelp, version, ...describeWorkloads(program, workloads) };
}

/** Returns the help sections that give an overview of all workloads. */
function describeWorkloads(
  program: Program,
  workloads: Workloads,
): Partial<CommandLine> {
  const { name, commands, examples } = program;
  const descriptions = Object.entries(workloads)
    .map(([workloadName, { does }]) => [workloadName, does] as const);
  const overview: Partial<CommandLine> = {
    usage: [
      commands ? "[WORKLOAD | COMMAND] [options]" : "[WORKLOAD] [options]",
    ],
    lists: {
      Commands: commands ?? {},
      Workloads: Object.fromEntries(descriptions),
    },
    flags: describeFlags(program, describeFirstMsgIds(workloads)),
    notes: [`Run '${name} WORKLOAD --help' to see the workload's own options.`],
  };
  if (examples) overview.examples = examples;
  // The list of commands leaves no room for options in the summary of `-h`.
  if (commands) overview.common = [];
  return overview;
}

/** Returns a program's flags, with a default for `--first-msg-id`. */
function describeFlags(program: Program, firstMsgId: string | number): Flags {
  const flags = collectFlags(program);
  const idFlag = { ...flags["first-msg-id"], default: firstMsgId };
  return { ...flags, "first-msg-id": idFlag };
}

/** Lists the defaults of `--first-msg-id`, as in "random; 0 for the workload echo". */
function describeFirstMsgIds(workloads: Workloads): string {
  const defaults = ["random"];
  for (const [name, { firstMsgId }] of Object.entries(workloads)) {
    if (firstMsgId === undefined) continue;
    defaults.push(`${firstMsgId} for the workload ${name}`);
  }
  return defaults.join("; ");
}
