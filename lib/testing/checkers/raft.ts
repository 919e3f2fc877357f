/** Checks the nodes of a Raft cluster after each step. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Member } from "../../protocols/raft/messages.ts";
import type { Raft } from "../../protocols/raft/raft.ts";
import { raftOf } from "../../protocols/raft/inspection.ts";
import type { Check } from "./check.ts";
import { PROPERTIES, RaftChecker } from "./raft_checker.ts";
import { Convergence } from "./replicas/convergence.ts";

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
 * the current term. If the nodes keep sending commands until the end, as periodic
 * work does, each need only have committed an entry of the current term. A violation
 * of these rules is reported as `log-matching`.
 */
export function raftChecks(): Check[] {
  const checker = new RaftChecker();
  const convergence = new Convergence();
  return PROPERTIES.map((name, i): Check => {
    const check: Check["check"] = (nodes, _nowMs, steppedNodeId) => {
      // The simulator runs the checks in order. The first check evaluates all
      // properties in one pass, and the others only look up their results.
      if (i === 0) {
        checkStep(checker, nodes, steppedNodeId);
        convergence.observe(nodes.get(steppedNodeId));
      }
      return checker.problems.get(name);
    };
    return name === "log-matching"
      ? { name, check, atEnd: (nodes) => convergence.check(nodes) }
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
