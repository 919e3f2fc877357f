/** The initial code in the editor: a simple node for each workload. */
import { baseWorkload } from "../runs.ts";

const ECHO = `import type { Node } from "@gyre/node";

// Called for each node of the cluster. A handler's result is the reply.
export function setUp(node: Node) {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}
`;

const CALLBACKS = `import type { Node } from "@gyre/node";

// Called for each node of the cluster. A handler's result is the reply.
export function setUp(node: Node) {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
  node.on("pending_count", () => ({ count: node.pendingCount }));

  // Sends an RPC that nobody waits for: its callback is pending until
  // the reply comes, or until it is reaped.
  node.on("send_fire_forget", ({ body }) => {
    node.rpc(body.target, body.payload, () => {}, { timeoutMs: 2000 });
    return { pending: node.pendingCount };
  });
}
`;

const BROADCAST = `import type { Node } from "@gyre/node";

// Tells all others at once, and never again: what gets lost is lost.
export function setUp(node: Node, { show }) {
  const known = new Set<number>();
  show(() => "knows " + known.size);

  node.on("topology", () => ({}));
  node.on("read", () => ({ messages: [...known] }));
  node.on("broadcast", ({ body }) => {
    known.add(body.message);
    for (const other of node.nodeIds) {
      if (other === node.nodeId) continue;
      node.rpc(other, { type: "tell", message: body.message }, () => {});
    }
    return {};
  });
  node.on("tell", ({ body }) => {
    known.add(body.message);
    return {};
  });
}
`;

const COUNTER = `import type { Node } from "@gyre/node";

// Keeps the counter in seq-kv. Does it lose updates?
export function setUp(node: Node) {
  const kv = node.kv("seq-kv");

  node.on("add", async ({ body }) => {
    const before = await kv.readOr("counter", 0);
    await kv.write("counter", before + body.delta);
    return {};
  });
  node.on("read", async () => ({ value: await kv.readOr("counter", 0) }));
}
`;

const SET = `import type { Node } from "@gyre/node";

// Each node keeps its own set, and tells nobody: that can't be enough.
export function setUp(node: Node, { show }) {
  const known = new Set<number>();
  show(() => "knows " + known.size);

  node.on("add", ({ body }) => {
    known.add(body.element);
    return {};
  });
  node.on("read", () => ({ value: [...known] }));
}
`;

const IDS = `import type { Node } from "@gyre/node";

// Unique as long as there is one node only.
export function setUp(node: Node) {
  let next = 0;
  node.on("generate", () => ({ id: next++ }));
}
`;

const REGISTER = `import type { Node } from "@gyre/node";

// Leaves it all to Maelstrom's lin-kv.
export function setUp(node: Node) {
  for (const type of ["read", "write", "cas"]) {
    node.on(type, async ({ body }) => {
      const { msg_id, ...request } = body;
      const { value } = await node.rpc("lin-kv", request);
      return { value };
    });
  }
}
`;

const KAFKA = `import type { Node } from "@gyre/node";

// Each node keeps logs of its own: others don't know of them.
export function setUp(node: Node) {
  const logs: Record<string, number[]> = {};
  const committed: Record<string, number> = {};

  node.on("send", ({ body }) => {
    const log = logs[body.key] ??= [];
    return { offset: log.push(body.msg) - 1 };
  });
  node.on("poll", ({ body }) => {
    const msgs: Record<string, [number, number][]> = {};
    for (const [key, from] of Object.entries<number>(body.offsets)) {
      const log = logs[key] ?? [];
      msgs[key] = log.map((msg, offset): [number, number] => [offset, msg])
        .slice(from);
    }
    return { msgs };
  });
  node.on("commit_offsets", ({ body }) => {
    Object.assign(committed, body.offsets);
    return {};
  });
  node.on("list_committed_offsets", ({ body }) => ({
    offsets: Object.fromEntries(
      body.keys.filter((key) => key in committed)
        .map((key) => [key, committed[key]]),
    ),
  }));
}
`;

const TXN = `import type { Node } from "@gyre/node";

// Each node has registers of its own: nothing is replicated.
export function setUp(node: Node) {
  const registers: Record<string, number> = {};

  node.on("txn", ({ body }) => ({
    txn: body.txn.map(([f, key, value]) => {
      if (f === "w") registers[key] = value;
      return [f, key, registers[key] ?? null];
    }),
  }));
}
`;

const LISTS = `import type { Node } from "@gyre/node";

// Each node has lists of its own: nothing is replicated.
export function setUp(node: Node) {
  const lists: Record<string, number[]> = {};

  node.on("txn", ({ body }) => ({
    txn: body.txn.map(([f, key, value]) => {
      const list = lists[key] ??= [];
      if (f === "append") list.push(value);
      return [f, key, f === "r" ? [...list] : value];
    }),
  }));
}
`;

/** Returns the example for a workload, or the echo node if it has none. */
export function exampleOf(workload: string): string {
  return EXAMPLES[baseWorkload(workload)] ?? ECHO;
}

/** The examples, by workload. */
const EXAMPLES: Readonly<Record<string, string>> = {
  callbacks: CALLBACKS,
  echo: ECHO,
  "unique-ids": IDS,
  broadcast: BROADCAST,
  "g-set": SET,
  "g-counter": COUNTER,
  "pn-counter": COUNTER,
  "lin-kv": REGISTER,
  kafka: KAFKA,
  "txn-rw-register": TXN,
  "txn-list-append": LISTS,
};
