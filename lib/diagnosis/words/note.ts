/** The statements below a verdict. The terminal and the report lay them out differently. */

export interface Note {
  label?: "Cause" | "Seen" | "Hint" | "Fix" | "Error" | "More" | "Also";
  text: string;
  /** The evidence, such as a table or a node's output. */
  rows?: readonly string[];
}

export function noteText({ label, text }: Note): string {
  return label ? `${label}: ${text}` : text;
}

/** Lays notes out for the terminal. A fix is indented below its cause. */
export function noteLines(notes: readonly Note[]): string[] {
  return notes.flatMap((note) => [
    `${note.label === "Fix" ? "  " : ""}${noteText(note)}`,
    ...(note.rows ?? []).map((row) => `  ${row}`),
  ]);
}
