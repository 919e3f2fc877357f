/** The result of a test. */
import type { DataKind } from "../../testing/checkers/data_kind.ts";
import type { Finding, HistoryEntry } from "../../testing/checkers/history.ts";
import type { Sightings } from "../../testing/checkers/propagation.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { NodeFiles } from "../process/node_files.ts";
import type { Coverage } from "../languages/runtime.ts";
import type { Leadership } from "../../testing/elections/leader_watch.ts";
import type {
  ModuleCause,
  RaftCause,
} from "../../testing/causes/detectors/cause.ts";
import type { RetryLoop } from "../../testing/causes/messages/retry_loop.ts";
import type { TraceEvent } from "../../testing/trace/event.ts";
import type { Lag } from "./lag.ts";
import type { ThreadError, TimedError } from "./log_errors.ts";
import type { LoggedMistake } from "./logged_mistakes.ts";
import type { CausedFault } from "./nemesis.ts";
import type { Rejection, SentMessage } from "./network.ts";
import type { SampleResult } from "./samples/check.ts";
import type { Race } from "./threads/races.ts";
import type { Stacks } from "./threads/stacks.ts";
import type { ThreadSwitch } from "./threads/switch.ts";

/** The result of a test. */
export interface TestResult
  extends Judgement, Conditions, Traffic, NodeErrors, NodeEvidence, Timing {}

/** The outcome of a test, and the checks behind it. */
interface Judgement {
  /**
   * "failed" means that the test could not go on, such as after a crash.
   * "unknown" means that a check had no verdict, the test was interrupted, or a
   * node can't be simulated.
   */
  outcome: "valid" | "invalid" | "unknown" | "failed";
  /** The reason why the test ended early. */
  failure: string | undefined;
  /**
   * Whether the test left out requests because it was bound to fail. With the
   * option `stopsIfMalformed`, a likely failure is enough.
   */
  stoppedEarly?: true | undefined;
  /** Whether a node did something that works only in real time. */
  needsRealTime?: boolean;
  /** The results of the workload's checks, or the failure of the set-up. */
  findings: readonly Finding[];
  /** The problems that only checks stricter than Maelstrom's found. */
  hints: readonly Finding[];
  /**
   * The results of the workload's samples: fixed inputs with expected outputs.
   */
  samples?: readonly SampleResult[];
  /**
   * The causes of a simulation's problem. A program's causes are derived later
   * from `messages`.
   */
  causes?: readonly ModuleCause[];
  /** The first rule of Raft that a simulation has broken, if it has passed and keeps no messages. */
  brokenRule?: RaftCause | undefined;
}

/** The conditions under which the nodes ran. */
interface Conditions {
  /** The nodes' ids. */
  nodes?: readonly string[] | undefined;
  /** The faults that the nemesis caused. */
  causedFaults: readonly CausedFault[];
  /**
   * The kinds of bugs that the test could reveal in each node, or `undefined`
   * where that is unknown. It is empty after a test in real time, unless that
   * belongs to a search.
   */
  coverage?: readonly (Coverage | undefined)[] | undefined;
  /** The leaders that the run has seen. Set only if it has forced elections. */
  leadership?: Leadership | undefined;
  /** The reads at the end of the run. Set only if it has forced elections. */
  finalReads?: readonly HistoryEntry[] | undefined;
  /** Whether a search has paused threads of a program in Python. */
  hasPauses?: boolean;
  /**
   * Whether this is a run of `gyre sim`, which has too few requests for counts
   * per request to mean anything.
   */
  isShort?: boolean;
}

/** The clients' operations, and the messages on the network. */
interface Traffic {
  /** All operations. */
  history: readonly HistoryEntry[];
  /** For each addition to a set, its sightings in the reads whose results `history` lacks. */
  unkeptSightings?: ReadonlyMap<HistoryEntry, Sightings>;
  /** The kind of the workload's data, which selects the explanations. */
  dataKind?: DataKind | undefined;
  /**
   * The indices of the operations without a reply that got one when they were
   * sent again.
   */
  answeredAgain?: readonly number[] | undefined;
  /**
   * The messages of the set-up, if that has ended. Their times are negative.
   */
  setUp?: readonly SentMessage[];
  /**
   * The messages that were sent after the set-up; the first ones, if there are
   * very many.
   */
  messages: readonly SentMessage[];
  /** The number of all messages after the set-up. */
  messageCount: number;
  /**
   * The number of messages between nodes, and with services, during the whole
   * test.
   */
  messagesBetweenNodes: number;
  /**
   * The first message that was held back because its receiver had not yet
   * answered `init`.
   */
  heldBack?: Message | undefined;
  /** The nodes' output that Maelstrom doesn't accept. */
  rejections: readonly Rejection[];
  /** The first loop of retries that virtual time has slowed down. */
  slowedLoop?: RetryLoop | undefined;
  /** The loop of retries that has ended the test. */
  endlessLoop?: RetryLoop | undefined;
}

/** The errors that have ended a node's thread, process or pipe. */
export interface NodeErrors {
  /** The uncaught error of a thread at which a node fell silent, or else the first one. */
  threadError?: ThreadError | undefined;
  /** A few uncaught errors from other lines of code. */
  otherThreadErrors?: ThreadError[] | undefined;
  /** The first crash of a node. */
  crash?: NodeCrash | undefined;
  /**
   * The trace events "eof", "exit" and "unfinished": closed inputs, crashes,
   * and output without a line break.
   */
  pipeEvents: readonly TraceEvent[];
}

/** Further evidence from the nodes' logs, threads and files. */
interface NodeEvidence {
  /** For each node, an error in its log, or else the last warning. */
  warnings: Readonly<Record<string, TimedError>>;
  /** The first warnings of Gyre's library about its wrong use. */
  mistakes?: readonly LoggedMistake[];
  /** The data races that the nodes' detectors have reported. */
  races?: readonly Race[];
  /** The stacks of the nodes that seemed to be stuck. */
  stacks?: readonly Stacks[];
  /**
   * The thread switch that the failure needs, if experiments have shown one.
   */
  threadSwitch?: ThreadSwitch | undefined;
  /** The id of the node that was in an endless loop when the test ended. */
  looping?: string | undefined;
  /** The files that the nodes have left in their working directory. */
  files?: NodeFiles | undefined;
}

/** The times of a test, and Gyre's own delays. */
interface Timing {
  /**
   * The time of the first request on the machine's clock, in µs. The other
   * times count from it.
   */
  startUs?: number;
  /** The duration of the load, in ms. */
  loadMs: number;
  /** The duration of the whole test in its own time, real or virtual, in ms. */
  elapsedMs: number;
  /** In real time: the delays of Gyre's own timers during the load. */
  lag?: Lag | undefined;
  /** In real time: the longest delay of Gyre's timers in any phase, in ms. */
  longestLagMs?: number | undefined;
}

/**
 * The unexpected end of a process. Its `text` is the error in its log, or says
 * that there is none.
 */
export interface NodeCrash extends ThreadError {
  /**
   * The way in which the process ended, such as "crashed: it exited with code
   * 2".
   */
  how: string;
  /** Whether the process exited with code 0 before it had printed a line. */
  isEarlyEnd?: boolean;
  /** The lines that the node may have been handling, in the order of their arrival. */
  lastInputs?: readonly string[];
}

/** Returns the names of the checks that a test had evidence for. */
export function listChecks({ findings, hints }: TestResult): Set<string> {
  return new Set([...findings, ...hints].map(({ check }) => check));
}
