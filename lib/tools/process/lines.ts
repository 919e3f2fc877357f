/** Splits a program's output into lines of limited length. */
import { excerpt } from "../../testing/util/shorten.ts";

const LINE_FEED = 0x0a;

/** Options of {@linkcode LineSplitter}. */
export interface LineReader {
  /** The maximum length of a line, in UTF-16 code units. */
  maxLength: number;
  /** Gets each line, without its line break. */
  onLine(line: string): void;
  /** Gets the start of each longer line. The rest of it is dropped. */
  onLongLine(start: string): void;
}

/** Decodes chunks of UTF-8, and passes each complete line to a reader. */
export class LineSplitter {
  /** The text after the last line break. */
  unfinished = "";
  readonly #reader: LineReader;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  /** Whether the present line is too long, so that its rest is dropped. */
  #isDropping = false;

  constructor(reader: LineReader) {
    this.#reader = reader;
  }

  /** Adds a chunk, which may end in the middle of a line or a character. */
  write(bytes: Uint8Array): void {
    const text = this.#decoder.decode(bytes, { stream: true });
    let from = 0;
    for (
      let end = text.indexOf("\n");
      end !== -1;
      end = text.indexOf("\n", from)
    ) {
      this.#append(text.slice(from, end));
      const line = this.unfinished;
      if (!this.#isDropping) {
        this.#reader.onLine(line.endsWith("\r") ? line.slice(0, -1) : line);
      }
      this.unfinished = "";
      this.#isDropping = false;
      from = end + 1;
    }
    this.#append(text.slice(from));
  }

  /** Passes on a last line without a line break. */
  end(): void {
    this.#append(this.#decoder.decode());
    if (this.unfinished !== "") this.#reader.onLine(this.unfinished);
    this.unfinished = "";
  }

  #append(text: string): void {
    if (this.#isDropping) return;
    const { maxLength, onLongLine } = this.#reader;
    this.unfinished += text;
    if (this.unfinished.length <= maxLength) return;
    onLongLine(excerpt(this.unfinished, 0, maxLength));
    this.unfinished = "";
    this.#isDropping = true;
  }
}

/** Returns the number of line breaks in a chunk. */
export function countLines(bytes: Uint8Array): number {
  let count = 0;
  let index = bytes.indexOf(LINE_FEED);
  while (index !== -1) {
    count++;
    index = bytes.indexOf(LINE_FEED, index + 1);
  }
  return count;
}
