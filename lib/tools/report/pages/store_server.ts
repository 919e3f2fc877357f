/** Answers the HTTP requests of `gyre serve` from the files of a store. */
import {
  createReadStream,
  existsSync,
  readdirSync,
  realpathSync,
  statSync,
} from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { errorMessage } from "../../../util/describe_error.ts";
import { readResults } from "../store/results.ts";
import { storedRuns } from "../store/store.ts";
import { filesPage, runsPage } from "./runs_page.ts";

const HTML = "text/html; charset=utf-8";
const TEXT = "text/plain; charset=utf-8";
/** Content types by extension. Other files, such as logs, are text. */
const TYPES: Readonly<Record<string, string>> = {
  ".html": HTML,
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
};
/**
 * The accepted `Host` headers. Refusing others prevents DNS rebinding, in which
 * a website points its own name at 127.0.0.1.
 */
const LOCAL = /^(127\.0\.0\.1|localhost)(:\d+)?$/;

/** Sends the list of runs, a file, or the entries of a directory. */
export async function answer(
  store: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const writeHead = (status: number, type: string) =>
    response.writeHead(status, {
      "content-type": type,
      "cache-control": "no-store",
      "x-content-type-options": "nosniff",
    });
  if (!LOCAL.test(request.headers.host ?? "")) {
    writeHead(403, TEXT).end("Use the address 127.0.0.1 or localhost.");
    return;
  }
  const [path = "", query] = (request.url ?? "").split("?");
  try {
    const content = findContent(store, path, { wantsFiles: query === "files" });
    if (content === undefined) {
      writeHead(404, TEXT).end("There is no such file. / lists the runs.");
    } else if ("html" in content) {
      writeHead(200, HTML).end(content.html);
    } else {
      const type = TYPES[extname(content.file)] ?? TEXT;
      await pipeline(createReadStream(content.file), writeHead(200, type));
    }
  } catch (error) {
    if (response.headersSent) response.destroy();
    else writeHead(500, TEXT).end(errorMessage(error));
  }
}

/** Returns the page or the file for the path of a URL. A run's directory leads to its report, unless `wantsFiles` is set. */
function findContent(
  store: string,
  path: string,
  { wantsFiles }: { wantsFiles: boolean },
): { html: string } | { file: string } | undefined {
  if (path === "/") {
    const runs = storedRuns(store)
      .map((run) => ({ ...run, results: readResults(store, run) }));
    return { html: runsPage(runs) };
  }
  const file = resolveInStore(store, path);
  if (file === undefined) return undefined;
  const stat = statSync(file);
  if (!stat.isDirectory()) return stat.isFile() ? { file } : undefined;
  if (!wantsFiles && existsSync(join(file, "index.html"))) {
    return findContent(store, `${path}/index.html`, { wantsFiles });
  }
  const names = readdirSync(file, { withFileTypes: true })
    .map((entry) => entry.name + (entry.isFile() ? "" : "/")).sort();
  return { html: filesPage(decodeURIComponent(path), names) };
}

/** Resolves the path of a URL; `undefined` if it doesn't exist, or leads out of the store. */
function resolveInStore(store: string, path: string): string | undefined {
  try {
    const file = realpathSync(join(store, decodeURIComponent(path)));
    return file.startsWith(realpathSync(store) + sep) ? file : undefined;
  } catch {
    // A malformed, missing or unreadable path all get the same answer.
    return undefined;
  }
}
