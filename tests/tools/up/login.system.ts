/** Logins, permissions and TLS. */
import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { connect as connectRaw, nkeys } from "@nats-io/transport-node";
import { Node } from "../../../lib/mod.ts";
import { readLogin } from "../../../lib/protocols/nats/login.ts";
import { connect } from "../../../lib/protocols/nats/node.ts";
import { root } from "../../support/root.ts";
import {
  assertMatch,
  client,
  freeAddress,
  output,
  retry,
  Server,
  temporary,
  test,
  Up,
} from "./support.ts";

/** Starts a server with a configuration file. */
async function startWith(
  conf: string,
  address = freeAddress(),
): Promise<Server> {
  const file = await Deno.makeTempFile({ dir: temporary });
  await Deno.writeTextFile(file, conf);
  return await Server.start(["-c", file], address);
}

/** Starts a server with the configuration in docs/clusters/gyre-up.md. */
async function startDocumented(): Promise<Server> {
  const docs = await Deno.readTextFile(
    new URL("docs/clusters/gyre-up.md", root),
  );
  const [, conf] = docs.match(/```\n(listen: [^`]* users = [^`]*)```/)!;
  const address = freeAddress();
  return await startWith(
    conf!.replace("0.0.0.0:4222", address),
    address,
  );
}

test("with the documented users.conf, a login runs its own node only", async () => {
  await using server = await startDocumented();
  const only = (id: string) => [
    ...["echo", "--nats", server.address],
    ...["--user", "n3", "--only", id],
  ];
  const env = { NATS_PASSWORD: "three" };
  {
    await using _up = await Up.start(only("n3"), { env });
    const { stdout } = await output(
      ["ask", "n3", "echo", "echo=hi", "--nats", server.address],
      { env: { NATS_USER: "client", NATS_PASSWORD: "ask" } },
    );
    assertEquals(stdout, 'echo_ok echo="hi"');
  }
  const other = await output(["up", ...only("n2")], { env });
  assertEquals(other.code, 1);
  assertMatch(
    other.stderr,
    /^gyre up: the NATS server doesn't let this user run n2: .*$/,
  );
});

test("a node can't send as another", async () => {
  await using server = await startDocumented();
  const nodeIds = ["n1", "n2", "n3"];
  const n1 = new Node();
  const received: string[] = [];
  n1.on("hello", ({ src }) => {
    received.push(src);
    return {};
  });
  const log = () => {};
  const { address } = server;
  const membership = await connect(n1, {
    ...{ id: "n1", nodeIds, server: address, log },
    ...{ user: "n1", password: "one" },
  });
  const n3 = await connectRaw({ servers: address, user: "n3", pass: "three" });
  const errors = n3.status()[Symbol.asyncIterator]();
  const message = (src: string) =>
    JSON.stringify({ src, dest: "n1", body: { type: "hello", msg_id: 1 } });
  n3.publish("gyre.n1.n2", message("n2")); // the server refuses the subject
  const { value } = await errors.next();
  assertEquals(value.type, "error");
  // Nor may it answer a message of its own that names that subject for the reply.
  const own = n3.subscribe("gyre.n3.n3", { max: 1 });
  n3.publish("gyre.n3.n3", "", { reply: "gyre.n1.n2" });
  for await (const request of own) request.respond(message("n2"));
  n3.publish("gyre.n1.n3", message("n2")); // n1 refuses the sender
  const hidden = message("n3").replace(/}$/, ',"s\\u0072c":"n2"}');
  assertEquals(JSON.parse(hidden).src, "n2");
  n3.publish("gyre.n1.n3", hidden);
  n3.publish("gyre.n1.n3", message("n3"));
  await n3.flush();
  await using c1 = await client(address, { user: "client", password: "ask" });
  await c1.node.rpc("n1", { type: "hello" });
  assertEquals(received.slice(0, -1), ["n3"]);
  await n3.close();
  await membership.close();
});

test("a wrong password gives one line and exit code 1, without the password", async () => {
  await using server = await startWith(
    "authorization { user: ann, password: right }",
  );
  const env = { NATS_PASSWORD: "wr0ng" };
  const login = ["--nats", server.address, "--user", "ann"];
  for (const args of [["up", "echo"], ["ask", "n1", "echo"]]) {
    const { code, stdout, stderr } = await output([...args, ...login], { env });
    assertEquals(
      [code, stdout, stderr],
      [
        1,
        "",
        `gyre ${
          args[0]
        }: the NATS server at ${server.address} refuses the login of ann: check NATS_PASSWORD`,
      ],
    );
  }
});

test("a login may be in NATS_URL, but not in a command line", async () => {
  await using server = await startWith(
    "authorization { user: ann, password: s3cret }",
  );
  const url = `nats://ann:s3cret@${server.address}`;
  const ask = ["ask", "n1", "echo"];
  const { stdout } = await output(ask, { env: { NATS_URL: url } });
  assertEquals(stdout, "error 1: n1 is not running");
  const { code, stderr } = await output([...ask, "--nats", url]);
  assertEquals(code, 2);
  assertMatch(stderr, /^gyre ask: --nats must not contain a login.*NATS_URL/);
  assert(!stderr.includes("s3cret"), stderr);
});

test("a password in NATS_URL works, or is refused without being shown", async () => {
  await using server = await startWith(
    'authorization { user: ann, password: "s3c:r,t" }',
  );
  const read = (password: string) =>
    readLogin(undefined, undefined, {
      NATS_URL: `nats://ann:${password}@${server.address}`,
    });
  for (
    const password of ["s3c,ret", "4711,s3c", "s3c%ret", "s3c ret", "a@s3c,t"]
  ) {
    const { message } = assertThrows(() => read(password), Error, "%2C");
    assert(!/s3c|4711|ret/.test(message), message);
  }
  const env = { NATS_URL: `nats://ann:s3c:r%2Ct@${server.address}` };
  const { stdout } = await output(["ask", "n1", "echo"], { env });
  assertEquals(stdout, "error 1: n1 is not running");
});

test("a node that may not see the others' announcements warns, and still runs", async () => {
  await using server = await startWith(`authorization { users = [
    { user: n1, password: one, permissions: { allow_responses: true
      publish: ["gyre.*.n1", "gyre.up.*"]
      subscribe: ["gyre.n1.>", "gyre.up.n1"] } }
    { user: client, password: ask } ] }`);
  const nats = ["--nats", server.address];
  await using up = await Up.start([
    "echo",
    "--nodes",
    "n0,n1",
    "--only",
    "n1",
    ...nats,
  ], {
    env: { NATS_USER: "n1", NATS_PASSWORD: "one" },
  });
  await up.line(/^nats .* may not subscribe to gyre\.up\.\*: allow that/);
  const env = { NATS_USER: "client", NATS_PASSWORD: "ask" };
  const { stdout } = await output(["ask", "n1", "echo", "echo=1", ...nats], {
    env,
  });
  assertEquals(stdout, "echo_ok echo=1");
});

test("gyre up names the variables that gyre ask needs, without their values", async () => {
  await using server = await startWith(
    "authorization { user: ann, password: s3cret }",
  );
  const { address } = server;
  const echo = ["echo", "--nodes", "n1"];
  const request = "n1 TYPE FIELD=VALUE …";
  for (
    const [args, env, ask, variables] of [
      [
        ["--nats", address, "--user", "ann"],
        { NATS_PASSWORD: "s3cret" },
        `gyre ask --nats ${address} --user ann ${request}`,
        "NATS_PASSWORD",
      ],
      [
        [],
        { NATS_URL: address, NATS_USER: "ann", NATS_PASSWORD: "s3cret" },
        `gyre ask --nats ${address} ${request}`,
        "NATS_USER, NATS_PASSWORD",
      ],
      [
        [],
        { NATS_URL: `nats://ann:s3cret@${address}` },
        `gyre ask ${request}`,
        "NATS_URL",
      ],
    ] as const
  ) {
    await using up = await Up.start([...echo, ...args], { env });
    assertEquals(await up.line(/^ask /), `ask      ${ask}`);
    assertEquals(
      await up.line(/^login /),
      `login    gyre ask also needs ${variables}`,
    );
    await up.line(/^stop /);
    assert(!up.lines.join().includes("s3cret"));
  }
});

test("nodes don't get the launcher's login", async () => {
  await using server = await startWith("authorization { token: s3cret }");
  const node = `read init; env | grep NATS_ >&2; echo ended >&2; read more`;
  await using up = new Up(
    ["--nodes", "n1", "--nats", server.address, "--", "sh", "-c", node],
    { env: { NATS_TOKEN: "s3cret" } },
  );
  await up.line(/^n1 .*ended/);
  assertEquals(up.lines.filter((line) => line.includes("NATS_")), []);
});

test("a credentials file works", async () => {
  const user = nkeys.createUser();
  await using server = await startWith(
    `authorization { users = [{ nkey: ${user.getPublicKey()} }] }`,
  );
  const file = await Deno.makeTempFile({ dir: temporary });
  const seed = new TextDecoder().decode(user.getSeed());
  await Deno.writeTextFile(
    file,
    [["NATS USER JWT", "e30"], ["USER NKEY SEED", seed]].map(([name, text]) =>
      `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n`
    ).join("\n"),
  );
  const ask = ["ask", "n1", "echo", "--nats", server.address];
  const { stdout } = await output(ask, { env: { NATS_CREDS: file } });
  assertEquals(stdout, "error 1: n1 is not running");
  const missing = await output(ask, { env: { NATS_CREDS: "/none.creds" } });
  assertEquals(missing.code, 2);
  assertMatch(missing.stderr, /^gyre ask: NATS_CREDS must .*\/none\.creds.*$/);
});

/** Makes a certificate for an IP address, signed by itself. */
async function certificate(
  ip: string,
): Promise<{ cert: string; conf: string }> {
  const directory = await Deno.makeTempDir({ dir: temporary });
  const [cert, key] = [`${directory}/cert.pem`, `${directory}/key.pem`];
  const { success, stderr } = await new Deno.Command("openssl", {
    args: [
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt"],
      ...["ec_paramgen_curve:prime256v1", "-nodes", "-days", "1"],
      ...["-keyout", key, "-out", cert, "-subj", "/CN=gyre"],
      ...["-addext", `subjectAltName=IP:${ip}`],
      ...["-addext", "basicConstraints=critical,CA:FALSE"],
    ],
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  return { cert, conf: `tls { cert_file: "${cert}", key_file: "${key}" }` };
}

const compiled = Deno.env.get("GYRE_BIN");
for (const binary of compiled ? [undefined, compiled] : [undefined]) {
  const how = binary ? "the binary" : "the source";

  test(`TLS with ${how}: a cluster serves requests, and moves to its second server`, async () => {
    const { cert, conf } = await certificate("127.0.0.1");
    await using a = await startWith(conf);
    const b = freeAddress();
    const env = { NATS_URL: `${a.address},${b}`, NATS_CA: cert };
    const options = { env, binary };
    await using up = await Up.start(["lin-kv"], options);
    const run = async (...args: string[]) =>
      assertEquals((await output(args, options)).code, 0);
    await retry(() => run("ask", "n1", "write", "key=x", "value=1"));
    await a.kill();
    await using _b = await startWith(conf, b);
    await up.line(/^nats .* connected again$/);
    await retry(() => run("ask", "n2", "read", "key=x"));
    await retry(() => run("status"));
  });

  test(`TLS with ${how}: an unknown authority or another name is refused with one line`, async () => {
    const { cert, conf } = await certificate("127.0.0.2");
    await using server = await startWith(conf);
    for (const command of [["ask", "n1", "echo"], ["up", "echo"]]) {
      for (const env of [{}, { NATS_CA: cert }]) {
        const args = [...command, "--nats", server.address];
        const { code, stderr } = await output(args, { env, binary });
        const advice = env.NATS_CA ? "use an address that" : "NATS_CA must";
        assertMatch(
          stderr,
          RegExp(`^gyre \\w+: no connection to .*: ${advice} .*$`),
        );
        assertEquals(code, 1);
      }
    }
  });
}

test("tls:// refuses a server without TLS", async () => {
  await using server = await Server.start();
  const log = () => {};
  const error = await assertRejects(
    () =>
      connect(new Node(), { id: "c1", server: `tls://${server.address}`, log }),
    Error,
  );
  assertMatch(error.message, /server does not support 'tls'/);
});
