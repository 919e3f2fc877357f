/**
 * A minimal replacement for `@std/streams/text-line-stream`, so that the library
 * needs no package. `main.ts` imports the real one. Where JSR is out of reach,
 * `deno task setup` installs this file as its stand-in.
 */

/** Splits a stream of text into lines at `\n` and `\r\n`. */
export class TextLineStream extends TransformStream<string, string> {
  constructor() {
    let partialLine = "";
    super({
      transform(text, controller) {
        if (!text.includes("\n")) {
          partialLine += text;
          return;
        }
        if (partialLine !== "") text = partialLine + text;
        let start = 0;
        let newline = text.indexOf("\n");
        while (newline !== -1) {
          const end = text[newline - 1] === "\r" ? newline - 1 : newline;
          controller.enqueue(text.slice(start, end));
          start = newline + 1;
          newline = text.indexOf("\n", start);
        }
        partialLine = text.slice(start);
      },
      flush(controller) {
        if (partialLine !== "") controller.enqueue(partialLine);
      },
    });
  }
}
