/** Lists the programs that a repository's own `maelstrom test` commands start. */
import { join, resolve } from "node:path";
import type { Found } from "../../../tools/languages/found.ts";
import { moduleUrl } from "../../../tools/util/installation.ts";
import { onlyItem } from "../narrow_down.ts";
import { readPathClues } from "../path_clues.ts";
import { type BuildCommand, readBuild } from "./builds.ts";
import { type CommandFile, commandFilesIn } from "./files.ts";
import { ROOT, UNKNOWN } from "./line.ts";
import type { StatedCommand } from "./pick.ts";
import { pathFrom } from "./shell.ts";
import { Sources } from "./sources.ts";
import { type Step, stepReader } from "./steps.ts";
import { type MaelstromTest, readMaelstromTest } from "./test_command.ts";

/** Matches variables that load other code, configure a tool, or only turn on logs. */
const IGNORED_VARIABLE = RegExp(
  [
    // Common endings, as in CLASSPATH and NODE_OPTIONS.
    "(PATH|HOME|OPTS?|OPTIONS|FLAGS|PROXY)$",
    // The prefixes of tools, as in LD_PRELOAD.
    "^(LD|DYLD|GLIBC|BASH|JAVA|JDK|JVM|LEIN|DENO|BUN|NPM|TSX?|ESBUILD|CARGO|CGO|GEM|BUNDLE|LUA|ERL|DOTNET|CORECLR|OPENSSL|XDG|GIT|UV|PIP|LC|GYRE)_",
    // Prefixes without an underscore, as in GOOS. A node may read GOSSIP_MS.
    "^(PYTHON|RUBY|PERL|PHP|RUST|GO(?!SSIP))",
    "^MAELSTROM(_(BIN|DIR|JAR))?$",
    "^(ENV|IFS|PS4|SHELL|ZDOTDIR|PWD|TMPDIR|LANG|CC|NODE_ENV|DEBUG|LOG_?LEVEL)$",
  ].join("|"),
  "i",
);
/** Matches the words in front of the program in a wrapper script. */
const LAUNCHER =
  /^(python[\d.]*|node|deno|bun|npx|tsx|ts-node|ruby|java|go|run|-.*)$/;
const SHELL_SCRIPT = /^#!.*\b(ba|z)?sh\b/;
/** Matches `$@` and `$*`. */
const PASSES_ARGUMENTS = /\$\{?[@*]/;
/** Further commands are ignored, which keeps the search short in any repository. */
const MAX_COMMANDS = 500;

type StepReader = (file: CommandFile) => Step[];

/** A `maelstrom test` command, with its place and the builds in the same file. */
interface FoundTest extends MaelstromTest {
  step: Step;
  builds: readonly BuildCommand[];
}

/**
 * Reads the commands with which a repository tests its own programs.
 *
 * @param programs The programs in the repository `folder`.
 */
export async function readStatedCommands(
  folder: string,
  programs: readonly Found[],
  warn: (text: string) => void,
): Promise<StatedCommand[]> {
  const files = programs.length > 0 ? commandFilesIn(folder) : [];
  if (files.length === 0) return [];
  const readSteps = await loadStepReader();
  if (!readSteps) {
    warn(
      "the package shell-quote didn't load, so Gyre ignores the repository's own commands. Check your network",
    );
    return [];
  }
  const sources = new Sources(folder, programs);
  const tests = files.flatMap((file) => findTests(readSteps(file)));
  return tests.slice(0, MAX_COMMANDS).flatMap((test) => {
    const start = findStart(test, sources, readSteps);
    return createStatedCommand(test, start, sources, folder) ?? [];
  });
}

async function loadStepReader(): Promise<StepReader | undefined> {
  try {
    // Not a literal: Deno would download the package for every repository.
    const { splitLine }: typeof import("./shell_words.ts") = await import(
      moduleUrl("commands/picking/stated/shell_words")
    );
    return stepReader(splitLine);
  } catch {
    // Each runtime has its own errors for a failed download. The caller warns,
    // and picks programs by their names.
    return undefined;
  }
}

function findTests(steps: readonly Step[]): FoundTest[] {
  const builds = steps.flatMap((step) => readBuild(step) ?? []);
  return steps.flatMap((step) => {
    const test = readMaelstromTest(step);
    return test ? { ...test, step, builds } : [];
  });
}

/**
 * Returns the command that starts a test's node. If `--bin` names a shell script with
 * only one command, such as `python3 node.py "$@"`, that command counts.
 */
function findStart(
  { bin, args, step }: FoundTest,
  sources: Sources,
  readSteps: StepReader,
): Step {
  const direct = { ...step, words: [bin, ...args] };
  const path = pathFrom(step.cwd, bin);
  const text = sources.textAt(path);
  if (!SHELL_SCRIPT.test(text)) return direct;

  const name = path.slice(`${ROOT}/`.length);
  const commands = readSteps({ name, format: "shell", text })
    .filter(({ words: [program] }) => program !== "set" && program !== "exit");
  const wrapped = onlyItem(commands);
  if (!wrapped) return direct;
  const ownWords = dropLaunchers(wrapped.words);
  const passedOn = PASSES_ARGUMENTS.test(text) ? args : [];
  return { ...wrapped, words: [...ownWords, ...passedOn] };
}

/** Drops the words before a command's program. The last word stays, because a program may be called "node". */
function dropLaunchers(words: readonly string[]): string[] {
  const programIndex = words.findIndex((word) => !LAUNCHER.test(word));
  return programIndex === -1 ? words.slice(-1) : words.slice(programIndex);
}

/** Returns `undefined` if the test's program is not in the repository, or can't be started with its settings. */
function createStatedCommand(
  { ids, step, builds }: FoundTest,
  start: Step,
  sources: Sources,
  folder: string,
): StatedCommand | undefined {
  const [bin = UNKNOWN, ...args] = start.words;
  const isWrapped = start.file !== step.file;
  // The builds are in the test's file, so they say nothing about a wrapper's program.
  const program = sources.find(bin, start, isWrapped ? [] : builds);
  const env = Object.entries({ ...step.env, ...start.env })
    .filter(([name]) => !IGNORED_VARIABLE.test(name));
  const settings = [...args, ...env.flat()];
  // No process can get a null character.
  const hasNull = settings.some((text) => text.includes("\0"));
  if (!program || hasNull) return undefined;
  const withRealRoot = (text: string) =>
    text.replaceAll(ROOT, () => resolve(folder));
  return {
    program,
    ids,
    hasDynamicSettings: settings.some((text) => text.includes(UNKNOWN)),
    clues: readPathClues(program, folder),
    isProse: step.file.format === "prose",
    stated: {
      args: args.map(withRealRoot),
      env: Object.fromEntries(
        env.map(([name, value]) => [name, withRealRoot(value)]),
      ),
      origin: { file: join(folder, step.file.name), line: step.line },
    },
  };
}
