/** Tells the user of `gyre show` what a stored run lacks. */
import type { OpenRun } from "../../tools/debugging/stored_run.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plural } from "../../util/plural.ts";
import { quoted } from "../../tools/util/shell.ts";

/** Returns the notes for stderr that follow a run's events. */
export function closingNotes({ leftOut, repeat }: OpenRun): string[] {
  const notes = describeLeftOut(leftOut);
  if (repeat) {
    const path = quoted(repeat);
    notes.push(
      `The lines that sent the messages are known for another run, which failed in the same way. To show that one, name ${path}`,
    );
  }
  return notes;
}

/** Returns a note on which messages and log lines were not stored. */
function describeLeftOut(
  { messages, logs, echoes }: OpenRun["leftOut"],
): string[] {
  const parts: string[] = [];
  if (messages > 0) parts.push(`the last ${plural(messages, "message")}`);
  if (logs > 0) parts.push(`the last ${plural(logs, "log line")}`);
  if (echoes > 0) {
    parts.push(
      `${plural(echoes, "log line")} in which a node only repeats a message`,
    );
  }
  if (parts.length === 0) return [];
  const place = logs + echoes > 0 ? " The logs are in node-logs/." : "";
  return [`Left out: ${joinWithAnd(parts)}.${place}`];
}
