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
   * Maximum number of unwritten bytes. Beyond it, sending fails with error 11.
   * Beyond half of it, no input is read.
   *
   * @default {524_288}
   */
  maxOutputBytes?: number;
}

/** {@linkcode BytesOptions} with a `lines` function. */
export type FullBytesOptions =
  & BytesOptions
  & Required<Pick<BytesOptions, "lines">>;
