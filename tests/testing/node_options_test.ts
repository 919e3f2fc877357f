/** Each option of a node has its effect in a `TestNode` and in a simulation. */
import { assertEquals } from "@std/assert";
import type { AnyNode, NodeOptions } from "../../lib/mod.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { smallRun } from "../support/sim/small_run.ts";

type Options = Omit<NodeOptions, "clock">;

/** An option's effect: the value that `observe` returns for an initialized node. */
interface Effect {
  options: Options;
  observe(node: AnyNode): unknown;
  expected: unknown;
}

const ASK = { type: "ask" };

/** Sends an RPC that nobody answers, and resolves with the error. */
const askInVain = (node: AnyNode, timeoutMs?: number) =>
  node.rpc("lin-tso", ASK, { timeoutMs }).catch((error) => error);

/** `inputGraceMs` needs a transport that can have unread input. */
const EFFECTS: Record<Exclude<keyof Options, "inputGraceMs">, () => Effect> = {
  rpcTimeoutMs: () => ({
    options: { rpcTimeoutMs: 30 },
    observe: async (node) => (await askInVain(node)).message,
    expected: "no reply from lin-tso within 30 ms",
  }),
  reapIntervalMs: () => ({
    options: { reapIntervalMs: 300 },
    async observe(node) {
      const sentAt = node.now();
      await askInVain(node, 10);
      return node.now() - sentAt > 100;
    },
    expected: true,
  }),
  replyLimitMs: () => ({
    options: { replyLimitMs: 70 },
    observe: (node) => node.replyLimitMs,
    expected: 70,
  }),
  maxPending: () => ({
    options: { maxPending: 0 },
    observe: async (node) => (await askInVain(node)).code,
    expected: 11,
  }),
  maxRunning: () => ({
    options: { maxRunning: 1 },
    async observe(node) {
      let count = 0;
      node.on("ask", () => node.sleep(10 + count++));
      const line = JSON.stringify({ src: "c1", dest: node.nodeId, body: ASK });
      node.receive(line);
      node.receive(line);
      await node.sleep(20);
      return count;
    },
    expected: 1,
  }),
  firstMsgId: () => ({
    options: { firstMsgId: 500 },
    observe: (node) => node.rpc("lin-tso", { type: "ts" }, () => {}),
    expected: 501, // `init_ok` has taken the first
  }),
  random: () => ({
    options: { random: () => 0.25 },
    observe: (node) => node.random(),
    expected: 0.25,
  }),
  log() {
    const levels: string[] = [];
    const log = (level: string) => levels.push(level);
    return { options: { log }, observe: () => levels, expected: ["info"] };
  },
  onReap() {
    const counts: number[] = [];
    return {
      options: { onReap: ({ count }) => counts.push(count) },
      observe: (node) => askInVain(node, 10).then(() => counts),
      expected: [1],
    };
  },
};

/** Functions that run a node for a second. */
const HOSTS = {
  "a TestNode": (setUp: (node: AnyNode) => void, options: Options) =>
    new TestNode(setUp, options).advance(1000),
  "a simulation": (setUp: (node: AnyNode) => void, nodeOptions: Options) =>
    smallRun({ nodes: 1, operations: 0, setUp, nodeOptions }).run(),
};

for (const [host, run] of Object.entries(HOSTS)) {
  for (const [name, createEffect] of Object.entries(EFFECTS)) {
    Deno.test(`${host} passes \`${name}\` on to its node`, async () => {
      const { options, observe, expected } = createEffect();
      let observed: unknown;
      await run((node) => {
        node.after(200, async () => observed = await observe(node));
      }, options);
      assertEquals(observed, expected);
    });
  }
}
