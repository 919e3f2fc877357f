/** Turns the parts of an explanation into text. */
import { joinPhrases } from "../lib/testing/causes/phrases.ts";
import { LESSONS } from "./lessons/mod.ts";
import type { Linked } from "./linked.ts";

/** Returns the text of a part. A lesson is named by its number. */
export function describeLinked(part: Linked): string {
  return typeof part === "object" && "lesson" in part
    ? `lesson ${LESSONS.findIndex(({ id }) => id === part.lesson) + 1}`
    : joinPhrases([part]);
}
