/** The data of a cluster of `gyre up`, with the default settings. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import {
  client,
  output,
  retry,
  Server,
  temporary,
  test,
  Up,
} from "./support.ts";

const WRITE = { type: "write", key: "x", value: 100 };
const READ = { type: "read", key: "x" };

test("the data survives a restart, and a damaged journal gives no wrong value", async () => {
  await using server = await Server.start();
  await using c1 = await client(server.address);
  const cwd = Deno.realPathSync(Deno.makeTempDirSync({ dir: temporary }));
  const start = () => Up.start(["lin-kv", "--nats", server.address], { cwd });
  const directory = join(cwd, "gyre-data", "gyre", "lin-kv");
  {
    await using up = await start();
    assertEquals(await up.line(/^data /), `data     on disk, in ${directory}`);
    await retry(() => c1.node.rpc("n1", WRITE));
    await retry(() => c1.node.rpc("n1", READ));
  }
  const path = join(directory, "n1");
  const damaged = Deno.readTextFileSync(path).replace(":100}", ":900}");
  Deno.writeTextFileSync(path, damaged);
  await using up = await start();
  await up.line(/^n1 .*the journal is damaged/);
  for (const id of ["n2", "n3"]) {
    assertEquals((await retry(() => c1.node.rpc(id, READ)))["value"], 100);
  }
  assertEquals(await c1.node.rpc("n1", READ).catch(() => "refused"), "refused");
  assertEquals(Deno.readTextFileSync(path), damaged);
});

test("a journal whose end is zeroed keeps its node out, gyre status says why, and --new starts afresh", async () => {
  await using server = await Server.start();
  await using c1 = await client(server.address);
  const directory = Deno.makeTempDirSync({ dir: temporary });
  const nats = ["--nats", server.address];
  const args = ["lin-kv", "--nodes", "n1", "--journals", directory, ...nats];
  {
    await using _up = await Up.start(args);
    await retry(() => c1.node.rpc("n1", WRITE));
  }
  const path = join(directory, "n1");
  const damaged = Deno.readFileSync(path).fill(0, -20);
  Deno.writeFileSync(path, damaged);
  {
    await using up = await Up.start(args);
    await up.line(/^n1 .*the journal is damaged/);
    await retry(async () => {
      const { stdout } = await output(["status", ...nats]);
      assertStringIncludes(stdout.replaceAll(/\s+/g, " "), "had been synced");
    });
  }
  await using _up = await Up.start([...args, "--new"]);
  await retry(() => c1.node.rpc("n1", WRITE));
  assertEquals(Deno.readFileSync(`${path}.old`), damaged);
});

test("neither a second cluster nor a test takes the journals of a cluster", async () => {
  await using server = await Server.start();
  await using c1 = await client(server.address);
  const directory = Deno.makeTempDirSync({ dir: temporary });
  const node = ["--", "--journal", directory];
  const args = ["lin-kv", "--nats", server.address];
  const runTest = () =>
    output([
      "test",
      "-w",
      "lin-kv",
      "--node-count",
      "3",
      "--time-limit",
      "1",
      "--bin",
      Deno.execPath(),
      "--",
      "run",
      "-A",
      import.meta.resolve("../../../main.ts"),
      "lin-kv",
      "--journal",
      directory,
    ]);
  {
    await using up = await Up.start([...args, ...node]);
    await retry(() => c1.node.rpc("n1", WRITE));
    const second = await output(["up", ...args, "--cluster", "other", ...node]);
    assertEquals(second.code, 1);
    assertStringIncludes(
      second.stderr,
      `is in use by gyre up of the cluster "gyre" (process ${up.pid})`,
    );
    assertStringIncludes((await runTest()).stdout, "is in use by");
    await retry(() => c1.node.rpc("n2", { ...WRITE, value: 200 }));
    await up.end("SIGKILL");
  }
  await retry(async () =>
    assertStringIncludes((await runTest()).stdout, "another directory")
  );
  await using _up = await retry(() => Up.start([...args, ...node]));
  assertEquals((await retry(() => c1.node.rpc("n3", READ)))["value"], 200);
});

test("numbers pass unchanged through gyre ask, gyre up and the services", async () => {
  await using server = await Server.start();
  const nats = ["--nats", server.address];
  const echo = `read init
    echo '{"src":"n1","dest":"gyre-up","body":{"type":"init_ok","in_reply_to":1}}'
    sed -u 's/"src":\\("[^"]*"\\),"dest":"n1"/"src":"n1","dest":\\1/; s/"msg_id"/"in_reply_to"/'`;
  await using _up = await Up.start(
    ["--nodes", "n1", ...nats, "--", "sh", "-c", echo],
  );
  const ask = async (line: string) =>
    (await output(["ask", ...line.split(" "), ...nats])).stdout;
  const request = "x value=[9007199254740993,1e400,1.0]";
  assertEquals(await ask(`n1 ${request}`), request);
  await ask("lin-kv write key=9007199254740993 value=1541815603606036480");
  await ask("lin-kv write key=9007199254740992 value=1");
  assertEquals(
    await ask("lin-kv read key=9007199254740993"),
    "read_ok value=1541815603606036480",
  );
});
