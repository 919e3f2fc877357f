/**
 * Chooses the colours of a report on a leak. A growing site (a place that holds
 * memory) has the same colour in the code and in the chart.
 */
import { groupBy } from "../../util/group_by.ts";
import {
  MAX_SITES,
  siteLocation,
  withoutRepeats,
} from "./by_line/words/sites.ts";
import type { GrownSite, LeakResult } from "./verdict.ts";

/** The colours that curves take in turn. */
const COLOURS = ["accent", "mark", "good", "violet", "teal"];
/** The colour of the first site of a leak, which the verdict blames. */
const BLAMED = "var(--bad)";
/** The colour of a site that has no curve. */
const UNPLOTTED = "var(--soft)";

/** The sites that share a curve, because they have the same label. */
export interface SiteGroup {
  label: string;
  colour: string;
  sites: readonly GrownSite[];
}

/** Returns the colour of the curve with an index. */
export function curveColour(index: number): string {
  return `var(--${COLOURS[index % COLOURS.length]})`;
}

/** Returns the groups of sites that get a curve. */
export function groupSites(
  { verdict, byLine }: Pick<LeakResult, "verdict" | "byLine">,
): SiteGroup[] {
  const groups = [...groupBy(withoutRepeats(byLine?.sites ?? []), labelOf)];
  const blamed = verdict.verdict === "leak" ? [BLAMED] : [];
  return groups.slice(0, MAX_SITES).map(([label, sites], index) => ({
    label,
    colour: blamed[index] ?? curveColour(index - blamed.length),
    sites,
  }));
}

/** Returns the colour of a site's line in the code. */
export function colourOfSite(
  site: GrownSite,
  groups: readonly SiteGroup[],
): string {
  const group = groups.find(({ label }) => label === labelOf(site));
  return group?.colour ?? UNPLOTTED;
}

function labelOf(site: GrownSite): string {
  const libraryRemark = site.dependency ? "in a library" : "";
  const detail = site.unit ?? site.variable ?? libraryRemark;
  return `${siteLocation(site)} ${detail}`;
}
