/**
 * Applies interventions: changes that a user makes to a running simulation,
 * such as dropping a message.
 */
import type { Message } from "../../../core/rpc/message.ts";
import type { Operation } from "../../checkers/history.ts";
import type { Envelope } from "./envelope.ts";
import type { Fault, FaultWindow } from "../../trace/fault.ts";
import type { InFlightMessages } from "./in_flight_messages.ts";
import {
  affectedLinks,
  cutsLink,
  type Link,
  toDrops,
  toLinks,
} from "./links.ts";
import type { NodeMap } from "./node_map.ts";
import type { NodeProcess } from "./node_process.ts";
import type {
  ClockIntervention,
  Intervention,
  InterventionAction,
  InterventionOutcome,
  LinkIntervention,
  MessageIntervention,
  ProcessIntervention,
  SendIntervention,
  SlowIntervention,
} from "./intervention.ts";

/** The environment of an {@linkcode InterventionRunner}. */
export interface InterventionWorld {
  /** Returns the simulated time in whole µs. */
  nowUs(): number;
  /** The time at which all faults end, in ms. */
  readonly healsAtMs: number;
  /** The nodes' processes, by id. */
  readonly processes: NodeMap<NodeProcess>;
  /** The messages in flight. */
  readonly inFlight: InFlightMessages;
  /** Returns the number of messages sent so far. */
  sentMessageCount(): number;
  /** Returns the active faults. */
  activeFaults(): Fault[];
  /** Starts a fault, and schedules its end. */
  beginFault(fault: Fault): void;
  /** Ends an active fault. */
  endFault(fault: Fault): void;
  /** Records that a message is lost. */
  recordLoss(envelope: Envelope, why: string): void;
  /** Records that a message is duplicated. */
  recordDuplicate(envelope: Envelope): void;
  /** Sends a client's message. */
  send(message: Message): void;
  /** Queues an operation for a client to send. */
  enqueueOperation(client: string, node: string, operation: Operation): void;
  /** Records an event in the trace. */
  trace(name: string, fields: object): void;
}

/**
 * The first `msg_id` of messages sent by interventions. It is high enough not
 * to collide with the clients' own ids.
 */
const FIRST_MSG_ID = 1_000_000_000;

/** Applies interventions one after the other, and records their outcomes. */
export class InterventionRunner {
  readonly #world: InterventionWorld;
  readonly #outcomes: InterventionOutcome[];
  #appliedCount = 0;
  #nextMsgId = FIRST_MSG_ID;

  /** @param interventions The interventions, in order. */
  constructor(
    world: InterventionWorld,
    interventions: readonly Intervention[],
  ) {
    this.#world = world;
    this.#outcomes = interventions.map(toPendingOutcome);
  }

  /** The next intervention; `undefined` if there is none. */
  get next(): Intervention | undefined {
    return this.#outcomes[this.#appliedCount]?.intervention;
  }

  /** All interventions, with their outcomes. */
  get outcomes(): readonly InterventionOutcome[] {
    return this.#outcomes;
  }

  /** Inserts an intervention so that it is applied next. */
  insert(intervention: Intervention): void {
    this.#outcomes.splice(
      this.#appliedCount,
      0,
      toPendingOutcome(intervention),
    );
  }

  /**
   * Replaces the pending interventions.
   *
   * @param interventions The complete list, starting with the interventions
   *   that have already been applied, which are skipped.
   */
  replan(interventions: readonly Intervention[]): void {
    const pending = interventions.slice(this.#appliedCount);
    this.#outcomes.length = this.#appliedCount;
    this.#outcomes.push(...pending.map(toPendingOutcome));
  }

  /**
   * Applies the next intervention, if there is one, and records its outcome. An
   * intervention that meets an obstacle is recorded as "without effect".
   */
  applyNext(): void {
    const intervention = this.next;
    if (intervention === undefined) return;
    const index = this.#appliedCount++;
    const { step: _step, atMs: _atMs, ...action } = intervention;
    const obstacle = this.findObstacle(action);
    this.#world.trace("intervene", { number: index, ...action, why: obstacle });
    if (obstacle === undefined) {
      this.#outcomes[index] = { intervention, outcome: "done" };
      this.#apply(action);
    } else {
      this.#outcomes[index] = {
        intervention,
        outcome: "without effect",
        why: obstacle,
      };
    }
  }

  /**
   * Returns the reason why an intervention can't be applied now, if there is
   * one.
   */
  findObstacle(action: InterventionAction): string | undefined {
    const { healsAtMs } = this.#world;
    if (this.#world.nowUs() >= healsAtMs * 1000) {
      return `all faults have ended at ${healsAtMs} ms. Use a longer 'durationMs'`;
    }
    switch (action.kind) {
      case "drop":
      case "deliver":
      case "delay":
      case "duplicate":
        return this.#findMessageObstacle(action);
      case "cut":
      case "mend":
        return this.#findLinkObstacle(action);
      case "crash":
      case "restart":
      case "pause":
      case "resume":
        return this.#findProcessObstacle(action);
      case "partition":
      case "slow":
      case "clock":
      case "send":
      case "ask":
        return undefined;
    }
  }

  #findMessageObstacle(
    { message: messageNumber, copy: copyIndex }: MessageIntervention,
  ): string | undefined {
    const target = this.#world.inFlight.find(messageNumber, copyIndex);
    const subject = copyIndex === undefined
      ? `message ${messageNumber}`
      : `message ${messageNumber}, copy ${copyIndex},`;
    if (target?.deliveryMode === "set-up") {
      return `${subject} initializes a node, so it always arrives`;
    }
    if (target !== undefined) return undefined;
    const wasSent = messageNumber < this.#world.sentMessageCount();
    return wasSent
      ? `${subject} has arrived, or was lost`
      : `${subject} has not been sent yet`;
  }

  #findLinkObstacle(action: LinkIntervention): string | undefined {
    const { kind, src, dest } = action;
    const links = affectedLinks(action);
    if (kind === "cut" && links.every((link) => this.#isCut(link))) {
      return `${dest} is already cut off from ${src}`;
    }
    if (kind === "mend" && !links.some((link) => this.#isCut(link))) {
      return `the link from ${src} to ${dest} is not cut`;
    }
    return undefined;
  }

  #findProcessObstacle(
    { kind, node }: ProcessIntervention,
  ): string | undefined {
    const process = this.#world.processes.require(node);
    switch (kind) {
      case "crash":
        // A process that is shutting down counts as down.
        return process.isListening ? undefined : `${node} is down`;
      case "restart": {
        // A restart works by ending the crash fault, so it needs an active one.
        const hasCrashed = this.#activeFaultsOf("crash", node).length > 0;
        return hasCrashed ? undefined : `${node} is not down`;
      }
      case "pause":
        // Unlike a crash, a pause also applies to a process that is shutting down.
        if (process.node === undefined) return `${node} is down`;
        return process.isPaused ? `${node} is already paused` : undefined;
      case "resume":
        return process.isPaused ? undefined : `${node} is not paused`;
    }
  }

  #apply(action: InterventionAction): void {
    switch (action.kind) {
      case "drop":
      case "deliver":
      case "delay":
      case "duplicate":
        return this.#applyToMessage(action);
      case "cut":
        return this.#cut(affectedLinks(action));
      case "mend":
        for (const link of affectedLinks(action)) this.#mend(link);
        return;
      case "partition":
        return this.#partition(action.groups);
      case "crash":
      case "pause":
        return this.#beginFault({ kind: action.kind, node: action.node });
      case "restart":
        return this.#endFaults("crash", action.node);
      case "resume":
        return this.#endFaults("pause", action.node);
      case "slow":
        return this.#setSpeed(action);
      case "clock":
        return this.#setClock(action);
      case "send":
        return this.#send(action);
      case "ask":
        return this.#world.enqueueOperation(
          action.client,
          action.node,
          action.operation,
        );
    }
  }

  #applyToMessage({ kind, message, copy, ms = 0 }: MessageIntervention): void {
    const { inFlight } = this.#world;
    const target = inFlight.find(message, copy);
    if (target === undefined) {
      // Unreachable: `findObstacle` has found the message.
      throw new Error(`message ${message} is not in flight`);
    }
    const delayUs = Math.round(ms * 1000);
    switch (kind) {
      case "drop":
        inFlight.drop(target);
        return this.#world.recordLoss(target.envelope, "dropped");
      case "deliver":
        return inFlight.reschedule(target, this.#world.nowUs());
      case "delay":
        return inFlight.reschedule(target, target.arrivesAtUs + delayUs);
      case "duplicate":
        inFlight.duplicate(target, delayUs);
        return this.#world.recordDuplicate(target.envelope);
    }
  }

  #setSpeed({ node, messageMs, callbackMs = 0 }: SlowIntervention): void {
    this.#endFaults("busy", node);
    if (messageMs > 0 || callbackMs > 0) {
      this.#beginFault({ kind: "busy", node, messageMs, callbackMs });
    }
  }

  #setClock({ node, rate, wallOffsetMs: byMs }: ClockIntervention): void {
    if (rate !== undefined) {
      this.#endFaults("drift", node);
      if (rate !== 1) this.#beginFault({ kind: "drift", node, rate });
    }
    if (byMs !== undefined) {
      this.#endFaults("wall-clock", node);
      if (byMs !== 0) this.#beginFault({ kind: "wall-clock", node, byMs });
    }
  }

  #send({ src, dest, body }: SendIntervention): void {
    const msgId = this.#nextMsgId++;
    // The body's own `msg_id`, if it has one, takes precedence.
    this.#world.send({ src, dest, body: { msg_id: msgId, ...body } });
  }

  #isCut(link: Link): boolean {
    return this.#world.activeFaults().some((fault) => cutsLink(fault, link));
  }

  /** Cuts the given links, skipping any that are already cut. */
  #cut(links: readonly Link[]): void {
    const open = links.filter((link) => !this.#isCut(link));
    if (open.length === 0) return;
    this.#beginFault({
      kind: "partition",
      shape: "links",
      drops: toDrops(open),
    });
  }

  /**
   * Restores a link: each partition that cuts it is replaced by one that cuts
   * only its other links.
   */
  #mend(mended: Link): void {
    for (const fault of this.#world.activeFaults()) {
      if (fault.kind !== "partition") continue;
      if (!cutsLink(fault, mended)) continue;
      this.#world.endFault(fault);
      const stillCut = toLinks(fault.drops)
        .filter((link) => !isSameLink(link, mended));
      if (stillCut.length === 0) continue;
      const at = this.#world.nowUs() / 1000;
      const drops = toDrops(stillCut);
      this.#world.beginFault({ ...fault, at, shape: "links", drops });
    }
  }

  /** Replaces all partitions. The nodes that are in no group stay together. */
  #partition(groups: readonly (readonly string[])[]): void {
    for (const fault of this.#world.activeFaults()) {
      if (fault.kind === "partition") this.#world.endFault(fault);
    }
    const nodes = [...this.#world.processes.keys()];
    this.#cut(findLinksBetweenGroups(nodes, groups));
  }

  /** Starts a fault that lasts until all faults end. */
  #beginFault(fault: WithoutTimes<Fault>): void {
    const at = this.#world.nowUs() / 1000;
    this.#world.beginFault({ ...fault, at, until: this.#world.healsAtMs });
  }

  #endFaults(kind: Fault["kind"], node: string): void {
    for (const fault of this.#activeFaultsOf(kind, node)) {
      this.#world.endFault(fault);
    }
  }

  #activeFaultsOf(kind: Fault["kind"], node: string): Fault[] {
    return this.#world.activeFaults().filter((fault) =>
      fault.kind === kind && "node" in fault && fault.node === node
    );
  }
}

/** Omits the times from each member of a union of faults. */
type WithoutTimes<F> = F extends Fault ? Omit<F, keyof FaultWindow> : never;

function toPendingOutcome(intervention: Intervention): InterventionOutcome {
  return { intervention, outcome: "to come" };
}

function isSameLink(a: Link, b: Link): boolean {
  return a.src === b.src && a.dest === b.dest;
}

/**
 * Lists the links between nodes of different groups. The nodes that are in none
 * of the groups count as one more group.
 */
function findLinksBetweenGroups(
  nodes: readonly string[],
  groups: readonly (readonly string[])[],
): Link[] {
  const groupByNode = new Map<string, readonly string[]>();
  for (const group of groups) {
    for (const node of group) groupByNode.set(node, group);
  }
  const links: Link[] = [];
  for (const src of nodes) {
    for (const dest of nodes) {
      // Two nodes without a group match, because both lookups give `undefined`.
      const isSameGroup = groupByNode.get(src) === groupByNode.get(dest);
      if (!isSameGroup) links.push({ src, dest });
    }
  }
  return links;
}
