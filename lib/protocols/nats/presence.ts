/**
 * Running nodes announce themselves. The server stores nothing, and nobody waits
 * for an answer: a subscriber may only be observing, or its machine may be down.
 */
import type { Settings } from "../raft/settings.ts";
import type { RaftState, ReplicaStatus } from "../raft/status.ts";
import type { Connection } from "./connection.ts";
import type { RecoverValue, Spent } from "./recover_value.ts";
import type { Subjects } from "./subjects.ts";

/** The time between two announcements of a node, in ms. */
export const ANNOUNCE_MS = 1000;

/** The state of a node's process. */
export interface NodeState {
  /** The id of its process, or of its launcher's while there is none. */
  pid: number;
  /** Absent unless the process runs and has answered `init`. */
  uptimeMs?: number | undefined;
  /** The other nodes from which it has had messages. */
  heard: readonly string[];
  /** Whether a client has sent it a message. */
  hasClients?: boolean | undefined;
  pendingRpcs?: number | undefined;
  /** The number of messages that were dropped because it didn't read them. */
  dropped?: number | undefined;
  /** The latest report of its replica, and the report's age. */
  replica?: (ReplicaStatus & { ageMs: number }) | undefined;
  /** Present while `--recover` delays its start. */
  recovery?: RecoveryWait | undefined;
  /** The state in a journal that `--recover` may set aside, until the replica reports. */
  journal?: RaftState | undefined;
  /** The spent values of `--recover` that it knows. */
  spent?: Spent | undefined;
}

/** The nodes that `--recover` waits for. */
export interface RecoveryWait {
  /** The number of `awaited` nodes that must still start with the option. */
  missing: number;
  awaited: readonly string[];
  /** The awaited nodes that run in another cluster, so that the option has no effect on them. */
  strangers: readonly string[];
}

/** The reason why a node refuses clients. */
export interface Standoff {
  /** A node of the other cluster, and its process. */
  rival: string;
  /** Whether `--recover` has made the other cluster from this node's. */
  isReplaced: boolean;
}

/** An announcement. */
export interface Presence extends NodeState, Settings {
  /** The node's id. It comes from the subject, which the server checks. */
  id: string;
  /** The unique name of the launcher. */
  owner: string;
  /** The id of the launcher's process. Earlier versions lack it. */
  ownerPid?: number | undefined;
  host: string;
  /** The launcher's start on its wall clock, in ms. It only decides which of two gives way. */
  startedAt: number;
  /** Whether the launcher is still looking for conflicts. The others answer at once. */
  isStarting: boolean;
  /** Whether it was started with `--new`. */
  isNew: boolean;
  /** Its value of `--recover`. */
  source?: RecoverValue | undefined;
  standoff?: Standoff | undefined;
}

/** The fields that the announcements of earlier versions lack. */
const DEFAULTS = {
  nodeIds: [],
  heard: [],
  startedAt: 0,
  isStarting: false,
  isNew: false,
};

interface Listener {
  onAnnouncement(presence: Presence): void;
  /** Called when someone uses {@linkcode callRoll}. */
  onRollCall?(): void;
}

/**
 * Subscribes to announcements, until the connection closes.
 *
 * @param id The node whose announcements to get, or "*" for all.
 * @returns Whether the server allows it.
 */
export async function listen(
  connection: Connection,
  subjects: Subjects,
  id: string,
  listener: Listener,
): Promise<boolean> {
  let isAllowed = true;
  connection.client.subscribe(subjects.presence(id), {
    callback(error, message) {
      if (error) {
        isAllowed = false;
        return;
      }
      // Earlier versions send requests on these subjects. Those are no announcements.
      if (message.reply) return;
      if (message.data.length === 0) return listener.onRollCall?.();
      const presence = parsePresence(message.string());
      const id = subjects.parse(message.subject).src;
      if (presence) listener.onAnnouncement({ ...presence, id });
    },
  });
  await connection.flush(); // a refusal has arrived by then
  return isAllowed;
}

function parsePresence(text: string): Presence | undefined {
  try {
    const presence: Presence = { ...DEFAULTS, ...JSON.parse(text) };
    const { owner, nodeIds, heard, source } = presence;
    if (source) source.number ??= 1; // earlier versions have no numbers
    const isValid = typeof owner === "string" && Array.isArray(nodeIds) &&
      Array.isArray(heard);
    return isValid ? presence : undefined;
  } catch {
    return undefined;
  }
}

/** Asks all running nodes to announce themselves now. */
export function callRoll({ client }: Connection, subjects: Subjects): void {
  // An empty announcement is the call. It needs a sender's id that no node has.
  client.publish(subjects.presence(`c${crypto.randomUUID()}`));
}
