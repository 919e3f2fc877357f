/**
 * Defines the draft of a quote: a function of the user's source, with the lines
 * that have been chosen for display so far.
 */
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { Definition } from "./functions.ts";
import type { QuotedLine } from "./quote.ts";
import type { OutlinedSource, Quotable } from "./sources.ts";

/** Matches a line that only closes blocks, such as `});`. */
const CLOSER = /^[)\]}]+[;,]?$/;
/** Captures "main" in "main.func1.2". The rest of such a name only numbers a closure. */
const GO_CLOSURE = /^(.+?)(?:\.(?:func|gowrap|deferwrap)?\d+)+$/;

/** The text and the functions of a file that may be quoted. */
export type QuotedFile = Pick<OutlinedSource, "lines" | "functions">;

/** A mark whose line number is known. */
export type MarkWithLine = SourceMark & { line: number };

/** A function whose quoted lines are still being chosen. */
export interface Draft {
  /** The place for which the function was first looked up. */
  readonly place: Quotable;
  readonly source: QuotedFile;
  readonly definition: Definition;
  /** All marks in the function. */
  readonly marks: readonly MarkWithLine[];
  /** The numbers of the lines that have been chosen so far. */
  chosen: ReadonlySet<number>;
}

/** Returns the chosen lines of a draft, in their order. */
export function quoteChosenLines(draft: Draft): QuotedLine[] {
  return [...draft.chosen].sort((a, b) => a - b)
    .map((at) => quoteLine(at, draft));
}

/**
 * Quotes one line. It gets an ellipsis if the function's next line of code is
 * left out.
 */
function quoteLine(at: number, draft: Draft): QuotedLine {
  const { source: { lines, functions }, definition, chosen } = draft;
  const nextCode = functions.outline.nextCode(at);
  const isFolded = nextCode <= definition.to && !chosen.has(nextCode);
  const next = at + 1;
  const closes = !chosen.has(next) && CLOSER.test(functions.outline.text(next));
  return {
    at,
    text: lines[at - 1] ?? "",
    fold: isFolded ? " ⋯" : "",
    closer: closes ? lines[next - 1] : undefined,
  };
}

/**
 * Returns the title of a quote: the function's name in the source, or else its
 * name in a stack.
 */
export function titleOf(nameInStack: string, definition?: Definition): string {
  if (definition?.name) return definition.name;
  if (definition?.handles) return `the ${definition.handles} handler`;
  // Python's stacks use this name for code outside of functions.
  if (nameInStack === "<module>") return "";
  return nameInStack.replace(GO_CLOSURE, "a closure of $1");
}
