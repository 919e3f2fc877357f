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

/** Goes to the message that shows a violation while it is on its way, and selects it. With `isLost`, it is the lost message behind it. */
export async function showCause(event: number, isLost = false): Promise<void> {
  await goToViolation(event);
  const said = notice.value;
  const atMs = violations.value.find((one) => one.event === event)?.seenMs;
  if (atMs !== undefined) {
    await seek({ atMs });
    notice.value = said;
    return;
  }
  const isCurrent = currentRun();
  const cause = await remote.call("cause", event, isLost);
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
