/** The clients of a simulation, and the operations that they send. */
import { stringifyJson } from "../../../util/json.ts";
import type { Random } from "../../../util/random.ts";
import { CLIENT_TIMEOUT_MS } from "../../../core/node/options.ts";
import { canonical } from "../../../util/canonical.ts";
import {
  FINAL_RETRIES,
  FINAL_RETRY_WINDOW_MS,
  isRefused,
} from "../../checkers/final_errors.ts";
import { PATIENT_CLIENT_MS } from "../../elections/plan.ts";
import { clientOf } from "../../causes/messages/message.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import { Client, type ClientTimeouts } from "../cluster/client.ts";
import { type Envelope, toEnvelope } from "../cluster/envelope.ts";
import { DEFAULT_LATENCY } from "../cluster/network.ts";
import type { Recovery, StuckNode } from "../cluster/recovery.ts";
import type { Workload } from "../../maelstrom/workload.ts";
import { HistoryMirror } from "./history_mirror.ts";
import { OperationPlanner, type Target } from "./operation_planner.ts";
import type { SharedParts } from "./parts.ts";
import { planRecovery } from "./plan_recovery.ts";

const US_PER_MS = 1000;
/** The delay before retrying a final operation that a node has refused. */
const FINAL_RETRY_DELAY_MS = FINAL_RETRY_WINDOW_MS / FINAL_RETRIES;
/** The minimum interval between checks for idle clients, so that time always advances. */
const MIN_IDLE_POLL_MS = 1;

/** A placeholder for runs without a workload, where only interventions create clients. */
const NO_WORKLOAD: Workload = {
  generate: () => ({ f: "nothing" }),
  request: () => ({ type: "nothing" }),
  check: () => [],
};

/** The parts of a simulation that clients need. */
export interface ClientParts extends SharedParts {
  /** The ids of the nodes that must make progress in the recovery period. */
  readonly healthy: readonly string[];
  /** Sends a request. */
  send(envelope: Envelope): void;
}

/**
 * Manages the simulated clients, which send three kinds of operation, in this
 * order:
 *
 * 1. The load: the workload's random operations, while faults occur.
 * 2. Probes, which test that the healthy nodes make progress after the faults.
 * 3. Final operations, which read the state of each node after a quiet period.
 *
 * The history marks the last two kinds with the flags `probe` and `final`. An
 * entry with both flags belongs to a retry of a refused final operation. A
 * follow-up inherits the flags of the operation that it follows.
 */
export class Clients {
  /** The operations that were sent, with their results. */
  readonly history: HistoryEntry[] = [];
  readonly #parts: ClientParts;
  readonly #clients: Map<string, Client> = new Map();
  /** Created when the user first asks for the history. */
  #mirror: HistoryMirror | undefined;
  #areStarted = false;
  /** The index to assign to the next operation. */
  #nextIndex = 0;
  /** The number of load operations that are planned or in flight. */
  #unfinishedLoadCount = 0;
  #recovery: Recovery | undefined;
  /** Lets the next node get its final operations, if it is that node's turn. */
  #onFinalEnded: (() => void) | undefined;
  /** The retry count of each final operation, keyed by node and request. */
  readonly #finalRetryCounts: Map<string, number> = new Map();
  /** The callbacks of `onceEnded`, by the operation's index. */
  readonly #endListeners: Map<number, (entry: HistoryEntry) => void> =
    new Map();

  constructor(parts: ClientParts) {
    this.#parts = parts;
  }

  /** A copy of `history` for the user, which stays up to date. */
  get mirroredHistory(): readonly HistoryEntry[] {
    this.#mirror ??= new HistoryMirror(this.history);
    return this.#mirror.entries;
  }

  /** Returns a client, if it exists. */
  get(id: string): Client | undefined {
    return this.#clients.get(id);
  }

  /** Whether a client exists. */
  has(id: string): boolean {
    return this.#clients.has(id);
  }

  /** All clients. */
  get all(): Client[] {
    return [...this.#clients.values()];
  }

  /** Whether the load has begun and not yet ended. */
  get areSendingLoad(): boolean {
    if (!this.#areStarted) return false;
    const { scheduler, options } = this.#parts;
    return scheduler.nowUs < options.durationMs * US_PER_MS ||
      this.#unfinishedLoadCount > 0;
  }

  /** Starts all clients. Clients that `getOrCreate` adds later start immediately. */
  start(): void {
    this.#areStarted = true;
    for (const client of this.#clients.values()) client.start();
  }

  /** Returns a client, and creates it if it doesn't exist. */
  getOrCreate(id: string): Client {
    let client = this.#clients.get(id);
    if (client === undefined) {
      client = this.#addClient(id);
      if (this.#areStarted) client.start();
    }
    return client;
  }

  /** Queues an extra load operation, creating the client if necessary. */
  enqueueLoad(clientId: string, nodeId: string, operation: Operation): void {
    this.#unfinishedLoadCount++;
    this.getOrCreate(clientId).enqueue({
      index: this.#nextIndex++,
      operation,
      node: nodeId,
      final: false,
    });
  }

  /**
   * Reserves the first indexes for the load, even those that `onlyOperations` skips.
   *
   * @param keptCount The number of those operations that will be sent.
   */
  reserveLoad(count: number, keptCount: number): void {
    this.#nextIndex = count;
    this.#unfinishedLoadCount = keptCount;
  }

  /** Returns the index for an operation that no plan has reserved one for. */
  allocateIndex(): number {
    return this.#nextIndex++;
  }

  /** Calls `fn` when the client of an operation stops waiting for it. */
  onceEnded(index: number, fn: (entry: HistoryEntry) => void): void {
    this.#endListeners.set(index, fn);
  }

  /**
   * Plans all operations of a workload.
   *
   * @param random Draws the operations and their times, clients and nodes.
   */
  plan(workload: Workload, random: Random): void {
    const { options, recoveryMs } = this.#parts;
    const { operations, onlyOperations, durationMs, quietMs } = options;
    const targets = this.#addLoadClients();
    const loadClients = this.all;
    const parts = { ...this.#parts, workload, targets, random };
    new OperationPlanner(parts).scheduleFrom(0);
    this.reserveLoad(operations, onlyOperations?.length ?? operations);
    this.#recovery = planRecovery({
      ...this.#parts,
      createClient: () => this.#addNextClient(),
      allocateIndex: () => this.allocateIndex(),
    });
    const finalUs = (durationMs + recoveryMs + quietMs) * US_PER_MS;
    const sendFinal = () => this.#sendFinalOperations(workload, loadClients);
    this.#extendRunUntilIdle(loadClients, finalUs, sendFinal);
  }

  /** Ends the recovery period, and returns the nodes that made no progress. */
  endRecovery(): StuckNode[] {
    this.#recovery?.end();
    return this.#recovery?.findStuckNodes() ?? [];
  }

  /** Creates the clients of the load. Without `clientsPerNode`, all nodes share them. */
  #addLoadClients(): Target[] {
    const { options, nodeIds } = this.#parts;
    if (options.clientsPerNode === undefined) {
      const length = options.clients ?? nodeIds.length;
      const clients = Array.from({ length }, () => this.#addNextClient());
      return nodeIds.map((node) => ({ node, clients }));
    }
    const targets = nodeIds.map((node): Target => ({ node, clients: [] }));
    // Deal the clients out in rounds: c1 to n0, c2 to n1, and so on.
    for (let i = 0; i < options.clientsPerNode; i++) {
      for (const { clients } of targets) clients.push(this.#addNextClient());
    }
    return targets;
  }

  /** Adds a client with the next id: "c1", "c2" and so on. */
  #addNextClient(): Client {
    return this.#addClient(`c${this.#clients.size + 1}`);
  }

  /**
   * Returns a client's timeouts. A reply counts as too late only after
   * Maelstrom would have removed the client, which never happens with
   * `keepsClients`. An election run accepts replies at any time, too.
   */
  #computeTimeouts(workload: Workload): ClientTimeouts {
    const { network, clientTimeoutMs, elections } = this.#parts.options;
    if (elections) {
      return {
        requestMs: clientTimeoutMs ?? PATIENT_CLIENT_MS,
        replyMs: Infinity,
      };
    }
    const { meanMs } = network?.latency ?? DEFAULT_LATENCY;
    const maelstromMs = workload.timeoutMs?.(meanMs) ?? CLIENT_TIMEOUT_MS;
    const requestMs = clientTimeoutMs ?? maelstromMs;
    if (workload.keepsClients) return { requestMs, replyMs: Infinity };
    return { requestMs, replyMs: Math.max(requestMs, maelstromMs) };
  }

  #addClient(id: string): Client {
    const { scheduler, recorder, processes, send } = this.#parts;
    const { workload = NO_WORKLOAD } = this.#parts;
    const client = new Client(
      id,
      {
        nowUs: () => scheduler.nowUs,
        schedule: (us, fn) => scheduler.schedule(us, fn),
        sendRequest: (message) => send(toEnvelope(message)),
        onHistoryEntry: (entry, stage) => {
          if (stage === "sent") this.#onInvoked(entry);
          else this.#onCompleted(entry);
        },
        onAnsweredLate: (entry) => this.#mirror?.update(entry),
        allocateFollowUpIndex: (entry) => {
          if (isLoad(entry)) this.#unfinishedLoadCount++;
          return this.#nextIndex++;
        },
        incarnation: (node) => processes.require(node).incarnation,
        reportViolation: (...violation) =>
          recorder.recordViolation(...violation),
        mayDuplicateReplies: true,
      },
      workload,
      this.#computeTimeouts(workload),
    );
    this.#clients.set(id, client);
    return client;
  }

  #onInvoked(entry: HistoryEntry): void {
    this.history.push(entry);
    this.#mirror?.update(entry);
    this.#parts.recorder.recordRawEvent("invoke", formatInvocation(entry));
  }

  #onCompleted(entry: HistoryEntry): void {
    this.#mirror?.update(entry);
    this.#parts.recorder.recordRawEvent("complete", formatCompletion(entry));
    this.#endListeners.get(entry.index)?.(entry);
    if (entry.final) {
      this.#retryIfRefused(entry);
      this.#onFinalEnded?.();
    } else if (isLoad(entry)) {
      this.#unfinishedLoadCount--;
    } else if (isRecoveryProbe(entry)) {
      this.#recovery?.onOperationEnd(entry);
    }
  }

  /**
   * Retries a refused final operation after a delay, and extends the run to
   * cover the retry. The workload must opt in with `repeatsFinal`. An operation
   * gets at most `FINAL_RETRIES` retries, and a follow-up gets none.
   */
  #retryIfRefused(entry: HistoryEntry): void {
    const { workload, scheduler, options } = this.#parts;
    const { f, key, value, node, request } = entry;
    if (!workload?.repeatsFinal || isFollowUp(entry)) return;
    const retryKey = `${node} ${canonical(request)}`;
    const retryCount = this.#finalRetryCounts.get(retryKey) ?? 0;
    if (!isRefused(entry) || retryCount === FINAL_RETRIES) return;
    this.#finalRetryCounts.set(retryKey, retryCount + 1);
    const client = this.getOrCreate(clientOf(entry));
    const atUs = scheduler.nowUs + FINAL_RETRY_DELAY_MS * US_PER_MS;
    const endUs = atUs + options.quietMs * US_PER_MS;
    scheduler.endUs = Math.max(scheduler.endUs, endUs);
    scheduler.at(atUs, () => {
      const index = this.#nextIndex++;
      const operation = { f, key, value };
      client.enqueue({ index, operation, node, final: true, probe: true });
    });
    this.#extendRunUntilIdle([client], endUs);
  }

  /**
   * Sends the final operations to one node after the other, because they could all
   * fail by conflict otherwise. The simulation lasts until they have ended.
   */
  #sendFinalOperations(workload: Workload, clients: readonly Client[]): void {
    const operations = workload.final?.(this.history) ?? [];
    if (operations.length === 0) return;
    const { options, scheduler, nodeIds } = this.#parts;
    const sendToNode = (position: number) => {
      const node = nodeIds[position];
      if (node === undefined) return;
      // With `clientsPerNode`, each node has the client of its own position.
      // Otherwise, there may be fewer clients than nodes.
      const client = clients[position % clients.length]!;
      this.#onFinalEnded = () => {
        if (client.isDone) sendToNode(position + 1);
      };
      for (const operation of operations) {
        const index = this.#nextIndex++;
        client.enqueue({ index, operation, node, final: true });
      }
    };
    sendToNode(0);
    this.#extendRunUntilIdle(
      clients,
      scheduler.nowUs + options.quietMs * US_PER_MS,
    );
  }

  /**
   * Checks at the time `atUs` whether all the clients are idle, and calls
   * `onIdle` if so. Otherwise, it postpones the simulation's end and checks
   * again later.
   */
  #extendRunUntilIdle(
    clients: readonly Client[],
    atUs: number,
    onIdle?: () => void,
  ): void {
    const { options, scheduler } = this.#parts;
    scheduler.at(atUs, () => {
      if (!clients.some(({ isBusy }) => isBusy)) return onIdle?.();
      const delayUs = Math.max(MIN_IDLE_POLL_MS, options.quietMs) * US_PER_MS;
      scheduler.endUs += delayUs;
      this.#extendRunUntilIdle(clients, atUs + delayUs, onIdle);
    });
  }
}

/** Whether the workload derived an operation from the result of an earlier one. */
function isFollowUp(entry: HistoryEntry): boolean {
  return entry.follows !== undefined;
}

function isLoad({ final, probe }: HistoryEntry): boolean {
  return !final && !probe;
}

/** Whether `Recovery` sent an operation. It doesn't track the follow-ups. */
function isRecoveryProbe(entry: HistoryEntry): boolean {
  return entry.probe === true && !entry.final && !isFollowUp(entry);
}

// The following functions format the fields of the trace's events for
// `Recorder.recordRawEvent`: as JSON without the enclosing braces.

function formatInvocation(
  { index, f, key, value, node, process }: HistoryEntry,
): string {
  const name = JSON.stringify(String(f)); // plain JavaScript may omit `f`
  return `"op":${index},"f":${name},"node":"${node}","process":"${process}"` +
    formatField("key", key) + formatField("value", value);
}

function formatCompletion(
  { index, status, result, error }: HistoryEntry,
): string {
  return `"op":${index},"status":"${status}"` +
    formatField("result", result) + formatField("error", error);
}

function formatField(name: string, value: unknown): string {
  return value === undefined ? "" : `,"${name}":${stringifyJson(value)}`;
}
