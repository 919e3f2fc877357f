/**
 * Finds out which runtime and which packages a script needs. It searches the
 * text of the script, and of the user's modules that the script imports.
 */
import { dirname, resolve } from "node:path";
import { isFile, textOf } from "../shared/folders.ts";

const COMMENT = /^\s*\/\*[^]*?\*\/|(^|\s)\/\/.*/gm;
/** Matches the start of a line, or the place after another import in the same line. */
const STATEMENT_START = /(?:^|(?<=["']; ?))/;
/** Matches `import … from` and `export … from`, unless they only concern types. */
const IMPORT_FROM = /(?:import|export)(?!\s+type\s)[\w\s{},*$]*?\bfrom\s*/;
/** Matches the start of an import without names, such as `import "./a.js"`. */
const BARE_IMPORT = /import\s*/;
/** Matches `require(`, with or without a declaration before it. */
const REQUIRE_CALL = /(?:(?:const|let|var|import)\b[\w\s{},:$]*=\s*)?require\(/;
/** Captures a specifier without its quotes. */
const QUOTED_SPECIFIER = /["']([^"'\n]+)["']/;
/** An import or a `require` at the top level. An indented one may be optional. */
const IMPORT = new RegExp(
  `${STATEMENT_START.source}(?:${IMPORT_FROM.source}|${BARE_IMPORT.source}|${REQUIRE_CALL.source})${QUOTED_SPECIFIER.source}`,
  "gm",
);
/** The package in a specifier, such as "@scope/name" in "@scope/name/sub.js". */
const PACKAGE = /^(@[^/]*\/)?[^/]*/;
/** Matches the globals that only CommonJS has. */
const COMMON_JS =
  /(?<![\w.])(require\(["']|require\.main\b|module\.exports\b|__(dir|file)name\b)/;
/** The endings that an import may leave out. */
const ENDINGS = ["", ".ts", ".js", "/index.ts", "/index.js"];

/** The requirements of a script. */
export interface Needs {
  /** The script, and its own modules. */
  files: string[];
  /** The names of the imported packages. */
  packages: string[];
  /** Whether the code runs only in Deno. */
  deno: boolean;
  /** Whether the code runs only in Bun. */
  bun: boolean;
  /** Whether the code uses the globals of CommonJS. */
  commonJs: boolean;
}

/** Reads a script and its own modules, and returns their requirements. */
export function findNeeds(script: string): Needs {
  const { files, texts, specifiers } = readModules(script);
  const imports = (pattern: RegExp) =>
    specifiers.some((name) => pattern.test(name));
  // Portable code checks for a runtime before it uses it, and an ES module may define `require` itself.
  const uses = (use: RegExp, unless: RegExp) =>
    texts.some((text) => use.test(text)) &&
    !texts.some((text) => unless.test(text));
  return {
    files,
    packages: [
      ...new Set(specifiers.flatMap((name) => name.match(PACKAGE)?.[0] ?? [])),
    ],
    deno: imports(/^(jsr|npm|https?):/) ||
      uses(/\bDeno\.\w/, /(typeof |globalThis\.|["'])Deno\b/),
    bun: imports(/^bun(:|$)/) ||
      uses(/\bBun\.\w| of console\)/, /(typeof |globalThis\.|["'])Bun\b/),
    commonJs: uses(COMMON_JS, /\bimport\.meta\b/),
  };
}

/** Reads a script and its own modules, without comments. `specifiers` has all other imports. */
function readModules(
  script: string,
): { files: string[]; texts: string[]; specifiers: string[] } {
  const files = new Set([script]);
  const texts: string[] = [];
  const specifiers: string[] = [];
  // The loop also visits the files that it adds.
  for (const file of files) {
    const text = textOf(file).replace(COMMENT, "");
    texts.push(text);
    for (const [, name = ""] of text.matchAll(IMPORT)) {
      const own = name.startsWith(".")
        ? moduleAt(resolve(dirname(file), name))
        : undefined;
      if (own) files.add(own);
      else specifiers.push(name);
    }
  }
  return { files: [...files], texts, specifiers };
}

/**
 * Returns the file that an import of a path means. The path may lack its
 * extension, or name the compiler's output.
 */
export function moduleAt(path: string): string | undefined {
  return [...ENDINGS.map((ending) => path + ending), path.replace(/js$/, "ts")]
    .find(isFile);
}
