/** The pages of `gyre serve`: the list of stored runs, and the files of one. */
import type { Limits } from "../../maelstrom/challenges.ts";
import { limitedFigures } from "../analysis/figures.ts";
import { escape } from "./html.ts";
import { page } from "./page.ts";
import { FIGURE_NAMES, figureText } from "../text/limits_table.ts";
import {
  isLeaks,
  LEAK_GRADES,
  type StoredLeaks,
  type StoredResults,
  type StoredRun,
} from "../store/store.ts";
import { shadeOf } from "../analysis/summary.ts";

/** A run in the list. Those of Maelstrom, and unfinished ones, have no results. */
export interface ListedRun extends StoredRun {
  results: StoredResults | StoredLeaks | undefined;
}

const FIGURES = Object.keys(FIGURE_NAMES) as (keyof Limits)[];

/** Returns the table of runs. */
export function runsPage(runs: readonly ListedRun[]): string {
  const numbers = ["operations", ...Object.values(FIGURE_NAMES), "seed"]
    .map((name) => `<th class="number">${name}</th>`);
  return page(
    "Stored runs",
    `<style>body{max-width:1400px}td:not(.number){white-space:normal}.program{overflow-wrap:anywhere;min-width:8em}</style>
<h1>Stored runs</h1><div class="wide"><table>
<tr><th>started</th><th>program</th><th>kind</th><th>test</th><th>verdict</th>${
      numbers.join("")
    }<th></th></tr>
${runs.map(rowOf).join("\n")}
</table></div>`,
  );
}

function rowOf({ workload, time, results }: ListedRun): string {
  const url = `/${[workload, time].map(encodeURIComponent).join("/")}/`;
  const { program, kind, challenge } = factsOf(String(results?.command ?? ""));
  const name = `${results?.challenge?.id ?? challenge} ${workload}`.trim();
  const cells = results === undefined
    ? `<td colspan="${FIGURES.length + 3}">no results.json</td>`
    : isLeaks(results)
    ? leakCells(results)
    : cellsOf(results);
  return `<tr><td><a href="${url}">${escape(timeText(time))}</a></td>${
    cell(program, "program")
  }${cell(kind, "")}<td title="${escape(String(results?.command ?? ""))}">${
    escape(name)
  }</td>${cells}<td><a href="${url}?files">files</a></td></tr>`;
}

/**
 * Extracts the table's columns from a run's command line. `results.json` has no
 * separate fields for the program and the kind of run.
 */
function factsOf(
  command: string,
): Record<"program" | "kind" | "challenge", string> {
  const words = [...command.matchAll(/(?:'[^']*'|"'"|\S)+/g)]
    .map(([word]) => word.replace(/'([^']*)'|"(')"/g, "$1$2"));
  const own = words.slice(
    0,
    words.includes("--") ? words.indexOf("--") : undefined,
  )
    .flatMap((word) => word.split(/(?<=^--\w+)=/));
  const at = own.findIndex((word) =>
    /^(test|sim|leaks|.*\/sim\/cli)$/.test(word)
  );
  const name = own[at]?.replace(/.*\/cli$/, "sim") ?? "";
  const flag = own.lastIndexOf(own.includes("--bin") ? "--bin" : "--node");
  const isVirtual = name === "test" && own.includes("--virtual-time");
  return {
    program: flag >= 0 ? own[flag + 1] ?? "" : name && "Gyre's own nodes",
    kind: isVirtual ? "test, virtual time" : name,
    challenge: /^\d[a-z]?$/i.exec(own[at + 1] ?? "")?.[0] ?? "",
  };
}

function cellsOf(results: StoredResults): string {
  const { figures, limits, seed, text, verdict, passed } = results;
  const isMissed = (figure: keyof Limits) =>
    limits.some((one) => one.figure === figure && !one.met && !one.doubtful);
  const word = results.stuck
    ? "has a stuck node"
    : verdict !== "valid" || passed
    ? verdict
    : results.undecided
    ? "no verdict on the limits"
    : FIGURES.some(isMissed)
    ? "over a limit"
    : "has hints";
  const values = limitedFigures(figures);
  return [
    cell(word, shadeOf(results), text[0]),
    cell(figures.operations, "number"),
    ...FIGURES.map((figure) =>
      cell(
        figureText(figure, values[figure]),
        isMissed(figure) ? "number invalid" : "number",
      )
    ),
    cell(seed, "number"),
  ].join("");
}

function leakCells({ verdict, text, seed }: StoredLeaks): string {
  return [
    cell(String(verdict).replace("-", " "), LEAK_GRADES[verdict], text[0]),
    `<td colspan="${FIGURES.length + 1}"></td>`,
    cell(seed, "number"),
  ].join("");
}

/**
 * Renders a table cell. The arguments are converted to strings, because they
 * come from a file and may have any type.
 */
function cell(value: unknown, style: string, title = ""): string {
  const [classes, tip, text] = [style, title, value].map((one) =>
    escape(String(one))
  );
  return `<td class="${classes}" title="${tip}">${text}</td>`;
}

/** Formats the name of a run's directory in local time. */
function timeText(time: string): string {
  const date = new Date(
    time.replace(/^(....)(..)(..)T(..)(..)/, "$1-$2-$3T$4:$5:"),
  );
  if (Number.isNaN(date.getTime())) return time;
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace("T", " ");
}

/** Returns links to the entries of a directory. The names of folders end with a slash. */
export function filesPage(path: string, names: readonly string[]): string {
  const items = names.map((name) => {
    const parts = `${path}/${name}`.split(/\/+/).map(encodeURIComponent);
    return `<li><a href="${parts.join("/")}">${escape(name)}</a></li>`;
  });
  return page(
    path,
    `<p><a href="/">All runs</a></p><h1>${escape(path)}</h1><ul>${
      items.join("\n")
    }</ul>`,
  );
}
