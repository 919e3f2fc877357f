/** Reads the command line of a program that runs a node. */
import { closestName, didYouMean } from "../../util/suggest.ts";
import {
  type FlagValues,
  isOption,
  parseValues,
  UsageError,
} from "../../util/usage.ts";
import type { AnyNode } from "../node/node.ts";
import type { LogLevel, NodeOptions } from "../node/options.ts";
import { type Log, refuseOtherWorkloads } from "./other_workloads.ts";
import {
  collectFlags,
  pickWorkloadValues,
  type ProgramFlags,
} from "./program_flags.ts";
import type {
  Program,
  ProgramOptions,
  SetUp,
  Workloads,
} from "./program_types.ts";

/** A node to run, with the options from the command line. */
export interface NodeCommand {
  /** Sets up a node. `log` gets warnings about requests of other workloads. */
  setUp: (node: AnyNode, log?: Log) => void;
  nodeOptions: NodeOptions;
  serveOptions: { maxLineBytes: number; logLevel: LogLevel };
}

/** The result of reading a command line: text to print, or a node to run. */
export type ParsedCommand = { text: string } | NodeCommand;

type NamedProgramOptions = ProgramOptions & { name: string };

/**
 * Reads a command line.
 *
 * @param definition The function that sets up the node, or workloads by name. The first argument selects one of them.
 * @throws {UsageError} The command line is invalid.
 */
export async function readCommandLine(
  definition: SetUp | Workloads,
  args: readonly string[],
  about: NamedProgramOptions,
): Promise<ParsedCommand> {
  const isHelpCommand = args[0] === "help" &&
    !Object.hasOwn(definition, "help");
  if (isHelpCommand) args = withHelpFlag(args.slice(1));
  const program = typeof definition === "function"
    ? singleNodeProgram(definition, about)
    : selectWorkload(definition, args, about);
  const flagArgs = program.named === undefined ? args : args.slice(1);
  const values = await readFlags(program, flagArgs);
  if (values === "help") {
    // A node starts sooner without these modules.
    const { formatHelp } = await import("../../util/help.ts");
    const { describeProgram } = await import("./program_help.ts");
    return { text: formatHelp(describeProgram(program), args) };
  }
  if (about.version !== undefined && values.version) {
    return { text: `${about.name} ${about.version}` };
  }
  return await loadNode(program, values);
}

/** Ends the arguments with one flag for help, so that `help echo` means `echo --help`. */
function withHelpFlag(args: readonly string[]): string[] {
  const isHelp = (arg: string) => arg === "--help" || arg === "-h";
  const others = args.filter((arg) => !isHelp(arg));
  return [...others, args.find(isHelp) ?? "--help"];
}

function singleNodeProgram(setUp: SetUp, about: NamedProgramOptions): Program {
  const workload = { does: "", load: () => setUp };
  return { ...about, workloads: undefined, named: undefined, workload };
}

/** Selects the workload that the first argument names, or else the first workload. */
function selectWorkload(
  workloads: Workloads,
  args: readonly string[],
  about: NamedProgramOptions,
): Program {
  const byName = new Map(Object.entries(workloads));
  const [first] = args;
  if (first !== undefined && !isOption(first)) {
    const workload = byName.get(first);
    if (workload) return { ...about, workloads, named: first, workload };
    const known = Object.keys({ ...about.commands, ...workloads });
    throw usageErrorWithHint(
      `there is no workload '${first}'${didYouMean(first, known)}`,
    );
  }
  const misplaced = args.find((arg) => byName.has(arg));
  if (misplaced) {
    throw usageErrorWithHint(
      `the workload must be the first argument: ${about.name} ${misplaced} …`,
    );
  }
  const [workload] = byName.values();
  if (!workload) throw new TypeError("Cannot run a program without workloads");
  return { ...about, workloads, named: undefined, workload };
}

async function readFlags(
  program: Program,
  args: readonly string[],
): Promise<FlagValues<ProgramFlags> | "help"> {
  const flags = collectFlags(program);
  // Deno takes 10 ms to load `node:util`, which the parser needs.
  if (args.length === 0) return parseValues(flags, new Map());
  const { parseFlags } = await import("../../util/parse_flags.ts");
  try {
    const parsed = parseFlags({ flags }, args);
    return parsed === "help" ? parsed : parsed.values;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw usageErrorWithHint(
      error.message + suggestWorkload(program, error.unknownOption),
    );
  }
}

/** Suggests the workload that has an unknown option: `: did you mean gyre broadcast --aim?`. */
function suggestWorkload(
  { name, workloads = {} }: Program,
  unknownOption = "",
): string {
  const calls = new Map<string, string>();
  for (const [workload, { options = {} }] of Object.entries(workloads)) {
    for (const option of Object.keys(options)) {
      if (calls.has(option)) continue;
      calls.set(option, `${name} ${workload} --${option}`);
    }
  }
  const option = closestName(unknownOption, [...calls.keys()]);
  return option === undefined ? "" : `: did you mean ${calls.get(option)}?`;
}

/** An error that refers to the help. */
function usageErrorWithHint(reason: string): UsageError {
  return new UsageError(`${reason} (try --help)`);
}

async function loadNode(
  program: Program,
  values: FlagValues<ProgramFlags>,
): Promise<NodeCommand> {
  const { workload } = program;
  const setUp = await workload.load(pickWorkloadValues(workload, values));
  return {
    nodeOptions: {
      rpcTimeoutMs: values["rpc-timeout"],
      reapIntervalMs: values["reap-interval"],
      maxPending: values["max-pending"],
      maxRunning: values["max-running"],
      firstMsgId: values["first-msg-id"],
    },
    serveOptions: {
      maxLineBytes: values["max-line-bytes"],
      logLevel: values["log-level"],
    },
    setUp(node, log = () => {}) {
      setUp(node);
      refuseOtherWorkloads(node, program, log);
    },
  };
}
