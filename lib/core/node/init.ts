/** The body of `init`, and its checks. */
import { type Body, type Message, show } from "../rpc/message.ts";

/** All nodes are initialized within this many ms of each other: Maelstrom gives each that long to answer `init`. */
export const SET_UP_MS = 10_000;

/**
 * The fields of `init` that Maelstrom doesn't send. They let a launcher tell a
 * node about a network other than Maelstrom's.
 */
export interface LaunchInfo {
  /**
   * Whether a process of this node has run in the cluster before. Its memory may
   * be lost. Without this field, the message number of `init` shows it.
   *
   * A launcher that sends this field must also accept messages to nodes that
   * don't run: nodes then don't wait until all of them are initialized.
   */
  restarted?: boolean | null;
  /** The size of the largest message that the network delivers, in bytes of UTF-8. */
  max_message_bytes?: number | null;
  /**
   * Whether the node has run without its journal since it last used it. The node
   * then must not continue the journal.
   */
  journal_outdated?: boolean | null;
}

/** The facts that a node learns from its first `init`. See the getters of `Node`. */
export class Identity {
  /** Undefined before `init`. */
  nodeId: string | undefined;
  nodeIds: readonly string[] = [];
  peers: readonly string[] = Object.freeze([]);
  isRestarted = false;
  startsIndependently = false;
  isJournalOutdated = false;
  maxMessageBytes: number = Infinity;

  /** Reads a valid `init`. */
  adopt({ id, body }: Message): void {
    const { restarted, journal_outdated, max_message_bytes } =
      body as LaunchInfo;
    this.nodeId = body["node_id"] as string;
    this.nodeIds = Object.freeze([...body["node_ids"] as string[]]);
    this.peers = Object.freeze(this.nodeIds.filter((id) => id !== this.nodeId));
    this.isRestarted = restarted ?? id! >= 2 * this.nodeIds.length;
    this.startsIndependently = typeof restarted === "boolean";
    this.isJournalOutdated = journal_outdated ?? false;
    this.maxMessageBytes = max_message_bytes ?? Infinity;
  }
}

/**
 * Returns the reason why the body of an `init` is invalid; `undefined` if it is
 * valid.
 */
export function problemOfInit(
  { node_id, node_ids, max_message_bytes: maxBytes, ...body }:
    & Body
    & { [Field in keyof LaunchInfo]: unknown },
  { nodeId, nodeIds }: Identity,
): string | undefined {
  if (typeof node_id !== "string" || node_id === "") {
    return "'node_id' is not a non-empty string";
  }
  if (
    !Array.isArray(node_ids) || !node_ids.every((id) => typeof id === "string")
  ) return "'node_ids' is not an array of strings";
  for (const name of ["restarted", "journal_outdated"] as const) {
    const value = body[name] ?? false;
    if (typeof value === "boolean") continue;
    return `'${name}' is not true or false: ${show(value)}`;
  }
  if (
    maxBytes !== undefined && maxBytes !== null &&
    !(Number.isSafeInteger(maxBytes) && (maxBytes as number) > 0)
  ) return `'max_message_bytes' is not an integer from 1: ${show(maxBytes)}`;
  if (nodeId === undefined) return undefined;
  if (nodeId !== node_id) {
    return `'node_id' is ${
      show(node_id)
    }, but this node has already been initialized as "${nodeId}"`;
  }
  if (JSON.stringify(nodeIds) !== JSON.stringify(node_ids)) {
    return `'node_ids' differs: this node has already been initialized as one of ${
      JSON.stringify(nodeIds)
    }`;
  }
  return undefined;
}
