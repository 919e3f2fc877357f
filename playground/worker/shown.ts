/**
 * Reads the data that a node's code passes to `show`, and turns it into the
 * labels and timers that the page draws.
 */
import type { NodeSnapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { isSafeInteger } from "../../lib/util/is_integer.ts";
import { isObject } from "../../lib/util/is_object.ts";
import { plural } from "../../lib/util/plural.ts";
import type { NodeView, Timer } from "../frame.ts";
import { formatLogged } from "./own_values.ts";
import { replicaOf, ROLE_NAMES } from "./replica.ts";
import { truncate } from "./text.ts";

const MAX_TEXT_LENGTH = 200;
const MAX_TIMERS = 20;
/**
 * An object with only these fields is drawn as labels and rings. Any other
 * value is shown as text.
 */
const DRAWN_FIELDS = ["role", "term", "text", "alert", "timers"];

/**
 * A timer that a node's code shows: `leftMs` remain of `ofMs`, by the node's
 * own clock.
 */
interface ShownTimer {
  leftMs: number;
  ofMs: number;
  /** Whether the ring is blue, like that of a request, instead of orange. */
  isRequest?: unknown;
}

/** The fields of a node's view that come from its data. */
type Appearance = Pick<
  NodeView,
  "role" | "term" | "timers" | "shown" | "alert" | "replica"
>;

const NOTHING: Appearance = {
  role: undefined,
  term: undefined,
  timers: undefined,
  shown: undefined,
  alert: false,
};

/** Returns the simulated time at which a node's clock shows `clockMs`. */
export function toSimulatedMs(
  clockMs: number,
  node: NodeSnapshot,
  nowMs: number,
): number {
  return nowMs + (clockMs - node.clockMs) / node.clockRate;
}

/**
 * Returns how a node's data appears in the picture. The user's code may show
 * any value that `structuredClone` can copy.
 */
export function readShown(
  node: NodeSnapshot,
  nowMs: number,
  { isReplicated }: { isReplicated?: boolean },
): Appearance {
  const { shown: data, shownError } = node;
  if (shownError !== undefined) return { ...NOTHING, shown: shownError };
  if (data === undefined) return NOTHING;
  if (isReplicated) return readReplica(node, nowMs);
  if (!isDrawn(data)) return { ...NOTHING, shown: toText(data) };
  const { role, term, text, alert, timers } = data;
  return {
    role: role === undefined ? undefined : toText(role),
    term: isSafeInteger(term) ? term : undefined,
    timers: readTimers(timers, node, nowMs),
    shown: text === undefined || text === "" ? undefined : toText(text),
    alert: alert === true,
  };
}

/** Returns the first valid timers of a list, or `undefined` for any other value. */
function readTimers(
  timers: unknown,
  node: NodeSnapshot,
  nowMs: number,
): Timer[] | undefined {
  if (!Array.isArray(timers)) return undefined;
  const drawn = timers.filter(isTimer).slice(0, MAX_TIMERS);
  return drawn.map((timer) => toTimer(timer, node, nowMs));
}

/** Returns the appearance of one of Gyre's own Raft replicas. */
function readReplica(node: NodeSnapshot, nowMs: number): Appearance {
  const state = replicaOf(node);
  // Before the first election, the roles mean nothing.
  if (state === undefined || state.term === 0) return NOTHING;
  // The frame needs neither the number of votes nor the log's entries.
  const { role, term, election, votes: _votes, entries: _entries, ...replica } =
    state;
  return {
    role: ROLE_NAMES[role],
    term,
    timers: election ? [toTimer(election, node, nowMs)] : [],
    shown: describeVotes(state),
    alert: false,
    replica,
  };
}

function describeVotes({ role, votes }: ReplicaSnapshot): string | undefined {
  if (!votes) return undefined;
  // A pre-candidate only asks whether it would get votes.
  return role === "preCandidate"
    ? `${votes} yes so far`
    : plural(votes, "vote");
}

function toTimer(
  { leftMs, ofMs, isRequest }: ShownTimer,
  node: NodeSnapshot,
  nowMs: number,
): Timer {
  const deadlineMs = node.clockMs + leftMs;
  const timer = {
    sinceMs: toSimulatedMs(deadlineMs - ofMs, node, nowMs),
    untilMs: toSimulatedMs(deadlineMs, node, nowMs),
  };
  return isRequest === true ? { isRequest, ...timer } : timer;
}

function isDrawn(data: unknown): data is Record<string, unknown> {
  return isObject(data) && Object.getPrototypeOf(data) === Object.prototype &&
    Object.keys(data).every((name) => DRAWN_FIELDS.includes(name));
}

function isTimer(timer: unknown): timer is ShownTimer {
  if (!isObject(timer)) return false;
  const { leftMs, ofMs } = timer;
  return Number.isFinite(leftMs) && Number.isFinite(ofMs) && Number(ofMs) > 0;
}

function toText(value: unknown): string {
  if (typeof value === "string") return truncate(value, MAX_TEXT_LENGTH);
  const text = toJson(value) ?? formatLogged(value, MAX_TEXT_LENGTH);
  return truncate(text, MAX_TEXT_LENGTH);
}

/** Returns a value as JSON, or `undefined` if JSON can't express it. */
function toJson(value: unknown): string | undefined {
  let hasCollection = false;
  try {
    const json = JSON.stringify(value, (_key, item) => {
      // JSON would show these as "{}", whatever they contain.
      hasCollection ||= item instanceof Set || item instanceof Map;
      return item;
    });
    return hasCollection ? undefined : json;
  } catch { // the value contains a bigint or a cycle
    return undefined;
  }
}
