/** Finds the nodes that a step names by their role, such as the leader or a voter. */
import { Random } from "../../util/random.ts";
import {
  type Leadership,
  LeaderWatch,
  type Move,
  type PeerMessage,
} from "./leader_watch.ts";
import type { ClientStep, CutStep, RestartStep } from "./plan.ts";

/** Follows the roles of a cluster's nodes through their messages and faults. */
export class Roles {
  /** The follower that has sent the leader its latest message. */
  lastFollower: string | undefined;
  readonly #nodeIds: readonly string[];
  readonly #watch: LeaderWatch;
  #cutOff: readonly string[] = [];
  /** The node at which the latest partition was aimed. */
  #target: string | undefined;
  #lastReceiver: string | undefined;
  /** The nodes that have taken over, and were not cut off since. The latest is last. */
  #leaders: string[] = [];
  /** The nodes that have campaigned since the last leader was removed. */
  readonly #candidates = new Set<string>();
  /** The nodes that have answered those candidates, and have not restarted since. */
  readonly #voters = new Set<string>();

  constructor(nodeIds: readonly string[]) {
    this.#nodeIds = nodeIds;
    this.#watch = new LeaderWatch(nodeIds.length);
  }

  /** The leaders so far. */
  get leadership(): Leadership {
    return this.#watch.leadership;
  }

  /** The leader among the nodes that aren't cut off. */
  get leader(): string | undefined {
    // A leader that returns before it was replaced is still the leader.
    return [...this.#leaders, this.#watch.latestLeader]
      .findLast((node) => node !== undefined && !this.isCutOff(node));
  }

  /** The nodes that the present partition isolates. */
  get cutOff(): readonly string[] {
    return this.#cutOff;
  }

  get hasVoter(): boolean {
    return this.#voters.size > 0;
  }

  isCutOff(node: string): boolean {
    return this.#cutOff.includes(node);
  }

  /** See {@linkcode LeaderWatch.stopLearning}. */
  stopLearning(): void {
    this.#watch.stopLearning();
  }

  /** Notes a message that is being sent, and returns the move that it makes, if any. */
  see(message: PeerMessage, nowUs: number): Move | undefined {
    const { src, dest } = message;
    if (this.isCutOff(src)) {
      this.#watch.seeCutOff(message);
      return undefined;
    }
    const move = this.#watch.see(message, nowUs);
    if (move === "takeover") this.#leaders.push(src);
    if (move === "campaign") this.#candidates.add(src);
    if (this.#candidates.has(src)) this.#voters.delete(src);
    else if (this.#candidates.has(dest)) this.#voters.add(src);
    if (dest === this.leader) this.lastFollower = src;
    return move;
  }

  /** Notes a partition. The first of the nodes is the one at which it is aimed. */
  noteCut(cutOff: readonly string[]): void {
    this.#cutOff = cutOff;
    this.#target = cutOff[0] ?? this.#target;
    this.#leaders = this.#leaders.filter((node) => !cutOff.includes(node));
    this.#forgetElection();
  }

  noteRestart(node: string): void {
    if (node === this.leader) this.#forgetElection();
    this.#voters.delete(node);
    this.#leaders = this.#leaders.filter((leader) => leader !== node);
    this.#watch.seeRestart(node);
  }

  #forgetElection(): void {
    this.#candidates.clear();
    this.#voters.clear();
  }

  /** Returns the nodes that a cut isolates. The first is the one at which it is aimed. */
  chooseMinority({ isolates, seed }: CutStep): string[] {
    const nodeIds = this.#nodeIds;
    const random = new Random(seed, "nodes");
    const leader = this.leaderOrGuess(random);
    const followers = random.shuffle(nodeIds.filter((id) => id !== leader));
    const largestMinority = Math.floor((nodeIds.length - 1) / 2);
    const preferred = {
      "leader": [leader],
      "leader-and-followers": [leader, ...followers],
      "followers": followers,
      "receiver": [this.#lastReceiver ?? leader],
      "nobody": [],
    };
    return preferred[isolates].slice(0, largestMinority);
  }

  /**
   * Returns minorities as large as `spared`, and without its nodes. Each further node
   * is missing from one of them. The first one spares the leader.
   */
  listOtherMinorities(spared: readonly string[]): string[][] {
    const others = this.#nodeIds.filter((node) => !spared.includes(node));
    const sparesLeader = (minority: string[]) =>
      Number(!minority.some((node) => node === this.leader));
    // The cluster has more other nodes than spared ones, so one of these can always stay.
    const candidates = others.slice(0, spared.length + 1);
    return candidates.map((kept) => candidates.filter((node) => node !== kept))
      .sort((a, b) => sparesLeader(b) - sparesLeader(a));
  }

  /** Returns the node that gets a request, and remembers it. */
  chooseReceiver({ to, seed }: ClientStep): string {
    const random = new Random(seed, "nodes");
    const leader = this.leaderOrGuess(random);
    const followers = this.listConnected().filter((id) => id !== leader);
    const preferred = {
      "leader": leader,
      "follower": random.shuffle(followers)[0],
      "cut-off": this.#target,
      "any": random.pick(this.#nodeIds),
    };
    return this.#lastReceiver = preferred[to] ?? leader;
  }

  /** Returns the node that a step restarts, if any node has that role. */
  chooseVictim({ victim, seed }: RestartStep): string | undefined {
    if (victim === "follower") return this.lastFollower;
    if (victim === "leader") {
      return this.leaderOrGuess(new Random(seed, "nodes"));
    }
    const [firstVoter] = this.#voters;
    return firstVoter;
  }

  /** Returns the leader, or else any node that isn't cut off. */
  leaderOrGuess(random: Random): string {
    const guess = random.pick(this.listConnected()); // drawn always, to keep later draws the same
    return this.leader ?? guess;
  }

  listConnected(): string[] {
    return this.#nodeIds.filter((node) => !this.isCutOff(node));
  }
}
