/**
 * Finds the error at which a node stopped answering its clients, or talking to its peers.
 * A node may log several errors, and those of a thread that serves nobody are harmless.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { groupBy } from "../../util/group_by.ts";
import type { TimedError } from "./log_errors.ts";
import type { TestResult } from "./result.ts";

/** What the nodes did in a run. Its times count as those of the errors do. */
export interface Activity
  extends Pick<TestResult, "history" | "messages" | "nodes"> {
  /** The number of all messages. In a long run, `messages` has only the first ones. */
  messageCount?: number;
}

/** An error that comes at most this long after a request may be its handler's, in ms. */
const HANDLING_MS = 1000;
/** The number of errors that a verdict lists beside the chosen one. */
const MAX_OTHER_ERRORS = 3;

/**
 * Returns the error that silenced its node, with the flag `silences`. Without one, returns
 * the error after which a node withheld an addition, with `withholds`, or else the first error.
 *
 * @param errors The errors in the order of their times.
 */
export function chooseError<Error extends TimedError>(
  errors: readonly Error[],
  activity: Activity,
): Error | undefined {
  const marked = (error: Error): Error =>
    precedesWithholding(error, activity)
      ? { ...error, withholds: true }
      : error;
  const { history } = activity;
  const silencing = errors.find((error) => precedesSilence(error, history));
  if (silencing) return { ...marked(silencing), silences: true };
  return errors.map(marked).find(({ withholds }) => withholds) ?? errors[0];
}

/** Returns the first error from each other line of code, because the chosen one may be harmless. */
export function listOtherErrors<Error extends TimedError>(
  chosen: TimedError,
  errors: readonly Error[],
): Error[] {
  const origins = groupBy(errors, originOf);
  origins.delete(originOf(chosen));
  return [...origins.values()].slice(0, MAX_OTHER_ERRORS)
    .map(([first]) => first);
}

function originOf({ stack: [place] = [], text }: TimedError): string {
  return place ? `${place.file}:${place.line}` : text;
}

/**
 * Whether a node has stopped talking to its peers at an error: it did so before, but not
 * after its last addition.
 */
function precedesWithholding(
  { node, atMs }: TimedError,
  { history, messages, messageCount = 0, nodes = [] }: Activity,
): boolean {
  if (messages.length < messageCount) return false;
  const lastSent = messages.findLast(({ src, dest, line }) =>
    src === node && nodes.includes(dest) && !line.includes('"in_reply_to"')
  );
  const lastAddition = history.findLast((entry) =>
    entry.node === node && entry.f === "add" && entry.status === "ok"
  );
  if (!lastSent || !lastAddition) return false;
  return lastSent.sentUs / 1000 <= Math.min(atMs, lastAddition.invokedAt);
}

/**
 * Whether a node answered its clients until an error, but not the request that it was
 * handling then, or not the next one.
 */
function precedesSilence(
  { node, atMs }: TimedError,
  history: readonly HistoryEntry[],
): boolean {
  const requests = history.filter((entry) => entry.node === node)
    .sort((a, b) => a.invokedAt - b.invokedAt);
  const countUntil = (ms: number) =>
    requests.findLastIndex(({ invokedAt }) => invokedAt <= ms) + 1;
  const firstRecent = countUntil(atMs - HANDLING_MS);
  const next = countUntil(atMs);
  const wasSilentBefore = isIgnored(requests[firstRecent - 1]);
  return !wasSilentBefore &&
    requests.slice(firstRecent, next + 1).some(isIgnored);
}

function isIgnored(request: HistoryEntry | undefined): boolean {
  return request?.unanswered !== undefined && !request.isAnsweredLate;
}
