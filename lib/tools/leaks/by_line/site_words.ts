/** Formats the growing sites for a verdict. */
import { basename } from "node:path";
import { sourceLine } from "../../source/source_line.ts";
import { ANONYMOUS, type Site } from "../../languages/runtime.ts";
import { amount, counted, rounded } from "../amounts.ts";
import type { GrownSite } from "../verdict.ts";
import { leakyLibraryOf } from "./probes.ts";
import { indentedTable } from "../../../util/columns.ts";

export const MAX_SITES = 5;
/**
 * Objects above this average size are probably tables, so their size is shown
 * instead of their number.
 */
const MAX_OBJECT_BYTES = 1000;

/**
 * Returns a row for each of the first sites.
 *
 * @param after The events during which they have grown, such as "224 lost RPCs", if that is known.
 */
export function siteTable(
  sites: readonly GrownSite[],
  after?: string,
  mayQuote: (site: Site) => boolean = () => true,
): string[] {
  const rows = siteRows(sites, after);
  const rest = rows.length - MAX_SITES;
  return [
    ...indentedTable(
      rows.slice(0, MAX_SITES).map((
        { site, growth },
      ) => [siteLocation(site), codeOf(site, mayQuote(site)), growth]),
    ),
    ...rest > 0 ? [`  and ${rounded(rest)} more`] : [],
  ];
}

/** Adds up the sites that look the same, and describes their growth. */
export function siteRows(
  sites: readonly GrownSite[],
  after?: string,
): { site: GrownSite; growth: string }[] {
  const lines = new Map<string, GrownSite>();
  for (const site of withoutRepeats(sites)) {
    const key = JSON.stringify([
      site.file,
      site.line,
      site.name,
      site.unit,
      site.variable,
      dependencyOf(site),
    ]);
    const { objects = 0, bytes = 0 } = lines.get(key) ?? {};
    lines.set(key, {
      ...site,
      objects: objects + site.objects,
      bytes: bytes + site.bytes,
    });
  }
  return [...lines.values()].map((site, i) => ({
    site,
    growth: growthOf(site) +
      (i === 0 && after ? ` after ${after}` : "") +
      // The verdict's "Cause" line already names a leaky library, so repeat
      // it only for a site in one of the library's own functions.
      (site.dependency && (site.name || !leakyLibraryOf(site))
        ? `, inside ${dependencyOf(site)}`
        : ""),
  }));
}

/**
 * Drops the site for a table's entries if the callbacks in that table are also
 * reported, so that the leak isn't listed twice.
 */
export function withoutRepeats(sites: readonly GrownSite[]): GrownSite[] {
  return sites.filter((site) =>
    !site.variable || site.unit ||
    !sites.some((one) =>
      one.unit && one.variable === site.variable &&
      siteLocation(one) === siteLocation(site)
    )
  );
}

export function siteLocation({ file, line, name }: Site): string {
  return file
    ? [basename(file), line ?? []].flat().join(":")
    : name ?? "the process";
}

/**
 * Returns the code to show for a site: its variable, its function, or the text
 * of its line.
 */
function codeOf(
  { file, line, name, variable }: Site,
  isQuoted: boolean,
): string {
  if (variable !== undefined) return variable;
  if (file === undefined) return "";
  const code = isQuoted ? sourceLine(file, line) : "…";
  // The first line of a function without a name says more.
  if (name === ANONYMOUS && code) return `in the function of ${code}`;
  return name === undefined ? code ?? "" : `in function ${name}`;
}

/** Says where to look for the cause of a leak, unless a leaky library is known to be it. */
export function nextStep(sites: readonly GrownSite[]): string[] {
  const [site] = sites;
  if (site?.variable) return [];
  if (site && isClass(site)) {
    return [
      "Gyre counts the objects of each class: look for the field or collection that still refers to them.",
    ];
  }
  if (site?.unit === "goroutine") {
    return [
      "Gyre shows where the goroutines wait: look for a wait that never ends.",
    ];
  }
  if (site?.unit === "task") {
    return [
      "Gyre shows where the tasks were started: look for a task that never ends, or a handle that is kept.",
    ];
  }
  if (!site?.file && !site?.dependency) return [];
  // Either side may hold the memory: a parser returns what it allocates to its
  // caller, while an RPC client may keep it.
  return [
    site.dependency
      ? `The memory was allocated inside ${
        dependencyOf(site)
      }. Either your code keeps what it got from there, or ${site.dependency} keeps it: then look for a way to cancel or remove it.`
      : "Gyre shows where the memory was allocated: look for what still refers to it.",
  ];
}

/**
 * Whether a site is just a class name, which is all that Java's probe reports.
 */
function isClass({ file, name, variable }: Site): boolean {
  return name !== undefined && file === undefined && variable === undefined;
}

/** Names a site's dependency and its function, such as "Runtime::call of maelstrom-node". */
function dependencyOf({ calls, dependency = "" }: Site): string {
  // Strip the Go package path or Rust module path from the function's name.
  const name = calls?.replace(/^.*\/\w+\.\(\*(\w+)\)/, "$1").replace(
    /^([a-z_]+::)+/,
    "",
  );
  return name ? `${name} of ${dependency}` : dependency;
}

function growthOf({ objects, bytes, unit, variable }: GrownSite): string {
  if (variable && !unit && objects > 0) {
    return `${rounded(objects)} ${objects === 1 ? "entry" : "entries"}`;
  }
  return unit || bytes < objects * MAX_OBJECT_BYTES
    ? counted(objects, unit ?? "object")
    : amount("bytes", bytes);
}
