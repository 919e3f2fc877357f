/** Describes the end of a run. */
import type { Frame } from "../frame.ts";
import { activeUntil } from "../runs.ts";
import { type Notice, recipe, violations } from "./model.ts";

/** Returns the message at the end of the run. */
export function endOf({ nowMs }: Frame): Notice {
  const [first] = violations.value;
  if (first === undefined) {
    return { tone: "good", text: "Finished: all checks passed.", ended: true };
  }
  const { said, details, event: violation, atMs } = first;
  const broken = {
    tone: "bad",
    violation,
    details,
  } as const;
  const untilMs = activeUntil(recipe.value.options);
  if (nowMs < untilMs) { // a longer run would end there, too
    return { ...broken, text: `This error ends the run. ${said}` };
  }
  const ended = atMs < untilMs; // a longer run would hide a later error
  return { ...broken, text: `Finished. ${said}`, ended };
}
