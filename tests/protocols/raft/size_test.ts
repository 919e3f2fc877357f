import { assertEquals, assertStringIncludes } from "@std/assert";
import { type Body, MAX_DEPTH, MAX_PARTS } from "../../../lib/mod.ts";
import { Cluster, type ClusterOptions } from "./cluster.ts";

const MALFORMED_REQUEST = 12;
const MAX_BYTES = 2 ** 20; // the default of NATS

/** Starts a cluster that has a leader. */
async function started(options: ClusterOptions): Promise<Cluster> {
  const cluster = new Cluster(options);
  for (const id of ["n1", "n2", "n3"]) cluster.start(id, { restarted: false });
  await cluster.advance(1000);
  return cluster;
}

function write(cluster: Cluster, id: string, value: unknown): Promise<Body> {
  return cluster.ask(id, { type: "write", key: "x", value });
}

/** Checks that the first leader still leads, and that all nodes have the same log. */
async function assertUndisturbed(cluster: Cluster): Promise<void> {
  await cluster.advance(3000);
  assertEquals(cluster.leader, "n1");
  const indexes = ["n1", "n2", "n3"].map((id) => {
    const { currentTerm, commitIndex } = cluster.raft(id);
    assertEquals(currentTerm, 1);
    return commitIndex;
  });
  assertEquals(new Set(indexes).size, 1);
}

/** A text of a length in bytes, mostly of characters with two bytes. */
function textOf(bytes: number): string {
  return "é".repeat(bytes / 2) + "b".repeat(bytes % 2);
}

Deno.test("raft, sizes: a command one byte over `max_message_bytes` is refused, and the leader stays", async () => {
  for (const id of ["n1", "n2"]) { // the leader and a follower
    const cluster = await started({ seed: 1, maxBytes: MAX_BYTES });
    const { code, text } = await write(cluster, id, textOf(MAX_BYTES - 200));
    assertEquals(code, MALFORMED_REQUEST);
    const [, needed] = /needs (\d+) bytes/.exec(text as string)!;
    const fitting = 2 * MAX_BYTES - 200 - Number(needed);
    await assertUndisturbed(cluster);

    const value = textOf(fitting);
    assertEquals((await write(cluster, id, value)).type, "write_ok");
    await assertUndisturbed(cluster);
    for (const reader of ["n1", "n2", "n3"]) {
      const read = { type: "read", key: "x" };
      assertEquals((await cluster.ask(reader, read))["value"], value);
    }
    const longer = await write(cluster, id, textOf(fitting + 1));
    assertEquals(longer.code, MALFORMED_REQUEST);
    await assertUndisturbed(cluster);
  }
});

Deno.test("raft, sizes: a command nested too deeply or with too many objects is refused", async () => {
  const nested = (levels: number) =>
    JSON.parse("[".repeat(levels) + "]".repeat(levels));
  const cluster = await started({ seed: 1 });
  for (
    const [value, text] of [
      [Array(MAX_PARTS - 10).fill([]), "has more than 250000 objects"],
      [nested(MAX_DEPTH - 2), "is nested deeper than 10000 levels"],
    ] as const
  ) {
    for (const id of ["n1", "n2"]) {
      const reply = await write(cluster, id, value);
      assertEquals(reply.code, MALFORMED_REQUEST);
      assertStringIncludes(reply.text as string, text);
    }
  }
  await assertUndisturbed(cluster);
  const largest = await write(cluster, "n2", nested(MAX_DEPTH - 7));
  assertEquals(largest.type, "write_ok");
  await assertUndisturbed(cluster);
});

Deno.test("raft, sizes: a leader with a lower limit than the other nodes refuses their commands", async () => {
  const cluster = new Cluster({ seed: 1 });
  cluster.start("n1", { restarted: false, max_message_bytes: 50_000 });
  cluster.start("n2", { restarted: false });
  cluster.start("n3", { restarted: false });
  await cluster.advance(1000);
  const { code, text } = await write(cluster, "n2", textOf(50_000));
  assertEquals(code, MALFORMED_REQUEST);
  assertStringIncludes(text as string, "the limit is 50000");
  await assertUndisturbed(cluster);
});

Deno.test("raft, sizes: logs and snapshots are sent in messages within `max_message_bytes`", async () => {
  const cluster = await started({
    seed: 1,
    maxBytes: 20_000,
    replica: { compactAfter: 10, maxMessageSize: 100_000 },
  });
  await cluster.kill("n3");
  for (let key = 0; key < 30; key++) {
    const write = { type: "write", key, value: '"'.repeat(1000) };
    assertEquals((await cluster.ask("n1", write)).type, "write_ok");
  }
  cluster.start("n3", { restarted: true });
  await assertUndisturbed(cluster);
});
