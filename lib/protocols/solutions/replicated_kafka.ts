/** Maelstrom's `kafka` with Raft: linearizable logs without gaps. */
import type { AnyNode } from "../../core/node/node.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import {
  Replica,
  type ReplicaOptions,
  type StateMachine,
} from "../raft/replica.ts";
import {
  committedOffsetsReply,
  type Entry,
  type KeyOffset,
  MAX_POLL_ENTRIES,
  pollReply,
  readKeys,
  readOffsets,
  readSend,
} from "./kafka_requests.ts";

type Command =
  | { type: "send"; key: string; msg: unknown }
  | { type: "commit_offsets"; offsets: KeyOffset[] };

type Query =
  | { type: "poll"; offsets: KeyOffset[] }
  | { type: "list_committed_offsets"; keys: unknown[] };

/** The state machine's contents, as stored in a Raft snapshot. */
type Snapshot = [
  logs: [key: string, msgs: unknown[]][],
  committed: KeyOffset[],
];

/**
 * Registers the handlers of `send`, `poll`, `commit_offsets` and
 * `list_committed_offsets`. Each request is a command or a query of a
 * {@linkcode Replica}.
 *
 * Requests are linearizable: once a message is acknowledged, it is visible to every
 * later poll. The offsets of a log are 0, 1, 2, … Progress requires a majority of
 * the nodes. Without a majority, a request fails with `temporarilyUnavailable` if
 * it can never take effect, or with `timeout` if its outcome is unknown.
 */
export function replicatedKafka(
  node: AnyNode,
  options: ReplicaOptions = {},
): void {
  const replica = new Replica(node, createLogStateMachine(), options);
  node.on("send", ({ body }, limits) => {
    const { key, msg } = readSend(body);
    return replica.command({ type: "send", key, msg }, limits);
  });
  node.on("commit_offsets", ({ body }, limits) => {
    const offsets = readOffsets(body);
    return replica.command({ type: "commit_offsets", offsets }, limits);
  });
  node.on("poll", ({ body }, limits) => {
    const offsets = readOffsets(body);
    return replica.read({ type: "poll", offsets }, limits);
  });
  node.on("list_committed_offsets", ({ body }, limits) => {
    const keys = readKeys(body);
    return replica.read({ type: "list_committed_offsets", keys }, limits);
  });
}

/**
 * Creates the replicated state. A message's offset is its index in its log. The
 * results of commands and queries are the bodies of the replies to clients.
 */
function createLogStateMachine(): StateMachine<Command, Query> {
  let logs = new Map<string, unknown[]>();
  let committed = new Map<string, number>();

  function readLog(key: string, offset: number): Entry[] {
    // `slice` would count a negative offset from the end.
    const from = Math.max(0, offset);
    const msgs = logs.get(key)?.slice(from, from + MAX_POLL_ENTRIES) ?? [];
    return msgs.map((msg, i) => [from + i, msg]);
  }

  function append(key: string, msg: unknown): { offset: number } {
    const log = getOrInsert(logs, key, () => []);
    log.push(msg);
    return { offset: log.length - 1 };
  }

  function raiseCommittedOffsets(offsets: readonly KeyOffset[]): void {
    for (const [key, offset] of offsets) {
      committed.set(key, Math.max(offset, committed.get(key) ?? 0));
    }
  }

  return {
    apply(command) {
      if (command.type === "send") return append(command.key, command.msg);
      raiseCommittedOffsets(command.offsets);
      return {};
    },
    read: (query) =>
      query.type === "poll"
        ? pollReply(query.offsets, readLog)
        : committedOffsetsReply(query.keys, committed),
    save: (): Snapshot => [[...logs], [...committed]],
    restore(state) {
      const [savedLogs, savedOffsets] = state as Snapshot;
      logs = new Map(savedLogs);
      committed = new Map(savedOffsets);
    },
  };
}
