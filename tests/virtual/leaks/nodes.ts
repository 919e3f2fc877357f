/** Leaking and correct nodes, with the verdicts that `gyre leaks` must give. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { findProgram } from "../../../lib/process/program_file.ts";
import { GYRE } from "../native/gyre.ts";
import { PYTHON } from "../native/transcript.ts";

/** A node, and the acceptable verdicts in the words of {@linkcode verdictOf}. */
export interface LeakCase {
  name: string;
  /** Returns the arguments of `gyre leaks`. Builds the program if necessary. */
  args(): string[];
  expected: readonly string[];
}

const NONE = "no-leak";
const CALLBACKS = "bytes per message";
const GO_LIBRARY = `${CALLBACKS} in the Go library`;
const THREADS = "threads per message";

const source = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const directory = Deno.makeTempDirSync({ prefix: "gyre-leaks-" });
addEventListener(
  "unload",
  () => Deno.removeSync(directory, { recursive: true }),
);
const built = new Set<string>();

/** Runs a compiler once, and returns the path of its output, which is its last argument. */
function compile(name: string, folder: string, command: string): string {
  const path = join(directory, name);
  const args = [...command.split(" "), path];
  if (!built.has(name)) execFileSync("env", args, { cwd: source(folder) });
  built.add(name);
  return path;
}

const GO = "go build -buildvcs=false -o";
const PROGRAMS = {
  go: () => [compile("go", "go", GO)],
  wasm: () => [compile("go.wasm", "go", `GOOS=wasip1 GOARCH=wasm ${GO}`)],
  rust: () => [compile("rust", "rust", "rustc --edition=2021 -O main.rs -o")],
  python: () => [PYTHON, source("python/main.py")],
  node: () => [findProgram("node")!, source("node/main.mjs")],
  deno: () => [Deno.execPath(), "run", source("node/main.mjs")],
  java: () => [
    findProgram("java")!,
    ...["-cp", compile("java", "java", "javac Main.java -d"), "Main"],
  ],
};

const VARIANTS: Record<keyof typeof PROGRAMS, Record<string, string>> = {
  go: {
    table: GO_LIBRARY,
    waits: GO_LIBRARY,
    small: "bytes per hour",
    stuck: "bytes per request",
    fixed: NONE,
  },
  wasm: { table: GO_LIBRARY, waits: GO_LIBRARY, fixed: NONE },
  rust: { table: CALLBACKS, waits: THREADS, fixed: NONE },
  python: {
    table: CALLBACKS,
    small: CALLBACKS,
    waits: THREADS,
    files: "files per message",
    reads: "bytes per request",
    ticks: "bytes per hour",
    once: "too-few",
    fixed: NONE,
    patient: NONE,
    threaded: NONE,
    closes: NONE,
    alone: NONE,
  },
  node: { table: CALLBACKS, small: CALLBACKS, fixed: NONE, patient: NONE },
  deno: { table: CALLBACKS, patient: NONE },
  java: { table: CALLBACKS, fixed: NONE, patient: NONE },
};

/** Gyre's own nodes: the workload, and the node's options. */
const OWN = [
  ...["callbacks", "echo", "broadcast", "broadcast --aim=thrift", "g-set"],
  ...["g-counter", "pn-counter", "lin-kv", "kafka", "kafka --log=raft"],
  ...["txn-rw-register", "txn-list-append"],
];

function program([bin, ...args]: readonly string[]): string[] {
  return ["--bin", bin!, "--", ...args];
}

export const CASES: readonly LeakCase[] = [
  ...Object.entries(PROGRAMS).flatMap(([language, build]) =>
    Object.entries(VARIANTS[language as keyof typeof PROGRAMS])
      .map(([variant, verdict]) => ({
        name: `${language}/${variant}`,
        args: () => ["3c", ...program([...build(), variant])],
        expected: language === "java" ? [verdict, "out-of-time"] : [verdict],
      }))
  ),
  ...OWN.map((line) => line.split(" ")).map((words) => ({
    name: `gyre/${words.join("").replace(/--\w+=/, "-")}`,
    args: () => ["-w", words[0]!, ...program([...GYRE, ...words])],
    expected: [NONE],
  })),
];

/** Sums up the output of `gyre leaks --json`. */
export function verdictOf(json: string): string {
  const { verdict, reason, resource, per, usesGoLibrary } = JSON.parse(json);
  if (verdict !== "leak") return reason ?? verdict;
  return `${resource} per ${per}${usesGoLibrary ? " in the Go library" : ""}`;
}
