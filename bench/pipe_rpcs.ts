/** Benchmarks of RPCs that are answered, lost or pending. */
import { processCpuMs } from "./cpu.ts";
import type { Sample } from "./harness.ts";
import type { Child } from "./process.ts";
import { fireForget, lines } from "./requests.ts";
import { ask, sleep, started } from "./started.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** The counters that the benchmarks use. */
interface Stats {
  pending: number;
  reaped?: number;
}

/** Sends RPCs that never get a reply, and waits up to 5 s until they are reaped. */
async function lose(child: Child, count: number): Promise<Stats> {
  const writing = child.write(lines(count, fireForget));
  await child.readLines(2 * count); // the RPCs, and the replies to the requests
  await writing;
  const idleFrom = performance.now();
  let stats: Stats;
  do {
    await sleep(50);
    stats = ask(child, "stats");
  } while (stats.pending > 0 && performance.now() - idleFrom < 5000);
  return stats;
}

/** Measures the CPU time of lost RPCs. A short timeout allows many rounds. */
export async function reapedSoon(
  variant: string,
  count: number,
): Promise<Sample> {
  const child = await started(variant, "--rpc-timeout", "200");
  const { cpuMs } = child;
  const { reaped } = await lose(child, count);
  const sample = { "CPU, µs/RPC": (child.cpuMs - cpuMs) * 1000 / count };
  await child.end();
  if (reaped !== count) {
    throw new Error(`${reaped} of ${count} RPCs were reaped`);
  }
  return sample;
}

/** Measures the CPU time of lost RPCs, and the memory that they leave behind. */
export async function lost(variant: string, count: number): Promise<Sample> {
  const child = await started(variant);
  const [cpu, before] = [child.cpuMs, child.memory.now];
  const stats = await lose(child, count);
  const [cpuEnd, reaped] = [child.cpuMs, child.memory];
  await sleep(5000);
  const sample: Sample = {
    "CPU, µs/RPC": (cpuEnd - cpu) * 1000 / count,
    "memory before, MiB": before,
    "at the peak, MiB": reaped.peak,
    "after the reap, MiB": reaped.now,
    "5 s later, MiB": child.memory.now,
    "kept, bytes/RPC": (child.memory.now - before) * 2 ** 20 / count,
    "left pending": stats.pending,
  };
  await child.end();
  return sample;
}

/** Measures an idle node with pending RPCs, none of which is due for a minute. */
export async function idle(variant: string, count: number): Promise<Sample> {
  const child = await started(variant, "--rpc-timeout", "60000");
  const writing = child.write(lines(count, fireForget));
  await child.readLines(2 * count); // the RPCs, and the replies to the requests
  await writing;
  const sample: Sample = {};
  for (const which of ["first", "next"]) {
    const { cpuMs } = child;
    await sleep(10_000);
    sample[`CPU of the ${which} 10 s, ms`] = child.cpuMs - cpuMs;
  }
  const { pending } = ask<Stats>(child, "stats");
  if (pending !== count) throw new Error(`${pending} RPCs are pending`);
  await child.end();
  return sample;
}

const FIRE_FORGET_BYTES = fireForget(0).length;

/** Plays node n2: replies to the RPCs in the output of the node. */
class Answerer {
  #tail = "";

  /** Returns the replies to the RPCs in a chunk of output, and the number of other lines. */
  answer(chunk: Uint8Array): { answers: string; rpcs: number; others: number } {
    const text = this.#tail + decoder.decode(chunk);
    const end = text.lastIndexOf("\n") + 1;
    this.#tail = text.slice(end);
    let answers = "";
    let rpcs = 0;
    let lines = 0;
    for (const line of text.slice(0, end).split("\n")) {
      if (line === "") continue;
      lines++;
      if (!line.includes('"dest":"n2"')) continue;
      const id = line.match(/"msg_id":(\d+)/)![1];
      answers +=
        `{"src":"n2","dest":"n1","body":{"type":"echo_ok","in_reply_to":${id},"echo":"lost"}}\n`;
      rpcs++;
    }
    return { answers, rpcs, others: lines - rpcs };
  }
}

/** The moment at which the node gets the replies. */
interface Answering {
  /** Maximum number of RPCs without a reply. */
  inFlight?: number;
  /** Whether replies are written before the remaining requests. */
  overtake: boolean;
}

/** Sends RPCs that all get a reply. */
export async function answered(
  variant: string,
  count: number,
  { inFlight = count, overtake }: Answering,
): Promise<Sample> {
  const input = lines(count, fireForget);
  const child = await started(variant);
  const { cpuMs, memory } = child;
  const driverMs = processCpuMs();
  const answerer = new Answerer();
  /** Replies to write. They are encoded early: encoding all at once would leave the pipe empty. */
  const answers: Uint8Array[] = [];
  let rpcs = 0; // seen, and answered
  let others = 0; // replies to requests
  let sent = 0;
  let wake = () => {};

  async function write(): Promise<void> {
    for (let done = 0; done < count;) {
      const most = Math.min(count, others + inFlight, sent + 500);
      if (answers.length > 0 && (overtake || sent === most)) {
        done = rpcs;
        for (const bytes of answers.splice(0)) await child.write(bytes);
      } else if (sent < most) {
        const from = sent * FIRE_FORGET_BYTES;
        sent = most;
        await child.write(input.subarray(from, sent * FIRE_FORGET_BYTES));
      } else await new Promise<void>((resolve) => wake = resolve);
    }
  }

  const writing = write();
  while (rpcs < count || others < count) {
    const chunk = await child.read();
    if (chunk === undefined) throw new Error("the process has ended");
    const found = answerer.answer(chunk);
    rpcs += found.rpcs;
    others += found.others;
    if (found.rpcs > 0) answers.push(encoder.encode(found.answers));
    wake();
  }
  await writing;
  const { reaped } = ask<Stats>(child, "stats"); // handled after the last reply
  const sample: Sample = {
    "CPU, µs/RPC": (child.cpuMs - cpuMs) * 1000 / count,
    ...(reaped === undefined ? {} : { reaped }),
    "memory before, MiB": memory.now,
    "at the peak, MiB": child.memory.peak,
    "driver's CPU, µs/RPC": (processCpuMs() - driverMs) * 1000 / count,
  };
  await child.end();
  return sample;
}
