import { assert, assertEquals } from "@std/assert";
import { byForm } from "../../support/form.ts";
import { Cluster } from "./cluster.ts";

const SEEDS = byForm(
  [0, 1, 2, 15],
  Array.from({ length: 20 }, (_, seed) => seed),
);
const NEW = { restarted: false };
const RESTARTED = { restarted: true };
const KEY_DOES_NOT_EXIST = 20;

Deno.test("raft, restarts: a node that lost its memory doesn't lose an acknowledged write", async () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster({ seed, hasDisks: true });
    for (const id of ["n1", "n2", "n3"]) cluster.start(id, NEW);
    await cluster.advance(1000);
    await cluster.kill("n3");
    await cluster.advance(2000);
    const write = { type: "write", key: "x", value: seed };
    assertEquals((await cluster.ask("n2", write)).type, "write_ok");
    cluster.pause("n1");
    await cluster.kill("n2");
    cluster.journal("n2").wipe();
    cluster.start("n2", RESTARTED);
    cluster.start("n3", RESTARTED);
    const read = { type: "read", key: "x" };
    const before = cluster.replies.length;
    for (let ms = 0; ms < 5000; ms += 100) {
      if (ms === 3000) cluster.resume("n1");
      for (const id of ["n1", "n2", "n3"]) cluster.send(id, read);
      await cluster.advance(100);
    }
    await cluster.advance(2000);
    const replies = cluster.replies.slice(before);
    assertEquals(
      replies.filter(({ body }) => body.code === KEY_DOES_NOT_EXIST),
      [],
      `seed ${seed}`,
    );
    for (const id of ["n1", "n2", "n3"]) {
      assertEquals((await cluster.ask(id, read))["value"], seed);
    }
  }
});

Deno.test("raft, restarts: a first node that returns with its journal doesn't depose the leader", async () => {
  for (const seed of SEEDS) {
    for (const launch of [RESTARTED, {}]) {
      const cluster = new Cluster({ seed, hasDisks: true });
      for (const id of ["n1", "n2", "n3"]) cluster.start(id, NEW);
      await cluster.advance(1000);
      await cluster.kill("n1");
      await cluster.advance(3000);
      const { leader } = cluster;
      assert(leader !== undefined);
      const term = cluster.raft(leader).currentTerm;
      cluster.start("n1", launch);
      await cluster.advance(3000);
      assertEquals(
        [cluster.leader, cluster.raft("n1").leader],
        [leader, cluster.raft(leader).id],
        `seed ${seed}`,
      );
      assertEquals(cluster.raft("n1").currentTerm, term);
    }
  }
});

Deno.test("raft, restarts: a new cluster elects a leader without its first node, which follows it later", async () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster({ seed });
    // Without the field, Maelstrom may not have started n1 yet.
    const [launch, ms] = seed < 15
      ? [NEW, 3000]
      : [{ isNumbered: true }, 13_000];
    const settings = launch === NEW ? { isNew: true } : undefined;
    cluster.start("n2", launch, settings);
    cluster.start("n3", launch, settings);
    await cluster.advance(ms);
    const { leader } = cluster;
    assert(leader !== undefined, `seed ${seed}`);
    const term = cluster.raft(leader).currentTerm;
    cluster.start("n1", NEW);
    await cluster.advance(3000);
    assertEquals(cluster.leader, leader, `seed ${seed}`);
    assertEquals(cluster.raft("n1").currentTerm, term);
  }
});

Deno.test("raft, restarts: a node with an outdated journal rejoins the cluster", async () => {
  for (const seed of SEEDS) {
    const cluster = new Cluster({ seed, hasDisks: true });
    for (const id of ["n1", "n2", "n3"]) cluster.start(id, NEW);
    await cluster.advance(1000);
    await cluster.kill("n2");
    cluster.start("n2", RESTARTED, undefined, false);
    await cluster.advance(3000);
    const write = { type: "write", key: "x", value: seed };
    assertEquals((await cluster.ask("n2", write)).type, "write_ok");
    await cluster.kill("n2");
    cluster.start("n2", { ...RESTARTED, journal_outdated: true });
    await cluster.advance(3000);
    const read = { type: "read", key: "x" };
    assertEquals((await cluster.ask("n2", read))["value"], seed);
    await cluster.kill("n2");
    cluster.start("n2", RESTARTED); // the journal is up to date again
    await cluster.advance(3000);
    assertEquals((await cluster.ask("n2", read))["value"], seed);
  }
});
