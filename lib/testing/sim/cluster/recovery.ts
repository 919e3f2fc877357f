/** Checks that nodes make progress after the faults, or despite an outage. */
import { ErrorCode } from "../../../util/errors.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import type { Problem } from "../../checkers/finding.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { FaultWindow } from "../../trace/fault.ts";
import { NodeMap } from "./node_map.ts";

/** The environment of a {@linkcode Recovery}. */
export interface RecoveryWorld {
  /**
   * Sends an operation to a node. The caller passes its result to
   * {@linkcode Recovery.onOperationEnd}.
   */
  sendOperation(node: string, operation: Operation): void;
  /** Calls a function after a delay. */
  scheduleAfter(delayMs: number, fn: () => void): void;
}

/** A recovery period, and the nodes that are unreachable during that period. */
export interface Outage extends FaultWindow {
  /** The ids of the unreachable nodes. */
  unreachable: readonly string[];
  /** The size of the cluster. */
  nodeCount: number;
}

/** A node that has made no progress. */
export interface StuckNode {
  node: string;
  problem: Problem;
}

/** The delay before retrying after a failed operation, in ms. */
const RETRY_DELAY_MS = 100;

/** A longer list of nodes is shortened, as in "n0, n1, n2 and 5 others". */
const MAX_NAMED_NODES = 4;

/** The progress of a node. */
interface Progress {
  /** The operations that must succeed one after the other. */
  operations: readonly Operation[];
  /** The number of attempts, each starting with the first operation. */
  attemptCount: number;
  /** The number of operations that have succeeded in this attempt. */
  successCount: number;
  /** The number of operations sent in all attempts. */
  requestCount: number;
  /** The operation that ended most recently. A later one may be in flight. */
  lastEnded: HistoryEntry | undefined;
}

/**
 * Sends operations to each healthy node. If an operation fails, a new attempt
 * starts from the first operation. A node makes progress once all operations of
 * an attempt have succeeded.
 *
 * An error may come from a conflict with the operations of another node, which
 * would recur if both tried again together. So the attempts after an error take
 * turns. Those after a timeout don't, because each of them may take seconds.
 *
 * Promise: A majority of the nodes can serve requests without the others.
 * Source: docs/nodes/testing.md#checks
 */
export class Recovery {
  readonly #world: RecoveryWorld;
  readonly #healthyNodes: readonly string[];
  readonly #planAttempt: (
    node: string,
    attempt: number,
  ) => readonly Operation[];
  readonly #progressByNode = new NodeMap<Progress>();
  /** Set only if some nodes are unreachable during the period. */
  #outage: Outage | undefined;
  /** The nodes whose attempts take turns. It is the first node's turn. */
  readonly #turns: string[] = [];
  #isOver = false;

  /**
   * Creates a recovery period. It starts with {@linkcode Recovery.begin}.
   *
   * @param healthyNodes The ids of the nodes that must make progress.
   * @param planAttempt Returns the operations of an attempt. Attempts are
   *   numbered from 0.
   */
  constructor(
    world: RecoveryWorld,
    healthyNodes: readonly string[],
    planAttempt: (node: string, attempt: number) => readonly Operation[],
  ) {
    this.#world = world;
    this.#healthyNodes = healthyNodes;
    this.#planAttempt = planAttempt;
  }

  /** Starts the period by sending each healthy node its first operation. */
  begin(outage?: Outage): void {
    if (outage?.unreachable.length) this.#outage = outage;
    for (const node of this.#healthyNodes) {
      this.#progressByNode.set(node, {
        operations: this.#planAttempt(node, 0),
        attemptCount: 1,
        successCount: 0,
        requestCount: 0,
        lastEnded: undefined,
      });
      this.#sendNext(node);
    }
  }

  /**
   * Records an operation's result. Sends the next operation after a success,
   * and schedules a new attempt after a failure.
   */
  onOperationEnd(entry: HistoryEntry): void {
    const { node, status, code } = entry;
    const progress = this.#progressByNode.require(node);
    progress.lastEnded = entry;
    if (status === "ok") {
      progress.successCount++;
      if (hasSucceeded(progress)) this.#endTurn(node);
      else this.#sendNext(node);
      return;
    }
    progress.successCount = 0;
    progress.operations = this.#planAttempt(node, progress.attemptCount);
    progress.attemptCount++;
    this.#endTurn(node);
    const mayBeConflict = code !== undefined && code !== ErrorCode.timeout;
    if (mayBeConflict) this.#turns.push(node);
    if (!mayBeConflict || this.#turns[0] === node) this.#retry(node);
  }

  /** Passes the turn on, if the node has it. */
  #endTurn(node: string): void {
    if (this.#turns[0] !== node) return;
    this.#turns.shift();
    const [next] = this.#turns;
    if (next !== undefined) this.#retry(next);
  }

  #retry(node: string): void {
    this.#world.scheduleAfter(RETRY_DELAY_MS, () => this.#sendNext(node));
  }

  /** Stops sending operations. The results of those in flight still count. */
  end(): void {
    this.#isOver = true;
  }

  /** Returns the problem of each node that has made no progress so far. */
  findStuckNodes(): StuckNode[] {
    const stuckNodes: StuckNode[] = [];
    for (const [node, progress] of this.#progressByNode) {
      if (hasSucceeded(progress)) continue;
      stuckNodes.push({ node, problem: this.#describeProblem(node, progress) });
    }
    return stuckNodes;
  }

  #describeProblem(
    node: string,
    { requestCount, lastEnded }: Progress,
  ): Problem {
    const outage = this.#outage;
    const kind = "no-progress";
    const operations = lastEnded ? [lastEnded.index] : [];
    const when = outage ? describeOutage(outage) : "after the faults";
    const sent = plural(requestCount, "request");
    const text = `${node} made no progress ${when}. ` +
      `It was sent ${sent}; ${describeLastRequest(lastEnded)}`;
    if (outage === undefined) return { kind, nodes: [node], operations, text };
    const period = { fromMs: outage.at, untilMs: outage.until };
    return {
      kind,
      nodes: [node, ...outage.unreachable],
      operations,
      period,
      text,
    };
  }

  /** Sends a node its next operation, unless none is left or time is up. */
  #sendNext(node: string): void {
    const progress = this.#progressByNode.require(node);
    const operation = progress.operations[progress.successCount];
    if (operation === undefined || this.#isOver) return;
    progress.requestCount++;
    this.#world.sendOperation(node, operation);
  }
}

function hasSucceeded({ successCount, operations }: Progress): boolean {
  return successCount >= operations.length;
}

function describeOutage(
  { unreachable, nodeCount, at, until }: Outage,
): string {
  const verb = unreachable.length === 1 ? "was" : "were";
  const subject = `${listNodes(unreachable)} ${verb}`;
  const healthyCount = nodeCount - unreachable.length;
  return `while ${subject} out of reach (${at} to ${until} ms), although ${healthyCount} of ${nodeCount} nodes must be enough`;
}

function listNodes(nodes: readonly string[]): string {
  if (nodes.length <= MAX_NAMED_NODES) return joinWithAnd(nodes);
  // The count takes the last place, so it always covers at least two nodes.
  const named = nodes.slice(0, MAX_NAMED_NODES - 1);
  return joinWithAnd([...named, `${nodes.length - named.length} others`]);
}

function describeLastRequest(lastEnded: HistoryEntry | undefined): string {
  if (lastEnded === undefined) return "the last one has no reply yet";
  const { f: operationName, request, index, error, unanswered } = lastEnded;
  const operation = `${request?.type ?? operationName} (operation ${index})`;
  // A success is followed at once by the next request, which hasn't ended.
  if (error === undefined) {
    return `the last one has no reply yet. ${operation} before it succeeded`;
  }
  const outcome = unanswered ? `got ${error}` : `failed: ${error}`;
  return `the last one, ${operation}, ${outcome}`;
}
