/**
 * Chooses the notes about a run that the terminal shows, and sorts them into
 * the sections of the verdict.
 */
import type { Story } from "../../diagnosis/story/story.ts";
import { atVerbosity, type Note } from "../../diagnosis/words/note.ts";

/** The notes of each section. */
export interface ChosenNotes {
  /** The notes without a label. */
  facts: Note[];
  /** The uncaught errors that appeared only when Gyre repeated the run. */
  uncaught: Note[];
  /** The proven causes, or else the observations, and then the fixes, the hints and the separate bugs. */
  conclusion: Note[];
}

/**
 * Sorts a story's notes into sections. Optional notes are included only with
 * `isVerbose`.
 */
export function chooseNotes(
  story: Pick<Story, "notes" | "isComplete">,
  { isVerbose }: { isVerbose: boolean },
): ChosenNotes {
  const uncaught = story.notes.filter(({ kind }) => kind === "repeat-error");
  // The opening lines of such a story have already printed the other notes.
  if (story.isComplete) return { facts: [], uncaught, conclusion: [] };

  const others = story.notes.filter((note) => !uncaught.includes(note));
  const notes = atVerbosity(others, isVerbose);
  const labelled = (...labels: Note["label"][]) =>
    notes.filter(({ label }) => labels.includes(label));
  const hasCause = labelled("Cause").some(hasContent);
  // Beside a proven cause, an observation ("Seen") is only a side note. It goes
  // with the fixes, in the original order, so that it stays before its own fix.
  const fixes = hasCause ? labelled("Fix", "Seen") : labelled("Fix");
  const causes = labelled(hasCause ? "Cause" : "Seen");
  return {
    facts: labelled(undefined),
    uncaught,
    conclusion: [...causes, ...fixes, ...labelled("Hint"), ...labelled("Also")],
  };
}

function hasContent({ text, rows = [], evidence = [] }: Note): boolean {
  return Boolean(text) || rows.length > 0 || evidence.length > 0;
}
