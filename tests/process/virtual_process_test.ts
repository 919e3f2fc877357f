import { assert, assertEquals } from "@std/assert";
import {
  type Guest,
  type GuestHost,
  Unsupported,
} from "../../lib/process/guest.ts";
import type { ProcessOptions } from "../../lib/process/machine.ts";
import { VirtualProcess } from "../../lib/process/virtual_process.ts";
import { VirtualTime } from "../../lib/process/virtual_time.ts";

function start(
  guestOf: (host: GuestHost) => Partial<Guest>,
  options: Partial<ProcessOptions> = {},
) {
  const time = new VirtualTime();
  const idle = { write() {}, endInput() {}, run: () => Infinity, kill() {} };
  const usage = () => ({ bytes: 0, threads: 1, files: 0 });
  const process = new VirtualProcess({ file: "", onLine() {}, ...options }, {
    time,
    guests: {
      create: (_, host) => ({ ...idle, usage, ...guestOf(host) }),
      blindSpots: () => [],
      close() {},
    },
    seed: 1,
    startMs: 0,
    index: 0,
    busyMs: 5,
  });
  return { time, process };
}

Deno.test("virtual time lets long chains of promises settle before the next event", async () => {
  const time = new VirtualTime();
  time.schedule(2000, () => {});
  await time.sleep(1);
  for (let i = 0; i < 1000; i++) await undefined;
  assertEquals(time.nowUs(), 1000);
  await time.sleep(3_600_000);
  assertEquals(time.nowUs(), 3_600_001_000);
});

Deno.test("a busy node gets the lines that arrived meanwhile together, in order", async () => {
  const reads: string[] = [];
  const { time, process } = start(() => ({
    write: (bytes) => reads.push(new TextDecoder().decode(bytes)),
  }));
  const lines = Array.from({ length: 100 }, (_, i) => `${i}`);
  for (const line of lines) {
    process.send(line);
    await time.sleep(1);
  }
  await time.sleep(1000);
  assertEquals(reads.join(""), `${lines.join("\n")}\n`);
  assert(reads.length > 5 && reads.length < 50, `${reads.length} reads`);
});

Deno.test("a node that never waits lets time pass, and gets fewer calls while it is silent", async () => {
  const slices: number[] = [];
  const { time, process } = start((host) => ({
    run(calls) {
      if (slices.push(calls) === 6) host.output(Uint8Array.of(10));
      return undefined;
    },
  }));
  await time.sleep(10);
  await process.stop();
  assertEquals(slices.slice(0, 8), [256, 128, 64, 32, 16, 16, 256, 128]);
});

Deno.test("a guest that does something unsupported is killed, and its action is reported", async () => {
  const events: string[] = [];
  const { process } = start(() => ({
    run() {
      throw new Unsupported("flies", "Land it");
    },
    kill: () => events.push("killed"),
  }), { onUnsupported: (action) => events.push(action) });
  await process.exited;
  assertEquals(events, ["flies. Land it", "killed"]);
});
