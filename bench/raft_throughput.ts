/** Measures the throughput of `lin-kv` nodes that share a thread and exchange lines directly. */
import type * as gyre from "../lib/mod.ts";
import { threadCpuMs } from "./cpu.ts";

/** The number of requests in flight. */
export const AT_ONCE = 300;

/** The version of Gyre to measure. */
export type Library = Pick<typeof gyre, "Node" | "linKv">;

export function quantile(values: readonly number[], part: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))]!;
}

/** Half writes, half reads. Each read asks for the key of the write before it. */
export function requestOf(
  number: number,
  toValue: (number: number) => unknown = (number) => number,
): object {
  const key = Math.floor(number / 2) % 50;
  return number % 2 === 0
    ? { type: "write", key, value: toValue(number) }
    : { type: "read", key };
}

/**
 * Measures operations per second of CPU time, and their median and 99th percentile
 * in ms of CPU time.
 *
 * @param count The number of nodes.
 * @param toValue Returns the value that the request with this number writes.
 * @param options The options of the replicas.
 */
export async function throughput(
  { Node, linKv }: Library,
  count: number,
  toValue?: (number: number) => unknown,
  options: gyre.ReplicaOptions = {},
): Promise<number[]> {
  const nodes = new Map<string, gyre.Node>();
  const ids = Array.from({ length: count }, (_, i) => `n${i}`);
  let startedAt = 0;
  const took: number[] = [];
  const deliver = (line: string) => {
    const { dest } = JSON.parse(line);
    const node = nodes.get(dest);
    if (node) queueMicrotask(() => node.receive(line));
    else took.push(threadCpuMs() - startedAt);
  };
  for (const id of ids) {
    const node = new Node();
    nodes.set(id, node);
    node.connect({ send: deliver });
    linKv(node, options);
  }
  const ask = (dest: string, body: object) =>
    nodes.get(dest)!.receive(JSON.stringify({ id: 0, src: "c", dest, body }));
  for (const id of ids) {
    ask(id, { type: "init", msg_id: 0, node_id: id, node_ids: ids });
  }
  const answered = async (count: number) => {
    while (took.length < count) await new Promise((done) => setTimeout(done));
  };
  await answered(count);
  let msg_id = 1;
  const rounds = async (rounds: number) => {
    took.length = 0;
    const before = threadCpuMs();
    for (let round = 1; round <= rounds; round++) {
      startedAt = threadCpuMs();
      for (let i = 0; i < AT_ONCE; i++) {
        ask(ids[i % count]!, { ...requestOf(i, toValue), msg_id: msg_id++ });
      }
      await answered(round * AT_ONCE);
    }
    return threadCpuMs() - before;
  };
  await rounds(20); // until then the cluster begins, and its code is compiled
  const ms = await rounds(200);
  await Promise.all([...nodes.values()].map((node) => node.close()));
  return [
    Math.round(took.length / ms * 10) * 100,
    ...[0.5, 0.99].map((part) => quantile(took, part)),
  ];
}
