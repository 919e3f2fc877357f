/** A write needs a majority of all nodes, even if the configuration lacks some. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { Cluster } from "./cluster.ts";

const READ = { type: "read", key: "x" };

/** Returns a cluster in which x is 1, and in which n1 has recovered alone. */
async function recovered(size: number) {
  const ids = Array.from({ length: size }, (_, i) => `n${i + 1}`);
  const cluster = new Cluster({ seed: size, hasDisks: true });
  const start = async (...some: string[]) => {
    for (const id of some) {
      cluster.start(id, { restarted: false, node_ids: ids });
    }
    await cluster.advance(2000);
  };
  const write = (value: number) =>
    cluster.ask("n1", { type: "write", key: "x", value });
  await start(...ids);
  assertEquals((await write(1)).type, "write_ok");
  for (const id of ids) await cluster.kill(id);
  for (const id of ids.slice(1)) cluster.journal(id).wipe();
  cluster.recover("n1", ids);
  await start("n1");
  return { cluster, start, write };
}

for (const [size, majority] of [[2, 2], [3, 2], [4, 3], [5, 3]] as const) {
  Deno.test(`copies: a recovered cluster of ${size} nodes refuses requests until ${majority} are members`, async () => {
    const { cluster, start, write } = await recovered(size);
    for (let members = 1; members < majority; members++) {
      for (const reply of [await write(2), await cluster.ask("n1", READ)]) {
        assertEquals(reply["code"], 11);
        assertStringIncludes(`${reply["text"]}`, `needs ${majority} members`);
      }
      await start(`n${members + 1}`);
    }
    assertEquals((await cluster.ask("n1", READ))["value"], 1);
    assertEquals((await write(3)).type, "write_ok");
  });
}

Deno.test("copies: two of three members acknowledge nothing for five nodes, but admit a further one", async () => {
  const { cluster, start, write } = await recovered(5);
  await start("n2", "n3");
  assertEquals((await write(2)).type, "write_ok");
  await cluster.kill("n3");
  assertEquals((await write(3))["code"], 0);
  assertEquals((await cluster.ask("n1", READ)).type, "error");
  cluster.journal("n3").wipe();
  await start("n3");
  assertEquals((await write(4)).type, "write_ok");
});

Deno.test("copies: a leader that has removed all other members acknowledges no pending write", async () => {
  const { cluster, start } = await recovered(3);
  await start("n2");
  await cluster.kill("n2");
  cluster.journal("n2").wipe();
  cluster.loses = ({ type }) => type === "appendEntriesReply";
  const msgId = cluster.send("n1", { type: "write", key: "x", value: 2 });
  await start("n2");
  await cluster.advance(1000);
  assertEquals(cluster.raft("n1").log.members.length, 1);
  const reply = cluster.replies.find(({ body }) => body.in_reply_to === msgId);
  assert(reply?.body["code"] === 0, JSON.stringify(reply));
});
