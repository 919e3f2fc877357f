/** Delivers the messages between nodes, clients and services. */
import { isSetUpClient } from "../../maelstrom/clients.ts";
import {
  malformedReply,
  type ReplySchemas,
} from "../../maelstrom/reply_schema.ts";
import { type Service, STORED } from "../../maelstrom/services.ts";
import type { Message } from "../../../core/rpc/message.ts";
import type { Random } from "../../../util/random.ts";
import type { MessageCounts } from "../../checkers/metrics.ts";
import { type Envelope, messageOf, seal } from "../cluster/envelope.ts";
import { InFlightMessages } from "../cluster/in_flight_messages.ts";
import type { NodeProcess } from "../cluster/node_process.ts";
import { LAUNCHER } from "../../../protocols/raft/status.ts";
import type { SetUp } from "../cluster/set_up.ts";
import type { SimulationCounts } from "../result.ts";
import type { Clients } from "./clients.ts";
import type { SharedParts } from "./parts.ts";

/** The latest time at which a new node gets its `init`, in ms after its start. */
const INIT_MS = 50;
/** The same for a restarted node: other nodes know it already, and may send messages before its `init`. */
const RESTART_INIT_MS = 1000;

/** The parts of a simulation that send and receive messages. */
export interface ConnectedParts extends SharedParts {
  /** Counts messages. */
  readonly counts: SimulationCounts;
  /** The clients. */
  readonly clients: Clients;
  /** The services by id; `null` for a removed one. */
  readonly services: ReadonlyMap<string, Service | null>;
  /** Initializes the nodes. */
  readonly setUp: SetUp;
  /** Schemas of the replies, by type of request. */
  readonly replies: ReplySchemas | undefined;
  /** The source of the latencies of `init`. */
  readonly initRandom: Random;
  /** The deadline for recovery from all faults, in µs. Messages on slow links arrive by then. */
  readonly recoveredUs: number;
  /** Whether messages count for the metrics: clients are sending requests. */
  isMeasuring(): boolean;
}

/** Delivers messages, with the network's latencies and faults. */
export class Delivery {
  /** Messages sent while clients were sending requests. */
  readonly measured: MessageCounts = {
    all: 0,
    betweenNodes: 0,
    withServices: 0,
  };
  /** Whether a service has stored something. */
  hasStored = false;
  readonly #parts: ConnectedParts;
  /** Only exists if someone inspects or changes the simulation, because it takes time. */
  #inFlight: InFlightMessages | undefined;

  constructor(parts: ConnectedParts) {
    this.#parts = parts;
  }

  /** The messages in flight; `undefined` if they are not recorded. */
  get inFlight(): InFlightMessages | undefined {
    return this.#inFlight;
  }

  /** Records the messages in flight from now on. */
  recordInFlight(): InFlightMessages {
    const { scheduler } = this.#parts;
    return this.#inFlight ??= new InFlightMessages({
      nowUs: () => scheduler.us,
      schedule: (us, fn) => scheduler.schedule(us, fn),
      arrive: (envelope, mayGarble) => this.#arrive(envelope, mayGarble),
      arriveSetUp: (envelope) => this.#arriveSetUp(envelope),
    });
  }

  /** Sends a message. */
  send(envelope: Envelope): void {
    const { recorder, network, counts, processes, clients } = this.#parts;
    if (recorder.isClosed) return;
    const { src, dest, sentAt } = envelope;
    if (isSetUpClient(dest)) return this.sendSetUp(envelope);
    this.#record(envelope);
    if (sentAt !== undefined) {
      clients.get(dest)?.checkTime(messageOf(envelope), sentAt);
    }
    this.#measure(src, dest);
    if (
      envelope.message?.body.in_reply_to !== undefined &&
      processes.has(dest) && network.happens("stray")
    ) this.#sendStray(envelope.message);
    if (network.happens("loss")) return this.lose(envelope, "loss");
    const sender = clients.get(src);
    const isClients = sender !== undefined || clients.has(dest);
    const isDoubled = network.happens("duplication");
    if (isDoubled) {
      counts.duplicated++;
      sender?.doubled(envelope.message!.body.msg_id!);
    }
    for (let copies = isDoubled ? 2 : 1; copies > 0; copies--) {
      // A duplicate is never garbled: one copy could be refused, and the other obeyed.
      this.#depart(
        envelope,
        this.#latencyUs(src, dest, isClients),
        !isDoubled,
      );
    }
  }

  /** Sends a request that initializes a node, or its reply. Both always arrive. */
  sendSetUp(envelope: Envelope): void {
    const { scheduler, processes, initRandom } = this.#parts;
    this.#record(envelope);
    const isRestart = (processes.get(envelope.dest)?.incarnation ?? 1) > 1;
    const us = initRandom.int((isRestart ? RESTART_INIT_MS : INIT_MS) * 1000);
    if (this.#inFlight) return this.#inFlight.depart(envelope, us, false, true);
    scheduler.at(scheduler.us + us, () => this.#arriveSetUp(envelope));
  }

  /**
   * Records that a message is lost.
   *
   * @param why The reason, as shown in the trace.
   */
  lose({ number }: Envelope, why: string): void {
    this.#parts.counts.lost++;
    this.#parts.recorder.event("lost", `"m":${number},"why":"${why}"`);
  }

  /** Numbers a message and records it. */
  #record(envelope: Envelope): void {
    envelope.number = this.#parts.counts.messages++;
    this.#parts.recorder.sent(envelope.number, envelope.line);
  }

  #depart(envelope: Envelope, us: number, mayGarble: boolean): void {
    if (this.#inFlight) return this.#inFlight.depart(envelope, us, mayGarble);
    const { scheduler } = this.#parts;
    scheduler.at(scheduler.us + us, () => this.#arrive(envelope, mayGarble));
  }

  #latencyUs(src: string, dest: string, isClients: boolean): number {
    const { network, scheduler, recoveredUs } = this.#parts;
    return network.latencyUs(src, dest, isClients, recoveredUs - scheduler.us);
  }

  #measure(src: string, dest: string): void {
    const { clients, services, isMeasuring } = this.#parts;
    if (!isMeasuring()) return;
    this.measured.all++;
    if (clients.has(src) || clients.has(dest)) return;
    const isWithService = services.has(src) || services.has(dest);
    this.measured[isWithService ? "withServices" : "betweenNodes"]++;
  }

  /** Sends a reply once more, from a wrong sender. */
  #sendStray(reply: Message): void {
    const src = reply.src === "nobody" ? "no one" : "nobody";
    const envelope = seal({ ...reply, src });
    this.#record(envelope);
    const us = this.#latencyUs(src, reply.dest, false);
    this.#depart(envelope, us, false);
  }

  #arriveSetUp(envelope: Envelope): void {
    const { recorder, processes, setUp } = this.#parts;
    const { dest, number } = envelope;
    recorder.event("recv", `"m":${number}`);
    if (!isSetUpClient(dest)) return processes.get(dest)!.arrive(envelope);
    const message = messageOf(envelope);
    this.#checkSetUpReply(message);
    setUp.receive(message);
  }

  /** Checks the reply to the workload's request to new nodes, such as `topology`. */
  #checkSetUpReply({ src, body }: Message): void {
    const { recorder, replies } = this.#parts;
    const type = body.type.replace(/_ok$/, "");
    const facts = type !== body.type && malformedReply(body, type, replies);
    if (!facts) return;
    const text = `${src}'s reply to "${type}" is malformed: ${facts.detail}`;
    recorder.violated("malformed-reply", text, src, facts);
  }

  #arrive(envelope: Envelope, mayGarble: boolean): void {
    const { recorder, network, processes, clients, services } = this.#parts;
    const { src, dest, number } = envelope;
    if (network.separates(src, dest)) return this.lose(envelope, "partition");
    const process = processes.get(dest);
    if (process?.isListening) {
      return this.#arriveAtNode(envelope, process, mayGarble);
    }
    const client = clients.get(dest);
    const service = services.get(dest);
    if (!client && !service) {
      if (!process && service !== null) this.#checkReceiver(src, dest);
      return this.lose(envelope, process ? "down" : "nobody");
    }
    recorder.event("recv", `"m":${number}`);
    const message = messageOf(envelope);
    if (client) client.receive(message);
    else if (message.body.in_reply_to === undefined) {
      this.#serve(service!, message);
    }
  }

  #arriveAtNode(
    envelope: Envelope,
    process: NodeProcess,
    mayGarble: boolean,
  ): void {
    const { recorder, network, clients, counts, setUp } = this.#parts;
    const { src, dest, line, number } = envelope;
    const client = clients.get(src);
    if (client !== undefined) {
      if (!setUp.isReady(dest)) return this.lose(envelope, "starting");
      client.arrived(messageOf(envelope).body.msg_id!, process.clock.arrivalMs);
    }
    if (mayGarble && network.happens("corruption")) {
      counts.garbled++;
      recorder.event("recv", `"m":${number},"garbled":true`);
      const garbled = network.garble(line);
      return process.arrive({
        ...envelope,
        line: garbled,
        message: undefined,
        garbled: true,
      });
    }
    recorder.event("recv", `"m":${number}`);
    process.arrive(envelope);
  }

  /** Maelstrom stops reading the output of a node that sends a message to an unknown id. "nobody" is used for stray messages. */
  #checkReceiver(src: string, dest: string): void {
    if (!this.#parts.processes.has(src) || dest === "nobody") return;
    if (dest === LAUNCHER) return; // only nodes that start as in `gyre up` write to it
    const text = `${src} wrote to "${dest}", which does not exist`;
    this.#parts.recorder.violated("addressed", text, src, {
      kind: "unknown-receiver",
      values: [dest],
    });
  }

  #serve(service: Service, request: Message): void {
    const { src, dest, body } = request;
    const reply = service.handle(request);
    if (reply === undefined) return;
    if (STORED.test(reply.type)) this.hasStored = true;
    this.send(seal({
      src: dest,
      dest: src,
      body: { ...reply, in_reply_to: body.msg_id! },
    }));
  }
}
