/**
 * Plays the plan of an election run: follows the leader from node to node, sends
 * it requests, and cuts it off. The runner and the simulator both use it.
 */
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../util/scheduler.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type {
  FaultWindow,
  MessageFault,
  PartitionFault,
} from "../trace/fault.ts";
import { Answers } from "./answers.ts";
import type { KeyRequest } from "./key_request.ts";
import { LateMessages } from "./late_messages.ts";
import type { Leadership, PeerMessage } from "./leader_watch.ts";
import type {
  ClientStep,
  CutStep,
  ElectionPlan,
  ProbeStep,
  RequestStep,
  RestartStep,
  Step,
} from "./plan.ts";
import { type OnEnded, Probe } from "./probe.ts";
import { Roles } from "./roles.ts";
import type { Stall } from "./stall.ts";
import { type Wait, Waiter, type Waiting } from "./waits.ts";

/** The longest waits, as multiples of the time of an election. */
const PATIENCE = {
  firstLeader: 10,
  nextLeader: 6,
  /** If no leader can be recognized, each partition lasts this long. */
  unknownLeader: 2,
  /** While messages are held, some replies never come. */
  repliesWithDelays: 1,
  /** A leader may repair a log by only one entry for each heartbeat. */
  replies: 5,
  follower: 1,
  /** A probe that may fail. */
  optionalProbe: 10,
  /** A probe that must succeed. `#allowRecoveryMs` adds to it. */
  recovery: 60,
  /** The repair of one entry of a log, which takes at most one heartbeat. */
  entry: 0.5,
};
/** After this many waits in a row that no new leader has ended, a run skips to its next probe. */
const MAX_VAIN_WAITS = 3;
/** The time that a node gets for its last reply even if it is cut off, in ms. */
const LAST_REPLY_MS = 50;
/** The time in which released messages arrive before a partition begins, in ms. */
const ARRIVAL_MS = 1;
/**
 * The time between a reply and the next request, in ms. Without it, the two would
 * count as concurrent, and a stale read could pass.
 */
const SEQUENCE_MS = 1;
/** A kill comes this long after its node's message, in ms, so that a timeline has them in order. */
const KILL_MS = 0.01;

/** A fault of the network that a step has caused. */
export type ChosenFault =
  | PartitionFault
  | MessageFault & { kind: "reordering" };

/** A request, its receiver, and the step that it stems from. */
export interface ChosenRequest {
  request: KeyRequest;
  node: string;
  step: RequestStep;
}

/** The cluster in which a plan is played. */
export interface ChasedCluster {
  time: Scheduler;
  nodeIds: readonly string[];
  /**
   * Begins a fault whose end is not known yet. The cluster must enforce a
   * partition. It only records a reordering, which {@linkcode Chase.route} causes.
   */
  begin(fault: ChosenFault): void;
  /** Ends the fault of this kind, if one is active. */
  end(kind: ChosenFault["kind"]): void;
  /** Sends a request from an idle client. */
  request(chosen: ChosenRequest, onEnded: OnEnded): void;
  /** Kills a node unless it is down, and starts it again. Calls `onReady` when it has been set up. */
  restart(node: string, onReady: () => void): void;
  /** Returns the time at which the faults from outside the plan are over, in ms. */
  calmFromMs(): number;
  /** Whether the nodes must survive the faults so far. Without a disk, they needn't survive a crash. */
  mustRecover(): boolean;
}

/** Takes the steps of one plan, each as soon as the cluster is ready for it. */
export class Chase {
  /** Set if the cluster has failed a probe that it had to pass. That ends the run. */
  stall: Stall | undefined;
  /** The final reads that have ended. */
  readonly finalReads: HistoryEntry[] = [];
  /** The step that is waiting for its turn. */
  nextStep: Step | undefined;
  readonly #plan: ElectionPlan;
  readonly #cluster: ChasedCluster;
  readonly #roles: Roles;
  readonly #answers = new Answers();
  readonly #messages: LateMessages;
  readonly #waiter: Waiter;
  #electionMs: number;
  #startMs = 0;
  /** The time after which steps go on without a leader, in ms. */
  #leaderDueMs = 0;
  /** The number of waits in a row that no new leader has ended. */
  #vainWaits = 0;
  /** The requests since the last cut that a connected node has yet to answer. */
  readonly #open = new Set<ClientStep>();
  #requestCount = 0;
  #lastKey: number;
  #hasPassedProbe = false;
  /**
   * The latest minority without which the cluster has taken a write. If a node never
   * catches up, no later write succeeds without another node, so it is in here.
   */
  #behind: readonly string[] = [];

  constructor(plan: ElectionPlan, cluster: ChasedCluster) {
    const roles = new Roles(cluster.nodeIds);
    this.#plan = plan;
    this.#cluster = cluster;
    this.#electionMs = plan.electionMs;
    this.#lastKey = plan.keyCount;
    this.#roles = roles;
    this.#waiter = new Waiter(cluster.time);
    this.#messages = new LateMessages(cluster.time, {
      isCutOff: (node) => roles.isCutOff(node),
      hasLeader: () => roles.leader !== undefined,
    });
  }

  /** The leaders so far. */
  get leadership(): Leadership {
    return this.#roles.leadership;
  }

  get #nowMs(): number {
    return this.#cluster.time.nowUs() / 1000;
  }

  /** Whether the nodes had a leader, but no longer elect one, so that nothing new happens. */
  get #isStuck(): boolean {
    return this.leadership.heartbeatType !== undefined &&
      this.#vainWaits >= MAX_VAIN_WAITS;
  }

  /** Starts the plan. Calls `onEnd` after its last step, and the wait for its replies. */
  start(onEnd: () => void): void {
    this.#startMs = this.#nowMs;
    this.#waiter.run(this.#play(), onEnd);
  }

  /** Calls `deliver` when a message is to arrive. Only those between two nodes wait. */
  route(message: PeerMessage, deliver: () => void): void {
    const { time, nodeIds } = this.#cluster;
    const roles = this.#roles;
    const { src, dest } = message;
    const isToPeer = src !== dest && nodeIds.includes(src) &&
      nodeIds.includes(dest);
    if (!isToPeer) return deliver();
    const labelled = this.#answers.label(message, time.nowUs());
    const move = roles.see(labelled, time.nowUs());
    if (move) this.#messages.onMove(src, move);
    const arrive = () => {
      const isLost = roles.isCutOff(src) !== roles.isCutOff(dest);
      if (!isLost) this.#answers.noteArrival(labelled, time.nowUs());
      deliver();
    };
    this.#messages.send({ ...labelled, deliver: arrive });
    this.#waiter.check();
  }

  *#play(): Waiting {
    yield* this.#awaitFirstLeader();
    for (const step of this.#plan.steps) {
      if (needsLeader(step)) yield* this.#awaitLeader();
      if (this.#isStuck && step.kind !== "probe") continue;
      this.nextStep = step;
      if (step.awaits === "replies") yield* this.#awaitReplies();
      if (step.awaits === "follower") yield this.#awaitFollower();
      if (step.pauseMs > 0) yield { maxMs: step.pauseMs };
      yield* this.#take(step);
      if (this.stall) return;
    }
    yield* this.#awaitReplies();
    yield { maxMs: LAST_REPLY_MS };
    this.#delay(0);
    this.#cluster.end("partition");
  }

  *#take(step: Step): Waiting {
    switch (step.kind) {
      case "request":
        return this.#request(step);
      case "probe":
        return yield* this.#probe(step);
      case "cut":
        return yield* this.#cut(step);
      case "delay":
        this.#messages.areBrief = step.isBrief;
        return this.#delay(step.share);
      case "restart":
        return yield* this.#restart(step);
    }
  }

  /**
   * Waits for the first leader's first few heartbeats, and raises `#electionMs` to
   * that time. The first election may begin at once, but later ones begin only
   * after some missed heartbeats.
   */
  *#awaitFirstLeader(): Waiting {
    const roles = this.#roles;
    yield {
      maxMs: PATIENCE.firstLeader * this.#electionMs,
      until: () => roles.leader !== undefined,
    };
    roles.stopLearning();
    if (roles.leader === undefined) return;
    this.#electionMs = Math.max(this.#electionMs, this.#nowMs - this.#startMs);
  }

  /** Starts the time in which the nodes are expected to elect a leader. */
  #expectElection(): void {
    const patience = this.leadership.heartbeatType === undefined
      ? PATIENCE.unknownLeader
      : PATIENCE.nextLeader;
    this.#leaderDueMs = this.#nowMs + patience * this.#electionMs;
  }

  *#awaitLeader(): Waiting {
    const hasLeader = () => this.#roles.leader !== undefined;
    const maxMs = this.#leaderDueMs - this.#nowMs;
    if (maxMs <= 0 || hasLeader()) return;
    yield { maxMs, until: hasLeader };
    this.#vainWaits = hasLeader() ? 0 : this.#vainWaits + 1;
    this.#leaderDueMs = 0;
  }

  *#awaitReplies(): Waiting {
    const hasDelays = this.#messages.share > 0;
    const patience = hasDelays ? PATIENCE.repliesWithDelays : PATIENCE.replies;
    yield {
      maxMs: patience * this.#electionMs,
      until: () => this.#open.size === 0,
    };
    yield { maxMs: SEQUENCE_MS };
  }

  #awaitFollower(): Wait {
    const roles = this.#roles;
    roles.lastFollower = undefined;
    return {
      maxMs: PATIENCE.follower * this.#electionMs,
      until: () => roles.lastFollower !== undefined,
    };
  }

  #delay(share: number): void {
    this.#messages.share = share;
    this.#cluster.end("reordering");
    if (share === 0) return;
    this.#cluster.begin({
      kind: "reordering",
      probability: share,
      ...this.#fromNow(),
    });
  }

  *#cut(step: CutStep): Waiting {
    const cutOff = this.#roles.chooseMinority(step);
    this.#messages.beforeCut(step);
    yield { maxMs: ARRIVAL_MS };
    this.#isolate(cutOff);
    this.#messages.afterCut(step);
  }

  /** Replaces the partition. */
  #isolate(cutOff: readonly string[]): void {
    this.#roles.noteCut(cutOff);
    this.#open.clear();
    this.#expectElection();
    this.#cluster.end("partition");
    if (cutOff.length === 0) return;
    this.#cluster.begin({
      kind: "partition",
      shape: "links",
      drops: separate(cutOff, this.#cluster.nodeIds),
      ...this.#fromNow(),
    });
  }

  #fromNow(): FaultWindow {
    return { at: this.#nowMs, until: Infinity };
  }

  *#restart(step: RestartStep): Waiting {
    const roles = this.#roles;
    if (step.victim === "voter") {
      const maxMs = Math.max(0, this.#leaderDueMs - this.#nowMs);
      yield { maxMs, until: () => roles.hasVoter || !!roles.leader };
    }
    const node = roles.chooseVictim(step);
    if (node === undefined) return;
    yield { maxMs: KILL_MS };
    if (step.victim === "leader") {
      this.#open.clear();
      this.#expectElection();
      this.#messages.tieUntilRestart();
    }
    roles.noteRestart(node);
    this.#messages.onCrash(node);
    this.#cluster.restart(node, () => this.#messages.onReady(node));
  }

  #request(step: ClientStep): void {
    const node = this.#roles.chooseReceiver(step);
    const { cutOff } = this.#roles;
    if (!cutOff.includes(node)) this.#open.add(step);
    this.#send({ request: step.request, node, step }, (entry) => {
      // A step is no longer open once the partition has changed.
      const isInPartition = this.#open.delete(step) && cutOff.length > 0;
      const isTaken = step.request.kind === "write" && entry?.status === "ok";
      if (isInPartition && isTaken) this.#behind = cutOff;
      if (step.isFinal && entry) this.finalReads.push(entry);
    });
  }

  #send(chosen: ChosenRequest, onEnded: OnEnded): void {
    this.#requestCount++;
    this.#cluster.request(chosen, (entry) => {
      onEnded(entry);
      this.#waiter.check();
    });
  }

  *#probe(step: ProbeStep): Waiting {
    const cluster = this.#cluster;
    this.#delay(0);
    this.#isolate([]);
    this.#vainWaits = 0;
    const calmInMs = cluster.calmFromMs() - this.#nowMs;
    const awaitsCalm = this.#hasPassedProbe && calmInMs < Infinity;
    if (awaitsCalm && calmInMs > 0) yield { maxMs: calmInMs };
    const mustSucceed = awaitsCalm && cluster.mustRecover();
    const fromMs = this.#nowMs;
    const maxMs = mustSucceed
      ? this.#allowRecoveryMs()
      : PATIENCE.optionalProbe * this.#electionMs;
    if (yield* this.#awaitService(step, maxMs)) {
      this.#hasPassedProbe = true;
      if (mustSucceed && step.needsCatchUp) yield* this.#demandCatchUp(step);
    } else if (mustSucceed) {
      this.stall = { fromMs, untilMs: this.#nowMs };
    }
  }

  /**
   * Demands that the cluster serves without as many nodes as it has done before, but
   * with those that fell behind then. Nothing is demanded unless the leader has
   * changed: if roles are fixed, those nodes may be spares that never store anything.
   */
  *#demandCatchUp(step: ProbeStep): Waiting {
    const behind = this.#behind;
    this.#behind = []; // the demand is made only once
    const leaders = new Set(this.leadership.takeovers.map(({ node }) => node));
    if (behind.length === 0 || leaders.size < 2) return;
    const [cutOff = [], ...alternatives] = this.#roles.listOtherMinorities(
      behind,
    );
    const fromMs = this.#nowMs;
    this.#isolate(cutOff);
    let hasServed = yield* this.#awaitService(step, this.#allowRecoveryMs());
    const stall = {
      fromMs,
      untilMs: this.#nowMs,
      partition: { behind, cutOff },
    };
    // A protocol may depend on one fixed node besides its leader.
    for (const others of alternatives) {
      if (hasServed) break;
      this.#isolate(others);
      hasServed = yield* this.#awaitService(
        step,
        PATIENCE.recovery * this.#electionMs,
      );
    }
    this.#isolate([]);
    // The checks at the end of a run expect a cluster that serves with all its nodes.
    if (hasServed) yield* this.#probe(step);
    else this.stall = stall;
  }

  /**
   * Returns the time that a cluster gets to recover, in ms. A node that doubles its
   * timeouts may wait as long as the faults have lasted, and each request may
   * have left an entry to repair.
   */
  #allowRecoveryMs(): number {
    const elections = PATIENCE.recovery + PATIENCE.entry * this.#requestCount;
    return elections * this.#electionMs + this.#nowMs - this.#startMs;
  }

  /** Returns whether the cluster takes a write and returns it. */
  *#awaitService(step: ProbeStep, maxMs: number): Waiting<boolean> {
    const probe = new Probe({
      nodeIds: this.#roles.listConnected(),
      electionMs: this.#electionMs,
      takeKey: () => ++this.#lastKey,
      send: (request, node, onEnded) =>
        this.#send({ request, node, step }, onEnded),
    });
    const leader = this.#roles.leaderOrGuess(new Random(step.seed, "nodes"));
    if (yield* probe.tryNode(leader)) return true;
    // The nodes may be waiting for a message that is still held back.
    this.#messages.releaseAll();
    return yield* probe.tryAllNodes(maxMs);
  }
}

function needsLeader(step: Step): boolean {
  switch (step.kind) {
    case "request":
      return step.to !== "cut-off";
    case "restart":
      return step.victim === "leader";
    case "cut":
      return true;
    case "delay":
    case "probe":
      return false;
  }
}

/** Returns the drops that separate some nodes from the others, in both directions. */
function separate(
  cutOff: readonly string[],
  nodeIds: readonly string[],
): Record<string, string[]> {
  const listOtherSide = (node: string) =>
    nodeIds.filter((other) => cutOff.includes(other) !== cutOff.includes(node));
  return Object.fromEntries(nodeIds.map((node) => [node, listOtherSide(node)]));
}
