/** Formats the logs of Raft replicas. */
import { stringifyJson } from "../../lib/util/json.ts";
import { type Entry, serverOf } from "../../lib/protocols/raft/messages.ts";
import type { SessionCommand } from "../../lib/protocols/raft/sessions.ts";
import type { NodeSnapshot, Snapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { LogEntry, NodeLog } from "../panels.ts";
import { replicaOf, ROLE_NAMES, unreadyState } from "./replica.ts";
import { truncate } from "./text.ts";

/** The maximum length of a command's description. */
const MAX_COMMAND_LENGTH = 160;

/** The log of a node that has crashed, or has not read its journal yet. */
const EMPTY_LOG = {
  term: 0,
  commitIndex: 0,
  lastIndex: 0,
  snapshotIndex: 0,
  entries: [],
};

/** The states that nodes which are down have on their disks, by id. */
export type DiskStates = ReadonlyMap<string, ReplicaSnapshot | undefined>;

/**
 * Returns the logs of all nodes.
 *
 * @param disks `undefined` if nodes have no disks.
 */
export function listRaftLogs(
  { nodes }: Snapshot,
  disks: DiskStates | undefined,
): NodeLog[] {
  return nodes.map((node) => {
    const role = describeRole(node, disks);
    const replica = replicaOf(node) ?? disks?.get(node.id);
    if (replica === undefined) return { node: node.id, role, ...EMPTY_LOG };
    return { node: node.id, ...replica, role, entries: listEntries(replica) };
  });
}

function describeRole(
  node: NodeSnapshot,
  disks: DiskStates | undefined,
): string {
  if (node.state === "down") return "down";
  const replica = replicaOf(node);
  return replica === undefined || replica.term === 0
    ? unreadyState(node, { hasDisks: disks !== undefined })
    : ROLE_NAMES[replica.role];
}

function listEntries({ entries }: ReplicaSnapshot): LogEntry[] {
  return entries.map(({ index, entry }, i) => ({
    index,
    term: entry.term,
    text: describeEntry(entry),
    isAgain: entries.slice(0, i)
      .some((earlier) => haveSameRequest(earlier.entry, entry)),
  }));
}

/**
 * Returns an entry's command. Raft leaves commands untyped, but Gyre's replicas
 * only propose session commands.
 */
function commandOf({ command }: Entry): SessionCommand | undefined {
  return command as SessionCommand | undefined;
}

/**
 * Whether two entries are for the same request. A node sends a request again if
 * the leader changes, so a log may contain it twice.
 */
function haveSameRequest(first: Entry, second: Entry): boolean {
  const a = commandOf(first);
  const b = commandOf(second);
  if (a === undefined || b === undefined) return false;
  return a.session === b.session && a.number === b.number;
}

/** Describes an entry, such as `write 3 to key 0`. */
export function describeEntry(entry: Entry): string {
  const { members } = entry;
  if (members) return `the members are ${members.map(serverOf).join(", ")}`;
  const request = commandOf(entry);
  if (request === undefined) return "a new leader begins";
  return truncate(describeCommand(request.command), MAX_COMMAND_LENGTH);
}

function describeCommand(command: unknown): string {
  const json = stringifyJson;
  const { type, key, value, from, to }: Record<string, unknown> = Object(
    command,
  );
  if (type === "write") return `write ${json(value)} to key ${json(key)}`;
  if (type === "cas") {
    return `compare and set key ${json(key)}: ${json(from)} → ${json(to)}`;
  }
  return json(command);
}
