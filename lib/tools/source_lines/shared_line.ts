/**
 * Finds the code behind a shared line, which is a line of output with several
 * messages. The mistake is in the call that writes, even if all messages pass
 * through that call.
 */
import type { SentBy } from "../diagnosis/analysis/source_lines.ts";
import type { Rejection } from "../runner/network.ts";
import { listLeadingTypes } from "../runner/shared_lines.ts";
import type { ObservedRun } from "./observed_run.ts";
import { keyOf } from "./place_key.ts";
import { findPrintedStacks } from "./printed_stacks.ts";
import { quoter } from "./quoter.ts";
import type { SourceFiles } from "./source_files.ts";

/**
 * Returns the call that has written the first message of a shared line. If the
 * repeat has no such line, that is the call which writes all messages of the
 * type. The list is empty unless exactly one call fits.
 */
export function findSharedLinePrinter(
  { sharedLine, nodes: [src] }: Rejection,
  run: Pick<ObservedRun, "printed" | "processes">,
  files: SourceFiles,
): SentBy[] {
  const stacks = findPrintedStacks(run.printed);
  const ofSameType = run.printed.flatMap(({ text }, i) => {
    const [place] = stacks[i] ?? [];
    const types = listLeadingTypes(text);
    const fits = types.length > 0 && types[0] === sharedLine?.type;
    return place && fits ? { place, isShared: types.length > 1 } : [];
  });
  const shared = ofSameType.filter(({ isShared }) => isShared);
  const candidates = shared.length > 0 ? shared : ofSameType;
  const places = new Map(candidates.map(({ place }) => [keyOf(place), place]));
  const [place, rival] = places.values();
  if (place === undefined || rival !== undefined) return [];
  return [{ role: "rejected", src, stack: [quoter(run, files)(place)] }];
}
