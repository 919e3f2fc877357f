/** The page's worker, which serves one run after another. */
import type { MessageDetails } from "../../panels.ts";
import { createScriptUrl } from "../code.ts";
import { details, selected } from "../model.ts";
import { Remote, ReplacedError } from "../remote.ts";

export const remote = new Remote(createScriptUrl("worker-code"));

let runNumber = 0;

/** Returns a function that tells whether no other run has started since. Results for earlier runs must be ignored. */
export function trackRun(): () => boolean {
  const tracked = runNumber;
  return () => tracked === runNumber;
}

/** Marks all runs so far as replaced. */
export function replaceRun(): void {
  runNumber++;
}

/** Gets the selected message with its whole body. */
export async function lookUpSelected(): Promise<void> {
  const selection = selected.value;
  if (selection?.kind !== "message") return;
  const message = await lookAt(selection.m);
  if (selected.value === selection) details.value = message;
}

/** Returns a message with its whole body; `undefined` if another run has replaced it. */
export async function lookAt(m: number): Promise<MessageDetails | undefined> {
  try {
    return await remote.call("message", m);
  } catch (error) {
    if (error instanceof ReplacedError) return undefined;
    throw error;
  }
}
