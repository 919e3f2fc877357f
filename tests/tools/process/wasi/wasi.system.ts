/** `gyre test` with WebAssembly programs. Needs Go: `deno test -A tests/tools/process/wasi/wasi.system.ts`. */
import { assertEquals } from "@std/assert";
import { match, notDeepEqual } from "node:assert/strict";
import { join } from "node:path";
import { shareGyre } from "../../../gallery/gyre.ts";
import { seed } from "../../../support/form.ts";
import { QUICK_COMPILER } from "../../../support/languages/go_compiler.ts";
import { outcome } from "../../../support/outcome.ts";
import { forever } from "../../../support/process/assembler.ts";
import {
  print,
  STDERR,
  withProgram,
} from "../../../support/process/wasi_programs.ts";

const EXIT = { valid: 0, unknown: 2, failed: 255 };
const directory = Deno.makeTempDirSync({ prefix: "gyre-wasi-" });
addEventListener(
  "unload",
  () => Deno.removeSync(directory, { recursive: true }),
);

async function build(folder: string, target: string): Promise<string> {
  const bin = Deno.makeTempFileSync({ dir: directory, suffix: ".wasm" });
  Deno.removeSync(bin);
  const { code, stderr } = await outcome(
    ["go", "build", "-buildvcs=false", "-o", bin, target],
    {
      cwd: new URL(`../../../fixtures/${folder}`, import.meta.url),
      env: { ...QUICK_COMPILER, GOOS: "wasip1", GOARCH: "wasm" },
    },
  );
  assertEquals(code, 0, stderr);
  return bin;
}

// Side by side, both builds would compile the standard library.
const bugs = await build("bugs/go/", ".");
const echo = await build("wasi/", "main.go");

const gyre = shareGyre();

/** Runs `gyre test`, checks its exit code, and returns its stdout. */
async function gyreTest(
  bin: string,
  args: string,
  exit: number,
): Promise<string> {
  const [challenge, ...options] = args.split(" ");
  if (!options.includes("--seed")) options.unshift(`--seed=${seed}`);
  const command = ["test", challenge!, "--bin", bin, ...options];
  const { code, stdout, stderr } = await gyre.run(directory, command);
  assertEquals(code, exit, stdout + stderr);
  return stdout;
}

function stored(path: string): string {
  return Deno.readTextFileSync(join(directory, "store/latest", path));
}

Deno.test("a Go node with goroutines and timers passes 3c, and a seed repeats its history", async () => {
  const history = async (seed: number) => {
    const args =
      `3c --virtual-time --time-limit 5 --seed ${seed} -- retry-gives-up fixed`;
    await gyreTest(bugs, args, EXIT.valid);
    return stored("history.jsonl");
  };
  const first = await history(1);
  assertEquals(await history(1), first);
  notDeepEqual(await history(2), first);
});

Deno.test("a Go node passes in real time", async () => {
  const args = "4 --time-limit 1 --recovery-time 0 -- stale-read fixed";
  await gyreTest(bugs, args, EXIT.valid);
});

Deno.test("a Go node can use files, and a seed repeats its random bytes and times", async () => {
  const log = async () => {
    await gyreTest(
      echo,
      "1 --virtual-time --seed 1 --date 2024-01-01 -- files",
      EXIT.valid,
    );
    return stored("node-logs/n0.log");
  };
  const first = await log();
  match(first, /^2024\/01\/01 \S+ [0-9a-f]{16} \d+\n$/);
  assertEquals(await log(), first);
});

Deno.test("a panic is a crash with its message and place", async () => {
  match(
    await gyreTest(echo, "1 --virtual-time -- panic", EXIT.failed),
    /n0 crashed: it exited with code 2: panic: boom \(.*main\.go:\d+\)/,
  );
});

Deno.test("signal.Notify ends the test without a verdict", async () => {
  match(
    await gyreTest(echo, "1 --virtual-time -- signals", EXIT.unknown),
    /n0 yields forever .* signal\.Notify\. Change that/,
  );
});

Deno.test("a loop without system calls ends the test without a verdict, and its log is kept", () =>
  withProgram([print(STDERR, "looping\n"), forever()], async (bin) => {
    match(
      await gyreTest(bin, "1 --virtual-time", EXIT.unknown),
      /n0 computes for 5 s without a system call.* a loop that never ends(?!\. For its stack)/,
    );
    assertEquals(stored("node-logs/n0.log"), "looping\n");
  }));
