/**
 * Finds the command with which the user builds a program, in the languages that
 * Gyre doesn't build itself. Gyre only suggests these commands, and never runs
 * them.
 */
import { basename, dirname, parse } from "node:path";
import { quoted } from "../util/shell.ts";
import { ancestorsOf, hasAny, pathsIn, textOf } from "./shared/folders.ts";
import { hasTrusted } from "./shared/ownership.ts";

/** Matches the names of source files that Gyre can neither build nor start. */
export const FOREIGN_SOURCE =
  /\.(c|cc|cpp|cs|fs|java|kt|scala|clj|ex|erl|gleam|hs|ml|zig|nim|swift|dart|cr|roc|odin|scm|lisp)$/;
const C_SOURCE = /\.(c|cc|cpp|h|hpp)$/;
/** Matches the signs that a makefile compiles C or C++, such as "gcc", "CFLAGS", "g++" or "main.o". */
const COMPILES_C = /\b(g?cc|cxx|clang|c(xx)?flags)\b|\+\+|\.(c|cpp|o)\b/i;
/** Matches an entry point, such as Haskell's "main =", C's "int main(" or Zig's "fn main(". */
const MAIN_FUNCTION = /^main\b|\b(int|void|auto|fn) main\s*\(/m;

/**
 * A kind of project: the patterns for the names of its source files and its
 * manifest, and its build command. "MANIFEST" in the command stands for the
 * name of the manifest.
 */
type ToolRow = [
  sources: RegExp,
  manifest: RegExp,
  command: string,
  /** A manifest whose text doesn't match builds no program. */
  requiredText?: RegExp,
];

/** The known kinds of project. Earlier rows take precedence. */
// deno-fmt-ignore
const TOOLS: readonly ToolRow[] = [
  [/\.[cf]s$/, /\.slnx?$/, "dotnet build MANIFEST"],
  [/\.[cf]s$/, /\.[cf]sproj$/, "dotnet build MANIFEST"],
  [/\.hs$/, /^stack\.yaml$/, "stack build"],
  [/\.hs$/, /^cabal\.project$/, "cabal build all"],
  [/\.hs$/, /.\.cabal$/, "cabal build all"],
  [/\.ex$/, /^mix\.exs$/, "mix deps.get && mix escript.build", /escript:/],
  [/\.erl$/, /^rebar\.config$/, "rebar3 escriptize", /escript/],
  [/\.ml$/, /^dune-project$/, "dune build"],
  [/\.(zig|c)$/, /^build\.zig$/, "zig build"],
  [/\.swift$/, /^Package\.swift$/, "swift build"],
  [/\.nim$/, /.\.nimble$/, "nimble build"],
  [/\.cr$/, /^shard\.yml$/, "shards build"],
  [C_SOURCE, /^conanfile\./, "conan install . -of build -b missing && cmake --preset conan-release && cmake --build --preset conan-release", /CMakeToolchain/],
  [C_SOURCE, /^CMakeLists\.txt$/, "cmake -B build && cmake --build build"],
  [C_SOURCE, /^meson\.build$/, "meson setup build && meson compile -C build"],
  [C_SOURCE, /^(GNUm|M|m)akefile$/, "make", COMPILES_C],
];
/** A project has these manifests in its subfolders, too, so the outermost one counts. */
const NESTED_MANIFEST = /CMakeLists\.txt$|meson\.build$/;
/** The compilers for a file without a project. */
const COMPILERS: Readonly<Record<string, string>> = {
  ".c": "cc -pthread",
  ".cc": "c++ -std=c++23 -pthread",
  ".cpp": "c++ -std=c++23 -pthread",
  ".hs": "ghc -threaded",
};

/** The way in which one project is built. */
export interface BuildTool {
  /** The folder in which the command runs. */
  root: string;
  command: string;
  /** Matches the names of the project's source files. */
  sources: RegExp;
}

/** Returns the tools whose projects contain a folder. */
export function toolsFor(folder: string): BuildTool[] {
  const paths = ancestorsInRepository(folder).flatMap((ancestor) =>
    pathsIn(ancestor)
  );
  return TOOLS.flatMap(([sources, manifestName, template, requiredText]) => {
    const manifests = paths.filter((path) =>
      manifestName.test(basename(path)) &&
      (!requiredText || requiredText.test(textOf(path))) &&
      hasTrusted(folder, dirname(path), basename(path))
    );
    const [nearest] = manifests;
    const outermost = manifests.findLast((path) => NESTED_MANIFEST.test(path));
    const manifest = outermost ?? nearest;
    if (manifest === undefined) return [];
    const command = template.replace(
      "MANIFEST",
      () => quoted(basename(manifest)),
    );
    return { root: dirname(manifest), command, sources };
  });
}

/**
 * Returns a folder and its ancestors, up to the root of its Git repository if
 * it has one.
 */
function ancestorsInRepository(folder: string): string[] {
  const ancestors = ancestorsOf(folder);
  const top = ancestors.findIndex((ancestor) => hasAny(ancestor, [".git"]));
  return top === -1 ? ancestors : ancestors.slice(0, top + 1);
}

/** Returns the command that builds a file without a project, in the file's folder. */
export function compilerCommand(source: string): string | undefined {
  const { name, ext } = parse(source);
  const compiler = COMPILERS[ext];
  if (!compiler || !hasMain(source)) return undefined;
  // A neighbour with its own entry point is another program.
  const helpers = pathsIn(dirname(source)).filter((path) =>
    path.endsWith(ext) && !hasMain(path)
  );
  const inputs = [source, ...helpers].map((path) => quoted(basename(path)));
  return `${compiler} -o ${quoted(name)} ${inputs.join(" ")}`;
}

/**
 * Whether a source file has a program's entry point. For .NET, the file's name
 * decides.
 */
export function hasMain(source: string): boolean {
  return /Program\.[cf]s$/.test(source) ||
    MAIN_FUNCTION.test(textOf(source));
}
