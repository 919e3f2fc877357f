/**
 * Lays out the first screen of a test's report: the verdict, and two panes
 * below it. A failure gets the user's code and the messages. A pass gets its
 * figures, and the list of what was not checked.
 */
import { type Content, type Html, markup } from "../../../testing/util/html.ts";
import { isNonEmpty } from "../../../util/non_empty.ts";
import { endingOf, shadeOf } from "../../diagnosis/analysis/ending.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Contrast } from "../../diagnosis/expected/contrast.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { plainText } from "../../util/plain_text.ts";
import { type Note, statementLines } from "../../diagnosis/words/note.ts";
import type { Sources } from "../../source/sources.ts";
import { sequence } from "../diagram/sequence.ts";
import type { Invocation } from "../invocation.ts";
import { ExcerptRenderer } from "./excerpt_renderer.ts";
import { figuresPane } from "./figures_pane.ts";
import {
  namesOf,
  type PageNote,
  pane,
  type Report,
  uncheckedPane,
  type Verdict,
} from "./first_screen.ts";
import { renderMessageViews } from "./selection.ts";

const NO_LINE = "Gyre knows no line of your code for this run.";

/**
 * Returns the contents of the first screen. If a pass has hints, their source
 * lines get a section below it.
 */
export async function layOutPanes(
  run: Diagnosed,
  sources: Sources,
  invocation: Invocation,
): Promise<Omit<Report, "commands">> {
  const { story } = run.diagnosis;
  const { arrows, places, functions } = story;
  const verdict = describeVerdict(run);
  const excerpts = new ExcerptRenderer(sources, story.margin);
  const { views, style } = await renderMessageViews(arrows, excerpts);
  const caveats = listCaveats(story);
  const code = await excerpts.render(places, functions);

  const isPass = run.passed && !run.stuck;
  const panes = isPass
    ? [figuresPane(run), uncheckedPane(story.unchecked)]
    : [codePane(code, caveats, views, story), evidencePane(run)];
  return {
    ...verdict,
    invocation,
    facts: listFacts(run, invocation),
    panes,
    style,
    sections: {
      "The lines of the hints": isPass && places.length > 0 ? code : "",
    },
  };
}

function listFacts(run: Diagnosed, invocation: Invocation): Report["facts"] {
  const { challenge, workload, seed, virtualMs, diagnosis: { story } } = run;
  return [
    ...namesOf(challenge, workload, invocation),
    story.isSearch ? "gyre sim" : "gyre test",
    virtualMs === undefined ? undefined : "virtual time",
    `seed ${seed}`,
    story.size,
  ];
}

/**
 * Returns the notes on the limits of the quoted source. If the pane would
 * otherwise be empty, a note says that no line is known.
 */
function listCaveats({ places, functions, caveats }: Story): string[] {
  const texts = reportTexts(caveats);
  const isEmpty = places.length + functions.length + texts.length === 0;
  return isEmpty ? [NO_LINE] : texts;
}

/** Returns the headline and the notes below it. */
function describeVerdict(run: Diagnosed): Verdict {
  const { story } = run.diagnosis;
  const { heading, word, error, rest = "" } = story.headline;
  const { contrast, details, others } = story.problems;
  const notes: PageNote[] = [
    { label: "Error", text: error ?? "" },
    { text: story.aboutRepeat.join(" ") },
    ...contrast ? contrastNotes(contrast) : [],
    ...story.notes,
    { label: "More", text: "", rows: [...details, ...others] },
    { text: rest },
    { text: reportTexts(story.remarks).join(" ") },
  ];
  const ending = endingOf(run);
  return {
    shade: shadeOf(ending),
    // A warning belongs to the verdict's word, or else to the headline.
    word: word ? withWarning(word, ending) : undefined,
    headline: word ? heading : withWarning(heading, ending),
    notes: notes.filter(hasContent),
  };
}

function contrastNotes({ expected, rule, found }: Contrast): PageNote[] {
  return [
    { label: "Expected", text: expected, aside: rule },
    ...found.map(({ part, origin }) => ({
      label: "Found",
      text: part,
      aside: origin,
    })),
  ];
}

function hasContent({ text, rows = [] }: PageNote): boolean {
  return text !== "" || rows.length > 0;
}

/** Returns the lines of those notes that are not only for the terminal. */
function reportTexts(notes: readonly Note[]): string[] {
  return statementLines(
    notes.filter(({ only }) => only !== "terminal"),
  );
}

/**
 * Renders the pane with the user's code.
 *
 * @param views The views of the messages that the reader can select.
 */
function codePane(
  code: Html,
  caveats: readonly string[],
  views: readonly Html[],
  { functions }: Story,
): Html {
  const warning = functions.length > 0
    ? markup`<span class="soft failure">The mistake need not be at a marked line.</span>`
    : "";
  const backButton = views.length > 0
    ? markup`<label class="button small back" for="failure">Back to the failure</label>`
    : "";
  const caveat = plainText(caveats.join(" "));
  return pane(
    "code",
    markup`<h2>Your code</h2>${warning}${backButton}`,
    markup`<div class="view failure">${code}<p class="soft">${caveat}</p></div>${views}`,
  );
}

/**
 * Returns the pane with the messages of a failure. Without messages, a valid
 * run gets its figures, as it has missed a limit, and any other run gets nothing.
 */
function evidencePane(run: Diagnosed): Content {
  const { arrows, periods } = run.diagnosis.story;
  if (!isNonEmpty(arrows)) {
    return run.verdict === "valid" ? figuresPane(run) : "";
  }
  const hasCode = arrows.some(({ senders }) => senders.length > 0);
  const shown = hasCode ? "its code" : "all of it";
  return pane(
    "messages",
    markup`<h2>Messages</h2><span class="soft">An excerpt. Select a message to see ${shown}.</span>
<input type="radio" name="shown" id="failure" value="" aria-label="The lines of the failure" checked>`,
    sequence(arrows, periods),
  );
}
