/** Goes to violations, and to the messages that show them. */
import type { MessageDetails } from "../panels.ts";
import { notice, noticeOf, select, tab, violations } from "./model.ts";
import { currentRun, refreshPanels, remote, seek } from "./run.ts";

/** Returns to a violation, with its message. */
export async function goToViolation(event: number): Promise<void> {
  const found = violations.value.find((one) => one.event === event);
  if (found === undefined) return;
  await seek({ atMs: found.atMs });
  notice.value = noticeOf(found);
}

/** Goes to the message that shows a violation while it is on its way, and selects it.  */
export async function showCause(event: number): Promise<void> {
  await goToViolation(event);
  const said = notice.value;
  const atMs = violations.value.find((one) => one.event === event)?.seenMs;
  if (atMs !== undefined) {
    await seek({ atMs });
    notice.value = said;
    return;
  }
  await showMessage(remote.call("cause", event));
}

/** Goes to a message in the explanation of a violation, and selects it. */
export async function showEvidence(event: number, m: number): Promise<void> {
  await goToViolation(event);
  await showMessage(remote.call("message", m));
}

async function showMessage(
  found: Promise<MessageDetails | undefined>,
): Promise<void> {
  const said = notice.value;
  const isCurrent = currentRun();
  const cause = await found;
  if (!isCurrent()) return;
  if (cause === undefined) {
    tab.value = "log"; // no message shows it
    await refreshPanels();
    return;
  }
  tab.value = "messages";
  await goToMessage(cause);
  notice.value = said;
}

/** Goes to a time at which a message is on its way, or is lost, and selects it. */
export function goToMessage(
  { m, atMs, endedMs = atMs, fate }: MessageDetails,
): Promise<void> {
  select({ kind: "message", m });
  return seek({ atMs: fate === "lost" ? endedMs : (atMs + endedMs) / 2 });
}
