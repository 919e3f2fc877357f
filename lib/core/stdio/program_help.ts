/** The help of a program that runs a node. */
import type { CommandLine } from "../../util/command_line.ts";
import { collectFlags } from "./program_flags.ts";
import type { Program, Workloads } from "./program_types.ts";

/** The number of a workload's own options that fit into the summary of `-h`. */
const MAX_COMMON_OPTIONS = 2;

/** Describes a program, or its named workload, for the help. */
export function describeProgram(program: Program): CommandLine {
  const { name, does = "", version, workloads, named, workload } = program;
  const own = Object.keys(workload.options ?? {});
  const line: CommandLine = {
    name,
    does,
    examples: {
      "answer the messages in a file": "< input.jsonl",
      "give up on an RPC after 500 ms": "--rpc-timeout 500",
      "log every message": "--log-level debug",
    },
    about:
      "A node reads messages from stdin and writes messages to stdout, one JSON object per line. It logs to stderr.",
    flags: collectFlags(program),
    groups: {
      "Options of the workload": own,
      "The node's RPCs": ["rpc-timeout", "reap-interval", "first-msg-id"],
      "The node's limits": ["max-pending", "max-running", "max-line-bytes"],
    },
    common: [...own.slice(0, MAX_COMMON_OPTIONS), "rpc-timeout", "log-level"],
  };
  if (named !== undefined) {
    return { ...line, name: `${name} ${named}`, does: workload.does };
  }
  if (workloads === undefined) return { ...line, version };
  return { ...line, version, ...describeWorkloads(program, workloads) };
}

/** Returns the parts of the help that differ if none of the workloads is named. */
function describeWorkloads(
  program: Program,
  workloads: Workloads,
): Partial<CommandLine> {
  const { name, commands, examples } = program;
  const descriptions = Object.entries(workloads).map((
    [workload, { does }],
  ) => [workload, does]);
  const flags = collectFlags(program);
  const idFlag = {
    ...flags["first-msg-id"],
    default: describeFirstMsgIds(workloads),
  };
  const overview: Partial<CommandLine> = {
    usage: [
      commands ? "[WORKLOAD | COMMAND] [options]" : "[WORKLOAD] [options]",
    ],
    lists: {
      Commands: commands ?? {},
      Workloads: Object.fromEntries(descriptions),
    },
    flags: { ...flags, "first-msg-id": idFlag },
    notes: [`Run '${name} WORKLOAD --help' to see the workload's own options.`],
  };
  if (examples) overview.examples = examples;
  if (commands) overview.common = []; // the commands fill the screen
  return overview;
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
