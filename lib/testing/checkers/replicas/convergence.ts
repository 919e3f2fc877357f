/** Checks that the members of a Raft cluster agree at the end of a simulation. */
import type { AnyNode } from "../../../core/node/node.ts";
import { lastTickOf, raftOf } from "../../../protocols/raft/inspection.ts";
import type { Entry } from "../../../protocols/raft/messages.ts";
import type { Raft } from "../../../protocols/raft/raft.ts";

/**
 * The time that a command may take until all nodes know that it is committed. It is
 * half of the default quiet period at the end of a simulation.
 */
const COMMIT_TIME_MS = 5000;

/** A node's state at the end of a simulation. */
interface FinalState {
  id: string;
  isMember: boolean;
  /** Whether the node's log is fully committed and ends in the current term. */
  isSettled: boolean;
  /** The values on which all nodes must agree, as JSON. */
  summary: string;
}

/** A command that has ended a node's log, and the time on the node's clock when it came. */
interface Arrival {
  entry: Entry;
  atMs: number;
}

/**
 * An idle cluster must end with the same, fully committed log on all nodes. In a
 * busy cluster, the latest commands are still on their way.
 */
export class Convergence {
  readonly #lastCommands: WeakMap<AnyNode, Arrival> = new WeakMap();

  /** Notes whether a node has got a command. Call this after each of its steps. */
  observe(node: AnyNode | undefined): void {
    if (node === undefined) return;
    const log = raftOf(node)?.log;
    const entry = log?.entryAt(log.lastIndex);
    if (entry?.command === undefined) return;
    if (entry === this.#lastCommands.get(node)?.entry) return;
    this.#lastCommands.set(node, { entry, atMs: node.now() });
  }

  /** Checks that all Raft nodes are members and have the same, settled state. */
  check(nodes: ReadonlyMap<string, AnyNode>): string | undefined {
    const isBusy = [...nodes.values()].some((node) =>
      this.#hasRecentCommand(node)
    );
    const rafts = new Map<string, Raft>();
    for (const [id, node] of nodes) {
      const raft = raftOf(node);
      if (raft) rafts.set(id, raft);
    }
    if (isBusy && followOneLeader([...rafts.values()])) return undefined;
    return findProblem(
      [...rafts].map(([id, raft]) => readFinalState(id, raft)),
    );
  }

  /** Raft's ticks stop before the simulation ends, so the time after them doesn't count. */
  #hasRecentCommand(node: AnyNode): boolean {
    const arrival = this.#lastCommands.get(node);
    if (arrival === undefined) return false;
    return (lastTickOf(node) ?? 0) - arrival.atMs < COMMIT_TIME_MS;
  }
}

/** Whether all nodes are members, and have committed an entry of the same, current term. */
function followOneLeader(rafts: readonly Raft[]): boolean {
  const term = Math.max(...rafts.map(({ currentTerm }) => currentTerm));
  return rafts.every(({ id, log, commitIndex }) =>
    log.members.includes(id) && log.termAt(commitIndex) === term
  );
}

function readFinalState(id: string, raft: Raft): FinalState {
  const { currentTerm, leader, commitIndex, log } = raft;
  const { lastIndex, lastTerm } = log;
  const shared = { currentTerm, leader, commitIndex, lastIndex, lastTerm };
  return {
    id,
    isMember: log.members.includes(raft.id),
    isSettled: commitIndex === lastIndex && lastTerm === currentTerm,
    summary: JSON.stringify(shared),
  };
}

function findProblem(states: readonly FinalState[]): string | undefined {
  const [first] = states;
  if (first === undefined) return undefined;
  const diverged = states.find(({ summary }) => summary !== first.summary);
  if (diverged) {
    return `at the end, ${first.id} and ${diverged.id} have different states: ${first.summary} and ${diverged.summary}`;
  }
  if (!first.isSettled) {
    return `at the end, some entries are not committed, or none of the current term (§8): ${first.summary}`;
  }
  const nonMember = states.find(({ isMember }) => !isMember);
  if (nonMember) {
    return `at the end, ${nonMember.id} is not a member of the cluster`;
  }
  return undefined;
}
