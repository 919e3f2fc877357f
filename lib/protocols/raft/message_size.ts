/** Keeps Raft's messages within the limits of the network and of the other nodes. */
import type { AnyNode } from "../../core/node/node.ts";
import { findExceededLimit } from "../../core/rpc/message.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { stringifyJson } from "../../util/json.ts";
import { type Member, memberOf } from "./messages.ts";
import type { SessionCommand } from "./sessions.ts";

/**
 * A UTF-16 code unit takes up to 3 bytes in UTF-8. The fourth byte leaves room for
 * the message's other fields.
 */
const BYTES_PER_CHAR = 4;
/**
 * A command of up to this many characters is accepted without further checks,
 * unless the node's `maxMessageBytes` is too low to guarantee that it fits.
 */
const SMALL_COMMAND_CHARS = 10_000;
/** A placeholder for the longest incarnation name or cluster id: 48 bits in base 36. */
const LONGEST_RANDOM_NAME = "z".repeat(10);
const LARGEST_NUMBER = Number.MAX_SAFE_INTEGER;

const encoder = new TextEncoder();

/**
 * Builds the worst-case `appendEntries` message for a command. The `raft_request`
 * that forwards the command is always smaller.
 */
function buildLargestMessage(node: AnyNode, command: SessionCommand): string {
  const longestNodeId = node.nodeIds.reduce((a, b) =>
    a.length < b.length ? b : a
  );
  const member = memberOf(longestNodeId, LONGEST_RANDOM_NAME);
  return stringifyJson({
    src: longestNodeId,
    dest: longestNodeId,
    body: {
      type: "appendEntries",
      from: member,
      to: member,
      term: LARGEST_NUMBER,
      prevLogIndex: LARGEST_NUMBER,
      prevLogTerm: LARGEST_NUMBER,
      entries: [{ term: LARGEST_NUMBER, command }],
      leaderCommit: LARGEST_NUMBER,
      round: LARGEST_NUMBER,
      cluster: node.isToldOfRestarts ? undefined : LONGEST_RANDOM_NAME,
    },
  });
}

/**
 * Checks that a command fits into a message between nodes. A leader could never
 * replicate an oversized command, and would lose its leadership.
 *
 * @param refusedBy This member's id, for a forwarded command. The forwarding node
 * needs the id to treat the error as definite.
 * @throws {RpcError} The command is too large. The error is definite.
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
  const isSmall = stringifyJson(command).length <= SMALL_COMMAND_CHARS;
  const smallCommandsFit =
    maxMessageBytes >= BYTES_PER_CHAR * SMALL_COMMAND_CHARS;
  if (isSmall && smallCommandsFit) return undefined;
  const line = buildLargestMessage(node, command);
  const exceededLimit = findExceededLimit(line);
  if (exceededLimit !== undefined) return exceededLimit;
  const byteCount = encoder.encode(line).length;
  if (byteCount <= maxMessageBytes) return undefined;
  return `it needs ${byteCount} bytes, and the limit is ${maxMessageBytes}`;
}

/**
 * Returns how many characters of entries or of a snapshot a message can carry.
 * The network is assumed to fit at least one, so that a transfer always advances.
 *
 * @param maxChars The configured maximum.
 */
export function charsPerMessage(
  { maxMessageBytes }: AnyNode,
  maxChars: number,
): number {
  const networkLimit = Math.floor(maxMessageBytes / BYTES_PER_CHAR);
  return Math.min(maxChars, Math.max(1, networkLimit));
}
