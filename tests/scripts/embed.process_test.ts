/** The files in other languages that Gyre carries as text. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { dirname, join } from "node:path";
import { ADDED_FILE } from "../../lib/tools/languages/go/stacks.ts";
import { AGENT_HEADING } from "../../lib/tools/languages/jvm/agent.ts";
import { HOLD_IMPORT } from "../../lib/tools/languages/runtime.ts";
import {
  PROBE_MARK,
  PROBE_POLL_MS,
  PROBE_VARIABLE,
} from "../../lib/tools/languages/shared/probe.ts";
import { EMBEDDED } from "../../lib/tools/util/embedded.ts";
import { readEmbedded } from "../../scripts/embed.ts";
import { temporaryFolder, test } from "../support/permissions.ts";

const texts: Record<string, string> = EMBEDDED;

test("lib/tools/util/embedded.ts is up to date", () => {
  const files = readEmbedded();
  const stale = Object.keys({ ...files, ...texts })
    .filter((name) => files[name] !== texts[name]);
  assertEquals(stale, [], "run deno task embed");
});

/** Creates a stand-in for `lib/`, with some files in `tools/a/embedded/`. */
function libWith(...names: string[]): string {
  const lib = temporaryFolder();
  for (const name of names) {
    const path = join(lib, "tools/a/embedded", name);
    Deno.mkdirSync(dirname(path), { recursive: true });
    Deno.writeTextFileSync(path, "text");
  }
  return lib;
}

test("a file with an unknown ending is an error that names the file and the fix", () => {
  const lib = libWith("probe.py", "inner/notes.unknown");
  const { message } = assertThrows(() => readEmbedded(lib), Error);
  assertStringIncludes(message, "lib/tools/a/embedded/inner/notes.unknown");
  assertStringIncludes(message, "scripts/embed.ts, add the ending to ENDINGS");
});

test("manifests and litter are left out without an error", () => {
  const lib = libWith(
    "my-probe/main.py",
    "my-probe/__pycache__/main.cpython-312.pyc",
    "my-probe/main.py~",
    "target/debug/build/out.rs",
    ".mypy_cache/3.8/a.json",
    ".DS_Store",
    "Cargo.lock",
    "go.mod",
    "Probe.class",
  );
  assertEquals(readEmbedded(lib), { "a/my-probe/main.py": "text" });
});

Deno.test("the embedded files have the same constants as Gyre", () => {
  const mark = PROBE_MARK.replace("\t", "\\t");
  const variable = `"${PROBE_VARIABLE}"`;
  const expected = {
    "go/hold/hold.go": [
      `//line ${ADDED_FILE}:1`,
      `//go:wasmimport ${HOLD_IMPORT.module} ${HOLD_IMPORT.name}\n`,
      `== ${HOLD_IMPORT.askPlace} { // askPlace`,
      `== ${HOLD_IMPORT.printStack} { // printStack`,
    ],
    "go/probe/probe.go": [mark, variable, `PollMs = ${PROBE_POLL_MS}\n`],
    "javascript/probe.cjs": [mark, `POLL_MS = ${PROBE_POLL_MS};`],
    "jvm/GyreProbe.java": [
      AGENT_HEADING,
      variable,
      `POLL_MS = ${PROBE_POLL_MS};`,
    ],
    "python/_gyre_probe/protocol.py": [mark, `POLL_MS = ${PROBE_POLL_MS}\n`],
    "python/sitecustomize.py": [variable],
    "rust/allocator.rs": [`"${PROBE_VARIABLE}\\0"`],
    "rust/probe.rs": [mark, variable, `POLL_MS: u64 = ${PROBE_POLL_MS};`],
  };
  for (const [name, parts] of Object.entries(expected)) {
    for (const part of parts) assertStringIncludes(texts[name]!, part, name);
  }
});
