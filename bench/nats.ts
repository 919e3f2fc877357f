/** Measures echo over NATS, beside the NATS client's own `request`. */
import { connect as connectRaw } from "@nats-io/transport-node";
import { TextLineStream } from "@std/streams/text-line-stream";
import { findProgram } from "../lib/tools/process/find_program.ts";
import { Node } from "../lib/mod.ts";
import { connect } from "../lib/protocols/nats/node.ts";
import { startServer } from "../lib/tools/up/server.ts";
import { processCpuMs } from "./cpu.ts";
import type { Prepared, Sample, Suite } from "./harness.ts";

/** Requests in flight, and how many of them a round sends. */
const LOADS = { 1: 1000, 64: 50_000 } as const;
const variants = ["NATS request", "Gyre", "Gyre, started by gyre up"];

/** Keeps a number of requests in flight. Returns how many are answered per second, and this process's CPU time. */
async function rate(
  inFlight: number,
  count: number,
  request: (text: string) => Promise<unknown>,
): Promise<{ perSecond: number; cpuUs: number }> {
  let sent = 0;
  const start = performance.now();
  const startCpu = processCpuMs();
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (sent < count) {
      const text = `please echo ${sent++}`;
      if (await request(text) !== text) throw new Error(`${text}: wrong reply`);
    }
  }));
  return {
    perSecond: count / (performance.now() - start) * 1000,
    cpuUs: (processCpuMs() - startCpu) / count * 1000,
  };
}

/** Starts a program, and waits for a line of its output. */
async function start(args: readonly string[], line: RegExp) {
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--no-check", ...args],
    cwd: new URL("../", import.meta.url),
    stdout: "piped",
    stderr: "null",
  }).spawn();
  const lines = child.stdout.pipeThrough(new TextDecoderStream())
    .pipeThrough(new TextLineStream());
  for await (const one of lines) if (line.test(one)) return child;
  throw new Error(`${args} ended`);
}

/** Sends an echo request, by variant. */
let requests: Record<string, (text: string) => Promise<unknown>>;

/** Starts the server, the processes that answer, and the clients. */
async function prepare(chosen: readonly string[]): Promise<Prepared> {
  if (findProgram("nats-server") === undefined) {
    console.error("bench: there is no nats-server in the PATH");
    Deno.exit(1);
  }
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const address = `127.0.0.1:${listener.addr.port}`;
  listener.close();
  const server = await startServer(address);
  const others = await Promise.all([
    start(["bench/nats_echo.ts", address], /^ready$/),
    start(
      [
        "main.ts",
        "up",
        "echo",
        "--nodes=n1,n2",
        "--only=n2",
        "--nats",
        address,
      ],
      /^ask /,
    ),
  ]);
  const raw = await connectRaw({ servers: address });
  const client = new Node();
  const log = () => {};
  const membership = await connect(client, { id: "c1", server: address, log });
  const ask = async (node: string, echo: string) =>
    (await client.rpc(node, { type: "echo", echo }))["echo"];
  requests = {
    "NATS request": async (echo) => {
      const body = JSON.stringify({ type: "echo", echo });
      return (await raw.request("echo", body)).json<{ echo: string }>().echo;
    },
    "Gyre": (text) => ask("n1", text),
    "Gyre, started by gyre up": (text) => ask("n2", text),
  };
  for (const variant of chosen) await measure(variant, 0.2); // for the compiler
  return {
    async end() {
      await membership.close();
      await raw.close();
      for (const other of others) {
        other.kill();
        await other.status;
      }
      await server.stop();
    },
  };
}

async function measure(variant: string, scale: number): Promise<Sample> {
  const sample: Sample = {};
  for (const [inFlight, count] of Object.entries(LOADS)) {
    const { perSecond, cpuUs } = await rate(
      Number(inFlight),
      Math.round(count * scale),
      requests[variant]!,
    );
    sample[`${inFlight} in flight, per s`] = perSecond;
    sample[`CPU with ${inFlight}, µs`] = cpuUs;
  }
  return sample;
}

export default {
  prepare,
  benchmarks: {
    nats: {
      title:
        "Echo requests per second over one NATS server, from one client process to another process.",
      variants,
      base: "NATS request",
      notes: [
        "CPU: that of the client process for a request.",
        "`NATS request`: the NATS client's own `request`, answered by a bare subscription. `Gyre`: `rpc` to a node that `@gyre/node/nats` connects. `gyre up` runs the node as a process of its own.",
      ],
      run: measure,
    },
  },
} satisfies Suite;
