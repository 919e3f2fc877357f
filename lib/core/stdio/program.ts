/** Reads the command line of a program that runs a node, and describes it for the help. */
import { MAX_DELAY_MS } from "../../util/clock.ts";
import type { CommandLine } from "../../util/command_line.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { AnyNode } from "../node/node.ts";
import {
  LOG_LEVELS,
  type LogLevel,
  MAX_FIRST_MSG_ID,
  MAX_PENDING,
  MAX_RUNNING,
  NODE_DEFAULTS,
  type NodeOptions,
} from "../node/options.ts";
import { SERVE_DEFAULTS } from "./options.ts";
import { closestName, didYouMean } from "../../util/suggest.ts";
import {
  type Flag,
  type Flags,
  type FlagValues,
  HELP_FLAG,
  isOption,
  nonEmpty,
  numberIn,
  oneOf,
  UsageError,
  valuesOf,
} from "../../util/usage.ts";

/** Sets up a node: registers its handlers and periodic work. */
export type SetUp = (node: AnyNode) => void;

/** An option of one workload. */
export type SubcommandOption =
  & {
    /** Its description, in lines of at most 56 characters. */
    help: readonly string[];
  }
  & ({
    /** The accepted values. The first one is the default. */
    values: readonly string[];
  } | {
    /** The default of an option that accepts a time in ms, from 1 to 24 days. */
    ms: number;
  } | {
    /** The value's name in the help, such as "DIR". The option accepts any text and has no default. */
    text: string;
  });

/** One of a program's workloads. The first argument selects it. */
export interface Subcommand {
  /** Its description in the help, such as "echoes requests". */
  does: string;
  /** The workload's own options, by name. */
  options?: Readonly<Record<string, SubcommandOption>>;
  /**
   * The types of the requests that it handles. If a node gets a request of
   * another workload, its log names that workload.
   *
   * @default none: the log names no workload
   */
  requests?: readonly string[];
  /**
   * The default of `--first-msg-id`.
   *
   * @default random, so that a restarted node accepts no replies to its previous process
   */
  firstMsgId?: number;
  /**
   * Loads the workload when it is selected.
   *
   * @param values The values of its own options, by name. Options without a value and a default are missing.
   * @returns The function that sets up a node.
   */
  load(values: Readonly<Record<string, string>>): SetUp | Promise<SetUp>;
}

/** The name, description and version of a program. */
export interface ProgramOptions {
  /**
   * The program's name, in the help and in each log line.
   *
   * @default {"maelstrom-node"}
   */
  name?: string;
  /**
   * Its description in the help.
   *
   * @default none
   */
  does?: string;
  /**
   * Its version, for the option `--version`.
   *
   * @default none, and no option `--version`
   */
  version?: string;
  /**
   * Descriptions of other commands, by name, for the help. The program must run
   * them itself.
   *
   * @default none
   */
  commands?: Readonly<Record<string, string>>;
}

/** The result of reading a command line: text to print, or a node to run. */
export type ParsedCommand =
  | { text: string }
  | {
    /** Sets up a node. `log` gets warnings about requests of other workloads. */
    setUp: (node: AnyNode, log?: Log) => void;
    nodeOptions: NodeOptions;
    serveOptions: { maxLineBytes: number; logLevel: LogLevel };
  };

type Log = (level: LogLevel, text: string) => unknown;

/** A program and its selected workload. */
interface Program extends ProgramOptions, Pick<CommandLine, "examples"> {
  name: string;
  /** Its workloads; `undefined` if it runs a single node. */
  workloads: Readonly<Record<string, Subcommand>> | undefined;
  /** The name of the workload in the command line, if there is one. */
  named: string | undefined;
  /** The selected workload. */
  workload: Subcommand;
}

const DURATION = numberIn({ min: 1, max: MAX_DELAY_MS, whole: false });
/** The highest `--max-line-bytes`: the longest string of V8. */
const MAX_LINE_BYTES = 512 * 1024 * 1024;

/** The flags of every node. */
const NODE_FLAGS = {
  "rpc-timeout": {
    value: "MS",
    help: "timeout of RPCs, in ms",
    default: NODE_DEFAULTS.rpcTimeoutMs,
    parse: DURATION,
  },
  "reap-interval": {
    value: "MS",
    help:
      "time between checks for expired RPCs, in ms (default: check exactly when an RPC expires)",
    parse: DURATION,
  },
  "max-pending": {
    value: "N",
    help: "maximum number of pending RPCs; further RPCs fail at once",
    default: NODE_DEFAULTS.maxPending,
    parse: numberIn({ min: 0, max: MAX_PENDING }),
  },
  "max-running": {
    value: "N",
    help:
      "maximum number of async handlers running at the same time; further requests get an error",
    default: NODE_DEFAULTS.maxRunning,
    parse: numberIn({ min: 1, max: MAX_RUNNING }),
  },
  "max-line-bytes": {
    value: "N",
    help: "maximum length of an input line; longer lines are skipped",
    default: SERVE_DEFAULTS.maxLineBytes,
    parse: numberIn({ min: 1, max: MAX_LINE_BYTES }),
  },
  "first-msg-id": {
    value: "N",
    help:
      "msg_id of the first message, a number or 'random'. A random msg_id keeps a restarted node from accepting replies to its previous process",
    default: "random",
    parse: (text, label) =>
      numberIn({ min: 0, max: MAX_FIRST_MSG_ID }, {
        random: Math.floor(Math.random() * MAX_FIRST_MSG_ID),
      })(text, label),
  },
  "log-level": {
    value: "LEVEL",
    help: `least important level to log: ${
      LOG_LEVELS.join(", ")
    }. debug logs every message`,
    default: SERVE_DEFAULTS.logLevel,
    parse: oneOf(LOG_LEVELS),
  },
} as const satisfies Flags;

/**
 * Reads a command line.
 *
 * @param node The function that sets up the node, or workloads by name. The first argument selects one of them.
 * @throws {UsageError} The command line is invalid.
 */
export async function readCommandLine(
  node: SetUp | Readonly<Record<string, Subcommand>>,
  args: readonly string[],
  about: ProgramOptions & { name: string },
): Promise<ParsedCommand> {
  const workloads = typeof node === "function" ? undefined : node;
  if (args[0] === "help" && !Object.hasOwn(workloads ?? {}, "help")) {
    args = [
      ...args.slice(1).filter((arg) => !isHelp(arg)),
      args.find(isHelp) ?? "--help",
    ];
  }
  const [first] = args;
  const named = workloads && first !== undefined && !isOption(first)
    ? first
    : undefined;
  const workload = typeof node === "function"
    ? { does: "", load: () => node }
    : Object.entries(node).find(([key]) => key === (named ?? key))?.[1];
  if (workload === undefined) {
    const known = Object.keys({ ...about.commands, ...workloads });
    throw misused(
      `there is no workload '${named}'${didYouMean(named!, known)}`,
    );
  }
  const late = workloads && named === undefined &&
    args.find((arg) => Object.hasOwn(workloads, arg));
  if (late) {
    throw misused(
      `the workload must be the first argument: ${about.name} ${late} …`,
    );
  }
  const program: Program = { ...about, workloads, named, workload };
  const values = await parse(program, args.slice(named === undefined ? 0 : 1));
  if (values === "help") {
    const { helpOf } = await import("../../util/command_line.ts");
    return { text: helpOf(commandLineOf(program), args) };
  }
  if (about.version !== undefined && values.version) {
    return { text: `${about.name} ${about.version}` };
  }
  const setUp = await workload.load(ownValues(workload, values));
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
      if (workloads) refuseOthers(node, program, log);
    },
  };
}

function isHelp(arg: string): boolean {
  return arg === "--help" || arg === "-h";
}

/**
 * Refuses the requests of the other workloads, and logs the first one: the node
 * may have been started with the wrong workload.
 */
function refuseOthers(
  node: AnyNode,
  { name, workloads = {}, named = Object.keys(workloads)[0]! }: Program,
  log: Log,
): void {
  const own = workloads[named]?.requests;
  if (own === undefined) return;
  const owners = new Map<string, string[]>();
  for (const [workload, { requests = [] }] of Object.entries(workloads)) {
    for (const type of requests) {
      if (!own.includes(type)) {
        owners.set(type, [...owners.get(type) ?? [], workload]);
      }
    }
  }
  let isLogged = false;
  for (const [type, [owner, ...others]] of owners) {
    node.on(type, () => {
      if (!isLogged) {
        log(
          "warn",
          `this node runs ${named} but got a request of ${
            [owner, ...others].join(" or ")
          }, '${type}': start it with ${name} ${
            others.length > 0 ? "WORKLOAD" : owner
          }`,
        );
      }
      isLogged = true;
      throw new RpcError(
        ErrorCode.notSupported,
        `${named} does not support requests of type '${type}'`,
      );
    });
  }
}

/** Converts a workload's option. Its help already names its default. */
function flagOf(option: SubcommandOption): Flag {
  const help = option.help.join("\n");
  if ("text" in option) return { value: option.text, help, parse: nonEmpty };
  return "ms" in option
    ? { value: "MS", help, parse: DURATION }
    : { value: option.values.join("|"), help, parse: oneOf(option.values) };
}

/** Returns the texts of a workload's own options, with their defaults. */
function ownValues(
  { options = {} }: Subcommand,
  given: Readonly<Record<string, unknown>>,
): Record<string, string> {
  const values = Object.entries(options).flatMap(([name, option]) => {
    const value = given[name] ??
      ("ms" in option ? option.ms : "values" in option ? option.values[0] : "");
    return value === "" ? [] : [[name, String(value)]];
  });
  return Object.fromEntries(values);
}

/** Returns the flags of the selected workload. */
function flagsOf(
  { version, workload: { options = {}, firstMsgId } }: Program,
  shownFirstMsgId?: string,
): typeof NODE_FLAGS & { version: Flag } {
  const own = Object.entries(options)
    .map(([name, option]) => [name, flagOf(option)]);
  const flag = NODE_FLAGS["first-msg-id"];
  const byDefault = shownFirstMsgId ?? firstMsgId ?? flag.default;
  return {
    ...Object.fromEntries(own),
    ...NODE_FLAGS,
    "first-msg-id": { ...flag, default: byDefault },
    ...HELP_FLAG,
    ...version !== undefined && { version: { help: "show the version" } },
  };
}

async function parse(
  program: Program,
  args: readonly string[],
): Promise<FlagValues<ReturnType<typeof flagsOf>> | "help"> {
  const flags = flagsOf(program);
  // Deno takes 10 ms to load `node:util`, which the parser needs.
  if (args.length === 0) return valuesOf(flags, new Map());
  const { parseFlags } = await import("../../util/command_line.ts");
  try {
    const parsed = parseFlags({ flags }, args);
    return parsed === "help" ? parsed : parsed.values;
  } catch (error) {
    const { message, unknownOption } = error as UsageError;
    throw misused(message + suggestWorkload(program, unknownOption));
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
function misused(reason: string): UsageError {
  return new UsageError(`${reason} (try --help)`);
}

/** Describes a program, or its named workload, for the help. */
export function commandLineOf(program: Program): CommandLine {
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
    flags: flagsOf(program),
    groups: {
      "Options of the workload": own,
      "The node's RPCs": ["rpc-timeout", "reap-interval", "first-msg-id"],
      "The node's limits": ["max-pending", "max-running", "max-line-bytes"],
    },
    common: [...own.slice(0, 2), "rpc-timeout", "log-level"],
  };
  return named === undefined
    ? { ...line, version, ...workloads && overview(program) }
    : { ...line, name: `${name} ${named}`, does: workload.does };
}

/** The parts of the help that differ if none of the workloads is named. */
function overview(program: Program): Partial<CommandLine> {
  const { name, commands, examples, workloads = {} } = program;
  const all = Object.entries(workloads);
  const exceptions = all.flatMap(([name, { firstMsgId }]) =>
    firstMsgId === undefined ? [] : `${firstMsgId} for the workload ${name}`
  );
  return {
    ...examples && { examples },
    ...commands && { common: [] }, // the commands fill the screen
    usage: [`[WORKLOAD${commands ? " | COMMAND" : ""}] [options]`],
    lists: {
      Commands: commands ?? {},
      Workloads: Object.fromEntries(all.map(([key, { does }]) => [key, does])),
    },
    flags: flagsOf(program, ["random", ...exceptions].join("; ")),
    notes: [`Run '${name} WORKLOAD --help' to see the workload's own options.`],
  };
}
