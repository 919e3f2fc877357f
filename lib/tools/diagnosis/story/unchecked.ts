/** Lists the kinds of bugs that a valid run can't rule out. */
import type { Unchecked } from "../../../testing/maelstrom/built_in.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { listChecks } from "../../runner/result.ts";
import { addedArguments } from "../../runner/samples/words.ts";
import type { EndedRun } from "../examine.ts";
import { missedCases } from "../words/gap_words.ts";
import { type Note, uncheckedNote } from "../words/note.ts";
import { abridgeUnchecked } from "../words/unchecked_words.ts";

/** Returns the full list, for a report. */
export function listUnchecked(ended: EndedRun): string[] {
  const { blindSpots = [], search } = ended;
  if (search) return ["other seeds (use --seeds)", ...blindSpots];
  const requirements = listUncheckedRequirements(ended);
  return [
    ...requirements?.major ?? [],
    "rare orders of messages, as a test tries only one",
    "most races between threads",
    ...listMissingConditions(ended),
    "leaks",
    ...requirements?.minor ?? [],
  ];
}

/**
 * Returns a note for the terminal, if the run has limits that a user may not expect.
 * Unchecked requirements of the workload come with the general limits of a test. Without
 * such requirements, the note names only the blind spots of virtual time or a search.
 */
export function uncheckedNotes(ended: EndedRun): Note[] {
  const { blindSpots = [], invocation } = ended;
  const requirements = listUncheckedRequirements(ended);
  if (requirements === undefined) {
    return blindSpots.length > 0
      ? [uncheckedNote(joinWithAnd(blindSpots), ["sim"])]
      : [];
  }
  const limits = [
    ...requirements.major,
    "races between messages, sleeps and threads",
    "other memory that the node keeps",
    ...requirements.minor,
  ];
  const text = abridgeUnchecked(limits, invocation.isVerbose);
  return [uncheckedNote(text, ["sim", "leaks"])];
}

/** Returns the requirements that the run has not checked, if its workload lists any. */
function listUncheckedRequirements(
  { result, options }: EndedRun,
): Unchecked | undefined {
  const workload = findWorkload(options.workload)?.create(options);
  const unchecked = workload?.listUnchecked?.(listChecks(result));
  if (unchecked === undefined) return undefined;
  const added = addedArguments(result.samples ?? []);
  const originalSamples = added
    ? [`the sample cases without ${added}, which Gyre added for them`]
    : [];
  const major = [
    ...missedCases(result),
    ...originalSamples,
    ...unchecked.major,
  ];
  return { ...unchecked, major };
}

/** Returns the conditions that the run never put the nodes in. */
function listMissingConditions({ result, options }: EndedRun): string[] {
  const nodeCount = options.nodeIds.length;
  const kinds = new Set(result.causedFaults.map(({ kind }) => kind));
  const missingFaults: string[] = [];
  if (nodeCount > 1 && !kinds.has("partition")) {
    missingFaults.push("partitions");
  }
  if (!kinds.has("kill") && !kinds.has("crash")) {
    missingFaults.push("restarts of nodes");
  }

  const conditions: string[] = [];
  if (nodeCount === 1) {
    conditions.push("several nodes, as this run had only one");
  }
  if (missingFaults.length > 0) {
    conditions.push(`${joinWithAnd(missingFaults)}, as this run had none`);
  }
  return conditions;
}
