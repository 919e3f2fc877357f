/** In each language, a program waits for a minute, and prints a random number and the time. */
import { assertEquals } from "@std/assert";
import { notEqual } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

const SCRIPT =
  "setTimeout(() => console.log(Math.random(), performance.now()), 60000)";

/** The command that builds each program, if any, and the one that runs it. */
const PROGRAMS: Record<string, [string, ...string[]]> = {
  "Go": ["go build -o program goroutines.go", "./program"],
  "Rust with threads": [
    "rustc --edition=2024 -o program threads.rs",
    "./program",
  ],
  "Rust with tokio": [
    "cargo build -q --manifest-path tokio/Cargo.toml --target-dir .",
    "./debug/tasks",
  ],
  "C++": ["g++ -pthread -o program threads.cpp", "./program"],
  "C++, linked statically": [
    "g++ -static -pthread -o program threads.cpp",
    "./program",
  ],
  "Java": ["javac Threads.java", "java", "-cp", "./", "Threads"],
  "Python with threads": [
    "",
    PYTHON,
    "-c",
    "import threading, time; threading.Timer(60, lambda: print(hash('a'), time.time())).start()",
  ],
  "Python with asyncio": [
    "",
    PYTHON,
    "-c",
    "import asyncio, random, time; asyncio.run(asyncio.sleep(60)); print(random.random(), time.time())",
  ],
  "Ruby": [
    "",
    "ruby",
    "-e",
    'puts "#{Thread.new { sleep 60; rand }.value} #{Time.now.to_f}"',
  ],
  "Node.js": ["", "node", "-e", SCRIPT],
  "Deno": ["", Deno.execPath(), "eval", SCRIPT],
  "bash": ["", "bash", "-c", "sleep 60; echo $SRANDOM $$ $(date +%N)"],
};

for (const [language, [build, ...words]] of Object.entries(PROGRAMS)) {
  Deno.test(`native: ${language} runs in virtual time, and the seed repeats it`, async () => {
    const cwd = Deno.makeTempDirSync();
    try {
      cpSync(new URL("programs", import.meta.url), cwd, { recursive: true });
      if (build !== "") execFileSync("/bin/sh", ["-c", build], { cwd });
      const command = words.map((word) => word.replace(/^\.\//, `${cwd}/`));
      const other = await transcriptOf(command, { seed: 2 });
      const first = await transcriptOf(command);
      assertEquals(first.unsupported, undefined);
      assertEquals(first.exit, { code: 0, signal: null }, first.log.join("\n"));
      assertEquals(first.timesUs.map((us) => Math.floor(us / 60e6)), [1]);
      assertEquals(await transcriptOf(command), first);
      const [one, another] = [first, other].map(({ lines }) =>
        lines[0]!.split(" ")[0]
      );
      notEqual(one, another);
    } finally {
      Deno.removeSync(cwd, { recursive: true });
    }
  });
}
