/** Finds the last messages that a node got and sent before an error. */
import {
  byArrival,
  isInternal,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import type { Blame } from "../../testing/causes/pointers.ts";
import type { TestResult } from "../runner/result.ts";
import { findCrash } from "./analysis/node_error.ts";

/** The number of a node's last inputs, and of its last outputs, that are shown before an error. */
const MAX_LAST = 3;
/** The largest number of inputs that are shown if a node may have crashed at any of them. */
const MAX_SUSPECT_INPUTS = 5;

type Moment = Pick<Blame, "node" | "atMs">;

/** Returns the moment of a crash, the blamed node's uncaught error, or a rejected output. */
export function findErrorMoment(
  result: TestResult,
  blame: Blame | undefined,
): Moment | undefined {
  const { rejections: [rejection], threadError } = result;
  const crash = findCrash(result);
  if (crash) return crash;
  if (threadError && (!blame || blame.node === threadError.node)) {
    return threadError;
  }
  if (rejection?.atUs === undefined) return undefined;
  return { node: rejection.nodes[0], atMs: rejection.atUs / 1000 };
}

/** Returns the last messages that a node got until a moment, the latest first, and then those that it sent. */
export function lastMessagesBefore(
  moment: Moment | undefined,
  { table, isTruncated }: Subject,
  isWanted: (message: TracedMessage) => boolean = () => true,
): TracedMessage[] {
  if (moment === undefined) return [];
  const { node } = moment;
  // The times of messages are whole µs.
  const untilMs = Math.round(moment.atMs * 1000) / 1000;
  // If the trace ends before the moment, it lacks the node's last messages.
  const endOfTraceMs = table.messages.at(-1)?.sentMs ?? 0;
  if (isTruncated && untilMs > endOfTraceMs) return [];
  const isEarlier = ({ src, dest, sentMs, arrivedMs }: TracedMessage) => {
    if (dest === node) return arrivedMs <= untilMs;
    return src === node && sentMs <= untilMs;
  };
  const earlier = withoutSetUp(table.messages.filter(isEarlier), table).filter(
    isWanted,
  );
  const inputs = earlier.filter(({ dest }) => dest === node).sort(byArrival);
  const outputs = earlier.filter(({ src }) => src === node);
  return [inputs, outputs].flatMap((list) => list.slice(-MAX_LAST).reverse());
}

/** Returns the inputs that a node may have been handling when it crashed. */
export function listSuspectInputs(
  result: TestResult,
  table: MessageTable,
): TracedMessage[] {
  const lines = findCrash(result)?.lastInputs ?? [];
  // The network gives each message its number as its `id`.
  return lines.slice(-MAX_SUSPECT_INPUTS)
    .flatMap((line) => table.at(JSON.parse(line).id) ?? []);
}

/** Leaves out the messages of the set-up, if an operation follows them. */
export function withoutSetUp(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const hasOperation = (message: TracedMessage) =>
    table.operationOf(message) !== undefined;
  if (!messages.some(hasOperation)) return messages;
  return messages.filter((message) =>
    isInternal(message) || hasOperation(message)
  );
}
