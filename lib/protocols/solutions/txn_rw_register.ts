/** Maelstrom's `txn-rw-register`: transactions that read and write registers. */
import { canonical } from "../../util/canonical.ts";
import { trusted } from "../../util/trusted.ts";
import { chunks, Gossip } from "../peers/gossip.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { readOperations } from "./operations.ts";

/**
 * A write in the format that nodes gossip. The write with the highest Lamport time
 * wins, and the greater `writer` breaks a tie.
 */
type Write = readonly [
  key: unknown,
  value: unknown,
  time: number,
  writer: string,
];

/**
 * Registers the handler of `txn`. A transaction is a list of reads (`["r", key,
 * null]`) and writes (`["w", key, value]`). Keys and values can be any JSON values.
 * The node executes each transaction immediately on its own copy of the registers,
 * so it stays available during partitions. Nodes exchange writes by gossip.
 *
 * **Guarantee: read committed.** A transaction publishes its writes when it ends,
 * and other transactions see only the last value that it wrote to a key. Each
 * transaction gets a Lamport time, which is later than any write that its node has
 * seen. For each key, all nodes keep the write with the latest time. Transactions
 * that depend on each other therefore have the same order for all keys. Without
 * faults, all nodes agree after about 0.3 s.
 *
 * **Not guaranteed.** Two transactions on different nodes can read the same value
 * and both replace it (a lost update). Reads can be stale. A node that crashes
 * loses the writes that it has not sent yet. After a restart, until it has received
 * the state of its peers, its writes may get a low Lamport time and lose to older
 * writes.
 */
export function txnRwRegister(node: AnyNode): void {
  // Distinguishes this process from the node's processes before a restart.
  const incarnation = node.random();
  /** The winning write of each key, by the key's canonical JSON. */
  const registers = new Map<string, Write>();
  let lamportTime = 0;
  const gossip = new Gossip<Write[]>(
    node,
    trusted({
      merge(writes) {
        const applied: Write[] = [];
        for (const write of writes) {
          const [key, , time] = write;
          lamportTime = Math.max(lamportTime, time);
          const keyJson = canonical(key);
          const current = registers.get(keyJson);
          if (current && !isLater(write, current)) continue;
          registers.set(keyJson, write);
          applied.push(write);
        }
        return applied.length > 0 ? applied : undefined;
      },
      join: (older, newer) => keepLastPerKey([...older, ...newer]),
      split: chunks,
      full: () => registers.size > 0 ? [...registers.values()] : undefined,
    }),
  );
  node.on("txn", ({ body }) => {
    const operations = readOperations(body, "w");
    const writer = `${node.nodeId} ${incarnation}`;
    const ownWrites = new Map<string, Write>();
    lamportTime++;
    const txn = operations.map(([type, key, value]) => {
      const keyJson = canonical(key);
      if (type === "w") {
        ownWrites.set(keyJson, [key, value, lamportTime, writer]);
        return [type, key, value];
      }
      const latestWrite = ownWrites.get(keyJson) ?? registers.get(keyJson);
      if (latestWrite === undefined) return [type, key, null];
      const [, latestValue] = latestWrite;
      return [type, key, latestValue];
    });
    // This also applies the writes locally, because `add` calls `merge`.
    gossip.add([...ownWrites.values()]);
    return { txn };
  });
}

function isLater(write: Write, other: Write): boolean {
  const [, , time, writer] = write;
  const [, , otherTime, otherWriter] = other;
  return time === otherTime ? writer > otherWriter : time > otherTime;
}

/**
 * Drops superseded writes. `merge` passes on only winning writes, so the last
 * write to a key is also the latest.
 */
function keepLastPerKey(writes: readonly Write[]): Write[] {
  const byKey = new Map<string, Write>();
  for (const write of writes) {
    const [key] = write;
    byKey.set(canonical(key), write);
  }
  return [...byKey.values()];
}
