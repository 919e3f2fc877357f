/** Formats the logs of Raft replicas. */
import { type Entry, serverOf } from "../../lib/protocols/raft/messages.ts";
import type { SessionCommand } from "../../lib/protocols/raft/sessions.ts";
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { NodeLog } from "../panels.ts";
import { ROLES, stateBefore } from "./shown.ts";
import { beginningOf } from "./text.ts";

/** The maximum length of a command. */
const MOST_SHOWN = 160;

/** The log of a node that has crashed, or has not read its journal yet. */
const UNKNOWN = {
  term: 0,
  commitIndex: 0,
  lastIndex: 0,
  snapshotIndex: 0,
  entries: [],
};

/**
 * Returns the logs of all nodes.
 *
 * @param disks The states of nodes that are down, by id; `undefined` if nodes have no disks.
 */
export function logsOf(
  { nodes }: Snapshot,
  disks?: ReadonlyMap<string, ReplicaSnapshot | undefined>,
): NodeLog[] {
  return nodes.map(
    ({ id: node, shown: live, incarnation, state }) => {
      const shown = live ?? disks?.get(node);
      const unready = stateBefore(incarnation, disks !== undefined);
      if (shown === undefined) {
        const role = state === "down" ? state : unready;
        return { node, role, ...UNKNOWN };
      }
      const { entries, role, ...replica } = shown as ReplicaSnapshot;
      return {
        node,
        role: state === "down"
          ? state
          : live === undefined || replica.term === 0
          ? unready
          : ROLES[role],
        ...replica,
        entries: entries.map(({ index, entry }, i) => ({
          index,
          term: entry.term,
          text: entryText(entry),
          isAgain: entries.slice(0, i).some((one) => isSame(one.entry, entry)),
        })),
      };
    },
  );
}

/** Whether two entries have the same request. A node sends it again if the leader changes. */
function isSame({ command: a }: Entry, { command: b }: Entry): boolean {
  if (a === undefined || b === undefined) return false;
  const [one, other] = [a, b] as SessionCommand[];
  return one!.session === other!.session && one!.number === other!.number;
}

/** Describes an entry. */
export function entryText({ members, command }: Entry): string {
  if (members) return `the members are ${members.map(serverOf).join(", ")}`;
  if (command === undefined) return "a new leader begins";
  const { command: asked } = command as SessionCommand;
  const { type, key, value, from, to } = asked as Record<string, unknown>;
  const [name, written, old, next] = [key, value, from, to].map((one) =>
    JSON.stringify(one)
  );
  const text = type === "write"
    ? `write ${written} to key ${name}`
    : type === "cas"
    ? `compare and set key ${name}: ${old} → ${next}`
    : JSON.stringify(asked);
  return beginningOf(text, MOST_SHOWN);
}
