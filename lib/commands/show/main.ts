/** `gyre show`: prints the messages and log lines of a stored run on one clock. */
import { SERVICES } from "../../core/node/services.ts";
import { isClient } from "../../testing/explain/messages/message.ts";
import type { Conditions } from "../../testing/explain/pointers.ts";
import { Filter } from "../../tools/debugging/filter.ts";
import { Listing } from "../../tools/debugging/listing.ts";
import {
  checkNode,
  eachEvent,
  type OpenRun,
  openRun,
  readMessageTable,
} from "../../tools/debugging/stored_run.ts";
import type { StoredEvent } from "../../tools/report/store/messages_file.ts";
import { readTable } from "../../tools/report/store/tables.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plural } from "../../util/plural.ts";
import { quoted } from "../../util/shell.ts";
import { SHOW, type ShowArguments } from "./flags.ts";
import { BatchedOutput } from "./output.ts";

/** Runs `gyre show`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(SHOW, args, show);
}

async function show(
  { values, given, positionals, rest }: ShowArguments,
): Promise<number> {
  const [path, extra] = [...positionals, ...rest];
  if (extra !== undefined) throw new UsageError("name only one run");
  const table = readTable(path);
  if (table === undefined) return await showRun(path, values);
  if (given.length > 0) throw new UsageError("a stored table takes no options");
  console.log(table);
  return 0;
}

async function showRun(
  path: string | undefined,
  values: ShowArguments["values"],
): Promise<number> {
  const isNodeId = path !== undefined && /^n\d+$/.test(path);
  if (isNodeId) {
    throw new UsageError(`did you mean --node ${path}?`);
  }
  const conditions = readConditions(values);
  const run = await openRun(path);
  for (const id of conditions.ends) {
    if (!isClient(id) && !SERVICES.has(id)) checkNode(run, id);
  }
  if (run.title) console.error(run.title);
  // Only the search for a value needs to know all messages in advance.
  const messages = conditions.value === undefined
    ? undefined
    : await readMessageTable(run, conditions.toMs);
  const output = await printEvents(
    run,
    new Filter(conditions, messages),
    values,
  );
  if (output.error) return reportFailedWrite(output.error);
  for (const line of closingNotes(run)) console.error(line);
  if (output.lines > 0) return 0;
  console.error(`${SHOW.name}: nothing in this run matches`);
  return 1;
}

function readConditions(
  values: ShowArguments["values"],
): Conditions & { ends: readonly string[]; toMs: number } {
  const { from = -Infinity, to = Infinity } = values;
  if (from > to) throw new UsageError("--from must not be later than --to");
  return {
    ends: values.node.flat(),
    operations: values.operation,
    types: values.type.flat(),
    value: values.value,
    key: values.key,
    fromMs: secondsToMs(from),
    toMs: secondsToMs(to),
  };
}

/** Rounds to microseconds, as the stored times are, so that a printed time matches its event. */
function secondsToMs(seconds: number): number {
  return Math.round(seconds * 1e6) / 1000;
}

/** Prints the events that match. It stops reading the run as soon as no later event can match, or stdout is closed. */
async function printEvents(
  run: OpenRun,
  filter: Filter,
  { json }: { json: boolean },
): Promise<BatchedOutput> {
  const output = new BatchedOutput();
  const listing = new Listing(filter, (line) => output.add(line), run);
  let nowMs = -Infinity;
  function add(event: StoredEvent, line: string): void {
    nowMs = event.t;
    if (!json) return listing.add(event);
    const matches = filter.consume(event);
    if (matches && filter.overlaps(event.t, endOf(event))) {
      // JSON permits tabs and carriage returns between its tokens.
      output.add(withSender(line, event, run).replace(/[\t\r]/g, " "));
    }
  }
  /** Prints the events so far, and returns whether to read on. */
  async function flushBatch(): Promise<boolean> {
    const isOpen = await output.flush();
    return isOpen && !filter.isOver(nowMs);
  }
  try {
    await eachEvent(run, add, flushBatch);
    listing.flush(Infinity);
  } finally {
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

function closingNotes({ leftOut, repeat }: OpenRun): string[] {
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

/**
 * Returns the exit code after a failed write. A closed pipe is not an error,
 * because readers such as `head` stop early.
 */
function reportFailedWrite({ code, message }: NodeJS.ErrnoException): number {
  if (code === "EPIPE" || code === "EOF") return 0;
  console.error(`${SHOW.name}: the output can't be written: ${message}`);
  return 2;
}
