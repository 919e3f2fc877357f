/**
 * Finds out how long nodes need before they serve, as when they must elect a
 * leader.
 */
import {
  type HistoryEntry,
  requestTypeOf,
} from "../../../testing/checkers/history.ts";
import { isServed } from "../../../testing/checkers/final_errors.ts";
import { DEFAULT_ELECTION_MS } from "../../../testing/elections/draw_plan.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { hasPeerMessage } from "../../runner/splits.ts";
import type { WarmUp } from "../engine.ts";
import type { RunSpace, ScriptedRun } from "./draw_run.ts";
import type { Play } from "./play_run.ts";

/**
 * The runs, each with evenly spread requests. The next run is played only while
 * some type of request isn't served.
 */
const ATTEMPTS = [
  { periodMs: 300, requests: 30 },
  { periodMs: 8000, requests: 120 },
  { periodMs: 32_000, requests: 120 },
];
/**
 * A client whose request was dropped waits for its timeout, so others must go
 * on.
 */
const CLIENTS_PER_NODE = 8;
/**
 * Runs wait this many times as long as the measured time, which varies with the
 * seed.
 */
const MARGIN = 2;

/** Whether the first request of some type was refused, or got no reply. */
export function mayBeTooEarly(history: readonly HistoryEntry[]): boolean {
  return groupByType(history).some(([first]) => !isServed(first));
}

/**
 * Asks nodes on a healthy network until they have served each type of request.
 * These runs only measure. They end without a recovery, so their checks would
 * prove nothing.
 */
export async function warmUp(space: RunSpace, play: Play): Promise<WarmUp> {
  let history: readonly HistoryEntry[] = [];
  let hasPeerMessages = false;
  for (const attempt of ATTEMPTS) {
    const { result } = await play(toRun(space, attempt), { strict: false });
    const { failure } = result;
    hasPeerMessages ||= hasPeerMessage([
      ...result.setUp ?? [],
      ...result.messages,
    ], space.test.nodeIds);
    if (failure !== undefined) {
      return { ...measure(history), hasPeerMessages, failure };
    }
    history = result.history.filter(({ final, probe }) => !final && !probe);
    // After wrong output, a node is ignored, so a longer run wouldn't help.
    const isIgnored = result.rejections.length > 0;
    const servesAllTypes = groupByType(history)
      .every((entries) => entries.some(isServed));
    if (isIgnored || servesAllTypes) break;
  }
  return { ...measure(history), hasPeerMessages };
}

/** Returns the time of an election in ms. The first one may be much faster than later ones. */
export function findElectionMs({ waitMs }: WarmUp): number {
  return Math.max(DEFAULT_ELECTION_MS, waitMs / MARGIN);
}

function toRun(
  { test }: RunSpace,
  { periodMs, requests: length }: typeof ATTEMPTS[number],
): ScriptedRun {
  const concurrency = CLIENTS_PER_NODE * test.nodeIds.length;
  const requests = Array.from({ length }, (_, i) => (
    { atMs: periodMs * i / length, client: i % concurrency, seed: i }
  ));
  return {
    ...test,
    seed: 0,
    pace: { busyMs: 0.2, interleaves: false },
    concurrency,
    isShort: true,
    resends: false,
    skipsStacks: true,
    timeLimitMs: periodMs,
    recoveryMs: 0,
    script: { requests, faults: [] },
  };
}

function measure(
  history: readonly HistoryEntry[],
): Omit<WarmUp, "hasPeerMessages"> {
  const times = groupByType(history).map(neededWaitMs);
  const succeeded = history.filter(({ status }) => status === "ok");
  return {
    // Round up to whole seconds.
    waitMs: Math.ceil(MARGIN * Math.max(0, ...times) / 1000) * 1000,
    succeeded: [...new Set(succeeded.map(requestTypeOf))],
    periodMs: history.at(-1)?.invokedAt ?? 0,
  };
}

/**
 * Returns the time at which a type of request was first served. A type that was
 * served at once, or never, needs no wait.
 */
function neededWaitMs(entries: NonEmpty<HistoryEntry>): number {
  if (isServed(entries[0])) return 0;
  return entries.find(isServed)?.invokedAt ?? 0;
}

function groupByType(
  history: readonly HistoryEntry[],
): NonEmpty<HistoryEntry>[] {
  return [...groupBy(history, requestTypeOf).values()];
}
