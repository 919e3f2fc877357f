/** The build commands of the languages that Gyre doesn't build itself. */
import { basename, dirname, parse } from "node:path";
import { quoted } from "../../util/shell.ts";
import { ancestorsOf, hasAny, pathsIn, textOf } from "./shared/folders.ts";

/** Source that Gyre can neither build nor start. */
export const FOREIGN =
  /\.(c|cc|cpp|cs|fs|java|kt|scala|clj|ex|erl|gleam|hs|ml|zig|nim|swift|dart|cr|roc|odin|scm|lisp)$/;
const C = /\.(c|cc|cpp|h|hpp)$/;

/** A kind of project. "MANIFEST" in its command stands for the name of the manifest. */
type ToolRow = [
  sources: RegExp,
  manifest: RegExp,
  command: string,
  /** A manifest whose text doesn't match builds no program. */
  requiredText?: RegExp,
];

/** Earlier rows take precedence. */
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
  [C, /^conanfile\./, "conan install . -of build -b missing && cmake --preset conan-release && cmake --build --preset conan-release", /CMakeToolchain/],
  [C, /^CMakeLists\.txt$/, "cmake -B build && cmake --build build"],
  [C, /^meson\.build$/, "meson setup build && meson compile -C build"],
  [C, /^(GNUm|M|m)akefile$/, "make", /\b(g?cc|cxx|clang|c(xx)?flags)\b|\+\+|\.(c|cpp|o)\b/i],
];
/** A project has these manifests in its subfolders, too, so the outermost one counts. */
const NESTED = /CMakeLists\.txt$|meson\.build$/;
/** The compilers for a file without a project. */
const COMPILERS: Readonly<Record<string, string>> = {
  ".c": "cc -pthread",
  ".cc": "c++ -std=c++20 -pthread",
  ".cpp": "c++ -std=c++20 -pthread",
  ".hs": "ghc -threaded",
};

export interface BuildTool {
  /** The folder in which the command runs. */
  root: string;
  command: string;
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
      (!requiredText || requiredText.test(textOf(path)))
    );
    const manifest = manifests.findLast((path) => NESTED.test(path)) ??
      manifests[0];
    if (manifest === undefined) return [];
    const command = template.replace(
      "MANIFEST",
      () => quoted(basename(manifest)),
    );
    return { root: dirname(manifest), command, sources };
  });
}

/** Returns a folder and those that contain it, up to the root of its Git repository if it has one. */
function ancestorsInRepository(folder: string): string[] {
  const ancestors = ancestorsOf(folder);
  const top = ancestors.findIndex((ancestor) => hasAny(ancestor, [".git"]));
  return top === -1 ? ancestors : ancestors.slice(0, top + 1);
}

/** Returns the command that builds a file without a project, in the file's folder. */
export function compilerCommand(source: string): string | undefined {
  const { name, ext } = parse(source);
  if (!COMPILERS[ext] || !hasMain(source)) return undefined;
  const shared = pathsIn(dirname(source)).filter((path) =>
    path.endsWith(ext) && !hasMain(path)
  );
  const files = [name, source, ...shared].map((path) => quoted(basename(path)));
  return `${COMPILERS[ext]} -o ${files.join(" ")}`;
}

/** Whether a program starts in a source file. In .NET, the name of the file tells. */
export function hasMain(source: string): boolean {
  return /Program\.[cf]s$/.test(source) ||
    /^main\b|\b(int|void|auto|fn) main\s*\(/m.test(textOf(source));
}
