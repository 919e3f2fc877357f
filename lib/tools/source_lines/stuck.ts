/** Finds the source lines at which the nodes of a failed run are stuck. */
import { isClient } from "../../testing/causes/messages/message.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import type {
  SourceLines,
  StuckAt,
} from "../diagnosis/analysis/source_lines.ts";
import { hadFlood } from "../diagnosis/case.ts";
import type { Failed } from "../diagnosis/examine.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { lastProcess, type ObservedRun } from "./observed_run.ts";
import { handlerOf, type SenderIndex } from "./senders.ts";
import type { SourceFiles } from "./source_files.ts";
import { findWaitingSender, openRequests } from "./waiting_senders.ts";

/** The number of unanswered requests whose senders are looked for. */
const MAX_OPEN = 2;

/**
 * Returns the senders that still wait for a reply, the threads of a node that
 * has stopped answering, and a handler that never replied.
 */
export function findStuck(
  run: ObservedRun & Failed,
  index: SenderIndex,
  files: SourceFiles,
): StuckAt[] {
  const { isFlood, silent } = run.symptoms;
  const open = isFlood ? [] : openRequests(run).slice(0, MAX_OPEN);
  const senders = open.flatMap((request) =>
    findWaitingSender(run, index, files, request) ?? []
  );
  // In a loop of retries, a thread waits for each reply only briefly.
  const threads = silent && !hadFlood(run) ? listThreads(run, silent) : [];
  return [...senders, ...threads, ...findSilentHandler(run)];
}

/** Returns the threads of a node that were computing at the end, or else its blocked handlers. */
function listThreads(run: ObservedRun, node: string): StuckAt[] {
  const running = findRunningStacks(run, node);
  if (running) {
    return running.map((stack) => ({ node, isRunning: true, stack }));
  }
  const waiting = lastProcess(run, node)?.report?.waiting ?? [];
  return waiting.map((stack) => ({ node, isRunning: false, stack }));
}

/** Returns the stacks of a node's computing threads, or `undefined` if it wasn't computing. */
function findRunningStacks(
  run: ObservedRun,
  node: string,
): readonly Stack[] | undefined {
  const reported = lastProcess(run, node)?.report?.running;
  if (reported) return [reported];
  const { looping, stacks: dumps } = run.result;
  if (looping !== node) return undefined;
  // A runtime that is observed from outside has printed its own stacks.
  return dumps?.find((dump) => dump.node === node)?.running;
}

/** Returns the handler of the first marked request of a client that has arrived and got no reply. */
function findSilentHandler(run: ObservedRun & Failed): StuckAt[] {
  const marked = run.marks.filter((mark) => !wasCutShort(mark, run))
    .flatMap(({ m }) => run.table.at(m) ?? []);
  for (const { src, dest: node, body, reply, arrivals } of marked) {
    if (!isClient(src) || arrivals === 0 || reply !== undefined) continue;
    const process = lastProcess(run, node);
    if (process === undefined) continue;
    const stack = handlerOf(process, body.type);
    if (stack) return [{ node, isRunning: false, stack, handles: body.type }];
  }
  return [];
}

/**
 * Whether a mark is only context, and its client was still waiting for a working
 * node when another problem ended the run. Its handler might well have replied.
 */
function wasCutShort({ m, role }: Mark, { table, symptoms }: Failed): boolean {
  const message = table.at(m);
  const operation = message && table.operationOf(message);
  if (role !== "context" || operation === undefined) return false;
  const isNodeStuck = operation.node === symptoms.silent;
  return operation.unanswered === undefined && !isNodeStuck;
}

/**
 * Returns the locks that were never released. They matter only in a node that
 * has stopped answering.
 */
export function findUnreleasedLocks(
  run: ObservedRun & Failed,
): SourceLines["unreleased"] {
  const { silent: node } = run.symptoms;
  if (!node) return undefined;
  return lastProcess(run, node)?.report?.unreleased
    ?.map((place) => ({ node, stack: [place] }));
}
