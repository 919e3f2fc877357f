/** Extracts one node's inputs and outputs from a stored run, for a replay. */
import type { Blame } from "../../testing/explain/pointers.ts";
import {
  type AddressedBody,
  isReply,
  type LinkedMessage,
  Linker,
} from "../../testing/explain/messages/linker.ts";
import { isClient } from "../../testing/explain/messages/message.ts";
import type { StoredMessage } from "../report/store/messages_file.ts";
import { canonical } from "../../util/canonical.ts";
import { eachEvent, type OpenRun } from "./stored_run.ts";

/**
 * A tiny offset in ms, which sorts an input just after an output with the same
 * time.
 */
const INSTANT_MS = 1e-6;

export type TimedMessage = StoredMessage & LinkedMessage & { t: number };

export interface Input {
  message: TimedMessage;
  /** The time at which the node received the message. */
  atMs: number;
  /** If the message is a reply, the node's message that it answers. */
  request: TimedMessage | undefined;
}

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
  return !isReply({ body }) && !(isClient(dest) && body.in_reply_to === 0)
    ? canonical([dest, body.type, body["key"]])
    : canonical([dest, body.in_reply_to]);
}

export async function readScript(
  run: OpenRun,
  node: string,
): Promise<NodeScript> {
  const inputs: Input[] = [];
  const outputs: TimedMessage[] = [];
  const linker = new Linker<TimedMessage>();
  const crashesMs: number[] = [];
  let rejected: { t: number; text: string } | undefined;
  await eachEvent(run, (event) => {
    if (event.e === "rejected" && event.node === node) rejected ??= event;
    if (event.e === "fault" && event.kind === "crash" && event.node === node) {
      crashesMs.push(event.t);
    }
    if (event.e !== "send") return;
    const { src, dest, arrived } = event;
    if (src !== node && dest !== node) return;
    const request = linker.add(event, event);
    if (dest === node) {
      for (const atMs of arrived) {
        inputs.push({ message: event, atMs, request });
      }
    }
    if (src !== node) return;
    outputs.push(Object.assign(event, { request }));
    // A peer may answer a reply, too. A request with the same id has priority,
    // because some nodes copy the `msg_id` of a peer into their reply.
    if (!linker.get(event)) linker.set(event, event);
  });
  // After a rejected line, the node's output wasn't stored. Stop the replay
  // there, because later replies couldn't be compared with anything.
  const endMs = rejected?.t ?? Number.MAX_VALUE;
  for (const ms of [-Infinity, ...crashesMs]) holdBack(inputs, outputs, ms);
  const { blame } = run;
  const marked = markedBy(blame, inputs, outputs);
  return {
    node,
    inputs: inputs.filter(({ atMs }) => atMs <= endMs).sort((a, b) =>
      a.atMs - b.atMs || a.message.turn! - b.message.turn!
    ),
    awaited: awaitedOf(outputs, inputs, marked),
    outputs,
    rejected: rejected?.text,
    blame,
    marked,
  };
}

/** Returns the role of the reply to a request. */
export function replyRoleOf({ src, body }: AddressedBody): string {
  return canonical([src, body.msg_id ?? 0]);
}

function markedBy(
  blame: Blame | undefined,
  inputs: readonly Input[],
  outputs: readonly TimedMessage[],
): Set<TimedMessage> {
  const { operations = [], messages = [] } = blame ?? {};
  const got = inputs.map(({ message }) => message)
    .filter(({ m, op }) => messages.includes(m) || operations.includes(op!));
  const replies = got.filter(({ src }) => isClient(src)).map(replyRoleOf);
  const sent = outputs.filter((one) =>
    messages.includes(one.m) ||
    isClient(one.dest) && replies.includes(roleOf(one))
  );
  return new Set([...got, ...sent]);
}

/**
 * Delays the messages from peers that arrived while the node was starting,
 * until just after its first output. The test held them back in the same way.
 *
 * @param downMs The time of the crash before this start, or `-Infinity` for the
 * first start.
 */
function holdBack(
  inputs: readonly Input[],
  outputs: readonly TimedMessage[],
  downMs: number,
): void {
  const openMs = outputs.find(({ t }) => t > downMs)?.t ?? Infinity;
  for (const input of inputs) {
    const isEarly = downMs < input.atMs && input.atMs <= openMs;
    if (isEarly && !isClient(input.message.src)) {
      input.atMs = openMs + INSTANT_MS;
    }
  }
}

/**
 * Selects the outputs that a replay must wait for: marked messages, replies,
 * and requests that were answered, including their earlier attempts. No input
 * depends on the other messages, and their number varies between runs if a
 * timer sends them.
 */
function awaitedOf(
  outputs: readonly TimedMessage[],
  inputs: readonly Input[],
  marked: ReadonlySet<TimedMessage>,
): TimedMessage[] {
  const lastAnswered = new Map<string, number>();
  for (const { request } of inputs) {
    if (request === undefined) continue;
    const role = roleOf(request);
    lastAnswered.set(role, Math.max(request.m, lastAnswered.get(role) ?? 0));
  }
  return outputs.filter((one) =>
    marked.has(one) || isReply(one) ||
    one.m <= (lastAnswered.get(roleOf(one)) ?? -1)
  );
}
