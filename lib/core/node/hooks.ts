/**
 * The members of `Node` for Raft, launchers and the simulator. An ordinary node
 * needs none of them.
 */
import { type Identity, INIT_TIMEOUT_MS } from "./init.ts";
import type { LogFacts } from "./log_facts.ts";
import type { NodeLog } from "./node_log.ts";
import type { NodeOptions } from "./options.ts";
import type { RpcSender } from "./rpc_sender.ts";
import type { Rpcs } from "./rpcs.ts";
import type { Sender } from "./sender.ts";

/** The private parts of a node that every RPC passes through. */
export interface RpcParts {
  /** The options that have reached the constructor of `Node`. */
  options: NodeOptions;
  rpcSender: RpcSender;
  rpcs: Rpcs;
}

/** The private parts of a node that its hooks read. */
interface Parts extends RpcParts {
  identity: Identity;
  sender: Sender;
  log: NodeLog;
  /** The functions to call when the node has closed. */
  cleanUps: (() => void)[];
  /** Returns the number of valid messages received. */
  receivedCount(): number;
  /** Returns the time since the node was created. */
  uptimeMs(): number;
}

/**
 * The parts are kept outside the node, because a protected field could clash
 * with one of a user's subclass.
 */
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

/**
 * The members that a {@linkcode Node} inherits: facts about its launch, and
 * hooks for the simulator.
 */
export abstract class NodeHooks {
  // For nodes that restart, or run on a real network

  /**
   * Whether this node has restarted and lost its memory; `false` before `init`. The
   * value comes from the `restarted` field of `init`, or else is inferred from the
   * message's `id`. Maelstrom numbers all messages from 0, and a run begins with
   * one `init` and one `init_ok` per node. An `init` whose `id` is at least twice
   * the number of nodes therefore follows a restart. If both fields are absent, the
   * value is `false`.
   */
  get isRestarted(): boolean {
    return getParts(this).identity.isRestarted;
  }

  /**
   * Whether each node may start at any time, as on a real network; `false` before
   * `init`. A launcher signals this by including the `restarted` field in `init`.
   * Maelstrom omits the field: it initializes all nodes before the workload starts,
   * ending with the first node.
   */
  get startsIndependently(): boolean {
    return getParts(this).identity.startsIndependently;
  }

  /**
   * Whether the node runs under Maelstrom, or a tool that imitates it; `false` before
   * `init`. Such an `init` has an `id`, and no field `restarted`.
   */
  get isInTest(): boolean {
    return getParts(this).identity.isInTest;
  }

  /**
   * Whether {@linkcode NodeHooks.isRestarted} is certain, as it is in a test. Otherwise
   * a `Replica` asks the other nodes whether a cluster exists.
   */
  get isToldOfRestarts(): boolean {
    return this.isInTest;
  }

  /**
   * Whether the journal is stale because the node has since run without it; `false`
   * before `init`. A launcher signals this with the `journal_outdated` field of
   * `init`. A `Replica` then starts with an empty journal.
   */
  get isJournalOutdated(): boolean {
    return getParts(this).identity.isJournalOutdated;
  }

  /**
   * Whether the other nodes have probably started, so that it is safe to
   * contact them. If a node sends a message to a peer that hasn't started,
   * Maelstrom stops reading the sender's output. This becomes `true` once the
   * node has received a second message (the first is normally `init`), or 10 s
   * after its creation. If nodes start independently, it is `true` as soon as
   * `init` arrives.
   */
  get mayContactPeers(): boolean {
    const { receivedCount, uptimeMs } = getParts(this);
    const hasReceivedMoreThanInit = receivedCount() > 1;
    return hasReceivedMoreThanInit || this.startsIndependently ||
      uptimeMs() >= INIT_TIMEOUT_MS;
  }

  /**
   * The size of the largest message that other nodes can receive, in bytes of
   * UTF-8; `Infinity` if there is no known limit. This is the lower of
   * `max_message_bytes` in `init` and the limit of the {@linkcode Transport}.
   */
  get maxMessageBytes(): number {
    const { identity, sender } = getParts(this);
    const transportLimit = sender.transport?.maxMessageBytes ?? Infinity;
    return Math.min(identity.maxMessageBytes, transportLimit);
  }

  // For subclasses that observe the node, such as the simulator's

  /**
   * The time that the reaper's timer is armed for, in ms on the node's clock;
   * `Infinity` without a timer.
   */
  protected get nextReapAt(): number {
    return getParts(this).rpcs.nextReapAt;
  }

  /**
   * Called with the structured data of the next log line, so that a subclass
   * need not parse its text.
   */
  protected beforeLog(_facts: LogFacts): void {}

  /**
   * Whether replies start with `type` and end with their ids. Otherwise their
   * fields stay in the handler's order.
   */
  protected get ordersReplies(): boolean {
    return true;
  }
}

/**
 * Returns a node's id, or `undefined` before `init`. Unlike
 * {@linkcode Node.nodeId}, it logs no warning, unless the node comes from another
 * copy of this library.
 */
export function idOf(node: { readonly nodeId: string }): string | undefined {
  const parts = partsByNode.get(node);
  if (parts) return parts.identity.nodeId;
  // This copy of the module did not create the node, so only its getter is available.
  return node.nodeId || undefined;
}

/** Returns the parts whose methods the simulator wraps, to observe a node's RPCs. */
export function rpcPartsOf(node: NodeHooks): RpcParts {
  return getParts(node);
}

/**
 * Limits a node's `firstMsgId` to its first start. If `init` shows a restart, its RPCs
 * get random ids, as without that option.
 */
export function avoidOldIdsAfterRestart(node: NodeHooks): void {
  const { sender, identity } = getParts(node);
  sender.mayRepeatIds = () => identity.isRestarted;
}

/**
 * Calls a function when a node has closed, after its last handler. It ignores a node
 * from another copy of this library, which only a simulation creates.
 */
export function onClosed(node: NodeHooks, cleanUp: () => void): void {
  partsByNode.get(node)?.cleanUps.push(cleanUp);
}

/** Writes a warning to a node's log. Like {@linkcode onClosed}, it ignores a node from another copy. */
export function logWarning(node: NodeHooks, text: string): void {
  partsByNode.get(node)?.log.write("warn", text);
}
