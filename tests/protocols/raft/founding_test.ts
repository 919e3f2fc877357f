/** Nodes that start independently, and are never told that they have restarted. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { RaftState } from "../../../lib/protocols/raft/status.ts";
import { Cluster, NODE_IDS } from "./cluster.ts";

const SEEDS = Array.from({ length: 5 }, (_, seed) => seed);
const UP = { restarted: false };
const READ = { type: "read", key: "x" };

async function founded(seed: number, launch: object = UP): Promise<Cluster> {
  const cluster = new Cluster({ seed, hasDisks: true });
  for (const id of NODE_IDS) cluster.start(id, launch);
  await cluster.advance(1500);
  await write(cluster, "n1", 1);
  return cluster;
}

async function write(cluster: Cluster, id: string, value: number) {
  const reply = await cluster.ask(id, { type: "write", key: "x", value });
  assertEquals(reply.type, "write_ok", `${id}: ${reply["text"]}`);
}

async function assertValue(cluster: Cluster, value: number, ids = NODE_IDS) {
  await cluster.advance(3000);
  for (const id of ids) {
    assertEquals((await cluster.ask(id, READ))["value"], value, id);
  }
}

async function assertRefuses(cluster: Cluster, id: string, reason: string) {
  await cluster.advance(3000);
  const { code, text } = await cluster.ask(id, READ);
  assertEquals(code, 11);
  assertStringIncludes(text as string, reason);
}

Deno.test("founding: a new cluster waits for all nodes, and says for which", async () => {
  const cluster = new Cluster({ seed: 0 });
  cluster.start("n1", UP);
  cluster.start("n2", UP, { isNew: true });
  await assertRefuses(cluster, "n1", "waits for n3: a new cluster needs all");
  await assertRefuses(cluster, "n1", "without the data of n3");
  cluster.start("n3", UP);
  await cluster.advance(1000);
  await write(cluster, "n3", 1);
});

Deno.test("founding: a majority with --new needs no other node, which joins later", async () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster({ seed });
    for (const id of ["n2", "n3"]) cluster.start(id, UP, { isNew: true });
    await cluster.advance(2000);
    await write(cluster, "n2", seed);
    cluster.start("n1", UP, { isNew: true });
    await assertValue(cluster, seed);
  }
});

Deno.test("founding: a wiped node forms no majority with a stale one", async () => {
  for (const seed of SEEDS) {
    const cluster = await founded(seed);
    await cluster.kill("n3");
    await cluster.advance(2000);
    await write(cluster, "n1", 2);
    cluster.pause("n2");
    await cluster.kill("n1");
    cluster.journal("n1").wipe();
    await cluster.advance(100);
    cluster.start("n1", UP, { isNew: seed % 2 === 0 });
    cluster.start("n3", UP);
    await assertRefuses(cluster, "n1", "waits for n2 and n3 to elect a leader");
    await assertRefuses(cluster, "n3", "no leader is known");
    cluster.resume("n2");
    await assertValue(cluster, 2);
    await write(cluster, "n1", 3);
    await assertValue(cluster, 3);
  }
});

Deno.test("founding: it survives the loss of a node at any moment", async () => {
  for (let ms = 50; ms < 250; ms += 8) {
    const cluster = new Cluster({ seed: ms, hasDisks: true });
    for (const id of NODE_IDS) cluster.start(id, UP);
    await cluster.advance(ms);
    const lost = NODE_IDS[ms % 3]!;
    for (const id of ms % 16 === 2 ? NODE_IDS : [lost]) {
      await cluster.kill(id);
      if (id === lost) cluster.journal(id).wipe();
      cluster.start(id, UP);
    }
    await cluster.advance(2500);
    for (const id of NODE_IDS) await write(cluster, id, ms);
  }
});

Deno.test("founding: nodes that know that most have lost their data found no empty cluster", async () => {
  const cluster = new Cluster({ seed: 0 });
  for (const id of NODE_IDS) cluster.start(id, { restarted: id !== "n1" });
  await assertRefuses(cluster, "n1", "most nodes have lost their data");
});

Deno.test("founding: a node with another workload or node list stays out", async () => {
  const cluster = new Cluster({ seed: 0 });
  for (const id of NODE_IDS) {
    const workload = id === "n3" ? "kafka" : "lin-kv";
    cluster.start(id, UP, { isNew: false, workload });
  }
  await assertRefuses(cluster, "n1", "n3 runs kafka, not lin-kv");
  await cluster.kill("n3");
  cluster.start("n3", { ...UP, node_ids: [...NODE_IDS, "n4"] });
  await assertRefuses(cluster, "n1", "n3 runs with the nodes n1,n2,n3,n4, not");
});

Deno.test("founding: a blank node expects no leader from peers of different clusters", async () => {
  const cluster = await founded(0);
  for (const id of NODE_IDS) await cluster.kill(id);
  for (const id of ["n2", "n3"]) {
    cluster.journal(id).wipe();
    cluster.start(id, UP, { isNew: true });
  }
  await cluster.advance(2000);
  await write(cluster, "n2", 2);
  await cluster.kill("n2");
  cluster.journal("n2").wipe();
  await cluster.advance(3000);
  for (const id of ["n1", "n2"]) cluster.start(id, UP);
  await assertRefuses(cluster, "n2", "n1 and n3 are not in one cluster");
});

Deno.test("founding: the journal of another cluster is refused, and changes nothing", async () => {
  const cluster = await founded(0);
  for (let value = 2; value < 9; value++) await write(cluster, "n3", value);
  for (const id of NODE_IDS) await cluster.kill(id);
  for (const id of ["n1", "n2"]) {
    cluster.journal(id).wipe();
    cluster.start(id, UP, { isNew: true });
  }
  await cluster.advance(2000);
  await write(cluster, "n1", 100);
  cluster.start("n3", UP);
  await assertRefuses(cluster, "n3", "n3 has the data of another cluster");
  await assertValue(cluster, 100, ["n1", "n2"]);
  assert(cluster.journal("n3").read().join().includes('"value":8'));
});

Deno.test("founding: a node that ran without its journal continues with it", async () => {
  const cluster = await founded(0);
  for (const [value, usesJournal] of [[2, false], [3, true]] as const) {
    await cluster.kill("n2");
    cluster.start("n2", UP, undefined, usesJournal);
    await cluster.advance(3000);
    await write(cluster, "n2", value);
    await assertValue(cluster, value);
  }
});

Deno.test("founding: a process with a restored journal gets no result of another one", async () => {
  const cluster = await founded(0);
  const restart = async (lines: readonly string[]) => {
    await cluster.kill("n2");
    cluster.journal("n2").wipe();
    for (const line of lines) cluster.journal("n2").append(line);
    cluster.start("n2", UP);
    await cluster.advance(1000);
  };
  const copy = cluster.journal("n2").read();
  await restart(copy);
  await write(cluster, "n2", 2);
  await restart(copy);
  const reply = await cluster.ask("n2", { type: "write", key: "x", value: 3 });
  assertEquals(reply["code"], 0);
  await assertValue(cluster, 2, ["n1"]);
});

Deno.test("founding: nodes without journals replace those of a cluster without an id, one by one", async () => {
  const cluster = await founded(0, { isNumbered: true });
  for (const id of NODE_IDS) {
    await cluster.kill(id);
    cluster.start(id, UP, undefined, false);
    await assertValue(cluster, 1);
  }
});

Deno.test("founding: without `restarted` and without journals, restarts lose no write", async () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster({ seed });
    for (const id of NODE_IDS) cluster.start(id);
    await cluster.advance(1500);
    await write(cluster, "n1", 1);
    // If the other two took themselves for new, they would serve an empty store.
    cluster.pause("n1");
    await cluster.kill("n2");
    cluster.start("n2");
    await cluster.kill("n3");
    cluster.start("n3");
    await assertRefuses(cluster, "n2", "n2 has no data");
  }
});

Deno.test("founding: without `restarted`, a restarted node gets its data back", async () => {
  const cluster = await founded(0, {});
  for (const id of NODE_IDS) {
    await cluster.kill(id);
    cluster.start(id, {}, undefined, false);
    await assertValue(cluster, 1);
  }
});

Deno.test("founding: one peer of another cluster makes no member refuse", async () => {
  const cluster = await founded(0);
  cluster.pause("n3");
  for (const id of ["n1", "n2"]) {
    await cluster.kill(id);
    cluster.journal(id).wipe();
    cluster.start(id, UP, { isNew: true });
  }
  await cluster.advance(2000);
  await write(cluster, "n1", 2);
  await cluster.kill("n2");
  await cluster.advance(1000);
  const refusals = new Set<unknown>();
  cluster.loses = ({ type, refusal }) => {
    if (type === "raft_status") refusals.add(refusal);
    return false;
  };
  cluster.resume("n3"); // it still believes in its leader
  await cluster.advance(1000);
  assertEquals([...refusals], [undefined]);
});

Deno.test("a replica reports its leader to the launcher before it replicates", async () => {
  const cluster = new Cluster({ seed: 0 });
  const reported = new Set<unknown>();
  const isReported = new Set<boolean>();
  cluster.loses = ({ type, raft, from }) => {
    const { leader, member } = (raft ?? {}) as Partial<RaftState>;
    if (leader) reported.add(member);
    if (type.startsWith("appendEntries")) isReported.add(reported.has(from));
    return false;
  };
  for (const id of NODE_IDS) cluster.start(id, UP, { isNew: false });
  await cluster.advance(1500);
  assertEquals([...isReported], [true]);
});
