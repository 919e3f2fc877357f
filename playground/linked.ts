/** Explanations with links, which the worker sends to the page. */
import { joinPhrases, type Phrase } from "../lib/testing/explain/phrases.ts";

/** A part of an explanation. It may link to a time, a message or a lesson. */
export type Linked = Phrase | { lesson: number };

/** Returns the text of a part. */
export function describeLinked(part: Linked): string {
  return typeof part === "object" && "lesson" in part
    ? `lesson ${part.lesson}`
    : joinPhrases([part]);
}
