/**
 * Renders the pages of `gyre serve`: the list of stored runs, and the list of a
 * directory's files.
 */
import { type Content, Html, markup } from "../../../testing/util/html.ts";
import { endingOf, shadeOf } from "../../diagnosis/analysis/ending.ts";
import { limitedFigures } from "../../diagnosis/analysis/summary.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import { briefVerdict } from "../../diagnosis/words/headline.ts";
import type { Variables } from "../../languages/runtime.ts";
import { hideVariables, readVariables } from "../secrets/command_variables.ts";
import { createHider } from "../secrets/hider.ts";
import {
  LEAK_WORDS,
  leakEnding,
  type StoredLeaks,
  type StoredResults,
} from "../store/results.ts";
import type { Unfinished } from "../store/running.ts";
import type { StoredRun } from "../store/store.ts";
import { FIGURES, figureText, STABLE_LATENCY } from "../text/limits_table.ts";
import { describeServiceFault } from "../text/service_fault.ts";
import { LOGO, page } from "./page.ts";
import { describeRun, nameProgram } from "./run_facts.ts";

/**
 * A run in the list. Maelstrom's own runs and unfinished runs have no results.
 */
export interface ListedRun extends StoredRun {
  results: StoredResults | StoredLeaks | undefined;
  unfinished?: Unfinished | undefined;
  /** Whether there is a `results.json`, even if it can't be read. */
  hasResultsFile?: boolean;
  /** The contents of `env.json`. */
  env?: Variables | undefined;
}

interface VerdictCell {
  text: string;
  /** The CSS class that gives the text its colour. */
  shade: string;
}

/**
 * Captures the year, month, day, hour and minute in "20261226T043953.123Z", the
 * name of a run's directory.
 */
const COMPACT_TIME = /^(....)(..)(..)T(..)(..)/;

/** Matches the end of a folder's name in a path, unless the name is only dots. */
const AFTER_SLASH = /(?<=[^.][\\/])/;

const HEADINGS = ["started", "program", "kind", "test", "verdict"];
const NUMBER_HEADINGS = ["operations", ...Object.values(FIGURE_NAMES), "seed"];

/** In a narrow window, each run is a block whose cells have their headings before them. */
const STYLE = `main{margin:0 12px 12px}h1{font-size:17px;font-weight:450}
table{width:100%}td{white-space:nowrap}th.number{white-space:normal}
td:is(:nth-child(2),:nth-child(3),:nth-child(5)){white-space:normal}
td:nth-child(3){min-width:7.5em}td:nth-child(5){min-width:12em;font-weight:650}li{padding:3px 0}
.running{color:var(--accent)}table+p{margin-top:8px;font-size:.92em}
@media(max-width:1200px){table,tbody{display:block}thead,td:empty{display:none}
tr{display:flex;flex-wrap:wrap;gap:2px 14px;padding:8px 0}tr+tr{border-top:1px solid var(--line)}
td,td:nth-child(3){min-width:0;padding:0;border:0}td:nth-child(5){flex-basis:100%}td.number::before{content:attr(data-name) " ";color:var(--soft)}}`;

/**
 * Returns the table of runs.
 *
 * @param project The directory in which the tests were started.
 */
export function runsPage(runs: readonly ListedRun[], project = "."): string {
  const headings = [
    HEADINGS.map((name) => markup`<th>${name}</th>`),
    NUMBER_HEADINGS.map((name) => markup`<th class="number">${name}</th>`),
  ];
  const rows = runs.map((run) => safeRunRow(run, project));
  return storePage(
    "Stored runs",
    markup`<table><thead><tr>${headings}<th></th></tr></thead>\n${rows}</table>
<p class="soft">${STABLE_LATENCY}</p>`,
  );
}

function storePage(title: string, contents: Html): string {
  const logo = new Html(LOGO);
  const body =
    markup`<header class="top"><a class="brand" href="/" title="All runs">${logo}Gyre</a><h1 class="soft">${title}</h1></header>
<main class="card wide">${contents}</main>`;
  return page(title, body.text, STYLE);
}

/** Renders a run's row. A damaged `results.json` must not hide the other runs. */
function safeRunRow(run: ListedRun, project: string): Html {
  try {
    return runRow(run, project);
  } catch {
    return runRow(
      { ...run, results: undefined, hasResultsFile: true },
      project,
    );
  }
}

function runRow(run: ListedRun, project: string): Html {
  const { workload, time, results, env = {} } = run;
  const url = `/${[workload, time].map(encodeURIComponent).join("/")}/`;
  const facts = results ? describeRun(results) : undefined;
  const test = `${facts?.challenge ?? ""} ${workload}`.trim();
  const verdict = results ? describeVerdict(results) : describeLack(run);
  const stored = results?.command ?? "";
  // Runs of earlier versions have the values in their command.
  const sets = [env, ...readVariables(stored)];
  const hider = createHider(
    ...sets.map((env) => ({ env, program: facts?.program })),
  );
  const hide = (text: string) => hider?.hide(text) ?? text;
  const command = hide(hideVariables(stored));
  const headline = hide(results?.text?.[0] ?? "");
  const program = hide(nameProgram(facts?.program ?? "", project));
  const cells = [
    markup`<td><a href="${url}">${timeText(time)}</a></td>`,
    markup`<td>${breakAtSlashes(program)}</td><td>${facts?.kind}</td>`,
    markup`<td title="${command}">${test}</td>`,
    markup`<td class="${verdict.shade}" title="${headline}">${
      hide(verdict.text)
    }</td>`,
    numberCells(results),
    markup`<td><a href="${url}?files">files</a></td>`,
  ];
  return markup`<tr>${cells}</tr>\n`;
}

/** Lets a path wrap between its names. */
function breakAtSlashes(path: string): Content {
  return path.split(AFTER_SLASH).map((name, i) =>
    i === 0 ? name : markup`<wbr>${name}`
  );
}

/** Says why a run has no verdict. */
function describeLack({ unfinished, hasResultsFile }: ListedRun): VerdictCell {
  if (unfinished === "running") return { text: "running", shade: "running" };
  if (unfinished) return { text: "stopped before its verdict", shade: "soft" };
  return hasResultsFile
    ? { text: "damaged results.json", shade: "unknown" }
    : { text: "no results.json", shade: "soft" };
}

/** Returns the terminal's words for a verdict, and its colour. */
function describeVerdict(results: StoredResults | StoredLeaks): VerdictCell {
  const [words, ending] = results.kind === "leaks"
    ? [leakWords(results), leakEnding(results)]
    : [briefVerdict(results), endingOf(results)];
  return { text: withWarning(words, ending), shade: shadeOf(ending) };
}

function leakWords(
  { verdict, needsSilentService, question }: StoredLeaks,
): string {
  return needsSilentService
    ? `leak, but only if a service ${describeServiceFault(question)}`
    : LEAK_WORDS[verdict];
}

/** Returns a cell for each of `NUMBER_HEADINGS`, and marks the missed limits. */
function numberCells(results: ListedRun["results"]): Content {
  const test = results?.kind === "leaks" ? undefined : results;
  const values = test ? limitedFigures(test.figures) : undefined;
  const figureTexts = FIGURES.map((figure) => {
    const value = values?.[figure];
    return value === undefined ? "" : figureText(figure, value);
  });
  const texts = [test?.figures.operations, ...figureTexts, results?.seed];
  const missed = (test?.limits ?? [])
    .filter(({ met, doubtful }) => !met && !doubtful)
    .map(({ figure }) => FIGURE_NAMES[figure]);
  return NUMBER_HEADINGS.map((name, i) => {
    const shade = missed.includes(name) ? "invalid" : "";
    const text = texts[i];
    return markup`<td class="number ${shade}" data-name="${name}">${text}</td>`;
  });
}

/** Formats the name of a run's directory in local time, such as "2026-12-26 05:39:53". */
function timeText(time: string): string {
  const date = new Date(time.replace(COMPACT_TIME, "$1-$2-$3T$4:$5:"));
  if (Number.isNaN(date.getTime())) return time;
  // Shift the time by the zone's offset, so that `toISOString` prints local
  // time.
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  const withoutFraction = local.toISOString().replace(/\..*/, "");
  return withoutFraction.replace("T", " ");
}

/** Returns links to the entries of a directory. The names of folders end with a slash. */
export function filesPage(path: string, names: readonly string[]): string {
  const items = names.map((name) => {
    const parts = `${path}/${name}`.split(/\/+/).map(encodeURIComponent);
    return markup`<li><a href="${parts.join("/")}">${name}</a></li>\n`;
  });
  return storePage(path, markup`<ul>${items}</ul>`);
}
