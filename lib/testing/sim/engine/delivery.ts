/** Delivers the messages between nodes, clients and services. */
import { isSetUpClient } from "../../maelstrom/clients.ts";
import { checkReplySchema } from "../../maelstrom/reply_schema.ts";
import { type Service, STORED_REPLY_TYPE } from "../../maelstrom/services.ts";
import type { Body, Message } from "../../../core/rpc/message.ts";
import { copyData } from "../../../util/copy_data.ts";
import { Random } from "../../../util/random.ts";
import { requireSync } from "../../../util/require_sync.ts";
import type { MessageCounts } from "../../checkers/metrics.ts";
import { type Envelope, messageOf, toEnvelope } from "../cluster/envelope.ts";
import {
  type DeliveryMode,
  InFlightMessages,
} from "../cluster/in_flight_messages.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import { LAUNCHER } from "../../../protocols/raft/status.ts";
import type { SetUp } from "../cluster/set_up.ts";
import type { Clients } from "./clients.ts";
import type { Elections } from "./elections.ts";
import type { SharedParts } from "./parts.ts";

/** The maximum latency of set-up requests, such as `init`, and their replies. */
const MAX_SET_UP_LATENCY_MS = 50;
/**
 * The maximum latency of set-up requests after a restart. It is high so that
 * messages from peers often arrive before `init`.
 */
const MAX_RESTART_LATENCY_MS = 1000;
/**
 * The sender of stray replies. No such node exists, but sending a message to
 * this id is not a violation.
 */
const NOBODY = "nobody";

/** The parts of a simulation that send and receive messages. */
export interface DeliveryParts extends SharedParts {
  readonly clients: Clients;
  /** Initializes the nodes. */
  readonly setUp: SetUp;
  /** Holds back some messages, in an election run. */
  readonly elections: Elections | undefined;
}

/** Delivers messages, with the network's latencies and faults. */
export class Delivery {
  /** Counts of the messages sent while the clients' load was running, for the metrics. */
  readonly loadMessageCounts: MessageCounts = {
    all: 0,
    betweenNodes: 0,
    withServices: 0,
  };
  /** Whether any node has written to a key-value service. */
  hasServiceWrites = false;
  readonly #parts: DeliveryParts;
  readonly #setUpRandom: Random;
  /**
   * The end of the recovery period. Slow links don't delay messages beyond this
   * time.
   */
  readonly #recoveredAtUs: number;
  /**
   * Tracks the messages in flight. Tracking is slow, so it is enabled only for
   * snapshots and interventions.
   */
  #inFlight: InFlightMessages | undefined;

  constructor(parts: DeliveryParts) {
    const { seed, durationMs } = parts.options;
    this.#parts = parts;
    this.#setUpRandom = new Random(seed, "set-up");
    this.#recoveredAtUs = (durationMs + parts.recoveryMs) * 1000;
  }

  /** The messages in flight, or `undefined` if tracking is disabled. */
  get inFlight(): InFlightMessages | undefined {
    return this.#inFlight;
  }

  /** Enables tracking of the messages in flight, and returns the tracker. */
  trackInFlight(): InFlightMessages {
    const { scheduler } = this.#parts;
    this.#inFlight ??= new InFlightMessages({
      nowUs: () => scheduler.nowUs,
      schedule: (us, fn) => scheduler.schedule(us, fn),
      arrive: (envelope, deliveryMode) => this.#arrive(envelope, deliveryMode),
    });
    return this.#inFlight;
  }

  /**
   * Sends a message, which the network may lose, duplicate or corrupt. Replies
   * to set-up requests are exempt. Does nothing once the simulation has ended.
   */
  send(envelope: Envelope): void {
    const { recorder, network, clients } = this.#parts;
    if (recorder.isClosed) return;
    const { src, dest, sentAt } = envelope;
    if (isSetUpClient(dest)) return this.sendSetUp(envelope);
    this.#recordSend(envelope);
    const isFromNode = sentAt !== undefined;
    if (isFromNode) {
      clients.get(dest)?.checkReplyTime(messageOf(envelope), sentAt);
    }
    this.#countLoadMessage(src, dest);
    this.#maybeSendStray(envelope);
    if (network.shouldInject("loss")) {
      this.recordLoss(envelope, "loss");
    } else if (network.shouldInject("duplication")) {
      this.recordDuplicate(envelope);
      // If one copy were corrupted, a node could reject it and execute the other.
      this.#scheduleArrival(envelope, "intact");
      this.#scheduleArrival(envelope, "intact");
    } else {
      this.#scheduleArrival(envelope, "corruptible");
    }
  }

  /**
   * Sends a set-up request or its reply. Network faults don't affect these
   * messages.
   */
  sendSetUp(envelope: Envelope): void {
    this.#recordSend(envelope);
    this.#scheduleArrival(envelope, "set-up");
  }

  /**
   * Counts a duplicated message. If a client sent it, tells that client to
   * accept a second reply.
   */
  recordDuplicate(envelope: Envelope): void {
    const { counts, clients } = this.#parts;
    counts.duplicated++;
    clients.get(envelope.src)?.onRequestDuplicated(messageOf(envelope));
  }

  /**
   * Records that a message is lost.
   *
   * @param why The reason, as shown in the trace.
   */
  recordLoss({ number }: Envelope, why: string): void {
    this.#parts.counts.lost++;
    this.#parts.recorder.recordRawEvent("lost", `"m":${number},"why":"${why}"`);
  }

  /**
   * Assigns the next message number to the envelope, and adds the message to
   * the trace.
   */
  #recordSend(envelope: Envelope): void {
    envelope.number = this.#parts.counts.messages++;
    this.#parts.recorder.recordSend(envelope.number, envelope.line);
  }

  #recordReceive({ number }: Envelope): void {
    this.#parts.recorder.recordRawEvent("recv", `"m":${number}`);
  }

  /** Lets a message depart, which an election run may do much later. */
  #scheduleArrival(envelope: Envelope, deliveryMode: DeliveryMode): void {
    const { elections } = this.#parts;
    if (elections === undefined) return this.#depart(envelope, deliveryMode);
    elections.route(envelope, () => this.#depart(envelope, deliveryMode));
  }

  /** Schedules the arrival of a message after a random latency. */
  #depart(envelope: Envelope, deliveryMode: DeliveryMode): void {
    const latencyUs = deliveryMode === "set-up"
      ? this.#drawSetUpLatencyUs(envelope)
      : this.#drawLatencyUs(envelope);
    if (this.#inFlight) {
      return this.#inFlight.depart(envelope, latencyUs, deliveryMode);
    }
    const { scheduler } = this.#parts;
    scheduler.at(
      scheduler.nowUs + latencyUs,
      () => this.#arrive(envelope, deliveryMode),
    );
  }

  #drawSetUpLatencyUs({ dest }: Envelope): number {
    const receiver = this.#parts.processes.get(dest);
    const isRestart = receiver !== undefined && receiver.incarnation > 1;
    const maxMs = isRestart ? MAX_RESTART_LATENCY_MS : MAX_SET_UP_LATENCY_MS;
    return this.#setUpRandom.int(maxMs * 1000);
  }

  #drawLatencyUs({ src, dest }: Envelope): number {
    const { network, scheduler, clients } = this.#parts;
    const involvesClient = clients.has(src) || clients.has(dest);
    const route = involvesClient ? "client" : "cluster";
    const maxSlowUs = this.#recoveredAtUs - scheduler.nowUs;
    return network.drawLatencyUs(src, dest, route, maxSlowUs);
  }

  #countLoadMessage(src: string, dest: string): void {
    const { clients, services } = this.#parts;
    if (!clients.areSendingLoad) return;
    this.loadMessageCounts.all++;
    if (clients.has(src) || clients.has(dest)) return;
    const isWithService = services.has(src) || services.has(dest);
    this.loadMessageCounts[isWithService ? "withServices" : "betweenNodes"]++;
  }

  /**
   * During the fault "stray", a node may get a copy of a reply from a wrong
   * sender.
   */
  #maybeSendStray({ dest, message }: Envelope): void {
    const { network, processes } = this.#parts;
    const isReply = message?.body.in_reply_to !== undefined;
    if (!isReply || !processes.has(dest)) return;
    if (!network.shouldInject("stray")) return;
    // The sender must differ from the real one, even if a service is named "nobody".
    const wrongSender = message.src === NOBODY ? "no one" : NOBODY;
    const stray = toEnvelope({ ...message, src: wrongSender });
    this.#recordSend(stray);
    this.#scheduleArrival(stray, "intact");
  }

  #arriveSetUp(envelope: Envelope): void {
    const { processes, setUp } = this.#parts;
    const { dest } = envelope;
    this.#recordReceive(envelope);
    if (!isSetUpClient(dest)) return processes.require(dest).arrive(envelope);
    const message = messageOf(envelope);
    this.#checkSetUpReply(message);
    setUp.receive(message);
  }

  /**
   * Checks the schema of a successful reply to a set-up request, such as `topology`.
   *
   * Promise: Replies have the fields that Maelstrom accepts.
   * Source: docs/nodes/testing.md#checks
   */
  #checkSetUpReply({ src, body }: Message): void {
    const { recorder, workload } = this.#parts;
    if (!body.type.endsWith("_ok")) return;
    const type = body.type.slice(0, -"_ok".length);
    const facts = checkReplySchema(body, type, workload?.replies);
    if (facts === undefined) return;
    const text = `${src}'s reply to "${type}" is malformed: ${facts.detail}`;
    recorder.recordViolation("malformed-reply", text, src, facts);
  }

  /** Hands a message to its receiver, or records why it is lost. */
  #arrive(envelope: Envelope, deliveryMode: DeliveryMode): void {
    if (deliveryMode === "set-up") return this.#arriveSetUp(envelope);
    const { network, processes, clients, services } = this.#parts;
    const { src, dest } = envelope;
    if (network.separates(src, dest)) {
      return this.recordLoss(envelope, "partition");
    }
    const process = processes.get(dest);
    if (process?.isListening) {
      return this.#arriveAtNode(envelope, process, deliveryMode);
    }
    const client = clients.get(dest);
    const service = services.get(dest);
    if (client) {
      this.#recordReceive(envelope);
      client.receive(messageOf(envelope));
    } else if (service) {
      this.#recordReceive(envelope);
      this.#serve(service, messageOf(envelope));
    } else if (process) {
      this.recordLoss(envelope, "down");
    } else {
      this.#checkUnknownReceiver(src, dest);
      this.recordLoss(envelope, "nobody");
    }
  }

  #arriveAtNode(
    envelope: Envelope,
    process: NodeProcess,
    deliveryMode: DeliveryMode,
  ): void {
    const { recorder, network, clients, counts, setUp } = this.#parts;
    const { src, dest, line, number } = envelope;
    const client = clients.get(src);
    if (client !== undefined) {
      // Peers may reach a node before its set-up is complete, but clients may
      // not.
      if (!setUp.isReady(dest)) return this.recordLoss(envelope, "starting");
      client.onRequestArrived(messageOf(envelope), process.clock.arrivalMs);
    }
    if (deliveryMode === "corruptible" && network.shouldInject("corruption")) {
      counts.garbled++;
      recorder.recordRawEvent("recv", `"m":${number},"garbled":true`);
      const garbledLine = network.garble(line);
      return process.arrive({
        ...envelope,
        line: garbledLine,
        message: undefined,
        garbled: true,
      });
    }
    this.#recordReceive(envelope);
    process.arrive(envelope);
  }

  /**
   * Reports a violation if a node has sent a message to an unknown id.
   * Maelstrom would stop reading the output of such a node.
   *
   * Promise: Every message's destination exists.
   * Source: docs/nodes/testing.md#checks
   */
  #checkUnknownReceiver(src: string, dest: string): void {
    const { processes, services } = this.#parts;
    if (!processes.has(src)) return;
    // A service that the user has removed keeps its key in the map.
    const isRemovedService = services.has(dest);
    if (isRemovedService) return;
    // A node may answer the sender of a stray reply.
    if (dest === NOBODY) return;
    // Raft's replicas may report to their launcher, which a simulation lacks.
    if (dest === LAUNCHER) return;
    const text = `${src} wrote to "${dest}", which does not exist`;
    this.#parts.recorder.recordViolation("addressed", text, src, {
      kind: "unknown-receiver",
      values: [dest],
    });
  }

  /**
   * Passes a request to a service, and sends its reply, if any. Services ignore
   * replies. Both messages are copied, because the service may keep and change them.
   */
  #serve(service: Service, request: Message): void {
    const { src, dest, body } = request;
    if (body.in_reply_to !== undefined) return;
    const result = requireSync(
      service.handle(copyData(request)),
      `services["${dest}"].handle`,
    );
    if (result === undefined) return;
    if (STORED_REPLY_TYPE.test(result.type)) this.hasServiceWrites = true;
    const reply: Body = copyData({ ...result });
    if (body.msg_id === undefined) delete reply.in_reply_to;
    else reply.in_reply_to = body.msg_id;
    this.send(toEnvelope({ src: dest, dest: src, body: reply }));
  }
}
