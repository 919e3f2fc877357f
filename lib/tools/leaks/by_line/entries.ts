/**
 * Estimates how many entries of a collection are behind the memory of a site,
 * which is a place that holds memory, usually a source line.
 */
import { countEvents, levelOf, type LineSample, siteOf } from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

/**
 * Whether a site consists of large blocks, such as hash tables, so that its
 * number of objects doesn't reveal its number of entries. A probe that only
 * samples allocations reports no objects, so all its sites count as tables.
 */
export function isTable(id: string, sample: LineSample): boolean {
  const objects = levelOf(id, sample, "objects");
  if (objects > 0 && countsEntries(id, sample)) return false;
  const bytes = levelOf(id, sample);
  const hasLargeObjects = bytes >= objects * THRESHOLDS.objectBytes;
  return hasLargeObjects;
}

/**
 * Whether a probe counts the entries of a site themselves, such as threads or
 * the items of a variable.
 */
function countsEntries(id: string, sample: LineSample): boolean {
  const site = siteOf(id, sample);
  return Boolean(site?.unit ?? site?.variable);
}

/**
 * Estimates the number of entries that the growing sites have in each node. An
 * entry may consist of several objects.
 */
export function estimateEntries(
  ids: readonly string[],
  sample: LineSample,
): number {
  const events = countEntryEvents(sample);
  const estimates = ids.map((id) => {
    if (isTable(id, sample)) return events;
    const objects = levelOf(id, sample, "objects");
    return countsEntries(id, sample) ? objects : Math.min(objects, events);
  });
  // A bounded table looks like a leak until it is full. Take the smallest estimate,
  // so that the verdict never rules out a bound that the run hasn't reached.
  return Math.ceil(Math.min(...estimates) / sample.nodes);
}

/** Counts the events so far that could each have added an entry. */
function countEntryEvents(sample: LineSample): number {
  // In a run with late or repeated replies, those replies are the events.
  if (sample.released > 0) return sample.released;
  // Nodes that are stuck lose few messages, but each request may add an entry.
  return Math.max(countEvents(sample), sample.writes);
}
