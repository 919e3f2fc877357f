/** Finds the place at which the sender of an unanswered request still waits. */
import type { StuckAt } from "../diagnosis/analysis/source_lines.ts";
import {
  isClient,
  isLost,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import { lastRequestOf } from "../diagnosis/stacks/mutual_wait.ts";
import type { Place } from "../languages/shared/place.ts";
import { groupBy } from "../../util/group_by.ts";
import { lastProcess, type ObservedRun, observerOf } from "./observed_run.ts";
import type { SourceFiles } from "./source_files.ts";
import { keyOf, type SenderIndex } from "./senders.ts";
import type { Failed } from "../diagnosis/examine.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";

/** Matches a line whose wait ends by itself. */
const TIMED = /sleep|delay|tick|time(out|r|\.)|\.C\b|\bwait(_for|\(\d)/i;

/** Returns the requests whose senders may still wait: a stuck node's last one, and the marked ones without a reply. */
export function openRequests(run: Failed): TracedMessage[] {
  const marked = run.marks.map(({ m }) => run.table.at(m)!);
  return [
    ...[lastOfStuck(run) ?? []].flat(),
    ...marked.filter((one) => isOpen(one, run.table)),
  ];
}

/**
 * No observer can tell which thread has sent a message. So a wait counts if it follows the send in
 * the same function, and as many threads wait there as requests from that line are unanswered.
 * After a stuck node's last message, a wait with a time limit counts, too, and so does one for a
 * reply that has arrived, as the node may not have read it.
 */
export function waitingSender(
  run: ObservedRun & Failed,
  index: SenderIndex,
  files: SourceFiles,
  request: TracedMessage,
): StuckAt | undefined {
  const { src: node, m, body } = request;
  const process = lastProcess(run, node);
  const isLast = request === lastOfStuck(run);
  const { parked: untimed = [], sleeping = [] } = process?.report ?? {};
  const parked = process?.stacks?.parked ??
    untimed.concat(isLast ? sleeping : []);
  const sent = run.table.messages.filter(({ src }) => src === node);
  const isTimed = ({ file = "", line = 0 }: Place) =>
    TIMED.test(files(file).functions.outline.text(line));
  for (const place of process?.report ? index.wholeOf(m) : []) {
    const through = sent.filter((one) =>
      index.wholeOf(one.m).some((call) => keyOf(call) === keyOf(place))
    );
    // A shared helper says nothing, and a main loop waits in a healthy node, too.
    if (through.some(({ dest }) => isClient(dest))) continue;
    const { length } = through.filter((one) =>
      one === request || isOpen(one, run.table)
    );
    const follows = followerOf(
      place,
      files,
      observerOf(process!).functionStart,
    );
    // The calls inside that function are only helpers, such as one that reads a message.
    const waits = parked.flatMap((stack) => {
      const at = stack.findIndex(follows);
      return at === -1 || !isLast && stack.slice(0, at + 1).some(isTimed)
        ? []
        : { stack: stack.slice(at), key: keyOf(...stack.slice(0, at + 1)) };
    });
    const { stack } = [...groupBy(waits, ({ key }) => key).values()]
      .find((group) => group.length === length)?.[0] ?? {};
    if (stack) {
      return { node, isRunning: false, stack, sent: typeLabelOf(body) };
    }
  }
  return undefined;
}

function lastOfStuck(
  { result, table, symptoms: { silent } }: Failed,
): TracedMessage | undefined {
  const last = silent === undefined ? undefined : lastRequestOf(result, silent);
  return last && (isOpen(last, table) || table.at(last.reply)?.arrivals)
    ? last
    : undefined;
}

/** A request or a reply that is still in flight at the end keeps nobody waiting for good. */
function isOpen(message: TracedMessage, table: MessageTable): boolean {
  if (isClient(message.src) || !table.isRequest(message)) return false;
  const reply = table.at(message.reply);
  return reply ? isLost(reply) : isLost(message) ||
    message.arrivals > 0 && table.roleOf(message.dest) !== "service";
}

/** Returns a test for the lines from a place to the end of its function. */
function followerOf(
  { file = "", line = 0 }: Place,
  files: SourceFiles,
  functionStart: RegExp,
): (place: Place) => boolean {
  const { outline } = files(file).functions;
  const start = outline.findOpener(line, functionStart);
  return (place) =>
    place.file === file && place.line! >= line &&
    outline.findOpener(place.line!, functionStart) === start;
}
