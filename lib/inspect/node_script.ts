/** The part of a stored run that one node took part in. */
import { isClient } from "../explain/traffic.ts";
import type { Blame } from "../report/analysis/blame.ts";
import type { Envelope } from "../report/text/event_words.ts";
import type { StoredMessage } from "../report/store/messages_file.ts";
import { canonical } from "../util/canonical.ts";
import { eachEvent, type OpenRun } from "./stored_run.ts";

/** Puts an input just after an output of the same time, in ms. */
const INSTANT_MS = 1e-6;

export type TimedMessage = StoredMessage & { t: number };

export interface Input {
  message: TimedMessage;
  /** The time at which the node got it. */
  atMs: number;
  /** The node's request that it answers. */
  request: TimedMessage | undefined;
}

export interface NodeScript {
  node: string;
  /** In the order in which the node got them. */
  inputs: Input[];
  /** The messages that the node must send again, in their order. */
  awaited: TimedMessage[];
  /** All messages that the node had sent. */
  outputs: TimedMessage[];
  /** The line after which its output was ignored. */
  rejected: string | undefined;
  blame: Blame | undefined;
  /** The node's part in the failure: the requests and replies of its operations, and the messages of its cause. */
  marked: ReadonlySet<TimedMessage>;
}

/** Returns a text that is the same for two messages if one can take the other's place. */
export function roleOf({ dest, body }: Envelope): string {
  return body.in_reply_to == null
    ? canonical([dest, body.type, body["key"]])
    : canonical([dest, body.in_reply_to]);
}

export async function readScript(
  run: OpenRun,
  node: string,
): Promise<NodeScript> {
  const inputs: Input[] = [];
  const outputs: TimedMessage[] = [];
  const requests = new Map<string, TimedMessage>();
  const crashesMs: number[] = [];
  let rejected: { t: number; text: string } | undefined;
  await eachEvent(run, (event) => {
    if (event.e === "rejected" && event.node === node) rejected ??= event;
    if (event.e === "fault" && event.kind === "crash" && event.node === node) {
      crashesMs.push(event.t);
    }
    if (event.e !== "send") return;
    const { src, dest, body, arrived } = event;
    if (dest === node) {
      const request = body.in_reply_to == null
        ? undefined
        : requests.get(`${src} ${body.in_reply_to}`);
      for (const atMs of arrived) {
        inputs.push({ message: event, atMs, request });
      }
    }
    if (src !== node) return;
    outputs.push(event);
    if (body.in_reply_to == null) requests.set(`${dest} ${body.msg_id}`, event);
  });
  // The run lacks the node's output from a rejected line on, so later input has nothing to compare with.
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
export function replyRoleOf({ src, body }: Envelope): string {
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

/** A node that starts gets its peers' messages only once it has printed a line. */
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
 * Returns the marked messages, the replies, the requests that got a reply, and the earlier attempts of those.
 * A node with a ticker sends more or fewer other messages each time, and no input depends on them.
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
    marked.has(one) || one.body.in_reply_to != null ||
    one.m <= (lastAnswered.get(roleOf(one)) ?? -1)
  );
}
