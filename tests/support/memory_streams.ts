import { TextLineStream } from "@std/streams/text-line-stream";

/** Returns the streams of a node that reads a short text, and a function that returns what it has written. */
export function memoryStreams(text: string) {
  const unread = [text];
  let written = "";
  const streams = {
    input: {
      read(buffer: Uint8Array): Promise<number | null> {
        const next = unread.shift();
        return Promise.resolve(
          next ? new TextEncoder().encodeInto(next, buffer).written : null,
        );
      },
    },
    lines: new TextLineStream(),
    output: {
      write(bytes: Uint8Array): Promise<number> {
        written += new TextDecoder().decode(bytes);
        return Promise.resolve(bytes.length);
      },
    },
  };
  return { streams, output: () => written };
}
