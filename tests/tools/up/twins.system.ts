/** A node that runs twice because its processes couldn't detect each other. */
import { assertEquals } from "@std/assert";
import { client, freeAddress, Server, test, Up } from "./support.ts";

test("a silent node is replaced without waiting for it, and stops when it is back", async () => {
  await using server = await Server.start();
  const args = ["echo", "--only", "n2", "--nats", server.address];
  await using first = await Up.start(args);
  await first.signalAll("SIGSTOP"); // the server keeps its connection, as after a power cut
  await using _second = await Up.start(args);
  await first.signalAll("SIGCONT");
  await first.line(/^gyre up: n2 has been started again as process \d+ on /);
  assertEquals(await first.exitCode(), 1);
  await using c1 = await client(server.address);
  await c1.node.rpc("n2", { type: "echo", echo: 1 });
});

test("gyre up starts no server if a login or --only is given", async () => {
  const nats = freeAddress();
  const args = ["echo", "--nats", nats];
  for (
    const up of [
      new Up([...args, "--only", "n1"]),
      new Up(args, { env: { NATS_USER: "n1", NATS_PASSWORD: "one" } }),
    ]
  ) {
    await up.line(/^nats .*trying again\. Start it, or set NATS_URL/);
    assertEquals(await up.end("SIGINT"), 0);
  }
});
