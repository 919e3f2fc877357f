/**
 * The parts of a verdict of `gyre leaks`. The terminal and the report lay them
 * out differently.
 */
import type { Note, Statement } from "../diagnosis/words/note.ts";
import type { GrownSite } from "./verdict.ts";

/**
 * One part of the evidence: a note, a sentence or table row, a list of sites,
 * or a list of the bugs that the run could not check.
 */
export type LeakStatement =
  | Statement
  | SiteList
  | UncheckedList;

/** The bugs that a pass doesn't rule out, and the commands that can find some of them. */
export interface UncheckedList extends Pick<Note, "suggests"> {
  unchecked: readonly string[];
}

/** Sites (places that hold memory, usually source lines) that have grown. */
export interface SiteList {
  /**
   * The sentence that introduces the sites, unless the headline introduces
   * them.
   */
  intro?: string;
  sites: readonly GrownSite[];
  /** The events during which the sites have grown, such as "224 lost RPCs". */
  after?: string;
}

/** A verdict's sentence, and the evidence below it. */
export interface LeakText {
  headline: string;
  statements: LeakStatement[];
}
