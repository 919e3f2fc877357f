/** Turns stacks into marked source lines. */
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { SourceMark } from "../story/story.ts";
import { fileAndLine } from "../words/place_words.ts";

/** The largest number of calls that are shown of a stack, unless it is an error's. */
export const MAX_CALLS = 3;
/** The largest number of places at which threads wait or run, and of data races. */
export const MAX_PLACES = 4;

/** The label and the texts that are shown at the innermost call of a stack. */
export type Remark = Omit<SourceMark, keyof Place | "tone">;

/** Marks the innermost call of a stack, and its callers. */
export function stackMarks(
  stack: Stack,
  remark: Remark,
  maxCalls: number = MAX_CALLS,
): SourceMark[] {
  // A recursive call appears only once.
  const distinct = new Map(
    stack.map((place) => [`${place.file}:${place.line ?? place.name}`, place]),
  );
  const calls = [...distinct.values()].slice(0, maxCalls);
  return calls.map((place, i) => {
    const callee = calls[i - 1];
    return callee
      ? callerMark(place, callee)
      : { ...place, ...remark, tone: "blamed" };
  });
}

function callerMark(place: Place, callee: Place): SourceMark {
  const name = callee.line ? fileAndLine(callee) : callee.name;
  const isInSameFile = place.file === callee.file;
  const target = callee.line && isInSameFile ? `line ${callee.line}` : name;
  return {
    ...place,
    kind: "caller",
    tone: "related",
    label: "Leads to",
    text: name,
    brief: `Leads to ${target ?? "?"}`,
  };
}

/**
 * Like {@linkcode stackMarks}, but for a stack from a repeat of the run. The
 * user may have edited the source since the program was built.
 */
export function repeatMarks(stack: Stack, remark: Remark): SourceMark[] {
  return stackMarks(stack, remark).map(flagIfChanged);
}

/**
 * Flags a mark whose file is newer than the program. A repeat signals that by
 * leaving out the line's `code`.
 */
export function flagIfChanged(mark: SourceMark): SourceMark {
  return mark.code === undefined ? { ...mark, lack: "changed" } : mark;
}

/**
 * Returns copies of marks that are shown as related to the mistake, and not as
 * the mistake itself.
 */
export function unblamed(marks: readonly SourceMark[]): SourceMark[] {
  return marks.map((mark) => ({ ...mark, tone: "related" }));
}
