/** Tests whether a cluster on a healthy network takes a write, and returns it. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { KeyRequest } from "./key_request.ts";
import type { Waiting } from "./waits.ts";

/**
 * The wait between attempts doubles up to this many elections. More requests
 * could keep a slow leader from ever catching up with its own log.
 */
const MAX_GAP_ELECTIONS = 8;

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
  #hasSucceeded = false;
  #isOver = false;

  constructor(cluster: ProbedCluster) {
    this.#cluster = cluster;
  }

  /** Asks one node, and returns whether it has served within one election. */
  *tryNode(node: string): Waiting<boolean> {
    let hasFailed = false;
    this.#attempt([node], () => hasFailed = true);
    yield {
      maxMs: this.#cluster.electionMs,
      until: () => this.#hasSucceeded || hasFailed,
    };
    return this.#hasSucceeded;
  }

  /** Keeps asking all nodes, and returns whether any has served within `maxMs`. */
  *tryAllNodes(maxMs: number): Waiting<boolean> {
    const { nodeIds, electionMs } = this.#cluster;
    let gapMs = electionMs;
    let leftMs = maxMs;
    while (leftMs > 0 && !this.#hasSucceeded) {
      this.#attempt(nodeIds, () => {});
      yield { maxMs: gapMs, until: () => this.#hasSucceeded };
      leftMs -= gapMs;
      gapMs = Math.min(2 * gapMs, MAX_GAP_ELECTIONS * electionMs);
    }
    this.#isOver = true;
    return this.#hasSucceeded;
  }

  /**
   * Writes a key at each node. Each key that was taken is then read at all of
   * these nodes, because a protocol may serve reads and writes at different ones.
   */
  #attempt(nodes: readonly string[], onFailure: () => void): void {
    const send = (request: KeyRequest, node: string, onOk: () => void) => {
      if (this.#hasSucceeded || this.#isOver) return;
      this.#cluster.send(request, node, (entry) => {
        if (entry?.status === "ok") onOk();
        else onFailure();
      });
    };
    for (const writer of nodes) {
      const key = this.#cluster.takeKey();
      send({ kind: "write", key }, writer, () => {
        for (const reader of nodes) {
          send({ kind: "read", key }, reader, () => this.#hasSucceeded = true);
        }
      });
    }
  }
}
