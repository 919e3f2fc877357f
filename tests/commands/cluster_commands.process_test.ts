/** `gyre up`, `gyre ask` and `gyre status`, with a made-up host and network. */
import process from "node:process";
import { resolve } from "node:path";
import { assertEquals } from "@std/assert";
import { main as ask } from "../../lib/commands/ask/main.ts";
import { network } from "../../lib/commands/shared/cluster_flags.ts";
import type { Command } from "../../lib/commands/commands.ts";
import { main as status } from "../../lib/commands/status/main.ts";
import { main as up } from "../../lib/commands/up/main.ts";
import { ConnectionFailure } from "../../lib/protocols/nats/connection.ts";
import { Subjects } from "../../lib/protocols/nats/subjects.ts";
import { nextMacrotask } from "../../lib/testing/unit/macrotask.ts";
import type { HostOptions } from "../../lib/tools/up/host.ts";
import { FakeClient } from "../support/nats/fake_client.ts";
import { test } from "../support/permissions.ts";
import { replaced } from "../support/replaced.ts";
import { fakeSignals } from "./fake_computer.ts";
import { captureConsole, words } from "./helpers.ts";

const SELF = { typed: ["gyre"], version: "", file: "gyre", args: [] };

/** Returns the output and the calls of a command in their order, and then its exit code. */
async function talk(
  main: Command,
  line: string,
  changes: Partial<typeof network>,
) {
  using printed = captureConsole();
  using _env = replaced(process, { env: {} });
  using _network = replaced(network, {
    connectTo({ servers, user }, { waitsForServer }) {
      console.log(`connect ${servers} ${user} ${waitsForServer}`);
      return Promise.resolve({ close: () => console.log("close") } as never);
    },
    ...changes,
  });
  const code = await main(words(line), SELF);
  return [...printed.lines, code];
}

test("ask: it prints the reply, closes its connection, and fails for an error", async () => {
  const replies = [
    [{ type: "read_ok", value: 1 }, "read_ok value=1", 0],
    [{ type: "error", code: 20, text: "no key" }, "error 20: no key", 1],
  ] as const;
  for (const [reply, text, code] of replies) {
    const line = "n1 read --nats own:1 --user me --cluster shop -- key=x";
    const output = await talk(ask, line, {
      ask(_, ...args) {
        assertEquals(args, [new Subjects("shop"), "n1", {
          type: "read",
          key: "x",
        }]);
        return Promise.resolve(reply);
      },
    });
    assertEquals(output, ["connect own:1 me false", text, "close", code]);
  }
});

test("ask: it blames the user's permissions only while the connection is open", async () => {
  const client = new FakeClient();
  client.subscribe = () => {
    throw new Error("closed connection");
  };
  const connectTo = () => Promise.resolve(client.connection);
  assertEquals(await talk(ask, "n1 read", { connectTo }), [
    "! gyre ask: the NATS server doesn't let this user ask nodes: log in as another one",
    1,
  ]);
  await client.close();
  assertEquals(await talk(ask, "n1 read", { connectTo }), [
    "! gyre ask: closed connection",
    1,
  ]);
});

test("status: it prints text or JSON, and fails unless the cluster can serve", async () => {
  const cases = [
    ["", false, "no node of the cluster gyre is running: gyre up starts them"],
    ["--json", true, '{"canServe":true,"nodes":[]}'],
  ] as const;
  for (const [line, canServe, text] of cases) {
    const fetchStatus = () => Promise.resolve({ canServe, nodes: [] });
    assertEquals((await talk(status, line, { fetchStatus })).slice(1), [
      text,
      "close",
      canServe ? 0 : 1,
    ]);
  }
});

test("status: only a server that can't be reached leads to gyre up", async () => {
  const failure = (code: string) =>
    new ConnectionFailure(
      { servers: ["own:1"] } as never,
      Object.assign(new Error("no"), { code }),
    );
  const text = "no connection to the NATS server at own:1: no";
  const cases = [
    [failure("ECONNREFUSED"), `${text}. gyre up starts a cluster`],
    [failure("EPROTO"), text],
    [Object.assign(new Error("a bug"), { isUnreachable: true }), "a bug"],
  ] as const;
  for (const [error, message] of cases) {
    const connectTo = () => Promise.reject(error);
    assertEquals(await talk(status, "", { connectTo }), [
      `! gyre status: ${message}`,
      1,
    ]);
  }
});

/** Runs `gyre up` until Ctrl-C, which comes after the start. */
async function host(
  line: string,
  start: (options: HostOptions) => unknown = () => {},
  env = {},
) {
  using printed = captureConsole();
  using interrupts = fakeSignals();
  using _ = replaced(process, { env });
  const code = await up(words(line), SELF, (options) => ({
    async start() {
      nextMacrotask().then(() => interrupts.signals.emit("SIGINT"));
      await start(options);
    },
    stop: () => Promise.resolve(console.log("stopped")),
  }));
  return [...printed.lines, code];
}

test("up: after the start, it says what runs, and how to ask it", async () => {
  assertEquals(await host("echo"), [
    "nodes    n1, n2, n3 run gyre echo",
    "data     only in memory: it ends with the nodes",
    "ask      gyre ask n1 TYPE FIELD=VALUE …",
    "stop     Ctrl-C",
    "stopped",
    0,
  ]);
  const env = { NATS_PASSWORD: "made-up", NATS_TOKEN: "made-up" };
  const line = "echo --only n2 --nats own:1 --user me --cluster shop";
  assertEquals(await host(line, undefined, env), [
    "nodes    n2 runs gyre echo",
    "data     only in memory: it ends with the nodes",
    "ask      gyre ask --nats own:1 --user me --cluster shop n2 TYPE FIELD=VALUE …",
    "login    gyre ask also needs NATS_PASSWORD, NATS_TOKEN",
    "stop     Ctrl-C",
    "stopped",
    0,
  ]);
});

test("up: it says where the data is", async () => {
  const dataOf = async (line: string) => (await host(line))[1];
  assertEquals(
    await dataOf("lin-kv"),
    `data     on disk, in ${resolve("gyre-data", "gyre", "lin-kv")}`,
  );
  assertEquals(
    await dataOf("lin-kv --in-memory"),
    "data     only in memory: it ends with the nodes",
  );
  assertEquals(
    await dataOf(`-- ${Deno.execPath()}`),
    "data     ends with the nodes, unless the program itself saves it",
  );
});

test("up: the host gets the options, and a workload's own journal comes first", async () => {
  const seen: unknown[] = [];
  const note = ({ journals, nodeIds, only, isNew, source }: HostOptions) =>
    seen.push([journals, nodeIds, only, isNew, source?.id]);
  await host("lin-kv --nodes a,b --only b --new --journals x", note);
  await host(
    "lin-kv --nodes a --recover a@k3x9 --journals x -- --journal y",
    note,
  );
  assertEquals(seen, [
    ["x", ["a", "b"], ["b"], true, undefined],
    ["y", ["a"], ["a"], false, "a"],
  ]);
});

test("up: it stops its host after a failure, and after Ctrl-C during the start", async () => {
  const failed = ["! gyre up: no port", "stopped", 1];
  const error = new Error("no port");
  const never = new Promise(() => {});
  assertEquals(await host("echo", () => Promise.reject(error)), failed);
  assertEquals(
    await host("echo", ({ onFailure }) => (onFailure(error), never)),
    failed,
  );
  assertEquals(await host("echo", () => never), ["stopped", 0]);
});

test("up: a line of the log has its source and its time", async () => {
  const [line] = await host("echo", ({ log }) => log("n1", "hello"));
  assertEquals(
    String(line).replace(/\d{4}-[\d-]+T[\d:.]+Z/, "TIME"),
    "! n1       TIME hello",
  );
});

test("up: an unknown option after a workload may be meant for its node", async () => {
  const hint =
    " (options of the node come after --, as in gyre up echo -- --zzz)";
  const error = "! gyre up: Unknown option '--zzz'";
  assertEquals(await host("echo --zzz"), [`${error}${hint} (try --help)`, 2]);
  assertEquals(await host("--zzz"), [`${error} (try --help)`, 2]);
});
