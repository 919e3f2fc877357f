/** The command lines of `gyre up` and `gyre ask`. */
import { resolve } from "node:path";
import process from "node:process";
import {
  type OptionsConfig,
  type OptionValues,
  parseOptions,
  UsageError,
} from "../util/command_line.ts";
import { SUBCOMMANDS } from "./nodes.ts";
import { findProgram, problemWithProgram } from "../process/program_file.ts";
import { didYouMean } from "../util/suggest.ts";
import { readRequest } from "../nats/ask.ts";
import {
  DEFAULT_SERVER,
  type Login,
  readLogin,
  type SameLogin,
  sameLogin,
} from "../nats/login.ts";
import { checkToken } from "../nats/subjects.ts";

const COMMON = {
  nats: { type: "string" },
  cluster: { type: "string", default: "gyre" },
  user: { type: "string" },
  help: { type: "boolean", short: "h" },
} as const satisfies OptionsConfig;
const UP = {
  ...COMMON,
  nodes: { type: "string", default: "n1,n2,n3" },
  only: { type: "string" },
  new: { type: "boolean" },
} as const satisfies OptionsConfig;

const COMMON_HELP =
  `  --nats HOST:PORT   the NATS server, or several with commas (default ${DEFAULT_SERVER})
  --cluster NAME     the cluster's name; several can share a server (default gyre)
  --user NAME        log in to the server; the password is in NATS_PASSWORD
  -h, --help         show this

Environment: NATS_URL, NATS_USER, NATS_PASSWORD, NATS_TOKEN, NATS_CREDS, and for
TLS NATS_CA, NATS_CERT and NATS_KEY, as for the program nats.`;

/** The help of `gyre up`. */
export const UP_HELP = `gyre up: runs a cluster of Maelstrom nodes over NATS

Usage: gyre up WORKLOAD [options]          a workload of gyre, such as lin-kv
       gyre up [options] -- PROGRAM ARGS   any program that runs a node

  --nodes LIST       ids of all nodes (default n1,n2,n3)
  --only LIST        the nodes to run here (default: all)
  --new              start an empty cluster, without the data of old journals:
                     use it once, on all machines
${COMMON_HELP}

If there is no server at an address of this machine, it starts one there, unless
--only or a login is given.
Exit code: 0 stopped, 1 can't start, 2 wrong arguments.`;

/** The help of `gyre ask`. */
export const ASK_HELP = `gyre ask: sends a request to a node of gyre up

Usage: gyre ask NODE TYPE FIELD=VALUE … [options]
       gyre ask n1 write key=x value=1

${COMMON_HELP}

Exit code: 0 a reply, 1 an error or no reply, 2 wrong arguments.`;

/** The server and the cluster. */
export interface ClusterOptions {
  /** The servers, and how to log in. */
  login: Login;
  /** The cluster's name. */
  cluster: string;
}

/** The options of `gyre up`. */
export interface UpOptions extends ClusterOptions {
  /** The ids of all nodes. */
  nodeIds: readonly string[];
  /** The nodes to run here. */
  only: readonly string[];
  /** Whether to start an empty cluster. */
  isNew: boolean;
  /** How `gyre ask` finds the cluster. */
  access: SameLogin;
  /** The program of a node and its arguments; `undefined` for gyre itself. */
  file: string | undefined;
  args: readonly string[];
}

/** The options of `gyre ask`. */
export interface AskOptions extends ClusterOptions {
  /** The node to ask. */
  node: string;
  /** The request's body. */
  body: Record<string, unknown>;
}

function clusterOptions(
  { nats, cluster, user }: OptionValues<typeof COMMON>,
): ClusterOptions {
  checkToken("--cluster", cluster);
  return { login: readLogin(nats, user, process.env), cluster };
}

/** Returns the options and variables with which `gyre ask` finds the same cluster. */
function accessTo(
  { nats, cluster, user }: OptionValues<typeof COMMON>,
): SameLogin {
  const { options, variables } = sameLogin(nats, user, process.env);
  return {
    options: cluster === COMMON.cluster.default
      ? options
      : { ...options, "--cluster": cluster },
    variables,
  };
}

function idsOf(option: string, text: string): string[] {
  const ids = text.split(",").map((id) => id.trim());
  for (const id of ids) checkToken(option, id);
  if (new Set(ids).size < ids.length) {
    throw new UsageError(`${option} names a node twice: ${text}`);
  }
  return ids;
}

/**
 * Reads the arguments of `gyre up`.
 *
 * @param args The arguments.
 * @returns The options; "help" for `--help`.
 * @throws {UsageError} An argument is wrong.
 */
export function readUp(args: readonly string[]): UpOptions | "help" {
  const end = args.indexOf("--");
  const own = end === -1 ? args : args.slice(0, end);
  // A workload's own options, such as --journal, go to the node.
  const [first] = own;
  const workload = first !== undefined && !first.startsWith("-")
    ? first
    : undefined;
  if (workload !== undefined && !Object.hasOwn(SUBCOMMANDS, workload)) {
    throw new UsageError(
      `there is no workload '${workload}'${
        didYouMean(workload, Object.keys(SUBCOMMANDS))
      } (a program comes after --, as in gyre up -- ${own.join(" ")})`,
    );
  }
  const { values, positionals } = readOptions(
    workload === undefined ? own : own.slice(1),
    workload,
  );
  if (values.help) return "help";
  const nodeIds = idsOf("--nodes", values.nodes);
  const only = values.only === undefined
    ? nodeIds
    : idsOf("--only", values.only);
  const stranger = only.find((id) => !nodeIds.includes(id));
  if (stranger !== undefined) {
    throw new UsageError(
      `--only names ${stranger}, which is not one of the nodes ${nodeIds}: add it to --nodes`,
    );
  }
  const [extra] = positionals;
  if (extra !== undefined) {
    throw new UsageError(
      `Unexpected argument '${extra}' (${
        workload === undefined
          ? `a program comes after --, as in gyre up -- ${extra}`
          : `arguments of the node come after --, as in gyre up ${workload} -- ${extra}`
      })`,
    );
  }
  const [program, ...rest] = end === -1 ? [] : args.slice(end + 1);
  return {
    ...clusterOptions(values),
    nodeIds,
    only,
    isNew: values.new === true,
    access: accessTo(values),
    ...programOf(workload, program, rest),
  };
}

/** Reads the options of `gyre up`, with a hint if one belongs to the node. */
function readOptions(args: readonly string[], workload: string | undefined) {
  try {
    return parseOptions(args, UP, true);
  } catch (error) {
    const { message, unknownOption } = error as UsageError;
    if (workload === undefined || unknownOption === undefined) throw error;
    throw new UsageError(
      `${message} (options of the node come after --, as in gyre up ${workload} -- ${unknownOption})`,
    );
  }
}

function programOf(
  workload: string | undefined,
  program: string | undefined,
  args: readonly string[],
): Pick<UpOptions, "file" | "args"> {
  if (workload !== undefined) {
    const own = program === undefined ? [] : [program, ...args];
    return { file: undefined, args: [workload, ...own] };
  }
  if (program === undefined) {
    throw new UsageError(
      "name a workload, such as gyre up lin-kv, or a program, such as gyre up -- ./node",
    );
  }
  const file = /[\\/]/.test(program)
    ? resolve(program)
    : findProgram(program) ?? resolve(program);
  const problem = problemWithProgram(file);
  if (problem !== undefined) throw new UsageError(problem);
  return { file, args };
}

/**
 * Reads the arguments of `gyre ask`.
 *
 * @param args The arguments.
 * @returns The options; "help" for `--help`.
 * @throws {UsageError} An argument is wrong.
 */
export function readAsk(args: readonly string[]): AskOptions | "help" {
  const { values, positionals } = parseOptions(args, COMMON, true);
  if (values.help) return "help";
  const [node, type, ...fields] = positionals;
  if (node === undefined || type === undefined) {
    throw new UsageError(
      "name a node and the type of a request, such as gyre ask n1 read key=x",
    );
  }
  checkToken("the node", node);
  try {
    return { ...clusterOptions(values), node, body: readRequest(type, fields) };
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}
