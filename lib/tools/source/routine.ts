/** Tells the lines that compute something from routine ones, which an excerpt folds first. */
import { memoized } from "../../util/memoized.ts";
import { type Functions, linesOf, type Span } from "./functions.ts";
import type { Outline } from "./outline.ts";

/** Matches a statement that only logs, declares, documents, or parses a request. */
const INERT =
  /^((\w+\.)?(s?log|logger|logging)\.(print|debug|info|warn|error)|(await )?((node|self)\.)?log\(|console\.error|(eprintln|debug|info)!|.*(file=sys\.stderr|\(os\.Stderr)|(global|nonlocal) |"""|(var|type) \w+ [^=]*$|defer cancel|.*\bUnmarshal\(\w+\.Body, &\w+\)$|\w+ +\S+ +`json:)/i;
/** Matches Go's test of an error, alone or with the parsing of a request. */
const ERROR_TEST = /^if (.*\bUnmarshal\(.*; )?err != nil \{$/;
const OPENS_BODY = /([{:]|=> ?\(?)( +(\/\/|#).*)?$/;
const PASSES_ERROR = /^(return\b.*\berr\)?$|log\.(Fatal|Panic)|panic\(err)/;

/**
 * Returns the lines of a span without its signature, comments, brackets, logging and the passing on of errors.
 *
 * @param blamed The line of a call whose error matters.
 */
export function essentialLines(
  functions: Functions,
  span: Span,
  blamed?: number,
): number[] {
  const { outline } = functions;
  const passesOn = memoized((opener: number) =>
    opener - 1 !== blamed && outline.text(opener).endsWith("err != nil {") &&
    onlyPassesError(outline, opener)
  );
  const isRoutine = (line: number) =>
    isInert(outline, line) || passesOn(outline.parent(line)) ||
    ERROR_TEST.test(outline.text(line)) && passesOn(line);
  const isFunction = span.from < span.to && functions.startsAt(span.from);
  const lines = functions.ownLines(span);
  const signature = isFunction
    ? lines.findIndex((line) => OPENS_BODY.test(outline.text(line)))
    : -1;
  return lines.slice(signature + 1).filter((line) => !isRoutine(line));
}

function isInert(outline: Outline, line: number): boolean {
  return !outline.hasCode(line) || INERT.test(outline.text(line));
}

function onlyPassesError(outline: Outline, opener: number): boolean {
  const block = linesOf({ from: opener + 1, to: outline.end(opener) })
    .filter((line) => !isInert(outline, line));
  return block.length === 1 && PASSES_ERROR.test(outline.text(block[0]!));
}
