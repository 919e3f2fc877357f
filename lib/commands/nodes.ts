/** The subcommands of the binary, one for each workload. A workload is loaded only when it runs. */
import type { AnyNode } from "../core/node/node.ts";
import { CLIENT_TIMEOUT_MS } from "../core/node/options.ts";
import type {
  SetUp,
  Subcommand,
  SubcommandOption,
} from "../core/stdio/program_types.ts";
import type { FileJournal } from "../protocols/raft/file_journal.ts";
import {
  REPLICA_DEFAULTS,
  type ReplicaOptions,
} from "../protocols/raft/options.ts";
import { formatCallLine } from "../util/call_line.ts";
import { errorMessage } from "../util/describe_error.ts";
import { ErrorCode, RpcError } from "../util/errors.ts";
import { memoized } from "../util/memoized.ts";
import { UsageError } from "../util/usage.ts";
import { wrapDescription } from "../util/wrap.ts";

const { electionTimeoutMs, heartbeatMs, requestTimeoutMs } = REPLICA_DEFAULTS;

/**
 * The options of workloads that use Raft.
 *
 * @param condition The option that selects Raft, if it is not the only choice.
 */
function raftOptions(
  condition?: string,
): Readonly<Record<string, SubcommandOption>> {
  const help = (text: string) =>
    wrapDescription(
      condition === undefined ? text : `with ${condition}: ${text}`,
    );
  return {
    journal: {
      text: "DIR",
      help: help(
        "store the node's state in DIR, so that it survives a restart. Without a journal, a majority of the nodes must keep running. Use an absolute path for Maelstrom, and a relative one for gyre sim, whose runs can't share DIR",
      ),
    },
    "election-timeout": {
      ms: electionTimeoutMs,
      help: help(
        `elect a new leader after MS to 2 × MS ms without a heartbeat (default ${electionTimeoutMs}, for network latencies up to 100 ms)`,
      ),
    },
    heartbeat: {
      ms: heartbeatMs,
      help: help(
        `time between the leader's heartbeats, at most half the election timeout (default ${heartbeatMs})`,
      ),
    },
    "request-timeout": {
      ms: requestTimeoutMs,
      help: help(
        `reply with an error after MS ms (default ${requestTimeoutMs}). Maelstrom's clients time out after ${CLIENT_TIMEOUT_MS} ms`,
      ),
    },
  };
}

/** Sets up a workload that uses Raft. */
async function withRaft(
  setUp: (node: AnyNode, options: ReplicaOptions) => void,
  { journal: directory, ...values }: Readonly<Record<string, string>>,
): Promise<SetUp> {
  const timeouts: ReplicaOptions = {
    electionTimeoutMs: Number(values["election-timeout"]),
    heartbeatMs: Number(values["heartbeat"]),
    requestTimeoutMs: Number(values["request-timeout"]),
  };
  if (directory === undefined) return (node) => setUp(node, timeouts);
  const journalOf = await openJournals(directory);
  const { claimJournal } = await import(
    "../protocols/raft/claim_journal.ts"
  );
  return (node) => {
    const journal = memoized(journalOf);
    setUp(node, { ...timeouts, journal });
    // The replica would only log a refusal, and try again. A test should end at once.
    node.on("init", () => {
      if (!node.isInTest && !node.isJournalOutdated) return;
      try {
        claimJournal(journal(node.nodeId), node);
      } catch (error) {
        throw new RpcError(ErrorCode.abort, errorMessage(error));
      }
    });
  };
}

async function openJournals(
  directory: string,
): Promise<(nodeId: string) => FileJournal> {
  const { journalsIn } = await import("../protocols/raft/file_journal.ts");
  try {
    return journalsIn(directory);
  } catch (error) {
    throw new UsageError(
      `--journal can't use ${directory}: ${errorMessage(error)}`,
    );
  }
}

/** Refuses `--journal` for nodes that use gossip. */
function refuseJournal(directory: string | undefined, option: string): void {
  if (directory === undefined) return;
  throw new UsageError(
    `--journal needs ${option}: with gossip, nodes store no state`,
  );
}

/** The subcommands by name. The first one runs if none is named. */
export const SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  callbacks: {
    does: "counts pending RPC callbacks; the default",
    requests: ["echo", "pending_count", "send_fire_forget", "stats"],
    firstMsgId: 0,
    load: async () =>
      (await import("../protocols/solutions/callbacks.ts")).callbacks,
  },
  echo: {
    does: "echoes requests",
    requests: ["echo"],
    load: async () => (await import("../protocols/solutions/echo.ts")).echo,
  },
  "unique-ids": {
    does: "generates unique ids",
    requests: ["generate"],
    load: async () =>
      (await import("../protocols/solutions/unique_ids.ts")).uniqueIds,
  },
  broadcast: {
    does: "broadcasts messages to all nodes",
    requests: ["topology", "broadcast", "read"],
    options: {
      aim: {
        values: ["speed", "thrift"],
        help: wrapDescription(
          "speed: every node has a message as soon as possible (default). thrift: half as many messages between nodes. With 25 nodes and 100 ms between them, a message takes at most 0.4 s with speed, and 1.2 s with thrift",
        ),
      },
    },
    async load({ aim }) {
      const { broadcast } = await import(
        "../protocols/solutions/broadcast.ts"
      );
      return (node) =>
        broadcast(node, { aim: aim === "thrift" ? "thrift" : "speed" });
    },
  },
  "g-set": {
    does: "keeps a grow-only set",
    requests: ["add", "read"],
    load: async () => (await import("../protocols/solutions/g_set.ts")).gSet,
  },
  "g-counter": {
    does: "keeps a grow-only counter",
    requests: ["add", "read"],
    load: async () =>
      (await import("../protocols/solutions/g_counter.ts")).gCounter,
  },
  "pn-counter": {
    does: "keeps a counter that goes up and down",
    requests: ["add", "read"],
    load: async () =>
      (await import("../protocols/solutions/pn_counter.ts")).pnCounter,
  },
  "lin-kv": {
    does: "keeps a linearizable key-value store, with Raft",
    requests: ["read", "write", "cas"],
    options: raftOptions(),
    async load(values) {
      const { linKv } = await import("../protocols/solutions/lin_kv.ts");
      return withRaft(linKv, values);
    },
  },
  kafka: {
    does: "keeps append-only logs of messages, read by offset",
    requests: ["send", "poll", "commit_offsets", "list_committed_offsets"],
    options: {
      log: {
        values: ["gossip", "raft"],
        help: wrapDescription(
          "gossip: always available (default). raft: linearizable, and offsets without gaps",
        ),
      },
      ...raftOptions("--log raft"),
    },
    async load({ log, ...values }) {
      if (log === "gossip") {
        refuseJournal(values["journal"], "--log raft");
        return (await import("../protocols/solutions/kafka.ts")).kafka;
      }
      const { replicatedKafka } = await import(
        "../protocols/solutions/replicated_kafka.ts"
      );
      return withRaft(replicatedKafka, values);
    },
  },
  "txn-rw-register": {
    does: "runs transactions on registers",
    requests: ["txn"],
    options: {
      on: {
        values: ["gossip", "raft"],
        help: wrapDescription(
          "gossip: always available, read committed (default). raft: strict serializable",
        ),
      },
      ...raftOptions("--on raft"),
    },
    async load({ on, ...values }) {
      if (on === "gossip") {
        refuseJournal(values["journal"], "--on raft");
        return (await import("../protocols/solutions/txn_rw_register.ts"))
          .txnRwRegister;
      }
      const { replicatedTxnRwRegister } = await import(
        "../protocols/solutions/transactions.ts"
      );
      return withRaft(replicatedTxnRwRegister, values);
    },
  },
  "txn-list-append": {
    does: "runs strict-serializable list transactions, with Raft",
    requests: ["txn"],
    options: raftOptions(),
    async load(values) {
      const { txnListAppend } = await import(
        "../protocols/solutions/transactions.ts"
      );
      return withRaft(txnListAppend, values);
    },
  },
};

/** The subcommands during a test of the callback exercise: each callback logs its call. */
export const WATCHED_SUBCOMMANDS: typeof SUBCOMMANDS = {
  ...SUBCOMMANDS,
  callbacks: { ...SUBCOMMANDS["callbacks"]!, load: loadLoggingCallbacks },
};

async function loadLoggingCallbacks(): Promise<SetUp> {
  const { callbacksWith } = await import("../protocols/solutions/callbacks.ts");
  return (node) =>
    callbacksWith(node, (dest, body) => {
      const logCall = () => console.error(formatCallLine(msgId));
      const msgId: number = node.rpc(dest, body, logCall);
    });
}
