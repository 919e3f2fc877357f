/**
 * One round of `bench/pending.ts` in a process of its own:
 * `pending_run.ts VARIANT COUNT` prints the sample as JSON. Needs
 * `--v8-flags=--expose-gc`.
 */
import { PendingRpcs } from "../lib/core/rpc/pending_rpcs.ts";
import { processCpuMs, threadCpuMs } from "./cpu.ts";
import type { Sample } from "./harness.ts";
import { bytesInUse } from "./memory.ts";

/** Calls between two readings of the clock. */
const GROUP = 32;
const TIMEOUT_MS = 2000;
/** A prime: multiples of it modulo the count are in pseudorandom order. */
const STEP = 611_953;

const [variant, countText] = Deno.args;
const count = Number(countText);
const callback = () => {};

/** Keeps callbacks by RPC id. */
interface Table {
  register(id: number): void;
  settle(id: number): void;
}

function gyre(): Table {
  const pending = new PendingRpcs(16_000_000, (error) => {
    throw error;
  });
  const reply = { src: "n2", dest: "n1", body: { type: "x", in_reply_to: 0 } };
  return {
    register: (id) =>
      pending.register(id, "n2", id / 1000, TIMEOUT_MS, callback),
    settle(id) {
      reply.body.in_reply_to = id;
      pending.settle(reply);
    },
  };
}

function map(): Table {
  const callbacks = new Map<number, () => void>();
  return {
    register: (id) => callbacks.set(id, callback),
    settle(id) {
      callbacks.get(id)!();
      callbacks.delete(id);
    },
  };
}

/** Calls a function `count` times. Returns the CPU time of the slowest group of calls, in ms. */
function longest(call: (i: number) => void): number {
  let longestMs = 0;
  for (let i = 0; i < count;) {
    const startMs = threadCpuMs();
    for (const end = Math.min(i + GROUP, count); i < end; i++) call(i);
    longestMs = Math.max(longestMs, threadCpuMs() - startMs);
  }
  return longestMs;
}

const table = variant === "gyre" ? gyre() : map();
let id = 0;
for (; id < 1000; id++) { // for the compiler
  table.register(id);
  table.settle(id);
}
const before = bytesInUse();
let cpuMs = -processCpuMs();
const first = id;
const longestMs = longest((i) => table.register(first + i));
cpuMs += processCpuMs();
const full = bytesInUse();
cpuMs -= processCpuMs();
const longestSettleMs = longest((i) => table.settle(first + i * STEP % count));
cpuMs += processCpuMs();
const after = bytesInUse();
const sample: Sample = {
  "pending, bytes each": (full - before) / count,
  "settled, bytes each": (after - before) / count,
  "register and settle, ns": cpuMs * 1e6 / count,
  "longest register, ms": longestMs,
  "longest settle, ms": longestSettleMs,
};
console.log(JSON.stringify(sample));
