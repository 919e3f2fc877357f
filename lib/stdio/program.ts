/** Reads the command line of a program that runs a node, and writes its help. */
import { MAX_DELAY_MS } from "../util/clock.ts";
import { ErrorCode, RpcError } from "../util/errors.ts";
import type { AnyNode } from "../node/node.ts";
import {
  LOG_LEVELS,
  type LogLevel,
  MAX_FIRST_MSG_ID,
  MAX_RUNNING,
  NODE_DEFAULTS,
  type NodeOptions,
} from "../node/options.ts";
import { MAX_PENDING } from "../rpc/pending_rpcs.ts";
import { SERVE_DEFAULTS } from "./serve.ts";
import { closestName, didYouMean } from "../util/suggest.ts";
import type { OptionsConfig, OptionValues } from "../util/command_line.ts";
import {
  isOption,
  type NumberRange,
  parseNumber,
  parseWord,
  UsageError,
  wrap,
} from "../util/usage.ts";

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
    serveOptions: { maxLineBytes: number | undefined; logLevel: LogLevel };
  };

/** Takes log lines. */
type Log = (level: LogLevel, text: string) => unknown;

/** A program and its selected workload. */
interface Program extends ProgramOptions {
  name: string;
  /** Its workloads; `undefined` if it runs a single node. */
  workloads: Readonly<Record<string, Subcommand>> | undefined;
  /** The name of the workload in the command line, if there is one. */
  named: string | undefined;
  /** The options of the selected workload. */
  own: Readonly<Record<string, SubcommandOption>>;
}

const OPTIONS = {
  "rpc-timeout": { type: "string" },
  "reap-interval": { type: "string" },
  "max-pending": { type: "string" },
  "max-running": { type: "string" },
  "max-line-bytes": { type: "string" },
  "first-msg-id": { type: "string" },
  "log-level": { type: "string", default: SERVE_DEFAULTS.logLevel },
  help: { type: "boolean", short: "h" },
} as const;
const VERSION = { version: { type: "boolean" } } as const;

const DURATION: NumberRange = { min: 1, max: MAX_DELAY_MS, whole: false };
/** The highest `--max-line-bytes`: the longest string of V8. */
const MAX_LINE_BYTES = 512 * 1024 * 1024;

/**
 * Reads a command line.
 *
 * @param node The function that sets up the node, or workloads by name. The first argument selects one of them.
 * @param args The arguments.
 * @param about The program's name, description and version.
 * @throws {UsageError} The command line is invalid.
 */
export async function readCommandLine(
  node: SetUp | Readonly<Record<string, Subcommand>>,
  args: readonly string[],
  about: ProgramOptions & { name: string },
): Promise<ParsedCommand> {
  const workloads = typeof node === "function" ? undefined : node;
  if (args[0] === "help" && !Object.hasOwn(workloads ?? {}, "help")) {
    args = [...args.slice(1).filter((arg) => !isHelp(arg)), "--help"];
  }
  const [first] = args;
  const named = workloads && first !== undefined && !isOption(first)
    ? first
    : undefined;
  const workload = typeof node === "function"
    ? { does: "", load: () => node }
    : Object.entries(node).find(([key]) => key === (named ?? key))?.[1];
  const own = workload?.options ?? {};
  const program: Program = { ...about, workloads, named, own };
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
  const values = await parse(program, args.slice(named === undefined ? 0 : 1));
  if (values.help) return { text: help(program) };
  if (values.version) return { text: `${about.name} ${about.version}` };
  const number = (option: NumberOption, range: NumberRange) => {
    const text = values[option];
    return text === undefined ? undefined : parseNumber(option, text, range);
  };
  const firstMsgId = values["first-msg-id"] ?? workload.firstMsgId ?? "random";
  const setUp = await workload.load(ownValues(own, values));
  return {
    nodeOptions: {
      rpcTimeoutMs: number("rpc-timeout", DURATION),
      reapIntervalMs: number("reap-interval", DURATION),
      maxPending: number("max-pending", { min: 0, max: MAX_PENDING }),
      maxRunning: number("max-running", { min: 1, max: MAX_RUNNING }),
      firstMsgId: parseFirstMsgId(String(firstMsgId)),
    },
    serveOptions: {
      maxLineBytes: number("max-line-bytes", { min: 1, max: MAX_LINE_BYTES }),
      logLevel: parseWord("log-level", values["log-level"], LOG_LEVELS),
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

type NumberOption = Exclude<keyof typeof OPTIONS, "log-level" | "help">;

/** The options of a program, as `parseOptions` takes them. */
function optionsOf({ version, own }: Program) {
  const owned = Object.entries(own).map(([name, option]) => {
    if ("text" in option) return [name, { type: "string" }] as const;
    const byDefault = "ms" in option ? String(option.ms) : option.values[0]!;
    return [name, { type: "string", default: byDefault }] as const;
  });
  return {
    ...Object.fromEntries(owned),
    ...OPTIONS,
    ...version === undefined ? {} : VERSION,
  };
}

/** Parses the options. */
async function parse(program: Program, args: readonly string[]) {
  const options = optionsOf(program);
  // Deno takes 10 ms to load `node:util`, which the parser needs.
  if (args.length === 0) return defaultsOf(options);
  const { parseOptions } = await import("../util/command_line.ts");
  try {
    return parseOptions(args, options, false).values;
  } catch (error) {
    const { message, unknownOption } = error as UsageError;
    throw misused(message + suggestWorkload(program, unknownOption));
  }
}

/** Returns the values of the options if there are no arguments. */
function defaultsOf<T extends OptionsConfig>(options: T): OptionValues<T> {
  const defaults = Object.entries(options)
    .filter(([, option]) => option.default !== undefined)
    .map(([name, option]) => [name, option.default]);
  return Object.fromEntries(defaults);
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

function parseFirstMsgId(text: string): number {
  if (text === "random") return Math.floor(Math.random() * MAX_FIRST_MSG_ID);
  const range = { min: 0, max: MAX_FIRST_MSG_ID };
  return parseNumber("first-msg-id", text, range, "'random' or ");
}

/** Checks the values of a workload's own options. */
function ownValues(
  own: Program["own"],
  given: Readonly<Record<string, unknown>>,
): Record<string, string> {
  const values: Record<string, string> = {};
  for (const [name, option] of Object.entries(own)) {
    const text = given[name];
    if (typeof text !== "string") continue;
    if ("ms" in option) {
      values[name] = String(parseNumber(name, text, DURATION));
    } else if ("values" in option) {
      values[name] = parseWord(name, text, option.values);
    } else if (text !== "") values[name] = text;
    else throw misused(`Option '--${name}' has an empty value`);
  }
  return values;
}

/** The syntax of the command. */
function usage({ name, workloads, named }: Program): string {
  const workload = workloads === undefined ? [] : [named ?? "[WORKLOAD]"];
  return [name, ...workload, "[options]"].join(" ");
}

/** An error that refers to the help. */
function misused(reason: string): UsageError {
  return new UsageError(`${reason} (try --help)`);
}

/** Formats a name and its description as lines of the help. */
function entry(name: string, help: readonly string[]): string {
  // A long name gets its own line.
  const [first = "", ...more] = name.length > 20 ? ["", ...help] : help;
  const lines = more.map((line) => `${" ".repeat(24)}${line}\n`);
  return `${`  ${name.padEnd(20)}  ${first}`.trimEnd()}\n${lines.join("")}`;
}

/** An option's value, as the help shows it. */
function valueOf(option: SubcommandOption): string {
  if ("text" in option) return option.text;
  return "ms" in option ? "MS" : option.values.join("|");
}

/** The text of `--help`. */
function help(program: Program): string {
  const { name, does, version, workloads, named, own, commands = {} } = program;
  const title = named === undefined
    ? [version === undefined ? name : `${name} ${version}`, does]
    : [`${name} ${named}`, workloads?.[named]?.does];
  const list = Object.entries(workloads ?? {}).map(([name, { does }]) =>
    entry(name, [does])
  );
  const others = Object.entries(commands).map(([name, does]) =>
    entry(name, [does])
  );
  const options = Object.entries(own).map(([name, option]) =>
    entry(
      `--${name} ${valueOf(option)}`,
      option.help,
    )
  );
  return `${title.filter((part) => part !== undefined).join(": ")}

Reads messages from stdin and writes messages to stdout, one JSON object per
line. Logs to stderr.

Usage: ${usage(program)}

${
    workloads === undefined || named !== undefined
      ? ""
      : `${
        others.length === 0 ? "" : `Commands:\n\n${others.join("")}\n`
      }Workloads:

${list.join("")}
Run '${name} WORKLOAD --help' to see the workload's own options. All workloads
have these options:

`
  }${options.join("")}${commonHelp(program)}`;
}

/** The help for the options of every node. */
function commonHelp(
  { version, workloads = {}, named }: Program,
): string {
  const { rpcTimeoutMs, maxPending, maxRunning } = NODE_DEFAULTS;
  const { maxLineBytes, logLevel } = SERVE_DEFAULTS;
  const firstMsgId = workloads[named ?? ""]?.firstMsgId ?? "random";
  const exceptions = named === undefined
    ? Object.entries(workloads).flatMap(([name, { firstMsgId }]) =>
      firstMsgId === undefined ? [] : `; ${name}: ${firstMsgId}`
    ).join("")
    : "";
  const options = {
    "--rpc-timeout MS": `timeout of RPCs, in ms (default ${rpcTimeoutMs})`,
    "--reap-interval MS":
      "time between checks for expired RPCs, in ms (default: check exactly when an RPC expires)",
    "--max-pending N":
      `maximum number of pending RPCs; further RPCs fail at once (default ${maxPending})`,
    "--max-running N":
      `maximum number of async handlers running at the same time; further requests get an error (default ${maxRunning})`,
    "--max-line-bytes N":
      `maximum length of an input line; longer lines are skipped (default ${maxLineBytes})`,
    "--first-msg-id N":
      `msg_id of the first message, a number or 'random'. A random one keeps a restarted node from accepting replies to its previous process (default ${firstMsgId}${exceptions})`,
    "--log-level LEVEL": `least important level to log: ${
      LOG_LEVELS.join(", ")
    }. debug logs every message (default ${logLevel})`,
    "-h, --help": "show this help",
    ...version === undefined ? {} : { "--version": "show the version" },
  };
  return Object.entries(options)
    .map(([name, text]) => entry(name, wrap(text))).join("");
}
