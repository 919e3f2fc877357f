/** Explains the types of Raft's messages. */
import type { VNode } from "preact";
import { recipe } from "../page/model.ts";
import { isReplicated } from "../runs.ts";

const MEANINGS: Readonly<Record<string, string>> = {
  appendEntries:
    "The leader sends new entries, or none, to show that it is there.",
  requestVote: "A node asks for a vote.",
  preVote: "A trial of that: would it get the vote?",
  raft_request: "A node passes a client’s request on to the leader.",
};

/** A folded glossary of message types. Only Raft runs show it. */
export function RaftMessages(): VNode | null {
  if (!isReplicated(recipe.value)) return null;
  return (
    <details>
      <summary>What the messages mean</summary>
      <dl class="facts">
        {Object.entries(MEANINGS).flatMap(([type, text]) => [
          <dt key={type}>{type}</dt>,
          <dd key={text}>{text}</dd>,
        ])}
      </dl>
    </details>
  );
}
