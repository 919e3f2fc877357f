/** Keeps code from outside the user's project out of a report, because people share reports. */
import type { Story } from "../../diagnosis/story/story.ts";
import { hasForeignCode, type Sources } from "../../source/sources.ts";

/**
 * Returns a copy of a story in which the quoted lines from outside the project
 * are replaced by "…".
 */
export function withoutForeignCode<T extends Pick<Story, "places" | "notes">>(
  story: T,
  sources: Sources,
): T {
  const foreign = story.places.filter((mark) => hasForeignCode(sources, mark));
  const places = story.places.map((mark) =>
    foreign.includes(mark) ? { ...mark, code: "…" } : mark
  );
  // A note's evidence may quote the same lines as the places of its kind.
  const notes = story.notes.map((note) =>
    foreign.some(({ kind }) => kind === note.kind)
      ? { ...note, evidence: [] }
      : note
  );
  return { ...story, places, notes };
}
