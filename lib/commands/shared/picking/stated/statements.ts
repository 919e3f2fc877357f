/** Lists the programs that a repository's own `maelstrom test` commands start. */
import { join, resolve } from "node:path";
import type { Found } from "../../../../tools/languages/programs.ts";
import { moduleUrl } from "../../../../util/installation.ts";
import { pathCluesOf } from "../path_clues.ts";
import { commandFilesIn } from "./files.ts";
import { ROOT, UNKNOWN } from "./lines.ts";
import type { Statement } from "./pick.ts";
import { buildOf, Sources } from "./sources.ts";
import { pathFrom, type Step, stepReader } from "./steps.ts";
import { testCommandOf } from "./test_command.ts";

/** Matches variables that load other code, configure a tool, or only turn on logs. */
const IGNORED_VARIABLE = RegExp(
  [
    "(PATH|HOME|OPTS?|OPTIONS|FLAGS|PROXY)$",
    "^(LD|DYLD|GLIBC|BASH|JAVA|JDK|JVM|LEIN|DENO|BUN|NPM|TSX?|ESBUILD|CARGO|CGO|GEM|BUNDLE|LUA|ERL|DOTNET|CORECLR|OPENSSL|XDG|GIT|UV|PIP|LC|GYRE)_",
    "^(PYTHON|RUBY|PERL|PHP|RUST|GO(?!SSIP))",
    "^MAELSTROM(_(BIN|DIR|JAR))?$",
    "^(ENV|IFS|PS4|SHELL|ZDOTDIR|PWD|TMPDIR|LANG|CC|NODE_ENV|DEBUG|LOG_?LEVEL)$",
  ].join("|"),
  "i",
);
/** Matches the words in front of the program in a wrapper script. */
const LAUNCHER =
  /^(python[\d.]*|node|deno|bun|npx|tsx|ts-node|ruby|java|go|run|-.*)$/;
const MAX_COMMANDS = 500;

export async function statementsIn(
  folder: string,
  found: readonly Found[],
  warn: (text: string) => void,
): Promise<Statement[]> {
  const files = found.length > 0 ? commandFilesIn(folder) : [];
  if (files.length === 0) return [];
  let library: typeof import("./shell_words.ts");
  try {
    // Not a literal: Deno would download the package for every repository.
    library = await import(
      moduleUrl("commands/shared/picking/stated/shell_words")
    );
  } catch {
    warn(
      "the package shell-quote didn't load, so Gyre ignores the repository's own commands. Check your network",
    );
    return [];
  }
  const stepsOf = stepReader(library.splitLine);
  const sources = new Sources(folder, found);
  const real = (text: string) => text.replaceAll(ROOT, () => resolve(folder));
  const commands = files.map(stepsOf).flatMap((steps) => {
    const builds = steps.flatMap((step) => buildOf(step) ?? []);
    return steps.flatMap((step) => {
      const test = testCommandOf(step);
      return test ? { ...test, step, builds } : [];
    });
  }).slice(0, MAX_COMMANDS);
  return commands.flatMap(({ bin, args, ids, step, builds }) => {
    const path = pathFrom(step.cwd, bin);
    const start = unwrapped(path, args, sources.textAt(path), stepsOf) ??
      { ...step, words: [bin, ...args] };
    const [name = UNKNOWN, ...rest] = start.words;
    const program = sources.find(
      name,
      start,
      start.file === step.file ? builds : [],
    );
    const env = Object.entries({ ...step.env, ...start.env })
      .filter(([name]) => !IGNORED_VARIABLE.test(name));
    const values = [rest, env].join();
    if (!program || values.includes("\0")) return [];
    return {
      program,
      ids,
      isSkipped: values.includes(UNKNOWN),
      clues: pathCluesOf(program, folder),
      isProse: step.file.format === "prose",
      stated: {
        args: rest.map(real),
        env: Object.fromEntries(env.map((pair) => pair.map(real))),
        origin: { file: join(folder, step.file.name), line: step.line },
      },
    };
  });
}

/** Returns the command of a shell script that only starts a program, without its interpreter. */
function unwrapped(
  path: string,
  args: readonly string[],
  text: string,
  stepsOf: ReturnType<typeof stepReader>,
): Step | undefined {
  if (!/^#!.*\b(ba|z)?sh\b/.test(text)) return;
  const name = path.slice(ROOT.length + 1);
  const [step, second] = stepsOf({ name, format: "shell", text })
    .filter(({ words }) => !/^(set|exit)$/.test(words[0]!));
  if (!step || second) return;
  const start = step.words.findIndex((word) => !LAUNCHER.test(word));
  const passed = /\$\{?[@*]/.test(text) ? args : [];
  return { ...step, words: [...step.words.slice(start), ...passed] };
}
