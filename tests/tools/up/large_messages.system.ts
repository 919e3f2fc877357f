/** Messages that are too long for the NATS server. */
import { assertEquals, assertRejects } from "@std/assert";
import { RpcError } from "../../../lib/mod.ts";
import { assertMatch, client, KV, retry, Server, test, Up } from "./support.ts";

/** The server's default limit in bytes. */
const LIMIT = 1_048_576;

test("writes that exceed the server's limit get error 12, and leader and term don't change", async () => {
  await using server = await Server.start();
  await using _up = await Up.start(["--nats", server.address, "--", ...KV]);
  await using c1 = await client(server.address, { id: "c1" });
  const write = (id: string, value: unknown) =>
    c1.node.rpc(id, { type: "write", key: "x", value });
  const states = () =>
    Promise.all(["n1", "n2", "n3"].map(async (id) => {
      const { role, term } = await c1.node.rpc(id, { type: "raft" });
      return { role, term };
    }));
  await retry(() => write("n1", "small"));
  const before = await states();

  const tooLong = await assertRejects(
    () => write("n1", "x".repeat(1_100_000)),
    RpcError,
  );
  assertEquals(tooLong.code, 12);
  assertMatch(tooLong.message, /1100\d{3} bytes.*at most 1048576$/);

  // The request fits, but not the messages between the nodes that contain it.
  const around = JSON.stringify({
    ...{ src: "c1", dest: "n1" },
    body: { type: "write", key: "x", value: "", msg_id: 100 },
  }).length;
  for (const id of ["n1", "n2", "n3"]) {
    const error = await assertRejects(
      () => write(id, "x".repeat(LIMIT - around)),
      RpcError,
    );
    assertEquals(error.code, 12, error.message);
  }
  assertEquals(await states(), before);
  const { value } = await c1.node.rpc("n2", { type: "read", key: "x" });
  assertEquals(value, "small");
});

test("a reply that is too long becomes an error", async () => {
  await using server = await Server.start();
  const program = `while read line; do case $line in
    *init*) echo '{"src":"n1","dest":"gyre-up","body":{"type":"init_ok","in_reply_to":0}}';;
    *) printf '{"src":"n1","dest":"c1","body":{"type":"read_ok","in_reply_to":%s,"value":"%01100000d"}}\\n' "$(echo "\${line##*:}" | tr -d })" 0;;
  esac; done`;
  await using _up = await Up.start(
    ["--nodes", "n1", "--nats", server.address, "--", "sh", "-c", program],
  );
  await using c1 = await client(server.address, { id: "c1" });
  const error = await assertRejects(
    () => c1.node.rpc("n1", { type: "read" }),
    RpcError,
  );
  assertEquals(error.code, 13); // the request may have had an effect
  assertMatch(error.message, /the NATS server accepts at most 1048576$/);
});
