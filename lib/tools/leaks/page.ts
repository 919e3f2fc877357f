/** The report of `gyre leaks`. */
import { Excerpts } from "../report/pages/excerpts.ts";
import {
  folded,
  type Invocation,
  namesOf,
  type PageNote,
  pane,
  reportHtml,
  roomBelow,
  uncheckedPane,
} from "../report/pages/first_screen.ts";
import { type Content, Html, markup } from "../../util/html.ts";
import { loadFormatter } from "../report/pages/load_formatter.ts";
import { shadeOf } from "../diagnosis/analysis/ending.ts";
import { withWarning } from "../diagnosis/words/ending_words.ts";
import { leakEnding, type StoredLeaks } from "../report/store/store.ts";
import type { TestOptions } from "../runner/options.ts";
import { MAX_SITES, siteRows } from "./by_line/site_words.ts";
import { chartsOf } from "./charts.ts";
import type { LeakOptions } from "./sample.ts";
import type { SiteList } from "./statement.ts";
import type { GrownSite, LeakResult } from "./verdict.ts";
import { statementsOf, verdictLines } from "./words.ts";
import type { Site } from "../languages/runtime.ts";
import { isForeign } from "../source/own_source.ts";
import { statementLines } from "../diagnosis/words/note.ts";
import type { SourceMark } from "../diagnosis/story/story.ts";
import { crashMarks, errorMarks } from "../diagnosis/stacks/errors.ts";

export interface EndedExperiment {
  stored: StoredLeaks;
  result: LeakResult;
  options: TestOptions & Pick<LeakOptions, "load">;
  invocation: Invocation;
  /** Its directory, as the verdict names it. */
  shown: string;
  /** The command that repeats the run. */
  repeat: string;
}

const FIX_TITLE = "The fix";

export async function leaksPage(run: EndedExperiment): Promise<string> {
  const { stored, result, options, invocation, shown, repeat } = run;
  const { verdict, log, library } = result;
  const [first, ...statements] = statementsOf(
    result,
    options,
    `“${FIX_TITLE}”, below`,
  );
  const sentences: string[] = [];
  const notes: PageNote[] = [];
  const lists: SiteList[] = [];
  const unchecked: string[] = [];
  for (const one of statements) {
    if (typeof one === "string") sentences.push(one);
    else if ("text" in one) notes.push(one);
    else if ("sites" in one) lists.push(one);
    else unchecked.push(...one.unchecked);
  }
  // Without a verdict, the evidence has tables, which need their line breaks.
  const evidence: PageNote = verdict.verdict === "unknown"
    ? { text: "", rows: sentences }
    : { text: sentences.join(" ") };
  const ending = leakEnding(stored);
  const top = {
    shade: shadeOf(ending),
    headline: withWarning(first as string, ending),
    notes: sentences.length > 0 ? [...notes, evidence] : notes,
  };
  const program = { ...options, ...invocation };
  const excerpts = new Excerpts(program);
  const isOwn = (site: Site) =>
    !isInDependency(site) && !isForeign(site, program);
  const text = statementLines(verdictLines(result, options, shown, isOwn));
  const code = await codeOf(lists, result, excerpts, roomBelow(top));
  const charts = chartsOf(result);
  const growth = charts.length > 0 &&
    pane("growth", markup`<h2>Growth</h2>`, charts);
  const isPass = verdict.verdict === "no-leak";
  const where = code && pane("code", markup`<h2>Your code</h2>`, code);
  return reportHtml({
    ...top,
    invocation,
    facts: [
      ...namesOf(stored.challenge, options.workload, invocation),
      "gyre leaks",
      `seed ${stored.seed}`,
    ],
    panes: isPass ? [growth, uncheckedPane(unchecked)] : [where, growth],
    commands: { "Repeat this run": repeat },
    sections: {
      "Memory that is no leak": isPass && code,
      [FIX_TITLE]: library &&
        markup`<div class="prose">${new Html(
          (await loadFormatter()).formatted(library.details),
        )}</div>`,
      "Text and logs": [
        folded("The verdict", text.join("\n")),
        folded(`The log of ${options.nodeIds[0]}`, log.join("\n")),
      ],
    },
  });
}

/** Shows the source of a crash, and of each list of sites. */
async function codeOf(
  lists: readonly SiteList[],
  result: LeakResult,
  excerpts: Excerpts,
  room: number,
): Promise<Content> {
  const { crash, threadError } = result.errors ?? {};
  const isLeak = result.verdict.verdict === "leak";
  const parts: Html[] = [];
  for (const { intro, sites, after } of lists) {
    const marks = siteRows(sites, after).slice(0, MAX_SITES).map((
      { site, growth },
      i,
    ): SourceMark => ({
      ...site,
      kind: "growth",
      tone: isLeak && i === 0 ? "blamed" : "related",
      label: labelOf(site),
      text: site.variable ? `${site.variable}: ${growth}` : growth,
      lack: isInDependency(site) ? "foreign" : undefined,
    }));
    parts.push(
      markup`${intro && markup`<p>${intro}</p>`}${await excerpts.show(
        marks,
        room / lists.length,
      )}`,
    );
  }
  // Gyre itself ends a node that it can't simulate, as in an endless loop.
  const own = "needsRealTime" in result.verdict ? undefined : crash;
  const errors = [...crashMarks(own), ...errorMarks(threadError, own)];
  if (errors.length > 0) parts.push(await excerpts.show(errors, room));
  return parts.length > 0 && markup`<div class="view failure">${parts}</div>`;
}

/** Without a call from the user's code, a site's line is the dependency's own. */
function isInDependency({ dependency, calls }: Site): boolean {
  return !!dependency && !calls;
}

/** A site is where memory comes from. Other code may be the one that keeps it. */
function labelOf({ variable, unit }: GrownSite): string {
  if (variable) return "Assigned here";
  if (unit === "goroutine") return "Waiting here";
  return unit === "task" ? "Started here" : "Allocated here";
}
