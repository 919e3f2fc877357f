/**
 * The result of a test as plain data: the contents of `results.json`.
 * `Diagnosed` in ../diagnose.ts and `StoredResults` in
 * ../../report/store/results.ts add the file's other fields. Texts and values of
 * more than 2,000 characters are shortened, but `messages.jsonl` has the whole
 * messages.
 */
import type { Finding } from "../../../testing/checkers/history.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import type { Gap } from "../../../testing/maelstrom/gaps.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import type { ErrorReplies } from "./error_replies.ts";
import type { Figures } from "./figures.ts";
import type { LateRun } from "./lag.ts";
import type { MissingReplies } from "./missing_replies.ts";
import type { Reservation } from "./reservations.ts";
import type { ReplyPace } from "./slow_replies.ts";
import type { Stuck } from "./stuck.ts";
import type { TrafficFigures } from "./traffic_figures.ts";

/** The challenge that a command line names. */
export interface ChosenChallenge {
  /** Its number, such as "3d". */
  id: string;
  /** The flags that make the test differ from the official one. */
  changed: readonly string[];
  /** Those of them that can make the challenge easier, if there are any. */
  weakened?: readonly string[] | undefined;
}

/** A figure, compared with the limit of a challenge. */
export interface CheckedLimit {
  figure: keyof Limits;
  /** The measured value, or `undefined` if the figure could not be measured. */
  value: number | undefined;
  limit: number;
  met: boolean;
  /** Set if the limit was missed, but Gyre's own delays or bounds may be the reason. */
  doubtful?: true;
}

/** The result of a test. */
export interface Summary {
  /** The command line, for a shell. The values of `--env` are hidden. */
  command: string;
  seed: number;
  /** The date on which the virtual clock started; undefined in real time. */
  date: string | undefined;
  workload: string;
  challenge: ChosenChallenge | undefined;
  /** The number of nodes. Earlier versions of Gyre did not store it. */
  nodeCount?: number;
  /** Whether the test ran with `--strict`. */
  strict: boolean;
  /** Maelstrom's verdict, which ignores limits and hints. */
  verdict: TestResult["outcome"];
  /** Whether the run is valid, meets all limits, and, if it is strict, has no stuck node, no hint that shows a mistake, and no weakened option. */
  passed: boolean;
  /**
   * The facts that weaken a pass, by importance. Earlier versions of Gyre did
   * not store them.
   */
  reservations?: readonly Reservation[];
  /** The reason why the test ended early. */
  failure: string | undefined;
  /** Whether the test left out requests, because its failure was certain. */
  stoppedEarly?: true | undefined;
  findings: readonly Finding[];
  /** The thread switch that triggers the failure, if `gyre sim` found one. */
  threadSwitch?: TestResult["threadSwitch"];
  /** The first outputs of nodes that Maelstrom doesn't accept. */
  rejectedOutput: readonly Rejection[];
  /** The problems of a valid run that Maelstrom overlooks. */
  hints: readonly string[];
  /** The reason why a valid run proves less than it should. */
  gap?: Gap | undefined;
  /** The errors that clients got in a valid run. */
  errorReplies?: readonly ErrorReplies[] | undefined;
  /** The requests of a valid run that got no reply in time. */
  missingReplies?: readonly MissingReplies[] | undefined;
  /** Set if slow replies have cost a valid run most of its requests. */
  slowReplies?: ReplyPace | undefined;
  /** Set if the partitions of a valid run always left a path between all nodes. */
  lacksSplit?: true | undefined;
  /** The nodes that have stopped answering. */
  stuck?: Stuck | undefined;
  figures: Figures;
  /**
   * A breakdown of the messages, which explains the figures. Runs stored by
   * earlier versions lack it.
   */
  traffic?: TrafficFigures;
  limits: readonly CheckedLimit[];
  /**
   * A missed limit that is left out of `limits`, because the test's options
   * inflate its figure.
   */
  inflated?: CheckedLimit | undefined;
  /** Gyre's own delays, if they were long enough to change the figures. */
  late?: LateRun | undefined;
  /**
   * Set if the run would have passed except for missed limits that are all
   * `doubtful`.
   */
  undecided?: true | undefined;
  /** The duration of the whole test. */
  durationMs: number;
  /** The test's duration on the virtual clock; undefined in real time. */
  virtualMs: number | undefined;
}

/** Returns the outcome that the exit code shows. A missed limit or a failure under `--strict` counts as invalid. */
export function gradeOf(
  { verdict, passed, undecided }: Summary,
): TestResult["outcome"] {
  if (verdict !== "valid" || passed) return verdict;
  return undecided ? "unknown" : "invalid";
}

/** Returns the figures that a challenge may limit. */
export function limitedFigures(
  { messagesPerOperation, stableLatenciesMs }: Figures,
): Record<keyof Limits, number | undefined> {
  return {
    messagesPerOperation,
    medianLatencyMs: stableLatenciesMs?.[0.5],
    maximumLatencyMs: stableLatenciesMs?.[1],
  };
}
