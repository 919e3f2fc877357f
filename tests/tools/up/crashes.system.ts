/** Nodes that crash under load. */
import { assert, assertEquals } from "@std/assert";
import { Load } from "./load.ts";
import { type Client, client, KV, retry, Server, test, Up } from "./support.ts";

const NODES = ["n1", "n2", "n3"];

/** The state of Raft that the node `nodes/kv.ts` returns. */
interface State {
  id: string;
  pid: number;
  role: string;
  term: number;
}

/** The state of each node, once all are running and have the same term. */
async function states({ node }: Client): Promise<State[]> {
  return await retry(async () => {
    const states = await Promise.all(NODES.map(async (id) => {
      await node.rpc(id, { type: "cas", key: "none", from: 0, to: 0 })
        .catch((error) => assertEquals(error.code, 20));
      return { id, ...await node.rpc<Omit<State, "id">>(id, { type: "raft" }) };
    }));
    assertEquals(new Set(states.map(({ term }) => term)).size, 1);
    assertEquals(states.filter(({ role }) => role === "leader").length, 1);
    return states;
  });
}

test("after kill -9 of each node, lin-kv is linearizable, and only a leader's crash changes the term", async () => {
  await using server = await Server.start();
  await using _up = await Up.start(["--nats", server.address, "--", ...KV]);
  await using c1 = await client(server.address);
  await states(c1);
  const load = new Load(server.address, NODES);
  for (const id of NODES) {
    const before = (await states(c1)).find((state) => state.id === id)!;
    Deno.kill(before.pid, "SIGKILL");
    const after = await retry(async () => {
      const state = (await states(c1)).find((state) => state.id === id)!;
      assert(state.pid !== before.pid);
      return state;
    });
    const wasLeader = before.role === "leader";
    assertEquals(
      after.term > before.term,
      wasLeader,
      `${id}, ${before.role}: term ${before.term}, then ${after.term}`,
    );
  }
  await load.check();
});
