/** Clusters of several machines, which crash or lose their disks. */
import { assert, assertEquals } from "@std/assert";
import { client, retry, Server, temporary, test, Up } from "./support.ts";

const NODES = ["n1", "n2", "n3"];

/** Starts a machine: a launcher with one node, and a journal in `disk`. */
async function startMachine(
  server: string,
  id: string,
  disk?: string,
  ...more: string[]
) {
  const args = ["lin-kv", "--only", id, "--nats", server, ...more];
  const options = disk === undefined ? [] : ["--", "--journal", disk];
  return await Up.start([...args, ...options]);
}

async function disks(): Promise<Record<string, string>> {
  const directory = await Deno.makeTempDir({ dir: temporary });
  return Object.fromEntries(NODES.map((id) => [id, `${directory}/${id}`]));
}

test("with one node paused and another without its disk, no node reports an existing key as missing", async () => {
  await using server = await Server.start();
  const { address } = server;
  const disk = await disks();
  await using n1 = await startMachine(address, "n1", disk["n1"]!);
  await using n2 = await startMachine(address, "n2", disk["n2"]!);
  await using n3 = await startMachine(address, "n3", disk["n3"]!);
  await using c1 = await client(address);
  const read = (id: string) => c1.node.rpc(id, { type: "read", key: "x" });
  await retry(() => c1.node.rpc("n3", { type: "write", key: "y", value: 1 }));
  await n3.end("SIGKILL");
  await retry(() => c1.node.rpc("n1", { type: "write", key: "x", value: 1 }));
  await retry(() => read("n2"));

  await n1.signalAll("SIGSTOP");
  await n2.end("SIGKILL");
  await Deno.remove(disk["n2"]!, { recursive: true });
  await using _n2 = await startMachine(address, "n2", disk["n2"]!);
  await using _n3 = await startMachine(address, "n3", disk["n3"]!);
  const codes = new Set<number>();
  // If n2 took itself for new, n2 and n3 would elect a leader within 1 s.
  const end = performance.now() + 3000;
  while (performance.now() < end) {
    for (const id of ["n2", "n3"]) {
      await read(id).catch(({ code }) => codes.add(code));
    }
  }
  assertEquals(codes, new Set([11]));

  await n1.signalAll("SIGCONT");
  for (const id of NODES) {
    const reply = await retry(() =>
      read(id).catch((error) => {
        codes.add(error.code);
        throw error;
      })
    );
    assertEquals(reply["value"], 1);
  }
  assert(!codes.has(20), `errors ${[...codes]}`);
});

test("acknowledged writes survive a crash of all machines", async () => {
  await using server = await Server.start();
  const { address } = server;
  const disk = await disks();
  const start = () =>
    Promise.all(NODES.map((id) => startMachine(address, id, disk[id]!)));
  const machines = await start();
  await using c1 = await client(address);
  const acknowledged: number[] = [];
  let isOver = false;
  const writing = Array.from({ length: 8 }, async (_, writer) => {
    for (let key = writer; !isOver; key += 8) {
      const write = { type: "write", key, value: key };
      await c1.node.rpc(NODES[key % 3]!, write)
        .then(() => acknowledged.push(key), () => {});
    }
  });
  await retry(() => Promise.resolve(assert(acknowledged.length >= 200)));
  await Promise.all(machines.map((machine) => machine.end("SIGKILL")));
  isOver = true;
  await Promise.all(writing);

  const restarted = await start();
  for (const [i, key] of acknowledged.entries()) {
    const read = { type: "read", key };
    const reply = await retry(() => c1.node.rpc(NODES[i % 3]!, read));
    assertEquals(reply["value"], key);
  }
  await Promise.all(restarted.map((machine) => machine.end("SIGTERM")));
});

test("a node that ran without its journal rejoins the cluster with it", async () => {
  await using server = await Server.start();
  const { address } = server;
  const disk = await disks();
  const start = (id: string) => startMachine(address, id, disk[id]!);
  await using _n1 = await start("n1");
  await using _n3 = await start("n3");
  await using c1 = await client(address);
  for (const [value, path] of [disk["n2"]!, undefined, disk["n2"]!].entries()) {
    await using _n2 = await startMachine(address, "n2", path);
    const write = { type: "write", key: "x", value };
    await retry(() => c1.node.rpc("n2", write));
    const read = { type: "read", key: "x" };
    assertEquals((await retry(() => c1.node.rpc("n2", read)))["value"], value);
  }
});

test("without journals, a new cluster starts after all machines have stopped", async () => {
  await using server = await Server.start();
  const { address } = server;
  await using c1 = await client(address);
  for (const _ of ["first", "second"]) {
    const machines = await Promise.all(
      NODES.map((id) => startMachine(address, id)),
    );
    const read = { type: "read", key: "x" };
    await retry(() =>
      c1.node.rpc("n1", read).catch(({ code }) => assertEquals(code, 20))
    );
    await c1.node.rpc("n1", { type: "write", key: "x", value: 1 });
    await Promise.all(machines.map((machine) => machine.end("SIGTERM")));
  }
});

test("--new on all machines starts an empty cluster", async () => {
  await using server = await Server.start();
  const { address } = server;
  await using c1 = await client(address);
  const disk = await disks();
  const start = (...more: string[]) =>
    Promise.all(
      NODES.map((id) => startMachine(address, id, disk[id]!, ...more)),
    );
  const stop = (machines: readonly Up[]) =>
    Promise.all(machines.map((machine) => machine.end("SIGTERM")));
  const read = { type: "read", key: "x" };
  const first = await start();
  const write = { type: "write", key: "x", value: 1 };
  await retry(() => c1.node.rpc("n1", write));
  await stop(first);
  const empty = await start("--new");
  await retry(() =>
    c1.node.rpc("n1", read).then(() => 0, ({ code }) => code)
      .then((code) => assertEquals(code, 20))
  );
  await stop(empty);
});

test("without journals, a restarted node gets the data from the others", async () => {
  await using server = await Server.start();
  const { address } = server;
  await using c1 = await client(address);
  const start = (id: string) => startMachine(address, id);
  const [n1, n2, n3] = await Promise.all(NODES.map(start));
  await using _n1 = n1!;
  await using _n3 = n3!;
  const write = { type: "write", key: "x", value: 1 };
  await retry(() => c1.node.rpc("n1", write));
  await n2!.end("SIGKILL");
  await using again = await start("n2");
  const read = { type: "read", key: "x" };
  assertEquals((await retry(() => c1.node.rpc("n2", read)))["value"], 1);
  await again.line(/^n2 .* has rejoined the cluster/);
});
