/**
 * Tells the essential lines of a function from routine lines, such as logging
 * or passing on an error. The searches for called functions and for code that
 * never ran skip the routine lines.
 */
import { memoized } from "../../util/memoized.ts";
import type { Functions } from "./functions.ts";
import type { Outline } from "./outline.ts";
import { linesOf, type Span } from "./span.ts";

/** These match statements that only log, declare, document, clean up, or parse a request. */
const INERT: readonly RegExp[] = [
  // log.Printf(…), self.logger.info(…)
  /^(\w+\.)?(s?log|logger|logging)\.(print|debug|info|warn|error)/i,
  // await node.log(…), console.error(…), eprintln!(…)
  /^((await )?((node|self)\.)?log\(|console\.error|(eprintln|debug|info)!)/i,
  // print(…, file=sys.stderr), fmt.Fprintln(os.Stderr, …)
  /file=sys\.stderr|\(os\.Stderr/i,
  // global count, or a docstring
  /^((global|nonlocal) |""")/i,
  // var body Request, or a field of a struct with its tag
  /^((var|type) \w+ [^=]*$|\w+ +\S+ +`json:)/i,
  // defer cancel(), which only releases a Go context
  /^defer cancel/i,
  // json.Unmarshal(msg.Body, &body)
  /\bUnmarshal\(\w+\.Body, &\w+\)$/i,
];
/**
 * Matches any Go error check, including `if err := send(); err != nil {`. Its
 * block may be routine even if the check itself does essential work.
 */
const ANY_ERROR_CHECK = /err != nil \{$/;
/**
 * Matches an error check that does no work, or only parses a request. Only such
 * a check is left out along with its block.
 */
const PLAIN_ERROR_CHECK = /^if (.*\bUnmarshal\(.*; )?err != nil \{$/;
/** Matches the last line of a signature, which ends in `{`, `:` or `=>`, or in a comment after that. */
const OPENS_BODY = /([{:]|=> ?\(?)( +(\/\/|#).*)?$/;
/** Matches a statement such as `return nil, err` or `log.Fatal(err)`. */
const RETURN_OR_ABORT =
  /^(return\b.*\berr\)?;?$|log\.(Fatal|Panic)|panic\(err)/;
/** A quote shows this many lines of a comment. A longer one is often disabled code. */
const MAX_COMMENT_LINES = 3;

/**
 * Returns the lines of a span without its signature, comments, brackets,
 * logging and the passing on of errors.
 */
export function essentialLines(functions: Functions, span: Span): number[] {
  const { outline } = functions;
  const opensRoutineBlock = memoized((opener: number) => {
    const checksError = ANY_ERROR_CHECK.test(outline.text(opener));
    return checksError && onlyExitsWithError(outline, opener);
  });
  const isRoutineCheck = (line: number) =>
    PLAIN_ERROR_CHECK.test(outline.text(line)) && opensRoutineBlock(line);
  const isRoutine = (line: number) =>
    isInert(outline, line) || opensRoutineBlock(outline.parent(line)) ||
    isRoutineCheck(line);
  return bodyLines(functions, span).filter((line) => !isRoutine(line));
}

/**
 * Returns the lines of a span that a quote leaves out: blank lines, the blocks
 * that only pass on an error and never ran, and all but the start of a long comment.
 *
 * @param counts The number of times that each line ran.
 */
export function idleLines(
  { outline }: Functions,
  span: Span,
  counts: Readonly<Record<number, number>>,
): number[] {
  return linesOf(span).flatMap((line) => {
    const isIdleCheck = ANY_ERROR_CHECK.test(outline.text(line)) &&
      counts[outline.nextCode(line)] === 0 && onlyExitsWithError(outline, line);
    if (isIdleCheck) return linesOf({ from: line + 1, to: outline.end(line) });
    const isInLongComment = linesOf({
      from: line - MAX_COMMENT_LINES,
      to: line,
    })
      .every((other) => outline.isComment(other));
    return isInLongComment || outline.text(line) === "" ? line : [];
  });
}

/** Returns a span's own lines, without the signature if the span is a function of several lines. */
function bodyLines(functions: Functions, span: Span): number[] {
  const lines = functions.ownLines(span);
  const hasSignature = span.from < span.to && functions.startsAt(span.from);
  if (!hasSignature) return lines;
  const signatureEnd = lines.findIndex((line) =>
    OPENS_BODY.test(functions.outline.text(line))
  );
  return signatureEnd === -1 ? lines : lines.slice(signatureEnd + 1);
}

function isInert(outline: Outline, line: number): boolean {
  const text = outline.text(line);
  return !outline.hasCode(line) || INERT.some((pattern) => pattern.test(text));
}

/**
 * Whether the block of an `if` does nothing but return its error, or abort the
 * program.
 */
function onlyExitsWithError(outline: Outline, opener: number): boolean {
  const statements = linesOf({ from: opener + 1, to: outline.end(opener) })
    .filter((line) => !isInert(outline, line))
    .map((line) => outline.text(line));
  return statements.length === 1 &&
    statements.every((text) => RETURN_OR_ABORT.test(text));
}
