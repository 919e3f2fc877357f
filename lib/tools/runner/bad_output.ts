/**
 * Judges the lines of a node that Maelstrom rejects or misreads, and describes
 * them. `parse_line.ts` finds the problems that a line has on its own.
 */
import type { Message } from "../../core/rpc/message.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import { TOO_DEEP_DESCRIPTION } from "../../testing/util/json_depth.ts";
import { WholeFloat } from "../../util/whole_float.ts";
import { MAX_LINE } from "../process/output.ts";

/** The reason why a line is rejected. */
export interface BadLine {
  /** The line's problem, as a phrase that follows "printed". */
  problem: string;
  /** The consequence, as a sentence that compares Gyre with Maelstrom. */
  effect?: string;
  /** Set if the line is a message to a client that is gone. */
  lateMessage?: LateMessage;
}

/** The facts about a message to a client that is gone. */
export interface LateMessage {
  /** The client's id. */
  goneClient: string;
  /** The key of a runtime's advice that may explain the message. */
  pitfall?: "secondInit";
}

/** The senders and receivers that a network knows. */
export interface Addresses {
  /** Whether a node, a service or a connected client has this id. */
  exists(id: string): boolean;
  /** Returns the reason why a client is gone, if it is. */
  whyGone(id: string): string | undefined;
}

/** The consequence of a line that Gyre rejects, although Maelstrom may not. */
const OWN_LIMIT =
  "That is Gyre's limit, and it ignores the node's later output";
const SECOND_INIT_OK = 'a second "init_ok": it answered "init" twice';
/**
 * In Maelstrom, the second reply races with the end of the client that sent
 * `init`.
 */
const SECOND_INIT_OK_IN_MAELSTROM =
  `Maelstrom only sometimes notices, and then ignores the node's later output`;

/** Judges a line that has grown too long. */
export function judgeLongLine(): BadLine {
  return {
    problem:
      `a line of more than ${MAX_LINE} characters: end each message with a line break. Its later output is ignored`,
  };
}

/** Judges a line in which `parseLine` has found a problem. */
export function judgeSyntax(node: string, problem: string): BadLine {
  const isOwnLimit = problem === TOO_DEEP_DESCRIPTION;
  return {
    problem,
    effect: isOwnLimit ? OWN_LIMIT : describeUsualEffect(node),
  };
}

/** Judges the sender and the receiver of a node's message. Returns `undefined` if both exist. */
export function judgeAddresses(
  node: string,
  message: Message,
  addresses: Addresses,
): BadLine | undefined {
  const problem = findAddressProblem(node, message, addresses);
  if (problem === undefined) return undefined;
  const { dest, body } = message;
  const effect = describeUsualEffect(node);
  if (addresses.whyGone(dest) === undefined) return { problem, effect };
  if (body.type !== "init_ok") {
    return { problem, effect, lateMessage: { goneClient: dest } };
  }
  return {
    problem: SECOND_INIT_OK,
    effect: SECOND_INIT_OK_IN_MAELSTROM,
    lateMessage: { goneClient: dest, pitfall: "secondInit" },
  };
}

/** Returns the reason why Maelstrom would not deliver a message. */
function findAddressProblem(
  node: string,
  { src, dest }: Message,
  addresses: Addresses,
): string | undefined {
  if (!addresses.exists(src)) {
    return `a message whose 'src' is '${src}' instead of '${node}'`;
  }
  if (addresses.exists(dest)) return undefined;
  const reason = addresses.whyGone(dest);
  return reason === undefined
    ? `a message to '${dest}', which does not exist`
    : `a message to ${dest}, which is gone: ${reason}`;
}

function describeUsualEffect(node: string): string {
  return `Maelstrom ignores all later output of ${node}`;
}

/**
 * Describes a bad line, as a phrase that follows "printed". If only Gyre has
 * the workload, the text doesn't say what Maelstrom would do.
 */
export function describeBadLine(
  { problem, effect }: BadLine,
  { isGyreOnlyWorkload }: { isGyreOnlyWorkload?: boolean },
): string {
  if (isGyreOnlyWorkload || effect === undefined) return problem;
  return `${problem}. ${effect}`;
}

/**
 * Describes a part of a message that Maelstrom reads in another way than its
 * sender means it.
 *
 * @param rest The text after the message in its line.
 */
export function describeMisreading(
  { dest, body }: Message,
  rest: string,
): string | undefined {
  if (rest !== "") {
    return "text after a message, which is dropped: print one message per line, and logs to stderr";
  }
  const repliesTo: unknown = body.in_reply_to;
  return repliesTo instanceof WholeFloat && isClient(dest)
    ? `a reply whose 'in_reply_to' is ${repliesTo}, which no client recognizes: send it as an integer`
    : undefined;
}
