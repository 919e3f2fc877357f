/**
 * The thresholds of a leak check with probes, each with its reason. The check
 * repeats rounds of requests and faults for each question (such as "do lost
 * messages leave memory behind?"), and a probe in each node reports the memory
 * of every site (usually a source line).
 */
import type { LeakOptions } from "../sample.ts";

export const THRESHOLDS = {
  /**
   * The time that Gyre waits for a node's timeouts to expire. A longer timeout
   * can look like a leak. The wait is shorter in real time, where the user has
   * to sit through it.
   */
  deadlineMs: { virtual: 600_000, real: 60_000 },
  /**
   * Steady growth must last this long before Gyre waits for timeouts. Memory
   * with a timeout of up to a minute has levelled off by then, which saves the
   * wait.
   */
  steadyMs: { virtual: 90_000, real: 40_000 },
  /**
   * The interval of a slow timer. In virtual time, a healthy cluster passes
   * only after three such intervals.
   */
  slowTimerMs: 30_000,
  /** Memory for a lost message lingers if it stays for longer than this. */
  lingersMs: 120_000,
  /**
   * A table that stops growing at this many entries is not a leak.
   * `--table-limit` overrides this.
   */
  tableLimit: 10_000,
  /**
   * The fraction of the remaining time that a question may spend on reaching
   * `tableLimit`. The rest is needed for the wait for timeouts, and for
   * confirming the leak with all nodes.
   */
  timeShare: 0.4,
  /** The losses that Gyre needs before it reports "No leak". */
  lost: {
    /**
     * The minimum number of lost messages. Tables grow in jumps, so fewer may
     * cause no visible growth.
     */
    messages: 300,
    /**
     * The minimum number of lost RPCs, if there are any. Lost heartbeats don't
     * count, because they have no callbacks that could leak.
     */
    rpcs: 100,
    /**
     * The size of the smallest callback. With a sampling probe, enough messages
     * must be lost for a leak of this size per message to exceed the noise.
     */
    bytesEach: 50,
  },
  /** Late and repeated replies. */
  late: {
    /**
     * The shortest delay. It exceeds the usual timeouts of up to 5 s, and in
     * virtual time one of a minute.
     */
    delayMs: { virtual: 65_000, real: 6000 },
    /** The number of such replies that makes a table grow visibly. */
    replies: 100,
    /**
     * The most replies that one phase delays or repeats. Without a limit, eager
     * retries would flood the network.
     */
    mostReplies: 1000,
    /**
     * With this many phases of late replies, a trial in real time ends before
     * the other questions.
     */
    realTimePhases: 3,
    /**
     * The first number of made-up replies. It makes even a table of bare ids
     * grow visibly.
     */
    firstImitations: 1000,
    /**
     * The number of made-up replies for each entry of `tableLimit`. Half of
     * them fill a table, even one with the 16,384 ids that Gyre's own node
     * remembers. The other half shows that it stays full.
     */
    imitationsPerEntry: 4,
  },
  /**
   * If too few messages have been lost after this many rounds, Gyre gives up
   * without a verdict. Nodes that gossip twice a minute need nearly all of them.
   */
  rounds: 1024,

  /**
   * Growth counts if it reaches this many bytes per lost message or request.
   * That is half of the smallest possible leak, one 8-byte pointer per event.
   */
  bytesPerEvent: 4,
  /**
   * Growth also counts if it reaches this many bytes per node and round,
   * however many events there were. Less may be legitimate, such as a log entry
   * for each election. A healthy cluster has no elections, so there the amount
   * applies to each `slowTimerMs` instead of each round.
   */
  bytesPerRound: 200,
  /** The memory that a correct node may keep for each election. */
  election: {
    /** The most objects for each node and round. A split vote needs a second one. */
    objects: 2,
    /** The fewest lost messages for each object. Elections follow lost heartbeats. */
    messagesEach: 4,
  },
  /**
   * A size of n bytes may vary by `noise` × √n by chance. This applies to
   * sampled sizes, and to comparing the data of two runs.
   */
  noise: 32,
  /**
   * A thread or an open file counts as this many bytes, so that one for each
   * node and round is a leak.
   */
  handleBytes: 512,
  /**
   * An object of at least this size is assumed to be a table with an unknown
   * number of entries.
   */
  objectBytes: 1000,

  /**
   * Growth is steady if its rate changes between samples by a factor within
   * these bounds. They are wide because tables grow in jumps.
   */
  speed: { least: 0.6, most: 4 },
  /**
   * The fraction that counts as "most", for example in "most of the growth also
   * occurs without loss" or "most requests got a reply".
   */
  most: 1 / 2,
  /**
   * A change below this fraction of a site's earlier growth is negligible. It
   * counts neither as a draining backlog nor as continued growth.
   */
  little: 1 / 8,

  /**
   * If each node sends more messages than this in a round, the run would be too
   * slow to give a verdict.
   */
  stormMessages: 10_000,
} as const;

type Paced = Pick<LeakOptions, "pace">;

/** Returns a run's kind of time. A run with a `pace` is in virtual time. */
export function timeOf({ pace }: Paced): "virtual" | "real" {
  return pace ? "virtual" : "real";
}

/** Returns the wait for timeouts, in ms. */
export function deadlineOf(options: Paced): number {
  return THRESHOLDS.deadlineMs[timeOf(options)];
}

/** Returns the shortest delay of late replies, in ms. */
export function delayOf(options: Paced): number {
  return THRESHOLDS.late.delayMs[timeOf(options)];
}
