/**
 * Formats the growing sites for a verdict of `gyre leaks`. A site is a place
 * that holds memory: usually a source line, but sometimes a variable or a
 * class.
 */
import { basename } from "node:path";
import { indentedTable } from "../../../util/columns.ts";
import { groupBy } from "../../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../../util/non_empty.ts";
import { ANONYMOUS, type Site } from "../../../languages/runtime.ts";
import { sourceLine } from "../../../source/source_line.ts";
import { amount, counted, rounded } from "../../amounts.ts";
import type { GrownSite } from "../../verdict.ts";
import { totalBytes } from "../grown_sites.ts";
import { leakyLibraryOf } from "../probes.ts";

/** The largest number of sites that a verdict lists. */
export const MAX_SITES = 5;
/**
 * Objects above this average size are probably collections, so their size is shown
 * instead of their number.
 */
const MAX_OBJECT_BYTES = 1000;
/** Matches "example.com/rpc.(*Client)", and captures the type. */
const GO_RECEIVER = /^.*\/\w+\.\(\*(\w+)\)/;
/** Matches the start of "tokio::sync::Mutex::lock". */
const RUST_MODULES = /^([a-z_]+::)+/;

/**
 * Returns the lines of a table of the first `MAX_SITES` sites.
 *
 * @param after The events during which the sites have grown, such as "224 lost
 * RPCs".
 * @param mayQuote Whether the table may show the source line of a site.
 */
export function siteTable(
  sites: readonly GrownSite[],
  after?: string,
  mayQuote: (site: Site) => boolean = () => true,
): string[] {
  const rows = siteRows(sites, after);
  const cells = rows.slice(0, MAX_SITES).map(({ site, growth }) => [
    siteLocation(site),
    describeCode(site, mayQuote),
    growth,
  ]);
  const lines = indentedTable(cells);
  const rest = rows.length - cells.length;
  return rest > 0 ? [...lines, `  and ${rounded(rest)} more`] : lines;
}

/** Adds up the sites that look the same, and describes their growth. */
export function siteRows(
  sites: readonly GrownSite[],
  after?: string,
): { site: GrownSite; growth: string }[] {
  const groups = groupBy(withoutRepeats(sites), rowKeyOf);
  return [...groups.values()].map(addUp).map((site, index) => {
    let growth = describeGrowth(site);
    if (index === 0 && after) growth += ` after ${after}`;
    if (namesDependency(site)) growth += `, inside ${describeDependency(site)}`;
    return { site, growth };
  });
}

/** Returns a key that is equal for sites that share a row. */
function rowKeyOf(site: Site): string {
  const { file, line, name, unit, variable } = site;
  const dependency = describeDependency(site);
  return JSON.stringify([file, line, name, unit, variable, dependency]);
}

function addUp(sites: Readonly<NonEmpty<GrownSite>>): GrownSite {
  const objects = sites.reduce((sum, site) => sum + site.objects, 0);
  return { ...lastItem(sites), objects, bytes: totalBytes(sites) };
}

/**
 * Whether a site's row should name its dependency. The verdict's cause already
 * names a leaky library, so a row repeats the name only for a site in one of
 * the library's own functions.
 */
function namesDependency(site: Site): boolean {
  if (!site.dependency) return false;
  return Boolean(site.name) || !leakyLibraryOf(site);
}

/**
 * Drops the site for a collection's entries if another site counts the same
 * entries with a unit, such as "callback", so that the leak isn't listed twice.
 */
export function withoutRepeats(sites: readonly GrownSite[]): GrownSite[] {
  const withUnit = sites.filter(({ unit }) => unit);
  const isRepeat = (site: Site) =>
    isEntryCount(site) && withUnit.some((other) => isSameVariable(site, other));
  return sites.filter((site) => !isRepeat(site));
}

function isSameVariable(a: Site, b: Site): boolean {
  return a.variable === b.variable && siteLocation(a) === siteLocation(b);
}

/** Whether a site counts the entries of a collection in a variable. */
function isEntryCount({ variable, unit }: Site): boolean {
  return Boolean(variable) && !unit;
}

/**
 * Returns a place such as "node.py:12". Without a file, that is the name of a
 * class, or else "the process".
 */
export function siteLocation({ file, line, name }: Site): string {
  if (!file) return name ?? "the process";
  return line === undefined ? basename(file) : `${basename(file)}:${line}`;
}

/**
 * Returns the code to show for a site: its variable, its function, or the text
 * of its line.
 */
function describeCode(site: Site, mayQuote: (site: Site) => boolean): string {
  const { file, line, name, variable } = site;
  if (variable !== undefined) return variable;
  if (file === undefined) return "";
  const code = mayQuote(site) ? sourceLine(file, line) : "…";
  // An anonymous function is best identified by its first line.
  if (name === ANONYMOUS && code) return `in the function of ${code}`;
  if (name !== undefined) return `in function ${name}`;
  return code ?? "";
}

/**
 * Says where to look for the cause of a leak, judging by the first site.
 * Returns one statement or none.
 */
export function nextStep([first]: readonly GrownSite[]): string[] {
  const advice = first ? adviseOn(first) : undefined;
  return advice === undefined ? [] : [advice];
}

function adviseOn(site: Site): string | undefined {
  // A variable already is the holder that the user must find.
  if (site.variable) return undefined;
  if (isClass(site)) {
    return "Gyre counts the objects of each class: look for the field or collection that still refers to them.";
  }
  if (site.unit === "goroutine") {
    return "Gyre shows where the goroutines wait: look for a wait that never ends.";
  }
  if (site.unit === "task") {
    return "Gyre shows where the tasks were started: look for a task that never ends, or a handle that is kept.";
  }
  if (site.dependency) {
    // Either side may hold the memory: a parser returns what it allocates to
    // its caller, while an RPC client may keep it.
    const place = describeDependency(site);
    return `The memory was allocated inside ${place}. Either your code keeps what it got from there, or ${site.dependency} keeps it: then look for a way to cancel or remove it.`;
  }
  if (!site.file) return undefined;
  return "Gyre shows where the memory was allocated: look for what still refers to it.";
}

/**
 * Whether a site is just a class name, which is all that Java's probe reports.
 */
function isClass({ file, name, variable }: Site): boolean {
  return name !== undefined && file === undefined && variable === undefined;
}

/**
 * Names a site's dependency and its function, such as "Runtime::call of
 * maelstrom-node".
 */
function describeDependency({ calls = "", dependency = "" }: Site): string {
  const name = calls.replace(GO_RECEIVER, "$1").replace(RUST_MODULES, "");
  return name ? `${name} of ${dependency}` : dependency;
}

function describeGrowth(site: GrownSite): string {
  const { objects, bytes, unit } = site;
  if (isEntryCount(site) && objects > 0) {
    return `${rounded(objects)} ${objects === 1 ? "entry" : "entries"}`;
  }
  if (unit) return counted(objects, unit);
  // A probe that only samples reports 0 objects, so its sites show their size.
  const hasSmallObjects = bytes < objects * MAX_OBJECT_BYTES;
  return hasSmallObjects ? counted(objects, "object") : amount("bytes", bytes);
}
