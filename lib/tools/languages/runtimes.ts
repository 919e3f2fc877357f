/**
 * Lists the supported languages, and answers questions that concern all of
 * them, such as which language an executable is written in.
 *
 * A probe is code in a node that reports its memory to `gyre leaks`.
 */
import type { Buffer } from "node:buffer";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { adaptEnvAssignments } from "../util/shell.ts";
import { c } from "./c.ts";
import { dotnet } from "./dotnet.ts";
import { go } from "./go/go.ts";
import { haskell } from "./haskell.ts";
import { javascript } from "./javascript/javascript.ts";
import { jvm } from "./jvm/jvm.ts";
import { otherInterpreter } from "./other_interpreter.ts";
import { python } from "./python/python.ts";
import type {
  Advice,
  Compiler,
  NodeCommand,
  ProgramFile,
  Runtime,
  Source,
  Variables,
  VirtualRun,
} from "./runtime.ts";
import { rust } from "./rust/rust.ts";

/**
 * All runtimes. The first one that recognizes a file wins. Interpreters come
 * first, as they are themselves written in the compiled languages.
 */
export const RUNTIMES: readonly Runtime[] = [
  python,
  jvm,
  otherInterpreter,
  javascript,
  dotnet,
  go,
  rust,
  haskell,
  c,
];

/** The size of the pieces in which a program's bytes are searched. */
const SEARCHED_BYTES = 1 << 16;
/** Matches the folder in a path of any system. */
const FOLDER = /.*[/\\]/;

/** Describes an executable. It calls `read` for the file's bytes only when they are needed, and at most once. */
export function programFile(path: string, read: () => Buffer): ProgramFile {
  let cached: Buffer | undefined;
  const bytes = () => cached ??= read();
  return {
    name: path.replace(FOLDER, "").replace(/\.exe$/, ""),
    bytes,
    has: (text) => includes(bytes(), text),
  };
}

/** Searches the bytes as a series of strings, because Deno's `Buffer.includes` takes several times as long. */
function includes(bytes: Buffer, text: string): boolean {
  for (let at = 0; at < bytes.length; at += SEARCHED_BYTES) {
    const end = at + SEARCHED_BYTES + text.length;
    if (bytes.toString("latin1", at, end).includes(text)) return true;
  }
  return false;
}

/** Returns the runtime that recognizes an executable, if any does. */
export function runtimeOf(file: ProgramFile): Runtime | undefined {
  return RUNTIMES.find((runtime) => runtime.recognizes(file));
}

/** Returns the runtime among whose source files a path belongs, by its ending. */
export function runtimeOfSource(path: string): Runtime | undefined {
  return RUNTIMES.find(({ sources }) =>
    sources.endings.some((ending) => path.endsWith(`.${ending}`))
  );
}

/** Whether a program was built with ThreadSanitizer, or with a race detector that uses it. */
export function detectsRaces(file: ProgramFile): boolean {
  return file.has("__tsan_init") || file.has("ThreadSanitizer: ");
}

/** Collects a member, such as "compiler", from all runtimes that have it. */
export function all<Key extends keyof Runtime>(
  key: Key,
): NonNullable<Runtime[Key]>[] {
  return RUNTIMES.map((runtime) => runtime[key]).filter((member) =>
    member != null
  );
}

/** Returns one kind of advice of all runtimes, for a program whose language is not known. */
export function allAdvice<Key extends keyof Advice>(
  key: Key,
): NonNullable<Advice[Key]>[] {
  return all("advice").map((advice) => advice[key]).filter((value) =>
    value != null
  );
}

/** Returns the fix for the first of some errors that a language knows. */
export function findKnownFix(
  ...errors: (string | undefined)[]
): string | undefined {
  const known = allAdvice("knownErrors").flat();
  const [first] = errors.flatMap((text = "") =>
    known.filter(({ error }) => error.test(text))
  );
  return first?.fix;
}

/** Returns the environment of a node. */
export function variablesFor(user: Variables, virtual?: VirtualRun): Variables {
  let env = user;
  for (const addVariables of all("variables")) env = addVariables(env, virtual);
  return { ...env, NO_COLOR: "1" }; // the log is a file
}

/** Prepares a program for a search, and returns all variables of its nodes. */
export async function prepareStarts(
  command: NodeCommand,
  note: (text: string) => void,
): Promise<Variables | undefined> {
  for (const startQuickly of all("startQuickly")) {
    const added = await startQuickly(command, note);
    if (added) return { ...command.env, ...added };
  }
  return command.env;
}

/** Names the languages that Gyre builds, such as "Go or Rust". */
export function compiledLanguages(): string {
  return RUNTIMES.filter(({ compiler }) => compiler).map(({ name }) => name)
    .join(" or ");
}

/**
 * Returns an example of a command that builds WebAssembly, for an error
 * message.
 */
export function wasmExample(): string {
  const [command] = all("compiler").flatMap((compiler) =>
    compiler.wasmCommand ?? []
  );
  return `as in ${adaptEnvAssignments(`${command} -o node.wasm`)}`;
}

/**
 * Says how to get a probe.
 *
 * @param source The source that the user has named, if any.
 */
export function probeAdvice(source: Source | undefined): string {
  if (source) {
    const language = listProbed((compiler) => compiler === source.compiler);
    return `the node needs a probe that can write to its stderr. Gyre builds one into programs in ${language}`;
  }
  const compiled = listProbed((compiler) => compiler !== undefined);
  const interpreted = listProbed((compiler) => compiler === undefined);
  return `the node needs a probe. ${compiled} get one if --bin names their source. ${interpreted} get one unless their variables are ignored or replaced`;
}

/** Lists the languages that have a probe and whose compiler matches, with the probes' conditions. */
function listProbed(
  matches: (compiler: Compiler | undefined) => boolean,
): string {
  const languages = RUNTIMES.flatMap(({ name, probe, compiler }) => {
    if (!probe || !matches(compiler)) return [];
    return probe.condition ? `${name} (${probe.condition})` : name;
  });
  return joinWithAnd(languages);
}

/** Whether a name ends like a file that Gyre can build or start. */
export function hasSourceName(name: string): boolean {
  return [...all("compiler"), ...all("scripts")]
    .some(({ files }) => files.test(name));
}
