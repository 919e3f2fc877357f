/** Checks the nodes of a Raft cluster after each step. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Member } from "../../protocols/raft/messages.ts";
import type { Raft } from "../../protocols/raft/raft.ts";
import { raftOf } from "../../protocols/raft/inspection.ts";
import type { Check } from "./check.ts";
import { PROPERTIES, RaftChecker } from "./raft_checker.ts";

/** A node's state at the end of a simulation. */
interface FinalState {
  id: string;
  isMember: boolean;
  /** Whether the node's log is fully committed and ends in the current term. */
  isSettled: boolean;
  /** The values on which all nodes must agree, as JSON. */
  summary: string;
}

/**
 * Creates the checks for nodes with a `Replica`. The checks are stateful and can't
 * be shared between simulations, so pass this function itself as the `checks` option.
 *
 * After each step they check the properties in figure 3 of the Raft paper, and:
 *
 * - `election-restriction`: members vote only for candidates whose log is at least
 *   as up to date as their own.
 * - `match-index`: members have the entries that their leader counts as replicated.
 * - `read-linearizability`: a read includes all entries that were committed before
 *   the request.
 *
 * At the end, every node with a `Replica` must be a member. They must agree on the
 * term, the leader and the end of the log, which must be fully committed and end in
 * the current term. A violation of these rules is reported as `log-matching`.
 */
export function raftChecks(): Check[] {
  const checker = new RaftChecker();
  return PROPERTIES.map((name, i) => {
    const check: Check["check"] = (nodes, _nowMs, steppedNodeId) => {
      // The simulator runs the checks in order. The first check evaluates all
      // properties in one pass, and the others only look up their results.
      if (i === 0) checkStep(checker, nodes, steppedNodeId);
      return checker.problems.get(name);
    };
    return name === "log-matching"
      ? { name, check, atEnd: checkConverged }
      : { name, check };
  });
}

/** Evaluates all properties, and leaves the results in `checker.problems`. */
function checkStep(
  checker: RaftChecker,
  nodes: ReadonlyMap<string, AnyNode>,
  steppedNodeId: string,
): void {
  const members = new Map<Member, Raft>();
  let steppedMember: Raft | undefined;
  for (const [id, node] of nodes) {
    const raft = raftOf(node);
    if (raft === undefined) continue;
    members.set(raft.id, raft);
    if (id === steppedNodeId) steppedMember = raft;
  }
  checker.check(members, steppedMember);
}

/** Checks that all Raft nodes are members and have the same, settled state. */
function checkConverged(
  nodes: ReadonlyMap<string, AnyNode>,
): string | undefined {
  const states: FinalState[] = [];
  for (const [id, node] of nodes) {
    const raft = raftOf(node);
    if (raft) states.push(readFinalState(id, raft));
  }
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
