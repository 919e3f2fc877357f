/** `gyre status`, and the log of `gyre up`, watchers and frozen nodes. */
import { connect as connectRaw } from "@nats-io/transport-node";
import { assert, assertEquals } from "@std/assert";
import type { ClusterStatus } from "../../../lib/tools/up/status.ts";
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

async function status(server: Server): Promise<ClusterStatus> {
  const { code, stdout } = await output([
    "status",
    "--json",
    "--nats",
    server.address,
  ]);
  const status: ClusterStatus = JSON.parse(stdout);
  assertEquals(code, status.canServe ? 0 : 1);
  return status;
}

test("gyre status shows each node, and fails unless a majority follows a leader", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  assertEquals(await status(server), { canServe: false, nodes: [] });
  await using up = await Up.start(["lin-kv", "--only", "n1,n2", ...nats]);
  await up.line(/^n1 .* n1 has no data, and waits for n3: /);
  const waiting = await output(["status", ...nats]);
  assertEquals(waiting.code, 1);
  assertMatch(
    waiting.stdout,
    /^node +state +host +uptime +pending +role +problem\nn1 +running +\S+ +\d+ s +0 +waiting +n1 has .*\nn2 .*\nn3 +not running[ -]+\nthe cluster can't serve requests$/,
  );
  await using n3 = await Up.start(["lin-kv", "--only", "n3", ...nats]);
  const { nodes } = await retry(async () => {
    const now = await status(server);
    assertEquals(now.nodes.map(({ role, lag }) => `${role} ${lag}`).sort(), [
      "follower 0",
      "follower 0",
      "leader 0",
    ]);
    assert(now.canServe);
    return now;
  });
  await n3.end("SIGTERM");
  await retry(async () => assert((await status(server)).canServe));
  Deno.kill(nodes[1]!.pid!, "SIGSTOP");
  await retry(async () => {
    const { canServe, nodes } = await status(server);
    assertEquals(nodes.map(({ state }) => state), [
      "running",
      "frozen",
      "not running",
    ]);
    assert(!canServe);
  });
});

test("messages for a frozen node are dropped at the limit, counted and logged", async () => {
  await using server = await Server.start();
  await using up = await Up.start([
    "echo",
    "--nodes",
    "n1",
    "--nats",
    server.address,
  ]);
  const { canServe, nodes: [n1] } = await status(server);
  assert(canServe);
  Deno.kill(n1!.pid!, "SIGSTOP");
  await using c1 = await client(server.address);
  const echo = "x".repeat(2 ** 19);
  for (let i = 0; i < 40; i++) c1.node.send("n1", { type: "echo", echo });
  await up.line(
    /^n1 .* has 16 MiB of unread messages: further ones are dropped/,
  );
  const { dropped } = (await status(server)).nodes[0]!;
  assert(dropped! >= 1 && dropped! <= 8, `${dropped}`);
  Deno.kill(n1!.pid!, "SIGCONT");
  const request = { type: "echo", echo: "ä\u2028".repeat(50_000) };
  const reply = await retry(() => c1.node.rpc("n1", request));
  assertEquals(reply["echo"], request.echo);
});

test("the log shows a failed and a recovered journal", async () => {
  const directory = await Deno.makeTempDir({ dir: temporary });
  await Deno.mkdir(`${directory}/n1`); // in place of the file
  await using server = await Server.start();
  await using up = await Up.start([
    ...["lin-kv", "--nodes", "n1", "--nats", server.address],
    ...["--", "--journal", directory],
  ]);
  await up.line(/^n1 +\S+Z .*can't use its journal/);
  await retry(async () => {
    assertMatch(`${(await status(server)).nodes[0]?.problem}`, /its journal/);
  });
  await Deno.remove(`${directory}/n1`);
  await up.line(/^n1 +\S+Z can use its journal again$/);
  await up.line(/^n1 +\S+Z is elected leader in term 1$/);
});

test("a subscriber to all subjects changes neither a start nor error 1", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  const watcher = await connectRaw({ servers: server.address });
  await using _watching = { [Symbol.asyncDispose]: () => watcher.close() };
  watcher.subscribe("gyre.>", { callback() {} });
  await watcher.flush();
  await using _up = await Up.start(["echo", "--only", "n1", ...nats]);
  const ask = async (id: string) =>
    (await output(["ask", id, "echo", "echo=1", ...nats])).stdout;
  assertEquals(await Promise.all(["n1", "n2"].map(ask)), [
    "echo_ok echo=1",
    "error 1: n2 is not running",
  ]);
});
