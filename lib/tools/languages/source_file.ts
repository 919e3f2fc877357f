/** Guesses from the name and the text of one file whether it could be a node. */
import { readFileSync, statSync } from "node:fs";
import { parse } from "node:path";
import process from "node:process";
import { FOREIGN_SOURCE } from "./build_tools.ts";
import { javascript } from "./javascript/javascript.ts";
import { python } from "./python/python.ts";
import { all, runtimeOfSource } from "./runtimes.ts";

/** The text of a larger file is not read. */
const MAX_BYTES = 1_000_000;
const EXECUTE_BITS = 0o111;
/**
 * Matches a line with `#!` that names no shell. A shell script usually starts the
 * tests, and is not a node itself.
 */
const INTERPRETED = /^#!(?!.*[ /]((ba|z|da|fi)?sh|nix-shell)\b)/;
/** The extensions of files that can be started as they are. */
const STARTABLE = /\.(sh|exe|cmd|bat|wasm)$/;
/** A statement that imports modules, such as `from lib import Node` or `require("./node")`. */
const IMPORT =
  /^\s*(?:import|from|require\w*|Code\.require_file)[ (].*|\b(?:require\(|from )["'].*/gm;
/** Matches the ways to read stdin, including `open(0)` and Bun's `for await (line of console)`. */
const INPUT = /stdin|\binput\(|fileinput|\b(open|read\w*)\(0\b| of console\)/i;
/** The names of libraries that read stdin for a script. */
const NODE_LIBRARY = /^node$|maelstrom|gyre/i;

/** The facts about one file that help to decide whether it is a node. */
export interface SourceFile {
  path: string;
  /**
   * - "program": it has a function `main`, starts a node, or is an executable script.
   * - "script": Gyre can start it, but its text doesn't show that it starts a node.
   * - "foreign": source that the user must build.
   * - "other": a binary, a shell script, or Go or Rust without `main`.
   */
  kind: "program" | "script" | "foreign" | "other";
  /** The words in the file's import statements. */
  imports: ReadonlySet<string>;
  /**
   * Whether the file is Python or JavaScript that neither reads stdin nor
   * imports a library for nodes.
   */
  ignoresInput: boolean;
}

/**
 * Reads and classifies a file. Returns `undefined` if it can't be a node or a
 * part of one.
 */
export function readSourceFile(path: string): SourceFile | undefined {
  const language = [...all("compiler"), ...all("scripts")]
    .find(({ files }) => files.test(path));
  const contents = readContents(path, language?.main);
  if (contents === undefined) return undefined;
  const { text, isExecutable } = contents;

  const hasMain = language?.main?.test(text) ?? false;
  const isExecutableScript = isExecutable && INTERPRETED.test(text);
  const isProgram = hasMain || isExecutableScript;
  if (isScript(path)) {
    const kind = isProgram ? "program" : "script";
    return { path, kind, ...examineScript(path, text) };
  }

  const file = { path, imports: new Set<string>(), ignoresInput: false };
  if (isProgram) return { ...file, kind: "program" };
  if (FOREIGN_SOURCE.test(path)) return { ...file, kind: "foreign" };
  // Some file systems make every file executable, so the mode alone says little.
  const isBinary = isExecutable && parse(path).ext === "";
  if (language || isBinary || STARTABLE.test(path)) {
    return { ...file, kind: "other" };
  }
  return undefined;
}

function examineScript(
  path: string,
  text: string,
): Pick<SourceFile, "imports" | "ignoresInput"> {
  const imports = importedWords(text);
  const runtime = runtimeOfSource(path);
  const isPythonOrJavaScript = runtime === python || runtime === javascript;
  const readsInput = INPUT.test(text) ||
    [...imports].some((word) => NODE_LIBRARY.test(word));
  return { imports, ignoresInput: isPythonOrJavaScript && !readsInput };
}

/** Whether a file is source code that an interpreter runs. */
export function isScript(path: string): boolean {
  // Jars and the libraries of .NET are not text, so they have no pattern `main`.
  return all("scripts").some(({ files, main }) =>
    main !== undefined && files.test(path)
  );
}

/** Whether a file is source code that Gyre builds. */
export function isCompiled(path: string): boolean {
  return all("compiler").some(({ files }) => files.test(path));
}

/**
 * Reads a file's mode and text. The text stays empty unless it will be
 * searched, for `main` or for a line with `#!`.
 */
function readContents(
  path: string,
  main: RegExp | undefined,
): { text: string; isExecutable: boolean } | undefined {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return undefined;
    // Windows has no execute bit. There, Gyre starts any file that has a line with #!.
    const isExecutable = (stats.mode & EXECUTE_BITS) !== 0 ||
      process.platform === "win32";
    const needsText = stats.size <= MAX_BYTES && (main || isExecutable);
    // The decoder drops a byte order mark.
    const text = needsText ? new TextDecoder().decode(readFileSync(path)) : "";
    return { text, isExecutable };
  } catch {
    return undefined; // it is a broken link, or can't be read
  }
}

function importedWords(text: string): Set<string> {
  const statements = text.match(IMPORT) ?? [];
  // The prefix in "node:fs" must not look like an import of a library "node".
  return new Set(statements.flatMap((line) => line.split(/node:|[^\w-]+/)));
}
