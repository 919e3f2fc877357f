/** Finds a stored run by the name that the user has given, and opens it. */
import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { CHALLENGES, workloadOf } from "../../testing/maelstrom/challenges.ts";
import { UsageError } from "../../util/command_line.ts";
import { didYouMean } from "../../util/suggest.ts";
import { plainText } from "../util/plain_text.ts";
import {
  MESSAGES_FILE,
  REPEAT_FILE,
  type RunHeader,
} from "../report/store/messages_file.ts";
import { readResults } from "../report/store/results.ts";
import { storedRuns } from "../report/store/store.ts";
import { damagedLineError, readHeader } from "./read_messages.ts";
import {
  describeRun,
  explainMissingMessages,
  withoutLinks,
} from "./run_directory.ts";

const STORE = "store";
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
 * Opens a run by its directory, one of its files, a copy of its messages, or
 * its challenge. By default, it opens the latest run.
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

/** Returns the directory of a challenge's latest run. */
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
