/** Explanations with links, which the worker sends to the page. */
import { joinPhrases, type Phrase } from "../lib/testing/explain/phrases.ts";
import { LESSONS } from "./lessons/mod.ts";

/** A part of an explanation. It may link to a time, a message or a lesson's id. */
export type Linked = Phrase | { lesson: string };

/** Returns the text of a part. */
export function describeLinked(part: Linked): string {
  return typeof part === "object" && "lesson" in part
    ? `lesson ${LESSONS.findIndex(({ id }) => id === part.lesson) + 1}`
    : joinPhrases([part]);
}
