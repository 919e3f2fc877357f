/**
 * The verdict on a run without violations. The result in the panel and the notice
 * at the end of a run both show it.
 */
import type { Frame } from "../frame.ts";
import { codeError } from "./model.ts";
import { repetition } from "./repetition.ts";

/** A failure that keeps a run from being a pass, or a doubt that does. */
export interface Shortfall {
  kind: "code" | "leak" | "doubt";
  text: string;
}

/** Returns the most serious shortfall of a run so far, if it has any. */
export function findShortfall(
  { leak, doubt }: Frame,
): Shortfall | undefined {
  if (codeError.value) return { kind: "code", text: codeError.value.message };
  if (leak) {
    return { kind: leak.isCertain ? "leak" : "doubt", text: `${leak.said}.` };
  }
  if (doubt === undefined) return undefined;
  return { kind: "doubt", text: `No verdict: ${doubt}.` };
}

/** Returns the end of a sentence about passing checks. It names a change that the run lacks. */
export function qualifyPass(): string {
  const [first, ...others] = repetition.value?.leftOut ?? [];
  if (first === undefined) return ".";
  const { kind, type, src, dest } = first;
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  return `, but without your change “${kind} ${type} ${src} → ${dest}”${more}: this run has no such message.`;
}
