/** Validates `init` messages, and stores the identity that they give a node. */
import { isSafeInteger } from "../../util/is_integer.ts";
import { type Body, show } from "../rpc/message.ts";

/**
 * Maelstrom's timeout for `init`. All nodes are initialized within this time of
 * each other.
 */
export const INIT_TIMEOUT_MS = 10_000;

/**
 * The fields of `init` that Maelstrom doesn't send. They let a launcher tell a
 * node about a network other than Maelstrom's.
 */
export interface LaunchInfo {
  /**
   * Whether this node has run in the cluster before, and may have lost its memory.
   * If the field is absent, a restart is inferred from the `id` of the `init`
   * message.
   *
   * A launcher that sends this field must accept messages to nodes that aren't
   * running, because nodes then contact their peers without waiting for them to
   * start.
   */
  restarted?: boolean | null;
  /** The size of the largest message that the network delivers, in bytes of UTF-8. */
  max_message_bytes?: number | null;
  /**
   * Whether the journal is stale because the node has since run without it. The
   * node must not resume from a stale journal.
   */
  journal_outdated?: boolean | null;
}

/** The checked contents of an `init`. */
interface Init {
  nodeId: string;
  nodeIds: string[];
  /** Undefined if `init` has no `restarted` field. Maelstrom never sends the field. */
  isRestarted: boolean | undefined;
  isJournalOutdated: boolean;
  maxMessageBytes: number;
}

/** The reason why an `init` is refused. */
interface InvalidInit {
  problem: string;
}

/**
 * The facts that a node learns from its first valid `init`. The getters of
 * `Node` and `NodeHooks` describe them.
 */
export class Identity {
  /** Undefined before `init`. */
  nodeId: string | undefined;
  nodeIds: readonly string[] = Object.freeze([]);
  peers: readonly string[] = Object.freeze([]);
  isRestarted = false;
  startsIndependently = false;
  isInTest = false;
  isJournalOutdated = false;
  maxMessageBytes: number = Infinity;

  get isInitialized(): boolean {
    return this.nodeId !== undefined;
  }

  /**
   * Stores the contents of the node's first valid `init`.
   *
   * @param messageNumber The message's `id`. Maelstrom numbers all messages of
   * a run from 0.
   */
  adopt(init: Init, messageNumber: number | undefined): void {
    const { nodeId, nodeIds } = init;
    this.nodeId = nodeId;
    this.nodeIds = Object.freeze([...nodeIds]);
    this.peers = Object.freeze(nodeIds.filter((id) => id !== nodeId));
    // A run of Maelstrom starts with one `init` and one `init_ok` for each node.
    // Any later `init` goes to a node that has restarted.
    const isAfterSetup = messageNumber !== undefined &&
      messageNumber >= 2 * nodeIds.length;
    this.isRestarted = init.isRestarted ?? isAfterSetup;
    this.startsIndependently = init.isRestarted !== undefined;
    this.isInTest = messageNumber !== undefined && !this.startsIndependently;
    this.isJournalOutdated = init.isJournalOutdated;
    this.maxMessageBytes = init.maxMessageBytes;
  }
}

/**
 * Parses and validates the body of an `init`. If the node is already initialized,
 * the ids must match its identity.
 */
export function readInit(
  body: Body,
  identity: Identity,
): Init | InvalidInit {
  const { node_id: nodeId, node_ids: nodeIds } = body;
  // A field that is `null` counts as absent.
  const isRestarted = body["restarted"] ?? undefined;
  const isJournalOutdated = body["journal_outdated"] ?? false;
  const maxBytes = body["max_message_bytes"] ?? undefined;
  if (typeof nodeId !== "string" || nodeId === "") {
    return { problem: "'node_id' is not a non-empty string" };
  }
  if (!isStringArray(nodeIds)) {
    return { problem: "'node_ids' is not an array of strings" };
  }
  if (!isOptionalBoolean(isRestarted)) {
    return invalidField("restarted", "true or false", isRestarted);
  }
  if (typeof isJournalOutdated !== "boolean") {
    return invalidField("journal_outdated", "true or false", isJournalOutdated);
  }
  if (!isOptionalLimit(maxBytes)) {
    return invalidField("max_message_bytes", "an integer from 1", maxBytes);
  }
  const init: Init = {
    nodeId,
    nodeIds,
    isRestarted,
    isJournalOutdated,
    maxMessageBytes: maxBytes ?? Infinity,
  };
  const problem = findConflict(init, identity);
  return problem === undefined ? init : { problem };
}

function invalidField(
  name: keyof LaunchInfo,
  expected: string,
  value: unknown,
): InvalidInit {
  return { problem: `'${name}' is not ${expected}: ${show(value)}` };
}

function findConflict(init: Init, identity: Identity): string | undefined {
  if (!identity.isInitialized) return undefined;
  if (init.nodeId !== identity.nodeId) {
    const newId = show(init.nodeId);
    return `'node_id' is ${newId}, but this node has already been initialized as "${identity.nodeId}"`;
  }
  const knownIds = JSON.stringify(identity.nodeIds);
  if (JSON.stringify(init.nodeIds) !== knownIds) {
    return `'node_ids' differs: this node has already been initialized as one of ${knownIds}`;
  }
  return undefined;
}

function isStringArray(value: unknown): value is string[] {
  return Array.isArray(value) &&
    value.every((item) => typeof item === "string");
}

function isOptionalBoolean(value: unknown): value is boolean | undefined {
  return value === undefined || typeof value === "boolean";
}

function isOptionalLimit(value: unknown): value is number | undefined {
  return value === undefined || (isSafeInteger(value) && value > 0);
}
