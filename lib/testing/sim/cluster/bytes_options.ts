/** Options of simulated pipes. */

/** Options for messages that are sent as bytes. */
export interface BytesOptions {
  /**
   * Creates a stream that splits text into lines.
   *
   * @default a stream that splits at `\n` and `\r\n`
   */
  lines?: () => TransformStream<string, string>;
  /**
   * Maximum length of a line, in bytes. Longer lines are skipped.
   *
   * @default {16_777_216}
   */
  maxLineBytes?: number;
  /**
   * Capacity of the output buffer, in bytes. Sending fails with error 11
   * (temporarily unavailable) when the buffer is full. The process stops
   * reading input while the buffer is more than half full.
   *
   * @default {524_288}
   */
  maxOutputBytes?: number;
}
