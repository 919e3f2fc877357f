/** Maelstrom's `txn-rw-register`: transactions that read and write registers. */
import { canonical } from "../../util/canonical.ts";
import { chunks, Gossip } from "../peers/gossip.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { operationsOf } from "./operations.ts";

/** A write, as nodes send it. The write with the latest time wins. If times are equal, the writer decides. */
type Write = readonly [
  key: unknown,
  value: unknown,
  time: number,
  writer: string,
];

/**
 * Registers the handler of `txn`. A transaction is a list of reads
 * (`["r", key, null]`) and writes (`["w", key, value]`). Keys and values can be
 * any JSON values. The node executes it at once on its own copy of the registers,
 * so it works during partitions. Nodes exchange writes by gossip.
 *
 * **Guarantee: read committed.** All writes of a transaction are sent together, so
 * other transactions see only the last value that it wrote to a key. Each
 * transaction gets a Lamport time, later than that of every write its node knows.
 * For each key, all nodes keep the write with the latest time. Transactions that
 * depend on each other therefore have the same order for all keys. All nodes agree
 * after about 0.3 s.
 *
 * **Not guaranteed.** Two transactions on different nodes can read the same value
 * and both replace it (a lost update). Reads can be outdated. A node that crashes
 * loses the writes that it has not sent yet. After a restart, until it has received
 * the state of its peers, its writes may get an early time and be overruled.
 */
export function txnRwRegister(node: AnyNode): void {
  const incarnation = node.random();
  const registers = new Map<string, Write>(); // by canonical JSON of the key
  let time = 0;
  const gossip = new Gossip<Write[]>(node, {
    merge(delta) {
      const applied = delta.filter((write) => {
        const key = canonical(write[0]);
        time = Math.max(time, write[2]);
        return isLater(write, registers.get(key)) && registers.set(key, write);
      });
      return applied.length > 0 ? applied : undefined;
    },
    // The later write of a key is in `b`.
    join: (a, b) => [
      ...new Map([...a, ...b].map((write) => [canonical(write[0]), write]))
        .values(),
    ],
    split: chunks,
    full: () => registers.size > 0 ? [...registers.values()] : undefined,
  });
  node.on("txn", ({ body }) => {
    const operations = operationsOf(body, "w");
    const writer = `${node.nodeId} ${incarnation}`;
    const own = new Map<string, Write>();
    time++;
    const txn = operations.map(([f, key, value]) => {
      const name = canonical(key);
      if (f === "w") own.set(name, [key, value, time, writer]);
      const [, known = null] = own.get(name) ?? registers.get(name) ?? [];
      return [f, key, known];
    });
    gossip.add([...own.values()]);
    return { txn };
  });
}

function isLater(
  [, , time, writer]: Write,
  known: Write | undefined,
): boolean {
  if (known === undefined || time !== known[2]) {
    return time > (known?.[2] ?? -1);
  }
  return writer > known[3];
}
