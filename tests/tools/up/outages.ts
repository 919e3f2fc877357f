/** Outages of NATS servers. Tests limit the time until the nodes recover, and `deno task bench outages` prints it. */
import { client, freeAddress, retry, Server, Up } from "./support.ts";

/** How long the server is unavailable, in ms. By default, the NATS client gives up after 20 s. */
export const AWAY_MS = 30_000;
/**
 * The limit for a recovery, in ms. A recovery mostly waits for the timers of
 * pings, reconnects and elections, so a busy machine adds little to it.
 */
export const MAX_RECOVERY_MS = 5000;

/** Restarts the only server after a pause. Returns the time until all nodes answer again, in ms. */
export async function restartServer(awayMs: number = AWAY_MS): Promise<number> {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  await using up = await Up.start(["lin-kv", ...nats]);
  await using c1 = await client(server.address);
  const write = { type: "write", key: "x", value: 1 };
  await retry(() => c1.node.rpc("n1", write));
  await server.kill();
  await up.line(/^nats .*the connection is lost/);
  await new Promise((resolve) => setTimeout(resolve, awayMs));
  await server.restart();
  const start = performance.now();
  const read = { type: "read", key: "x" };
  await Promise.all(
    ["n1", "n2", "n3"].map((id) => retry(() => c1.node.rpc(id, read))),
  );
  return performance.now() - start;
}

/** Freezes one of two clustered servers. Returns the time until all nodes answer again, in ms. */
export async function freezeServer(): Promise<number> {
  const routes = [freeAddress(), freeAddress()] as const;
  const start = (own: string, other: string) =>
    Server.start([
      ...["--cluster_name", "two", "--cluster", `nats://${own}`],
      ...["--routes", `nats://${other}`],
    ]);
  await using a = await start(routes[0], routes[1]);
  await using b = await start(routes[1], routes[0]);
  const nats = `${a.address},${b.address}`;
  await using up = await Up.start(["lin-kv", "--nats", nats]);
  const clients = await Promise.all(
    Array.from({ length: 4 }, () => client(nats)),
  );
  const write = { type: "write", key: "x", value: 1 };
  const askAll = () =>
    Promise.all(
      clients.flatMap(({ node }) =>
        ["n1", "n2", "n3"].map((id) =>
          retry(() => node.rpc(id, write, { timeoutMs: 500 }))
        )
      ),
    );
  await askAll();
  // Freeze the server that the nodes use.
  const isA = (await up.line(/^nats /)).includes(a.address);
  const frozen = isA ? a : b;
  frozen.signal("SIGSTOP");
  const began = performance.now();
  await askAll();
  const ms = performance.now() - began;
  frozen.signal("SIGCONT");
  for (const client of clients) await client[Symbol.asyncDispose]();
  return ms;
}
