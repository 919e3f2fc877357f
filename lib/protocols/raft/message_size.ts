/** Keeps Raft's messages within the limits of the network and of the other nodes. */
import type { AnyNode } from "../../core/node/node.ts";
import { excessOf } from "../../core/rpc/message.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { type Member, memberOf } from "./messages.ts";
import type { SessionCommand } from "./sessions.ts";

/** Commands of up to this many characters fit into a message. */
const SMALL = 10_000;
/** Limits from this many bytes on have room for a small command and all other fields. */
const NORMAL_LIMIT = 4 * SMALL;
/** The longest incarnation of a member, and id of a cluster: 48 random bits. */
const LONGEST_INCARNATION = "z".repeat(10);
const LARGEST = Number.MAX_SAFE_INTEGER;

const encoder = new TextEncoder();

/** Returns the largest message that replicates an entry with a command. `raft_request` needs less. */
function replicate(node: AnyNode, command: unknown): string {
  const longest = node.nodeIds.reduce((a, b) => a.length < b.length ? b : a);
  const member = memberOf(longest, LONGEST_INCARNATION);
  return JSON.stringify({
    src: longest,
    dest: longest,
    body: {
      type: "appendEntries",
      from: member,
      to: member,
      term: LARGEST,
      prevLogIndex: LARGEST,
      prevLogTerm: LARGEST,
      entries: [{ term: LARGEST, command }],
      leaderCommit: LARGEST,
      round: LARGEST,
      cluster: node.startsIndependently ? LONGEST_INCARNATION : undefined,
    },
  });
}

/**
 * Checks that a command can be sent to the other nodes. A leader that accepted a
 * larger one could never replicate it, and would be replaced.
 *
 * @param node The node.
 * @param command The command.
 * @param refusedBy The member that got the command from another node, which then knows that the error is definite.
 * @throws {RpcError} It is too large. The error is definite.
 */
export function checkSize(
  node: AnyNode,
  command: SessionCommand,
  refusedBy?: Member,
): void {
  const { maxMessageBytes } = node;
  if (
    maxMessageBytes >= NORMAL_LIMIT && JSON.stringify(command).length <= SMALL
  ) return;
  const refuse = (problem: string) => {
    throw new RpcError(
      ErrorCode.malformedRequest,
      `the command is too large for a message between nodes: ${problem}`,
      refusedBy === undefined ? {} : { details: { refusedBy } },
    );
  };
  const line = replicate(node, command);
  const excess = excessOf(line);
  if (excess !== undefined) refuse(excess);
  const bytes = encoder.encode(line).length;
  if (bytes > maxMessageBytes) {
    refuse(`it needs ${bytes} bytes, and the limit is ${maxMessageBytes}`);
  }
}

/**
 * Returns how many characters of entries or of a snapshot a message can carry.
 *
 * @param node The node.
 * @param maxMessageSize The maximum that the program has set.
 */
export function charsPerMessage(
  { maxMessageBytes }: AnyNode,
  maxMessageSize: number,
): number {
  // A character has at most 3 bytes. The fourth is for the other fields.
  return Math.min(maxMessageSize, Math.max(1, Math.floor(maxMessageBytes / 4)));
}
