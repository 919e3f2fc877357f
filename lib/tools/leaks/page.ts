/** Renders the HTML report of `gyre leaks`. */
import { type Content, Html, markup } from "../../testing/util/html.ts";
import { shadeOf } from "../diagnosis/analysis/ending.ts";
import { crashMarks, errorMarks } from "../diagnosis/stacks/errors.ts";
import type { RunProgram } from "../diagnosis/story/story.ts";
import { withWarning } from "../diagnosis/words/ending_words.ts";
import { statementLines } from "../diagnosis/words/note.ts";
import type { Site } from "../languages/runtime.ts";
import type { Invocation } from "../report/invocation.ts";
import {
  type ColouredMark,
  ExcerptRenderer,
} from "../report/pages/excerpt_renderer.ts";
import {
  folded,
  namesOf,
  type PageNote,
  pane,
  reportHtml,
  uncheckedPane,
} from "../report/pages/first_screen.ts";
import { loadFormatter } from "../report/pages/load_formatter.ts";
import { leakEnding, type StoredLeaks } from "../report/store/results.ts";
import type { TestOptions } from "../runner/options.ts";
import { isForeign, readSources } from "../source/own_source.ts";
import { MAX_SITES, siteRows } from "./by_line/words/sites.ts";
import { growthCharts } from "./charts.ts";
import type { LeakOptions } from "./sample.ts";
import { colourOfSite, groupSites } from "./site_colours.ts";
import type { LeakStatement, SiteList } from "./statement.ts";
import type { GrownSite, LeakResult, Verdict } from "./verdict.ts";
import { describeResult, verdictLines } from "./words.ts";

/** A finished leak check, with everything that its report needs. */
export interface EndedExperiment {
  stored: StoredLeaks;
  result: LeakResult;
  options: TestOptions & Pick<LeakOptions, "load">;
  invocation: Invocation;
  /** The directory of the stored run, as the verdict prints it. */
  shown: string;
  /** The command that repeats the run. */
  repeat: string;
}

const FIX_TITLE = "The fix";

/** The statements below a verdict, grouped by their places on the page. */
interface Parts {
  sentences: string[];
  notes: PageNote[];
  lists: SiteList[];
  unchecked: string[];
}

/** Returns the HTML of the report. */
export async function leaksPage(run: EndedExperiment): Promise<string> {
  const { stored, result, options, invocation, repeat } = run;
  const { verdict, library } = result;
  const { headline, statements } = describeResult(
    result,
    options,
    `“${FIX_TITLE}”, below`,
  );
  const parts = groupStatements(statements);
  const ending = leakEnding(stored);
  const top = {
    shade: shadeOf(ending),
    headline: withWarning(headline, ending),
    notes: notesWithEvidence(parts, verdict),
  };

  const program = { ...options, ...invocation };

  const code = await renderCode(parts.lists, result, program);
  const codePane = code
    ? pane("code", markup`<h2>Your code</h2>`, code)
    : undefined;
  const growthPane = renderGrowth(result);
  const isPass = verdict.verdict === "no-leak";
  return reportHtml({
    ...top,
    invocation,
    facts: [
      ...namesOf(stored.challenge, options.workload, invocation),
      "gyre leaks",
      `seed ${stored.seed}`,
    ],
    panes: isPass
      ? [growthPane, uncheckedPane(parts.unchecked)]
      : [codePane, growthPane],
    commands: { "Repeat this run": repeat },
    sections: {
      "Memory that is no leak": isPass ? code : undefined,
      [FIX_TITLE]: library ? await renderFix(library.details) : undefined,
      "Text and logs": renderTexts(run, program),
    },
  });
}

function renderGrowth(result: LeakResult): ReturnType<typeof pane> | undefined {
  const charts = growthCharts(result);
  if (charts.length === 0) return undefined;
  return pane("growth", markup`<h2>Growth</h2>`, charts);
}

/**
 * Renders the terminal's verdict and the first node's log. People share
 * reports, so the verdict quotes only code from the user's project.
 */
function renderTexts(
  { result, options, shown }: EndedExperiment,
  program: RunProgram,
): Content {
  const isOwn = (site: Site) =>
    !isInDependency(site) && !isForeign(site, program);
  const lines = statementLines(verdictLines(result, options, shown, isOwn));
  return [
    folded("The verdict", lines.join("\n")),
    folded(`The log of ${options.nodeIds[0]}`, result.log.join("\n")),
  ];
}

function groupStatements(statements: readonly LeakStatement[]): Parts {
  const parts: Parts = { sentences: [], notes: [], lists: [], unchecked: [] };
  for (const statement of statements) {
    if (typeof statement === "string") parts.sentences.push(statement);
    else if ("text" in statement) parts.notes.push(statement);
    else if ("sites" in statement) parts.lists.push(statement);
    else parts.unchecked.push(...statement.unchecked);
  }
  return parts;
}

function notesWithEvidence(
  { notes, sentences }: Parts,
  { verdict }: Verdict,
): PageNote[] {
  if (sentences.length === 0) return notes;
  // Without a verdict, the evidence has tables, which need their line breaks.
  if (verdict === "unknown") return [...notes, { text: "", rows: sentences }];
  return [...notes, { text: sentences.join(" ") }];
}

async function renderFix(markdown: string): Promise<Html> {
  const formatter = await loadFormatter();
  const prose = new Html(formatter.formatted(markdown));
  return markup`<div class="prose">${prose}</div>`;
}

/** Renders the source code of each list of sites, and of a crash. */
async function renderCode(
  lists: readonly SiteList[],
  result: LeakResult,
  program: RunProgram,
): Promise<Content> {
  const { verdict, errors } = result;
  const renderMarks = (marks: readonly ColouredMark[]) =>
    new ExcerptRenderer(readSources(marks, program)).render(marks);
  const excerpts: Html[] = [];
  for (const list of lists) {
    const intro = list.intro ? markup`<p>${list.intro}</p>` : undefined;
    const siteMarks = markSites(list, result);
    const excerpt = await renderMarks(siteMarks);
    excerpts.push(markup`${intro}${excerpt}`);
  }
  // Gyre itself ends a node that it can't simulate, as in an endless loop. That
  // crash is not the user's, so it gets no mark.
  const crash = "needsRealTime" in verdict ? undefined : errors?.crash;
  const marks = [
    ...crashMarks(crash),
    ...errorMarks(errors?.threadError, crash),
  ];
  if (marks.length > 0) excerpts.push(await renderMarks(marks));
  if (excerpts.length === 0) return undefined;
  return markup`<div class="view failure">${excerpts}</div>`;
}

/**
 * Returns the marks for the source lines of growing sites (places that hold
 * memory). Only the first site of a leak is blamed.
 */
function markSites(
  { sites, after }: SiteList,
  result: LeakResult,
): ColouredMark[] {
  const { verdict } = result.verdict;
  const groups = groupSites(result);
  const rows = siteRows(sites, after).slice(0, MAX_SITES);
  return rows.map(({ site, growth }, index) => ({
    ...site,
    kind: "growth",
    tone: verdict === "leak" && index === 0 ? "blamed" : "related",
    colour: colourOfSite(site, groups),
    label: labelOf(site),
    text: site.variable ? `${site.variable}: ${growth}` : growth,
    lack: isInDependency(site) ? "foreign" : undefined,
  }));
}

/**
 * Whether a site's line is in a dependency. If `calls` is set, the line is the
 * user's own call into the dependency.
 */
function isInDependency({ dependency, calls }: Site): boolean {
  return Boolean(dependency) && !calls;
}

/**
 * Returns the label of a site's line. It says only where the memory comes from,
 * since other code may be what keeps the memory.
 */
function labelOf({ variable, unit }: GrownSite): string {
  if (variable) return "Assigned here";
  if (unit === "goroutine") return "Waiting here";
  return unit === "task" ? "Started here" : "Allocated here";
}
