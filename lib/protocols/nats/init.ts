/** Builds the `init` message that a launcher sends to each node. */

/** The sender of `init`. */
export const INIT_SENDER = "gyre-up";

/** The facts that only a node's launcher knows. */
export interface InitOptions {
  /** Whether the node is known to have run before. `false` means unknown. */
  isRestarted: boolean;
  /** Whether the node must set its journal aside, and start without data. */
  isJournalOutdated?: boolean;
  /** The size of the longest message that the server accepts, in bytes. */
  maxMessageBytes: number;
}

/**
 * Returns the `init` message as JSON. It extends Maelstrom's message with
 * `restarted` and `max_message_bytes`, which other programs ignore.
 *
 * @param id The node's id.
 * @param nodeIds The ids of all nodes.
 * @param options The node's restart state, and the message size limit.
 */
export function initLine(
  id: string,
  nodeIds: readonly string[],
  { isRestarted, isJournalOutdated, maxMessageBytes }: InitOptions,
): string {
  return JSON.stringify({
    src: INIT_SENDER,
    dest: id,
    body: {
      type: "init",
      msg_id: 1, // some programs treat 0 as a missing id
      node_id: id,
      node_ids: nodeIds,
      restarted: isRestarted,
      journal_outdated: isJournalOutdated || undefined,
      max_message_bytes: maxMessageBytes,
    },
  });
}
