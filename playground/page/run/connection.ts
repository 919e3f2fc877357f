/**
 * The connection to the simulation worker. The same worker serves one run after
 * another, so this module also detects results that belong to an earlier run.
 */
import type { MessageDetails } from "../../panels.ts";
import { createScriptUrl } from "../code.ts";
import { details, selected } from "../model.ts";
import { Remote, ReplacedError } from "../remote.ts";

export const remote = new Remote(createScriptUrl("worker-code"));

let runNumber = 0;

/**
 * Returns a function that tells whether the run that is current now is still
 * current. Call that function after an `await`, to ignore stale results.
 */
export function trackRun(): () => boolean {
  const tracked = runNumber;
  return () => tracked === runNumber;
}

/** Marks all runs so far as replaced. */
export function replaceRun(): void {
  runNumber++;
}

/**
 * Fetches the selected message with its whole body, and stores it in `details`.
 */
export async function refreshSelectedMessage(): Promise<void> {
  const selection = selected.value;
  if (selection?.kind !== "message") return;
  const message = await fetchMessage(selection.m);
  if (selected.value === selection) details.value = message;
}

/**
 * Fetches message number `m` with its whole body. Returns `undefined` if the
 * run is replaced in the meantime.
 */
export async function fetchMessage(
  m: number,
): Promise<MessageDetails | undefined> {
  try {
    return await remote.call("message", m);
  } catch (error) {
    if (error instanceof ReplacedError) return undefined;
    throw error;
  }
}
