/** Lays a story out as the first screen of a report. */

import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import {
  type Invocation,
  namesOf,
  type PageNote,
  pane,
  type Report,
  roomBelow,
  uncheckedPane,
  type Verdict,
} from "./first_screen.ts";
import { Excerpts } from "./excerpts.ts";
import { selectionOf } from "./selection.ts";
import { figuresPane } from "./figures_pane.ts";
import { endingOf, shadeOf } from "../../diagnosis/analysis/ending.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { type Note, statementLines } from "../../diagnosis/words/note.ts";
import { type Html, markup } from "../../../util/html.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import { sequence } from "../diagram/sequence.ts";
import { contrastRows } from "../story/contrast_rows.ts";

const NO_LINE = "Gyre knows no line of your code for this run.";
/** The pane scrolls, so whole functions may take this many rows. */
const SCROLLED_ROWS = 200;

/** Returns the first screen, and the source lines of a pass, which come below it. */
export async function storyScreen(
  run: Diagnosed,
  invocation: Invocation,
): Promise<Omit<Report, "commands">> {
  const { challenge, workload, seed, virtualMs, diagnosis: { story } } = run;
  const { arrows, places, functions, unchecked } = story;
  const isPass = run.passed && !run.stuck;
  const verdict = verdictOf(run);
  const room = roomBelow(verdict);
  const excerpts = new Excerpts(story.program);
  const { views, style } = await selectionOf(arrows, excerpts, room);
  const caveats = reportTexts(story.caveats);
  if (places.length + functions.length + caveats.length === 0) {
    caveats.push(NO_LINE);
  }
  const code = await excerpts.show(
    places,
    functions.length > 0 ? SCROLLED_ROWS : room - caveats.length,
    functions,
  );
  return {
    ...verdict,
    invocation,
    facts: [
      ...namesOf(challenge, workload, invocation),
      story.isSearch ? "gyre sim" : "gyre test",
      virtualMs === undefined ? undefined : "virtual time",
      `seed ${seed}`,
      story.size,
    ],
    panes: isPass ? [figuresPane(run), uncheckedPane(unchecked)] : [
      codePane(code, caveats, views, story),
      arrows.length > 0
        ? messagesPane(story)
        : run.verdict === "valid" && figuresPane(run),
    ],
    style,
    sections: { "The lines of the hints": isPass && places.length > 0 && code },
  };
}

/** Returns the headline, and then the causes before all else. */
function verdictOf(run: Diagnosed): Verdict {
  const { story } = run.diagnosis;
  const { heading, word, error, rest = "" } = story.headline;
  const rows = [...story.problems.details, ...story.problems.others];
  const notes: PageNote[] = [
    { label: "Error", text: error ?? "" },
    { text: story.aboutRepeat.join(" ") },
    {
      label: "Reply",
      text: "",
      rows: contrastRows(story.problems.contrast).map((row) => row.trim()),
    },
    ...story.notes,
    { label: "More", text: "", rows },
    { text: rest },
    { text: reportTexts(story.remarks).join(" ") },
  ];
  const ending = endingOf(run);
  return {
    shade: shadeOf(ending),
    word: word && withWarning(word, ending),
    headline: word ? heading : withWarning(heading, ending),
    notes: notes.filter(({ text, rows }) => text !== "" || rows?.length),
  };
}

function reportTexts(notes: readonly Note[]): string[] {
  return statementLines(
    notes.filter(({ only }) => only !== "terminal"),
  );
}

/** @param views The views of the messages that the reader can select. */
function codePane(
  code: Html,
  caveats: readonly string[],
  views: readonly Html[],
  { functions }: Story,
): Html {
  return pane(
    "code",
    markup`<h2>Your code</h2>${
      functions.length > 0 &&
      markup`<span class="soft failure">The mistake need not be at a marked line.</span>`
    }${
      views.length > 0 &&
      markup`<label class="button small back" for="failure">Back to the failure</label>`
    }`,
    markup`<div class="view failure">${code}<p class="soft">${
      plainText(caveats.join(" "))
    }</p></div>${views}`,
  );
}

function messagesPane({ arrows, periods }: Story): Html {
  const hasCode = arrows.some(({ senders }) => senders.length > 0);
  return pane(
    "messages",
    markup`<h2>Messages</h2><span class="soft">An excerpt. Select a message to see ${
      hasCode ? "its code" : "all of it"
    }.</span>
<input type="radio" name="shown" id="failure" value="" aria-label="The lines of the failure" checked>`,
    sequence(arrows, periods),
  );
}
