/** A quote whose lines are still being chosen. */
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { Definition } from "./functions.ts";
import type { QuotedLine } from "./quote.ts";
import type { OutlinedSource, Quotable } from "./sources.ts";

/** Matches a line that only closes blocks, such as `});`. */
const CLOSER = /^[)\]}]+[;,]?$/;
/** Captures "main" in "main.func1.2". The rest of such a name only numbers a closure. */
const GO_CLOSURE = /^(.+?)(?:\.(?:func|gowrap|deferwrap)?\d+)+$/;

export type QuotedFile = Pick<OutlinedSource, "lines" | "functions">;

export type MarkWithLine = SourceMark & { line: number };

export interface Draft {
  /** The place for which the function was first looked up. */
  readonly place: Quotable;
  readonly source: QuotedFile;
  readonly definition: Definition;
  /** All marks in the function. */
  readonly marks: readonly MarkWithLine[];
  /** The lines that have got room so far. */
  chosen: ReadonlySet<number>;
}

/** Returns the chosen lines of a draft, in their order. */
export function quoteChosenLines(draft: Draft): QuotedLine[] {
  return [...draft.chosen].sort((a, b) => a - b)
    .map((at) => quoteLine(at, draft));
}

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

/** Names a function as its source does, or else as a stack does. */
export function titleOf(nameInStack: string, definition?: Definition): string {
  if (definition?.name) return definition.name;
  if (definition?.handles) return `the ${definition.handles} handler`;
  // Python's stacks use this name for code outside of functions.
  if (nameInStack === "<module>") return "";
  return nameInStack.replace(GO_CLOSURE, "a closure of $1");
}
