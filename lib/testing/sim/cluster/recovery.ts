/** Checks that nodes make progress after the faults. */
import { listed } from "../../../util/listed.ts";
import { plural } from "../../../util/plural.ts";
import type { Problem } from "../../checkers/finding.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { FaultWindow } from "../../trace/fault.ts";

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

/** The pause after a failed operation, in ms. */
const RETRY_MS = 100;

/** The most nodes out of reach that are all named. */
const MOST_NAMED = 4;

/** The progress of a node. */
interface Progress {
  /** The operations that must succeed one after the other. */
  operations: readonly Operation[];
  /** The number of attempts, each starting with the first operation. */
  rounds: number;
  /** The number of operations that have succeeded in this attempt. */
  succeeded: number;
  /** The number of operations sent in all attempts. */
  tries: number;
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
  readonly #probe: (node: string, round: number) => readonly Operation[];
  readonly #progress: Map<string, Progress> = new Map();
  #outage: Outage | undefined;
  #over = false;

  /**
   * Creates a recovery period. It starts with {@linkcode Recovery.begin}.
   *
   * @param nodes The ids of the healthy nodes.
   * @param probe Returns the operations of an attempt.
   */
  constructor(
    world: RecoveryWorld,
    nodes: readonly string[],
    probe: (node: string, round: number) => readonly Operation[],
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
        rounds: 1,
        succeeded: 0,
        tries: 0,
        last: undefined,
      });
      this.#ask(node);
    }
  }

  /** Called when an operation has ended. */
  ended(entry: HistoryEntry): void {
    const { node, status } = entry;
    const progress = this.#progress.get(node)!;
    progress.last = entry;
    if (status === "ok") {
      progress.succeeded++;
      this.#ask(node);
    } else {
      progress.succeeded = 0;
      progress.operations = this.#probe(node, progress.rounds++);
      this.#world.after(RETRY_MS, () => this.#ask(node));
    }
  }

  /** Ends the period, and returns the problem of each node that made no progress. */
  end(): Problem[] {
    this.#over = true;
    const outage = this.#outage;
    return this.#nodes.flatMap((node) => {
      const { operations, succeeded, tries, last } = this.#progress.get(node)!;
      if (succeeded >= operations.length) return [];
      return [{
        kind: "no-progress",
        nodes: [node, ...outage?.away ?? []],
        operations: last ? [last.index] : [],
        ...outage && { period: { fromMs: outage.at, untilMs: outage.until } },
        text: `${node} made no progress ${
          outage ? outageText(outage) : "after the faults"
        }. It was sent ${plural(tries, "request")}; the last one${
          outcomeOf(last)
        }`,
      }];
    });
  }

  #ask(node: string): void {
    const progress = this.#progress.get(node)!;
    const operation = progress.operations[progress.succeeded];
    if (operation === undefined || this.#over) return;
    progress.tries++;
    this.#world.ask(node, operation);
  }
}

/** Continues "made no progress". */
function outageText({ away, count, at, until }: Outage): string {
  const named = away.length > MOST_NAMED
    ? [
      ...away.slice(0, MOST_NAMED - 1),
      `${away.length - MOST_NAMED + 1} others`,
    ]
    : away;
  const verb = named.length === 1 ? "was" : "were";
  return `while ${
    listed(named)
  } ${verb} out of reach (${at} to ${until} ms), although ${
    count - away.length
  } of ${count} nodes must be enough`;
}

/** Continues "the last one" with its outcome. */
function outcomeOf(last: HistoryEntry | undefined): string {
  if (last === undefined) return " has no reply yet";
  const { f, request, index, error, unanswered } = last;
  const operation = `${request?.type ?? f} (operation ${index})`;
  if (error === undefined) {
    return ` has no reply yet. ${operation} before it succeeded`;
  }
  return unanswered
    ? `, ${operation}, got ${error}`
    : `, ${operation}, failed: ${error}`;
}
