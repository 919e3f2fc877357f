/** The parts of a verdict of `gyre leaks`. The terminal and the report lay them out differently. */
import type { Statement } from "../diagnosis/words/note.ts";
import type { GrownSite } from "./verdict.ts";

/** A string is a sentence, or a row of a table. */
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

/** A verdict's sentence, and the evidence below it. */
export interface LeakText {
  headline: string;
  statements: LeakStatement[];
}
