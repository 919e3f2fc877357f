/** The build commands of the languages that Gyre doesn't build itself. */
import { basename, dirname, parse } from "node:path";
import { quoted } from "../../util/shell.ts";
import { ancestorsOf, hasAny, pathsIn, textOf } from "./shared/folders.ts";

/** Source that Gyre can neither build nor start. */
export const FOREIGN =
  /\.(c|cc|cpp|cs|fs|java|kt|scala|clj|ex|erl|gleam|hs|ml|zig|nim|swift|dart|cr|roc|odin|scm|lisp)$/;
const C = /\.(c|cc|cpp|h|hpp)$/;

/** The first row that fits counts. A manifest without the `text` builds no program. */
// deno-fmt-ignore
const TOOLS: readonly [sources: RegExp, manifest: RegExp, command: string, text?: RegExp][] = [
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
/** These manifests are also in the subfolders of a project. */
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
  const folders = ancestorsOf(folder);
  const top = folders.findIndex((one) => hasAny(one, [".git"]));
  const paths = folders.slice(0, top + 1 || undefined).flatMap((one) =>
    pathsIn(one)
  );
  return TOOLS.flatMap(([sources, manifest, template, text]) => {
    const found = paths.filter((path) =>
      manifest.test(basename(path)) && (!text || text.test(textOf(path)))
    );
    const path = found.findLast((one) => NESTED.test(one)) ?? found[0];
    if (path === undefined) return [];
    const command = template.replace("MANIFEST", () => quoted(basename(path)));
    return { root: dirname(path), command, sources };
  });
}

/** Returns the command that builds a file without a project, in the file's folder. */
export function compilerCommand(source: string): string | undefined {
  const { name, ext } = parse(source);
  if (!COMPILERS[ext] || !hasMain(source)) return undefined;
  const shared = pathsIn(dirname(source)).filter((one) =>
    one.endsWith(ext) && !hasMain(one)
  );
  const files = [name, source, ...shared].map((one) => quoted(basename(one)));
  return `${COMPILERS[ext]} -o ${files.join(" ")}`;
}

export function hasMain(source: string): boolean {
  return /Program\.[cf]s$/.test(source) ||
    /^main\b|\b(int|void|auto|fn) main\s*\(/m.test(textOf(source));
}
