/** Answers the HTTP requests of `gyre serve` from the files of a store. */
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { basename, dirname, extname, join, resolve, sep } from "node:path";
import { errorMessage } from "../../../util/describe_error.ts";
import { ENV_FILE, readEnvFile } from "../secrets/env_file.ts";
import { readResults } from "../store/results.ts";
import { readUnfinished } from "../store/running.ts";
import { type StoredRun, storedRuns } from "../store/store.ts";
import { isTable } from "../store/tables.ts";
import { withListLink } from "./list_link.ts";
import { filesPage, type ListedRun, runsPage } from "./runs_page.ts";
import { findHider, readHidden } from "./served_files.ts";

const HTML = "text/html; charset=utf-8";
const TEXT = "text/plain; charset=utf-8";
/** Content types by extension. Other files, such as logs, are text. */
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  ".html": HTML,
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
};
/**
 * The accepted `Host` headers. Refusing others prevents DNS rebinding, in which
 * a website points its own name at 127.0.0.1.
 */
const LOCAL_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/;

/** A page or a file, without secrets. */
interface Content {
  type: string;
  body: string | Uint8Array;
}

/** Sends the list of runs, a file, or the entries of a directory. */
export function answer(
  store: string,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const writeHead = (status: number, type: string) =>
    response.writeHead(status, {
      "content-type": type,
      "cache-control": "no-store",
      "x-content-type-options": "nosniff",
    });
  const { host = "" } = request.headers;
  if (!LOCAL_HOST.test(host)) {
    writeHead(403, TEXT).end("Use the address 127.0.0.1 or localhost.");
    return;
  }
  const [path = "", query] = (request.url ?? "").split("?");
  try {
    const wantsFiles = query === "files";
    const content = findContent(store, path, { host, wantsFiles });
    if (content === undefined) {
      writeHead(404, TEXT).end("There is no such file. / lists the runs.");
    } else {
      writeHead(200, content.type).end(content.body);
    }
  } catch (error) {
    writeHead(500, TEXT).end(errorMessage(error));
  }
}

/**
 * Returns the page or the file for the path of a URL. A run's directory leads
 * to its report, unless `wantsFiles` is set.
 */
function findContent(
  store: string,
  path: string,
  { host, wantsFiles }: { host: string; wantsFiles: boolean },
): Content | undefined {
  if (path === "/") {
    const runs = storedRuns(store).map((run) => readRun(store, run));
    return { type: HTML, body: runsPage(runs, dirname(resolve(store))) };
  }
  const target = resolveInStore(store, path);
  if (target === undefined || isWithheld(target)) return undefined;
  const stat = statSync(target);
  const hider = findHider(realpathSync.native(store), target);
  if (stat.isFile()) {
    const type = CONTENT_TYPES[extname(target)] ?? TEXT;
    const bytes = readHidden(target, hider);
    return { type, body: type === HTML ? withListLink(bytes, host) : bytes };
  }
  if (!stat.isDirectory()) return undefined; // such as a pipe, which could block
  if (!wantsFiles && existsSync(join(target, "index.html"))) {
    // The report may be a link, so it must be resolved in the store, too.
    return findContent(store, `${path}/index.html`, { host, wantsFiles });
  }
  // A node may name a file after a variable.
  const names = listEntries(target).map((name) => hider?.hide(name) ?? name);
  return { type: HTML, body: filesPage(decodeURIComponent(path), names) };
}

function readRun(store: string, run: StoredRun): ListedRun {
  const directory = join(store, run.workload, run.time);
  // A run may end between these two reads. In the other order, it would then
  // seem to have no results.
  const unfinished = readUnfinished(directory);
  const results = readResults(store, run);
  return {
    ...run,
    results,
    unfinished,
    hasResultsFile: existsSync(join(directory, "results.json")),
    env: readEnvFile(directory),
  };
}

/**
 * Whether a file must not be served. A table of an earlier version has the values
 * of `--env`, but belongs to no run that would tell which they are.
 */
function isWithheld(path: string): boolean {
  return basename(path).toLowerCase() === ENV_FILE || isTable(path);
}

/** Returns the sorted names in a directory. All but plain files end in a slash. */
function listEntries(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !isWithheld(name))
    .map((entry) => entry.isFile() ? entry.name : `${entry.name}/`)
    .sort();
}

/**
 * Returns the real path for the path of a URL, or `undefined` if it doesn't
 * exist or leads out of the store.
 */
function resolveInStore(store: string, path: string): string | undefined {
  try {
    // Only the native function also resolves other spellings, such as short names on Windows.
    const file = realpathSync.native(join(store, decodeURIComponent(path)));
    return file.startsWith(realpathSync.native(store) + sep) ? file : undefined;
  } catch {
    // A malformed, missing or unreadable path all get the same answer.
    return undefined;
  }
}
