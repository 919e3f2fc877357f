/** Asks Python for its path and its environment, through a shim or through `uv run`. */
import { writeFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import type { Question, Variables } from "../runtime.ts";
import { isFile } from "../shared/folders.ts";

/** Matches the names of CPython and PyPy. */
export const INTERPRETER = /^(python|pypy)[\d.]*t?$/i;

/**
 * Prints the answer. It imports only built-in modules, because a file of the
 * user could hide any other. Python 2 can run it, too.
 */
const ANSWER = `
import posix, sys
path = sys.executable
if not isinstance(path, bytes):
    path = path.encode(sys.getfilesystemencoding(), "surrogateescape")
variables = [name + b"=" + value for name, value in posix.environ.items()]
posix.write(1, b"\\0".join([b"", path] + variables + [b""]))
posix._exit(0)
`;
/** Without this, Python may add LC_CTYPE to its own environment. */
const KEEP_LOCALE: Variables = { PYTHONCOERCECLOCALE: "0" };

/** Matches the options of uv that take the next word as their value. */
const UV_OPTION_WITH_VALUE =
  /^(-[pw]|--(python|project|package|extra|group|with(-editable|-requirements)?|index|default-index|cache-dir))$/;
/**
 * Matches the options of uv that rule out a direct start: they change the
 * folder, run a module, or load variables that the question's own could hide.
 */
const UV_UNSUPPORTED_OPTION = /^(-m|--(module|directory|env-file))(=|$)/;
/** Matches the options of Python with which it still loads `sitecustomize`. */
const PYTHON_OPTION = /^-[uBO]+$/;

/** Returns the question for a command that starts Python. */
export function questionFor(
  name: string,
  args: readonly string[],
): Question | undefined {
  if (name === "uv") return questionForUv(args);
  if (!INTERPRETER.test(name)) return undefined;
  return {
    interpreter: name,
    // The .pth files that -S skips may set variables, and will do so in each node.
    args: ["-S", "-c", ANSWER],
    nodeArgs: args,
    env: KEEP_LOCALE,
  };
}

/**
 * A script's own text may select its environment. So uv gets the real command,
 * and Python answers and exits before the script's first line.
 */
function questionForUv(args: readonly string[]): Question | undefined {
  const [subcommand, ...afterRun] = skipUvOptions(args);
  if (subcommand !== "run") return undefined;
  const command = skipUvOptions(afterRun);
  const [first = "", ...rest] = command;
  const namesPython = INTERPRETER.test(first);
  const nodeArgs = namesPython ? rest : command;
  const script = nodeArgs.find((word) => !PYTHON_OPTION.test(word));
  if (!script || !isAbsolute(script) || !isFile(script)) return undefined;
  // uv starts any other file as a program, which may be the user's wrapper.
  const uvOptions = args.slice(0, -command.length);
  const runsInPython = namesPython || script.endsWith(".py") ||
    uvOptions.includes("--script") || uvOptions.includes("-s");
  if (!runsInPython) return undefined;
  return {
    interpreter: namesPython ? first : "python",
    isLauncher: true,
    args,
    nodeArgs,
    env: KEEP_LOCALE,
    // These variables stand for unsupported options.
    accepts: (env) => !env["UV_ENV_FILE"] && !env["UV_WORKING_DIR"],
    install: (folder) => installAnswer(script, folder),
  };
}

/** Removes uv's options from the start of some words. Returns no words if an option is unsupported. */
function skipUvOptions(words: readonly string[]): readonly string[] {
  const [first] = words;
  if (!first?.startsWith("-")) return words;
  if (UV_UNSUPPORTED_OPTION.test(first)) return [];
  return skipUvOptions(words.slice(UV_OPTION_WITH_VALUE.test(first) ? 2 : 1));
}

/** Makes the Python that is about to run a script print the answer instead. */
function installAnswer(
  script: string,
  folder: string,
): Variables {
  // uv also starts Python to build packages.
  const code = `import sys
if sys.argv[:1] == [${JSON.stringify(script)}]:
    exec(${JSON.stringify(ANSWER)})
`;
  writeFileSync(join(folder, "sitecustomize.py"), code);
  return { PYTHONPATH: folder };
}
