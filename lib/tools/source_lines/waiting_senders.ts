/**
 * Finds the source line at which a node still waits for the reply to a request
 * that it sent. It compares the stack that sent the request with the stacks of
 * the node's threads at the end of the run.
 */
import {
  isClient,
  isLost,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { groupBy } from "../../util/group_by.ts";
import type { StuckAt } from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { findStalledRequest } from "../diagnosis/stacks/mutual_wait.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import {
  lastProcess,
  type ObservedProcess,
  type ObservedRun,
  observerOf,
} from "./observed_run.ts";
import { keyOf } from "./place_key.ts";
import type { SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";

/**
 * Matches a line whose wait ends by itself, such as `sleep(1)`, `time.After(d)`,
 * `<-ticker.C`, `asyncio.wait_for(…)` or `event.wait(1)`.
 */
const TIMED_WAIT = /sleep|delay|tick|time(out|r|\.)|\.C\b|\bwait(_for|\(\d)/i;

/** A waiting thread, with its stack split at the function that has sent a request. */
interface Wait {
  /** The call in that function, and those inside it, such as one that reads a message. */
  inner: Stack;
  /** The same call, and its callers. */
  outer: Stack;
}

/** Returns the requests whose senders may still wait: a stuck node's last one, and the marked ones without a reply. */
export function openRequests(run: Failed): TracedMessage[] {
  const open = run.marks.flatMap(({ m }) => run.table.at(m) ?? [])
    .filter((message) => isOpen(message, run.table));
  const last = findLastOfStuckNode(run);
  return last ? [last, ...open] : open;
}

/**
 * Returns the place at which the sender of a request waits. Gyre doesn't know
 * which thread sent a message. So a wait counts if it follows the send in the
 * same function, and if the number of threads that wait there equals the number
 * of unanswered requests from that line. A wait with a time limit counts only
 * if the request is the last one of a node that has stopped answering.
 */
export function findWaitingSender(
  run: ObservedRun & Failed,
  index: SenderIndex,
  files: SourceFiles,
  request: TracedMessage,
): StuckAt | undefined {
  const { src: node, m, body } = request;
  const { report, stacks: dump } = lastProcess(run, node) ?? {};
  if (report === undefined) return undefined;
  const observer = observerOf(report);
  if (observer === undefined) return undefined;
  const acceptsTimed = request === findLastOfStuckNode(run);
  // The stacks that the runtime has printed itself replace the observer's.
  const threads = dump?.parked ?? listReportedThreads(report, acceptsTimed);
  const listSentThrough = (call: Place) =>
    run.table.messages.filter((message) =>
      message.src === node && hasCall(index.wholeStackOf(message.m), call)
    );

  for (const call of index.wholeStackOf(m)) {
    const sent = listSentThrough(call);
    // Skip a call that also replies to clients. It is a shared helper, or the
    // main loop, which also waits in a healthy node.
    if (sent.some(({ dest }) => isClient(dest))) continue;
    const unanswered = sent.filter((message) =>
      message === request || isOpen(message, run.table)
    );
    const waits = findWaitsAfter(call, threads, files, observer.functionStart)
      .filter((wait) => acceptsTimed || !isTimed(wait, files));
    const stack = findStackWithWaiters(waits, unanswered.length);
    if (stack) {
      return { node, isRunning: false, stack, sent: typeLabelOf(body) };
    }
  }
  return undefined;
}

/** Returns the stacks of the threads that an observer has seen waiting. */
function listReportedThreads(
  { parked = [], sleeping = [] }: NonNullable<ObservedProcess["report"]>,
  includesSleeping: boolean,
): readonly Stack[] {
  return includesSleeping ? [...parked, ...sleeping] : parked;
}

/** Returns the outer stack of the first place at which exactly `count` threads wait. */
function findStackWithWaiters(
  waits: readonly Wait[],
  count: number,
): Stack | undefined {
  const byPlace = groupBy(waits, ({ inner }) => keyOf(...inner));
  const group = [...byPlace.values()].find(({ length }) => length === count);
  return group?.[0].outer;
}

/**
 * Returns the last request of a node that has stopped answering, if the node
 * may still wait for it. That includes a request whose reply has arrived,
 * because the node may not have read the reply.
 */
function findLastOfStuckNode(
  { result, table, symptoms: { silent } }: Failed,
): TracedMessage | undefined {
  if (silent === undefined) return undefined;
  const last = findStalledRequest(result, silent);
  if (last === undefined) return undefined;
  const reply = table.firstReplyTo(last);
  const hasReplyArrived = reply !== undefined && reply.arrivals > 0;
  return hasReplyArrived || isOpen(last, table) ? last : undefined;
}

/**
 * Whether a node's request will never be answered. A request that is still in
 * flight at the end doesn't count. Nor does one that has reached a service,
 * unless the reply was lost.
 */
function isOpen(message: TracedMessage, table: MessageTable): boolean {
  if (isClient(message.src) || !table.isRequest(message)) return false;
  const reply = table.firstReplyTo(message);
  if (reply) return isLost(reply);
  if (isLost(message)) return true;
  return message.arrivals > 0 && table.roleOf(message.dest) !== "service";
}

function hasCall(stack: Stack, call: Place): boolean {
  return stack.some(({ file, line }) =>
    file === call.file && line === call.line
  );
}

/** Returns the threads that wait at or after a call, in the same function. */
function findWaitsAfter(
  { file = "", line: callLine = 0 }: Place,
  threads: readonly Stack[],
  files: SourceFiles,
  functionStart: RegExp,
): Wait[] {
  // A closure may run in another thread, so it must count as a function of its
  // own here. `Functions` would merge it with the function around it.
  const { outline } = files(file).functions;
  const functionAt = (line: number) => outline.findOpener(line, functionStart);
  const follows = (place: Place) =>
    place.file === file && place.line !== undefined && place.line >= callLine &&
    functionAt(place.line) === functionAt(callLine);
  return threads.flatMap((stack) => {
    const at = stack.findIndex(follows);
    if (at === -1) return [];
    return { inner: stack.slice(0, at + 1), outer: stack.slice(at) };
  });
}

function isTimed({ inner }: Wait, files: SourceFiles): boolean {
  return inner.some(({ file = "", line = 0 }) =>
    TIMED_WAIT.test(files(file).functions.outline.text(line))
  );
}
