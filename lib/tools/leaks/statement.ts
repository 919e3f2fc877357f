/** The parts of a verdict of `gyre leaks`. The terminal and the report lay them out differently. */
import type { GrownSite } from "./verdict.ts";
import type { Statement } from "../diagnosis/words/note.ts";

/** A string is a sentence, or a row of a table. The first statement is always the verdict's sentence. */
export type LeakStatement =
  | Statement
  | SiteList
  | { unchecked: readonly string[] };

export interface SiteList {
  /** The sentence that introduces the sites, unless the verdict does. */
  intro?: string;
  sites: readonly GrownSite[];
  /** The events during which they have grown, such as "224 lost RPCs", if that is known. */
  after?: string;
}
