/** End to end: a node whose parent has passed on non-blocking pipes. */
import { setTimeout as sleep } from "node:timers/promises";
import { assert, assertEquals } from "@std/assert";
import { command } from "../../support/node_process.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";

const ignore = Deno.build.os !== "linux";

/** Opening a socket makes its pipe non-blocking. A normal exit would undo that. */
const UNBLOCK = `
  const { Socket } = require("node:net");
  new Socket({ fd: 0, readable: false });
  new Socket({ fd: 1, readable: false });
  process.kill(process.pid, "SIGKILL");`;
/** Starts a program, unless the pipes still block. 04000 is O_NONBLOCK. */
const LAUNCHER = `
  { node -e "$0"; } 2>/dev/null
  for fd in 0 1; do
    flags=$(sed -n 's/^flags:\\s*//p' /proc/$$/fdinfo/$fd)
    [ $((flags & 04000)) != 0 ] || exit 9
  done
  exec "$@"`;

function start() {
  const child = new Deno.Command("sh", {
    args: ["-c", LAUNCHER, UNBLOCK, ...command("--log-level", "error")],
    cwd: root,
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const stdin = child.stdin.getWriter();
  const send = (...bodies: object[]) =>
    stdin.write(new TextEncoder().encode(
      bodies.map((body) => JSON.stringify({ src: "n2", dest: "n1", body }))
        .join("\n") + "\n",
    ));
  return { child, stdin, send };
}

const INIT = { type: "init", msg_id: 0, node_id: "n1", node_ids: ["n1", "n2"] };

/** Resolves once a process has started, and then makes no read or write for a while. */
async function untilIdle(pid: number) {
  const countCalls = async () => {
    // Deno itself reads /proc only with all permissions.
    const { stdout } = await new Deno.Command("cat", {
      args: [`/proc/${pid}/comm`, `/proc/${pid}/io`],
    }).output();
    return new TextDecoder().decode(stdout);
  };
  let before = "";
  for (let attempt = 0; attempt < 300; attempt++) {
    const now = await countCalls();
    if (now === before && !now.startsWith("sh\n")) return;
    before = now;
    await sleep(200);
  }
  assert(false, "the node spins");
}

async function echoesOf(child: Deno.ChildProcess) {
  const text = await new Response(child.stdout).text();
  assertEquals((await child.status).code, 0);
  const [_initOk, ...replies] = text.trimEnd().split("\n");
  return replies.map((line) => JSON.parse(line).body.echo);
}

test({
  name: "non-blocking pipes: a node waits for input, without spinning",
  ignore,
  fn: async () => {
    const { child, stdin, send } = start();
    await untilIdle(child.pid);
    await send(INIT);
    await untilIdle(child.pid);
    await send({ type: "echo", msg_id: 1, echo: "later" });
    await stdin.close();
    assertEquals(await echoesOf(child), ["later"]);
  },
});

for (const [count, length] of [[4, 50_000], [1000, 100]] as const) {
  test({
    name:
      `non-blocking pipes: ${count} replies that fill stdout arrive whole and once`,
    ignore,
    fn: async () => {
      const { child, stdin, send } = start();
      const echoes = Array.from(
        { length: count },
        (_, i) => `${i} `.padEnd(length, "x"),
      );
      const requests = echoes.map((echo) => ({
        type: "echo",
        msg_id: 1,
        echo,
      }));
      const writing = send(INIT, ...requests).then(() => stdin.close());
      await untilIdle(child.pid);
      assertEquals(await echoesOf(child), echoes);
      await writing;
    },
  });
}
