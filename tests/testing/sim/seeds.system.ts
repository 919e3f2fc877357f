/** Searches with `deno task sim`, in both versions of Deno. The full form has fresh seeds. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { byForm } from "../../support/form.ts";
import { npmProgram, OLD_DENO } from "../../support/npm_program.ts";
import { succeed } from "../../support/succeed.ts";

const oldDeno = await npmProgram(OLD_DENO);

/** Runs the task. Other checks share the cores, so a step may take long. */
const sim = (deno: string, options: string) =>
  succeed([
    deno,
    "task",
    "sim",
    "--stall-seconds",
    "600",
    ...options.split(" "),
  ]);

const seeds = (count: number) =>
  byForm("--seed 1 --seeds 2", `--seeds ${count}`);

for (const workload of byForm(["lin-kv"], Object.keys(SCENARIOS))) {
  // These take longer. Together, they run Raft with 80 seeds.
  const isSlow = /^(lin-kv|txn-list-append.*|.*-raft)$/.test(workload);
  Deno.test(`seeds of ${workload} pass with Deno 2.7`, async () => {
    await sim(oldDeno, `--workload ${workload} ${seeds(isSlow ? 20 : 50)}`);
  });
}

Deno.test("a pause during a reap doesn't count as the next reap's wait for input", async () => {
  await sim(Deno.execPath(), "--workload callbacks --seed 504038210");
});

Deno.test("seeds pass, and each repeats exactly", async () => {
  await sim(Deno.execPath(), `${seeds(100)} --twice`);
});

for (const bytes of ["no", "yes"]) {
  Deno.test(`a seed has the same trace in both versions of Deno, with --bytes ${bytes}`, async () => {
    const hashLine = async (deno: string) =>
      (await sim(deno, `--seed 1 --ops 500 --bytes ${bytes}`)).split("\n")
        .find((line) => line.includes(" events, hash ")) ?? "";
    const line = await hashLine(Deno.execPath());
    assertStringIncludes(line, "hash");
    assertEquals(await hashLine(oldDeno), line);
  });
}
