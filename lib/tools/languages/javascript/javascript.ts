/** Gyre's support for JavaScript and TypeScript, in Node.js, Deno and Bun. */
import { mkdirSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import type { Crash, Runtime, Variables, VirtualRun } from "../runtime.ts";
import { JAVASCRIPT_NEWLINE } from "../shared/line_breaks.ts";
import { isOwnFile, pathOf } from "../shared/own_files.ts";
import { findExceptions, isException } from "../shared/stacks.ts";
import { staleBuildOf } from "./compiled.ts";
import { launch } from "./launch.ts";
import { STARTS_NODE } from "./node_module.ts";
import { observer } from "./observer.ts";
import { questionFor } from "./question.ts";
import { probe } from "./probe.ts";
import { projects } from "./project.ts";

/** The place that Node.js prints above an error, such as "/src/node.js:3". */
const PLACE_ABOVE = /^((?:file:\/\/|[A-Z]:\\|\/).*\.[cm]?[jt]sx?:\d+)$/;
/** A frame of a stack, such as "    at send (/src/node.js:3:7)". */
const PLACE_BELOW =
  /^ {4,6}at (?:.*? \(|async )?((?:file:\/\/|[A-Z]:\\|\/).*:\d+:\d+)\)?$/;
/** Matches the library's words for an unhandled rejection. */
const UNHANDLED_REJECTION = /a promise that nobody handles failed: .*/;
/** Matches the library's words for a failed callback, if they end with a place. */
const FAILED_CALLBACK =
  /(?:the (?:handler of|reply to) ".*?"|\w+ work|an RPC callback) failed: .*:\d+:\d+\)/;
/**
 * Captures an error that Gyre's library has logged: an unhandled rejection, or
 * a failed callback with a place in the user's code. An example of the capture
 * is `the handler of "echo" failed: TypeError: … (/src/node.js:3:7)`.
 */
const LIBRARY_ERROR = new RegExp(
  `^[^:]* error: (${UNHANDLED_REJECTION.source}|${FAILED_CALLBACK.source})$`,
);
/** The place that Gyre's library adds to such a line, such as " (/src/node.js:3:7)". */
const PLACE_BEHIND = / \(((?:file:\/\/|[A-Z]:\\|\/).*:\d+:\d+)\)$/;
/** Captures the file and the line of a place, which may end in a column. */
const FILE_AND_LINE = /^(.*?):(\d+)(?::\d+)?$/;
/** Shrinks V8's space for new objects to 1 MB, so that it collects often. */
const COLLECT_EARLY = "--max-semi-space-size=1";
/** The folders of Deno's cache that hold downloads. */
const DENO_DOWNLOADS = ["remote", "npm"];

/** The runtime for JavaScript and TypeScript. */
export const javascript: Runtime = {
  name: "JavaScript",
  sources: {
    endings: ["js", "jsx", "ts", "tsx"]
      .flatMap((ending) => [ending, `c${ending}`, `m${ending}`]),
    isCompiled: false,
    lineBreak: JAVASCRIPT_NEWLINE,
    // Deno's compiler doesn't count Unicode's separators, but Node.js and tsc do.
    hasUnclearLines: (file, text) =>
      !/\.[cm]?js$/.test(file) && /[\u2028\u2029]/.test(text),
  },
  // The name "node" proves nothing, as users give it to programs in any
  // language. So look for a text that Node.js and Deno contain. Checking for
  // "deno" first saves reading 100 MB.
  recognizes: ({ name, has }) =>
    name === "deno" || has("NODE_EXTRA_CA_CERTS") || has("libnode.so"),
  // The user's code has one thread, and the search varies the order of its callbacks.
  blindSpots: () => [],
  prelude: true,
  scripts: {
    // Declarations, such as "types.d.ts", are not scripts.
    files: /(?<!\.d)\.[cm]?[jt]s$/,
    main: STARTS_NODE,
    entry: /^(main|index)\./,
    interpreter: ["node"],
    launch,
  },
  questionFor,
  projects: { ...projects, staleBuildOf },
  variables,
  errors: { find: findErrors, inThread: LIBRARY_ERROR },
  probe,
  observer,
};

/**
 * Adds the variables that make a run in virtual time repeatable. It also
 * creates the run's cache for Deno.
 */
function variables(env: Variables, virtual?: VirtualRun): Variables {
  if (virtual === undefined) return env;
  const repeatable = {
    DENO_NO_UPDATE_CHECK: "1",
    // With a cache, the first run would differ from the later ones.
    TSX_DISABLE_CACHE: "1",
    ...env,
    DENO_DIR: createDenoCache(join(virtual.directory, "deno"), env),
  };
  if (!virtual.collectsEarly) return repeatable;
  const NODE_OPTIONS = `${COLLECT_EARLY} ${env["NODE_OPTIONS"] ?? ""}`;
  return { ...repeatable, NODE_OPTIONS };
}

function findErrors(log: readonly string[]): Crash[] {
  const logged = log.flatMap((line, at) => {
    const [, text] = LIBRARY_ERROR.exec(line) ?? [];
    if (text === undefined) return [];
    const places = placesIn([text], PLACE_BEHIND);
    return { at, text: text.replace(PLACE_BEHIND, ""), places };
  });
  const thrown = findExceptions(
    log,
    (above, below) => [
      ...placesIn(above, PLACE_ABOVE),
      ...placesIn(below, PLACE_BELOW),
    ],
    (line, at) => startsException(line, log[at + 1] ?? ""),
  );
  return [...logged, ...thrown];
}

function startsException(line: string, next: string): boolean {
  // Node.js prints this after a thrown value that is not an Error.
  if (next.startsWith("(Use `node --trace-uncaught")) return true;
  // A quoted line of the source has carets below it.
  if (/^\s*\^+$/.test(next)) return false;
  // Deno and Bun start with "error:".
  return isException(line) || line.startsWith("error: ");
}

/** Returns the places, such as "/src/node.js:3:7", that a pattern captures in the lines. */
function placesIn(lines: readonly string[], pattern: RegExp): Crash["places"] {
  const texts = lines.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  return texts.flatMap((text) => {
    const [, file, line] = FILE_AND_LINE.exec(text) ?? [];
    if (file === undefined) return [];
    return {
      file: pathOf(file),
      line: Number(line),
      text,
      isOwn: isOwnFile(file),
    };
  });
}

/**
 * Creates a cache for Deno at `path`, which links only to the downloads of the
 * usual cache. Each start of Deno changes the databases in its cache, and that
 * would make runs differ.
 */
function createDenoCache(
  path: string,
  { DENO_DIR, XDG_CACHE_HOME }: Variables,
): string {
  const usual = DENO_DIR ??
    join(XDG_CACHE_HOME ?? join(homedir(), ".cache"), "deno");
  mkdirSync(path);
  for (const name of DENO_DOWNLOADS) {
    symlinkSync(resolve(usual, name), join(path, name));
  }
  return path;
}
