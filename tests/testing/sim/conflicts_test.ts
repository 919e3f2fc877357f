/** The simulator's own requests after the load must not fail by conflict with each other. */
import { assertEquals } from "@std/assert";
import { ErrorCode, RpcError } from "../../../lib/mod.ts";
import {
  type AnyNode,
  Simulation,
  type SimulationOptions,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";

const WORKLOAD: Workload = {
  generate: () => ({ f: "txn" }),
  request: ({ f }) => ({ type: f }),
  probe: () => [{ f: "txn" }, { f: "txn" }],
  final: () => [{ f: "txn" }, { f: "txn" }],
  check: () => [],
};

/** Returns the set-up of nodes whose transactions all abort if any two overlap. */
function abortingNodes(code: number, durationMs: number) {
  const open = new Set<{ isAborted: boolean }>();
  return (node: AnyNode) =>
    node.on("txn", async () => {
      const txn = { isAborted: open.size > 0 };
      for (const rival of open) rival.isAborted = true;
      open.add(txn);
      await node.sleep(durationMs);
      open.delete(txn);
      if (txn.isAborted) throw new RpcError(code, "conflict");
      return {};
    });
}

function run(options: Omit<SimulationOptions, "seed">) {
  const basics = {
    seed: 1,
    workload: WORKLOAD,
    operations: 1,
    durationMs: 100,
  };
  return new Simulation({ ...basics, ...options }).run();
}

Deno.test("conflicts: correct nodes complete their probes and all final operations", async () => {
  for (const code of [11, 13, 14, 22, 30]) {
    for (const nodes of [2, 5]) {
      for (const durationMs of [1, 100, 500]) {
        const setUp = abortingNodes(code, durationMs);
        const { reasons, history } = await run({ setUp, nodes, clients: 2 });
        const finals = history.filter(({ final }) => final);
        assertEquals(reasons, []);
        assertEquals(
          finals.map(({ node, status }) => `${node} ${status}`),
          Array.from({ length: 2 * nodes }, (_, i) => `n${i >> 1} ok`),
        );
      }
    }
  }
});

Deno.test("conflicts: a run is undecided if a final operation gets a conflict on every node", async () => {
  const outcomeOf = async (code: number) => {
    const setUp = (node: AnyNode) =>
      node.on("txn", ({ body }) => {
        if (body["key"] === "locked") throw new RpcError(code, "no");
        return {};
      });
    const workload: Workload = {
      ...WORKLOAD,
      request: ({ f, key }) => ({ type: f, key }),
      final: () => [{ f: "txn", key: "free" }, { f: "txn", key: "locked" }],
    };
    return (await run({ setUp, workload })).outcome;
  };
  assertEquals(await outcomeOf(ErrorCode.txnConflict), "undecided");
  assertEquals(await outcomeOf(ErrorCode.keyDoesNotExist), "pass");
});

Deno.test("needsAllNodes: all nodes are probed, and none is down then", async () => {
  const setUp = (node: AnyNode) => {
    node.on("ping", () => ({}));
    node.on("txn", async () => {
      await Promise.all(node.peers.map((id) => node.rpc(id, { type: "ping" })));
      return {};
    });
  };
  const resultOf = async (needsAllNodes: boolean, options = {}) => {
    const { violations, history } = await run({
      setUp,
      workload: { ...WORKLOAD, needsAllNodes },
      faults: ["crash"],
      ...options,
    });
    const probed = history.filter(({ probe }) => probe).map(({ node }) => node);
    return [violations[0]?.check, new Set(probed).size];
  };
  assertEquals(await resultOf(false), ["progress", 2]);
  assertEquals(await resultOf(true), [undefined, 3]);
  assertEquals(await resultOf(true, { needs: 1 }), ["progress", 1]);
});
