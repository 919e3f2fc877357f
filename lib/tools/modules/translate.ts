/**
 * Prepares a user's modules for Node.js and the binary, which can't load all
 * of TypeScript, and don't know where `@gyre/node` is.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { findTrusted } from "../languages/shared/ownership.ts";
import { exportUrl } from "../util/installation.ts";
import { COPIES } from "./own_frames.ts";
import { stripTypes } from "./strip_types.ts";

/**
 * Matches `from "x"`, `import "x"` and `import("x"`. Captures the text before
 * the quote, the quote, and the specifier.
 */
const SPECIFIER = /(\b(?:from|import)\s*\(?\s*)(["'])([^"'\n]+)\2/g;
const SCRIPT_FILE = /\.m?[jt]s$/;
/**
 * Matches a specifier that names a file, such as "./a.ts", "/a.ts" or
 * "file:///a.ts".
 */
const FILE_SPECIFIER = /^(\.{0,2}\/|file:)/;
const SHEBANG = /^#!.*/;
/** Matches the position that ends the parser's messages, such as " (3:14)". */
const POSITION_AT_END = / \(\d+:\d+\)$/;

/**
 * JavaScript copies of a module and of the files that it imports, in a
 * temporary directory.
 */
export class Translation {
  readonly #directory: string = mkdtempSync(join(tmpdir(), COPIES));
  /** The URLs of the copies, by the path of the original. */
  readonly #copies: Map<string, string> = new Map();

  /**
   * Translates a program, and returns the URL of its copy.
   *
   * @throws {Error} The file is missing, or a module has a syntax error.
   */
  translate(url: string): string {
    const file = fileURLToPath(url);
    if (!existsSync(file)) throw new Error(`Module not found "${url}"`);
    const packages = findTrusted(dirname(file), "node_modules");
    if (packages !== undefined) {
      symlinkSync(packages, join(this.#directory, "node_modules"), "junction");
    }
    return this.#copy(file);
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #copy(file: string): string {
    const existing = this.#copies.get(file);
    if (existing !== undefined) return existing;
    const url = pathToFileURL(file).href;
    if (!SCRIPT_FILE.test(file)) return url;
    // The copy's path ends with the original's, less the colon of a Windows
    // drive.
    const copy = join(this.#directory, `${file.replace(":", "")}.mjs`);
    const copyUrl = pathToFileURL(copy).href;
    this.#copies.set(file, copyUrl); // early, because imports may form a cycle
    const source = readAsJavaScript(file).replace(SHEBANG, "");
    const code = this.#rewriteImports(source, url);
    // Let `import.meta` describe the original. The prelude shares the first
    // line, so line numbers stay the same.
    const meta = { url, filename: file, dirname: dirname(file) };
    const prelude = code.includes("import.meta")
      ? `Object.assign(import.meta, ${JSON.stringify(meta)});`
      : "";
    mkdirSync(dirname(copy), { recursive: true });
    writeFileSync(copy, prelude + code);
    return copyUrl;
  }

  #rewriteImports(code: string, parent: string): string {
    return code.replace(
      SPECIFIER,
      (all, before: string, quote: string, specifier: string) => {
        const target = this.#resolve(specifier, parent);
        if (target === undefined) return all;
        return before + quote + target.replaceAll("'", "%27") + quote;
      },
    );
  }

  /** Returns the URL for a specifier; `undefined` leaves it to the runtime. */
  #resolve(specifier: string, parent: string): string | undefined {
    // The library is the simulator's own, because it must share classes with the node.
    if (!FILE_SPECIFIER.test(specifier)) return exportUrl(specifier);
    const url = new URL(specifier, parent);
    const path = fileURLToPath(url);
    // In projects that tsc compiles, "./a.js" means a.ts.
    const file = [path, path.replace(/js$/, "ts")].find(existsSync);
    return file === undefined ? undefined : this.#copy(file);
  }
}

function readAsJavaScript(file: string): string {
  const source = readFileSync(file, "utf8");
  try {
    // Parse JavaScript too, because this parser's errors have a line number.
    const stripped = stripTypes(source);
    return file.endsWith("ts") ? stripped : source;
  } catch (error) {
    const { message, loc } = error as Error & {
      loc?: { line: number; column: number };
    };
    const position = loc ? `:${loc.line}:${loc.column}` : "";
    const place = `${pathToFileURL(file)}${position}`;
    const reason = message.replace(POSITION_AT_END, "");
    throw new Error(`SyntaxError: ${reason}\n    at ${place}`);
  }
}
