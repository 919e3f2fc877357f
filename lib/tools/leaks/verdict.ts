/**
 * The results of `gyre leaks`. Their terms:
 *
 * - A probe is code inside a node that reports the memory of each site.
 * - A site is a place that holds memory, usually a source line.
 * - A question is one tested condition, such as lost messages.
 * - A round is a fixed sequence of requests and faults that a run repeats.
 */
import type { Cause } from "../../testing/causes/detectors/cause.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import type { LeakyLibrary, Site, Source } from "../languages/runtime.ts";
import type { Usage } from "../process/machine.ts";
import type { NodeErrors } from "../runner/result.ts";
import type { Stacks } from "../runner/threads/stacks.ts";
import type { Question } from "./by_line/questions.ts";
import type { LineSample } from "./by_line/samples.ts";
import type { Sample } from "./sample.ts";

/** The verdict that a resource keeps growing. */
export interface Leak {
  verdict: "leak";
  resource: keyof Usage;
  /**
   * The thing that the resource grows with: messages that are lost, late or
   * repeated, clients' requests, or only time. It is missing if the run ended
   * too early to tell.
   */
  per: "message" | "request" | "hour" | undefined;
  /** The growth for each message or request, or else in an hour. */
  each: number;
  /** The growth in an hour in which the node runs. */
  hourly: number;
  /** Whether the messages are RPCs of Maelstrom's Go library. */
  usesGoLibrary: boolean;
  /**
   * Set if requests start to leak only after a message was lost, for example
   * because a handler then holds a lock forever.
   */
  needsLoss?: true;
  /**
   * Set if the leak occurs only when a service doesn't answer, or answers late
   * or twice. Maelstrom's services always answer, and only once.
   */
  needsSilentService?: true;
}

/** A site whose memory has grown between the first and the last measurement. */
export interface GrownSite extends Site {
  objects: number;
  bytes: number;
  /**
   * The site's growth in the run without loss. If the site may hold data, this
   * has already been subtracted from `objects` and `bytes`.
   */
  withoutLoss?: { objects: number; bytes: number };
}

/**
 * Memory for lost messages that is freed eventually, but only after a very long
 * timeout.
 */
export interface Lingering {
  /** The sites, each with its excess over the run without loss. */
  sites: Readonly<NonEmpty<GrownSite>>;
  /** The approximate time from a loss until its memory is freed. */
  stayMs: number;
}

/**
 * The extent of a check with late and repeated replies that has found no leak.
 */
export interface LateReplies {
  /** The number of late and repeated replies that the nodes got. */
  count: number;
  /**
   * Whether memory grew with these replies, and no longer run has cleared it.
   */
  hasGrown?: boolean;
  /** The reason why the check has no result. */
  unchecked?: NoVerdict | undefined;
}

/** The findings of a run with probes. */
export interface ByLine {
  /** The questions that found no leak. */
  cleared: readonly Question[];
  /**
   * The question that found a leak, or that is undecided. `sites` has its
   * growing sites.
   */
  question?: Question;
  sites: readonly GrownSite[];
  /**
   * For a leak: a table with a limit above this many entries in each node would
   * look the same.
   */
  entries?: number;
  lingering?: Lingering | undefined;
  /**
   * For a leak that starts after a loss: the places where threads or tasks are
   * blocked, and may be holding up all later requests.
   */
  stuck?: readonly GrownSite[];
  /**
   * For a pass: the sites that have grown with new data, with and without loss.
   */
  data?: readonly GrownSite[];
  /** For a pass of nodes that have peers: the check of late replies. */
  lateReplies?: LateReplies | undefined;
  /** Whether the lost messages were requests to services. */
  silencesServices?: boolean | undefined;
  /**
   * For a pass of nodes that call services: the result of a further run in
   * which the services don't answer.
   */
  withSilentServices?: {
    verdict: NoLeak | NoVerdict;
    lost: number;
    lateReplies?: LateReplies | undefined;
    lingering?: Lingering | undefined;
  };
  nodes: number;
  /**
   * If this run had fewer nodes than the challenge: the full number, and
   * whether a run with that number confirmed the leak.
   */
  allNodes?: { nodes: number; outcome?: "confirmed" | NoVerdict };
  /**
   * Set if an earlier run with this smaller number of nodes had a leak that
   * this run didn't confirm.
   */
  leakedWith?: number;
  /**
   * A callback with a longer deadline than this can look like a leak, in ms.
   */
  deadlineMs: number;
  isRealTime: boolean;
}

/** The verdict that nothing kept growing. */
export interface NoLeak {
  verdict: "no-leak";
  /**
   * The number of messages during which memory didn't grow. These are messages
   * to peers or, if the node sends none, requests from clients and to services.
   */
  messages: number;
  bytes: number;
  /**
   * The smallest leak that the run would have shown, in bytes for each of those
   * messages. The memory in the report's chart has risen by less.
   */
  smallestLeak: number;
}

/** The result of a run that could not decide, with the reason. */
export type NoVerdict =
  & { verdict: "unknown" }
  & (
    | {
      reason:
        | "too-few"
        | "too-large"
        | "like-data"
        | "out-of-time"
        | "interrupted";
    }
    | { reason: "no-probe"; probeFailure?: string | undefined }
    | { reason: "failed"; failure: string; needsRealTime?: boolean }
    | { reason: "storm"; storm: Storm }
  );

/** A round in which the nodes sent too many messages to measure. */
export interface Storm {
  messages: number;
  /** Whether the messages between nodes were getting lost. */
  loses: boolean;
  flows: readonly Flow[];
  cause?: Cause | undefined;
}

/**
 * The messages of one type in a storm, and their directions, the most frequent
 * first.
 */
export interface Flow {
  type: string;
  share: number;
  directions: readonly { src: string; dest: string }[];
}

/** Statistics that explain why a run in virtual time was slow. */
export interface Effort {
  /** The real time of each kind of work. */
  ms: Record<"start" | "timers" | "messages" | "reports", number>;
  /** The number of times that a node has woken up without input. */
  wakeUps: number;
  /** The virtual time of the rounds, summed over the nodes. */
  nodeSeconds: number;
  messages: number;
  bytes: number;
}

export function failureOf(failure: string): NoVerdict & { reason: "failed" } {
  return { verdict: "unknown", reason: "failed", failure };
}

export type Verdict = Leak | NoLeak | NoVerdict;

/** A finished run. */
export interface LeakResult {
  verdict: Verdict;
  samples: readonly (Sample | LineSample)[];
  /** Missing if the program has no probe. */
  byLine?: ByLine;
  /** The source that the program was built from. */
  source?: Source | undefined;
  effort?: Effort;
  /**
   * The library that has caused a leak. Without `byLine`, Gyre knows only that
   * the program contains the library.
   */
  library?: LeakyLibrary | undefined;
  /** The reason why a program with a probe was judged by its size. */
  probeFailure?: string | undefined;
  /** The crashes of the nodes, and the first uncaught error of a thread. */
  errors?: NodeErrors | undefined;
  /** The stacks of a node that is in an endless loop, or has caused a storm. */
  stacks?: Stacks | undefined;
  /** The last lines of the first node's stderr. */
  log: readonly string[];
}

/** A finished run of a program that has a probe. */
export interface LineResult extends LeakResult {
  samples: readonly LineSample[];
  byLine: ByLine;
}
