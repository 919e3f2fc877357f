/** The scheduling of threads in compiled programs. */
import { assert, assertEquals } from "@std/assert";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { Elf } from "../../../../lib/tools/languages/shared/elf.ts";
import { lockSites } from "../../../../lib/tools/languages/go/locks.ts";
import { outcome } from "../../../support/outcome.ts";
import { BUGS, programOf } from "../../../fixtures/bugs/bugs.ts";
import { withGoBuild } from "./go_build.ts";
import { GYRE } from "../../../support/gyre.ts";
import { PYTHON, transcriptOf } from "../../../support/process/transcript.ts";

Deno.test("native: Go's monitor promptly frees the processor of a busy or blocked goroutine", () =>
  withGoBuild(["programs", "monitor.go"], async (bin) => {
    for (const interleaves of [false, true]) {
      const pace = { busyMs: 0.1, interleaves };
      const { lines, timesUs } = await transcriptOf([bin], { pace });
      assertEquals(lines, ["preempted", "ran while stdin was empty"]);
      const lateMs = timesUs.map((us) => us % 60e6 / 1000);
      assert(lateMs.every((ms) => ms < 200), `${lateMs}`);
    }
  }));

Deno.test("native: a Go node with random amounts of work passes 500 seeds", () =>
  withGoBuild(["programs", "works.go"], async (bin) => {
    const { code, stdout } = await outcome(
      [...GYRE, "sim", "1", "--seeds=500", "--bin", bin],
      { cwd: dirname(bin) },
    );
    assertEquals(code, 0, stdout);
  }));

for (const bug of BUGS.filter(({ name }) => name === "check-then-act")) {
  Deno.test(`native: ${bug.language} switches threads between two locks, and the seed repeats it`, async () => {
    const { bin, args } = programOf(bug);
    const idsOf = async (seed: number) => {
      const { lines } = await transcriptOf([bin, ...args], {
        seed,
        pace: { busyMs: 1, interleaves: true },
        async play(process, time) {
          const send = (body: object) =>
            process.send(JSON.stringify({ src: "c1", dest: "n0", body }));
          send({ type: "init", msg_id: 0, node_id: "n0", node_ids: ["n0"] });
          await time.sleep(1000);
          for (let msg_id = 1; msg_id < 30; msg_id++) {
            send({ type: "generate", msg_id });
          }
          await time.sleep(1000);
          process.signal("SIGKILL");
        },
      });
      return lines.map((line) => JSON.parse(line).body.id);
    };
    for (let seed = 1;; seed++) {
      const ids = await idsOf(seed);
      assertEquals(ids.length, 30);
      if (new Set(ids).size < 30) return assertEquals(await idsOf(seed), ids);
      assert(seed < 150, "no seed repeats an id");
    }
  });
}

Deno.test("native: only a Go program's own locks are chosen, even if it is stripped", () =>
  withGoBuild(
    ["../../../fixtures/bugs/go", "-buildvcs=false", "-ldflags=-s -w"],
    (stripped) => {
      const elf = new Elf(readFileSync(programOf(BUGS[0]!).bin));
      const sites = lockSites(elf).flat();
      const owners = elf.functions()
        .filter(({ start, end }) => sites.some((at) => start <= at && at < end))
        .map(({ name }) => name);
      assert(owners.includes("main.(*counter).increment"));
      assertEquals(owners.filter((name) => !name.startsWith("main.")), []);
      assertEquals(
        lockSites(new Elf(readFileSync(stripped))).flat().toSorted(),
        sites.toSorted(),
      );
    },
  ));

Deno.test("native: a program that may be killed stops between its line and its next write", async () => {
  const code = `import os; os.write(1, b"reply\\n"); os.write(1, b"saved\\n")`;
  const pace = { busyMs: 0.1, interleaves: true };
  for (const stopsAtOutput of [false, true]) {
    const { lines, timesUs: [replyUs, savedUs] } = await transcriptOf(
      [PYTHON, "-Sc", code],
      { pace, stopsAtOutput },
    );
    assertEquals(lines, ["reply", "saved"]);
    assertEquals(replyUs! < savedUs!, stopsAtOutput);
  }
});
