/** The part of a stored run that one node took part in. */
import { isClient } from "../explain/traffic.ts";
import type { Envelope } from "../report/event_words.ts";
import type { StoredMessage } from "../report/messages_file.ts";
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
  await eachEvent(run, (event) => {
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
  for (const ms of [-Infinity, ...crashesMs]) holdBack(inputs, outputs, ms);
  return {
    node,
    inputs: inputs.filter(({ atMs }) => atMs < Infinity).sort((a, b) =>
      a.atMs - b.atMs || a.message.turn! - b.message.turn!
    ),
    awaited: awaitedOf(outputs, inputs),
  };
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
 * Returns the replies, the requests that got a reply, and the earlier attempts of those.
 * A node with a ticker sends more or fewer other messages each time, and no input depends on them.
 */
function awaitedOf(
  outputs: readonly TimedMessage[],
  inputs: readonly Input[],
): TimedMessage[] {
  const lastAnswered = new Map<string, number>();
  for (const { request } of inputs) {
    if (request === undefined) continue;
    const role = roleOf(request);
    lastAnswered.set(role, Math.max(request.m, lastAnswered.get(role) ?? 0));
  }
  return outputs.filter((one) =>
    one.body.in_reply_to != null ||
    one.m <= (lastAnswered.get(roleOf(one)) ?? -1)
  );
}
