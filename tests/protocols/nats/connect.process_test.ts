/** `connect` and `serve` with the real client, and a server that only logs users in. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { Node } from "../../../lib/mod.ts";
import { connect, serve } from "../../../lib/protocols/nats/node.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";

function startServer() {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  /** Serves one client, and resolves with all that it has sent. */
  async function serveClient() {
    const socket = await listener.accept();
    listener.close();
    const say = (line: string) =>
      socket.write(new TextEncoder().encode(`${line}\r\n`));
    await say('INFO {"version":"2.9.10","max_payload":5000,"headers":true}');
    let received = "";
    for await (
      const text of socket.readable.pipeThrough(new TextDecoderStream())
    ) {
      received += text;
      const answer = received.includes("wrong")
        ? "-ERR 'Authorization Violation'"
        : "PONG";
      for (const _ping of text.matchAll(/^PING/gm)) await say(answer);
    }
    return received;
  }
  return { server: `127.0.0.1:${listener.addr.port}`, received: serveClient() };
}

const CLIENT = { id: "c1", user: "ann", log() {} };

test("connect: a client logs in, and subscribes in the default cluster", async () => {
  const { server, received } = startServer();
  const node = new Node();
  const membership = await connect(node, {
    ...CLIENT,
    server,
    password: "right",
  });
  assertEquals([node.nodeId, node.maxMessageBytes], ["c1", 5000]);
  await membership.close();
  assertStringIncludes(await received, '"pass":"right"');
  assertStringIncludes(await received, "SUB gyre.c1.>");
});

test("connect: a refused login is not repeated", async () => {
  const { server, received } = startServer();
  await assertRejects(
    () => connect(new Node(), { ...CLIENT, server, password: "wrong" }),
    Error,
    "refuses the login of ann",
  );
  await received;
});

test("connect: a failed init closes the connection", async () => {
  const { server, received } = startServer();
  const node = new Node();
  node.on("init", () => new Error("oops"));
  await assertRejects(
    () => connect(node, { ...CLIENT, server }),
    Error,
    "init failed",
  );
  await received;
});

test("serve: a signal closes the connection, with the exit code 0", async () => {
  const { server, received } = startServer();
  const listeners = new Map<string, () => void>();
  using _signals = replaced(Deno, {
    addSignalListener: listeners.set.bind(listeners),
    removeSignalListener: listeners.delete.bind(listeners),
  });
  const node = new Node();
  node.on("init", () => void node.after(0, () => listeners.get("SIGINT")!()));
  const logged: string[] = [];
  const code = await serve(node, {
    ...CLIENT,
    server,
    log: (level, text) => logged.push(`${level}: ${text}`),
  });
  await received;
  assertEquals(
    [code, logged.at(-1), listeners.size],
    [0, "info: stopped at SIGINT", 0],
  );
});
