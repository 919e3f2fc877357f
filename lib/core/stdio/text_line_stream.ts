/**
 * The part of `@std/streams/text-line-stream` that Gyre uses. With it `lib/`
 * needs no packages, so that projects can use a checkout without JSR.
 */

/** Splits a stream of text into lines at `\n` and `\r\n`. */
export class TextLineStream extends TransformStream<string, string> {
  constructor() {
    let tail = "";
    super({
      transform(text, controller) {
        if (!text.includes("\n")) {
          tail += text;
          return;
        }
        if (tail !== "") text = tail + text;
        let start = 0;
        for (
          let end = text.indexOf("\n");
          end !== -1;
          end = text.indexOf("\n", start)
        ) {
          const cut = end > start && text[end - 1] === "\r" ? end - 1 : end;
          controller.enqueue(text.slice(start, cut));
          start = end + 1;
        }
        tail = text.slice(start);
      },
      flush(controller) {
        if (tail !== "") controller.enqueue(tail);
      },
    });
  }
}
