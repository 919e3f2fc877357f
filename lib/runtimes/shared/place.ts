/** A place in the source. A program without debug information has no files or lines. */
export interface Place {
  file?: string | undefined;
  line?: number | undefined;
  /** The function, without its types. */
  name?: string | undefined;
  /** The start of the line's text, if Gyre has read it. */
  code?: string | undefined;
}
