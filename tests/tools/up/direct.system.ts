/** Nodes and clients that connect directly: `@gyre/node/nats`. */
import { assertEquals, assertRejects } from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { linKv, Node, RpcError } from "../../../lib/mod.ts";
import { connect } from "../../../lib/protocols/nats/node.ts";
import { root } from "../../support/root.ts";
import { stoppedBeyond } from "../../support/stopped.ts";
import { assertMatch, client, retry, Server, test } from "./support.ts";

const nodeIds = ["n1", "n2", "n3"];
const log = () => {};

test("connect: nodes form a cluster, and a restarted node rejoins it", async () => {
  await using server = await Server.start();
  const join = async (id: string) => {
    const node = new Node();
    linKv(node);
    const options = { id, nodeIds, server: server.address, log };
    return { node, membership: await connect(node, options) };
  };
  const [n1, n2, n3] = await Promise.all(nodeIds.map(join));
  await using c1 = await client(server.address);
  const write = { type: "write", key: "x", value: 1 };
  await retry(() => c1.node.rpc("n1", write));
  assertEquals(n2!.node.isRestarted, false);
  await n2!.membership.close();
  const again = await join("n2");
  assertEquals(again.node.isRestarted, true);
  const read = { type: "read", key: "x" };
  assertEquals((await retry(() => c1.node.rpc("n2", read)))["value"], 1);
  const error = await assertRejects(() => join("n1"), Error);
  assertMatch(error.message, /^n1 is already running: process \d+ on /);
  for (const { membership } of [n1!, again, n3!]) await membership.close();
});

test("if several processes start the same node at the same time, one succeeds", async () => {
  await using server = await Server.start();
  const start = () =>
    connect(new Node(), { id: "n1", nodeIds, server: server.address, log });
  for (let round = 0; round < 5; round++) {
    const results = await Promise.allSettled([start(), start(), start()]);
    const errors = results.flatMap((result) =>
      result.status === "rejected" ? [result.reason.message] : []
    );
    assertEquals(errors.length, 2, errors.join());
    for (const error of errors) {
      assertMatch(error, /^n1 is already running/);
    }
    for (const result of results) {
      if (result.status === "fulfilled") await result.value.close();
    }
  }
});

test("a request to a node that is not running fails without waiting for its timeout", async () => {
  await using server = await Server.start();
  await using c1 = await client(server.address);
  const error = await assertRejects(
    () => c1.node.rpc("n9", { type: "read" }, { timeoutMs: 86_400_000 }),
    RpcError,
  );
  assertEquals([error.code, error.message], [1, "n9 is not running"]);
});

test("ids that can't be part of a subject are refused", async () => {
  await using server = await Server.start();
  for (const id of ["n1.n2", "n*", "n 1", ""]) {
    const error = await assertRejects(
      () => connect(new Node(), { id, server: server.address, log }),
      Error,
    );
    assertMatch(
      error.message,
      /^'id' must consist of letters, digits, - and _/,
    );
  }
  await using c1 = await client(server.address);
  const error = await assertRejects(
    () => c1.node.rpc("n1.n2", { type: "read" }),
    RpcError,
  );
  assertEquals(error.code, 12);
});

test("without the server, requests fail at once with the definite error 11", async () => {
  await using server = await Server.start();
  const { promise: isLost, resolve } = Promise.withResolvers<void>();
  await using c1 = await client(server.address, {
    log: (_, text) => text.includes("connection is lost") && resolve(),
  });
  await server.kill();
  await isLost;
  const error = await assertRejects(
    () => c1.node.rpc("n1", { type: "read" }),
    RpcError,
  );
  assertEquals(error.code, 11);
});

test("a stopped client handles all replies that arrived meanwhile when it continues", async () => {
  await using server = await Server.start();
  const n1 = new Node();
  const release = Promise.withResolvers<object>();
  const allAsked = Promise.withResolvers<void>();
  let asked = 0;
  n1.on("wait", () => {
    if (++asked === 2000) allAsked.resolve();
    return release.promise;
  });
  const { address } = server;
  const options = { id: "n1", nodeIds: ["n1"], server: address, log };
  const membership = await connect(n1, options);
  const process = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "-A",
      "--no-check",
      "tests/tools/up/nodes/waiting.ts",
      address,
    ],
    cwd: root,
    stdout: "piped",
  }).spawn();
  const lines = process.stdout.pipeThrough(new TextDecoderStream())
    .pipeThrough(new TextLineStream()).getReader();
  assertEquals((await lines.read()).value, "2000 are pending");
  await allAsked.promise;
  process.kill("SIGSTOP");
  await stoppedBeyond(process.pid, 0);
  release.resolve({});
  await stoppedBeyond(process.pid, 4000); // the RPCs' timeout
  process.kill("SIGCONT");
  assertEquals((await lines.read()).value, "2000 replies, 0 timeouts");
  await lines.cancel();
  await process.status;
  await membership.close();
});
