/** `gyre up`: runs a cluster of Maelstrom nodes over NATS. */
import { resolve } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { Host, type HostOptions } from "../../tools/up/host.ts";
import {
  buildLoginInstructions,
  readLogin,
} from "../../protocols/nats/login.ts";
import {
  parseRecoverValue,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";
import {
  findProgram,
  withExtension,
} from "../../tools/process/find_program.ts";
import { problemWithProgram } from "../../tools/process/program_file.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import { deferred } from "../../util/deferred.ts";
import { quoted } from "../../util/shell.ts";
import { didYouMean } from "../../util/suggest.ts";
import { CLUSTER_FLAGS, ENVIRONMENT, token } from "../shared/cluster_flags.ts";
import type { Self } from "../shared/commands.ts";
import { onInterrupt } from "../../tools/system/interrupt.ts";
import { SUBCOMMANDS } from "../shared/nodes.ts";

/**
 * The flags that choose between a workload's implementations, gossip or Raft,
 * with their defaults.
 */
const VARIANTS: Readonly<Record<string, string>> = {
  log: "gossip",
  on: "gossip",
};

const FLAGS = {
  nodes: {
    value: "LIST",
    help: "ids of all nodes, the same on all machines",
    default: "n1,n2,n3",
    parse: ids,
  },
  only: {
    value: "LIST",
    help: "the nodes to run here (default: all)",
    parse: ids,
  },
  new: {
    help:
      "start an empty cluster, and set old journals aside. Stop all nodes first, and use this option once, on at least a majority of the nodes",
  },
  recover: {
    value: "NODE@CLUSTER",
    help:
      "rebuild the cluster from one node's journal, if too many journals are lost to elect a leader. Writes that this journal lacks are lost. Restart all nodes with the value that gyre status prints. Each value works for only one recovery",
    parse: parseSource,
  },
  journals: {
    value: "DIR",
    help: "for --recover: where a program of your own keeps its journals",
  },
  ...CLUSTER_FLAGS,
} as const satisfies Flags;

export const UP: CommandLine<typeof FLAGS> = {
  name: "gyre up",
  does: "runs a cluster of Maelstrom nodes over NATS",
  usage: [
    "WORKLOAD [options] [-- ARGUMENTS]",
    "[options] -- PROGRAM [ARGUMENTS]",
  ],
  flags: FLAGS,
  examples: {
    "run a key-value store on three nodes": "lin-kv",
    "keep its data on disk": "lin-kv -- --journal data",
    "run your own program on two nodes": "--nodes a,b -- ./node",
  },
  groups: {
    "Nodes": ["nodes", "only"],
    "Recovery": ["new", "recover", "journals"],
    "Connection": Object.keys(CLUSTER_FLAGS),
  },
  common: ["nodes", "only", "nats", "cluster"],
  positionals: true,
  notes: [
    "Data is lost when all nodes stop, unless they have a journal.",
    ENVIRONMENT,
    "If there is no server at an address of this machine, Gyre starts one there, unless --only or a login is given.",
    "Exit code: 0 stopped, 1 can't start or go on, 2 wrong arguments.",
  ],
  hint: ({ unknownOption }, [first = ""]) =>
    unknownOption !== undefined && Object.hasOwn(SUBCOMMANDS, first)
      ? ` (options of the node come after --, as in gyre up ${first} -- ${unknownOption})`
      : "",
};

/** Runs `gyre up` until a signal ends it, and returns the exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return runCommand(UP, args, async (parsed) => {
    const { nodes: nodeIds, only = nodeIds, cluster, nats, user, recover } =
      parsed.values;
    const stranger = only.find((id) => !nodeIds.includes(id));
    if (stranger !== undefined) {
      throw new UsageError(
        `--only names ${stranger}, which is not one of the nodes ${nodeIds}: add it to --nodes`,
      );
    }
    const { command, ...program } = programOf(parsed, self);
    program.journals ??= parsed.values.journals;
    if (recover) checkRecovery(recover, parsed.values, program.journals);
    // Do this before the host removes the login from the environment.
    const summary = summaryOf(parsed.values, only, command);
    const ended = deferred<void>();
    const host = new Host({
      ...{ nodeIds, only, cluster, isNew: parsed.values.new, ...program },
      source: recover,
      login: readLogin(nats, user, process.env),
      report,
      log: (source, text) =>
        console.error(
          `${source.padEnd(8)} ${new Date().toISOString()} ${text}`,
        ),
      onFailure: ended.reject,
    });
    onInterrupt(() => ended.resolve());
    try {
      const started = host.start().then(() => {
        for (const [topic, text] of summary) report(topic, text);
      });
      await Promise.race([started, ended.promise]);
      await ended.promise;
      return 0;
    } catch (error) {
      console.error(`gyre up: ${(error as Error).message}`);
      return 1;
    } finally {
      await host.stop();
    }
  });
}

function report(topic: string, text: string): void {
  console.log(`${topic.padEnd(8)} ${text}`);
}

/** Returns the topics and texts to print when the nodes run. */
function summaryOf(
  { nats, user, cluster }: Arguments<typeof FLAGS>["values"],
  only: readonly string[],
  command: string,
): [string, string][] {
  const { options, variables } = buildLoginInstructions(
    nats,
    user,
    process.env,
  );
  const isDefault = cluster === FLAGS.cluster.default;
  const flags = Object.entries({
    ...options,
    ...!isDefault && { "--cluster": cluster },
  })
    .map(([name, value]) => `${name} ${quoted(value)} `).join("");
  const lines: [string, string][] = [
    [
      "nodes",
      `${only.join(", ")} ${only.length === 1 ? "runs" : "run"} ${command}`,
    ],
    ["ask", `gyre ask ${flags}${only[0]} TYPE FIELD=VALUE …`],
  ];
  if (variables.length > 0) {
    lines.push(["login", `gyre ask also needs ${variables.join(", ")}`]);
  }
  return [...lines, ["stop", "Ctrl-C"]];
}

function ids(text: string, label: string): string[] {
  const ids = text.split(",").map((id) => token(id.trim(), label));
  if (new Set(ids).size === ids.length) return ids;
  throw new UsageError(`${label} names a node twice: ${text}`);
}

function parseSource(text: string): RecoverValue {
  const value = parseRecoverValue(text);
  if (value) return value;
  throw new UsageError(
    `--recover must be a node and the id of its cluster, such as n2@k3x9, got '${text}': start the nodes without it, and gyre status prints the value`,
  );
}

function checkRecovery(
  { id }: RecoverValue,
  { nodes, new: isNew }: Arguments<typeof FLAGS>["values"],
  journals: string | undefined,
): void {
  const problem = !nodes.includes(id)
    ? `names ${id}, which is not one of the nodes ${nodes}`
    : isNew
    ? "keeps the data, and --new starts without it: leave out one of them"
    : journals === undefined &&
      "needs the journals: add -- --journal DIR for a workload, or --journals DIR for a program";
  if (problem) throw new UsageError(`--recover ${problem}`);
}

/** The program that runs a node, and its command line for display. */
type Program =
  & Pick<HostOptions, "file" | "args" | "workload" | "journals">
  & { command: string };

function programOf(
  { positionals, rest }: Arguments<typeof FLAGS>,
  self: Self,
): Program {
  const [workload, extra] = positionals;
  if (workload === undefined) return foreignProgram(rest);
  if (!Object.hasOwn(SUBCOMMANDS, workload)) {
    const similar = didYouMean(workload, Object.keys(SUBCOMMANDS));
    throw new UsageError(
      `there is no workload '${workload}'${similar} (a program comes after --, as in gyre up -- ${
        positionals.join(" ")
      })`,
    );
  }
  if (extra !== undefined) {
    throw new UsageError(
      `Unexpected argument '${extra}' (arguments of the node come after --, as in gyre up ${workload} -- ${extra})`,
    );
  }
  // Read only the flags that gyre up needs. The node validates all of them
  // itself.
  const text = { type: "string" } as const;
  const options = { journal: text, log: text, on: text };
  const { journal, ...values } =
    parseArgs({ args: rest, options, strict: false }).values;
  const variants = Object.entries(values)
    .filter(([name, value]) => name in VARIANTS && value !== VARIANTS[name])
    .map(([name, value]) => `--${name} ${value}`);
  return {
    file: self.file,
    args: [...self.args, workload, ...rest],
    workload: [workload, ...variants].join(" "),
    journals: typeof journal === "string" ? journal : undefined,
    command: ["gyre", workload, ...rest].join(" "),
  };
}

function foreignProgram([program, ...args]: readonly string[]): Program {
  if (program === undefined) {
    throw new UsageError(
      "name a workload, such as gyre up lin-kv, or a program, such as gyre up -- ./node",
    );
  }
  const file = /[\\/]/.test(program)
    ? withExtension(resolve(program))
    : findProgram(program) ?? withExtension(resolve(program));
  const problem = problemWithProgram(file);
  if (problem !== undefined) throw new UsageError(problem);
  return {
    file,
    args,
    journals: undefined,
    command: [file, ...args].join(" "),
  };
}
