/**
 * Finds the error at which a node stopped answering. A node may log several errors, and
 * those of a thread that serves no client are often harmless.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import type { TimedError } from "./log_errors.ts";

/** An error that comes at most this long after a request may be its handler's, in ms. */
const HANDLING_MS = 1000;

/**
 * Returns the error that silenced its node, with the flag `silences`, or else the first one.
 *
 * @param errors The errors in the order of their times, which count as those of `history` do.
 */
export function chooseError<Error extends TimedError>(
  errors: readonly Error[],
  history: readonly HistoryEntry[],
): Error | undefined {
  const silencing = errors.find((error) => precedesSilence(error, history));
  return silencing ? { ...silencing, silences: true } : errors[0];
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
