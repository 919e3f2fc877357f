/** A node, the services and `gyre ask`, with a fake process, a fake server and a virtual clock. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { LineProcess } from "../../../lib/tools/process/line_process.ts";
import { ask } from "../../../lib/tools/up/ask.ts";
import { Launcher } from "../../../lib/tools/up/launcher.ts";
import { startServer } from "../../../lib/tools/up/server.ts";
import { serveServices } from "../../../lib/tools/up/services.ts";
import { FakeClient, SUBJECTS } from "../../support/nats/fake_client.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { folderWith, withVariables } from "../../support/languages/fakes.ts";
import {
  type FakeProcess,
  fakeProcesses,
} from "../../support/system/fake_processes.ts";
import { settle, timers } from "./fakes.ts";

const line = (src: string, dest: string, body: object) =>
  JSON.stringify({ src, dest, body });
const bodies = (client: FakeClient) =>
  client.take().map(({ text }) => JSON.parse(text).body);

async function started() {
  const time = timers();
  const uptime = stopClock();
  const children: FakeProcess[] = [];
  const processes = fakeProcesses((child) => children.push(child));
  const client = new FakeClient();
  const printed: string[] = [];
  const launcher = new Launcher(client.connection, SUBJECTS, {
    id: "n1",
    nodeIds: ["n1", "n2"],
    isNew: true,
    file: "node",
    args: [],
    print: (text) => printed.push(text),
    admits: (line) => !line.includes("refused"),
    onChange() {},
  });
  await launcher.start(false);
  /** Returns the messages that the node has got since the last call. */
  const input = async () => {
    await settle();
    const text: string = children.at(-1)!.stdin.read()?.toString() ?? "";
    return text.split("\n").filter(Boolean).map((line) => JSON.parse(line));
  };
  const output = (text: string) => {
    children.at(-1)!.stdout.write(`${text}\n`);
    return settle();
  };
  const [init] = await input();
  return {
    ...{
      launcher,
      client,
      printed,
      children,
      init,
      input,
      output,
      uptime,
      clock: time.clock,
    },
    answerInit: (type = "init_ok") => output(line("n1", init.src, { type })),
    crash(code: number | null = 1) {
      children.at(-1)!.end(code, code === null ? "SIGKILL" : null);
      return settle();
    },
    async [Symbol.asyncDispose]() {
      const stopped = launcher.stop();
      children.at(-1)!.end(0);
      await stopped;
      for (const fake of [processes, uptime, time]) fake[Symbol.dispose]();
    },
  };
}

test("launcher: a node is up once it has answered init, and its silence is reported after 5 s", async () => {
  await using node = await started();
  await node.clock.advance(4999);
  assertEquals(node.printed, []);
  await node.clock.advance(1);
  await node.answerInit("error");
  assertEquals(node.printed, [
    "has not replied to init yet: nodes reply with init_ok",
    'init failed: {"type":"error"}',
  ]);
  assertEquals(node.launcher.state, {
    pid: 4242,
    heard: [],
    hasClients: false,
    dropped: 0,
  });
  await node.answerInit();
  await node.launcher.ready;
  node.uptime.skip(7);
  assertEquals(node.launcher.state.uptimeMs, 7);
});

test("launcher: admitted messages reach the node, and only its own valid ones leave it", async () => {
  await using node = await started();
  const { client, output } = node;
  for (const type of ["refused", "read"]) {
    client.deliver("gyre.n1.c1", line("c1", "n1", { type }));
  }
  assertEquals((await node.input()).map(({ body }) => body.type), ["read"]);
  await output(line("n1", "n2", { type: "a", msg_id: 1 }));
  await output(line("n1", "n2", { type: "b", msg_id: 2, in_reply_to: 1 }));
  await output(` \n${"x".repeat(101)}\n${line("n2", "n1", { type: "c" })}`);
  assertEquals(client.take().map(({ reply }) => reply), [
    "gyre.n1.n2.1",
    undefined,
  ]);
  assertEquals(node.printed.map((text) => text.split(": ")[0]), [
    "not a message",
    "sent a message as n2, which is dropped",
  ]);
  assertEquals(node.printed[0]!.split(": ").at(-1), "x".repeat(100));
});

test("launcher: a request that is too large fails for the node, and such a reply for the client", async () => {
  await using node = await started();
  const large = { type: "a", text: "x".repeat(1000) };
  for (const ids of [{}, { msg_id: 1 }, { in_reply_to: 2 }]) {
    await node.output(line("n1", "c1", { ...large, ...ids }));
  }
  assertEquals(
    (await node.input()).map((
      { src, body },
    ) => [src, body.code, body.in_reply_to]),
    [["c1", 12, 1]],
  );
  assertEquals(
    bodies(node.client).map(({ code, in_reply_to }) => [code, in_reply_to]),
    [[13, 2]],
  );
  assertEquals(
    node.printed.map((text) => text.split(":")[0]),
    new Array(3).fill("a message to c1 can't be sent"),
  );
});

test("launcher: the pause before a restart doubles up to 10 s, unless the node has run for longer than that", async () => {
  await using node = await started();
  await node.answerInit();
  const pauses = [0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 10];
  for (const [i, seconds] of pauses.entries()) {
    node.uptime.skip(10_000);
    await node.crash();
    await node.clock.advance(1000 * seconds - 1);
    assertEquals(node.children.length, i + 1);
    await node.clock.advance(1);
    await settle();
  }
  const [init] = await node.input();
  assertEquals(
    [node.init.body.journal_outdated, node.init.body.restarted],
    [true, false],
  );
  assertEquals(
    [init.body.journal_outdated, init.body.restarted],
    [undefined, true],
  );
  await node.answerInit();
  node.uptime.skip(10_001);
  await node.crash(null);
  assertEquals(node.printed, [
    ...pauses.map((seconds) =>
      `ended with exit code 1; it starts again in ${seconds} s`
    ),
    "ended by SIGKILL; it starts again in 0.2 s",
  ]);
  assertEquals(
    [node.launcher.state.pid, node.launcher.state.uptimeMs],
    [Deno.pid, undefined],
  );
  node.client.deliver(
    "gyre.n1.c1",
    line("c1", "n1", { type: "read", msg_id: 1 }),
  );
  assertEquals(bodies(node.client).map(({ text }) => text), [
    "n1 is not running",
  ]);
  await node.launcher.stop();
  await node.launcher.start(false);
  assertEquals(
    [node.clock.timers, node.children.length, node.client.subscriptions.size],
    [0, 8, 0],
  );
});

test("launcher: messages for a node that has over 16 MiB unread are dropped, and counted in the log every 5 s", async () => {
  await using node = await started();
  await node.answerInit();
  const deliverAt = (unread: number) => {
    using _ = replaced<object>(LineProcess.prototype, { unread });
    node.client.deliver("gyre.n1.c1", line("c1", "n1", { type: "read" }));
  };
  for (const excess of [0, 1, 1]) deliverAt(16 * 2 ** 20 + excess);
  assertEquals(
    [
      (await node.input()).length,
      node.launcher.state.dropped,
      node.printed.length,
    ],
    [1, 2, 1],
  );
  await node.clock.advance(10_000);
  deliverAt(Infinity);
  assertEquals(node.printed.map((text) => text.split(", ")[1]), [
    "1 so far",
    "2 so far",
    "3 so far",
  ]);
});

test("a server of Gyre's own must report that it is ready within 5 s", {
  ignore: Deno.build.os === "windows",
}, async () => {
  const PATH = folderWith({ "nats-server": "#!" });
  using _path = withVariables({ PATH });
  using time = timers();
  const children: FakeProcess[] = [];
  using _processes = fakeProcesses((child) => children.push(child));
  const starting = async (log: string) => {
    const outcome = startServer("host:1").then(
      (server) => server.stop(),
      (error) => error.message,
    );
    const child = children.at(-1)!;
    child.stdin.on("finish", () => child.end(0));
    child.stderr.write(`${log}\n`);
    await settle();
    return { outcome };
  };
  await (await starting("Server is ready")).outcome;
  assertEquals(
    [children[0]!.command, time.clock.timers],
    [[
      `${PATH}/nats-server`,
      "--addr",
      "host",
      "--port",
      "1",
    ], 0],
  );
  const failed = await starting("port in use");
  children[1]!.end(1);
  assertEquals(await failed.outcome, `${PATH}/nats-server ended: port in use`);
  const silent = startServer("host:1").catch((error) => error.message);
  await settle();
  children[2]!.end(1);
  assertEquals(await silent, `${PATH}/nats-server ended: its log is empty`);
  const slow = await starting("Starting");
  await time.clock.advance(5000);
  assertEquals(
    await slow.outcome,
    `${PATH}/nats-server was not ready within 5000 ms`,
  );
});

test("services: an admitted request gets a reply if it has an id", async () => {
  const client = new FakeClient();
  const names = await serveServices(
    client.connection,
    SUBJECTS,
    (line) => !line.includes("refused"),
  );
  assertEquals(names.sort(), ["lin-kv", "lin-tso", "lww-kv", "seq-kv"]);
  for (
    const body of [
      { type: "write", value: 1 },
      { type: "write", value: "refused", msg_id: 1 },
      { type: "read", msg_id: 2 },
    ]
  ) {
    client.deliver(
      "gyre.lin-kv.n1",
      line("n1", "lin-kv", { key: "k", ...body }),
    );
  }
  assertEquals(bodies(client), [{ type: "read_ok", value: 1, in_reply_to: 2 }]);
});

test("services: numbers keep their values, and are compared as in Maelstrom", async () => {
  const client = new FakeClient();
  await serveServices(client.connection, SUBJECTS, () => true);
  const ask = (fields: string) => {
    const body = `{"key":9007199254740993,"msg_id":1,${fields}}`;
    client.deliver(
      "gyre.lin-kv.n1",
      `{"src":"n1","dest":"lin-kv","body":${body}}`,
    );
    return client.take().at(-1)!.text;
  };
  ask('"type":"write","value":[1541815603606036480,2.0,1.50]');
  const cas = (from: string) => ask(`"type":"cas","from":${from},"to":1e400`);
  assertStringIncludes(
    cas("[1541815603606036480,2,1.5]"),
    "current value [1541815603606036480 2.0 1.5] is not",
  );
  assertStringIncludes(cas("[1541815603606036480,2.0,1.5]"), "cas_ok");
  assertStringIncludes(ask('"type":"read"'), '"value":1e400');
});

test("ask: the request follows a sign of life, and each kind of silence has its error", async () => {
  using time = timers();
  const asking = async (isAlive: boolean, body = {}) => {
    const client = new FakeClient();
    const reply = ask(client.connection, SUBJECTS, "n1", {
      type: "read",
      ...body,
    });
    await settle();
    const [ping] = client.take();
    const asker = SUBJECTS.parse(ping!.subject).src;
    if (isAlive) client.deliver(`gyre.${asker}.n1`, '{"pong":true}');
    await settle();
    const requests = client.take().map(({ subject, text }) => ({
      subject,
      ...JSON.parse(text),
    }));
    return { client, reply, requests };
  };
  const answered = await asking(true);
  const { src, subject } = answered.requests[0];
  assertEquals(subject, `gyre.n1.${src}`);
  answered.client.deliver(
    `gyre.${src}.n1`,
    line("n1", src, { type: "read_ok", in_reply_to: 1 }),
  );
  assertEquals(await answered.reply, { type: "read_ok", in_reply_to: 1 });
  assertEquals([time.clock.timers, answered.client.subscriptions.size], [0, 0]);
  assertEquals(
    (await (await asking(true, { text: "x".repeat(1000) })).reply).code,
    12,
  );

  const [missing, silent] = [await asking(false), await asking(true)];
  await time.clock.advance(3000);
  assertEquals([missing.requests, (await missing.reply).code], [[], 1]);
  await time.clock.advance(2000);
  assertEquals(await silent.reply, {
    type: "error",
    code: 0,
    text: "no reply from n1 within 5 s: its gyre up shows whether it crashed",
  });
});

test("ask: an error of the NATS client becomes an error reply without a code", async () => {
  const client = new FakeClient();
  client.publish = () => {
    throw new Error("closed connection");
  };
  assertEquals(await ask(client.connection, SUBJECTS, "n1", { type: "read" }), {
    type: "error",
    code: undefined,
    text: "closed connection",
  });
});

test("ask: a user who may not subscribe is told to log in as another", async () => {
  const client = new FakeClient();
  client.forbidden.has = () => true;
  await assertRejects(
    () => ask(client.connection, SUBJECTS, "n1", { type: "read" }),
    Error,
    "log in as another one",
  );
});

test("a server that can't be started leaves no timer behind", {
  ignore: Deno.build.os === "windows",
}, async () => {
  using _path = withVariables({ PATH: folderWith({ "nats-server": "#!" }) });
  using time = timers();
  using _start = replaced(LineProcess, {
    start: () => Promise.reject(new Error("ENOENT")),
  });
  await assertRejects(() => startServer("host:1"), Error, "ENOENT");
  assertEquals(time.clock.timers, 0);
});
