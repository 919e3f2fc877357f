/**
 * Collects the source lines of a failure from a repeat, which is a second run
 * with observers. These are the lines that sent the failure's messages, the
 * lines at which nodes are stuck, and the functions to quote.
 */
import { findUnansweredRequest } from "../../testing/causes/detectors/missing_reply.ts";
import { typeLabelOf } from "../../testing/causes/messages/message.ts";
import { findCrash } from "../diagnosis/analysis/node_error.ts";
import {
  type FrequentLine,
  lookUpSenderStack,
  type Margin,
  type Senders,
  type SentBy,
  type SourceLines,
  type Uncaught,
} from "../diagnosis/analysis/source_lines.ts";
import { splitMarksByLine } from "../diagnosis/marks_by_line.ts";
import { isWorthTracing } from "../diagnosis/selection.ts";
import type { Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { CodeIndex } from "./code_index.ts";
import type { Repeat } from "./failed_repeat.ts";
import { FailureCode } from "./failure_code.ts";
import { createMargin } from "./margin.ts";
import { findNodeEnd } from "./node_end.ts";
import { keyOf } from "./place_key.ts";
import { quoter } from "./quoter.ts";
import { RunCounts } from "./run_counts.ts";
import { SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";
import { findStuck, findUnreleasedLocks } from "./stuck.ts";

/** A line with a smaller share of the messages is not worth counting. */
const MIN_SHARE = 0.02;

/** The source lines of a failure, and the stacks of all messages. */
export interface Places {
  lines: SourceLines;
  senders: Senders;
  margin?: Margin | undefined;
}

/** Collects the source lines that a repeat shows. */
export function findPlaces(repeat: Repeat, files: SourceFiles): Places {
  if (findCrash(repeat.result)) return findCrashPlaces(repeat, files);
  const index = new SenderIndex(repeat);
  const { stacks, byMessage } = index.all();
  const run = splitMarksByLine(repeat, { stacks, byMessage });
  const code = new CodeIndex(run, index, files);
  const failureCode = new FailureCode(code);
  const addSourceText = quoter(run, files);
  const tellingStacks = stacks.map((stack) =>
    code.helpers.skipWrappers(stack).map(addSourceText)
  );
  const senders = { stacks: tellingStacks, byMessage };
  const timeline = run.marks
    .flatMap(({ m }) => lookUpSenderStack(m, senders).slice(0, 1));
  const background = failureCode.background.tasks.map((task) => task.code);

  /** Adds the source text to each call in an item's stack, and marks the shared calls. */
  function quoteStack<T extends { stack: Stack }>(item: T): T {
    const stack = item.stack.map((place) => {
      const quoted = addSourceText(place);
      return index.sites.isShared(place)
        ? { ...quoted, isShared: true }
        : quoted;
    });
    return { ...item, stack };
  }

  const { isFlood } = run.symptoms;
  const sent = isFlood ? [] : findBlamedSends(run, index, failureCode);
  const frequent = isFlood ? findFrequentSends(index, failureCode) : [];
  const stuck = findStuck(run, index, files);
  const uncaught = findUncaught(run);
  return {
    lines: {
      sent: withoutRepeatedCalls(sent).map(quoteStack),
      frequent: frequent.map(quoteStack),
      stuck: withoutRepeatedCalls(stuck).map(quoteStack),
      uncaught: uncaught && quoteStack(uncaught),
      unreleased: findUnreleasedLocks(run)?.map(quoteStack),
      neverRan: [],
      // This drops the blocks of a file that is newer than the program, because
      // they get no source text.
      functions: failureCode.blocks(timeline).map(addSourceText)
        .filter((block) => block.code),
    },
    senders,
    margin: createMargin(run, {
      counts: code.counts,
      files,
      senders,
      background,
    }),
  };
}

/** A crash is explained by its own lines, and not by those that sent messages. */
function findCrashPlaces(run: Repeat, files: SourceFiles): Places {
  const end = findNodeEnd(run, quoter(run, files));
  const senders = { stacks: [], byMessage: [] };
  const counts = new RunCounts(run, files);
  return {
    lines: { sent: [], frequent: [], stuck: [], neverRan: [], end },
    senders,
    margin: createMargin(run, { counts, files, senders, background: [] }),
  };
}

/**
 * Returns the calls behind the first rejected line of output, or else behind the marked
 * messages. If the failure is a missed limit on latency, the marked messages are the
 * slowest route, and a rejected line has nothing to do with it.
 */
function findBlamedSends(
  run: Repeat,
  index: SenderIndex,
  failureCode: FailureCode,
): SentBy[] {
  const [rejection] = run.result.rejections;
  if (rejection && !run.symptoms.isSlow) {
    const [src] = rejection.nodes;
    return [{ role: "rejected", src, ...index.ofRejection(rejection) }];
  }
  return findMarkedSends(run, index, failureCode);
}

/** Returns the calls that sent the marked messages. */
function findMarkedSends(
  run: Repeat,
  index: SenderIndex,
  failureCode: FailureCode,
): SentBy[] {
  const unansweredSetUp = run.problem.kind === "no-set-up"
    ? findUnansweredRequest(run)
    : undefined;
  return run.marks.filter(isWorthTracing).flatMap(({ m, role, operation }) => {
    const message = run.table.at(m);
    if (message === undefined) return [];
    const { src, dest, body } = message;
    // If a node never answered its set-up request, show the call in that handler
    // from which this message was sent. The handler has not returned from it.
    const call = unansweredSetUp &&
      failureCode.callInHandler(unansweredSetUp, m);
    const stack = call
      ? [call]
      : failureCode.withoutHelpers(index.trimmedStackOf(m));
    return { role, m, src, dest, type: typeLabelOf(body), operation, stack };
  });
}

/**
 * Returns the lines that sent many messages. Each stack keeps its first call
 * even if that is in a helper, because the messages were counted by that call.
 */
function findFrequentSends(
  index: SenderIndex,
  failureCode: FailureCode,
): FrequentLine[] {
  return index.frequent()
    .filter(({ share }) => share >= MIN_SHARE)
    .map((line) => {
      const callers = failureCode.withoutHelpers(line.stack).slice(1);
      return { ...line, stack: [...line.stack.slice(0, 1), ...callers] };
    });
}

/** Returns an uncaught error with a line, preferably of the blamed node. */
function findUncaught(
  { result: { threadError }, processes, blame }: Repeat,
): Uncaught | undefined {
  const logged = threadError ? [threadError] : [];
  const observed = processes.flatMap(({ node, report }) =>
    (report?.uncaught ?? []).map((error) => ({ ...error, node }))
  );
  const errors = [...logged, ...observed]
    .map(({ node, text, stack = [] }) => ({ node, text, stack }))
    .filter(({ stack }) => stack.length > 0);
  return errors.find(({ node }) => node === blame?.node) ?? errors[0];
}

/**
 * Avoids showing a call twice. If an item's stack starts with the same calls as
 * an earlier stack, those calls are removed. An item with no calls left is
 * dropped.
 */
function withoutRepeatedCalls<T extends { stack: Stack }>(
  items: readonly T[],
): T[] {
  const seenStarts = new Set<string>();
  const distinct: T[] = [];
  for (const item of items) {
    const stack: Place[] = [];
    for (const [i, place] of item.stack.entries()) {
      const start = keyOf(...item.stack.slice(0, i + 1));
      if (!seenStarts.has(start)) stack.push(place);
      seenStarts.add(start);
    }
    if (stack.length > 0) distinct.push({ ...item, stack });
  }
  return distinct;
}
