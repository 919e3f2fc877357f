/** A program that is forked from a checkpoint does the same as one that is started anew. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PLAIN_RUNS } from "../../../../lib/tools/process/native/traced_guests.ts";
import { shuffleIndex } from "../../../../lib/tools/process/process_ids.ts";
import { createRunFolder } from "../../../../lib/tools/process/run_folder.ts";
import { byForm } from "../../../support/form.ts";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

/** Seeds whose first process has the same id, and so the same checkpoint. */
const SEEDS = [...Array(100).keys()]
  .filter((seed) => shuffleIndex(0, seed) === 0).slice(0, 3);

for (let run = 0; run < PLAIN_RUNS; run++) {
  await transcriptOf(["/bin/true"], { folder: createRunFolder() });
}

const GO = `package main
import ("bufio"; "fmt"; "math/rand"; "os"; "time")
func main() {
  line, _ := bufio.NewReader(os.Stdin).ReadString('\\n')
  fmt.Println(rand.Int(), time.Now().UnixNano(), os.Getpid(), line)
}`;
const PRINTS = "print(random.random(), time.time(), hash('a'), input())";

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
    execFileSync("go", ["build", flag, "-o", "program", "main.go"], { cwd });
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

Deno.test("checkpoints: processes with different ids have different hashes of strings", async () => {
  const seeds = [0, 1].map((id) =>
    [...Array(100).keys()].find((seed) => shuffleIndex(0, seed) === id)!
  );
  const runs = await Array.fromAsync(
    seeds,
    (seed) => transcriptOf([PYTHON, "-c", "print(hash('a'))"], { seed }),
  );
  assertEquals(new Set(runs.flatMap(({ lines }) => lines)).size, 2);
});

Deno.test("checkpoints: an endless loop during the start is noticed", {
  ignore: byForm(true, false),
}, async () => {
  const code = "import os\nwhile True: os.getuid()";
  const folder = createRunFolder();
  const { unsupported } = await transcriptOf([PYTHON, "-c", code], { folder });
  assertStringIncludes(`${unsupported}`, "Look for a loop that never ends");
});
