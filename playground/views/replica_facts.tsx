/** The state of one of Gyre's Raft replicas, as rows of a list of facts. */
import type { VNode } from "preact";
import type { NodeView } from "../frame.ts";

/** The rows for a replica's vote and log. Other nodes have none. */
export function ReplicaFacts(
  { node: { id, term, replica } }: { node: NodeView },
): VNode | null {
  if (replica === undefined) return null;
  const { votedFor = "nobody", lastIndex, commitIndex } = replica;
  return (
    <>
      <dt>Vote in term {term}</dt>
      <dd>for {votedFor === id ? "itself" : votedFor}</dd>
      <dt>Log</dt>
      <dd>up to entry {lastIndex}, committed up to {commitIndex}</dd>
    </>
  );
}

/**
 * The rows that show how far a leader has replicated its log to each follower.
 */
export function Followers({ node: { replica } }: { node: NodeView }): VNode {
  return (
    <>
      {replica?.followers?.flatMap(({ node, nextIndex, matchIndex }) => [
        <dt key={`of ${node}`}>Log of {node}</dt>,
        <dd key={node} title="matchIndex and nextIndex">
          matches up to {matchIndex}; {nextIndex} is sent next
        </dd>,
      ])}
    </>
  );
}
