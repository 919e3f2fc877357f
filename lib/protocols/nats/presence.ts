/**
 * Node discovery through periodic announcements. The NATS server stores nothing.
 * Announcements expect no reply, because a subscriber may be a passive observer,
 * or its machine may be down.
 */
import type { Settings } from "../raft/settings.ts";
import type { RaftState, ReplicaStatus } from "../raft/status.ts";
import type { Connection } from "./connection.ts";
import type { RecoverValue, Spent } from "./recover_value.ts";
import type { Subjects } from "./subjects.ts";

/** The time between two announcements of a node, in ms. */
export const ANNOUNCE_INTERVAL_MS = 1000;

/** The state of a node's process. These keys are transmitted in announcements. */
export interface NodeState {
  /** The node's process id, or the launcher's while the node has no process. */
  pid: number;
  /** Absent unless the process runs and has answered `init`. */
  uptimeMs?: number | undefined;
  /** The ids of the peers that the node has received messages from. */
  heard: readonly string[];
  /** Whether a client has sent the node a message. */
  hasClients?: boolean | undefined;
  /** The number of the node's RPCs that await a reply. */
  pendingRpcs?: number | undefined;
  /** The number of messages dropped because the node was not reading its input. */
  dropped?: number | undefined;
  /** The latest report of the node's replica, and the report's age. */
  replica?: (ReplicaStatus & { ageMs: number }) | undefined;
  /** Present while `--recover` delays the node's start. */
  recovery?: RecoveryWait | undefined;
  /**
   * The Raft state in a journal that `--recover` may set aside. Present only until
   * the replica's first report.
   */
  journal?: RaftState | undefined;
  /** The `--recover` values that the node knows to be used up. */
  spent?: Spent | undefined;
}

/** The nodes that `--recover` waits for. */
export interface RecoveryWait {
  /** The number of `awaited` nodes that must still start with `--recover`. */
  missing: number;
  awaited: readonly string[];
  /**
   * The awaited nodes that run in a different cluster, where `--recover` has no
   * effect.
   */
  strangers: readonly string[];
}

/** A conflict with another cluster, during which a node refuses clients. */
export interface Standoff {
  /** Describes a node of the other cluster, such as "n2 (process 41 on db2)". */
  rival: string;
  /** Whether `--recover` created the other cluster from this node's cluster. */
  isReplaced: boolean;
}

/** A node's announcement: its identity, settings and state, and its launcher. */
export interface Presence extends NodeState, Settings {
  /** The node's id. It comes from the subject, which the server checks. */
  id: string;
  /** The unique id of the launcher that runs the node. */
  owner: string;
  /** The launcher's process id. */
  ownerPid: number;
  host: string;
  /**
   * The launcher's wall-clock start time, in ms. Used only to break ties in
   * conflicts.
   */
  startedAt: number;
  /**
   * Whether the launcher is still checking for conflicts. Running launchers
   * respond by announcing their nodes immediately.
   */
  isStarting: boolean;
  /** Whether the launcher was started with `--new`. */
  isNew: boolean;
  /** The launcher's `--recover` value. */
  source?: RecoverValue | undefined;
  /** Present while the node refuses clients. */
  standoff?: Standoff | undefined;
}

interface PresenceListener {
  onAnnouncement(presence: Presence): void;
  /** Called when a process requests announcements with {@linkcode callRoll}. */
  onRollCall?(): void;
}

/**
 * Subscribes to announcements, until the connection closes.
 *
 * @param id The node whose announcements to get, or "*" for all. Only "*" also
 * receives roll calls.
 * @returns Whether the server allows the subscription.
 */
export async function listen(
  connection: Connection,
  subjects: Subjects,
  id: string,
  listener: PresenceListener,
): Promise<boolean> {
  let isAllowed = true;
  connection.client.subscribe(subjects.presence(id), {
    callback(error, message) {
      if (error) {
        isAllowed = false;
        return;
      }
      const isRollCall = message.data.length === 0;
      if (isRollCall) return listener.onRollCall?.();
      const presence = parsePresence(message.string());
      const sender = subjects.parse(message.subject).src;
      if (presence) listener.onAnnouncement({ ...presence, id: sender });
    },
  });
  await connection.flush(); // wait for a possible denial
  return isAllowed;
}

/**
 * Parses an announcement. Returns `undefined` if it isn't JSON, or if `owner`,
 * `nodeIds` or `heard` has the wrong type. The other fields are trusted.
 */
function parsePresence(text: string): Presence | undefined {
  try {
    const presence: Presence = JSON.parse(text);
    const { owner, nodeIds, heard } = presence;
    const isValid = typeof owner === "string" && Array.isArray(nodeIds) &&
      Array.isArray(heard);
    return isValid ? presence : undefined;
  } catch {
    return undefined;
  }
}

/** Asks all running nodes to announce themselves now. */
export function callRoll({ client }: Connection, subjects: Subjects): void {
  // A roll call is an empty message. The random sender id can't collide with a
  // node's id.
  client.publish(subjects.presence(`c${crypto.randomUUID()}`));
}
