/** Lists the kinds of bugs that a valid run can't rule out. */
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { addedArguments } from "../../runner/samples/words.ts";
import { missedCases } from "../words/gap_words.ts";
import { type Note, uncheckedNote } from "../words/note.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { EndedRun } from "../examine.ts";

/** Returns all of them, for a report. */
export function uncheckedOf(ended: EndedRun): string[] {
  const { options, blindSpots = [], search } = ended;
  if (search) return ["other seeds (use --seeds)", ...blindSpots];
  const { leakLoad } = WORKLOADS[options.workload]?.create(options) ?? {};
  return [
    ...dutiesOf(ended),
    "rare orders of messages, as a test tries only one (use gyre sim)",
    "most races between threads",
    ...missingConditions(ended),
    options.named && leakLoad ? "leaks (use gyre leaks)" : "leaks",
  ];
}

/** Names those that a user may not expect, for the terminal. The note on a workload's duties includes races. */
export function uncheckedNotes(ended: EndedRun): Note[] {
  const { options: { workload }, blindSpots = [] } = ended;
  const duties = dutiesOf(ended);
  if (duties.length === 0) {
    return blindSpots.length > 0
      ? [uncheckedNote(joinWithAnd(blindSpots))]
      : [];
  }
  const all = [
    ...duties,
    `races around messages and sleeps (use gyre sim -w ${workload})`,
    "other races between threads",
    `memory that the counts leave out, such as old timestamps (use gyre leaks -w ${workload})`,
  ];
  return [uncheckedNote(all.join("; "))];
}

/** Returns the requirements of the workload that the run has not checked. */
function dutiesOf({ result, options }: EndedRun): string[] {
  const { unchecked = [] } = WORKLOADS[options.workload]?.create(options) ?? {};
  const added = addedArguments(result.samples ?? []);
  const asTyped = added
    ? [`the sample cases without ${added}, which Gyre added for them`]
    : [];
  return [...asTyped, ...missedCases(result), ...unchecked];
}

function missingConditions({ result, options }: EndedRun): string[] {
  const { length: nodes } = options.nodeIds;
  const had = (...kinds: string[]) =>
    result.causedFaults.some(({ kind }) => kinds.includes(kind));
  const faults = [
    ...nodes > 1 && !had("partition") ? ["partitions"] : [],
    ...had("kill", "crash") ? [] : ["restarts of nodes"],
  ];
  return [
    ...nodes === 1 ? ["several nodes, as this run had only one"] : [],
    ...faults.length > 0
      ? [`${joinWithAnd(faults)}, as this run had none`]
      : [],
  ];
}
