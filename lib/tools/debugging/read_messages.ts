/** Reads the `messages.jsonl` of a stored run as a stream: a header, and then one event per line. */
import { createReadStream } from "node:fs";
import { basename, dirname } from "node:path";
import { isCollection } from "../../testing/causes/messages/relevance.ts";
import { MessageTable } from "../../testing/causes/messages/table.ts";
import { UsageError } from "../../util/command_line.ts";
import { parsesExactly, tryParseExact } from "../../util/exact_json.ts";
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";
import {
  FORMAT,
  MESSAGES_FILE,
  type RunHeader,
  type StoredEvent,
} from "../report/store/messages_file.ts";
import { incompleteText, isIncomplete } from "./run_directory.ts";

/**
 * The maximum length of a line in the file, in characters. It is twice the
 * limit for a message.
 */
const MAX_LINE_LENGTH = 1 << 26;

/** The path of a run's messages, and the number of events that their header announces. */
interface MessagesFile extends Pick<RunHeader, "events"> {
  file: string;
}

/**
 * Returns the first line of a file of messages, or `undefined` if that is no valid header.
 *
 * @throws {UsageError} The file can't be read, or has a later format.
 */
export async function readHeader(file: string): Promise<RunHeader | undefined> {
  for await (const [firstLine] of readLines(file)) {
    if (firstLine === undefined) continue; // the line is longer than one chunk
    const header = tryParseExact(firstLine);
    if (!isObject(header) || header["e"] !== "run") return undefined;
    const { format } = header;
    if (typeof format === "number" && format > FORMAT) {
      throw new UsageError(`${file} is from a later version: update Gyre`);
    }
    return format === FORMAT && hasHeaderFields(header) ? header : undefined;
  }
  return undefined;
}

/** Checks the fields of a header on whose types `gyre show` and `gyre replay` rely. */
function hasHeaderFields(
  header: Record<string, unknown>,
): header is Record<string, unknown> & RunHeader {
  const { nodes, leftOut, blame, marks = [], stacks = [] } = header;
  const { operations = [], messages = [] } = isObject(blame) ? blame : {};
  const hasLists = [nodes, operations, messages].every(Array.isArray);
  const hasMarks = Array.isArray(marks) && marks.every(isCollection);
  const hasStacks = Array.isArray(stacks) && stacks.every(isStack);
  return Boolean(leftOut) && hasLists && hasMarks && hasStacks;
}

function isStack(value: unknown): boolean {
  return Array.isArray(value) && typeof value[0]?.file === "string";
}

/**
 * Calls `take` for each event of a run, in order.
 *
 * @param shouldContinue Is awaited after each chunk of the file. If it returns `false`,
 * the rest of the file is skipped.
 * @throws {UsageError} A line is damaged or missing.
 */
export async function eachEvent(
  { file, events: total = 0 }: MessagesFile,
  take: (event: StoredEvent, line: string) => void,
  shouldContinue: () => Promise<boolean> | boolean = () => true,
): Promise<void> {
  let lineNumber = 0;
  let taken = 0;
  for await (const lines of readLines(file)) {
    const events = parseLines(lines);
    for (const [i, line] of lines.entries()) {
      lineNumber++;
      const isHeader = lineNumber === 1;
      if (isHeader || line.trim() === "") continue;
      const event = events[i];
      if (!isWellFormed(event)) throw damagedLineError(file, lineNumber);
      take(event, line);
      taken++;
    }
    if (!await shouldContinue()) return;
  }
  if (taken < total) {
    throw unreadableFileError(
      file,
      `${file} has only ${taken} of its ${total} events`,
    );
  }
}

/**
 * Reads a run's messages into a table, at least up to `untilMs`. The table has
 * no operations or faults.
 */
export async function readMessageTable(
  run: MessagesFile,
  untilMs: number,
): Promise<MessageTable> {
  const table = new MessageTable();
  const add = (event: StoredEvent) => {
    if (event.e !== "send") return;
    table.add(event);
    for (const t of event.arrived) table.add({ t, e: "recv", m: event.m });
  };
  const needsMore = () =>
    (table.messages.at(-1)?.sentMs ?? -Infinity) <= untilMs;
  await eachEvent(run, add, needsMore);
  return table;
}

/** Checks the fields of an event on whose types `gyre show` and `gyre replay` rely. */
function isWellFormed(event: unknown): event is StoredEvent {
  if (!isObject(event)) return false;
  const { t, e, kind, text, src, dest, body, arrived } = event;
  if (typeof t !== "number") return false;
  if (e === "fault") return typeof kind === "string";
  if (e !== "send") return typeof text === "string";
  return typeof src === "string" && typeof dest === "string" &&
    body instanceof Object && Array.isArray(arrived);
}

/**
 * Parses all lines with one call of `JSON.parse`, which is much faster. It
 * falls back to single lines if one is damaged, or has numbers that
 * `JSON.parse` would alter.
 */
function parseLines(lines: readonly string[]): unknown[] {
  const text = `[${lines.join()}]`;
  if (parsesExactly(text)) {
    const all = orElse(() => JSON.parse(text), undefined);
    if (Array.isArray(all) && all.length === lines.length) return all;
  }
  return lines.map(tryParseExact);
}

/** Creates the error for a line that can't be read. The first line has number 1. */
export function damagedLineError(file: string, line: number): UsageError {
  return unreadableFileError(file, `line ${line} of ${file} is damaged`);
}

/** Creates the error for a damaged file, and adds the reason if its run was not stored completely. */
function unreadableFileError(file: string, problem: string): UsageError {
  const directory = dirname(file);
  const isCutOff = basename(file) === MESSAGES_FILE && isIncomplete(directory);
  return new UsageError(
    isCutOff ? `${problem}: ${incompleteText(directory)}` : problem,
  );
}

/** Reads a file in chunks, and yields the complete lines of each chunk. */
async function* readLines(file: string): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  const stream = createReadStream(file);
  const closed = new Promise<void>((resolve) => stream.on("close", resolve));
  let rest = "";
  try {
    for await (const chunk of stream) {
      const lines = decoder.decode(chunk, { stream: true }).split("\n");
      lines[0] = rest + lines[0];
      // The last line of a chunk is incomplete, or empty.
      rest = lines.pop() ?? "";
      if (rest.length > MAX_LINE_LENGTH) throw new Error("a line is too long");
      yield lines;
    }
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    throw new UsageError(`${file} can't be read: ${message}`);
  } finally {
    await closed; // Windows can't remove an open file
  }
  yield [rest];
}
