/** The statements below a verdict. The terminal and the report lay them out differently. */

export interface Note {
  label?: "Cause" | "Seen" | "Hint" | "Fix" | "Error" | "More" | "Also";
  /** The kind of the cause or remedy that it states, if any. */
  kind?: string;
  /** It is empty if the note has only evidence. */
  text: string;
  /** A table, or a node's output. */
  rows?: readonly string[];
  /** Stacks, laid out for the terminal. A report shows their source instead. */
  evidence?: readonly string[];
}

export function noteText({ label, text }: Note): string {
  return label ? `${label}: ${text}` : text;
}

/** Lays notes out for the terminal. A fix is indented below its cause. */
export function noteLines(notes: readonly Note[]): string[] {
  return notes.flatMap((note) => [
    ...note.text ? [(note.label === "Fix" ? "  " : "") + noteText(note)] : [],
    ...(note.rows ?? []).map((row) => `  ${row}`),
    ...note.evidence ?? [],
  ]);
}
