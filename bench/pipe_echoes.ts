// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download it
/** Benchmarks of echo requests. */
import { quantile } from "npm:simple-statistics@8.0.1";
import { processCpuMs } from "./cpu.ts";
import type { Sample } from "./harness.ts";
import { echo, echoBytes } from "./requests.ts";
import { started } from "./started.ts";

const encoder = new TextEncoder();

/** Writes all requests as fast as the node reads them, and reads all replies. */
export async function pump(variant: string, count: number): Promise<Sample> {
  const input = echoBytes(count);
  const child = await started(variant);
  // Some programs load modules after `init`, which is not a cost of messages.
  child.exchange(encoder.encode(echo(0)));
  const [start, cpu, driver] = [
    performance.now(),
    child.cpuMs,
    processCpuMs(),
  ];
  const writing = child.write(input);
  await child.readLines(count);
  const ms = performance.now() - start;
  const sample = {
    "CPU, µs/message": (child.cpuMs - cpu) * 1000 / count,
    "throughput, messages/s": count / ms * 1000,
    "peak memory, MiB": child.memory.peak,
    "driver's CPU, µs/message": (processCpuMs() - driver) * 1000 / count,
  };
  await writing;
  await child.end();
  return sample;
}

/** Sends one request at a time. Also measures the time from the start of the process to its `init_ok`. */
export async function oneAtATime(
  variant: string,
  count: number,
): Promise<Sample> {
  const requests = Array.from(
    { length: count },
    (_, i) => encoder.encode(echo(i)),
  );
  const start = performance.now();
  const child = await started(variant);
  const startMs = performance.now() - start;
  const cpu = child.cpuMs;
  const times = requests.map((request) => {
    const before = performance.now();
    child.exchange(request);
    return (performance.now() - before) * 1000;
  });
  const sample = {
    "p50, µs": quantile(times, 0.5),
    "p99, µs": quantile(times, 0.99),
    "CPU, µs/message": (child.cpuMs - cpu) * 1000 / count,
    "start-up, ms": startMs,
  };
  await child.end();
  return sample;
}

/** Measures the CPU time per message for growing numbers of messages. */
export async function growth(variant: string): Promise<Sample> {
  const sample: Sample = {};
  for (const count of [1e4, 1e5, 1e6, 1e7]) {
    const part = Math.min(count, 1e6);
    const input = echoBytes(part);
    const child = await started(variant);
    const { cpuMs } = child;
    for (let sent = 0; sent < count; sent += part) {
      const writing = child.write(input);
      await child.readLines(part);
      await writing;
    }
    sample[`${count.toLocaleString("en")} messages; µs each`] =
      (child.cpuMs - cpuMs) * 1000 / count;
    await child.end();
  }
  return sample;
}
