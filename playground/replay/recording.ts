/** The format of a recorded run, which a report embeds for its player. */
import type { CausedFault } from "../../lib/tools/runner/nemesis.ts";
import type { SentMessage } from "../../lib/tools/runner/network.ts";
import { toTraceLines } from "../../lib/tools/runner/trace.ts";

/** A recorded run, in the form that the player uses. */
export interface Recording {
  /** The nodes' ids. */
  nodes: readonly string[];
  /** The lines of the run's trace, in chronological order. */
  trace: readonly string[];
  /** The time at which the player starts, in ms. */
  startMs: number;
  /** The nodes, clients and services involved in the problem. */
  involved?: readonly string[];
  /** The labels of the messages that the report blames, by their numbers. */
  labels?: ReadonlyMap<number, string>;
  /** The nodes' log lines, in the order of time. */
  logs?: readonly { atMs: number; node: string; text: string }[];
}

/**
 * A recording as JSON. JSON has no `Infinity`, so a fault that never ended has
 * `untilUs: null`.
 */
export interface StoredRecording extends Omit<Recording, "trace" | "labels"> {
  /** A blamed message has its label in `blame`. */
  messages: readonly (SentMessage & { blame?: string })[];
  faults:
    readonly (Omit<CausedFault, "untilUs"> & { untilUs: number | null })[];
}

/** Turns the messages and faults of a stored recording into a trace. */
export function withTrace(
  { messages, faults, ...rest }: StoredRecording,
): Recording {
  const timedFaults = faults.map((fault) => ({
    ...fault,
    untilUs: fault.untilUs ?? Infinity,
  }));
  const labels = new Map<number, string>();
  for (const [m, { blame }] of messages.entries()) {
    if (blame !== undefined) labels.set(m, blame);
  }
  return { ...rest, labels, trace: toTraceLines(messages, timedFaults) };
}
