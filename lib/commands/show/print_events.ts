/** Prints the events of a stored run, as a listing or as lines of JSON. */
import { dirname } from "node:path";
import type { Filter } from "../../tools/debugging/filter.ts";
import { Listing } from "../../tools/debugging/listing.ts";
import { eachEvent } from "../../tools/debugging/read_messages.ts";
import type { OpenRun } from "../../tools/debugging/stored_run.ts";
import { createHider } from "../../tools/report/secrets/hider.ts";
import { hideInJsonLines } from "../../tools/report/secrets/json.ts";
import { readStoredVariables } from "../../tools/report/secrets/stored_results.ts";
import type { StoredEvent } from "../../tools/report/store/messages_file.ts";
import { BatchedOutput } from "./output.ts";

/** Prints the events that match. It stops reading the run as soon as no later event can match, or stdout is closed. */
export async function printEvents(
  run: OpenRun,
  filter: Filter,
  { json }: { json: boolean },
): Promise<BatchedOutput> {
  const output = new BatchedOutput();
  const listing = new Listing(filter, (line) => output.add(line), run);
  const hider = json
    ? createHider(...readStoredVariables(dirname(run.file)))
    : undefined;
  /** The lines that wait for the end of the run, because a secret may span several. */
  const heldLines: string[] = [];
  let nowMs = -Infinity;
  function addEvent(event: StoredEvent, line: string): void {
    nowMs = event.t;
    if (json) addAsJson(event, line);
    else listing.add(event);
  }
  function addAsJson(event: StoredEvent, line: string): void {
    const matches = filter.consume(event);
    if (matches && filter.overlaps(event.t, endOf(event))) {
      // JSON permits tabs and carriage returns only between its tokens, so spaces can replace them.
      const text = withSender(line, event, run).replace(/[\t\r]/g, " ");
      if (hider) heldLines.push(text);
      else output.add(text);
    }
  }
  /** Prints the events so far, and returns whether to read on. */
  async function flushBatch(): Promise<boolean> {
    const isOpen = await output.flush();
    return isOpen && !filter.isOver(nowMs);
  }
  try {
    await eachEvent(run, addEvent, flushBatch);
    listing.flush(Infinity);
  } finally {
    if (hider) {
      for (const line of hideInJsonLines(heldLines, hider)) output.add(line);
    }
    await output.flush();
  }
  return output;
}

/** Adds the calls that sent a message to its JSON, because the header with the stacks is not printed. */
function withSender(
  json: string,
  event: StoredEvent,
  { stacks }: OpenRun,
): string {
  if (event.e !== "send" || event.stack === undefined) return json;
  const stack = stacks?.[event.stack];
  if (!stack) return json;
  const withoutLastBrace = json.trimEnd().slice(0, -1);
  return `${withoutLastBrace},"sentBy":${JSON.stringify(stack)}}`;
}

/** Returns the time of a message's last arrival, or of a fault's end. */
function endOf(event: StoredEvent): number {
  if (event.e === "fault") return event.until ?? Infinity;
  if (event.e === "send") return event.arrived.at(-1) ?? event.t;
  return event.t;
}
