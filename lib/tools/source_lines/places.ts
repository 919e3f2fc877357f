/** Collects the places at which a repeat sent its blamed messages, or was stuck. */
import { statSync } from "node:fs";
import type {
  Senders,
  SentBy,
  SourceLines,
  StuckAt,
  Uncaught,
} from "../diagnosis/analysis/source_lines.ts";
import { hasLine } from "../diagnosis/selection.ts";
import {
  isClient,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import { quoteLines } from "../source/source_line.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { lastProcess, type ObservedRun } from "./observed_run.ts";
import type { SourceFiles } from "./source_files.ts";
import { handlerOf, keyOf, SenderIndex } from "./senders.ts";
import { openRequests, waitingSender } from "./waiting_senders.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { FailureCode } from "./failure_code.ts";
import { splitMarksByLine } from "../diagnosis/marks_by_line.ts";
import { hadFlood } from "../diagnosis/case.ts";
import { findUnansweredRequest } from "../../testing/explain/detectors/missing_reply.ts";

/** A line with a smaller share of the messages is not worth counting. */
const MIN_SHARE = 0.02;
/** The number of unanswered requests whose senders are looked for. */
const MAX_OPEN = 2;

export type Repeat = ObservedRun & Failed;

export interface Places {
  lines: SourceLines;
  senders: Senders;
}

export function placesOf(examined: Repeat, files: SourceFiles): Places {
  const index = new SenderIndex(examined);
  const { stacks, byMessage } = index.all();
  const run = splitMarksByLine(examined, { stacks, byMessage });
  const code = new FailureCode(run, index, files);
  const { isFlood, isSlow, silent } = run.symptoms;
  const quote = quoter(run, files);
  const quoted = <T extends { stack: Stack }>(one: T): T => ({
    ...one,
    stack: one.stack.map((place) => ({
      ...quote(place),
      ...index.isShared(place) && { isShared: true },
    })),
  });
  const [rejection] = isSlow ? [] : run.result.rejections;
  const setUp = run.problem.kind === "no-set-up" && findUnansweredRequest(run);
  const sent: SentBy[] = rejection
    ? [{
      role: "rejected",
      src: rejection.nodes[0],
      ...index.ofRejection(rejection),
    }]
    : run.marks.filter(hasLine).map(({ m, role, operation }) => {
      const { src, dest, body } = run.table.at(m)!;
      // A handler that keeps sending has not returned from that call.
      const call = setUp && code.callInHandler(setUp, m);
      const stack = call ? [call] : code.withoutHelpers(index.ofMessage(m));
      return { role, m, src, dest, type: typeLabelOf(body), operation, stack };
    });

  const open = isFlood ? [] : openRequests(run);
  const stuck = [
    ...open.slice(0, MAX_OPEN).flatMap((request) =>
      waitingSender(run, index, files, request) ?? []
    ),
    // In a loop of retries, a thread waits for each reply only briefly.
    ...silent && !hadFlood(run) ? stuckAt(run, silent) : [],
    ...silentHandler(run),
  ];
  const uncaught = uncaughtIn(run);
  return {
    lines: {
      sent: isFlood ? [] : distinct(sent).map(quoted),
      frequent: isFlood
        ? index.frequent().filter(({ share }) => share >= MIN_SHARE).map((
          one,
        ) =>
          quoted({
            ...one,
            stack: [one.stack[0]!, ...code.withoutHelpers(one.stack).slice(1)],
          })
        )
        : [],
      stuck: distinct(stuck).map(quoted),
      uncaught: uncaught && quoted(uncaught),
      unreleased: silent ? unreleasedBy(run, silent)?.map(quoted) : undefined,
      neverRan: [],
      // A file that is newer than the program has no `code`.
      functions: code.blocks().map(quote).filter(({ code }) => code),
    },
    senders: { stacks: stacks.map((stack) => stack.map(quote)), byMessage },
  };
}

/** Returns a function that adds the text of a place's line, unless the file has changed since the build. */
export function quoter(
  { processes }: ObservedRun,
  files: SourceFiles,
): <T extends Place>(place: T) => T {
  const builtMs = Math.min(
    ...processes.map(({ report }) => report?.builtMs ?? Infinity),
  );
  return (place) => {
    const quote = quoteAt(place, files);
    return quote.code && statSync(place.file!).mtimeMs <= builtMs
      ? { ...place, ...quote }
      : place;
  };
}

/** A line such as `.await;` says little, so its quote starts with the call before it. */
function quoteAt(
  { file = "", line = 0 }: Place,
  files: SourceFiles,
): Pick<Place, "code" | "firstLine"> {
  const { lines, functions } = files(file);
  const code = quoteLines(lines, line);
  if (!functions.outline.text(line).startsWith(".")) return { code };
  const firstLine = functions.outline.chainStart(line);
  return { code: quoteLines(lines, firstLine, line), firstLine };
}

function stuckAt(run: ObservedRun, node: string): StuckAt[] {
  const { result } = run;
  const { running, waiting = [] } = lastProcess(run, node)?.report ?? {};
  // A runtime that is observed from outside has printed its own stacks.
  const printed = result.looping === node
    ? result.stacks?.find((one) => one.node === node)?.running
    : undefined;
  const stacks = running ? [running] : printed;
  return (stacks ?? waiting).map((stack) => ({
    node,
    isRunning: stacks !== undefined,
    stack,
  }));
}

/** Returns the handler of the story's first request that has arrived and got no reply. */
function silentHandler(run: Repeat): StuckAt[] {
  return run.marks.flatMap(({ m }) => {
    const { src, dest: node, body, reply, arrivals } = run.table.at(m)!;
    const process = lastProcess(run, node);
    const stack = process && isClient(src) && arrivals > 0 &&
      reply === undefined && handlerOf(process, body.type);
    return stack ? { node, isRunning: false, stack, handles: body.type } : [];
  }).slice(0, 1);
}

/** Returns an uncaught error with a line. One of the blamed node comes first. */
function uncaughtIn(
  { result, processes, blame }: Repeat,
): Uncaught | undefined {
  const errors = [
    ...[result.threadError ?? []].flat(),
    ...processes.flatMap(({ node, report }) =>
      (report?.uncaught ?? []).map((error) => ({ ...error, node }))
    ),
  ].map(({ node, text, stack = [] }) => ({ node, text, stack }))
    .filter(({ stack }) => stack.length > 0);
  return errors.find(({ node }) => node === blame?.node) ?? errors[0];
}

function unreleasedBy(
  run: ObservedRun,
  node: string,
): SourceLines["unreleased"] {
  return lastProcess(run, node)?.report?.unreleased
    ?.map((place) => ({ node, stack: [place] }));
}

/** Removes the calls with which an earlier item's stack starts, too, and then the items without any. */
function distinct<T extends { stack: Stack }>(items: readonly T[]): T[] {
  const starts = new Set<string>();
  return items.flatMap((item) => {
    const keys = item.stack.map((_, i) => keyOf(...item.stack.slice(0, i + 1)));
    const stack = item.stack.filter((_, i) => !starts.has(keys[i]!));
    for (const key of keys) starts.add(key);
    return stack.length > 0 ? { ...item, stack } : [];
  });
}
