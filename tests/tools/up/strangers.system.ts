/** Nodes that were silent while others started, and contradict them when they are back. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import { RpcError } from "../../../lib/mod.ts";
import {
  assertMatch,
  client,
  output,
  retry,
  Server,
  temporary,
  test,
  Up,
} from "./support.ts";

const WRITE = { type: "write", key: "x", value: 1 };
const READ = { type: "read", key: "x" };

/** Asserts that no node of a cluster has stopped, and that each has x. */
async function assertIntact(server: Server, up: Up, ids = ["n1", "n2", "n3"]) {
  await using c1 = await client(server.address);
  for (const id of ids) {
    assertEquals((await retry(() => c1.node.rpc(id, READ)))["value"], 1);
  }
  assert(!up.lines.some((line) => /^gyre up|stops:/.test(line)), `${up.lines}`);
}

async function write(server: Server): Promise<void> {
  await using c1 = await client(server.address);
  await retry(() => c1.node.rpc("n1", WRITE));
}

for (const stray of ["echo --only n3", "echo", "lin-kv --nodes n3"]) {
  test(`a forgotten gyre up ${stray} wakes up and stops, and the cluster goes on`, async () => {
    await using server = await Server.start();
    const nats = ["--nats", server.address];
    await using stranger = await Up.start([...stray.split(" "), ...nats]);
    await stranger.signalAll("SIGSTOP");
    await using up = await Up.start(["lin-kv", ...nats]);
    await write(server);
    await stranger.signalAll("SIGCONT");
    await stranger.line(/^gyre up: n\d runs /);
    assertEquals(await stranger.exitCode(), 1);
    await assertIntact(server, up);
  });
}

for (const stray of ["lin-kv --only n2,n3", "lin-kv --nodes n3"]) {
  test(`a cluster that was silent doesn't yield to gyre up ${stray}`, async () => {
    await using server = await Server.start();
    const nats = ["--nats", server.address];
    await using up = await Up.start(["lin-kv", ...nats]);
    await write(server);
    await up.signalAll("SIGSTOP");
    await using stranger = await Up.start([...stray.split(" "), ...nats]);
    await up.signalAll("SIGCONT");
    await stranger.line(/^gyre up: /);
    await assertIntact(server, up);
  });
}

test("a node doesn't yield to a replacement that has come and gone", async () => {
  await using server = await Server.start();
  const args = ["echo", "--only", "n2", "--nats", server.address];
  await using first = await Up.start(args);
  await first.signalAll("SIGSTOP");
  await (await Up.start(args)).end("SIGTERM");
  await first.signalAll("SIGCONT");
  await using c1 = await client(server.address);
  const echo = { type: "echo", echo: 1 };
  await retry(() => c1.node.rpc("n2", echo, { timeoutMs: 500 }));
});

test("a node with another cluster's journal stops alone", async () => {
  await using server = await Server.start();
  const directory = await Deno.makeTempDir({ dir: temporary });
  const args = ["--nats", server.address, "--", "--journal", directory];
  for (const more of [[], ["--only", "n1,n2", "--new"]]) {
    await using _up = await Up.start(["lin-kv", ...more, ...args]);
    await write(server);
    await using c1 = await client(server.address);
    if (more.length === 0) await retry(() => c1.node.rpc("n3", WRITE));
  }
  await using up = await Up.start(["lin-kv", ...args]);
  await up.line(/^n3 .* stops: n3 has the data of another cluster/);
  await using c1 = await client(server.address);
  assertEquals((await retry(() => c1.node.rpc("n1", READ)))["value"], 1);
});

test("two clusters with data both refuse clients, and keep running until one is stopped", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  await using first = await Up.start(["lin-kv", ...nats]);
  await write(server);
  await first.signalAll("SIGSTOP");
  await using second = await Up.start(["lin-kv", ...nats]);
  await using c1 = await client(server.address);
  await retry(() => c1.node.rpc("n1", { ...WRITE, key: "y" }));
  await first.signalAll("SIGCONT");
  for (const up of [first, second]) await up.line(/n1 refuses clients/);
  for (const id of ["n1", "lin-kv"]) {
    await retry(async () => {
      const { code, message } = await assertRejects(
        () => c1.node.rpc(id, READ, { timeoutMs: 1000 }),
        RpcError,
      );
      assertMatch(`${code} ${message}`, /^11 n1 refuses clients during a/);
    });
  }
  const { code, stdout } = await output(["status", ...nats]);
  assertMatch(stdout, /(\nn\d .* refuses clients .* Stop all nodes of .*){6}/);
  assertEquals(code, 1);
  assertEquals(await second.end("SIGTERM"), 0);
  await assertIntact(server, first);
});

test("a stray node with data keeps running, and only the cluster answers", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  await using stray = await Up.start(["lin-kv", "--nodes", "n1", ...nats]);
  await using c1 = await client(server.address);
  await retry(() => c1.node.rpc("n1", { ...WRITE, value: 2 }));
  await stray.signalAll("SIGSTOP");
  await using up = await Up.start(["lin-kv", ...nats]);
  await up.line(/is elected leader/);
  await stray.signalAll("SIGCONT");
  await stray.line(/n1 refuses clients/);
  await write(server);
  // The stray node would answer first.
  for (let i = 0; i < 5; i++) await c1.node.rpc("n1", WRITE);
  await assertIntact(server, up);
  assertEquals(await stray.end("SIGTERM"), 0);
});
