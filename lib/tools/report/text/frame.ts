/** The words that a command puts around the story of its run. */
export interface Frame {
  /** The lines that are printed at once. They are a failure's first line, or the whole verdict of another run. */
  opening: readonly string[];
  /** The heading of the timeline. */
  title?: string | undefined;
  /** The facts about the run as a whole. */
  remarks?: readonly string[];
  /** The lines that only `--verbose` and the report have. */
  extras?: readonly string[];
  /** Whether the opening has all that there is to say, except for the source. */
  isComplete?: boolean;
}
