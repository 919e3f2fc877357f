/**
 * Moves the run to a violation of a check, or to the message that caused the
 * violation. A violation is identified by `event`, the index of its trace
 * event.
 */
import type { Broken } from "../frame.ts";
import type { MessageDetails } from "../panels.ts";
import { notice, select, tab, violationNotice, violations } from "./model.ts";
import { remote, trackRun } from "./run/connection.ts";
import { refreshPanels, seek } from "./run.ts";

function findViolation(event: number): Broken | undefined {
  return violations.value.find((violation) => violation.event === event);
}

/** Returns to a violation, and shows its notice. */
export async function goToViolation(event: number): Promise<void> {
  const violation = findViolation(event);
  if (violation === undefined) return;
  await seek({ atMs: violation.atMs });
  notice.value = violationNotice(violation);
}

/** Goes to the time or the message that shows a violation best. The violation's notice stays. */
export async function showCause(event: number): Promise<void> {
  await goToViolation(event);
  const atMs = findViolation(event)?.seenMs;
  if (atMs === undefined) return await showMessage(remote.call("cause", event));
  const currentNotice = notice.value;
  await seek({ atMs });
  notice.value = currentNotice;
}

/** Goes to a message in the explanation of a violation, and selects it. */
export async function showEvidence(event: number, m: number): Promise<void> {
  await goToViolation(event);
  await showMessage(remote.call("message", m));
}

/**
 * Goes to a message, and keeps the current notice. If `lookUp` finds no
 * message, opens the log instead.
 */
async function showMessage(
  lookUp: Promise<MessageDetails | undefined>,
): Promise<void> {
  const currentNotice = notice.value;
  const isCurrent = trackRun();
  const message = await lookUp;
  if (!isCurrent()) return;
  if (message === undefined) {
    tab.value = "log";
    await refreshPanels();
    return;
  }
  tab.value = "messages";
  await goToMessage(message);
  notice.value = currentNotice;
}

/**
 * Selects a message, and goes to the middle of its flight, or to the moment of
 * its loss.
 */
export function goToMessage(
  { m, atMs, endedMs = atMs, fate }: MessageDetails,
): Promise<void> {
  select({ kind: "message", m });
  return seek({ atMs: fate === "lost" ? endedMs : (atMs + endedMs) / 2 });
}
