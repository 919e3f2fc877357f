/** The registry of languages. */
import type { Buffer } from "node:buffer";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { adaptEnvAssignments } from "../../util/shell.ts";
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
  ProgramFile,
  Runtime,
  Source,
  Variables,
  VirtualRun,
} from "./runtime.ts";
import { rust } from "./rust/rust.ts";

/** The first that recognizes a file counts. Interpreters come first, as they are written in the other languages. */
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

const SEARCHED_BYTES = 1 << 16;

/** @param read Returns the file's bytes. It is called at most once. */
export function programFile(path: string, read: () => Buffer): ProgramFile {
  let cached: Buffer | undefined;
  const bytes = () => cached ??= read();
  return {
    name: path.replace(/.*[/\\]|\.exe$/g, ""),
    bytes,
    has: (text) => includes(bytes(), text),
  };
}

/** Searches strings, piece by piece. Deno's `Buffer.includes` takes several times as long. */
function includes(bytes: Buffer, text: string): boolean {
  for (let at = 0; at < bytes.length; at += SEARCHED_BYTES) {
    const end = at + SEARCHED_BYTES + text.length;
    if (bytes.toString("latin1", at, end).includes(text)) return true;
  }
  return false;
}

export function runtimeOf(file: ProgramFile): Runtime | undefined {
  return RUNTIMES.find((runtime) => runtime.recognizes(file));
}

/** Whether a program was built with ThreadSanitizer, or with a race detector that uses it. */
export function detectsRaces(file: ProgramFile): boolean {
  return file.has("__tsan_init") || file.has("ThreadSanitizer: ");
}

/** Returns one member of each runtime that has it. */
export function all<Key extends keyof Runtime>(
  key: Key,
): NonNullable<Runtime[Key]>[] {
  return RUNTIMES.map((runtime) => runtime[key]).filter((one) => one != null);
}

/** Returns one kind of advice of all runtimes, for a program whose language is not known. */
export function allAdvice<Key extends keyof Advice>(
  key: Key,
): NonNullable<Advice[Key]>[] {
  return all("advice").flatMap((advice) => advice[key] ?? []) as NonNullable<
    Advice[Key]
  >[];
}

/** Returns the environment of a node. */
export function variablesFor(user: Variables, virtual?: VirtualRun): Variables {
  const env = all("variables").reduce((env, add) => add(env, virtual), user);
  return { ...env, NO_COLOR: "1" }; // the log is a file
}

/** Names the languages that Gyre builds, such as "Go or Rust". */
export function compiledLanguages(): string {
  return RUNTIMES.filter(({ compiler }) => compiler).map(({ name }) => name)
    .join(" or ");
}

/** Shows how to build WebAssembly. */
export function wasmExample(): string {
  const [command] = all("compiler").flatMap((one) => one.wasmCommand ?? []);
  return `as in ${adaptEnvAssignments(`${command} -o node.wasm`)}`;
}

/**
 * Says how to get a probe.
 *
 * @param source The source that the user has named, if any.
 */
export function probeAdvice(source: Source | undefined): string {
  const describe = (matches: (compiler?: Compiler) => boolean) =>
    joinWithAnd(
      RUNTIMES.filter(({ probe, compiler }) => probe && matches(compiler))
        .map(({ name, probe }) =>
          probe!.condition ? `${name} (${probe!.condition})` : name
        ),
    );
  return source
    ? `the node needs a probe that can write to its stderr. Gyre builds one into programs in ${
      describe((compiler) => compiler === source.compiler)
    }`
    : `the node needs a probe. ${
      describe(Boolean)
    } get one if --bin names their source. ${
      describe((compiler) => !compiler)
    } get one unless their variables are ignored or replaced`;
}
