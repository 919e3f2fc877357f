/** Reads the data that a node's code shows. */
import type { NodeSnapshot } from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { plural } from "../../lib/util/plural.ts";
import type { NodeView } from "../frame.ts";
import { beginningOf } from "./text.ts";

/** The maximum length of a text. */
const MOST_SHOWN = 200;
/** The maximum number of timers. */
const MOST_TIMERS = 20;

/** The fields of a shown object that the network draws. */
interface Drawn {
  role?: unknown;
  term?: unknown;
  text?: unknown;
  alert?: unknown;
  timers?: unknown;
}

/** A timer that a node's code shows. */
interface ShownTimer {
  leftMs: number;
  ofMs: number;
  /** Whether the ring is blue, like that of a request, instead of orange. */
  isRequest?: unknown;
}

type Shown = Pick<
  NodeView,
  "role" | "term" | "timers" | "shown" | "alert" | "replica"
>;

const NOTHING: Shown = {
  role: undefined,
  term: undefined,
  timers: undefined,
  shown: undefined,
  alert: false,
};
const NAMES = ["role", "term", "text", "alert", "timers"];

/**
 * Returns the data that a node shows.
 *
 * @param at Returns the simulated time at which the node's clock shows a time.
 * @param isReplica Whether it is one of the library's Raft replicas.
 */
export function shownBy(
  { shown, shownError, clockMs }: NodeSnapshot,
  at: (clockMs: number) => number,
  isReplica: boolean,
): Shown {
  if (shownError !== undefined) return { ...NOTHING, shown: shownError };
  if (shown === undefined) return NOTHING;
  const timer = ({ leftMs, ofMs, isRequest }: ShownTimer) => ({
    ...isRequest === true && { isRequest },
    sinceMs: at(clockMs + leftMs - ofMs),
    untilMs: at(clockMs + leftMs),
  });
  if (isReplica) {
    const { role, term, election, votes, entries: _, ...replica } =
      shown as ReplicaSnapshot;
    if (term === 0) return NOTHING; // there was no election yet
    const timers = election ? [timer(election)] : [];
    // It begins a term only if it can win the votes.
    const text = votes &&
      (role === "preCandidate" ? `${votes} yes so far` : plural(votes, "vote"));
    return {
      ...{ ...NOTHING, role: ROLES[role], term, timers, replica },
      shown: text || undefined,
    };
  }
  if (!isDrawn(shown)) return { ...NOTHING, shown: textOf(shown) };
  const { role, term, text, alert, timers } = shown;
  return {
    role: role === undefined ? undefined : textOf(role),
    term: Number.isSafeInteger(term) ? term as number : undefined,
    timers: Array.isArray(timers)
      ? timers.filter(isTimer).slice(0, MOST_TIMERS).map(timer)
      : undefined,
    shown: text === undefined || text === "" ? undefined : textOf(text),
    alert: alert === true,
  };
}

/** The names of Raft's roles. */
export const ROLES: Readonly<Record<ReplicaSnapshot["role"], string>> = {
  leader: "leader",
  follower: "follower",
  preCandidate: "pre-candidate",
  candidate: "candidate",
};

/** Returns the state of a node that isn't ready yet: without a disk, a restarted one has to join the others again. */
export function stateBefore(
  incarnation: number,
  hasDisk = false,
): "starting" | "joining" {
  return incarnation > 1 && !hasDisk ? "joining" : "starting";
}

function isDrawn(shown: unknown): shown is Drawn {
  return typeof shown === "object" && shown !== null &&
    !Array.isArray(shown) &&
    Object.keys(shown).every((name) => NAMES.includes(name));
}

function isTimer(timer: unknown): timer is ShownTimer {
  const { leftMs, ofMs } = (timer ?? {}) as Partial<ShownTimer>;
  return Number.isFinite(leftMs) && Number.isFinite(ofMs) && ofMs! > 0;
}

function textOf(value: unknown): string {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return beginningOf(text ?? String(value), MOST_SHOWN);
}
