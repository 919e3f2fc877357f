/** The clients of a simulation, and the operations that they send. */
import { Random } from "../../../util/random.ts";
import { CLIENT_TIMEOUT_MS } from "../../../core/node/options.ts";
import { canonical } from "../../../util/canonical.ts";
import {
  FINAL_PATIENCE_MS,
  FINAL_REPEATS,
  isRefused,
} from "../../checkers/final_errors.ts";
import { clientOf } from "../../explain/messages/message.ts";
import type { Problem } from "../../checkers/finding.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import { Client } from "../cluster/client.ts";
import { type Envelope, seal } from "../cluster/envelope.ts";
import { DEFAULT_LATENCY } from "../cluster/network.ts";
import { Recovery } from "../cluster/recovery.ts";
import type { FullSimulationOptions } from "../options.ts";
import {
  usesClient,
  type Workload,
  type WorkloadClient,
} from "../../maelstrom/workload.ts";
import type { SharedParts } from "./parts.ts";

/** The number of operations planned at a time. A short event queue is faster. */
const PLANNED_AT_ONCE = 1000;

/** The workload of clients that only send messages of interventions. */
const NO_WORKLOAD: Workload = {
  generate: () => ({ f: "nothing" }),
  request: () => ({ type: "nothing" }),
  check: () => [],
};

/** The parts of a simulation that clients need. */
export interface ClientParts extends SharedParts {
  /** The simulation's options. */
  readonly options: FullSimulationOptions;
  /** The simulation's workload. */
  readonly workload: Workload | undefined;
  /** All nodes' ids. */
  readonly nodeIds: readonly string[];
  /** The ids of the nodes that must make progress in the recovery period. */
  readonly healthy: readonly string[];
  /** The length of the recovery period, in ms; 0 if there is none. */
  readonly recoveryMs: number;
  /** Sends a request. */
  send(envelope: Envelope): void;
}

/**
 * The clients. They send the planned operations, then probe the healthy nodes in
 * the recovery period, and send the workload's final operations at the end.
 */
export class Clients {
  /** The operations that were sent, with their results. */
  readonly history: HistoryEntry[] = [];
  readonly #parts: ClientParts;
  readonly #clients: Map<string, Client> = new Map();
  #started = false;
  /** The number of the next operation. */
  #nextIndex = 0;
  /** Operations that have not ended, except probes and final ones. */
  #unfinished = 0;
  #recovery: Recovery | undefined;
  /** By node and request: how often a final operation has been repeated. */
  readonly #repeats: Map<string, number> = new Map();

  constructor(parts: ClientParts) {
    this.#parts = parts;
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

  /** Whether operations are unfinished, except probes and final ones. */
  get isBusy(): boolean {
    return this.#unfinished > 0;
  }

  /** Starts the clients. */
  start(): void {
    this.#started = true;
    for (const client of this.#clients.values()) client.start();
  }

  /** Returns a client, and creates it if it doesn't exist. */
  getOrCreate(id: string): Client {
    let client = this.#clients.get(id);
    if (client === undefined) {
      client = this.#create(id);
      if (this.#started) client.start();
    }
    return client;
  }

  /**
   * Adds an operation to the planned ones.
   *
   * @param client The client's id.
   * @param node The node's id.
   */
  ask(client: string, node: string, operation: Operation): void {
    this.#unfinished++;
    this.getOrCreate(client).ask({
      index: this.#nextIndex++,
      operation,
      node,
      final: false,
    });
  }

  /**
   * Plans all operations of a workload.
   *
   * @param random The source of the operations, and of their times, clients and nodes.
   */
  plan(workload: Workload, random: Random): void {
    const { options, scheduler, nodeIds, recoveryMs } = this.#parts;
    const { operations, burst, seed, onlyOperations, durationMs, quietMs } =
      options;
    const { clientsPerNode } = options;
    const clients = clientsPerNode === undefined
      ? options.clients ?? nodeIds.length
      : clientsPerNode * nodeIds.length;
    for (let i = 1; i <= clients; i++) this.#create(`c${i}`);
    const all = this.all;
    const stepUs = durationMs * 1000 / Math.max(1, operations);
    const atOnce = burst * Math.ceil(PLANNED_AT_ONCE / burst);
    const planFrom = (first: number) => {
      const end = Math.min(first + atOnce, operations);
      for (let index = first; index < end; index++) {
        // The runs of links depend on the order of these random numbers.
        const operation = usesClient(workload)
          ? (client: WorkloadClient) =>
            workload.generate(
              new Random(seed, `operation ${index}`),
              index,
              nodeIds,
              client,
            )
          : workload.generate(random, index, nodeIds);
        const node = random.pick(nodeIds);
        const client = clientsPerNode === undefined ? random.pick(all) : all[
          random.int(clientsPerNode) * nodeIds.length + nodeIds.indexOf(node)
        ]!;
        const us = Math.floor((index - index % burst) * stepUs) +
          random.int(burst === 1 ? Math.ceil(stepUs) : 1000);
        if (onlyOperations && !onlyOperations.includes(index)) continue;
        scheduler.at(
          us,
          () => client.ask({ index, operation, node, final: false }),
        );
      }
      if (end < operations) {
        scheduler.at(Math.floor(end * stepUs), () => planFrom(end));
      }
    };
    planFrom(0);
    this.#nextIndex = operations;
    this.#unfinished = onlyOperations
      ? onlyOperations.filter((index) => index < operations).length
      : operations;
    if (recoveryMs > 0) this.#planRecovery(workload);
    const finalMs = durationMs + recoveryMs + quietMs;
    this.#onceIdle(all, finalMs * 1000, () => this.#askFinal(workload, all));
  }

  /** Ends the recovery period, and returns the nodes that made no progress. */
  endRecovery(): Problem[] {
    return this.#recovery?.end() ?? [];
  }

  #create(id: string): Client {
    const { options, scheduler, recorder, processes, send } = this.#parts;
    const { workload = NO_WORKLOAD } = this.#parts;
    const { meanMs } = options.network?.latency ?? DEFAULT_LATENCY;
    const defaultMs = workload.timeoutMs?.(meanMs) ?? CLIENT_TIMEOUT_MS;
    const requestMs = options.clientTimeoutMs ?? defaultMs;
    const replyMs = workload.keepsClients
      ? Infinity
      : Math.max(requestMs, defaultMs);
    const client = new Client(
      id,
      {
        nowUs: () => scheduler.us,
        schedule: (us, fn) => scheduler.schedule(us, fn),
        request: (message) => send(seal(message)),
        recorded: (entry) => this.#record(entry),
        numberFollowUp: ({ final, probe }) => {
          if (!final && !probe) this.#unfinished++;
          return this.#nextIndex++;
        },
        incarnation: (node) => processes.get(node)!.incarnation,
        violated: (...violation) => recorder.violated(...violation),
        mayRepeat: true,
      },
      workload,
      { requestMs, replyMs },
    );
    this.#clients.set(id, client);
    return client;
  }

  /** Records that an operation was sent or has ended. */
  #record(entry: HistoryEntry): void {
    const { recorder } = this.#parts;
    const isNew = entry.completedAt === Infinity && entry.error === undefined;
    if (isNew) {
      this.history.push(entry);
      return recorder.event("invoke", invocation(entry));
    }
    recorder.event("complete", completion(entry));
    if (entry.final) this.#repeatIfRefused(entry);
    else if (!entry.probe) this.#unfinished--;
    else if (entry.follows === undefined) this.#recovery?.ended(entry);
  }

  /** Plans a final operation again after a pause. The simulation's end moves back by that pause. */
  #repeatIfRefused(entry: HistoryEntry): void {
    const { workload, scheduler, options } = this.#parts;
    const { f, key, value, node, request, follows } = entry;
    if (!workload?.repeatsFinal || follows !== undefined) return;
    const id = `${node} ${canonical(request)}`;
    const repeats = this.#repeats.get(id) ?? 0;
    if (!isRefused(entry) || repeats === FINAL_REPEATS) return;
    this.#repeats.set(id, repeats + 1);
    const client = this.getOrCreate(clientOf(entry));
    const atUs = scheduler.us + FINAL_PATIENCE_MS / FINAL_REPEATS * 1000;
    const endUs = atUs + options.quietMs * 1000;
    scheduler.endUs = Math.max(scheduler.endUs, endUs);
    scheduler.at(atUs, () => {
      const index = this.#nextIndex++;
      const operation = { f, key, value };
      client.ask({ index, operation, node, final: true, probe: true });
    });
    this.#onceIdle([client], endUs, () => {});
  }

  /** Plans probes of the healthy nodes after the faults, until they make progress. */
  #planRecovery(workload: Workload): void {
    const { options, scheduler, nodeIds, healthy, recoveryMs } = this.#parts;
    const fromMs = options.durationMs;
    const window = { at: fromMs, until: fromMs + recoveryMs };
    const probed = nodeIds.filter((node) => healthy.includes(node));
    const clients = new Map<string, Client>();
    for (const node of probed) {
      clients.set(node, this.#create(`c${this.#clients.size + 1}`));
    }
    const recovery = new Recovery(
      {
        after: (ms, fn) => scheduler.at(scheduler.us + ms * 1000, fn),
        ask: (node, operation) =>
          clients.get(node)!.ask({
            index: this.#nextIndex++,
            operation,
            node,
            final: false,
            probe: true,
          }),
      },
      probed,
      (node, round) => {
        const number = nodeIds.indexOf(node) + round * nodeIds.length;
        return workload.probe!(node, number);
      },
    );
    this.#recovery = recovery;
    // After the end of all earlier faults.
    scheduler.at(window.at * 1000 + 1, () => {
      recovery.begin({ away: this.#away(), count: nodeIds.length, ...window });
    });
    scheduler.at(window.until * 1000, () => recovery.end());
  }

  /** Returns the unhealthy nodes that are down, paused or cut off now. A smaller run may lack their faults. */
  #away(): string[] {
    const { nodeIds, healthy, network, processes } = this.#parts;
    return nodeIds.filter((id) => {
      if (healthy.includes(id)) return false;
      const { isListening, isPaused } = processes.get(id)!;
      return !isListening || isPaused || network.separates(id, healthy[0]!);
    });
  }

  /** Sends the final operations to every node. The simulation lasts until they have ended. */
  #askFinal(workload: Workload, clients: readonly Client[]): void {
    const operations = workload.final?.(this.history) ?? [];
    if (operations.length === 0) return;
    const { options, scheduler, nodeIds } = this.#parts;
    nodeIds.forEach((node, i) => {
      const client = clients[i % clients.length]!;
      for (const operation of operations) {
        const index = this.#nextIndex++;
        client.ask({ index, operation, node, final: true });
      }
    });
    this.#onceIdle(clients, scheduler.us + options.quietMs * 1000, () => {});
  }

  /** Calls a function at a time, or later once all clients are idle. The simulation's end moves back by the same amount. */
  #onceIdle(clients: readonly Client[], atUs: number, fn: () => void): void {
    const { options, scheduler } = this.#parts;
    scheduler.at(atUs, () => {
      if (!clients.some(({ busy }) => busy)) return fn();
      const laterUs = Math.max(1, options.quietMs) * 1000;
      scheduler.endUs += laterUs;
      this.#onceIdle(clients, atUs + laterUs, fn);
    });
  }
}

function invocation(
  { index, f, key, value, node, process }: HistoryEntry,
): string {
  return `"op":${index},"f":"${f}","node":"${node}","process":"${process}"` +
    field("key", key) + field("value", value);
}

function completion({ index, status, result, error }: HistoryEntry): string {
  return `"op":${index},"status":"${status}"` +
    field("result", result) + field("error", error);
}

function field(name: string, value: unknown): string {
  return value === undefined ? "" : `,"${name}":${JSON.stringify(value)}`;
}
