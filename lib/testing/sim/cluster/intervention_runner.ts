/** Applies interventions to a running simulation. */
import type { Message } from "../../../core/rpc/message.ts";
import type { Operation } from "../../checkers/history.ts";
import type { Envelope } from "./envelope.ts";
import type { Fault } from "../../trace/fault.ts";
import type { InFlightMessages } from "./in_flight_messages.ts";
import type { NodeProcess } from "./node_process.ts";
import type {
  ClockIntervention,
  Intervention,
  InterventionAction,
  InterventionOutcome,
  LinkIntervention,
  MessageIntervention,
  SendIntervention,
} from "./intervention.ts";

/** The environment of an {@linkcode InterventionRunner}. */
export interface InterventionWorld {
  /** Returns the simulated time in whole µs. */
  nowUs(): number;
  /** The time at which all faults end, in ms. */
  readonly healsAtMs: number;
  /** The nodes' processes, by id. */
  readonly processes: ReadonlyMap<string, NodeProcess>;
  /** The messages in flight. */
  readonly inFlight: InFlightMessages;
  /** Returns the number of messages sent so far. */
  messages(): number;
  /** Returns the active faults. */
  activeFaults(): Fault[];
  /** Starts a fault, and schedules its end. */
  begin(fault: Fault): void;
  /** Ends an active fault. */
  end(fault: Fault): void;
  /** Records that a message is lost. */
  lose(envelope: Envelope, why: string): void;
  /** Records that a message is duplicated. */
  doubled(envelope: Envelope): void;
  /** Sends a client's message. */
  send(message: Message): void;
  /** Adds an operation of a client. */
  ask(client: string, node: string, operation: Operation): void;
  /** Records an event: its name, and its other fields as the inside of a JSON object. */
  trace(name: string, fields: string): void;
}

/** The first `msg_id` of messages sent by interventions, far from those of the clients. */
const FIRST_MSG_ID = 1_000_000_000;

/** Applies interventions one after the other, and records their outcomes. */
export class InterventionRunner {
  readonly #world: InterventionWorld;
  readonly #outcomes: InterventionOutcome[];
  #done = 0;
  #nextMsgId = FIRST_MSG_ID;

  /** @param interventions The interventions, in order. */
  constructor(
    world: InterventionWorld,
    interventions: readonly Intervention[],
  ) {
    this.#world = world;
    this.#outcomes = interventions.map((intervention) => ({
      intervention,
      outcome: "to come",
    }));
  }

  /** The next intervention; `undefined` if there is none. */
  get next(): Intervention | undefined {
    return this.#outcomes[this.#done]?.intervention;
  }

  /** All interventions, with their outcomes. */
  get outcomes(): readonly InterventionOutcome[] {
    return this.#outcomes;
  }

  /** Adds an intervention before all future ones. */
  insert(intervention: Intervention): void {
    this.#outcomes.splice(this.#done, 0, { intervention, outcome: "to come" });
  }

  /**
   * Replaces the future interventions.
   *
   * @param interventions All interventions. Those that have happened already are skipped.
   */
  replan(interventions: readonly Intervention[]): void {
    const toCome = interventions.slice(this.#done);
    this.#outcomes.splice(
      this.#done,
      Infinity,
      ...toCome.map((intervention): InterventionOutcome => ({
        intervention,
        outcome: "to come",
      })),
    );
  }

  /** Applies the next intervention. */
  doNext(): void {
    const number = this.#done++;
    const { intervention } = this.#outcomes[number]!;
    const { step: _, atMs: __, ...action } = intervention;
    const why = this.hindrance(action);
    const text = JSON.stringify({ ...action, why }).slice(1, -1);
    this.#world.trace("intervene", `"number":${number},${text}`);
    this.#outcomes[number] = why === undefined
      ? { intervention, outcome: "done" }
      : { intervention, outcome: "without effect", why };
    if (why === undefined) this.#do(action);
  }

  /** Returns the reason why an intervention would have no effect now, if there is one. */
  hindrance(action: InterventionAction): string | undefined {
    const { healsAtMs } = this.#world;
    if (this.#world.nowUs() >= healsAtMs * 1000) {
      return `all faults have ended at ${healsAtMs} ms. Use a longer 'durationMs'`;
    }
    switch (action.kind) {
      case "drop":
      case "deliver":
      case "delay":
      case "duplicate":
        return this.#problemWith(action);
      case "cut":
        return this.#links(action).every(([src, dest]) =>
            this.#isCut(src, dest)
          )
          ? `${action.dest} is already cut off from ${action.src}`
          : undefined;
      case "mend":
        return this.#links(action).some(([src, dest]) => this.#isCut(src, dest))
          ? undefined
          : `the link from ${action.src} to ${action.dest} is not cut`;
      case "crash":
        return this.#process(action.node).isListening
          ? undefined
          : `${action.node} is down`;
      case "restart":
        return this.#acting("crash", action.node).length > 0
          ? undefined
          : `${action.node} is not down`;
      case "pause":
        return this.#process(action.node).node === undefined
          ? `${action.node} is down`
          : this.#process(action.node).isPaused
          ? `${action.node} is already paused`
          : undefined;
      case "resume":
        return this.#process(action.node).isPaused
          ? undefined
          : `${action.node} is not paused`;
      default:
        return undefined;
    }
  }

  #problemWith(
    { message, copy }: MessageIntervention,
  ): string | undefined {
    const found = this.#world.inFlight.find(message, copy);
    const what = `message ${message}${
      copy === undefined ? "" : `, copy ${copy},`
    }`;
    if (found?.setsUp) {
      return `${what} initializes a node, so it always arrives`;
    }
    if (found !== undefined) return undefined;
    return message < this.#world.messages()
      ? `${what} has arrived, or was lost`
      : `${what} has not been sent yet`;
  }

  #do(action: InterventionAction): void {
    switch (action.kind) {
      case "drop":
      case "deliver":
      case "delay":
      case "duplicate":
        return this.#divert(action);
      case "cut":
        return this.#cut(
          this.#links(action).filter(([src, dest]) => !this.#isCut(src, dest)),
        );
      case "mend":
        for (const [src, dest] of this.#links(action)) this.#mend(src, dest);
        return;
      case "partition":
        return this.#partition(action.groups);
      case "crash":
      case "pause":
        return this.#begin({ kind: action.kind, node: action.node });
      case "restart":
        return this.#end("crash", action.node);
      case "resume":
        return this.#end("pause", action.node);
      case "slow": {
        const { node, messageMs, callbackMs = 0 } = action;
        this.#end("busy", node);
        if (messageMs > 0 || callbackMs > 0) {
          this.#begin({ kind: "busy", node, messageMs, callbackMs });
        }
        return;
      }
      case "clock":
        return this.#setClock(action);
      case "send":
        return this.#send(action);
      case "ask":
        return this.#world.ask(action.client, action.node, action.operation);
    }
  }

  #divert({ kind, message, copy, ms = 0 }: MessageIntervention): void {
    const { inFlight } = this.#world;
    const found = inFlight.find(message, copy)!;
    const us = Math.round(ms * 1000);
    switch (kind) {
      case "drop":
        inFlight.stop(found);
        return this.#world.lose(found.envelope, "dropped");
      case "deliver":
        return inFlight.reschedule(found, this.#world.nowUs());
      case "delay":
        return inFlight.reschedule(found, found.arrivesAtUs + us);
      case "duplicate":
        inFlight.duplicate(found, us);
        return this.#world.doubled(found.envelope);
    }
  }

  #setClock({ node, rate, wallOffsetMs: byMs }: ClockIntervention): void {
    if (rate !== undefined) {
      this.#end("drift", node);
      if (rate !== 1) this.#begin({ kind: "drift", node, rate });
    }
    if (byMs !== undefined) {
      this.#end("wall-clock", node);
      if (byMs !== 0) this.#begin({ kind: "wall-clock", node, byMs });
    }
  }

  #send({ src, dest, body }: SendIntervention): void {
    const msg_id = this.#nextMsgId++;
    this.#world.send({ src, dest, body: { msg_id, ...body } });
  }

  /** The directions of a link that an intervention affects. */
  #links(
    { src, dest, oneWay }: LinkIntervention,
  ): [src: string, dest: string][] {
    return oneWay ? [[src, dest]] : [[src, dest], [dest, src]];
  }

  #isCut(src: string, dest: string): boolean {
    return this.#world.activeFaults().some((fault) => drops(fault, src, dest));
  }

  #cut(links: [src: string, dest: string][]): void {
    const dropped: Record<string, string[]> = {};
    for (const [src, dest] of links) (dropped[dest] ??= []).push(src);
    this.#begin({ kind: "partition", shape: "links", drops: dropped });
  }

  /** Restores a link. Other links cut by the same partition stay cut. */
  #mend(src: string, dest: string): void {
    for (const fault of this.#world.activeFaults()) {
      if (fault.kind !== "partition" || !drops(fault, src, dest)) continue;
      this.#world.end(fault);
      const left = Object.entries(fault.drops!)
        .map(([to, from]) =>
          [
            to,
            to === dest ? from.filter((id) => id !== src) : from,
          ] as const
        )
        .filter(([, from]) => from.length > 0);
      if (left.length === 0) continue;
      const at = this.#world.nowUs() / 1000;
      const shape = "links";
      this.#world.begin({
        ...fault,
        at,
        shape,
        drops: Object.fromEntries(left),
      });
    }
  }

  #partition(groups: readonly (readonly string[])[]): void {
    for (const fault of this.#world.activeFaults()) {
      if (fault.kind === "partition") this.#world.end(fault);
    }
    const groupOf = new Map(
      groups.flatMap((group, i) => group.map((node) => [node, i] as const)),
    );
    const nodes = [...this.#world.processes.keys()];
    const links = nodes.flatMap((src) =>
      nodes.filter((dest) => groupOf.get(src) !== groupOf.get(dest))
        .map((dest): [string, string] => [src, dest])
    );
    if (links.length > 0) this.#cut(links);
  }

  #begin(fault: WithoutTimes<Fault>): void {
    const at = this.#world.nowUs() / 1000;
    this.#world.begin({ ...fault, at, until: this.#world.healsAtMs } as Fault);
  }

  #end(kind: Fault["kind"], node: string): void {
    for (const fault of this.#acting(kind, node)) this.#world.end(fault);
  }

  #acting(kind: Fault["kind"], node: string): Fault[] {
    return this.#world.activeFaults().filter((fault) =>
      fault.kind === kind && "node" in fault && fault.node === node
    );
  }

  #process(node: string): NodeProcess {
    return this.#world.processes.get(node)!;
  }
}

type WithoutTimes<F> = F extends Fault ? Omit<F, "at" | "until"> : never;

function drops(fault: Fault, src: string, dest: string): boolean {
  return fault.kind === "partition" &&
    fault.drops?.[dest]?.includes(src) === true;
}
