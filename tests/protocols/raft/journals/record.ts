/**
 * Records the journals of a cluster that has had several leaders, snapshots and
 * configurations, and its acknowledged writes (`acknowledged.json`). Run it
 * for each new format of the journal, from a checkout that writes that format:
 *
 * deno run -A tests/protocols/raft/journals/record.ts tests/protocols/raft/journals/format-5
 */
import { stringifyJson } from "../../../../lib/util/json.ts";
import { Cluster, NODE_IDS } from "./cluster.ts";

const [directory] = Deno.args;
if (directory === undefined) throw new Error("usage: record.ts DIRECTORY");
Deno.mkdirSync(directory, { recursive: true });
const acknowledged: Record<string, number | bigint> = {};
let count = 0;

/** Writes through the given nodes in turn. */
async function write(cluster: Cluster, writes: number, ...ids: string[]) {
  for (let i = 0; i < writes; i++) {
    const id = ids[i % ids.length]!;
    const key = `key ${count % 17}`;
    const value = count % 2 === 0 ? count : 2n ** 64n + BigInt(count);
    count++;
    const { type } = await cluster.ask(id, { type: "write", key, value });
    if (type !== "write_ok") throw new Error(`${id} replied ${type}`);
    acknowledged[key] = value;
  }
}

/** Removes a node's journal, with which it becomes a new member. */
async function replaceJournal(id: string) {
  cluster.kill(id);
  Deno.removeSync(`${directory}/${id}`);
  cluster.start(id);
  await cluster.advance(2000);
}

const cluster = new Cluster(directory, 0, true);
cluster.start(...NODE_IDS);
await write(cluster, 50, ...NODE_IDS);
cluster.kill("n1"); // which leads
await write(cluster, 10, "n2", "n3");
cluster.start("n1");
await write(cluster, 10, ...NODE_IDS);
await replaceJournal("n2");
await write(cluster, 5, ...NODE_IDS);
cluster.kill(...NODE_IDS);
cluster.start(...NODE_IDS);
await write(cluster, 3, ...NODE_IDS);
// The entry that only this leader has is replaced by those of the next one.
const leader = cluster.leader!;
const followers = NODE_IDS.filter((id) => id !== leader);
cluster.kill(...followers);
cluster.send(leader, { type: "write", key: "lost", value: 0 });
await cluster.advance(100);
cluster.kill(leader);
cluster.start(...followers);
await write(cluster, 2, ...followers);
cluster.start(leader);
await replaceJournal(followers[0]!);
await write(cluster, 2, ...NODE_IDS);
cluster.kill(...NODE_IDS);
for (const id of NODE_IDS) Deno.removeSync(`${directory}/${id}.lock`);
Deno.writeTextFileSync(
  `${directory}/acknowledged.json`,
  stringifyJson(acknowledged) + "\n",
);
