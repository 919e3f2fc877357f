/** Nodes that don't fit into the running cluster. */
import { assertEquals } from "@std/assert";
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

test("another node list, another workload and --new are refused with one line", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  await using up = await Up.start([
    "lin-kv",
    "--only",
    "n1,n2",
    "--new",
    ...nats,
  ]);
  await using c1 = await client(server.address);
  await retry(() => c1.node.rpc("n1", { type: "write", key: "x", value: 1 }));
  {
    await using n3 = await Up.start([
      "lin-kv",
      "--only",
      "n3",
      "--new",
      ...nats,
    ]);
    await n3.line(/^n3 +\d{4}-\S+Z has rejoined the cluster as n3\/\w+$/);
  }
  await up.line(/^n[12] +\d{4}-\S+Z is elected leader in term \d+$/);
  for (
    const [args, line] of [
      [
        "lin-kv --nodes n3",
        "n. runs with the nodes n1,n2,n3, not n3: use --nodes n1,n2,n3 ",
      ],
      [
        "kafka --only n3 -- --log raft",
        "n. runs lin-kv, not kafka --log raft: use the same",
      ],
      [
        "lin-kv --only n3 --new",
        "--new is refused while n. is running .*: leave it out",
      ],
    ]
  ) {
    const { code, stderr } = await output(["up", ...nats, ...args!.split(" ")]);
    assertMatch(stderr, RegExp(`^gyre up: ${line}.*$`));
    assertEquals(code, 1);
  }
});

test("a node that was started while the others were silent stops when they object", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  await using n1 = await Up.start(["echo", "--only", "n1", ...nats]);
  await n1.signalAll("SIGSTOP");
  await using n3 = await Up.start(["echo", "--nodes", "n3", ...nats]);
  await n1.signalAll("SIGCONT");
  await n3.line(/^gyre up: n1 runs with the nodes n1,n2,n3, not n3/);
  assertEquals(await n3.exitCode(), 1);
  await using c1 = await client(server.address);
  await c1.node.rpc("n1", { type: "echo", echo: 1 });
});

test("the journal of another workload or cluster is refused with one line", async () => {
  await using server = await Server.start();
  const directory = await Deno.makeTempDir({ dir: temporary });
  const args = (
    ...own: string[]
  ) => [...own, "--nats", server.address, "--", "--journal", directory];
  await using c1 = await client(server.address);
  {
    await using _up = await Up.start(args("lin-kv"));
    await retry(() => c1.node.rpc("n3", { type: "write", key: "x", value: 1 }));
    await retry(() =>
      Promise.resolve(
        assertMatch(Deno.readTextFileSync(`${directory}/n3`), /"key":"x"/),
      )
    );
  }
  const other = await output(["up", ...args("txn-list-append")]);
  assertMatch(
    other.stderr,
    /^gyre up: the journal .* has the data of lin-kv, not of txn-list-append: .*$/,
  );
  await using _up = await Up.start(args("lin-kv", "--only", "n1,n2", "--new"));
  await using n3 = new Up(args("lin-kv", "--only", "n3"));
  await n3.line(
    /^gyre up: n3 has the data of another cluster than n1 and n2: /,
  );
  assertEquals(await n3.exitCode(), 1);
});
