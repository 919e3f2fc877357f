/** Builds the `init` message that a launcher sends to each node. */

/** The sender of `init`. */
export const INIT_SENDER = "gyre-up";

/** The facts that only a node's launcher knows. */
export interface InitOptions {
  /** Whether the node is known to have run before. `false` means unknown. */
  isRestarted: boolean;
  /**
   * Whether the user wants an empty cluster: the node must not continue an old
   * journal.
   */
  isNew: boolean;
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
  { isRestarted, isNew, maxMessageBytes }: InitOptions,
): string {
  // Under Maelstrom, a low envelope `id` marks the start of a new run. Imitate
  // that, so that Gyre's nodes set aside any old journal given by --journal.
  const startsNewRun = isNew && !isRestarted;
  return JSON.stringify({
    id: startsNewRun ? 0 : undefined,
    src: INIT_SENDER,
    dest: id,
    body: {
      type: "init",
      msg_id: 1, // some programs treat 0 as a missing id
      node_id: id,
      node_ids: nodeIds,
      restarted: isRestarted,
      max_message_bytes: maxMessageBytes,
    },
  });
}
