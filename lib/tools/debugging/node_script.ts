/**
 * Extracts one node's "script" from a stored run, for `gyre replay`: the
 * messages that the node received (inputs) and those that it sent (outputs).
 */
import {
  type AddressedBody,
  isReply,
  type LinkedMessage,
  Linker,
} from "../../testing/causes/messages/linker.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import type { Blame } from "../../testing/causes/pointers.ts";
import { canonical } from "../../util/canonical.ts";
import type {
  StoredEvent,
  StoredMessage,
} from "../report/store/messages_file.ts";
import { confirmRequest } from "./lost_requests.ts";
import { eachEvent } from "./read_messages.ts";
import type { OpenRun } from "./stored_run.ts";

/**
 * A tiny offset in ms, which sorts an input just after an output with the same
 * time.
 */
const INSTANT_MS = 1e-6;
/** The time of an input that was held back forever. */
const NEVER = Infinity;

/** A stored message with the time of its sending, in ms. */
export type TimedMessage = StoredMessage & LinkedMessage & { t: number };

/** One arrival of a message at the node. A duplicated message has two. */
export interface Input {
  message: TimedMessage;
  /** The time at which the node received the message. */
  atMs: number;
  /** If the message is a reply, the node's message that it answers. */
  request: TimedMessage | undefined;
}

/** One node's part in a stored run. */
export interface NodeScript {
  node: string;
  /** The messages that the node received, in the order of their arrival. */
  inputs: Input[];
  /** The outputs that the replay waits for before it continues, in order. */
  awaited: TimedMessage[];
  /** All messages that the node had sent. */
  outputs: TimedMessage[];
  /**
   * The invalid line, if any, after which the stored run ignored the node's
   * output.
   */
  rejected: string | undefined;
  /** The node and the symptom that the run's diagnosis points to. */
  blame: Blame | undefined;
  /**
   * The node's messages that are part of the failure: the requests and replies
   * of the failed operations, and the messages that show the cause.
   */
  marked: ReadonlySet<TimedMessage>;
}

/**
 * Returns a message's role: its receiver, type and key for a request, or its
 * receiver and `in_reply_to` for a reply. In a replay, a message can stand in
 * for a stored one only if they have the same role.
 */
export function roleOf({ dest, body }: AddressedBody): string {
  // Go writes `in_reply_to: 0` for a missing id. In a message to a client, 0
  // counts as an id, because a client may really have used it.
  const isAnswer = isReply({ body }) ||
    (isClient(dest) && body.in_reply_to === 0);
  return isAnswer
    ? canonical([dest, body.in_reply_to])
    : canonical([dest, body.type, body["key"]]);
}

/**
 * Returns the role that the reply to this request will have; see {@linkcode
 * roleOf}.
 */
export function replyRoleOf({ src, body }: AddressedBody): string {
  // A node in Go answers a request without an id with `in_reply_to: 0`.
  return canonical([src, body.msg_id ?? 0]);
}

/**
 * Reads one node's part of a stored run.
 *
 * @throws {UsageError} The run's file is damaged.
 */
export async function readScript(
  run: OpenRun,
  node: string,
): Promise<NodeScript> {
  const events: StoredEvent[] = [];
  await eachEvent(run, (event) => {
    if (isRelevant(event, node)) events.push(event);
  });
  return createScript(node, events, run.blame);
}

/** Builds a node's script from the events of a run, which must be in their stored order. */
export function createScript(
  node: string,
  events: readonly StoredEvent[],
  blame: Blame | undefined,
): NodeScript {
  const ownEvents = events.filter((event) => isRelevant(event, node));
  const messages = ownEvents.filter((event) => event.e === "send");
  const crashes = ownEvents.filter(({ e }) => e === "fault");
  const rejected = ownEvents.find(isRejectedLine);
  const { inputs, outputs } = linkMessages(node, messages);
  holdBack(inputs, outputs, -Infinity); // the first start
  for (const { t } of crashes) holdBack(inputs, outputs, t);
  const marked = selectMarked(blame, inputs, outputs);
  // After a rejected line, the node's output wasn't stored. Stop the replay
  // there, because later replies couldn't be compared with anything.
  const endMs = rejected?.t ?? Infinity;
  const delivered = inputs.filter(({ atMs }) =>
    atMs !== NEVER && atMs <= endMs
  );
  return {
    node,
    inputs: delivered.sort(byArrival),
    awaited: selectAwaited(outputs, inputs, marked),
    outputs,
    rejected: rejected?.text,
    blame,
    marked,
  };
}

/** Whether an event is one of a node's messages, its crash, or its rejected line. */
function isRelevant(event: StoredEvent, node: string): boolean {
  if (event.e === "send") return event.src === node || event.dest === node;
  if (event.e === "fault") return event.kind === "crash" && event.node === node;
  return event.e === "rejected" && event.node === node;
}

function isRejectedLine(
  event: StoredEvent,
): event is StoredEvent & { text: string } {
  return event.e === "rejected";
}

/** Splits a node's messages into inputs and outputs, and links each reply to its request. */
function linkMessages(
  node: string,
  messages: readonly TimedMessage[],
): Pick<NodeScript, "inputs" | "outputs"> {
  const inputs: Input[] = [];
  const outputs: TimedMessage[] = [];
  const linker = new Linker<TimedMessage>();
  for (const message of messages) {
    const request = confirmRequest(message, linker.add(message, message));
    if (message.dest === node) {
      for (const atMs of message.arrived) {
        inputs.push({ message, atMs, request });
      }
    }
    if (message.src !== node) continue;
    message.request = request;
    outputs.push(message);
    // A peer may answer a reply, so register replies under their `msg_id` too.
    // Don't overwrite a request: some nodes copy a peer's `msg_id` into their
    // reply, and that id may equal the id of one of their own requests.
    if (!linker.get(message)) linker.set(message, message);
  }
  return { inputs, outputs };
}

/** Orders inputs by their time, and then by the order in which the network delivered them. */
function byArrival(a: Input, b: Input): number {
  return a.atMs - b.atMs || (a.message.turn ?? 0) - (b.message.turn ?? 0);
}

/**
 * Selects the node's messages that are part of the failure; see {@linkcode
 * NodeScript.marked}.
 */
function selectMarked(
  blame: Blame | undefined,
  inputs: readonly Input[],
  outputs: readonly TimedMessage[],
): Set<TimedMessage> {
  if (blame === undefined) return new Set();
  // The header of a stored run is accepted without these lists.
  const { operations = [], messages: causeNumbers = [] } = blame;
  const showsCause = ({ m }: TimedMessage) => causeNumbers.includes(m);
  const startsFailedOperation = ({ op }: TimedMessage) =>
    op !== undefined && operations.includes(op);
  const received = inputs.map(({ message }) => message)
    .filter((message) => showsCause(message) || startsFailedOperation(message));

  const clientRequests = received.filter(({ src }) => isClient(src));
  const replyRoles = clientRequests.map(replyRoleOf);
  const answersMarked = (output: TimedMessage) =>
    isClient(output.dest) && replyRoles.includes(roleOf(output));
  const sent = outputs.filter((output) =>
    showsCause(output) || answersMarked(output)
  );
  return new Set([...received, ...sent]);
}

/**
 * Changes the times of the peers' messages that arrived while the node was
 * starting, to just after the node's first output. The test held these messages
 * back in the same way.
 *
 * @param downMs The time of the crash before this start, or `-Infinity` for the
 * first start.
 */
function holdBack(
  inputs: readonly Input[],
  outputs: readonly TimedMessage[],
  downMs: number,
): void {
  const firstOutputMs = outputs.find(({ t }) => t > downMs)?.t ?? NEVER;
  for (const input of inputs) {
    const isEarly = downMs < input.atMs && input.atMs <= firstOutputMs;
    if (isEarly && !isClient(input.message.src)) {
      input.atMs = firstOutputMs + INSTANT_MS;
    }
  }
}

/**
 * Selects the outputs that a replay must wait for: marked messages, replies,
 * and requests that were answered, including their earlier attempts. No input
 * depends on the other messages, and their number varies between runs if a
 * timer sends them.
 */
function selectAwaited(
  outputs: readonly TimedMessage[],
  inputs: readonly Input[],
  marked: ReadonlySet<TimedMessage>,
): TimedMessage[] {
  // For each role, the number of the last request that received a reply.
  const lastAnswered = new Map<string, number>();
  for (const { request } of inputs) {
    if (request === undefined) continue;
    const role = roleOf(request);
    lastAnswered.set(role, Math.max(request.m, lastAnswered.get(role) ?? 0));
  }
  const isAttemptOfAnswered = (output: TimedMessage) => {
    const last = lastAnswered.get(roleOf(output));
    return last !== undefined && output.m <= last;
  };
  return outputs.filter((output) =>
    marked.has(output) || isReply(output) || isAttemptOfAnswered(output)
  );
}
