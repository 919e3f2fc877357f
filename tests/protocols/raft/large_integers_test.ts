/** Large integers keep their digits in Raft's messages, snapshots and journals. */
import { assert, assertStringIncludes } from "@std/assert";
import fc from "../../support/fast_check.ts";
import { jsonWithIntegers, nest } from "../../support/json_with_integers.ts";
import { Cluster, NODE_IDS } from "./cluster.ts";

/** A number can't tell this integer from its neighbours. */
const LARGE = 2n ** 63n + 1n;

async function startAll(cluster: Cluster, restarted: boolean) {
  for (const id of NODE_IDS) cluster.start(id, { restarted });
  await cluster.advance(2000);
}

async function restartAll(cluster: Cluster) {
  for (const id of NODE_IDS) await cluster.kill(id);
  await startAll(cluster, true);
}

Deno.test("integers: any JSON value comes back from a restarted Raft, from its log or from a snapshot", async () => {
  const samples = fc.array(jsonWithIntegers, { minLength: 5, maxLength: 9 });
  await fc.assert(
    fc.property(
      samples,
      fc.constantFrom(2, 1000),
      async (all, compactAfter) => {
        const replica = { compactAfter };
        const cluster = new Cluster({ seed: 1, hasDisks: true, replica });
        await startAll(cluster, false);
        for (const [i, { value }] of all.entries()) {
          const write = { type: "write", key: LARGE + BigInt(i), value };
          await cluster.ask(NODE_IDS[i % 3]!, write);
        }
        await restartAll(cluster);
        for (const [i, { text }] of all.entries()) {
          await cluster.ask("n2", { type: "read", key: LARGE + BigInt(i) });
          assertStringIncludes(
            cluster.replies.at(-1)!.line,
            `"value":${text},`,
          );
        }
      },
    ),
    { numRuns: 20 },
  );
});

Deno.test("integers: Raft stores the deepest command beside one with a bigint", async () => {
  const cluster = new Cluster({ seed: 1, hasDisks: true });
  await startAll(cluster, false);
  const texts = [nest("", 9990), `${LARGE}`];
  const values = [JSON.parse(texts[0]!), LARGE];
  for (const [key, value] of values.entries()) {
    await cluster.ask("n1", { type: "write", key, value });
  }
  await restartAll(cluster);
  for (const [key, text] of texts.entries()) {
    await cluster.ask("n3", { type: "read", key });
    assert(cluster.replies.at(-1)!.line.includes(`"value":${text},`));
  }
});
