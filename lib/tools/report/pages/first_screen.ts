/**
 * Provides the frame that all HTML reports share. A report's first screen says
 * what failed, why, and where: it has the verdict, up to two panes, and
 * commands to copy. Further sections follow below. The first screen needs no
 * JavaScript.
 */
import { basename, resolve } from "node:path";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { EMBEDDED } from "../../util/embedded.ts";
import {
  type Content,
  Html,
  mapTexts,
  markup,
} from "../../../testing/util/html.ts";
import type { ChosenChallenge } from "../../diagnosis/analysis/summary.ts";
import { plainText } from "../../util/plain_text.ts";
import type { Note } from "../../diagnosis/words/note.ts";
import type { Invocation } from "../invocation.ts";
import { hideVariables } from "../secrets/command_variables.ts";
import { createHider } from "../secrets/hider.ts";
import { LOGO, page } from "./page.ts";

/** A note below the headline. */
export interface PageNote extends Pick<Note, "text" | "rows"> {
  /** Any text, such as "Error". */
  label?: string;
  /** Words after the text that matter less. */
  aside?: string;
}

/** The verdict at the top of a report. */
export interface Verdict {
  /** The CSS class that gives the verdict its colour. */
  shade: string;
  /**
   * The verdict in one word, such as "failed". It is missing if the headline
   * already states the verdict.
   */
  word?: string | undefined;
  headline: string;
  notes: readonly PageNote[];
}

/** The contents of a report. */
export interface Report extends Verdict {
  invocation: Invocation;
  /** The challenge, the program, the seed, and so on. */
  facts: readonly (string | undefined)[];
  /** At most two results of {@linkcode pane}. */
  panes: readonly Content[];
  /** The commands by their labels. */
  commands: Readonly<Record<string, string | undefined>>;
  /** The parts below the first screen, by their titles. */
  sections: Readonly<Record<string, Content>>;
  /** Further CSS rules. */
  style?: string;
}

/** Names a run's challenge, or else its workload, and its program. */
export function namesOf(
  challenge: ChosenChallenge | undefined,
  workload: string,
  { program }: Invocation,
): (string | undefined)[] {
  const title = challenge ? CHALLENGES.get(challenge.id)?.title : undefined;
  return [
    challenge && title ? `Challenge ${challenge.id}, ${title}` : workload,
    // Resolving turns a path such as "." into the name of its folder.
    program ? basename(resolve(program)) : undefined,
  ];
}

/** Returns one half of the first screen. Its body scrolls if it doesn't fit. */
export function pane(id: string, title: Content, body: Content): Html {
  return markup`<section class="card pane" id="${id}"><header>${title}</header>
<div class="body" tabindex="0">${body}</div></section>`;
}

/** Returns the pane that lists the properties that a passing run didn't check. */
export function uncheckedPane(unchecked: readonly string[]): Html {
  return pane(
    "unchecked",
    markup`<h2>Not checked</h2>`,
    markup`<ul>${unchecked.map((text) => markup`<li>${text}</li>`)}</ul>`,
  );
}

/** Returns a text that the reader can unfold. */
export function folded(summary: string, text: string): Html {
  const contents = text || "empty";
  return markup`<details><summary>${summary}</summary><pre tabindex="0">${contents}</pre></details>`;
}

/** Returns lines that keep their layout, or nothing if there are none. */
export function preformatted(lines: readonly string[]): Content {
  if (lines.length === 0) return "";
  return markup`<pre>${lines.join("\n")}</pre>`;
}

/** Returns a whole report as HTML, with its secrets hidden. */
export function reportHtml(report: Report): string {
  const { word, headline, invocation, style = "" } = report;
  const sections = Object.entries(report.sections).map(sectionHtml);
  const script = new Html(EMBEDDED["pages/report.js"]);
  const body = markup`${firstScreenHtml(report)}
${sections}<script>${script}</script>`;
  const title = plainText(word ? `${word}: ${headline}` : headline);
  const css = EMBEDDED["pages/report.css"] + style;
  const hider = createHider(invocation);
  if (!hider) return page(title, body.text, css);
  const hidden = mapTexts(body.text, (texts) => hider.hideAcross(texts));
  return page(hider.hide(title), hidden, css);
}

function firstScreenHtml(report: Report): Html {
  const { shade, word, headline, notes, facts, panes, commands } = report;
  const badge = word ? markup`<span class="word">${word}</span> ` : "";
  const panesHtml = panes.some(Boolean)
    ? markup`<div class="panes">${panes}</div>`
    : "";
  const factsText = plainText(facts.filter(Boolean).join(" · "));
  return markup`<div class="first">
<header class="top"><span class="brand">${new Html(LOGO)}Gyre</span>
<p class="soft">${factsText}</p></header>
<section class="card verdict ${shade}" tabindex="0">
<h1>${badge}${plainText(headline)}</h1>
${notes.map(noteHtml)}</section>
${panesHtml}
<div class="commands">${Object.entries(commands).map(commandHtml)}</div>
</div>`;
}

function noteHtml({ label, text, aside, rows = [] }: PageNote): Html {
  const tone = label ? "" : "soft";
  const contents = [
    plainText(text),
    aside ? markup` <span class="soft aside">${plainText(aside)}</span>` : "",
    preformatted(rows.map(plainText)),
  ];
  return markup`<div class="note ${tone}"><b>${label}</b><div>${contents}</div></div>\n`;
}

function commandHtml([label, command]: [string, string | undefined]): Content {
  if (!command) return "";
  return markup`<div class="command"><span>${label}</span><code tabindex="0">${
    hideVariables(command)
  }</code><button class="button small" aria-label="Copy: ${label}" hidden>Copy</button></div>`;
}

function sectionHtml([title, content]: [string, Content]): Content {
  if (!content) return "";
  return markup`<section class="card more"><h2>${title}</h2>\n${content}</section>\n`;
}
