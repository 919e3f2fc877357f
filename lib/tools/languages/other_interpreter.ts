/**
 * Gyre's basic support for Ruby, Perl, Erlang and other interpreted languages.
 * Gyre starts their scripts, but doesn't switch threads at locks, because the
 * locks in an interpreter aren't the user's.
 */
import { extname, posix } from "node:path";
import type { Launch, Question, Runtime, ScriptFile } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";
import { changedCollectionFix } from "./shared/changed_collection.ts";
import { notInPath, shownPath } from "./shared/program_errors.ts";

/** The interpreter for each file extension. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  rb: "ruby",
  pl: "perl",
  php: "php",
  lua: "lua",
  exs: "elixir",
  jl: "julia",
  rkt: "racket",
};
/** Matches the names of scripts in those languages. */
const OTHER_SCRIPT = new RegExp(
  `\\.(${Object.keys(INTERPRETERS).join("|")})$`,
);

/** An exception of Ruby has its place, its message and its class in one line. */
const EXCEPTION = /^\S.*:\d+:in .* \([A-Z][\w:]*\)$/;

/** Prints Ruby's answer to a {@linkcode Question}. */
const RUBY_ANSWER =
  `print ["", RbConfig.ruby, *ENV.map { |pair| pair.map(&:b).join("=") }, ""].map(&:b).join("\\0")`;

/** The runtime that these languages share. */
export const otherInterpreter: Runtime = {
  name: "another interpreter",
  // Clojure has several interpreters, so its scripts need a line with `#!`.
  sources: {
    endings: [...Object.keys(INTERPRETERS), "clj"],
    isCompiled: false,
  },
  recognizes: ({ name }) => /^(ruby|perl|beam\.smp)[\d.]*$/.test(name),
  blindSpots: (search) => betweenThreads(search, "n += 1"),
  scripts: {
    files: OTHER_SCRIPT,
    // A call such as `Node.new.main`, a guard of the main file, or a loop over stdin.
    main: /^[\w:.()]+\.(main|run)\b|^if .*__FILE__|^(STDIN|\$stdin)\.each/m,
    entry: /^main\./,
    interpreter: ["ruby"],
    launch,
  },
  questionFor,
  errors: {
    find: (log) =>
      log.flatMap((text, at) =>
        EXCEPTION.test(text) ? { at, text, places: [] } : []
      ),
    inThread: /^#<Thread:.* terminated with exception/,
  },
  advice: {
    knownErrors: [{
      error: /can't add a new (key into hash|item into set) during iteration/,
      fix: changedCollectionFix("hash.to_a"),
    }],
  },
};

/** Of these interpreters, Gyre starts only Ruby without its shim. */
function questionFor(
  name: string,
  nodeArgs: readonly string[],
): Question | undefined {
  if (name !== "ruby") return undefined;
  // RubyGems would take most of the time.
  const args = ["--disable-gems", "-rrbconfig", "-e", RUBY_ANSWER];
  return { interpreter: name, args, nodeArgs };
}

/** Starts a script with the interpreter of its first line, or else with that of its extension. */
function launch(
  { path, named, isStartable, locate }: ScriptFile,
): Launch | undefined {
  if (isStartable) return undefined;
  const [program = INTERPRETERS[extname(path).slice(1)], ...args] = named;
  if (program === undefined) return undefined;
  const interpreter = posix.basename(program);
  const bin = locate(interpreter);
  if (bin === undefined) throw notInPath(shownPath(path), interpreter);
  const firstLine = [interpreter, ...args];
  return { interpreter, bin, args: [...args, path], firstLine };
}
