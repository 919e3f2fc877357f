import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import type { ConnectionOptions } from "@nats-io/transport-node";
import {
  ConnectionFailure,
  connectOnce,
} from "../../../lib/protocols/nats/connection.ts";
import { type Login, readLogin } from "../../../lib/protocols/nats/login.ts";
import { FakeClient } from "../../support/nats/fake_client.ts";

const LOGIN = readLogin("a:1,b:2", undefined, {});
const SERVER = "the NATS server at a:1, b:2";

function failure(fields: object, login = LOGIN) {
  return new ConnectionFailure(login, Object.assign(new Error(), fields));
}

Deno.test("connection: a refused login names the variables to check", () => {
  const refusal = { name: "AuthorizationError" };
  assertEquals(
    String(failure(refusal)),
    `ConnectionFailure: ${SERVER} refuses the login: check NATS_USER and NATS_PASSWORD, NATS_TOKEN or NATS_CREDS`,
  );
  assertEquals(
    failure(refusal, { ...LOGIN, user: "ann" }).message,
    `${SERVER} refuses the login of ann: check NATS_PASSWORD`,
  );
});

Deno.test("connection: a failure has one line, and a fix for certificates", () => {
  const reasons = {
    "it doesn't answer": { name: "TimeoutError" },
    "refused": { message: "refused\n  at x" },
    "not in altnames: use an address that its certificate names": {
      message: "not in altnames",
    },
    "self-signed: NATS_CA must name the file of its certificate authority": {
      message: "self-signed",
    },
  };
  for (const [reason, error] of Object.entries(reasons)) {
    assertEquals(
      failure(error).message,
      `no connection to ${SERVER}: ${reason}`,
    );
  }
});

Deno.test("connection: only errors of the network are worth another attempt", () => {
  const codes =
    "EAI_AGAIN ECONNREFUSED ECONNRESET EHOSTUNREACH ENETUNREACH ENOTFOUND ETIMEDOUT";
  for (const code of codes.split(" ")) {
    assert(failure({ code }).isUnreachable);
    assert(failure({ cause: { code } }).isUnreachable);
  }
  assert(failure({ name: "TimeoutError" }).isUnreachable);
  assert(!failure({ code: "CERT_HAS_EXPIRED" }).isUnreachable);
});

Deno.test("connection: it reports when the server is gone and back", async () => {
  const client = new FakeClient();
  const { connection } = client;
  let reconnects = 0;
  connection.onReconnect(() => reconnects++);
  await client.report({ type: "disconnect" });
  assertEquals([connection.isConnected, reconnects], [false, 0]);
  await client.report({ type: "reconnect" });
  assertEquals([connection.isConnected, reconnects], [true, 1]);
  assertEquals(client.printed, [
    "the connection is lost: messages are dropped until it is back",
    "connected again",
  ]);
});

Deno.test("connection: a repeated error is printed once, and that of a subscription never", async () => {
  const client = new FakeClient();
  await client.report({ type: "ping" });
  await client.report({ type: "error", error: { message: "no login" } });
  await client.report({ type: "error", error: { message: "no login" } });
  await client.report({
    type: "error",
    error: { message: "denied", operation: "subscription" },
  });
  assertEquals(client.printed, ["no login"]);
});

/** Returns the options that the client gets, and the servers that it is reminded of. */
async function connectWith(login: Partial<Login>) {
  const seen = { options: {} as ConnectionOptions, servers: [] as string[] };
  const connection = {
    setServers: (servers: string[]) => seen.servers = servers,
  };
  const library = {
    credsAuthenticator: (bytes: Uint8Array) => new TextDecoder().decode(bytes),
    connect(options: ConnectionOptions) {
      seen.options = options;
      return connection;
    },
  };
  assertStrictEquals<unknown>(
    await connectOnce(library as never, { ...LOGIN, ...login }),
    connection,
  );
  return seen;
}

Deno.test("connection: the client gets exactly the parts that the login has", async () => {
  const { options: plain } = await connectWith({});
  const { options } = await connectWith({
    user: "ann",
    password: "p",
    token: "t",
    credentials: "c",
    tls: {},
  });
  const added = Object.entries(options).filter(([name]) => !(name in plain));
  assertEquals(Object.fromEntries(added), {
    user: "ann",
    pass: "p",
    token: "t",
    tls: {},
    authenticator: "c",
  });
});

Deno.test("connection: the client keeps trying the given servers, the least recent first", async () => {
  const { options, servers } = await connectWith({});
  assertEquals([options.servers, servers], [["a:1", "b:2"], ["a:1", "b:2"]]);
  assertEquals(options.maxReconnectAttempts, -1);
  assert(options.ignoreAuthErrorAbort && options.ignoreClusterUpdates);
  const pool = [5, 2, 2, 7].map((lastConnect) => ({ lastConnect }));
  assertStrictEquals<unknown>(
    options.reconnectToServer!(pool as never, null),
    pool[1],
  );
});
