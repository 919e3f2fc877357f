/** End to end, once messages have come one at a time: stdin and stdout are sockets then, where Deno can; in Node.js they always are. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { command, NodeProcess } from "../../support/node_process.ts";
import { root } from "../../support/root.ts";
import { test, variable } from "../../support/permissions.ts";

const [major = 0, minor = 0] = Deno.version.deno.split(".").map(Number);
const ignore = Deno.build.os !== "linux" ||
  variable("GYRE_BIN") !== undefined ||
  major < 2 || (major === 2 && minor < 9);

/** Far more rounds of requests than a node needs to switch to sockets. */
const MOST_ROUNDS = 200;

/** Starts a node whose stdin and stdout are non-blocking sockets. */
async function onSockets(): Promise<NodeProcess> {
  const node = new NodeProcess("--log-level", "error");
  await node.init("n1");
  for (const fd of [0, 1]) {
    const blocks = async () => {
      // Deno itself reads /proc only with all permissions.
      const { stdout } = await new Deno.Command("cat", {
        args: [`/proc/${node.child.pid}/fdinfo/${fd}`],
      }).output();
      const [, flags] = new TextDecoder().decode(stdout)
        .match(/flags:\s*(\d+)/)!;
      return (parseInt(flags!, 8) & 0o4000) === 0; // O_NONBLOCK
    };
    for (let round = 0; await blocks(); round++) {
      assert(round < MOST_ROUNDS, `descriptor ${fd} still blocks`);
      for (let id = 0; id < 100; id++) {
        await node.request({ type: "echo", msg_id: id });
        assertEquals((await node.next()).body.in_reply_to, id);
      }
    }
  }
  return node;
}

test({
  name: "sockets: a client that reads slowly gets all replies in order",
  ignore,
  fn: async () => {
    const node = await onSockets();
    const { taken, rest: writing } = await node.flood(100);
    assert(taken < 40, `${taken} requests were read`);
    for (let id = 0; id < 100; id++) {
      assertEquals((await node.next()).body.in_reply_to, id);
    }
    await writing;
    assertEquals((await node.end()).code, 0);
  },
});

test({
  name: "sockets: a closed stdout ends the node with an error and exit code 1",
  ignore,
  fn: async () => {
    const node = await onSockets();
    await node.closeStdout();
    let running = true;
    node.child.status.finally(() => running = false);
    while (running) {
      await node.request({ type: "echo", msg_id: 2 }).catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    const { code, stderr } = await node.finished();
    assertEquals(code, 1);
    assertStringIncludes(stderr, "stdout can't be written to");
  },
});

/** A Node.js program, because its child processes have sockets, which hold more than one read. */
const PARENT = `
const [program, ...args] = process.argv.slice(1);
const child = require("node:child_process")
  .spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
const send = (id, body) =>
  child.stdin.write(JSON.stringify({ src: "c1", dest: "n1", body: { msg_id: id, ...body } }) + "\\n");
let next = 0;
require("node:readline").createInterface({ input: child.stdout }).on("line", (line) => {
  if (JSON.parse(line).body.in_reply_to !== next) throw new Error(line);
  if (++next < 100) send(next, { type: "echo", echo: "" });
  else if (next === 100) {
    for (let id = 100; id < 3000; id++) send(id, { type: "echo", echo: "x".repeat(200) });
    child.stdin.end();
  }
});
child.on("close", (code) => console.log(code, next));
send(0, { type: "init", node_id: "n1", node_ids: ["n1"] });
`;

test("sockets: all requests of a burst longer than one read are answered", async () => {
  const { stdout, stderr } = await new Deno.Command("node", {
    args: ["-e", PARENT, ...command("--log-level", "warn")],
    cwd: root,
  }).output();
  const decoder = new TextDecoder();
  assertEquals(
    [decoder.decode(stdout), decoder.decode(stderr)],
    ["0 3000\n", ""],
  );
});
