/** `gyre show`: prints the messages and log lines of a stored run on one clock. */
import { SERVICES } from "../../core/node/services.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import type { Conditions } from "../../testing/causes/pointers.ts";
import { Filter } from "../../tools/debugging/filter.ts";
import { readMessageTable } from "../../tools/debugging/read_messages.ts";
import { checkNode, openRun } from "../../tools/debugging/stored_run.ts";
import { readTable } from "../../tools/report/store/tables.ts";
import { runCommand, UsageError } from "../../util/command_line.ts";
import { SHOW, type ShowArguments } from "./flags.ts";
import { closingNotes } from "./notes.ts";
import { printEvents } from "./print_events.ts";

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
  // `ends` has the senders and receivers that `--node` names.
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

/**
 * Returns the exit code after a failed write. A closed pipe is not an error,
 * because readers such as `head` stop early.
 */
function reportFailedWrite({ code, message }: NodeJS.ErrnoException): number {
  if (code === "EPIPE" || code === "EOF") return 0;
  console.error(`${SHOW.name}: the output can't be written: ${message}`);
  return 2;
}
