/** The clients of a test, and the rate at which they send requests. */
import {
  FINAL_RETRIES,
  FINAL_RETRY_WINDOW_MS,
  isRefused,
} from "../../testing/checkers/final_errors.ts";
import {
  type HistoryEntry,
  type Operation,
  requestTypeOf,
} from "../../testing/checkers/history.ts";
import { PATIENT_CLIENT_MS } from "../../testing/elections/plan.ts";
import type { OnEnded } from "../../testing/elections/probe.ts";
import { hasListResult } from "../../testing/checkers/read_differ.ts";
import { clientOf } from "../../testing/causes/messages/message.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { Client, type ClientWorld } from "../../testing/sim/cluster/client.ts";
import { CLIENT_TIMEOUT_MS } from "../../core/node/options.ts";
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import { inTurn } from "./in_turn.ts";
import { LATE_US } from "./lag.ts";
import type { TestNetwork } from "./network.ts";
import type { TestOptions } from "./options.ts";
import type { ScriptedRequest } from "./script.ts";
import { UnkeptReads } from "./unkept_reads.ts";

/** The time limit for the final requests, in ms, as in Maelstrom's `kafka`. */
const FINAL_LIMIT_MS = 10_000;
/**
 * Timers count whole ms, so a request may be sent this much too early, in µs.
 */
const EARLY_US = 500;
/** The mean pause before a follow-up to the final requests, in ms. */
const FOLLOW_UP_PAUSE_MS = 200;
/**
 * A scripted request is left out if its client or node is not ready within this
 * time, in ms.
 */
const MAX_QUEUED_MS = 6000;

/**
 * The reads of a set are kept until they have this many elements in all. Final
 * reads are always kept.
 */
const MAX_ELEMENTS = 20_000_000;
/**
 * Replaces the result of a read whose elements were too many to keep. Its
 * identity tells it from an empty result.
 */
export const NOT_KEPT: readonly unknown[] = [];

/** Whether a history has the results of all operations. */
export function isComplete(history: readonly HistoryEntry[]): boolean {
  return history.every(({ result }) => result !== NOT_KEPT);
}

/** Whether a client still waits for the reply to an operation. */
export function isOpen({ completedAt, error }: HistoryEntry): boolean {
  return completedAt === Infinity && error === undefined;
}

/** A client, and the node that it sends all requests to. */
interface Worker {
  client: Client;
  readonly node: string;
  /**
   * The failed request that has ended the client. The worker's next request
   * opens a new client.
   */
  fatalEntry?: HistoryEntry | undefined;
}

/** A scripted request that is due, but has not been sent yet. */
interface QueuedRequest {
  request: ScriptedRequest;
  /** The request is left out after this time. */
  untilUs: number;
}

/** A request that the caller has chosen. `probe` marks it as a test of recovery. */
interface DirectRequest {
  node: string;
  operation: Operation;
  probe: boolean;
}

/** The environment of {@linkcode Load}. */
export interface LoadContext {
  /** The test's time, real or virtual. */
  time: Scheduler;
  /** Chooses requests and clients. */
  random: Random;
  /** Delivers requests and replies. */
  network: TestNetwork;
  /** Generates the requests. */
  workload: Workload;
  /** Returns how often a node has been started. */
  incarnation(node: string): number;
  /** Whether a node runs and has been set up. Otherwise it gets no requests. */
  isReady(node: string): boolean;
  /** Called when a node breaks the protocol. */
  violated: ClientWorld["reportViolation"];
  /** Gets an error of the workload. Most calls of its methods begin in a timer or a message. */
  failed(error: unknown): void;
}

/**
 * Clients that send requests. Each waits for the reply before it sends the next
 * one.
 */
export class Load {
  /** All operations, in the order in which they were sent. */
  readonly history: HistoryEntry[] = [];
  /** The script's request behind each operation, by the operation's index. */
  readonly origins: Map<number, ScriptedRequest> = new Map();
  /** The summary of the reads whose results `history` lacks. */
  readonly unkeptReads: UnkeptReads = new UnkeptReads();
  readonly #context: LoadContext;
  readonly #options: TestOptions;
  readonly #timeoutMs: number;
  #workers: Worker[] = [];
  /** The number of elements in the results so far. */
  #elementCount = 0;
  /** The index of the next operation. */
  #nextIndex = 0;
  /**
   * The time at which the next request is due; `undefined` if none is to come.
   */
  #dueUs: number | undefined;
  /** Whether a timer is set for that time. */
  #isTimerSet = false;
  /** Whether the request that is due waits for an idle client. */
  #lacksClient = false;
  /** The index of the worker whose turn is next. */
  #turn = 0;
  #queued: QueuedRequest[] = [];
  /** Cancels the timer of each scripted request. */
  #cancelScript: (() => void)[] = [];
  /** The `onEnded` of each request from `sendTo`, by the operation's index. */
  readonly #endListeners = new Map<number, OnEnded>();
  /** One callback for each pending `#until`, which tests its condition. */
  readonly #conditionChecks = new Set<() => void>();

  constructor(options: TestOptions, context: LoadContext) {
    this.#options = options;
    this.#context = context;
    const usualMs = context.workload.timeoutMs?.(options.latency.meanMs) ??
      CLIENT_TIMEOUT_MS;
    this.#timeoutMs = options.forcesElections ? PATIENT_CLIENT_MS : usualMs;
  }

  /** The number of clients that wait for a reply. */
  get busy(): number {
    return this.#workers.filter(({ client }) => client.isBusy).length;
  }

  /**
   * Connects the clients, and sends requests until {@linkcode Load.stop} is
   * called.
   */
  start(): void {
    const { concurrency, nodeIds, rate, script } = this.#options;
    this.#workers = Array.from({ length: concurrency }, (_, i) => ({
      client: this.#connect(),
      node: inTurn(nodeIds, i),
    }));
    if (script) return this.#scheduleScript(script.requests);
    if (rate === 0) return;
    this.#dueUs = this.#context.time.nowUs();
    this.#sendDue();
  }

  /**
   * Sends a request at once. If the node has no idle client, it gets a new one.
   *
   * @param onEnded Called when the client stops waiting, or if the node is down.
   * @returns The operation's index; `undefined` if the node is down.
   */
  sendTo(
    { node, operation, probe }: DirectRequest,
    onEnded: OnEnded,
  ): number | undefined {
    if (!this.#context.isReady(node)) {
      onEnded(undefined);
      return undefined;
    }
    const client = this.#renewClientIfFailed(this.#findIdleWorker(node));
    const index = this.#nextIndex++;
    this.#endListeners.set(index, onEnded);
    this.#guard(() =>
      client.enqueue({ index, operation, node, final: false, probe })
    );
    return index;
  }

  #findIdleWorker(node: string): Worker {
    const idle = this.#workers.find((worker) =>
      worker.node === node && !worker.client.isBusy
    );
    if (idle) return idle;
    const added = { client: this.#connect(), node };
    this.#workers.push(added);
    return added;
  }

  /** Lets all clients stop waiting, so that the outcomes of their requests are unknown. */
  giveUp(): void {
    for (const { client } of this.#workers) client.timeoutEvent();
  }

  /** Ends the requests to a node that was killed, as no reply can come. */
  killed(node: string): void {
    for (const worker of this.#workers) {
      if (worker.node === node) this.#guard(worker.client.timeoutEvent);
    }
  }

  /** Sends the requests that had to wait until a node was ready. */
  resume(): void {
    this.#sendDue();
  }

  /** Sends no more requests, and waits until all clients are idle. */
  async stop(): Promise<void> {
    this.#dueUs = undefined;
    for (const cancel of this.#cancelScript) cancel();
    await this.#until(() => this.busy === 0 && this.#queued.length === 0);
  }

  /** Sends the workload's final requests, and waits for the replies. */
  async finish(): Promise<void> {
    const { time, workload } = this.#context;
    const untilUs = time.nowUs() + FINAL_LIMIT_MS * 1000;
    const operations = workload.final?.(this.history) ?? [];
    const finishWorker = (worker: Worker) =>
      this.#finishWorker(worker, operations, untilUs);
    const { script, nodeIds } = this.#options;
    if (workload.endsLikeMaelstrom) {
      // One client per node keeps a scripted run small.
      const count = script ? nodeIds.length : Infinity;
      await Promise.all(this.#workers.slice(0, count).map(finishWorker));
    } else {
      // Requests that reach several nodes at once could all fail by conflict.
      for (const node of nodeIds) {
        await finishWorker(this.#findIdleWorker(node));
      }
    }
  }

  /** Sends the workload's requests for missing evidence, and waits for the replies. */
  async seekEvidence(): Promise<void> {
    const { time, workload } = this.#context;
    for (const step of workload.seekEvidence?.(this.history) ?? []) {
      if (typeof step === "number") {
        await this.#sleepUntil(time.nowUs() + step * 1000);
      } else {
        const worker = this.#findIdleWorker(step.node);
        await this.#sendFinal(worker, step.create(this.#nextIndex));
      }
    }
  }

  /**
   * Sends one worker's final requests.
   *
   * @param untilUs The time limit for follow-ups. The pauses before retries
   * extend it.
   */
  async #finishWorker(
    worker: Worker,
    operations: readonly Operation[],
    untilUs: number,
  ): Promise<void> {
    const { time, workload } = this.#context;
    const { resends, patienceMs = FINAL_RETRY_WINDOW_MS } = this.#options;
    const maxRetries = resends || workload.repeatsFinal ? FINAL_RETRIES : 0;
    const pauseUs = Math.round(patienceMs / FINAL_RETRIES * 1000);
    let pausedUs = 0;
    for (const operation of operations) {
      let entry = await this.#sendFinal(worker, operation);
      // A node may refuse a request for a while, such as during an election.
      for (let retries = 0; retries < maxRetries; retries++) {
        if (!entry || !isRefused(entry)) break;
        await this.#sleepUntil(time.nowUs() + pauseUs);
        pausedUs += pauseUs;
        entry = await this.#sendFinal(worker, operation, { probe: true });
      }
      // Each further request to a silent node would cost another timeout.
      if (entry?.unanswered && !workload.endsLikeMaelstrom) return;
    }
    await this.#sendFollowUps(worker, untilUs + pausedUs);
  }

  /**
   * Sends the further final requests that the workload asks for, such as polls
   * up to the end of a log. Stops at the time limit, or when the client fails,
   * because a new client would not know where to continue.
   */
  async #sendFollowUps(worker: Worker, untilUs: number): Promise<void> {
    const { time, random, workload } = this.#context;
    while (worker.fatalEntry === undefined) {
      const operation = workload.nextFinal?.(worker.client.id);
      if (operation === undefined) return;
      const dueUs = time.nowUs() + random.int(2 * FOLLOW_UP_PAUSE_MS * 1000);
      if (dueUs > untilUs) return;
      await this.#sleepUntil(dueUs);
      await this.#sendFinal(worker, operation);
    }
  }

  /**
   * Sends a final request, and returns its history entry once it has ended.
   * `probe` marks a retry.
   */
  #sendFinal(
    worker: Worker,
    operation: Operation,
    { probe = false } = {},
  ): Promise<HistoryEntry | undefined> {
    const client = this.#renewClientIfFailed(worker);
    const index = this.#nextIndex++;
    client.enqueue({ index, operation, node: worker.node, final: true, probe });
    const entry = client.current;
    return this.#until(() => !client.isBusy).then(() => entry);
  }

  #sleepUntil(us: number): Promise<void> {
    return new Promise((resolve) => this.#context.time.schedule(us, resolve));
  }

  /**
   * Resolves when a condition holds, which may change whenever a request ends.
   */
  #until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = () => {
        if (!holds()) return;
        this.#conditionChecks.delete(check);
        resolve();
      };
      this.#conditionChecks.add(check);
      check();
    });
  }

  #checkConditions(): void {
    for (const check of this.#conditionChecks) check();
  }

  #scheduleScript(requests: readonly ScriptedRequest[]): void {
    const { time } = this.#context;
    const startUs = time.nowUs();
    this.#cancelScript = requests.map((request) => {
      const us = startUs + Math.round(request.atMs * 1000);
      return time.schedule(us, () => {
        this.#queued.push({ request, untilUs: us + MAX_QUEUED_MS * 1000 });
        this.#sendQueued();
      });
    });
  }

  /**
   * Sends the scripted requests whose client is idle, and drops overdue ones.
   */
  #sendQueued(): void {
    const { time } = this.#context;
    const stillQueued: QueuedRequest[] = [];
    for (const queued of this.#queued) {
      const { request, untilUs } = queued;
      const worker = this.#workers[request.client];
      if (!worker) throw new Error(`There is no client ${request.client}`);
      if (time.nowUs() > untilUs) continue;
      if (this.#isIdle(worker)) {
        this.origins.set(this.#nextIndex, request); // `#send` takes this index
        this.#send(worker, new Random(request.seed, "operation"));
      } else {
        stillQueued.push(queued);
      }
    }
    this.#queued = stillQueued;
    this.#checkConditions();
  }

  #send(worker: Worker, random: Random): void {
    const { workload } = this.#context;
    const { nodeIds } = this.#options;
    const index = this.#nextIndex++;
    const client = this.#renewClientIfFailed(worker);
    this.#guard(() =>
      client.enqueue({
        index,
        operation: (view) => workload.generate(random, index, nodeIds, view),
        node: worker.node,
        final: false,
      })
    );
  }

  /** Runs a step of a client, which may call the workload. */
  #guard(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#context.failed(error);
    }
  }

  /** Sends the requests that are due, and sets a timer for the next one. */
  #sendDue(): void {
    const { time, random } = this.#context;
    const { rate, script } = this.#options;
    if (script) return this.#sendQueued();
    while (this.#dueUs !== undefined) {
      const nowUs = time.nowUs();
      const earliestUs = this.#dueUs - EARLY_US;
      if (earliestUs > nowUs) return this.#setTimer(earliestUs);
      const worker = this.#takeNextWorker();
      // As in Maelstrom, a late request delays all further ones. The usual
      // delay of a timer doesn't count, because Maelstrom's timers have almost
      // none.
      const excusedUs = this.#lacksClient ? 0 : LATE_US;
      const fromUs = Math.max(this.#dueUs, nowUs - excusedUs);
      this.#lacksClient = worker === undefined;
      if (worker === undefined) return; // a client that becomes idle calls this again
      this.#send(worker, random);
      this.#dueUs = fromUs + drawGapUs(rate, random);
    }
  }

  #setTimer(us: number): void {
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.#context.time.schedule(us, () => {
      this.#isTimerSet = false;
      this.#sendDue();
    });
  }

  #isIdle({ client, node }: Worker): boolean {
    return !client.isBusy && this.#context.isReady(node);
  }

  /**
   * Picks the idle worker for the next request, in Maelstrom's order, because
   * the order affects the latencies that challenges grade.
   */
  #takeNextWorker(): Worker | undefined {
    const { random, workload } = this.#context;
    const workers = this.#workers;
    const isIdle = (worker: Worker) => this.#isIdle(worker);
    if (workload.picksClientsAtRandom) {
      const idle = workers.filter(isIdle);
      return idle.length === 0 ? undefined : random.pick(idle);
    }
    const fromTurnOn = workers.find((worker, i) =>
      i >= this.#turn && isIdle(worker)
    );
    const chosen = fromTurnOn ?? workers.find(isIdle);
    // The extra turn is that of Maelstrom's nemesis, which causes faults. On
    // that turn, the first idle client sends.
    if (chosen) this.#turn = (this.#turn + 1) % (workers.length + 1);
    return chosen;
  }

  #connect(): Client {
    const { time, network, workload, incarnation, violated } = this.#context;
    const id = network.connect((message) =>
      this.#guard(() => client.receive(message))
    );
    const world: ClientWorld = {
      nowUs: () => time.nowUs(),
      schedule: (us, fn) => time.schedule(us, () => this.#guard(fn)),
      sendRequest: (message) => network.send(message),
      incarnation,
      allocateFollowUpIndex: () => this.#nextIndex++,
      onHistoryEntry: (entry, stage) => {
        if (stage === "sent") this.history.push(entry);
        else this.#onEnded(entry);
      },
      reportViolation: violated,
      mayDuplicateReplies: false,
      acceptsAnySender: true,
    };
    const client: Client = new Client(id, world, workload, {
      requestMs: this.#timeoutMs,
      replyMs: Infinity, // the network rejects overdue replies
    });
    client.start();
    return client;
  }

  #onEnded(entry: HistoryEntry): void {
    this.#recordIfFatal(entry);
    this.#limitKeptElements(entry);
    this.#endListeners.get(entry.index)?.(entry);
    // The client is still handling the entry, so its next request must wait.
    queueMicrotask(() => {
      this.#checkConditions();
      this.#sendDue();
    });
  }

  /** Marks a worker for a new client if a failed request has ended its old one. */
  #recordIfFatal(entry: HistoryEntry): void {
    if (entry.status === "ok") return;
    const { workload } = this.#context;
    if (workload.isClientReusedAfter?.(entry) ?? workload.keepsClients) return;
    const id = clientOf(entry);
    const worker = this.#workers.find(({ client }) => client.id === id);
    if (worker) worker.fatalEntry = entry;
  }

  /** Counts the elements of a set's read, and only summarizes those beyond `MAX_ELEMENTS`. */
  #limitKeptElements(entry: HistoryEntry): void {
    // The checks of other data may need every result.
    if (this.#context.workload.dataKind !== "set") return;
    if (!hasListResult(entry) || entry.final) return;
    this.#elementCount += entry.result.length;
    if (this.#elementCount > MAX_ELEMENTS) {
      this.unkeptReads.add(entry, this.history);
      entry.result = NOT_KEPT;
    }
  }

  /**
   * Returns the worker's client, after replacing it if it has failed. As in
   * Maelstrom, a failed client gets messages until it is replaced.
   */
  #renewClientIfFailed(worker: Worker): Client {
    const { client, fatalEntry } = worker;
    if (fatalEntry === undefined) return client;
    const type = requestTypeOf(fatalEntry);
    this.#context.network.disconnect(
      client.id,
      fatalEntry.unanswered
        ? `it waited ${this.#timeoutMs / 1000} s for the reply to "${type}"`
        : `its "${type}" had failed`,
    );
    worker.fatalEntry = undefined;
    worker.client = this.#connect();
    return worker.client;
  }
}

/**
 * Draws the gap between two requests, uniformly between 0 and twice its mean.
 *
 * @param rate The number of requests per second.
 */
function drawGapUs(rate: number, random: Random): number {
  return Math.round(random.fraction() * 2e6 / rate);
}
