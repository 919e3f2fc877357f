/** A reply to a node's earlier process settles no RPC of the present one. */
import { assert, assertEquals } from "@std/assert";
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { readCommandLine } from "../../../lib/core/stdio/program.ts";
import { type AnyNode, Node } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { Random } from "../../../lib/util/random.ts";

const INIT = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1", "n2"] };
const RESTARTS = [{ body: { restarted: true } }, { id: 100 }];

/** Initializes a node, and sends an RPC. Returns the RPC's id. */
function firstRpcId(node: AnyNode, init: { id?: number; body?: object } = {}) {
  node.connect({ send() {} });
  const body = { ...INIT, ...init.body };
  node.receive(JSON.stringify({ ...init, src: "c0", dest: "n1", body }));
  return node.rpc("n2", { type: "read" }, () => {});
}

async function exerciseNode(...args: string[]) {
  const command = await readCommandLine(SUBCOMMANDS, args, { name: "gyre" });
  if ("text" in command) throw new Error(command.text);
  const node = new Node(command.nodeOptions);
  command.setUp(node, () => {});
  return node;
}

Deno.test("a node ignores a reply to its earlier process, whatever its init says", async () => {
  for (const init of [{}, { body: { restarted: false } }, ...RESTARTS]) {
    const [before, after] = [new Node(), new Node()];
    const body = { type: "read_ok", in_reply_to: firstRpcId(before, init) };
    firstRpcId(after, init);
    after.receive(JSON.stringify({ src: "n2", dest: "n1", body }));
    assertEquals([after.pendingCount, after.stats().unknown], [1, 1]);
    await Promise.all([before.close(), after.close()]);
  }
});

Deno.test("the ids jump once, and repeat with a seeded `random`", async () => {
  const ids = [];
  for (const seed of [1, 1, 2]) {
    const random = new Random(seed, "node");
    const node = new Node({ random: () => random.fraction() });
    const id = firstRpcId(node);
    assertEquals(node.rpc("n2", { type: "read" }, () => {}), id + 1);
    ids.push(id);
    await node.close();
  }
  assertEquals(ids[0], ids[1]);
  assert(ids[0] !== ids[2]);
});

Deno.test("the exercise's node and a TestNode count from 0, except after a restart", async () => {
  const testNode = () => new TestNode(() => {}, { init: false }).node;
  for (const create of [exerciseNode, testNode]) {
    for (const init of [{}, { id: 0 }, ...RESTARTS]) {
      const node = await create();
      const isRestart = (RESTARTS as object[]).includes(init);
      assertEquals(firstRpcId(node, init) === 1, !isRestart);
      await node.close();
    }
  }
});

Deno.test("a first id that the user has chosen holds after a restart too", async () => {
  for (
    const node of [
      new Node({ firstMsgId: 7 }),
      new TestNode(() => {}, { init: false, firstMsgId: 7 }).node,
      await exerciseNode("--first-msg-id", "7"),
    ]
  ) {
    assertEquals(firstRpcId(node, RESTARTS[0]), 8);
    await node.close();
  }
});
