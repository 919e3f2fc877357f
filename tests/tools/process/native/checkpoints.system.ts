/** A program that is forked from a checkpoint does the same as one that is started anew. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { MAX_BYTES } from "../../../../lib/tools/process/native/checkpoint_store.ts";
import { PLAIN_RUNS } from "../../../../lib/tools/process/native/traced_guests.ts";
import { createRunFolder } from "../../../../lib/tools/process/run_folder.ts";
import {
  drawVariant,
  SEEDS_PER_GENERATION,
} from "../../../../lib/tools/process/start_variants.ts";
import { byForm } from "../../../support/form.ts";
import { QUICK_COMPILER } from "../../../support/languages/go_compiler.ts";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

/** Seeds whose first process has the same variant, and so the same checkpoint. */
const SEEDS = [...Array(SEEDS_PER_GENERATION).keys()]
  .filter((seed) => drawVariant(seed, 0, false).number === 0).slice(0, 3);
/** Seeds of the next generation, whose first processes have different variants. */
const SEEDS_OF_VARIANTS = [0, 1, 2, 3].map((number) =>
  Array.from(
    { length: SEEDS_PER_GENERATION },
    (_, i) => SEEDS_PER_GENERATION + i,
  )
    .find((seed) => drawVariant(seed, 0, false).number === number)!
);

for (let run = 0; run < PLAIN_RUNS; run++) {
  await transcriptOf(["/bin/true"], { folder: createRunFolder() });
}

const GO = `package main
import ("bufio"; "fmt"; "math/rand"; "os"; "time")
func main() {
  line, _ := bufio.NewReader(os.Stdin).ReadString('\\n')
  fmt.Println(rand.Int(), time.Now().UnixNano(), os.Getpid(), line)
}`;
const PRINTS =
  "print(random.random(), time.time(), hash('a'), id([]), input())";

/** The source of each program. Its first line of output starts with a random number. */
const PYTHON_PROGRAMS = {
  "imports": `import asyncio, json, time, random\n${PRINTS}`,
  "an event loop":
    `import asyncio, time\nasyncio.run(asyncio.sleep(1))\nimport random\n${PRINTS}`,
  "a log before the imports":
    `import sys\nprint("up", file=sys.stderr)\nimport random, time\n${PRINTS}`,
  "a file in its folder":
    `import os\nassert not os.path.exists("f")\nopen("f", "w").close()\nimport random, time\n${PRINTS}\nprint(os.listdir())`,
  "a file that stays open":
    `f = open(__file__, "rb", 0)\nimport random, time\n${PRINTS}\nprint(f.read(9))`,
  "random bytes first":
    "import os\nprint(os.urandom(8).hex(), os.fstat(2).st_ino, input())",
  "its ids":
    `import os, signal, threading, time\nPID = os.getpid()\nimport random\n${PRINTS}\nassert PID == threading.get_native_id()\nt = threading.Thread(target=signal.pthread_kill, args=(threading.get_ident(), signal.SIGWINCH))\nt.start(), t.join(), print(PID)`,
  "a child process":
    `import random, subprocess, time\nsubprocess.run(["true"])\n${PRINTS}`,
};

function transcriptsOf(command: string[], folder?: string) {
  return Array.fromAsync(SEEDS, (seed) =>
    transcriptOf(command, {
      seed,
      ...folder && { folder: createRunFolder(folder) },
      play: (process) => process.send("input"),
    }));
}

/** @param remove A file without which the program can start only from its checkpoint. */
async function assertSameRuns(command: string[], remove?: string) {
  const folder = createRunFolder();
  rmSync(folder, { recursive: true });
  const fresh = await transcriptsOf(command);
  assertEquals(await transcriptsOf(command, folder), fresh);
  assertEquals(
    fresh.map(({ exit }) => exit.code),
    [0, 0, 0],
    `${fresh[0]!.log}`,
  );
  const randomNumbers = fresh.map(({ lines }) => lines[0]!.split(" ")[0]);
  assertEquals(new Set(randomNumbers).size, SEEDS.length);
  if (remove === undefined) return;
  rmSync(remove);
  assertEquals(await transcriptsOf(command, folder), fresh);
}

function inFolder(name: string, test: (folder: string) => Promise<void>) {
  Deno.test(`checkpoints: ${name}`, async () => {
    const folder = Deno.makeTempDirSync();
    await test(folder).finally(() => rmSync(folder, { recursive: true }));
  });
}

for (const [name, code] of Object.entries(PYTHON_PROGRAMS)) {
  inFolder(`Python with ${name}`, (folder) => {
    const script = join(folder, "main.py");
    writeFileSync(script, code);
    const hasCheckpoint = !code.includes("__file__");
    return assertSameRuns([PYTHON, script], hasCheckpoint ? script : undefined);
  });
}

for (const flag of byForm(["-race"], ["-race", "-buildmode=pie"])) {
  inFolder(`Go with ${flag}`, (cwd) => {
    writeFileSync(join(cwd, "main.go"), GO);
    execFileSync("go", ["build", flag, "-o", "program", "main.go"], {
      cwd,
      env: { ...process.env, ...QUICK_COMPILER },
    });
    return assertSameRuns([join(cwd, "program")], join(cwd, "program"));
  });
}

for (const command of [["node", "-p"], [Deno.execPath(), "eval", "-p"]]) {
  Deno.test(`checkpoints: JavaScript with ${command[1]}`, () =>
    assertSameRuns([
      "/usr/bin/env",
      ...command,
      "[Math.random(), Date.now(), crypto.randomUUID()].join(' ')",
    ]));
}

Deno.test("checkpoints: later seeds bring new hashes, addresses and times", async () => {
  const code =
    "import time; print(hash('a'), id(object()), id(bytes(9000)), time.time_ns())";
  const folder = createRunFolder();
  rmSync(folder, { recursive: true });
  const runs = await Array.fromAsync(
    { length: 10 },
    (_, generation) =>
      transcriptOf([PYTHON, "-c", code], {
        seed: generation * SEEDS_PER_GENERATION,
        folder: createRunFolder(folder),
      }),
  );
  const rows = runs.map(({ lines }) => lines[0]!.split(" "));
  const countValues = (column: number) =>
    new Set(rows.map((row) => row[column])).size;
  // Two of the addresses may be equal by chance.
  assert([0, 1, 2, 3].every((column) => countValues(column) > 8), `${rows}`);
});

inFolder("a file that a run changes is read again", async (folder) => {
  const path = JSON.stringify(join(folder, "count"));
  const code =
    `import os\nprint(os.path.exists(${path}) and os.path.getsize(${path}))\nopen(${path}, "a").write("x")`;
  const runFolder = createRunFolder();
  rmSync(runFolder, { recursive: true });
  const runs = await transcriptsOf([PYTHON, "-c", code], runFolder);
  assertEquals(runs.flatMap(({ lines }) => lines), ["False", "1", "2"]);
});

Deno.test("checkpoints: an endless loop during the start is noticed", {
  ignore: byForm(true, false),
}, async () => {
  const code = "import os\nwhile True: os.getuid()";
  const folder = createRunFolder();
  const { unsupported } = await transcriptOf([PYTHON, "-c", code], { folder });
  assertStringIncludes(`${unsupported}`, "Look for a loop that never ends");
});

inFolder(
  "those of a large program stay within their limit of memory",
  async (folder) => {
    const script = join(folder, "main.py");
    const bytes = Math.round(MAX_BYTES / 3);
    writeFileSync(script, `table = bytearray(b"x") * ${bytes}\nprint("up")`);
    const runFolder = createRunFolder();
    rmSync(runFolder, { recursive: true });
    const playAll = () =>
      Array.fromAsync(
        SEEDS_OF_VARIANTS,
        (seed) =>
          transcriptOf([PYTHON, script], {
            seed,
            folder: createRunFolder(runFolder),
          }),
      );
    await playAll();
    rmSync(script); // only a checkpoint can start the program now
    const codes = (await playAll()).map(({ exit }) => exit.code);
    assertEquals(codes, [0, 0, 2, 2]);
  },
);
