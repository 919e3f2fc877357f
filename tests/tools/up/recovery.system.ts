/** `gyre status` without a leader, and `gyre up --recover`. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import { cpSync, existsSync } from "node:fs";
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

/** A server, a directory for journals, and a client. */
async function site() {
  const server = await Server.start();
  const directory = await Deno.makeTempDir({ dir: temporary });
  const c1 = await client(server.address);
  const nats = ["--nats", server.address];
  const args = (line: string, folder = "") => [
    ...["lin-kv", ...line.split(" ").filter(Boolean), ...nats],
    ...["--", "--journal", `${directory}${folder}`],
  ];
  const status = (pattern: RegExp) =>
    retry(async () => {
      const { stdout } = await output(["status", ...nats]);
      assertMatch(stdout, pattern);
      return stdout;
    });
  return {
    directory,
    nats,
    args,
    up: (line = "", folder = "") => Up.start(args(line, folder)),
    write: (id: string, key: string, value: number) =>
      retry(() => c1.node.rpc(id, { type: "write", key, value })),
    read: async (id: string, key: string) =>
      (await retry(() => c1.node.rpc(id, { type: "read", key })))["value"],
    /** Waits until a node refuses a write with error 11 for this reason. */
    refuses: (id: string, reason: RegExp) =>
      retry(async () => {
        const write = { type: "write", key: "refused", value: 0 };
        const error = await assertRejects(
          () => c1.node.rpc(id, write, { timeoutMs: 1500 }),
          RpcError,
        );
        assertMatch(error.message, reason);
        assertEquals(error.code, 11);
      }),
    status,
    /** Waits until `gyre status` matches, and returns the first value of `--recover` in it. */
    advice: async (pattern: RegExp) =>
      /--recover \S+@\w+/.exec(await status(pattern))![0],
    async [Symbol.asyncDispose]() {
      await c1[Symbol.asyncDispose]();
      await server[Symbol.asyncDispose]();
    },
  };
}

test("a start without a journal and a lost disk: gyre status says why, and --recover works once", async () => {
  await using at = await site();
  {
    await using _up = await at.up("--only n1,n2");
    const n3 = await at.up("--only n3");
    await at.write("n3", "first", 1);
    await n3.end("SIGTERM");
    await using bare = await Up.start(["lin-kv", "--only", "n3", ...at.nats]);
    await bare.line(/has rejoined/);
    await at.write("n3", "x", 2);
    await at.read("n2", "x");
  }
  await Deno.remove(`${at.directory}/n1`);
  const stuck = await at.up();
  const recover = await at.advice(
    /needs 2 votes of n1, n2 and n3, and can get 1\n {2}n1 has lost its data.*\n {2}n3 is not the member.*\n.*\n.*--recover n2@/,
  );
  await stuck.end("SIGTERM");
  const wrong = await output(["up", ...at.args(recover.replace("n2@", "n1@"))]);
  assertMatch(wrong.stderr, /^gyre up: --recover finds no data of n1 in .*$/m);
  const n3 = await Deno.readTextFile(`${at.directory}/n3`);
  {
    await using up = await at.up(recover);
    await up.line(/^n2 .* warning: .* only other nodes had are missing/);
    await up.line(/^n2 .* is set aside as .*n2\.old$/);
    assertEquals(await Deno.readTextFile(`${at.directory}/n3.old`), n3);
    for (const id of ["n1", "n2", "n3"]) {
      assertEquals(await at.read(id, "first"), 1);
      assertEquals(await at.read(id, "x"), 2);
      await at.write(id, "y", 3);
    }
  }
  {
    await using _up = await at.up("--only n1,n3");
    await at.write("n1", "y", 4); // which n2 lacks
  }
  await Deno.remove(`${at.directory}/n2`); // a new disk
  await using again = await at.up(recover); // left in a service file
  await again.line(/^n1 .* --recover has no effect.*: the recovery is done/);
  await again.line(/^n2 .* has rejoined/);
  assertEquals(await at.read("n2", "y"), 4);
  assert(!existsSync(`${at.directory}/n2.old.2`));
});

test("--recover sets no journal aside if the running nodes can elect a leader", async () => {
  await using at = await site();
  {
    await using _up = await at.up("--only n1,n3");
    const n2 = await at.up("--only n2");
    await at.write("n2", "x", 1);
    await n2.end("SIGTERM");
    await at.write("n1", "x", 2); // which n2 lacks
  }
  const alone = await at.up("--only n2");
  const recover = await at.advice(
    /n1 is not running.* may be the one to keep\n {2}n3 is not running/,
  );
  await alone.end("SIGTERM");
  await using n2 = new Up(at.args(`--only n2 ${recover}`));
  await n2.line(/waits for 1 more of n1,n3/);
  await at.status(/^n2 +starting .* waits for 1 more of n1,n3 to start with/m);
  const another = at.args(`--only n1 ${recover.replace("n2@", "n1@")}`);
  assertMatch((await output(["up", ...another])).stderr, /use the same value/);
  await using _n1 = await at.up(`--only n1 ${recover}`);
  await n2.line(/no effect, as the running nodes can elect a leader/);
  assertEquals(await at.read("n2", "x"), 2);
  await using _n3 = await at.up(`--only n3 ${recover}`);
  assertEquals(await at.read("n3", "x"), 2);
  for (const id of ["n1", "n2", "n3"]) {
    assert(!existsSync(`${at.directory}/${id}.old`), id);
  }
});

test("an unneeded --recover is spent once the cluster serves, and the next failure has a new value", async () => {
  await using at = await site();
  await using crashed = await at.up("--only n2");
  await using others = await at.up("--only n1,n3");
  await at.write("n2", "x", 1);
  const { stdout } = await output(["status", "--json", ...at.nats]);
  const recover = `--recover n2@${JSON.parse(stdout).clusters[0].id}`;
  await others.end("SIGTERM");
  {
    await using up = await at.up(`--only n1,n3 ${recover}`);
    await up.line(/is spent.* leave it out.* gyre status prints a new value/);
    await retry(() => Deno.stat(`${at.directory}/n2.spent`)); // n2 has no value
    await crashed.end("SIGKILL");
    await at.write("n1", "x", 2); // which n2 lacks
  }
  // n3 has a new disk, and n1 is slow to boot.
  await using n3 = await at.up(`--only n3 ${recover}`, "/new");
  await using n2 = await at.up(`--only n2 ${recover}`);
  await n2.line(/is spent/);
  const next = await at.advice(/no leader can be elected/);
  assertEquals(next, `${recover}_2`);
  assert(!existsSync(`${at.directory}/n2.old`));
  await n2.end("SIGTERM");
  // n1 doesn't come back in time, so the operator gives up its write.
  await using _n2 = await at.up(`--only n2 ${next}`);
  await n3.line(/has rejoined/);
  assertEquals(await at.read("n3", "x"), 1);
  const { stderr } = await output(["up", ...at.args(`--only n1 ${recover}`)]);
  assertMatch(stderr, RegExp(`is spent[^]*: add ${next},`));
  assert(!existsSync(`${at.directory}/n1.old`));
});

test("an old majority that comes back refuses clients while any member of its successor runs", async () => {
  await using at = await site();
  await using old = await at.up("--only n1,n3");
  const first = await at.up("--only n2");
  await at.write("n2", "x", 1);
  await old.signalAll("SIGSTOP");
  const recover = await at.advice(/no leader can be elected/);
  await first.end("SIGTERM");
  await using blank = await Up.start(["lin-kv", "--only", "n1,n3", ...at.nats]);
  await using n2 = await at.up(`--only n2 ${recover}`);
  for (const id of ["n1", "n3"]) await at.write(id, "y", 2);
  await old.signalAll("SIGCONT");
  await old.line(/n1 refuses clients .* without its later writes/);
  for (const id of ["n1", "n2"]) await at.refuses(id, /during a conflict/);
  await blank.end("SIGTERM");
  await n2.line(/n2 accepts clients again/);
  await at.refuses("n1", /n2 .* is in a cluster that --recover has made/);
  await n2.end("SIGTERM");
  await at.write("n1", "x", 3);
});

test("gyre status lists each cluster with its own --recover, and prefers none", async () => {
  await using at = await site();
  for (const [folder, writes] of [["/ours", 1], ["/theirs", 5]] as const) {
    await using _up = await at.up("", folder);
    for (let i = 0; i < writes; i++) await at.write("n3", "x", i);
    await at.write("n1", "x", writes);
    await at.read("n1", "x");
  }
  const n1 = await at.up("--only n1", "/ours");
  await using _n3 = await at.up("--only n3", "/theirs");
  const recover = await at.advice(
    /^cluster (\w+) is on n1: last entry \d+, --recover n1@\1\ncluster (\w+) is on n3: last entry \d+, --recover n3@\2\n.*which is yours\n {2}n2 is not running.* may be the one to keep\n/m,
  );
  await n1.end("SIGTERM");
  await using _n2 = await at.up(`--only n2 ${recover}`, "/new");
  await using _n1 = await at.up(`--only n1 ${recover}`, "/ours");
  assertEquals(await at.read("n2", "x"), 1);
});

test("after --new without the node that has the data, each node names the way back", async () => {
  await using at = await site();
  {
    await using _up = await at.up();
    await at.write("n1", "x", 1);
  }
  const empty = await at.up("--only n2,n3 --new", "/empty");
  await at.write("n2", "x", 2);
  const { stderr } = await output(["up", ...at.args("--only n1")]);
  const [, recover] = /new directories, .* (--recover n1@\w+)/.exec(stderr)!;
  await empty.end("SIGTERM");
  await using n1 = new Up(at.args(`--only n1 ${recover}`));
  await n1.line(/waits for 1 more/);
  {
    await using others = await at.up(`--only n2,n3 ${recover}`, "/empty");
    await others.line(/no effect.* start n2 with a new directory and the same/);
    await n1.line(/Another cluster runs on n2 and n3: .* new directories/);
    const shown = await at.status(/^n1 +starting .* Another cluster runs on/m);
    assert(!/--recover n[23]@/.test(shown), shown);
    assertEquals(await at.read("n2", "x"), 2);
  }
  await using _others = await at.up(`--only n2,n3 ${recover}`, "/new");
  assertEquals(await at.read("n2", "x"), 1);
  assert(!(await at.status(/can serve/)).includes("--recover"));
});

for (const format of ["format-1", "format-2", "format-3"]) {
  test(`--recover keeps all writes of a journal of ${format}`, async () => {
    await using at = await site();
    const recorded = new URL(
      `../../protocols/raft/journals/${format}`,
      import.meta.url,
    );
    cpSync(recorded, at.directory, { recursive: true });
    const acknowledged: Record<string, number> = JSON.parse(
      await Deno.readTextFile(`${at.directory}/acknowledged.json`),
    );
    await Deno.remove(`${at.directory}/n1`);
    const alone = await at.up("--only n3"); // it took the last write
    const recover = await at.advice(/--recover n3@/);
    await alone.end("SIGTERM");
    await using _up = await at.up(`--only n1,n3 ${recover}`);
    for (const [key, value] of Object.entries(acknowledged)) {
      assertEquals(await at.read("n1", key), value);
    }
    if (format !== "format-1") return;
    // An old member stays out, even if its cluster has no id.
    const { stderr } = await output(["up", ...at.args("--only n2")]);
    assertMatch(
      stderr,
      /^gyre up: the cluster has continued from .*: add --recover n3@/m,
    );
  });
}

test("--recover with wrong arguments or without data is refused", async () => {
  await using at = await site();
  for (
    const [args, code, line] of [
      [at.args("--recover n2"), 2, /such as n2@k3x9, got 'n2'/],
      [at.args("--recover n9@0"), 2, /names n9, which is not one of/],
      [at.args("--recover n2@0 --new"), 2, /leave out one of them/],
      [
        ["lin-kv", "--in-memory", "--recover", "n2@0", ...at.nats],
        2,
        /needs the journals/,
      ],
      [at.args("--recover n2@0"), 1, /finds no data of n2 in /],
      [
        [
          ...["--recover", "n2@0", "--nodes", "n2", ...at.nats],
          ...["--journals", at.directory, "--", Deno.execPath()],
        ],
        1,
        /finds no data of n2 in /,
      ],
    ] as const
  ) {
    const said = await output(["up", ...args]);
    assertMatch(said.stderr, line);
    assertEquals(said.code, code);
  }
});

test("--new, left in a service file, keeps every journal and logs its name", async () => {
  await using at = await site();
  for (const [value, copy] of ["", "old", "old.2"].entries()) {
    await using up = await at.up("--nodes n1 --new");
    if (copy) await up.line(RegExp(`^n1 .* is set aside as .*n1.${copy}$`));
    await at.write("n1", "x", value);
  }
  assertMatch(await Deno.readTextFile(`${at.directory}/n1.old`), /"value":0/);
});
