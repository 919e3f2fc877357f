/** Leaking and correct nodes, with the verdicts that `gyre leaks` must give. */
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { findProgram } from "../../../lib/process/find_program.ts";
import { GYRE } from "../native/gyre.ts";
import { PYTHON } from "../native/transcript.ts";

/** A node, and its verdict in the words of {@linkcode isRight}. */
export interface LeakCase {
  name: string;
  /** Returns the arguments of `gyre leaks`. Builds the program if necessary. */
  args(): string[];
  env?: Record<string, string>;
  expected: string;
}

const NONE = "no-leak";
const CALLBACKS = "bytes per message";
const GO_LIBRARY = `${CALLBACKS} in the Go library`;

const source = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const directory = Deno.makeTempDirSync({ prefix: "gyre-leaks-" });
addEventListener(
  "unload",
  () => Deno.removeSync(directory, { recursive: true }),
);
const built = new Set<string>();

/** The folder of the node in Go, together with the helper of `fix.md`. */
export const GO_NODE: string = join(directory, "source", "go");
cpSync(source("go"), GO_NODE, { recursive: true });
cpSync(
  source("../../../lib/runtimes/go/embedded/fix/call.go"),
  join(GO_NODE, "call.go"),
);

/** Runs a compiler once, and returns the path of its output, which is its last argument. */
function compile(name: string, folder: string, command: string): string {
  const path = join(directory, name);
  const args = [...command.split(" "), path];
  const cwd = resolve(source("."), folder);
  if (!built.has(name)) execFileSync("env", args, { cwd });
  built.add(name);
  return path;
}

const GO = "go build -buildvcs=false -o";
const PROGRAMS = {
  go: () => [GO_NODE],
  wasm: () => [GO_NODE],
  rust: () => [source("rust/main.rs")],
  python: () => [PYTHON, source("python/main.py")],
  "python-asyncio": () => [PYTHON, source("python/tasks.py")],
  node: () => [findProgram("node")!, source("node/main.mjs")],
  deno: () => [Deno.execPath(), "run", source("node/main.mjs")],
  java: () => [
    findProgram("java")!,
    ...["-cp", compile("java", "java", "javac Main.java -d"), "Main"],
  ],
  // These have no probe.
  "go-binary": () => [compile("go", GO_NODE, GO)],
  "wasm-binary":
    () => [compile("go.wasm", GO_NODE, `GOOS=wasip1 GOARCH=wasm ${GO}`)],
  "rust-binary":
    () => [compile("rust", "rust", "rustc --edition=2021 -O main.rs -o")],
  "python-isolated": () => [PYTHON, "-I", source("python/main.py")],
};

/** The verdict of each variant. With a probe, a leak also has its question, and a part of its place. */
const VARIANTS: Record<keyof typeof PROGRAMS, Record<string, string>> = {
  go: {
    table: `lost: ${GO_LIBRARY} at n.RPC(`,
    waits: `lost: ${GO_LIBRARY} at <-replied`,
    small: `lost: ${CALLBACKS} at &record{}`,
    stuck: "outage: bytes per request at sending.Lock()",
    fixed: NONE,
  },
  wasm: {
    table: `lost: ${GO_LIBRARY} at n.RPC(`,
    waits: `lost: ${GO_LIBRARY} at <-replied`,
    fixed: NONE,
  },
  rust: {
    table: `lost: ${CALLBACKS} at .insert(id, callback)`,
    waits: "lost: threads per message at thread::spawn",
    fixed: NONE,
  },
  python: {
    table: `lost: ${CALLBACKS} at callbacks`,
    small: `lost: ${CALLBACKS} at sent`,
    waits: "lost: threads per message at threading.Thread",
    files: "lost: files per message at callbacks",
    once: `lost: ${CALLBACKS} at callbacks`,
    reads: "healthy: bytes per request at records",
    ticks: "healthy: bytes per hour at records",
    answered: "healthy: bytes per hour at records",
    fixed: NONE,
    patient: NONE,
    threaded: NONE,
    closes: NONE,
    alone: NONE,
    limited: NONE,
    recent: NONE,
  },
  "python-asyncio": {
    tasks: `lost: ${CALLBACKS} at await reply`,
    timers: `lost: ${CALLBACKS} at BaseEventLoop._scheduled`,
    logging: `lost: ${CALLBACKS} at BufferingHandler.buffer`,
    fixed: NONE,
  },
  node: {
    table: `lost: ${CALLBACKS} at function call`,
    small: `lost: ${CALLBACKS} at main.mjs`,
    recursive: `outage: ${CALLBACKS} at function deliverAgain`,
    fixed: NONE,
    patient: NONE,
  },
  deno: { table: `lost: ${CALLBACKS} at function call`, patient: NONE },
  java: {
    table: `lost: ${CALLBACKS} at CompletableFuture`,
    fixed: NONE,
    patient: NONE,
  },
  "go-binary": {
    table: GO_LIBRARY,
    small: "bytes per hour",
    stuck: "bytes per request",
    fixed: NONE,
  },
  "wasm-binary": { waits: GO_LIBRARY },
  "rust-binary": {
    table: CALLBACKS,
    waits: "threads per message",
    fixed: NONE,
  },
  "python-isolated": {
    files: "files per message",
    once: "too-few",
    threaded: NONE,
  },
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
        env: language === "wasm" ? { GYRE_NATIVE: "off" } : {},
        expected: verdict,
      }))
  ),
  ...OWN.map((line) => line.split(" ")).map((words) => ({
    name: `gyre/${words.join("").replace(/--\w+=/, "-")}`,
    args: () => ["-w", words[0]!, ...program([...GYRE, ...words])],
    expected: NONE,
  })),
  {
    name: "gyre/callbacks-for-a-day",
    args: () => [
      "-w",
      "callbacks",
      ...program([...GYRE, "callbacks", "--rpc-timeout=86400000"]),
    ],
    // Its callbacks are so small that they may show only in the outage.
    expected: "leak at function register",
  },
];

/** Compares the output of `gyre leaks --json` with an expected verdict. */
export function isRight(json: string, expected: string): boolean {
  const { verdict, reason, question, resource, per, usesGoLibrary, text } = JSON
    .parse(json);
  if (verdict !== "leak") return expected === (reason ?? verdict);
  const [kind, place = ""] = expected.split(" at ");
  const library = usesGoLibrary ? " in the Go library" : "";
  return text.join("\n").includes(place) &&
    (kind === verdict || kind ===
        `${question ? `${question}: ` : ""}${resource} per ${per}${library}`);
}
