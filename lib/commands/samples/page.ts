/** Finds the samples on a task's page, which is pasted text or Markdown. */
import {
  type Sample,
  SAMPLE_TIMEOUT_MS,
} from "../../testing/maelstrom/test_workload.ts";
import { withoutBlankEnd } from "../../tools/runner/samples/pipe.ts";
import { UsageError } from "../../util/command_line.ts";
import { tryParseExact } from "../../util/exact_json.ts";

// These patterns apply to a line without its markup.
const INPUT = /^(sample )?input( \d+)?( \(stdin\))?$/i;
const OUTPUT = /^(expected|(expected |sample )?output)( \d+)?( \(stdout\))?$/i;
const INLINE_OUTPUT = /^expected output: *\S/i;
/** Pasting joins this heading to the line before it, and a timeout to its title. */
const FIRST_HEADING = /Sample Test Cases$|^(Sample )?[Tt]est [Cc]ases$/;
const TIMEOUT = /\(?Timeout: ?(\d+) ?ms\)?$/;
const NEXT_HEADING = /^(Hints|Hint 1▾?|Resources|OVERVIEW)$/;

const FENCE = /^\s*(```|~~~)[^`]*$/;
const HEADING = /^#+ /;
const MAX_TIMEOUT_MS = 600_000;

/** @throws {UsageError} A sample is incomplete. */
export function samplesOnPage(
  lines: readonly string[],
  path: string,
): Sample[] {
  const texts = lines.map(withoutMarkup);
  const start = texts.findIndex((text) => FIRST_HEADING.test(text)) + 1;
  // Web clippers drop the labels, and leave pairs of fences.
  const first = texts.slice(start).find((text) =>
    INPUT.test(text) || NEXT_HEADING.test(text)
  );
  const isClipped = start > 0 && !INPUT.test(first ?? "");
  const samples: Sample[] = [];
  let [name, timeoutMs] = ["", SAMPLE_TIMEOUT_MS];
  let input: { lines: string[]; at: number } | undefined;
  const mistake = (at: number, text: string) =>
    new UsageError(`${path}:${at + 1}: ${text}`);
  for (let at = start; at < lines.length;) {
    const [line, text] = [lines[at]!, texts[at]!];
    if (isClipped && NEXT_HEADING.test(text)) break;
    if (INLINE_OUTPUT.test(text)) {
      throw mistake(
        at,
        'put "Input" and "Expected Output" on lines of their own',
      );
    }
    const isFence = FENCE.test(line);
    if (!isFence && !INPUT.test(text) && !OUTPUT.test(text)) {
      const [, ms] = TIMEOUT.exec(text) ?? [];
      if (ms) timeoutMs = Number(ms);
      if (timeoutMs > MAX_TIMEOUT_MS) {
        throw mistake(
          at,
          `a timeout may be at most ${MAX_TIMEOUT_MS} ms, got ${ms}`,
        );
      }
      if (ms || !name || HEADING.test(line)) name = titleIn(text) || name;
      at++;
      continue;
    }
    const block = blockAt(lines, isFence ? at : at + 1);
    if (isClipped ? !input : INPUT.test(text)) {
      if (input) break;
      input = { lines: block.lines, at };
    } else if (isClipped || !isFence) {
      if (!input) throw mistake(at, 'this output has no "Input" before it');
      samples.push({
        name,
        timeoutMs,
        input: input.lines,
        expected: block.lines,
      });
      [name, timeoutMs, input] = ["", SAMPLE_TIMEOUT_MS, undefined];
    }
    at = block.end;
  }
  if (input) {
    throw mistake(
      input.at,
      'this input has no "Expected Output" after it, or a code fence is not closed',
    );
  }
  return samples;
}

function withoutMarkup(line = ""): string {
  return line.replace(HEADING, "").replaceAll("*", "").trim().replace(/:$/, "");
}

function titleIn(text: string): string {
  return text.replace(TIMEOUT, "").replace(/^\d+\. |^-+$/, "").trim();
}

/** Reads the next input or output. `end` is the index of the line after it. */
function blockAt(
  lines: readonly string[],
  from: number,
): { lines: string[]; end: number } {
  while (lines[from]?.trim() === "") from++;
  const isFenced = FENCE.test(lines[from] ?? "");
  const start = isFenced ? from + 1 : from;
  const endsAt = (at: number) =>
    isFenced ? FENCE.test(lines[at]!) : endsPlainBlock(lines, at);
  let end = start;
  while (end < lines.length && !endsAt(end)) end++;
  const block = lines.slice(start, end).filter((line) =>
    isFenced || line.trim() !== ""
  );
  // A page spreads a single message over several lines.
  const isSpread = block[0]?.trim() === "{" && isJson(block.join("\n"));
  return {
    lines: isSpread
      ? [block.map((line) => line.trim()).join("")]
      : withoutBlankEnd(block),
    end: isFenced ? end + 1 : end,
  };
}

function endsPlainBlock(lines: readonly string[], at: number): boolean {
  const [line = "", next = ""] = [lines[at], lines[at + 1]];
  if (isJson(line)) return false;
  if (line.trim() === "") return next.trim() !== "" && !isJson(next);
  const isTitle = withoutMarkup(next).search(TIMEOUT) === 0;
  return isTitle || HEADING.test(line) ||
    [INPUT, OUTPUT, TIMEOUT, NEXT_HEADING].some((label) =>
      label.test(withoutMarkup(line))
    );
}

function isJson(text: string): boolean {
  return tryParseExact(text) !== undefined;
}
