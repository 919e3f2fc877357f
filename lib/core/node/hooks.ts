/** The members of `Node` for Raft, launchers and the simulator. An ordinary node needs none of them. */
import { type Identity, SET_UP_MS } from "./init.ts";
import type { LogFacts } from "./log_facts.ts";
import type { RpcSender } from "./rpc_sender.ts";
import type { Rpcs } from "./rpcs.ts";
import type { Sender } from "./sender.ts";

/** The private parts of a node that its hooks read. */
interface Parts {
  identity: Identity;
  sender: Sender;
  rpcSender: RpcSender;
  rpcs: Rpcs;
  /** Returns the number of messages received. */
  received(): number;
  uptimeMs(): number;
}

/** The parts are kept outside the node, because a protected field could clash with one of a user's subclass. */
const partsByNode = new WeakMap<object, Parts>();

/** Gives the hooks access to a node's parts. The constructor of `Node` calls this. */
export function connectHooks(node: NodeHooks, parts: Parts): void {
  partsByNode.set(node, parts);
}

function getParts(node: NodeHooks): Parts {
  const parts = partsByNode.get(node);
  if (parts === undefined) {
    throw new TypeError("Cannot use a member of Node on another object");
  }
  return parts;
}

/** The members that a {@linkcode Node} inherits: facts about its launch, and hooks for the simulator. */
export abstract class NodeHooks {
  // For nodes that restart, or run on a real network

  /**
   * Whether an earlier process of this node has run, whose memory is lost;
   * `false` before `init`. The field `restarted` of `init` says so. Without it,
   * the message number of `init` does: Maelstrom numbers all messages of a run
   * from 0, and initializes all nodes before it stops one. So only a first `init`
   * has a number below twice the number of nodes. With neither of them this is
   * always `false`.
   */
  get isRestarted(): boolean {
    return getParts(this).identity.isRestarted;
  }

  /**
   * Whether each node may start at any time, as on a real network; `false` before
   * `init`. Launchers say so with the field `restarted` of `init`. Maelstrom
   * doesn't send it. It initializes all nodes before anything else, the first one
   * last.
   */
  get startsIndependently(): boolean {
    return getParts(this).identity.startsIndependently;
  }

  /**
   * Whether the node has run without its journal since it last used it; `false`
   * before `init`. Launchers say so with the field `journal_outdated` of `init`. A
   * `Replica` then starts with an empty journal.
   */
  get isJournalOutdated(): boolean {
    return getParts(this).identity.isJournalOutdated;
  }

  /**
   * Whether the other nodes have probably started, so that this node may send them
   * messages on its own. Maelstrom stops reading the output of a node that sends a
   * message to a node that it has not started. This is `true` once the node has
   * received more than `init`, or 10 s after it was created; from `init` on if
   * nodes start independently.
   */
  get mayContactPeers(): boolean {
    const { received, uptimeMs } = getParts(this);
    return received() > 1 || this.startsIndependently ||
      uptimeMs() >= SET_UP_MS;
  }

  /**
   * The size of the largest message that other nodes can get, in bytes of UTF-8;
   * `Infinity` if there is no known limit. The field `max_message_bytes` of `init`
   * sets it, or the {@linkcode Transport}; the lower one applies.
   */
  get maxMessageBytes(): number {
    const { identity, sender } = getParts(this);
    const transportLimit = sender.transport?.maxMessageBytes ?? Infinity;
    return Math.min(identity.maxMessageBytes, transportLimit);
  }

  // For subclasses that observe the node, such as the simulator's

  /** The time that the reaper's timer is armed for, in ms on the node's clock; `Infinity` without a timer. */
  protected get nextReapAt(): number {
    return getParts(this).rpcs.nextReapAt;
  }

  /** Called with the facts of the next log line, so that a subclass need not parse its text. */
  protected beforeLog(_facts: LogFacts): void {}

  /** Whether replies start with `type` and end with their ids. Otherwise their fields stay in the handler's order. */
  protected get ordersReplies(): boolean {
    return true;
  }
}

/**
 * Returns a node's id, or `undefined` before `init`. Unlike
 * {@linkcode Node.nodeId}, it never logs a warning.
 */
export function idOf(node: { readonly nodeId: string }): string | undefined {
  const parts = partsByNode.get(node);
  if (parts) return parts.identity.nodeId;
  // The node comes from another copy of this module, so only its getter is available.
  return node.nodeId || undefined;
}

/** Returns the id of a node's latest RPC, which its promise doesn't show. */
export function latestRpcIdOf(node: NodeHooks): number | undefined {
  return getParts(node).rpcSender.latestId;
}
