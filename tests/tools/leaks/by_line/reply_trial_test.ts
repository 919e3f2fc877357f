/** The limits of the trial with late replies. */
import { assertEquals } from "@std/assert";
import type { Cluster } from "../../../../lib/tools/leaks/by_line/cluster.ts";
import { ReplyTrial } from "../../../../lib/tools/leaks/by_line/reply_trial.ts";
import type { LeakOptions } from "../../../../lib/tools/leaks/sample.ts";

/** Runs a trial in which a site grows with each report, until the probe stops reporting. */
async function trialWith({ reports = 2, released = 100, site = {} }) {
  let [count, hasImitated] = [0, false];
  const report = () => ({
    released,
    live: { table: { site, objects: count, bytes: count * 1e6 } },
  });
  const cluster = {
    play() {},
    measureAfter: () => count++ < reports ? report() : undefined,
    held: { size: Infinity, deliverImitations: () => hasImitated = true },
  } as unknown as Cluster;
  const options = { load: { leakLoad: {} }, tableLimit: 1000 } as LeakOptions;
  const trial = new ReplyTrial(options, []);
  const { verdict } = await trial.run(cluster) ?? {};
  return { verdict, suspects: [...trial.findings.suspects], hasImitated };
}

Deno.test("reply trial: a probe that stops reporting clears nothing", async () => {
  assertEquals((await trialWith({ reports: 1 })).verdict, "unknown");
  assertEquals(await trialWith({ reports: 2 }), {
    verdict: undefined,
    suspects: ["table"],
    hasImitated: true,
  });
});

Deno.test("reply trial: growth without any late reply is not suspect", async () => {
  assertEquals((await trialWith({ released: 0 })).suspects, []);
});

Deno.test("reply trial: a node that keeps a thread for each reply gets no made-up ones", async () => {
  const { suspects, hasImitated } = await trialWith({
    site: { unit: "thread" },
  });
  assertEquals([suspects, hasImitated], [["table"], false]);
});
