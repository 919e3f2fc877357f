/** Reads the command line of a program that runs a node. */
import { closestName, didYouMean } from "../../util/suggest.ts";
import {
  type FlagValues,
  isOption,
  parseValues,
  UsageError,
} from "../../util/usage.ts";
import { warnIfAsync } from "../../util/warn_if_async.ts";
import { avoidOldIdsAfterRestart } from "../node/hooks.ts";
import type { AnyNode } from "../node/node.ts";
import type { LogLevel, NodeOptions } from "../node/options.ts";
import { drawMsgId } from "../node/sender.ts";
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
  /** Sets up a node. `log` gets warnings about requests meant for other workloads. */
  setUp: (node: AnyNode, log: Log) => void;
  nodeOptions: NodeOptions;
  serveOptions: { maxLineBytes: number; logLevel: LogLevel };
}

/** The result of reading a command line: text to print, or a node to run. */
export type ParsedCommand = { text: string } | NodeCommand;

type NamedProgramOptions = ProgramOptions & Pick<Program, "name" | "examples">;

/**
 * Parses a command line. Unless it asks for the help or the version, this also
 * loads the selected workload.
 *
 * @param definition The function that sets up the node, or workloads by name.
 * The first command-line argument selects a workload.
 * @throws {UsageError} The command line is invalid.
 */
export async function readCommandLine(
  definition: SetUp | Workloads,
  args: readonly string[],
  programOptions: NamedProgramOptions,
): Promise<ParsedCommand> {
  // A workload named "help" takes precedence over the command.
  const isHelpCommand = args[0] === "help" &&
    !Object.hasOwn(definition, "help");
  if (isHelpCommand) args = withHelpFlag(args.slice(1));
  const program = typeof definition === "function"
    ? singleNodeProgram(definition, programOptions)
    : selectWorkload(definition, args, programOptions);
  const flagArgs = program.workloadArgument === undefined
    ? args
    : args.slice(1);
  const values = await readFlags(program, flagArgs);
  if (values === "help") {
    // Imported lazily to keep a node's startup fast.
    const { formatHelp } = await import("../../util/help.ts");
    const { describeProgram } = await import("./program_help.ts");
    return { text: formatHelp(describeProgram(program), args) };
  }
  if (programOptions.version !== undefined && values.version) {
    return { text: `${programOptions.name} ${programOptions.version}` };
  }
  return await loadNodeCommand(program, values);
}

/**
 * Returns the arguments with exactly one help flag at the end, so that `help
 * echo` means `echo --help`.
 */
function withHelpFlag(args: readonly string[]): string[] {
  const isHelp = (arg: string) => arg === "--help" || arg === "-h";
  const others = args.filter((arg) => !isHelp(arg));
  return [...others, args.find(isHelp) ?? "--help"];
}

function singleNodeProgram(
  setUp: SetUp,
  programOptions: NamedProgramOptions,
): Program {
  // The help shows only the program's description, so this one stays empty.
  const workload = { does: "", load: () => setUp };
  return {
    ...programOptions,
    workloads: undefined,
    workloadArgument: undefined,
    workload,
  };
}

/**
 * Selects the workload that the first argument names. If that argument is absent
 * or an option, selects the first workload.
 *
 * @throws {UsageError} The workload is unknown, or is not the first argument.
 * @throws {TypeError} There is no workload to default to.
 */
function selectWorkload(
  workloads: Workloads,
  args: readonly string[],
  programOptions: NamedProgramOptions,
): Program {
  const byName = new Map(Object.entries(workloads));
  const [first] = args;
  if (first !== undefined && !isOption(first)) {
    const workload = byName.get(first);
    if (workload) {
      return {
        ...programOptions,
        workloads,
        workloadArgument: first,
        workload,
      };
    }
    const known = Object.keys({ ...programOptions.commands, ...workloads });
    throw usageErrorWithHint(
      `there is no workload '${first}'${didYouMean(first, known)}`,
    );
  }
  const misplacedWorkload = args.find((arg) => byName.has(arg));
  if (misplacedWorkload) {
    throw usageErrorWithHint(
      `the workload must be the first argument: ${programOptions.name} ${misplacedWorkload} …`,
    );
  }
  const [defaultWorkload] = byName.values();
  if (!defaultWorkload) {
    throw new TypeError("Cannot run a program without workloads");
  }
  return {
    ...programOptions,
    workloads,
    workloadArgument: undefined,
    workload: defaultWorkload,
  };
}

async function readFlags(
  program: Program,
  args: readonly string[],
): Promise<FlagValues<ProgramFlags> | "help"> {
  const flags = collectFlags(program);
  // Skip the parser if possible: it needs `node:util`, which takes Deno 10 ms
  // to load.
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

/**
 * Looks for a workload with an option that resembles the unknown option.
 * Returns a suffix for the error message, such as `: did you mean gyre
 * broadcast --aim?`, or an empty string.
 */
function suggestWorkload(
  { name, workloads = {} }: Program,
  unknownOption = "",
): string {
  const commandByOption = new Map<string, string>();
  for (const [workload, { options = {} }] of Object.entries(workloads)) {
    for (const option of Object.keys(options)) {
      // If several workloads have the option, suggest the first.
      if (commandByOption.has(option)) continue;
      commandByOption.set(option, `${name} ${workload} --${option}`);
    }
  }
  const option = closestName(unknownOption, [...commandByOption.keys()]);
  return option === undefined
    ? ""
    : `: did you mean ${commandByOption.get(option)}?`;
}

/** Creates a usage error that points the user to `--help`. */
function usageErrorWithHint(reason: string): UsageError {
  return new UsageError(`${reason} (try --help)`);
}

async function loadNodeCommand(
  program: Program,
  values: FlagValues<ProgramFlags>,
): Promise<NodeCommand> {
  const { workload } = program;
  const setUpWorkload = await workload.load(
    pickWorkloadValues(workload, values),
  );
  const givenId = values["first-msg-id"];
  return {
    nodeOptions: {
      rpcTimeoutMs: values["rpc-timeout"],
      reapIntervalMs: values["reap-interval"],
      maxPending: values["max-pending"],
      maxRunning: values["max-running"],
      firstMsgId: givenId ?? workload.firstMsgId ?? drawMsgId(Math.random),
    },
    serveOptions: {
      maxLineBytes: values["max-line-bytes"],
      logLevel: values["log-level"],
    },
    setUp(node, log) {
      if (givenId === undefined) avoidOldIdsAfterRestart(node);
      warnIfAsync(setUpWorkload(node), "setUp", node);
      refuseOtherWorkloads(node, program, log);
    },
  };
}
