/** Chooses the notes that the terminal shows, and sorts them into the parts of a story. */
import type { Story } from "../../diagnosis/story/story.ts";
import type { Note } from "../../diagnosis/words/note.ts";

export interface ChosenNotes {
  /** The proven causes, or else the observations. */
  cause: Note[];
  /** The notes without a label. */
  facts: Note[];
  /** The errors that only the repeat has shown. */
  uncaught: Note[];
  advice: Note[];
}

export function chooseNotes(
  story: Pick<Story, "notes" | "isComplete">,
  { isVerbose }: { isVerbose: boolean },
): ChosenNotes {
  const uncaught = story.notes.filter(({ kind }) => kind === "repeat-error");
  // A complete opening already has the other notes.
  if (story.isComplete) return { cause: [], facts: [], uncaught, advice: [] };

  const notes = story.notes.filter((note) =>
    (isVerbose || !note.isOptional) && !uncaught.includes(note)
  );
  const labelled = (...labels: Note["label"][]) =>
    notes.filter(({ label }) => labels.includes(label));
  const hasCause = labelled("Cause").some(hasContent);
  // Beside a proven cause, an observation is only a side note. It keeps its place before its fix.
  const fixes = hasCause ? labelled("Fix", "Seen") : labelled("Fix");
  return {
    cause: labelled(hasCause ? "Cause" : "Seen"),
    facts: labelled(undefined),
    uncaught,
    advice: [...fixes, ...labelled("Hint"), ...labelled("Also")],
  };
}

function hasContent({ text, rows = [], evidence = [] }: Note): boolean {
  return Boolean(text) || rows.length > 0 || evidence.length > 0;
}
