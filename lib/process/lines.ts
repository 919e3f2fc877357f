/** Splits a child's output into lines of limited length. */
import type { Readable } from "node:stream";

/** Options of {@linkcode readLines}. */
export interface LineReader {
  /** The maximum length of a line, in UTF-16 code units. */
  maxLength: number;
  /** Gets each line, without its line break. */
  onLine(line: string): void;
  /** Gets the start of each longer line. The rest of it is dropped. */
  onLongLine(start: string): void;
}

/** Reads a stream to its end. Returns a function that returns the text after the last line break. */
export function readLines(
  stream: Readable,
  { maxLength, onLine, onLongLine }: LineReader,
): () => string {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let line = "";
  let isDropping = false;
  const append = (text: string) => {
    if (isDropping) return;
    line += text;
    if (line.length <= maxLength) return;
    onLongLine(line.slice(0, maxLength));
    line = "";
    isDropping = true;
  };
  stream.on("data", (chunk: Uint8Array) => {
    const text = decoder.decode(chunk, { stream: true });
    let from = 0;
    for (let end; (end = text.indexOf("\n", from)) !== -1; from = end + 1) {
      append(text.slice(from, end));
      if (!isDropping) onLine(line.endsWith("\r") ? line.slice(0, -1) : line);
      line = "";
      isDropping = false;
    }
    append(text.slice(from));
  });
  stream.once("end", () => {
    append(decoder.decode());
    if (line !== "") onLine(line);
    line = "";
  });
  return () => line;
}
