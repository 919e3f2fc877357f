/** Hand-made parts of a story. */
import type { Arrow, Story } from "../../../lib/tools/diagnosis/story/story.ts";
import type { Diagnosed } from "../../../lib/tools/diagnosis/diagnose.ts";
import type { Note } from "../../../lib/tools/diagnosis/words/note.ts";
import type { Style } from "../../../lib/tools/report/story/style.ts";

/** Shows a colour as `<tone:text>`. */
export const TAGGED: Style = {
  isVerbose: false,
  paint: (text, tone) => `<${tone}:${text}>`,
};

/** Returns a message that is sent `m` seconds after the start. */
export function arrow(
  m: number,
  src: string,
  dest: string,
  fields: Partial<Arrow> = {},
): Arrow {
  return {
    m,
    reply: undefined,
    atMs: m * 1000,
    arrivedMs: undefined,
    src,
    dest,
    type: "tell",
    fields: "",
    body: "{}",
    meaning: undefined,
    fate: "",
    isReply: false,
    isLost: false,
    isFromService: false,
    operation: undefined,
    isFinal: false,
    labels: [],
    isBlamed: false,
    senders: [],
    ...fields,
  };
}

export function note(
  label: Note["label"],
  text: string,
  fields: Partial<Note> = {},
): Note {
  return { kind: "crash", text, ...label && { label }, ...fields };
}

/** Returns a failed run whose story has only the given parts. */
export function failure(
  parts: Partial<Story>,
  fields: Partial<Diagnosed> = {},
): Diagnosed {
  const story = {
    headline: { line: "invalid", heading: "invalid" },
    opening: [],
    run: "first",
    aboutRepeat: [],
    problems: { details: [], others: [], count: 0 },
    notes: [],
    size: "2 nodes",
    arrows: [],
    periods: [],
    asides: [],
    places: [],
    caveats: [],
    functions: [],
    remarks: [],
    extras: [],
    ...parts,
  };
  return {
    verdict: "invalid",
    diagnosis: { story },
    ...fields,
  } as unknown as Diagnosed;
}
