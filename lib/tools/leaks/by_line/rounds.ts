/**
 * Defines the requests and faults of a leak check. The check asks questions,
 * such as "do lost messages leave memory behind?". For each question, a cluster
 * repeats one round, which is a short sequence of phases.
 */
import type { LeakLoad } from "../../../testing/maelstrom/workload.ts";
import {
  isAboutReplies,
  type Question,
  type ReplyQuestion,
} from "./questions.ts";

/** A part of a round. Its request counts are totals for the whole cluster. */
export interface Phase {
  /**
   * Whether all messages between nodes are lost. With `silencesServices`,
   * requests to services are lost instead.
   */
  loses: boolean;
  /**
   * The fate of the replies from peers, or with `silencesServices` from
   * services. A late reply, or the copy of a repeated one, is held back.
   */
  replies?: ReplyQuestion | "lost" | undefined;
  /**
   * The number of replies with that fate. The default is
   * `THRESHOLDS.late.mostReplies`.
   */
  maxReplies?: number;
  /** The held replies that arrive at the end of the busy part. */
  releases?: "all" | "some";
  /** The number of requests with new data. */
  writes?: number;
  /**
   * Whether all nodes get each new value at the same moment. Counters, Kafka
   * and lists don't allow that. Their lost values can therefore hide a leak in
   * the source line that stores them.
   */
  writesToAll?: boolean;
  /** The number of requests that add no data. */
  reads?: number;
}

export type Round = readonly Phase[];

/** The durations of a phase's two parts. Requests are sent in the busy part. */
export const PHASE_MS = { busy: 2000, idle: 1000 } as const;

/** In a wait, one round in this many has a read. */
const ROUNDS_PER_READ = 10;

/** A round without requests or faults. */
export const IDLE: Round = [{ loses: false }];

/** The numbers of requests in each kind of phase. */
const REQUESTS = {
  busy: { writes: 36, reads: 12 },
  /**
   * A few values must still arrive from peers, so that the code that handles
   * them runs.
   */
  healed: { writes: 3 },
  readOnly: { reads: 144 },
  first: { writes: 12 },
} as const;

/** Returns the round that the cluster under test repeats for a question. */
export function roundOf(question: Question, load: LeakLoad): Round {
  const busy = busyPhaseOf(load);
  const healed = { loses: false, ...REQUESTS.healed };
  if (question === "lost") return [{ ...busy, loses: true }, healed];
  if (isAboutReplies(question)) {
    return [{ ...busy, replies: question }, { ...healed, releases: "all" }];
  }
  return [{ loses: question === "outage", ...REQUESTS.readOnly }];
}

/** Returns a phase with new data, and without faults. */
export function busyPhaseOf({ isIdempotent = false }: LeakLoad): Phase {
  // If all nodes get each value from a client, they have the same data with and
  // without faults.
  return { loses: false, writesToAll: isIdempotent, ...REQUESTS.busy };
}

/**
 * Returns a round that gives the nodes some data, for a question whose usual
 * round has only reads.
 */
export function firstRoundOf(question: Question): Round {
  return [{ loses: question === "outage", ...REQUESTS.first }];
}

/**
 * Returns the round of each control cluster that a question needs. A control
 * gets the same requests as the cluster under test, without the fault in
 * question.
 */
export function controlsOf(question: Question, round: Round): Round[] {
  if (question === "healthy" || question === "outage") return [];
  if (question !== "late") return [withoutFaults(round)];
  // A late reply also causes a timeout, and often a retry. The second control
  // has the timeouts and retries too, so that only the reply's arrival makes
  // the difference.
  const unanswered = round.map((phase): Phase => (
    { ...phase, replies: phase.replies ? "lost" : undefined }
  ));
  return [withoutFaults(round), unanswered];
}

export function withoutFaults(round: Round): Round {
  return round.map((phase) => ({ ...phase, loses: false, replies: undefined }));
}

/**
 * Returns the rounds of a wait, which have the losses of `round`. Each node
 * still gets a read now and then, because many nodes remove old entries only
 * when a request arrives, and some drop everything once their clients are gone.
 */
export function waitOf(count: number, round: Round): Round[] {
  return Array.from(
    { length: count },
    (_, i) =>
      round.map(({ loses }) => ({
        loses,
        reads: i % ROUNDS_PER_READ === 0 ? 1 : 0,
      })),
  );
}

/** Returns `count` times the same round. */
export function repeated(count: number, round: Round): Round[] {
  return Array.from({ length: count }, () => round);
}

/** Returns how often a round must be played to last at least `ms`. */
export function roundsIn(ms: number, round: Round): number {
  return Math.ceil(ms / lengthOf(round));
}

/** Returns the duration of a round in ms. */
export function lengthOf(round: Round): number {
  return round.length * (PHASE_MS.busy + PHASE_MS.idle);
}
