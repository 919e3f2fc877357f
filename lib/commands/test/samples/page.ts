/** Finds the samples on an exercise's page, which is pasted text or Markdown. */
import {
  type Sample,
  SAMPLE_TIMEOUT_MS,
} from "../../../testing/maelstrom/built_in.ts";
import { readBlock } from "./block.ts";
import { BrokenLines } from "./broken_lines.ts";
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
import { isFence, type Line, mistakeIn, withoutButtons } from "./lines.ts";
import { type CopiedSample, sampleFrom } from "./sample.ts";

/** The longest timeout that a page may give a sample. */
const MAX_TIMEOUT_MS = 600_000;

/**
 * Extracts the samples from the lines of a copied page.
 *
 * @throws {UsageError} A sample is incomplete or damaged.
 */
export function samplesOnPage(page: readonly Line[]): CopiedSample[] {
  const lines = withoutButtons(withoutQuoting(page).flatMap(splitAtLabels));
  return new PageReader(lines).read();
}

type Title = Pick<Sample, "name" | "timeoutMs">;

const NO_TITLE: Title = { name: "", timeoutMs: SAMPLE_TIMEOUT_MS };

/** Reads a page from top to bottom: a title, an input and an output for each sample. */
class PageReader {
  readonly #lines: readonly Line[];
  /** The index of the next line. */
  #position: number;
  /** Whether the page lacks the labels "Input" and "Output", and has only pairs of code fences. Web clippers save it like that. */
  readonly #isClipped: boolean;
  readonly #samples: CopiedSample[] = [];
  readonly #brokenLines = new BrokenLines();
  #title = NO_TITLE;
  /** The input whose output is still to come. */
  #openInput: { lines: Line[]; label: Line } | undefined;

  constructor(lines: readonly Line[]) {
    this.#lines = lines;
    const texts = lines.map(({ text }) => withoutMarkup(text));
    const heading = texts.findIndex((text) => FIRST_HEADING.test(text));
    const hasHeading = heading !== -1;
    this.#position = hasHeading ? heading + 1 : 0;
    this.#isClipped = hasHeading && !hasInputLabel(texts.slice(this.#position));
  }

  read(): CopiedSample[] {
    for (let line = this.#peek(); line; line = this.#peek()) {
      const text = withoutMarkup(line.text);
      if (INLINE_OUTPUT.test(text)) {
        throw mistakeIn(
          line,
          'put "Input" and "Expected Output" on lines of their own',
        );
      }
      const startsBlock = isFence(line.text) || INPUT.test(text) ||
        OUTPUT.test(text);
      if (startsBlock) this.#readBlock(line, text);
      else this.#readTitle(line, text);
    }
    this.#refuseOpenInput();
    return this.#samples;
  }

  /** Returns the line at the position, unless the samples end there. */
  #peek(): Line | undefined {
    const line = this.#lines[this.#position];
    if (!line || !this.#isClipped) return line;
    // Without labels, the fences of the page's next part would look like samples.
    return NEXT_HEADING.test(withoutMarkup(line.text)) ? undefined : line;
  }

  /** Reads a line between two samples. The first such line is the title, but a heading or a line with a timeout replaces it. */
  #readTitle(line: Line, text: string): void {
    const [, timeout] = TIMEOUT.exec(text) ?? [];
    const timeoutMs = timeout ? Number(timeout) : this.#title.timeoutMs;
    if (timeoutMs > MAX_TIMEOUT_MS) {
      throw mistakeIn(
        line,
        `a timeout may be at most ${MAX_TIMEOUT_MS} ms, got ${timeout}`,
      );
    }
    const { name } = this.#title;
    const isTitle = timeout !== undefined || name === "" ||
      HEADING.test(line.text);
    const newName = isTitle ? titleIn(text) : "";
    this.#title = { name: newName || name, timeoutMs };
    this.#position++;
  }

  /** Reads an input or an output. On a page with labels, a fence without a label holds other code, and is skipped. */
  #readBlock(line: Line, text: string): void {
    const hasLabel = !isFence(line.text);
    const block = readBlock(this.#lines, this.#position + (hasLabel ? 1 : 0));
    this.#position = block.end;
    // Without labels, inputs and outputs alternate.
    const isInput = this.#isClipped ? !this.#openInput : INPUT.test(text);
    if (isInput) {
      this.#refuseOpenInput();
      this.#openInput = { lines: block.lines, label: line };
    } else if (this.#isClipped || hasLabel) {
      this.#addSample(line, block.lines);
    }
  }

  #addSample(label: Line, output: readonly Line[]): void {
    if (!this.#openInput) {
      throw mistakeIn(label, 'this output has no "Input" before it');
    }
    const sample = sampleFrom(
      this.#title,
      this.#openInput.lines,
      output,
      this.#brokenLines,
    );
    const cutOff = this.#findCutOff();
    if (cutOff) sample.doubts.push(cutOff);
    this.#samples.push(sample);
    this.#title = NO_TITLE;
    this.#openInput = undefined;
  }

  #refuseOpenInput(): void {
    if (!this.#openInput) return;
    throw mistakeIn(
      this.#openInput.label,
      'this input has no "Expected Output" after it, or a code fence is not closed',
    );
  }

  /** Looks for a message between a sample and the page's next part. It suggests that the sample's output was cut off. */
  #findCutOff(): Doubt | undefined {
    for (let index = this.#position;; index++) {
      const line = this.#lines[index];
      if (!line || startsPart(line.text)) return undefined;
      const doubt = doubtAfterSample(line);
      if (doubt) return doubt;
    }
  }
}

/** Whether the label "Input" comes before the heading that ends the samples. */
function hasInputLabel(texts: readonly string[]): boolean {
  for (const text of texts) {
    if (INPUT.test(text)) return true;
    if (NEXT_HEADING.test(text)) return false;
  }
  return false;
}

/** Whether a line is a label, a code fence or a heading. */
function startsPart(text: string): boolean {
  return isLabel(text) || isFence(text) || HEADING.test(text);
}
