/**
 * Plays the plan of an election run: follows the leader from node to node, sends
 * it requests, and cuts it off. The runner and the simulator both use it.
 */
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type {
  FaultWindow,
  MessageFault,
  PartitionFault,
} from "../trace/fault.ts";
import { Answers } from "./answers.ts";
import { LateMessages } from "./late_messages.ts";
import {
  type Leadership,
  LeaderWatch,
  type Move,
  type PeerMessage,
} from "./leader_watch.ts";
import type { CutStep, ElectionPlan, RequestStep, Step } from "./plan.ts";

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
};
/** A run ends after this many waits in a row that no new leader has ended. */
const MAX_VAIN_WAITS = 3;
/** The time that a node gets for its last reply even if it is cut off, in ms. */
const LAST_REPLY_MS = 50;
/** The time in which released messages arrive before a partition begins, in ms. */
const ARRIVAL_MS = 1;

/** A fault that a step has caused. */
export type ChosenFault =
  | PartitionFault
  | MessageFault & { kind: "reordering" };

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
  /** Sends a request from an idle client. Calls `onEnded` when the client stops waiting. */
  request(step: RequestStep, node: string, onEnded: () => void): void;
}

/** A wait that ends when its condition holds, or else after its time. */
interface Wait {
  maxMs: number;
  until?: () => boolean;
}

/** Takes the steps of one plan, each as soon as the cluster is ready for it. */
export class Chase {
  readonly #plan: ElectionPlan;
  readonly #cluster: ChasedCluster;
  readonly #watch: LeaderWatch;
  readonly #answers = new Answers();
  readonly #messages: LateMessages;
  #electionMs: number;
  /** The isolated nodes. The first is the one at which the cut was aimed. */
  #cutOff: readonly string[] = [];
  /** The nodes that have taken over, and were not cut off since. The latest is last. */
  #leaders: string[] = [];
  /** The time after which steps go on without a leader, in µs. */
  #leaderDueUs = 0;
  /** The number of waits in a row that no new leader has ended. */
  #vainWaits = 0;
  /** The requests since the last cut that a connected node has yet to answer. */
  readonly #open = new Set<RequestStep>();
  /** Ends the present wait if its condition holds. */
  #checkWait: () => void = () => {};

  constructor(plan: ElectionPlan, cluster: ChasedCluster) {
    this.#plan = plan;
    this.#cluster = cluster;
    this.#electionMs = plan.electionMs;
    this.#watch = new LeaderWatch(cluster.nodeIds.length);
    this.#messages = new LateMessages(cluster.time, {
      isCutOff: (node) => this.#cutOff.includes(node),
      hasLeader: () => this.#leader !== undefined,
    });
  }

  /** The leaders so far. */
  get leadership(): Leadership {
    return this.#watch.leadership;
  }

  get #leader(): string | undefined {
    // A leader that returns before it was replaced is still the leader.
    const latest = this.leadership.takeovers.slice(-1).map(({ node }) => node);
    return [...this.#leaders, ...latest]
      .findLast((node) => !this.#cutOff.includes(node));
  }

  /** Whether the nodes had a leader, but no longer elect one, so that nothing new happens. */
  get #isStuck(): boolean {
    return this.leadership.heartbeatType !== undefined &&
      this.#vainWaits >= MAX_VAIN_WAITS;
  }

  /** Starts the plan. Calls `onEnd` after its last step, and the wait for its replies. */
  start(onEnd: () => void): void {
    this.#resume(this.#play(), onEnd);
  }

  /** Calls `deliver` when a message is to arrive. Only those between two nodes wait. */
  route(message: PeerMessage, deliver: () => void): void {
    const { time, nodeIds } = this.#cluster;
    const { src, dest } = message;
    const isToPeer = src !== dest && nodeIds.includes(src) &&
      nodeIds.includes(dest);
    if (!isToPeer) return deliver();
    const labelled = this.#answers.label(message);
    if (this.#cutOff.includes(src)) this.#watch.seeCutOff(labelled);
    else this.#followMove(src, this.#watch.see(labelled, time.nowUs()));
    const arrive = () => {
      const isLost = this.#cutOff.includes(src) !== this.#cutOff.includes(dest);
      if (!isLost) this.#answers.noteArrival(labelled);
      deliver();
    };
    this.#messages.send({ ...labelled, deliver: arrive });
    this.#checkWait();
  }

  #followMove(node: string, move: Move | undefined): void {
    if (move === "takeover") this.#leaders.push(node);
    if (move) this.#messages.onMove(node, move);
  }

  /**
   * Runs steps up to the next wait. The simulator's clock doesn't wait for
   * promises, so the steps are a generator.
   */
  #resume(steps: Iterator<Wait, void>, onEnd: () => void): void {
    let next = steps.next();
    while (next.done !== true && next.value.until?.()) next = steps.next();
    if (next.done === true) return onEnd();
    const { time } = this.#cluster;
    const { maxMs, until } = next.value;
    const resume = () => {
      this.#checkWait = () => {};
      this.#resume(steps, onEnd);
    };
    const dueUs = time.nowUs() + Math.round(maxMs * 1000);
    const cancel = time.schedule(dueUs, resume);
    this.#checkWait = () => {
      if (!until?.()) return;
      this.#checkWait = () => {};
      cancel();
      // A node or a client is still handling the event that has ended the wait.
      time.schedule(time.nowUs(), resume);
    };
  }

  *#play(): Generator<Wait, void> {
    yield* this.#awaitFirstLeader();
    for (const step of this.#plan.steps) {
      if (needsLeader(step)) yield* this.#awaitLeader();
      if (this.#isStuck) break;
      if (step.awaitsReplies) yield this.#awaitReplies();
      if (step.pauseMs > 0) yield { maxMs: step.pauseMs };
      if (step.kind === "cut") yield* this.#cut(step);
      else if (step.kind === "delay") this.#delay(step.share);
      else this.#request(step);
    }
    yield this.#awaitReplies();
    yield { maxMs: LAST_REPLY_MS };
    this.#delay(0);
    this.#cluster.end("partition");
  }

  /**
   * Waits for the first leader's first few heartbeats, and raises `#electionMs` to
   * that time. The first election may begin at once, but later ones begin only
   * after some missed heartbeats.
   */
  *#awaitFirstLeader(): Generator<Wait, void> {
    const startUs = this.#cluster.time.nowUs();
    yield {
      maxMs: PATIENCE.firstLeader * this.#electionMs,
      until: () => this.#leader !== undefined,
    };
    this.#watch.stopLearning();
    if (this.#leader === undefined) return;
    const waitedMs = (this.#cluster.time.nowUs() - startUs) / 1000;
    this.#electionMs = Math.max(this.#electionMs, waitedMs);
  }

  *#awaitLeader(): Generator<Wait, void> {
    const maxMs = (this.#leaderDueUs - this.#cluster.time.nowUs()) / 1000;
    if (maxMs <= 0 || this.#leader !== undefined) return;
    yield { maxMs, until: () => this.#leader !== undefined };
    this.#vainWaits = this.#leader === undefined ? this.#vainWaits + 1 : 0;
    this.#leaderDueUs = 0;
  }

  #awaitReplies(): Wait {
    const hasDelays = this.#messages.share > 0;
    const patience = hasDelays ? PATIENCE.repliesWithDelays : PATIENCE.replies;
    return {
      maxMs: patience * this.#electionMs,
      until: () => this.#open.size === 0,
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

  *#cut(step: CutStep): Generator<Wait, void> {
    const { time, nodeIds } = this.#cluster;
    const cutOff = this.#chooseMinority(step);
    this.#messages.beforeCut(step.seed, step);
    yield { maxMs: ARRIVAL_MS };
    this.#cutOff = cutOff;
    this.#leaders = this.#leaders.filter((node) => !cutOff.includes(node));
    this.#open.clear();
    const patience = this.leadership.heartbeatType === undefined
      ? PATIENCE.unknownLeader
      : PATIENCE.nextLeader;
    this.#leaderDueUs = time.nowUs() + patience * this.#electionMs * 1000;
    this.#cluster.end("partition");
    if (cutOff.length === 0) return;
    const drops = separate(cutOff, nodeIds);
    this.#cluster.begin({
      kind: "partition",
      shape: "links",
      drops,
      ...this.#fromNow(),
    });
  }

  #fromNow(): FaultWindow {
    return { at: this.#cluster.time.nowUs() / 1000, until: Infinity };
  }

  #chooseMinority({ isolates, seed }: CutStep): string[] {
    const { nodeIds } = this.#cluster;
    const random = new Random(seed, "nodes");
    const leader = this.#leaderOrGuess(random);
    const followers = random.shuffle(nodeIds.filter((id) => id !== leader));
    const largestMinority = Math.floor((nodeIds.length - 1) / 2);
    const preferred = {
      "leader": [leader],
      "leader-and-followers": [leader, ...followers],
      "followers": followers,
      "nobody": [],
    };
    return preferred[isolates].slice(0, largestMinority);
  }

  #request(step: RequestStep): void {
    const node = this.#chooseReceiver(step);
    if (!this.#cutOff.includes(node)) this.#open.add(step);
    this.#cluster.request(step, node, () => {
      this.#open.delete(step);
      this.#checkWait();
    });
  }

  #chooseReceiver({ to, seed }: RequestStep): string {
    const random = new Random(seed, "nodes");
    if (to === "any") return random.pick(this.#cluster.nodeIds);
    const isolated = to === "cut-off" ? this.#cutOff[0] : undefined;
    return isolated ?? this.#leaderOrGuess(random);
  }

  /** Returns the leader, or else any node that isn't cut off. */
  #leaderOrGuess(random: Random): string {
    const { nodeIds } = this.#cluster;
    const connected = nodeIds.filter((node) => !this.#cutOff.includes(node));
    const guess = random.pick(connected); // drawn always, to keep later draws the same
    return this.#leader ?? guess;
  }
}

function needsLeader(step: Step): boolean {
  if (step.kind === "delay") return false;
  return step.kind === "cut" || step.to !== "cut-off";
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
