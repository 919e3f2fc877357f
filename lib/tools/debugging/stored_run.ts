/** Finds a stored run, and reads its `messages.jsonl` as a stream. */
import {
  createReadStream,
  existsSync,
  lstatSync,
  realpathSync,
  statSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { isCollection } from "../../testing/explain/messages/relevance.ts";
import { MessageTable } from "../../testing/explain/messages/table.ts";
import { CHALLENGES, workloadOf } from "../../testing/maelstrom/challenges.ts";
import { UsageError } from "../../util/command_line.ts";
import { parsesExactly, tryParseExact } from "../../util/exact_json.ts";
import { isObject } from "../../util/is_object.ts";
import { orElse } from "../../util/or_else.ts";
import { didYouMean } from "../../util/suggest.ts";
import { plainText } from "../diagnosis/words/event_words.ts";
import {
  FORMAT,
  MESSAGES_FILE,
  REPEAT_FILE,
  type RunHeader,
  type StoredEvent,
} from "../report/store/messages_file.ts";
import { readResults } from "../report/store/results.ts";
import { storedRuns } from "../report/store/store.ts";

const STORE = "store";
/**
 * The maximum length of a line in the file, in characters. It is twice the
 * limit for a message.
 */
const MAX_LINE_LENGTH = 1 << 26;
/**
 * Naming one of these files opens the run in its directory. Any other file is
 * read as a copy of `messages.jsonl`.
 */
const RUN_FILES = [
  MESSAGES_FILE,
  "index.html",
  "results.json",
  "results.edn",
  "jepsen.log",
  "history.jsonl",
];

/** A stored run, with the header of its messages. */
export interface OpenRun extends RunHeader {
  /** The path of its messages. */
  file: string;
  /**
   * Tells the user which run was opened. A search that passes stores no run, so
   * the latest one may be older than the user thinks. Undefined if the run has
   * no results, as with a copy of its messages.
   */
  title: string | undefined;
  /**
   * Whether the run is in `store/` of the working directory. Any other run may
   * have been written by someone else.
   */
  isOwn: boolean;
  /**
   * The messages file of a repetition of this run, in which Gyre recorded the
   * source line that sent each message.
   */
  repeat?: string | undefined;
}

/**
 * Opens a run by its directory, one of its files, a copy of its messages, or its challenge; by default the latest one.
 *
 * @throws {UsageError} The run can't be read.
 */
export async function openRun(
  name: string = findLatestRun(),
): Promise<OpenRun> {
  const path = resolveName(name);
  if (!existsSync(path)) throw new UsageError(`${path} does not exist`);
  if (statSync(path).isDirectory()) return await openDirectory(path);
  return RUN_FILES.includes(basename(path))
    ? await openDirectory(dirname(path))
    : await openCopy(path);
}

async function openDirectory(path: string): Promise<OpenRun> {
  // Resolve a symbolic link once, up front, because another run may replace
  // `store/latest` at any time.
  const directory = lstatSync(resolve(path)).isSymbolicLink()
    ? withoutLinks(path)
    : path;
  const file = join(directory, MESSAGES_FILE);
  if (!existsSync(file)) {
    throw new UsageError(explainMissingMessages(directory));
  }
  const header = await readHeader(file);
  if (header === undefined) throw damagedLineError(file, 1);
  const repeat = join(directory, REPEAT_FILE);
  return {
    ...header,
    file,
    isOwn: isInStore(file),
    repeat: existsSync(repeat) ? repeat : undefined,
    title: describeRun(directory),
  };
}

/** Opens a copy of a run's messages. The files next to it don't belong to the run. */
async function openCopy(file: string): Promise<OpenRun> {
  const header = await readHeader(file);
  if (header === undefined) {
    throw new UsageError(
      `${file} has no messages of a run: name the directory of a run, or its ${MESSAGES_FILE}`,
    );
  }
  const isOwn = isInStore(file);
  return { ...header, file, isOwn, repeat: undefined, title: undefined };
}

function isInStore(file: string): boolean {
  return existsSync(STORE) &&
    realpathSync(file).startsWith(realpathSync(STORE) + sep);
}

/**
 * Returns the path that a name stands for. A name such as "3d" may also be the
 * folder of a solution. It means the challenge, unless that folder has a stored run.
 */
function resolveName(name: string): string {
  const id = name.toLowerCase();
  const isChallenge = CHALLENGES.has(id) &&
    !existsSync(join(name, MESSAGES_FILE));
  return isChallenge ? findLatestChallengeRun(id) : name;
}

/**
 * Returns the first line of a file of messages, or `undefined` if that is no valid header.
 *
 * @throws {UsageError} The file can't be read, or has a later format.
 */
async function readHeader(file: string): Promise<RunHeader | undefined> {
  for await (const [firstLine] of readLines(file)) {
    if (firstLine === undefined) continue;
    const header = tryParseExact(firstLine);
    if (!isObject(header) || header["e"] !== "run") return undefined;
    if (header["format"] !== FORMAT) {
      throw new UsageError(`${file} is from a later version: update Gyre`);
    }
    return hasHeaderFields(header) ? header : undefined;
  }
  return undefined;
}

/** Checks the fields of a header on whose types `gyre show` and `gyre replay` rely. */
function hasHeaderFields(
  header: Record<string, unknown>,
): header is Record<string, unknown> & RunHeader {
  const { nodes, leftOut, blame, marks = [], stacks = [] } = header;
  const { operations = [], messages = [] } = isObject(blame) ? blame : {};
  const isStack = (stack: unknown) =>
    Array.isArray(stack) && typeof stack[0]?.file === "string";
  return Boolean(leftOut) &&
    [nodes, operations, messages].every(Array.isArray) &&
    Array.isArray(marks) && marks.every(isCollection) &&
    Array.isArray(stacks) && stacks.every(isStack);
}

/**
 * Returns the directory of the latest run, even on a file system without links,
 * where `store/latest` doesn't exist.
 */
function findLatestRun(): string {
  const link = join(STORE, "latest");
  if (existsSync(link)) return link;
  const [run] = storedRuns(STORE);
  if (run) return join(STORE, run.workload, run.time);
  throw new UsageError(
    "there are no runs in this directory: run gyre test or gyre sim first, or name a run",
  );
}

function findLatestChallengeRun(id: string): string {
  const run = storedRuns(STORE).find((stored) => {
    if (stored.workload !== workloadOf(id)) return false;
    const results = readResults(STORE, stored);
    return results && results.kind !== "leaks" && results.challenge?.id === id;
  });
  if (run) return join(STORE, run.workload, run.time);
  throw new UsageError(
    `there is no run of challenge ${id} in this directory: run gyre test ${id} first`,
  );
}

/** Returns the real path of a directory, relative to the working directory. */
function withoutLinks(directory: string): string {
  return relative(realpathSync("."), realpathSync(directory)) || ".";
}

function readResultsIn(directory: string): ReturnType<typeof readResults> {
  const path = realpathSync(directory);
  // The directory may be anywhere, so its parent stands in for the store.
  return readResults(dirname(path), { workload: "", time: basename(path) });
}

function describeRun(directory: string): string | undefined {
  const results = readResultsIn(directory);
  if (results === undefined || results.kind === "leaks") return undefined;
  const path = withoutLinks(directory);
  const outcome = results.passed ? "passed" : "did not pass";
  return plainText(`The run ${path} ${outcome}: ${results.command}`);
}

/**
 * Whether storing a run was cut short. Gyre writes `results.json` first and
 * `index.html` last. Results without `traffic` don't count, because they come
 * from a version that didn't store messages.
 */
function isIncomplete(directory: string): boolean {
  const has = (name: string) => existsSync(join(directory, name));
  if (!has("results.json") || has("index.html")) return false;
  const results = readResultsIn(directory);
  return results === undefined || "traffic" in results;
}

function incompleteText(directory: string): string {
  return `${directory} was not stored completely, as happens if the disk is full or Gyre is killed. Check the free space, and repeat the run`;
}

function explainMissingMessages(directory: string): string {
  const results = readResultsIn(directory);
  if (isIncomplete(directory)) return incompleteText(directory);
  if (results === undefined) {
    return `${directory} is not a finished run of gyre test or gyre sim: it has no ${MESSAGES_FILE}`;
  }
  if (results.kind === "leaks") {
    return `${directory} is a run of gyre leaks, which stores no messages`;
  }
  const { command, seed } = results;
  const hasSeed = `${command} `.includes(` --seed ${seed} `);
  const flag = hasSeed ? "" : ` with --seed ${seed}`;
  return plainText(
    `an earlier version of Gyre stored ${directory}, without ${MESSAGES_FILE} and the times of log lines. Its index.html still plays the messages. To store them, repeat the run${flag}: ${command}`,
  );
}

/**
 * Checks that a node took part in a run, and suggests a similar id if not.
 *
 * @throws {UsageError} The run has no such node.
 */
export function checkNode({ nodes }: OpenRun, node: string): void {
  if (nodes.includes(node)) return;
  const advice = didYouMean(node, nodes) ||
    `. Its nodes are ${nodes.join(", ")}`;
  throw new UsageError(plainText(`the run has no node '${node}'${advice}`));
}

/**
 * Calls `take` for each event of a run, in order.
 *
 * @param pause Is awaited after each chunk of the file. If it returns `false`,
 * the rest of the file is skipped.
 * @throws {UsageError} A line is damaged or missing.
 */
export async function eachEvent(
  { file, events: total = 0 }: OpenRun,
  take: (event: StoredEvent, line: string) => void,
  pause: () => Promise<boolean> | boolean = () => true,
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
    if (!await pause()) return;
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
  run: OpenRun,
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

function damagedLineError(file: string, line: number): UsageError {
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
