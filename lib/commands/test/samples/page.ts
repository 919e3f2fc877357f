/** Finds the samples on an exercise's page, which is pasted text or Markdown. */
import { SAMPLE_TIMEOUT_MS } from "../../../testing/maelstrom/test_workload.ts";
import { type Doubt, doubtAfterSample } from "./doubts.ts";
import {
  FIRST_HEADING,
  HEADING,
  INLINE_OUTPUT,
  INPUT,
  isLabel,
  NEXT_HEADING,
  OUTPUT,
  splitAtLabels,
  TIMEOUT,
  titleIn,
  withoutMarkup,
  withoutQuoting,
} from "./labels.ts";
import {
  isBlank,
  isFence,
  isJson,
  type Line,
  mistakeIn,
  opensObject,
  withoutBlankEnd,
  withoutButtons,
} from "./lines.ts";
import { type CopiedSample, sampleFrom } from "./sample.ts";

const MAX_TIMEOUT_MS = 600_000;

/** @throws {UsageError} A sample is incomplete or damaged. */
export function samplesOnPage(page: readonly Line[]): CopiedSample[] {
  const lines = withoutButtons(withoutQuoting(page).flatMap(splitAtLabels));
  const texts = lines.map(({ text }) => withoutMarkup(text));
  const start = texts.findIndex((text) => FIRST_HEADING.test(text)) + 1;
  // Web clippers drop the labels, and leave pairs of fences.
  const first = texts.slice(start).find((text) =>
    INPUT.test(text) || NEXT_HEADING.test(text)
  );
  const isClipped = start > 0 && !INPUT.test(first ?? "");
  const samples: CopiedSample[] = [];
  let [name, timeoutMs] = ["", SAMPLE_TIMEOUT_MS];
  let input: { lines: Line[]; label: Line } | undefined;
  for (let at = start; at < lines.length;) {
    const [line, text] = [lines[at]!, texts[at]!];
    if (isClipped && NEXT_HEADING.test(text)) break;
    if (INLINE_OUTPUT.test(text)) {
      throw mistakeIn(
        line,
        'put "Input" and "Expected Output" on lines of their own',
      );
    }
    const opensFence = isFence(line.text);
    if (!opensFence && !INPUT.test(text) && !OUTPUT.test(text)) {
      const [, ms] = TIMEOUT.exec(text) ?? [];
      if (ms) timeoutMs = Number(ms);
      if (timeoutMs > MAX_TIMEOUT_MS) {
        throw mistakeIn(
          line,
          `a timeout may be at most ${MAX_TIMEOUT_MS} ms, got ${ms}`,
        );
      }
      if (ms || !name || HEADING.test(line.text)) name = titleIn(text) || name;
      at++;
      continue;
    }
    const block = blockAt(lines, opensFence ? at : at + 1);
    if (isClipped ? !input : INPUT.test(text)) {
      if (input) break;
      input = { lines: block.lines, label: line };
    } else if (isClipped || !opensFence) {
      if (!input) throw mistakeIn(line, 'this output has no "Input" before it');
      const sample = sampleFrom({ name, timeoutMs }, input.lines, block.lines);
      sample.doubts.push(...findCutOff(lines, block.end));
      samples.push(sample);
      [name, timeoutMs, input] = ["", SAMPLE_TIMEOUT_MS, undefined];
    }
    at = block.end;
  }
  if (input) {
    throw mistakeIn(
      input.label,
      'this input has no "Expected Output" after it, or a code fence is not closed',
    );
  }
  return samples;
}

/** Looks for a message between the end of a sample and the page's next part. */
function findCutOff(lines: readonly Line[], from: number): Doubt[] {
  for (let at = from; at < lines.length; at++) {
    const { text } = lines[at]!;
    if (isLabel(text) || isFence(text) || HEADING.test(text)) break;
    const doubt = doubtAfterSample(lines[at]!);
    if (doubt) return [doubt];
  }
  return [];
}

/** Reads the next input or output. `end` is the index of the line after it. */
function blockAt(
  lines: readonly Line[],
  from: number,
): { lines: Line[]; end: number } {
  const textAt = (index: number) => lines[index]?.text ?? "";
  while (from < lines.length && isBlank(textAt(from))) from++;
  const isFenced = isFence(textAt(from));
  const start = isFenced ? from + 1 : from;
  const endsAt = (index: number) =>
    isFenced
      ? isFence(textAt(index))
      : endsPlainBlock(textAt(index), textAt(index + 1));
  let end = start;
  while (end < lines.length && !endsAt(end)) end++;
  const block = lines.slice(start, end).filter(({ text }) =>
    isFenced || !isBlank(text)
  );
  return {
    lines: joinIfSpread(withoutBlankEnd(block)),
    end: isFenced ? end + 1 : end,
  };
}

/** A page may spread any single object over several lines, even one that is no message. */
function joinIfSpread(block: Line[]): Line[] {
  const [first] = block;
  const texts = block.map(({ text }) => text.trim());
  const isSpread = texts[0] === "{" && isJson(texts.join("\n"));
  return first && isSpread ? [{ ...first, text: texts.join("") }] : block;
}

function endsPlainBlock(text: string, next: string): boolean {
  if (isData(text)) return false;
  if (isBlank(text)) return !isBlank(next) && !isData(next);
  const isTitle = withoutMarkup(next).search(TIMEOUT) === 0;
  return isTitle || HEADING.test(text) || isLabel(text);
}

/** A damaged message must not end its block, because the sample would lose it unnoticed. */
function isData(text: string): boolean {
  return opensObject(text) || isJson(text);
}
