/** Tests whether a cluster takes a write, and returns it. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { KeyRequest } from "./key_request.ts";
import type { Waiting } from "./waits.ts";

/**
 * The time in which each node is asked once doubles up to this many elections. More requests
 * could keep a slow leader from ever catching up with its own log.
 */
const MAX_ROUND_ELECTIONS = 8;

/** Receives a request's entry when its client stops waiting, or `undefined` if it wasn't sent. */
export type OnEnded = (entry: HistoryEntry | undefined) => void;

/** The cluster that a {@linkcode Probe} tests. */
export interface ProbedCluster {
  nodeIds: readonly string[];
  /** The time of an election, in ms. */
  electionMs: number;
  /** Returns a key that no request has used. */
  takeKey(): number;
  send(request: KeyRequest, node: string, onEnded: OnEnded): void;
}

/** One test of a cluster. A reply counts however late it comes. */
export class Probe {
  readonly #cluster: ProbedCluster;
  /** The key of a write that the cluster has taken. */
  #takenKey: number | undefined;
  #hasSucceeded = false;
  /** Whether any request has failed. */
  #hasFailed = false;
  #isOver = false;

  constructor(cluster: ProbedCluster) {
    this.#cluster = cluster;
  }

  /** Asks one node, and returns whether it has served within one election. */
  *tryNode(node: string): Waiting<boolean> {
    this.#ask(node);
    yield {
      maxMs: this.#cluster.electionMs,
      until: () => this.#hasSucceeded || this.#hasFailed,
    };
    return this.#hasSucceeded;
  }

  /**
   * Asks the nodes in turn, and returns whether they have served within `maxMs`.
   * Requests at the same moment could defeat each other, as Paxos's proposers do.
   */
  *tryAllNodes(maxMs: number): Waiting<boolean> {
    const { nodeIds, electionMs } = this.#cluster;
    let roundMs = electionMs;
    let leftMs = maxMs;
    while (leftMs > 0 && !this.#hasSucceeded) {
      for (const node of nodeIds) {
        this.#ask(node);
        yield {
          maxMs: roundMs / nodeIds.length,
          until: () => this.#hasSucceeded,
        };
      }
      leftMs -= roundMs;
      roundMs = Math.min(2 * roundMs, MAX_ROUND_ELECTIONS * electionMs);
    }
    this.#isOver = true;
    return this.#hasSucceeded;
  }

  /**
   * Sends a node a write, and then a read. Once any write was taken, it sends only
   * the read, because a protocol may serve the two at different nodes.
   */
  #ask(node: string): void {
    const key = this.#takenKey;
    if (key !== undefined) {
      return this.#send({ kind: "read", key }, node, () => {
        this.#hasSucceeded = true;
      });
    }
    const newKey = this.#cluster.takeKey();
    this.#send({ kind: "write", key: newKey }, node, () => {
      this.#takenKey ??= newKey;
      this.#ask(node);
    });
  }

  #send(request: KeyRequest, node: string, onSuccess: () => void): void {
    if (this.#hasSucceeded || this.#isOver) return;
    this.#cluster.send(request, node, (entry) => {
      if (entry?.status === "ok") onSuccess();
      else this.#hasFailed = true;
    });
  }
}
