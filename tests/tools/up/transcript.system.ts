/** The commands in docs/clusters/gyre-up.md. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import { existsSync } from "node:fs";
import {
  assertMatch,
  client,
  descendants,
  freeAddress,
  hasServer,
  output,
  running,
  Server,
  test,
  Up,
} from "./support.ts";

if (!hasServer) {
  console.error(
    "!!! NO nats-server (apt install nats-server): gyre up, gyre ask and @gyre/node/nats are NOT tested !!!",
  );
}

test("gyre up starts a cluster without configuration, and gyre ask sends it requests", async () => {
  const nats = freeAddress();
  await using up = await Up.start(["lin-kv", "--nats", nats]);
  assertEquals(up.lines.filter((line) => /^(nats|nodes|ask) /.test(line)), [
    `nats     ${nats}, started for this cluster`,
    "nodes    n1, n2, n3 run gyre lin-kv",
    `ask      gyre ask --nats ${nats} n1 TYPE FIELD=VALUE …`,
  ]);
  const ask = async (...args: string[]) => {
    const { code, stdout } = await output(["ask", ...args, "--nats", nats]);
    return [code, stdout];
  };
  assertEquals(await ask("n1", "write", "key=x", "value=1"), [0, "write_ok"]);
  assertEquals(await ask("n2", "read", "key=x"), [0, "read_ok value=1"]);
  assertEquals(await ask("n9", "read", "key=x"), [
    1,
    "error 1: n9 is not running",
  ]);
});

test("the line for gyre ask works in a terminal without the variables of gyre up", async () => {
  const server = freeAddress();
  await using up = await Up.start(["echo", "--cluster", "lease"], {
    env: { NATS_URL: server },
  });
  const line = await up.line(/^ask /);
  const args = line.replace(/^ask +gyre /, "").replace(
    " TYPE FIELD=VALUE …",
    "",
  );
  assertEquals(args, `ask --nats ${server} --cluster lease n1`);
  const { stdout } = await output([...args.split(" "), "echo", "echo=hi"]);
  assertEquals(stdout, 'echo_ok echo="hi"');
});

test("a second n1 is refused with the process of the first one, and Ctrl-C ends all processes", async () => {
  const nats = freeAddress();
  await using up = await Up.start(["echo", "--nats", nats]);
  const second = await output(["up", "echo", "--only", "n1", "--nats", nats]);
  assertEquals(second.code, 1);
  const [, pid, host] = second.stderr.match(
    /^gyre up: n1 is already running: process (\d+) on (\S+)$/,
  )!;
  assertEquals(host, Deno.hostname());
  const started = await descendants(up.pid);
  assertEquals(Number(pid), up.pid); // it would restart the node's own process
  assert(started.length >= 4, "three nodes and a server");
  assertEquals(await up.end("SIGINT"), 0);
  // The shell that guards them ends last.
  for (let left = started; left.length > 0;) left = await running(left);
});

test("a crashed node is restarted, and requests fail at once meanwhile", async () => {
  await using server = await Server.start();
  const program = `read init; echo "$init" >&2
    case $init in *'"restarted":true'*) exit 3;; esac
    echo '{"src":"n1","dest":"gyre-up","body":{"type":"init_ok","in_reply_to":0}}'
    read request; exit 3`;
  await using up = await Up.start(
    ["--nodes", "n1", "--nats", server.address, "--", "sh", "-c", program],
  );
  assertMatch(await up.line(/"type":"init"/), /"restarted":false/);
  await using c1 = await client(server.address);
  c1.node.send("n1", { type: "crash" });
  await up.line(/^n1 .*ended with exit code 3; it starts again in 0.2 s/);
  await up.line(/^n1 .*ended with exit code 3; it starts again in 0.8 s/);
  const error = await assertRejects(
    () => c1.node.rpc("n1", { type: "any" }),
    Error,
  );
  assertEquals(error.message, "n1 is not running");
  await up.line(/"restarted":true/);
});

test("nodes can use Maelstrom's services", async () => {
  const nats = freeAddress();
  const node = ["run", "--no-check", import.meta.resolve("./nodes/tso.ts")];
  await using _up = await Up.start(
    ["--nats", nats, "--", Deno.execPath(), ...node],
  );
  const times = [];
  for (const node of ["n1", "n2", "n3"]) {
    const { stdout } = await output(["ask", node, "time", "--nats", nats]);
    times.push(Number(stdout.match(/^time_ok ts=(\d+)$/)![1]));
  }
  assert(times[0]! < times[1]! && times[1]! < times[2]!, times.join());
});

test("without a server, gyre ask prints a one-line error", async () => {
  const nats = freeAddress();
  const { code, stderr } = await output(["ask", "n1", "read", "--nats", nats]);
  assertEquals(code, 1);
  assertEquals(
    stderr,
    `gyre ask: no connection to the NATS server at ${nats}: connection refused. gyre up starts a cluster`,
  );
});

test("a program that doesn't reply to init is reported", async () => {
  const args = ["--nodes", "n1", "--nats", freeAddress(), "--", "sleep", "60"];
  await using up = new Up(args);
  await up.line(
    /^n1 +\S+ has not replied to init yet: nodes reply with init_ok$/,
  );
});

Deno.test("gyre ask refuses a field that is given twice", async () => {
  for (const [field, name] of [["key=y", "key"], ["type=write", "type"]]) {
    const { code, stderr } = await output([
      "ask",
      "n1",
      "read",
      "key=x",
      field!,
    ]);
    assertEquals(code, 2);
    assertMatch(
      stderr,
      new RegExp(`^gyre ask: the field '${name}' is given twice`),
    );
  }
});

test("gyre up waits for a server on another machine until Ctrl-C", async () => {
  const later = freeAddress();
  const nats = `${freeAddress()},${later}`; // with several addresses, it starts no server
  const args = ["echo", "--nodes", "n1", "--nats", nats];
  await using impatient = new Up(args);
  await impatient.line(/^nats .*connection refused; trying again\./);
  assertEquals(await impatient.end("SIGINT"), 0);
  await using up = new Up(args);
  await up.line(/^nats .*connection refused; trying again\./);
  await using _server = await Server.start([], later);
  await up.line(/^ask /);
});

Deno.test({
  name:
    "without nats-server, gyre up prints a one-line error that says how to install it",
  ignore: existsSync("/usr/sbin/nats-server"), // Debian's is found without PATH
  async fn() {
    const nats = freeAddress();
    const env = { PATH: "/nowhere" };
    const { code, stderr } = await output(["up", "echo", "--nats", nats], {
      env,
    });
    assertEquals(code, 1);
    assertMatch(
      stderr,
      /^gyre up: there is no NATS server at .*: install it with .*$/,
    );
  },
});
