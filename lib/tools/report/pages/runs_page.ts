/** The pages of `gyre serve`: the list of stored runs, and the files of one. */
import { endingOf, shadeOf } from "../../diagnosis/analysis/ending.ts";
import { limitedFigures } from "../../diagnosis/analysis/summary.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import {
  LEAK_WORDS,
  leakEnding,
  type StoredLeaks,
  type StoredResults,
  type StoredRun,
} from "../store/store.ts";
import { figureText } from "../text/limits_table.ts";
import { serviceFaultOf } from "../text/service_fault.ts";
import { briefVerdict } from "../../diagnosis/words/headline.ts";
import { type Content, Html, markup } from "../../../util/html.ts";
import { LOGO, page } from "./page.ts";

/** A run in the list. Those of Maelstrom, and unfinished ones, have no results. */
export interface ListedRun extends StoredRun {
  results: StoredResults | StoredLeaks | undefined;
}

const FIGURES = Object.keys(FIGURE_NAMES) as (keyof Limits)[];

const HEADINGS = ["started", "program", "kind", "test", "verdict"];
const NUMBERS = ["operations", ...Object.values(FIGURE_NAMES), "seed"];

/** On a phone, each run is a block whose cells have their headings before them. */
const STYLE = `main{margin:0 12px 12px}h1{font-size:17px;font-weight:450}
table{width:100%}td{white-space:nowrap}th.number{white-space:normal}
td:is(:nth-child(2),:nth-child(5)){white-space:normal;overflow-wrap:anywhere}
td:nth-child(5){min-width:12em;font-weight:650}li{padding:3px 0}
@media(max-width:900px){thead,td:empty{display:none}
tr{display:flex;flex-wrap:wrap;gap:2px 14px;padding:8px 0}tr+tr{border-top:1px solid var(--line)}
td{padding:0;border:0}td:nth-child(5){flex-basis:100%}td.number::before{content:attr(data-name) " ";color:var(--soft)}}`;

/** Returns the table of runs. */
export function runsPage(runs: readonly ListedRun[]): string {
  return storePage(
    "Stored runs",
    markup`<table><thead><tr>${
      HEADINGS.map((name) => markup`<th>${name}</th>`)
    }${
      NUMBERS.map((name) => markup`<th class="number">${name}</th>`)
    }<th></th></tr></thead>\n${runs.map(safeRowOf)}</table>`,
  );
}

function storePage(title: string, body: Html): string {
  return page(
    title,
    markup`<header class="top"><a class="brand" href="/" title="All runs">${new Html(
      LOGO,
    )}Gyre</a><h1 class="soft">${title}</h1></header>
<main class="card wide">${body}</main>`.text,
    STYLE,
  );
}

/** A damaged `results.json` must not hide the other runs. */
function safeRowOf(run: ListedRun): Html {
  try {
    return rowOf(run);
  } catch {
    return rowOf({ ...run, results: undefined });
  }
}

function rowOf({ workload, time, results }: ListedRun): Html {
  const url = `/${[workload, time].map(encodeURIComponent).join("/")}/`;
  const { program, kind, challenge } = results ? factsOf(results) : NO_FACTS;
  const [word, shade] = results ? verdictOf(results) : ["no results.json"];
  const { command, text: [headline] = [] } = results ?? {};
  return markup`<tr>${[
    markup`<td><a href="${url}">${timeText(time)}</a></td>`,
    markup`<td>${program}</td><td>${kind}</td>`,
    markup`<td title="${command}">${`${challenge} ${workload}`.trim()}</td>`,
    markup`<td class="${shade}" title="${headline}">${word}</td>`,
    numberCells(results),
    markup`<td><a href="${url}?files">files</a></td>`,
  ]}</tr>\n`;
}

type Facts = Record<"program" | "kind" | "challenge", string>;
const NO_FACTS: Facts = { program: "", kind: "", challenge: "" };
const OWN_NODES = "Gyre's own nodes";

function factsOf(results: StoredResults | StoredLeaks): Facts {
  const { kind, program, challenge, command } = results;
  const isOld = kind === undefined || kind === "leaks" && program === undefined;
  const isVirtual = results.kind === "test" && results.virtualMs !== undefined;
  const facts = isOld ? factsInCommand(String(command ?? "")) : {
    ...NO_FACTS,
    program: program ?? OWN_NODES,
    kind: isVirtual ? "test, virtual time" : kind,
  };
  return { ...facts, challenge: challenge?.id ?? facts.challenge };
}

/** Extracts the columns from the command line of a run that has no fields for them. */
function factsInCommand(command: string): Facts {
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
    program: flag >= 0 ? own[flag + 1] ?? "" : name && OWN_NODES,
    kind: isVirtual ? "test, virtual time" : name,
    challenge: /^\d[a-z]?$/i.exec(own[at + 1] ?? "")?.[0] ?? "",
  };
}

/** Returns the terminal's words for a verdict, and its colour. */
function verdictOf(
  results: StoredResults | StoredLeaks,
): [word: string, shade: string] {
  const [words, ending] = results.kind === "leaks"
    ? [leakWords(results), leakEnding(results)]
    : [briefVerdict(results), endingOf(results)];
  return [withWarning(words, ending), shadeOf(ending)];
}

function leakWords(
  { verdict, needsSilentService, question }: StoredLeaks,
): string {
  return needsSilentService
    ? `leak, but only if a service ${serviceFaultOf(question)}`
    : LEAK_WORDS[verdict];
}

function numberCells(results: ListedRun["results"]): Content {
  const test = results && results.kind !== "leaks" ? results : undefined;
  const values = test && limitedFigures(test.figures);
  const texts = [
    test?.figures.operations,
    ...FIGURES.map((figure) =>
      values?.[figure] === undefined ? "" : figureText(figure, values[figure])
    ),
    results?.seed,
  ];
  const missed = (test?.limits ?? []).filter((one) => !one.met && !one.doubtful)
    .map(({ figure }) => FIGURE_NAMES[figure]);
  return NUMBERS.map((name, i) =>
    markup`<td class="number ${
      missed.includes(name) && "invalid"
    }" data-name="${name}">${texts[i]}</td>`
  );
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
    return markup`<li><a href="${parts.join("/")}">${name}</a></li>\n`;
  });
  return storePage(path, markup`<ul>${items}</ul>`);
}
