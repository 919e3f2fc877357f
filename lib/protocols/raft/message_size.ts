/** Keeps Raft's messages within the limits of the network and of the other nodes. */
import type { AnyNode } from "../../core/node/node.ts";
import { findExceededLimit } from "../../core/rpc/message.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { type Member, memberOf } from "./messages.ts";
import type { SessionCommand } from "./sessions.ts";

/** A character needs up to 3 bytes. The fourth leaves room for the message's other fields. */
const BYTES_PER_CHAR = 4;
/** A command of up to this many characters needs no exact check, unless the limit is unusually low. */
const SMALL_COMMAND_CHARS = 10_000;
/** The longest incarnation of a member, and id of a cluster: 48 random bits. */
const LONGEST_INCARNATION = "z".repeat(10);
const LARGEST = Number.MAX_SAFE_INTEGER;

const encoder = new TextEncoder();

/** Returns the largest message that replicates an entry with a command. `raft_request` needs less. */
function buildLargestMessage(node: AnyNode, command: unknown): string {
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
 * @param refusedBy The member that got the command from another node, which then knows that the error is definite.
 * @throws {RpcError} It is too large. The error is definite.
 */
export function checkSize(
  node: AnyNode,
  command: SessionCommand,
  refusedBy?: Member,
): void {
  const problem = findSizeProblem(node, command);
  if (problem === undefined) return;
  throw new RpcError(
    ErrorCode.malformedRequest,
    `the command is too large for a message between nodes: ${problem}`,
    refusedBy === undefined ? {} : { details: { refusedBy } },
  );
}

function findSizeProblem(
  node: AnyNode,
  command: SessionCommand,
): string | undefined {
  const { maxMessageBytes } = node;
  const isSmall = JSON.stringify(command).length <= SMALL_COMMAND_CHARS;
  const smallCommandsFit =
    maxMessageBytes >= BYTES_PER_CHAR * SMALL_COMMAND_CHARS;
  if (isSmall && smallCommandsFit) return undefined;
  const line = buildLargestMessage(node, command);
  const excess = findExceededLimit(line);
  if (excess !== undefined) return excess;
  const bytes = encoder.encode(line).length;
  if (bytes <= maxMessageBytes) return undefined;
  return `it needs ${bytes} bytes, and the limit is ${maxMessageBytes}`;
}

/**
 * Returns how many characters of entries or of a snapshot a message can carry.
 *
 * @param maxMessageSize The maximum that the program has set.
 */
export function charsPerMessage(
  { maxMessageBytes }: AnyNode,
  maxMessageSize: number,
): number {
  const fitting = Math.floor(maxMessageBytes / BYTES_PER_CHAR);
  return Math.min(maxMessageSize, Math.max(1, fitting));
}
