/** The command line of `gyre up`. */
import {
  parseRecoverValue,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  nonEmpty,
  UsageError,
} from "../../util/command_line.ts";
import { CLUSTER_FLAGS, ENVIRONMENT, token } from "../shared/cluster_flags.ts";
import { SUBCOMMANDS } from "../nodes.ts";

const FLAGS = {
  nodes: {
    value: "LIST",
    help: "ids of all nodes, the same on all machines",
    default: "n1,n2,n3",
    parse: parseIds,
  },
  only: {
    value: "LIST",
    help: "the nodes to run here (default: all)",
    parse: parseIds,
  },
  new: {
    help:
      "start an empty cluster, and set old journals aside. Stop all nodes first, and use this option once, on at least a majority of the nodes",
  },
  recover: {
    value: "NODE@CLUSTER",
    help:
      "rebuild the cluster from one node's journal, if too many journals are lost to elect a leader. Writes that this journal lacks are lost. Restart all nodes with the value that gyre status prints. Each value works for only one recovery",
    parse: parseRecovery,
  },
  journals: {
    value: "DIR",
    help:
      "where Gyre's Raft nodes keep their data (default: gyre-data/CLUSTER/WORKLOAD). For a program of your own, --recover looks for its journals there",
    parse: nonEmpty,
  },
  "in-memory": {
    help:
      "keep the data of Gyre's Raft nodes only in memory. It is lost if half of the nodes stop at once",
  },
  ...CLUSTER_FLAGS,
} as const satisfies Flags;

/** The syntax and help of `gyre up`. */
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
    "keep its data in the directory data": "lin-kv --journals data",
    "run your own program on two nodes": "--nodes a,b -- ./node",
  },
  groups: {
    "Nodes": ["nodes", "only"],
    "Data": ["journals", "in-memory", "new", "recover"],
    "Connection": Object.keys(CLUSTER_FLAGS),
  },
  common: ["nodes", "only", "nats", "cluster"],
  positionals: true,
  notes: [
    "Only Raft nodes keep their data on disk. That of Gyre's other nodes, and of the services, ends with them.",
    ENVIRONMENT,
    "If there is no server at an address of this machine, Gyre starts one there, unless --only or a login is given.",
    "Exit code: 0 stopped, 1 can't start or go on, 2 wrong arguments.",
  ],
  hint: ({ unknownOption }, [first = ""]) =>
    unknownOption !== undefined && Object.hasOwn(SUBCOMMANDS, first)
      ? ` (options of the node come after --, as in gyre up ${first} -- ${unknownOption})`
      : "",
};

function parseIds(text: string, label: string): string[] {
  const ids = text.split(",").map((id) => token(id.trim(), label));
  if (new Set(ids).size === ids.length) return ids;
  throw new UsageError(`${label} names a node twice: ${text}`);
}

function parseRecovery(text: string): RecoverValue {
  const value = parseRecoverValue(text);
  if (value) return value;
  throw new UsageError(
    `--recover must be a node and the id of its cluster, such as n2@k3x9, got '${text}': start the nodes without it, and gyre status prints the value`,
  );
}

export type UpArguments = Arguments<typeof FLAGS>;
