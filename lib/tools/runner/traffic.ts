/**
 * Creates the network of a test, records what passes through it, and notices
 * floods of messages and endless loops of retries.
 */
import type { SendBody } from "../../core/node/node.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import type { RetryLoop } from "../../testing/causes/messages/retry_loop.ts";
import { maelstromServices } from "../../testing/maelstrom/services.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { isGyreOnlyWorkload } from "../../testing/maelstrom/workloads.ts";
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { FaultRecord } from "./disruptions.ts";
import { describeFlood, findFlood, findKnownFlood } from "./flood.ts";
import { MessageLog } from "./message_log.ts";
import type { CausedFault } from "./nemesis.ts";
import {
  type Rejection,
  type SentMessage,
  TestNetwork,
  type TestNetworkOptions,
} from "./network.ts";
import type { TestOptions } from "./options.ts";
import { describeEndlessLoop, isEndless, RetryLoops } from "./retry_loops.ts";

/** The parts of a test that {@linkcode Traffic} needs. */
export interface TrafficContext
  extends Pick<TestNetworkOptions, "delaysUs" | "route"> {
  time: Scheduler;
  /** The node that the workload plays itself, if it has one. */
  peer: Workload["peer"];
  /** The faults so far. The list grows during the test. */
  faults: readonly CausedFault[];
  /** Returns the operations so far. */
  history(): readonly HistoryEntry[];
  /** Returns the time since the first request, in ms. */
  nowMs(): number;
  /** Prints a line while the test runs. */
  print(line: string): void;
  /** Ends the test early. */
  cutShort(reason: string): void;
}

/** The network of one test, and the record of its messages. */
export class Traffic {
  readonly network: TestNetwork;
  readonly messages: MessageLog = new MessageLog();
  /** The nodes' output that Maelstrom doesn't accept. */
  readonly rejections: Rejection[] = [];
  readonly #options: TestOptions;
  readonly #context: TrafficContext;
  readonly #loops = new RetryLoops((loop) => this.#checkLoop(loop));
  #endlessLoop: RetryLoop | undefined;
  #allowsLoops = false;
  /**
   * Whether messages are no longer recorded. The record ends at the message
   * that proves a flood or a loop, although the nodes take a moment to stop.
   */
  #isRecordClosed = false;

  constructor(options: TestOptions, context: TrafficContext) {
    this.#options = options;
    this.#context = context;
    this.network = this.#createNetwork();
    this.#connectPeer();
  }

  /** The first loop of retries that virtual time has slowed down. */
  get slowedLoop(): RetryLoop | undefined {
    return this.#loops.slowed;
  }

  /** The loop of retries that has ended the test. */
  get endlessLoop(): RetryLoop | undefined {
    return this.#endlessLoop;
  }

  /** The faults so far, with the messages and operations that they may have hit. */
  get faultRecord(): FaultRecord {
    return {
      history: this.#context.history(),
      causedFaults: this.#context.faults,
      messages: this.messages.kept,
      messageCount: this.messages.count,
    };
  }

  /** From now on, an endless loop of retries doesn't end the test. */
  allowLoops(): void {
    this.#allowsLoops = true;
  }

  /** Only a test in virtual time has a pace. */
  get #isInVirtualTime(): boolean {
    return this.#options.pace !== undefined;
  }

  #createNetwork(): TestNetwork {
    const { seed, nodeIds, latency, workload } = this.#options;
    const { time, delaysUs, route, print } = this.#context;
    const slowLoopsDown = (request: Message, reply: SendBody) =>
      this.#loops.delayReply(request, reply, time.nowUs());
    return new TestNetwork(nodeIds, {
      time,
      random: new Random(seed, "latency"),
      latency,
      isGyreOnlyWorkload: isGyreOnlyWorkload(workload),
      services: maelstromServices(new Random(seed, "services")),
      delaysUs,
      route,
      holdsUs: this.#isInVirtualTime ? slowLoopsDown : undefined,
      onSend: (message) => this.#record(message),
      onArrive: ({ line }) => {
        if (this.#options.logNetRecv) print(`received ${line}`);
      },
      onRejection: (rejection) => this.rejections.push(rejection),
    });
  }

  #connectPeer(): void {
    const { peer, time } = this.#context;
    if (!peer) return;
    const send = (reply: Message) => this.network.send(reply);
    this.network.connect(
      (message) => peer.receive(message, time, send),
      peer.id,
    );
  }

  #record(message: SentMessage): void {
    if (this.#isRecordClosed) return;
    if (isClient(message.src)) this.#loops.countRequest(message.dest);
    const isKept = this.messages.add(message);
    if (isKept) this.#checkFlood();
    if (this.#options.logNetSend) this.#context.print(`sent ${message.line}`);
  }

  /**
   * Ends the test if the nodes flood each other. In virtual time, a flood would
   * keep the test from ending. In real time, this only looks for a flood that an
   * earlier run has shown.
   */
  #checkFlood(): void {
    if (!this.#isInVirtualTime && !this.#options.expectsFlood) return;
    const { kept, betweenNodes } = this.messages;
    const requestCount = this.#context.history().length;
    const flood = this.#isInVirtualTime
      ? findFlood(kept, requestCount)
      : findKnownFlood(kept, requestCount);
    if (!flood) return;
    this.#endTest(describeFlood(betweenNodes, this.#context.nowMs(), flood));
  }

  /** Ends the test if a long loop of retries is endless. */
  #checkLoop(loop: RetryLoop): void {
    if (this.#isRecordClosed || this.#allowsLoops) return;
    if (!isEndless(loop, this.faultRecord)) return;
    this.#endlessLoop = loop;
    this.#endTest(describeEndlessLoop(loop));
  }

  #endTest(reason: string): void {
    this.#isRecordClosed = true;
    this.#context.cutShort(reason);
  }
}
