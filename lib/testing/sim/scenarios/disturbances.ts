/**
 * Disturbs Raft replicas with extra elections and late messages, so that a
 * short simulation reaches states that are otherwise rare.
 */
import type { AnyNode } from "../../../core/node/node.ts";
import type { Journal } from "../../../protocols/raft/journal.ts";
import { MESSAGE_TYPES } from "../../../protocols/raft/messages.ts";
import type { Raft } from "../../../protocols/raft/raft.ts";
import { clusterOf, raftOf } from "../../../protocols/raft/inspection.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { SimulatedProcess } from "../../unit/simulated_process.ts";
import { addMiddleware } from "../cluster/middleware.ts";
import type { SetUp } from "./scenario.ts";

/**
 * Random disturbances end this long after a node's start, so that the cluster
 * can make progress.
 */
const DISTURBED_MS = 6000;
/** The probability that a node causes an election in one interval. */
const ELECTION_PROBABILITY = 0.1;
/** The longest delay of a late message, as a multiple of the network's latency. */
const MAX_DELAY_FACTOR = 10;
/** The probability that an `appendEntries` is delayed rather than duplicated. */
const HOLD_BACK_PROBABILITY = 0.4;

const RAFT_TYPES: ReadonlySet<string> = new Set(MESSAGE_TYPES);

/**
 * The first node that ran with each journal. A restart creates a new node, but
 * keeps the journal object.
 */
const firstNodes = new WeakMap<Journal, AnyNode>();

/** The period in which a node is disturbed: the first seconds of its first process. */
class DisturbedPeriod {
  readonly #node: AnyNode;
  readonly #endsAtMs: number;
  readonly #isFirstProcess: boolean;

  constructor(node: AnyNode, isFirstProcess: boolean) {
    this.#node = node;
    this.#endsAtMs = node.now() + DISTURBED_MS;
    this.#isFirstProcess = isFirstProcess;
  }

  get hasRestarted(): boolean {
    // In a run that wipes disks, nodes start independently, and `init` tells
    // each of them that it is new.
    if (this.#node.startsIndependently) return !this.#isFirstProcess;
    return this.#node.isRestarted;
  }

  get isOver(): boolean {
    return this.hasRestarted || this.#node.now() > this.#endsAtMs;
  }
}

function startDisturbedPeriod(
  node: AnyNode,
  { journal }: SimulatedProcess,
): DisturbedPeriod {
  const firstNode = getOrInsert(firstNodes, journal, () => node);
  return new DisturbedPeriod(node, node === firstNode);
}

/** Options of {@linkcode withElections}. */
export interface ElectionOptions {
  /** The interval at which each node may cause an election, in ms. */
  intervalMs: number;
  /** The time of the last transfer of leadership, in ms after the node's start. */
  lastTransferAtMs: number;
}

/**
 * Starts elections and transfers leadership at random during each node's
 * {@linkcode DisturbedPeriod}. At `lastTransferAtMs`, a leader that has never
 * restarted transfers its leadership once more, which shows whether a new
 * leader has every committed entry.
 */
export function withElections(
  setUp: SetUp,
  { intervalMs, lastTransferAtMs }: ElectionOptions,
): SetUp {
  return (node, process) => {
    setUp(node, process);
    const { random } = process;
    const period = startDisturbedPeriod(node, process);
    const stop = node.every(intervalMs, () => {
      if (period.isOver) return stop();
      const raft = raftOf(node);
      if (raft === undefined) return;
      if (!random.chance(ELECTION_PROBABILITY)) return;
      if (raft.role === "leader") {
        raft.transferLeadership(random.pick(raft.log.members));
      } else {
        forceElection(node, raft);
      }
    });
    node.after(lastTransferAtMs, () => {
      const raft = raftOf(node);
      if (raft === undefined) return;
      // A restart resets this timer, so it would fire later than intended.
      if (period.hasRestarted) return;
      const successor = raft.log.members.find((member) => member !== raft.id);
      // Every node tries this, but it has an effect only on a leader.
      if (successor !== undefined) raft.transferLeadership(successor);
    });
  };
}

/**
 * Starts an election by injecting `timeoutNow`, Raft's leadership transfer
 * message. In such an election, peers vote even if they still hear from a
 * leader.
 */
function forceElection(node: AnyNode, { id, currentTerm: term }: Raft): void {
  const cluster = clusterOf(node);
  const body = { type: "timeoutNow", from: id, to: id, term, cluster };
  node.receive(JSON.stringify({ src: node.nodeId, dest: node.nodeId, body }));
}

/**
 * Delivers a duplicate of each Raft message after a random delay, and drops the
 * original of some `appendEntries`. As a result, logs diverge and stale
 * messages arrive. This lasts for the receiver's {@linkcode DisturbedPeriod}.
 */
export function withLateMessages(setUp: SetUp, latencyMs: number): SetUp {
  return (node, process) => {
    const { random } = process;
    const period = startDisturbedPeriod(node, process);
    addMiddleware(node, (type, handler) => (request, limits) => {
      if (RAFT_TYPES.has(type) && !period.isOver) {
        // `int` starts at 0, so adding 1 makes every copy late.
        const delayMs = 1 + random.int(MAX_DELAY_FACTOR * latencyMs);
        node.after(delayMs, () => void handler(request, limits));
        const isHeldBack = type === "appendEntries" &&
          random.chance(HOLD_BACK_PROBABILITY);
        if (isHeldBack) return; // only the delayed call above handles it
      }
      return handler(request, limits);
    });
    setUp(node, process);
  };
}
