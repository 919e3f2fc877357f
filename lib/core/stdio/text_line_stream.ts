/**
 * A minimal replacement for `@std/streams/text-line-stream`. It avoids a
 * dependency, so that projects can use a checkout of Gyre without access to
 * JSR.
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
