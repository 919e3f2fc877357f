/** The first message to a node. */

/** The sender of `init`. */
export const STARTER = "gyre-up";

/** The facts that only a node's launcher knows. */
export interface InitOptions {
  /** Whether the node is known to have run before. `false` proves nothing. */
  isRestarted: boolean;
  /** Whether the user wants an empty cluster: the node must not continue an old journal. */
  isNew: boolean;
  /** The size of the longest message that the server accepts, in bytes. */
  maxMessageBytes: number;
}

/**
 * Builds `init`. Programs ignore the fields that they don't know.
 *
 * @param id The node's id.
 * @param nodeIds The ids of all nodes.
 * @param options Facts about the node and the network.
 */
export function initLine(
  id: string,
  nodeIds: readonly string[],
  { isRestarted, isNew, maxMessageBytes }: InitOptions,
): string {
  // Under Maelstrom, a low message number marks a new run. The nodes of `gyre`
  // then set the journal of their option --journal aside.
  const startsNewRun = isNew && !isRestarted;
  return JSON.stringify({
    id: startsNewRun ? 0 : undefined,
    src: STARTER,
    dest: id,
    body: {
      type: "init",
      msg_id: 1, // some programs take 0 for a missing number
      node_id: id,
      node_ids: nodeIds,
      restarted: isRestarted,
      max_message_bytes: maxMessageBytes,
    },
  });
}
