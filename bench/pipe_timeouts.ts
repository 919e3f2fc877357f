// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download it
/** Benchmarks of timeouts: how late they are, and whether replies in time are missed. */
import { quantile } from "npm:simple-statistics@8.0.1";
import { IN_ALL, MS_AT_MOST, type Sample } from "./harness.ts";
import { load } from "./load.ts";
import { nodes, run } from "./nodes.ts";
import { Child } from "./process.ts";
import { echo, echoBytes, fireForget, init, line } from "./requests.ts";
import { answered } from "./pipe_rpcs.ts";
import { ask, sleep, started } from "./started.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** The input while timeouts are measured: batches of probes and echo requests, with pauses. */
export const inputs: Record<
  string,
  { batch: number; echoes: number; pauseMs: number }
> = {
  idle: { batch: 20, echoes: 0, pauseMs: 100 },
  trickle: { batch: 1, echoes: 0, pauseMs: 5 },
  pumped: { batch: 1, echoes: 1000, pauseMs: 0 },
};

/** Compares the delay of timeouts with that of a bare `setTimeout` in the same process. */
export async function lateness(load: string, probes: number): Promise<Sample> {
  const child = await Child.start([...run, "bench/timeouts.ts"]);
  child.exchange(init);
  const probe = line({ type: "probe", delay: 50 });
  const { batch, echoes, pauseMs } = inputs[load]!;
  const input = encoder.encode(probe.repeat(batch) + echo(0).repeat(echoes));
  const batches = Math.ceil(probes / batch);
  const reading = child.readLines(batches * (batch + echoes));
  for (let i = 0; i < batches; i++) {
    await child.write(input);
    await sleep(pauseMs);
  }
  await reading;
  const expected = batches * batch;
  let rpc: number[];
  let bare: number[];
  const giveUpAt = performance.now() + 30_000;
  do { // until the last timeouts have occurred
    if (performance.now() > giveUpAt) {
      throw new Error("not all timeouts occurred within 30 s");
    }
    await sleep(100);
    ({ rpc, bare } = ask<{ rpc: number[]; bare: number[] }>(child, "lateness"));
  } while (rpc.length < expected || bare.length < expected);
  await child.end();
  const sample: Sample = { "earliest, ms": Math.min(...rpc) };
  for (const [name, p] of [["p50", 0.5], ["p99", 0.99]] as const) {
    sample[`RPC ${name}, ms`] = quantile(rpc, p);
    sample[`setTimeout ${name}, ms`] = quantile(bare, p);
    sample[`RPC ÷ setTimeout ${name}`] = quantile(rpc, p) / quantile(bare, p);
  }
  return sample;
}

/** The number of busy processes beside the node. */
export const busyProcesses: Record<string, number> = {
  "idle machine": 0,
  "5 busy processes": 5,
  "14 busy processes": 14,
};

/** Measures RPCs that all get a reply, and one that gets none, on a busy machine. */
export async function busy(variant: string, count: number): Promise<Sample> {
  const unload = load(busyProcesses[variant]!);
  try {
    const { reaped } = await answered("gyre", count, { overtake: false });
    return {
      [`answered, but timed out, ${IN_ALL}`]: reaped!,
      [`late with a full pipe, ${MS_AT_MOST}`]: await lateMs("gyre", fullPipe),
    };
  } finally {
    unload();
  }
}

const TIMEOUT_MS = 300;

/** Waits until a time, the last 2 ms without yielding the processor. */
async function until(time: number): Promise<void> {
  await sleep(time - performance.now() - 2);
  while (performance.now() < time);
}

/** Sends an RPC. Returns its `msg_id`, and the earliest time that its deadline can have. */
function sendRpc(
  child: Child,
  timeoutMs: number,
): { id: number; deadline: number } {
  const deadline = performance.now() + timeoutMs;
  const output = decoder.decode(child.exchange(encoder.encode(fireForget(0))));
  const [rpc, reply] = output.split("\n");
  if (reply === "") child.exchange(new Uint8Array());
  return { id: JSON.parse(rpc!).body.msg_id, deadline };
}

/** Acts on a node whose RPC has a deadline. Returns the time from which its last timeout is late. */
type Disturbance = (child: Child, deadline: number) => Promise<number>;

/** Writes text 10 ms before the deadline. */
function writes(text: string): Disturbance {
  const bytes = encoder.encode(text);
  return async (child, deadline) => {
    child.discardOutput();
    await until(deadline - 10);
    await child.write(bytes);
    return deadline;
  };
}

/** Keeps the pipe full until a time. */
async function flood(child: Child, end: number, batch: number): Promise<void> {
  const input = echoBytes(batch);
  child.discardOutput();
  while (performance.now() < end) await child.write(input);
}

/** A second RPC expires while the first one waits for the input. */
const fullPipe: Disturbance = async (child) => {
  await sleep(100);
  const { deadline } = sendRpc(child, TIMEOUT_MS);
  await flood(child, deadline + 4500, 10_000);
  return deadline;
};

const DISTURBANCES: Record<string, Disturbance> = {
  "nothing": writes(""),
  "a large line": writes(
    line({ type: "echo", msg_id: 1, echo: "x".repeat(60_000) }),
  ),
  "half a line": writes(echo(0).slice(0, 30)),
  "a burst that has ended": async (child, deadline) => {
    await flood(child, deadline - 10, 700);
    return deadline;
  },
  "SIGSTOP": async (child, deadline) => {
    child.signal("SIGSTOP");
    await until(deadline + 500);
    child.signal("SIGCONT");
    return performance.now();
  },
  "a full pipe": fullPipe,
};

/** Returns the delay of a timeout. The reaper's log line shows it without further input. */
async function lateMs(variant: string, disturb: Disturbance): Promise<number> {
  let loggedAt = 0;
  const child = await Child.start(
    [...nodes[variant]!.command, `--rpc-timeout=${TIMEOUT_MS}`],
    () => loggedAt = performance.now(),
  );
  child.exchange(init);
  const from = await disturb(child, sendRpc(child, TIMEOUT_MS).deadline);
  while (loggedAt < from) await sleep(10);
  const ms = loggedAt - from;
  await child.end();
  return ms;
}

/** Measures the delay of a timeout after each disturbance. */
export async function onTime(variant: string): Promise<Sample> {
  const sample: Sample = {};
  for (const [name, disturb] of Object.entries(DISTURBANCES)) {
    sample[`${name}, ${MS_AT_MOST}`] = await lateMs(variant, disturb);
  }
  return sample;
}

/** Counts RPCs that time out although their replies were readable 5 ms before their deadlines. */
export async function inTime(variant: string, count: number): Promise<Sample> {
  let [readable, missed] = [0, 0];
  for (const state of ["cold", "warm", "stopped"]) {
    const child = await started(variant, "--rpc-timeout=20");
    for (let i = 0; state === "warm" && i < 600; i++) {
      child.exchange(encoder.encode(echo(i)));
    }
    let reapedBefore = 0;
    for (let i = 0; i < count; i++) {
      const { id, deadline } = sendRpc(child, 20);
      const reply = encoder.encode(
        line({ type: "echo_ok", in_reply_to: id }, "n2"),
      );
      if (state === "stopped") child.signal("SIGSTOP");
      await until(deadline - 5.5);
      child.writeSync(reply);
      const wasReadable = performance.now() <= deadline - 5;
      await sleep(10 + Math.random() * 30);
      if (state === "stopped") child.signal("SIGCONT");
      const { reaped } = ask<{ reaped: number }>(child, "stats");
      if (wasReadable) readable++;
      if (wasReadable && reaped > reapedBefore) missed++;
      reapedBefore = reaped;
    }
    await child.end();
  }
  return {
    [`readable in time, ${IN_ALL}`]: readable,
    [`timed out, ${IN_ALL}`]: missed,
  };
}
