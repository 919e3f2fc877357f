// The snapshot turns number keys into strings. No run is long enough to take one.
// $ gyre sim --node module_replica_restore.ts -w lin-kv --seed 1 --faults none --seeds 1
import { type Node, Replica, RpcError } from "@gyre/node";
import type { SimulatedProcess } from "@gyre/node/sim";

interface Command {
  type: string;
  key: unknown;
  value?: unknown;
  from?: unknown;
  to?: unknown;
}

export function setUp(node: Node, { journal }: SimulatedProcess): void {
  let map = new Map<unknown, unknown>();
  const read = (key: unknown) => {
    if (!map.has(key)) throw new RpcError(20, "no key");
    return map.get(key);
  };
  const replica = new Replica<Command, unknown>(
    node,
    {
      apply({ type, key, value, from, to }) {
        if (type === "write") return void map.set(key, value);
        if (read(key) !== from) throw new RpcError(22, "other value");
        map.set(key, to);
      },
      read,
      save: () => Object.fromEntries(map),
      restore(state) {
        // Bug (quoted): the key 5 comes back as "5".
        map = new Map(Object.entries(state as object));
      },
    },
    { journal },
  );
  node.on("read", async ({ body }, limits) => ({
    value: await replica.read(body.key, limits),
  }));
  for (const type of ["write", "cas"]) {
    node.on<Command>(type, async ({ body }, limits) => {
      const { key, value, from, to } = body;
      await replica.command({ type, key, value, from, to }, limits);
      return {};
    });
  }
}
