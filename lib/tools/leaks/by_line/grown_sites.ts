/**
 * Selects the sites that a verdict lists, and computes their growth. A site is
 * a place that holds memory, usually a source line. The "run without loss" is a
 * control cluster that gets the same requests, but loses no messages.
 */
import { isNonEmpty } from "../../../util/non_empty.ts";
import type { Site } from "../../languages/runtime.ts";
import type { GrownSite } from "../verdict.ts";
import {
  changeOf,
  countRequests,
  gainOf,
  lastTwo,
  type LineSample,
  siteOf,
  type Span,
  spanOf,
} from "./samples.ts";
import { visibleBytes } from "./sensitivity.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** Returns the sites that have grown in a span. */
export function grownSites(
  ids: readonly string[],
  { from, to }: Span,
): GrownSite[] {
  const sites = ids.map((id) => {
    const site: GrownSite = {
      ...siteOf(id, to),
      objects: gainOf([id], from, to, "objects"),
      bytes: gainOf([id], from, to, "bytes"),
    };
    if (to.control) site.withoutLoss = changeOf(id, from.control, to.control);
    return site;
  }).filter(({ bytes }) => bytes > 0);
  // List goroutines, tasks, threads and callbacks first: they are usually what
  // keeps the other memory alive.
  return [
    ...sites.filter(isWaiter),
    ...sites.filter((site) => !isWaiter(site)),
  ];
}

/** Whether a site is a line with goroutines, tasks, threads or callbacks. */
function isWaiter({ unit, file }: Site): boolean {
  return Boolean(unit && file);
}

/**
 * Returns the sites that have grown both with and without loss, the largest
 * first.
 */
export function dataSites(samples: readonly LineSample[]): GrownSite[] {
  const span = spanOf(samples);
  if (!span || !isNonEmpty(samples)) return [];
  const { from, to } = span;
  // Stored data takes at least one pointer per request, and `bytesPerEvent` is
  // half a pointer. Smaller growth is just a buffer that was enlarged.
  const pointerBytes = 2 * THRESHOLDS.bytesPerEvent * countRequests(span);
  const leastBytes = Math.max(visibleBytes(samples), pointerBytes);
  return Object.entries(to.live).map(([id, { site }]) => {
    const lossy = changeOf(id, from.live, to.live);
    const control = changeOf(id, from.control, to.control);
    const objects = Math.min(lossy.objects, control.objects);
    return { ...site, objects, bytes: Math.min(lossy.bytes, control.bytes) };
  }).filter(({ bytes }) => bytes >= leastBytes)
    .sort((x, y) => y.bytes - x.bytes);
}

/**
 * Returns the goroutines, tasks and threads that wait only in the run with
 * loss, and whose number doesn't grow.
 */
export function stuckSites(samples: readonly LineSample[]): GrownSite[] {
  const latest = lastTwo(samples.filter(({ isQuiet }) => !isQuiet));
  if (!latest) return [];
  const [before, busy] = latest;
  return Object.entries(busy.live).filter(([id, { site, objects }]) => {
    // A site with a variable holds callbacks, which block nothing.
    if (!isWaiter(site) || site.variable) return false;
    const isOnlyWithLoss = busy.control?.[id] === undefined;
    return isOnlyWithLoss && objects === before.live[id]?.objects;
  }).map(([, { site, ...amounts }]) => ({ ...site, ...amounts }));
}

export function totalBytes(sites: readonly GrownSite[]): number {
  return sites.reduce((sum, { bytes }) => sum + bytes, 0);
}
