/** A node program's command-line flags, both common and workload-specific. */
import { MAX_DELAY_MS } from "../../util/clock.ts";
import {
  type Flag,
  type Flags,
  HELP_FLAG,
  nonEmpty,
  numberIn,
  oneOf,
} from "../../util/usage.ts";
import {
  LOG_LEVELS,
  MAX_FIRST_MSG_ID,
  MAX_PENDING,
  MAX_RUNNING,
  NODE_DEFAULTS,
} from "../node/options.ts";
import { drawMsgId } from "../node/sender.ts";
import { SERVE_DEFAULTS } from "./options.ts";
import type { Program, Subcommand, SubcommandOption } from "./program_types.ts";

const LOG_LEVEL_LIST = LOG_LEVELS.join(", ");
const parseDuration = numberIn({ min: 1, max: MAX_DELAY_MS, whole: false });
/** The upper limit of `--max-line-bytes`: about V8's maximum string length. */
const LINE_BYTES_LIMIT = 512 * 1024 * 1024;

/** The flags of every node. */
const NODE_FLAGS = {
  "rpc-timeout": {
    value: "MS",
    help: "timeout of RPCs, in ms",
    default: NODE_DEFAULTS.rpcTimeoutMs,
    parse: parseDuration,
  },
  "reap-interval": {
    value: "MS",
    help:
      "time between checks for expired RPCs, in ms (default: check exactly when an RPC expires)",
    parse: parseDuration,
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
    parse: numberIn({ min: 1, max: LINE_BYTES_LIMIT }),
  },
  "first-msg-id": {
    value: "N",
    help:
      "msg_id of the first message, a number or 'random'. A random msg_id keeps a restarted node from accepting replies to its previous process",
    parse: parseFirstMsgId,
  },
  "log-level": {
    value: "LEVEL",
    help:
      `least important level to log: ${LOG_LEVEL_LIST}. debug logs every message`,
    default: SERVE_DEFAULTS.logLevel,
    parse: oneOf(LOG_LEVELS),
  },
} as const satisfies Flags;

/**
 * The flags that are known statically. Workload-specific flags are left out,
 * because their names are known only at run time.
 */
export type ProgramFlags =
  & typeof NODE_FLAGS
  & typeof HELP_FLAG
  & { version?: Flag };

/** Parses a message id, or the word "random", which picks one. */
function parseFirstMsgId(text: string, label: string): number {
  const idsByWord = { random: drawMsgId(Math.random) };
  const parse = numberIn({ min: 0, max: MAX_FIRST_MSG_ID }, idsByWord);
  return parse(text, label);
}

/** Returns the flags that a program has with its selected workload. */
export function collectFlags({ version, workload }: Program): ProgramFlags {
  const { options = {} } = workload;
  const workloadFlags = Object.entries(options)
    .map(([name, option]): [string, Flag] => [name, toFlag(option)]);
  const flags: ProgramFlags = {
    ...Object.fromEntries(workloadFlags),
    ...NODE_FLAGS,
    ...HELP_FLAG,
  };
  if (version !== undefined) flags.version = { help: "show the version" };
  return flags;
}

/**
 * Converts a workload's option to a flag. The flag has no `default`, because
 * the option's help text already states the default.
 */
function toFlag(option: SubcommandOption): Flag {
  const help = option.help.join("\n");
  if ("text" in option) return { value: option.text, help, parse: nonEmpty };
  if ("ms" in option) return { value: "MS", help, parse: parseDuration };
  return { value: option.values.join("|"), help, parse: oneOf(option.values) };
}

/**
 * Returns the values of a workload's options as strings, with defaults filled
 * in. Options whose value is then missing or empty are omitted.
 */
export function pickWorkloadValues(
  { options = {} }: Subcommand,
  flagValues: Readonly<Record<string, unknown>>,
): Record<string, string> {
  const workloadValues: Record<string, string> = {};
  for (const [name, option] of Object.entries(options)) {
    const value = flagValues[name] ?? defaultOf(option);
    if (value !== undefined && value !== "") {
      workloadValues[name] = String(value);
    }
  }
  return workloadValues;
}

/**
 * Returns an option's default: its duration or its first choice. A text option
 * has none.
 */
function defaultOf(option: SubcommandOption): string | undefined {
  if ("ms" in option) return String(option.ms);
  if ("values" in option) return String(option.values[0]);
  return undefined;
}
