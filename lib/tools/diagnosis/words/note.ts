/** The statements below a verdict. The terminal and the report lay them out differently. */
import type { ClaimKind } from "./claim_kind.ts";

/** One of the commands that run a workload. */
export type CommandName = "test" | "sim" | "leaks";

/** A statement about a run, such as its cause, a fix, or a limit of the verdict. */
export interface Note {
  label?: "Cause" | "Seen" | "Hint" | "Fix" | "Also" | "Not checked";
  kind: ClaimKind;
  /** The sentence after the label. It is empty if the note has only evidence. */
  text: string;
  /** A table, or a node's output. */
  rows?: readonly string[];
  /** Stacks, laid out for the terminal. A report shows their source instead. */
  evidence?: readonly string[];
  /**
   * The name of the check behind the note, if that check is stricter than
   * Maelstrom's.
   */
  check?: string;
  /**
   * The part of `text` before a node's error, if the text ends with such an
   * error.
   */
  intro?: string;
  /** The only output that shows the note. By default, both do. */
  only?: "terminal" | "report";
  /**
   * Whether the note is shown only with `--verbose`, because it rarely helps.
   */
  isOptional?: boolean;
  /** The full list of what the note counts. Only `--verbose` shows it. */
  list?: readonly string[];
  /** The commands that can check what the note leaves open. They are printed below the verdict. */
  suggests?: readonly CommandName[];
}

/** A note, or a plain line. */
export type Statement = string | Note;

/** Returns a note without a label for each text that is defined. */
export function createNotes(
  kind: ClaimKind,
  ...texts: (string | undefined)[]
): Note[] {
  return texts.flatMap((text) => text === undefined ? [] : { kind, text });
}

/** Returns a hint with a sentence and the rows below it, if there is a sentence. */
export function hint(
  kind: ClaimKind,
  [text, ...rows]: readonly string[],
): Note[] {
  return text ? [{ label: "Hint", kind, text, rows }] : [];
}

/** Restricts notes to one output. */
export function onlyIn(
  only: "terminal" | "report",
  notes: readonly Note[],
): Note[] {
  return notes.map((note) => ({ ...note, only }));
}

/** Returns the note that lists what a pass has not checked. */
export function uncheckedNote(
  limits: string,
  suggests: readonly CommandName[] = [],
): Note {
  const text = `${limits}.`;
  return { label: "Not checked", kind: "unchecked", text, suggests };
}

/** Returns the commands that some statements suggest. */
export function suggestedBy(statements: readonly Statement[]): CommandName[] {
  return statements.flatMap((statement) =>
    typeof statement === "string" ? [] : statement.suggests ?? []
  );
}

/** Whether a statement is a note with the label "Hint". */
export function isHint(statement: Statement): statement is Note {
  return typeof statement !== "string" && statement.label === "Hint";
}

/** Whether a statement is a note from {@linkcode uncheckedNote}. */
export function isUnchecked(statement: Statement): boolean {
  return typeof statement !== "string" && statement.kind === "unchecked";
}

/**
 * Returns a note's label and text as one line.
 *
 * @param sameErrorAs The row of a table that already has the node's error.
 */
export function noteText(note: Note, sameErrorAs?: string): string {
  const { label, intro } = note;
  const text = intro && sameErrorAs
    ? `${intro}: the same as in ${sameErrorAs}`
    : note.text;
  return label ? `${label}: ${text}` : text;
}

/** Adds the lists of notes for `--verbose`, or else leaves out the optional notes. */
export function atVerbosity<T extends Statement>(
  statements: readonly T[],
  isVerbose: boolean,
): (T | Note)[] {
  return statements.flatMap((statement): (T | Note)[] => {
    if (typeof statement === "string") return [statement];
    const note: Note = statement;
    if (isVerbose) return [withList(note)];
    if (note.isOptional) return [];
    return [note.list ? pointToList(note) : note];
  });
}

/** Turns a note's list into evidence. */
export function withList({ list, ...note }: Note): Note {
  return list ? { ...note, evidence: [...note.evidence ?? [], ...list] } : note;
}

function pointToList(note: Note): Note {
  const { text, rows = [] } = note;
  const pointer = "--verbose lists them all.";
  return rows.length > 0
    ? { ...note, rows: rows.with(-1, `${rows.at(-1)} ${pointer}`) }
    : { ...note, text: `${text} ${pointer}` };
}

/** Lays statements out for the terminal. A fix is indented below its cause. */
export function statementLines(
  statements: readonly Statement[],
  sameErrorAs?: string,
): string[] {
  return statements.flatMap((statement) =>
    typeof statement === "string"
      ? statement
      : noteLines(statement, sameErrorAs)
  );
}

function noteLines(note: Note, sameErrorAs: string | undefined): string[] {
  const { label, text, rows = [], evidence = [] } = note;
  const indent = label === "Fix" ? "  " : "";
  const sentence = text ? [indent + noteText(note, sameErrorAs)] : [];
  return [...sentence, ...rows.map((row) => `  ${row}`), ...evidence];
}
