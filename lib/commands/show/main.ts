/** `gyre show`: prints the messages and log lines of a stored run on one clock. */
import process from "node:process";
import { isClient } from "../../testing/explain/messages/message.ts";
import { Filter } from "../../tools/debugging/filter.ts";
import { Listing } from "../../tools/debugging/listing.ts";
import {
  checkNode,
  eachEvent,
  type OpenRun,
  openRun,
  readMessageTable,
} from "../../tools/debugging/stored_run.ts";
import { SERVICES } from "../../core/node/services.ts";
import type { StoredEvent } from "../../tools/report/store/messages_file.ts";
import { readTable } from "../../tools/report/store/tables.ts";
import {
  type Arguments,
  type CommandLine,
  type Flags,
  listOf,
  nonEmpty,
  numberIn,
  runCommand,
  UsageError,
} from "../../util/command_line.ts";
import { sanitizeForTerminal } from "../../util/sanitize_for_terminal.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plural } from "../../util/plural.ts";
import { quoted } from "../../util/shell.ts";
import { COMMANDS } from "../shared/commands.ts";

const SECONDS = numberIn({ min: -1e6, max: 1e6, whole: false });

const FLAGS = {
  node: {
    value: "ID",
    help:
      "only what a node, a client or a service sent, got and logged; separate several by commas",
    parse: listOf(nonEmpty),
    repeat: "all",
  },
  operation: {
    value: "N",
    help:
      "only client request N, and everything that happened on the receiving node until it replied; separate several by commas",
    parse: listOf(numberIn({ min: 0 })),
  },
  type: {
    value: "TYPE",
    help: "only the messages of a type; separate several by commas",
    parse: listOf(nonEmpty),
    repeat: "all",
  },
  value: {
    value: "VALUE",
    help: "only the messages and log lines that contain a value",
    parse: nonEmpty,
  },
  key: {
    value: "KEY",
    help: "only the requests for a key, their replies, and its log lines",
    parse: nonEmpty,
  },
  from: {
    value: "SECONDS",
    help: "only from this time on; the first request is at 0",
    parse: SECONDS,
  },
  to: { value: "SECONDS", help: "only up to this time", parse: SECONDS },
  json: { help: "print each event in full, as one line of JSON" },
} as const satisfies Flags;

const SHOW: CommandLine<typeof FLAGS> = {
  name: "gyre show",
  does: COMMANDS.show,
  about:
    "RUN is the directory of a run of gyre test or gyre sim, a copy of its messages.jsonl, or a challenge such as 3d for its latest run. The default is store/latest. For a file in store/tables, it prints that table with all its details.",
  usage: ["[RUN] [options]"],
  flags: FLAGS,
  examples: {
    "print the latest run": "",
    "print half a second of one node": "--node n1 --from 2.5 --to 3",
    "follow a value through a run of 3c": "3c --value 17",
  },
  groups: {
    "Filters": ["node", "operation", "type", "value", "key", "from", "to"],
    "Output": ["json"],
  },
  positionals: true,
  notes: [
    "Exit code: 1 if nothing matches, 2 for a wrong option or a run that can't be read.",
  ],
};

/** For the reference of options. An entry point can't export inferred types. */
export const HELP: CommandLine = SHOW;

/** Runs `gyre show`, and returns its exit code. */
export function main(args: readonly string[]): Promise<number> {
  return runCommand(SHOW, args, show);
}

async function show(
  { values, given, positionals, rest }: Arguments<typeof FLAGS>,
): Promise<number> {
  const [path, extra] = [...positionals, ...rest];
  if (extra !== undefined) throw new UsageError("name only one run");
  const table = readTable(path);
  if (table !== undefined) {
    if (given.length > 0) {
      throw new UsageError("a stored table takes no options");
    }
    console.log(table);
    return 0;
  }
  if (/^n\d+$/.test(path ?? "")) {
    throw new UsageError(`did you mean --node ${path}?`);
  }
  const { operation: operations, value, key, from = -Infinity, to = Infinity } =
    values;
  if (from > to) throw new UsageError("--from must not be later than --to");
  const run = await openRun(path);
  const ends = values.node.flat();
  for (const id of ends) {
    if (!isClient(id) && !SERVICES.has(id)) checkNode(run, id);
  }
  if (run.title) console.error(run.title);
  const [fromMs, toMs] = [from, to].map((s) => Math.round(s * 1e6) / 1000);
  const types = values.type.flat();
  const filter = new Filter({
    ends,
    operations,
    types,
    value,
    key,
    fromMs,
    toMs,
  }, value === undefined ? undefined : await readMessageTable(run, toMs!));
  const output = new Output();
  const listing = new Listing(filter, (line) => output.add(line), run);
  let nowMs = -Infinity;
  try {
    await eachEvent(run, (event, line) => {
      nowMs = event.t;
      if (!values.json) return listing.add(event);
      if (filter.matches(event) && filter.overlaps(event.t, endOf(event))) {
        // JSON permits tabs and carriage returns between its tokens.
        output.add(withSender(line, event, run).replace(/[\t\r]/g, " "));
      }
    }, async () => await output.flush() && !filter.isOver(nowMs));
    listing.flush(Infinity);
  } finally {
    await output.flush();
  }
  if (output.error) return failedWrite(output.error);
  for (const line of leftOutLines(run)) console.error(line);
  if (run.repeat) {
    console.error(
      `The lines that sent the messages are known for another run, which failed in the same way. To show that one, name ${
        quoted(run.repeat)
      }`,
    );
  }
  if (output.lines > 0) return 0;
  console.error(`${SHOW.name}: nothing in this run matches`);
  return 1;
}

/** Adds the calls that sent a message to its JSON, because the header with the stacks is not printed. */
function withSender(
  json: string,
  event: StoredEvent,
  { stacks }: OpenRun,
): string {
  const stack = event.e === "send" && stacks?.[event.stack ?? -1];
  return stack
    ? `${json.trimEnd().slice(0, -1)},"sentBy":${JSON.stringify(stack)}}`
    : json;
}

/** Returns the time of a message's last arrival, or of a fault's end. */
function endOf(event: StoredEvent): number {
  if (event.e === "fault") return event.until ?? Infinity;
  return event.e === "send" ? event.arrived.at(-1) ?? event.t : event.t;
}

/** Tells the user which messages and log lines were not stored. */
function leftOutLines({ leftOut }: OpenRun): string[] {
  const { messages, logs, echoes } = leftOut;
  const parts = [
    ...messages > 0 ? [`the last ${plural(messages, "message")}`] : [],
    ...logs > 0 ? [`the last ${plural(logs, "log line")}`] : [],
    ...echoes > 0
      ? [`${plural(echoes, "log line")} in which a node only repeats a message`]
      : [],
  ];
  const where = logs + echoes > 0 ? " The logs are in node-logs/." : "";
  return parts.length > 0 ? [`Left out: ${joinWithAnd(parts)}.${where}`] : [];
}

/**
 * Returns the exit code after a failed write. A closed pipe is not an error,
 * because readers such as `head` stop early.
 */
function failedWrite({ code, message }: NodeJS.ErrnoException): number {
  if (code === "EPIPE" || code === "EOF") return 0;
  console.error(`${SHOW.name}: the output can't be written: ${message}`);
  return 2;
}

/** Writes lines to stdout in batches, no faster than its reader takes them. */
class Output {
  lines = 0;
  error: Error | undefined;
  #batch = "";

  constructor() {
    process.stdout.on("error", (error) => this.error ??= error);
  }

  add(line: string): void {
    this.lines++;
    this.#batch += `${line}\n`;
  }

  /** Returns whether stdout is still open. */
  async flush(): Promise<boolean> {
    const text = sanitizeForTerminal(this.#batch);
    this.#batch = "";
    if (text !== "" && !this.error) {
      const error = await new Promise<Error | null | undefined>((resolve) =>
        process.stdout.write(text, resolve)
      );
      this.error ??= error ?? undefined;
    }
    return !this.error;
  }
}
