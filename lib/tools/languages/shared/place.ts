/** A place in the source. A program without debug information has no files or lines. */
export interface Place {
  file?: string | undefined;
  line?: number | undefined;
  /** The first line of the statement, if the statement starts before `line`. */
  firstLine?: number | undefined;
  /** The name of the function, without its types. */
  name?: string | undefined;
  /**
   * Whether several types of messages were sent through this line, as through a
   * dispatcher.
   */
  isShared?: boolean;
  /** Whether the line registers a handler, whose reply Gyre's library sends. */
  isHandler?: boolean;
  /** The start of the line's text, if Gyre has read it. */
  code?: string | undefined;
}
