/** Checks that nodes make progress after the faults. */
import { listed } from "../../../util/listed.ts";
import { plural } from "../../../util/plural.ts";
import type { Problem } from "../../checkers/finding.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { FaultWindow } from "../../trace/fault.ts";
import { NodeMap } from "./node_map.ts";

/** The environment of a {@linkcode Recovery}. */
export interface RecoveryWorld {
  /** Sends an operation to a node. The caller passes its result to {@linkcode Recovery.ended}. */
  ask(node: string, operation: Operation): void;
  /** Calls a function after a delay in ms. */
  after(ms: number, fn: () => void): void;
}

/** A recovery period, and the nodes that stay out of reach in it. */
export interface Outage extends FaultWindow {
  /** The ids of these nodes. */
  away: readonly string[];
  /** The number of all nodes. */
  count: number;
}

/** A node that has made no progress. */
export interface StuckNode {
  node: string;
  problem: Problem;
}

/** The pause after a failed operation, in ms. */
const RETRY_MS = 100;

/** A longer list of nodes is shortened, as in "n0, n1, n2 and 5 others". */
const MAX_NAMED_NODES = 4;

/** The progress of a node. */
interface Progress {
  /** The operations that must succeed one after the other. */
  operations: readonly Operation[];
  /** The number of attempts, each starting with the first operation. */
  attempts: number;
  /** The number of operations that have succeeded in this attempt. */
  succeeded: number;
  /** The number of operations sent in all attempts. */
  requests: number;
  /** The operation that ended last. */
  last: HistoryEntry | undefined;
}

/**
 * Sends operations to each healthy node. If one fails, the node gets the first
 * operation again. A node makes progress once all operations of an attempt have
 * succeeded.
 */
export class Recovery {
  readonly #world: RecoveryWorld;
  readonly #nodes: readonly string[];
  readonly #probe: (node: string, attempt: number) => readonly Operation[];
  readonly #progress = new NodeMap<Progress>();
  #outage: Outage | undefined;
  #isOver = false;

  /**
   * Creates a recovery period. It starts with {@linkcode Recovery.begin}.
   *
   * @param nodes The ids of the healthy nodes.
   * @param probe Returns the operations of an attempt.
   */
  constructor(
    world: RecoveryWorld,
    nodes: readonly string[],
    probe: (node: string, attempt: number) => readonly Operation[],
  ) {
    this.#world = world;
    this.#nodes = nodes;
    this.#probe = probe;
  }

  /** Sends the first operations. */
  begin(outage: Outage): void {
    if (outage.away.length > 0) this.#outage = outage;
    for (const node of this.#nodes) {
      this.#progress.set(node, {
        operations: this.#probe(node, 0),
        attempts: 1,
        succeeded: 0,
        requests: 0,
        last: undefined,
      });
      this.#ask(node);
    }
  }

  /** Called when an operation has ended. */
  ended(entry: HistoryEntry): void {
    const { node, status } = entry;
    const progress = this.#progress.require(node);
    progress.last = entry;
    if (status === "ok") {
      progress.succeeded++;
      this.#ask(node);
    } else {
      progress.succeeded = 0;
      progress.operations = this.#probe(node, progress.attempts++);
      this.#world.after(RETRY_MS, () => this.#ask(node));
    }
  }

  /** Ends the period, and returns the problem of each node that made no progress. */
  end(): StuckNode[] {
    this.#isOver = true;
    return [...this.#progress]
      .filter(([, { succeeded, operations }]) => succeeded < operations.length)
      .map(([node, progress]) => ({
        node,
        problem: this.#describeProblem(node, progress),
      }));
  }

  #describeProblem(node: string, { requests, last }: Progress): Problem {
    const outage = this.#outage;
    const kind = "no-progress";
    const operations = last ? [last.index] : [];
    const when = outage ? describeOutage(outage) : "after the faults";
    const sent = plural(requests, "request");
    const text = `${node} made no progress ${when}. ` +
      `It was sent ${sent}; ${describeLastRequest(last)}`;
    if (outage === undefined) return { kind, nodes: [node], operations, text };
    const period = { fromMs: outage.at, untilMs: outage.until };
    return { kind, nodes: [node, ...outage.away], operations, period, text };
  }

  /** Sends a node its next operation, unless it is done. */
  #ask(node: string): void {
    const progress = this.#progress.require(node);
    const operation = progress.operations[progress.succeeded];
    if (operation === undefined || this.#isOver) return;
    progress.requests++;
    this.#world.ask(node, operation);
  }
}

function describeOutage({ away, count, at, until }: Outage): string {
  const subject = `${listNodes(away)} ${away.length === 1 ? "was" : "were"}`;
  const healthy = count - away.length;
  return `while ${subject} out of reach (${at} to ${until} ms), although ${healthy} of ${count} nodes must be enough`;
}

function listNodes(nodes: readonly string[]): string {
  if (nodes.length <= MAX_NAMED_NODES) return listed(nodes);
  const named = nodes.slice(0, MAX_NAMED_NODES - 1);
  return listed([...named, `${nodes.length - named.length} others`]);
}

function describeLastRequest(lastEnded: HistoryEntry | undefined): string {
  if (lastEnded === undefined) return "the last one has no reply yet";
  const { f, request, index, error, unanswered } = lastEnded;
  const operation = `${request?.type ?? f} (operation ${index})`;
  if (error === undefined) {
    return `the last one has no reply yet. ${operation} before it succeeded`;
  }
  const outcome = unanswered ? `got ${error}` : `failed: ${error}`;
  return `the last one, ${operation}, ${outcome}`;
}
