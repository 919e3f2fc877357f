/** The test's side of a WebAssembly program, with a script in place of its thread. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import process from "node:process";
import { go } from "../../../../lib/tools/languages/go/go.ts";
import type { Runtime } from "../../../../lib/tools/languages/runtime.ts";
import { programFile } from "../../../../lib/tools/languages/runtimes.ts";
import { END_OF_STACKS } from "../../../../lib/tools/languages/shared/stacks.ts";
import type {
  LockAction,
  NodeExperiment,
} from "../../../../lib/tools/process/lock_experiment.ts";
import {
  Channel,
  type Launch,
  Turn,
  Value,
} from "../../../../lib/tools/process/wasi/channel.ts";
import { WasiGuest } from "../../../../lib/tools/process/wasi/wasi_guest.ts";
import { replaced } from "../../../support/replaced.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { hostFor } from "../../../support/process/fake_program.ts";

function start(
  step: (channel: Channel, advice: string) => Turn,
  runtime?: Runtime,
  experiment?: NodeExperiment,
) {
  const events: unknown[] = [];
  const channel = new Channel();
  const thread = {
    channel,
    launch() {},
    resume: (advice: string) => step(channel, advice),
    isRunning: true,
    kill() {},
  };
  const host = { ...hostFor(events), experiment };
  const guest = new WasiGuest(
    thread,
    {} as Launch,
    host,
    programFile("", () => Buffer.of()),
    runtime,
  );
  return { guest, events, channel, thread, clock: host.clock };
}

Deno.test("wasi guest: an experiment holds up a goroutine, stalls the node, or has a stack printed", () => {
  const act = (action: LockAction | undefined) => {
    const seen: unknown[] = [];
    const { guest, channel, clock } = start(() => Turn.atLock, go, {
      sites: [],
      recordSiteCount: (count) => seen.push(count),
      atLock: (...args) => (seen.push(...args), action && { action, ns: 500 }),
    });
    const startNs = clock.ns;
    channel.set(Value.place, 77);
    channel.set(Value.holdNs, 9);
    const delayNs = guest.run(1)! - startNs;
    assertEquals(seen, [1, { file: "", site: 0, stack: [77] }, "Go"]);
    return [channel.get(Value.holdNs), delayNs];
  };
  assertEquals(
    [act("hold"), act("stall"), act("print"), act(undefined)],
    [[500, 0], [0, 500], [-2, 0], [0, 0]],
  );
});

Deno.test("wasi guest: an address is refused after the output that came before it", () => {
  const { guest, events } = start((channel) => {
    channel.dialled.write(Buffer.from("a:1"));
    channel.stdout.write(Buffer.from("x"));
    return Turn.busy;
  });
  guest.run(1);
  assertEquals(events, ["stdout x", {
    kind: "address",
    name: "a:1",
    isProbe: false,
  }]);
});

Deno.test("wasi guest: it reports its resources and its holds, and counts requests for its probe", () => {
  const { guest, channel } = start(
    (channel) => (channel.set(Value.wasHeld, 1), Turn.busy),
    go,
  );
  assertEquals(guest.coverage(), {
    runtime: "Go",
    machine: "wasm",
    detectsRaces: false,
    hasThreads: false,
    locks: "not-reached",
  });
  guest.run(1);
  guest.askProbe();
  guest.askProbe();
  channel.set(Value.memoryBytes, 7);
  channel.set(Value.openFiles, 3);
  assertEquals(
    [guest.coverage().locks, channel.get(Value.reports), guest.usage()],
    ["stopped", 2, { bytes: 7, threads: 1, files: 3 }],
  );
});

Deno.test("wasi guest: stacks end with a mark, if the program has taken the failure that asks for them", () => {
  const dump = (
    runtime: Runtime | undefined,
    takesFailure: boolean,
    isRunning = true,
  ) => {
    const { guest, events, thread } = start((channel) => {
      if (takesFailure) channel.set(Value.failsCall, 0);
      return Turn.idle;
    }, runtime);
    thread.isRunning = isRunning;
    const canPrint = guest.askForStacks();
    guest.run(1);
    return [canPrint, ...events.slice(0, -1)];
  };
  assertEquals(dump(go, true), [true, `stderr ${END_OF_STACKS}\n`]);
  assertEquals(
    [dump(go, false), dump(go, true, false), dump(undefined, true)],
    [[true], [false], [false]],
  );
});

Deno.test("wasi guest: a native build is advised for an endless loop only if it has stacks", () => {
  const seen: string[] = [];
  for (const runtime of [undefined, go]) {
    start((_, advice) => (seen.push(advice), Turn.busy), runtime).guest.run(1);
  }
  assertEquals(seen, [
    "Look for a loop that never ends",
    "Look for a loop that never ends. For its stack, test a build for your system instead of WebAssembly",
  ]);
});

Deno.test("wasi guest: its CPU time is that of the process, but at most the real time", () => {
  using clock = stopClock();
  const { guest } = start(() => Turn.busy);
  const measure = (realMs: number, us: number) => {
    using _ = replaced<object>(process, {
      cpuUsage: () => ({ user: us, system: us }),
    });
    clock.skip(realMs);
    return guest.cpuMs();
  };
  assertEquals(
    [measure(0, 1000), measure(10, 3000), measure(10, 50_000)],
    [0, 4, 14],
  );
});
