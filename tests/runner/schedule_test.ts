/** The requests and faults of `gyre test`, in virtual time. */
import { assert, assertEquals } from "@std/assert";
import {
  readArguments,
  type TestCommand,
} from "../../lib/commands/test_options.ts";
import { createWorkload } from "../../lib/maelstrom/workloads.ts";
import { Load } from "../../lib/runner/load.ts";
import { Nemesis } from "../../lib/runner/nemesis.ts";
import { TestNetwork } from "../../lib/runner/network.ts";
import { Random } from "../../lib/util/random.ts";
import { VirtualTime } from "./virtual_time.ts";

function optionsOf(args: string, seed = 1) {
  const command = readArguments(["--bin", Deno.execPath(), ...args.split(" ")]);
  return { ...(command as TestCommand).options, seed };
}

/** Starts clients of a counter whose node n1 answers for all nodes, after 5 ms. */
function startLoad(args: string) {
  const options = optionsOf(`-w g-counter --node-count 2 ${args}`);
  const time = new VirtualTime();
  const random = new Random(1, "test");
  const network = new TestNetwork(options.nodeIds, {
    ...{ time, random, latency: options.latency, services: {} },
    ...{ onSend() {}, onArrive() {}, onFault() {} },
  });
  for (const node of options.nodeIds) {
    network.started(node, (line) => {
      const { src, body: { type, msg_id } } = JSON.parse(line);
      const body = {
        type: `${type}_ok`,
        in_reply_to: msg_id,
        ...type === "read" && { value: 0 },
      };
      time.schedule(
        time.nowUs() + 5000,
        () => network.send({ src: "n1", dest: src, body }),
      );
    });
  }
  const workload = createWorkload(options.workload, options);
  const load = new Load(options, {
    ...{ time, random, network, workload },
    ...{ incarnation: () => 1, isReady: () => true, violated() {} },
  });
  load.start();
  return { time, load };
}

Deno.test("load: the rate holds, timers don't pile up, and any node may reply", async () => {
  const { time, load } = startLoad("--rate 200 --concurrency 100");
  await time.runUntil(() => time.nowUs() >= 10e6);
  assert(Math.abs(load.history.length - 2000) < 100, `${load.history.length}`);
  assert(time.queue.size <= 2 * load.busy + 1, `${time.queue.size} timers`);
  assertEquals(
    load.history.filter(({ status }) => status !== "ok").length,
    load.busy,
  );
});

Deno.test("load: each client sends the final read once, even at rate 0", async () => {
  const { time, load } = startLoad("--rate 0 --concurrency 2n");
  const finished = load.finish();
  await time.runUntil(() => false);
  await finished;
  assertEquals(load.history.map(({ node, final }) => final && node), [
    "n0",
    "n1",
    "n0",
    "n1",
  ]);
});

function startNemesis(args: string, seed: number) {
  const time = new VirtualTime();
  const calls: string[] = [];
  const nemesis = new Nemesis(
    optionsOf(args, seed),
    time,
    new Random(seed, "test"),
    {
      partition: (drops) =>
        calls.push(Object.values(drops).flat().length > 0 ? "cut" : "heal"),
      kill: () => calls.push("kill"),
      restart: () => Promise.resolve(void calls.push("restart")),
      ...{ pause() {}, resume() {} },
    },
  );
  nemesis.start();
  return { time, calls, nemesis };
}

Deno.test("nemesis: the first partition begins at once, cuts something, and outlasts the load", async () => {
  for (let seed = 0; seed < 30; seed++) {
    const { calls, nemesis } = startNemesis(
      `--nemesis partition --node-count ${2 + seed % 5}`,
      seed,
    );
    await nemesis.stop();
    assertEquals([calls, nemesis.active], [["cut"], ["partition"]]);
    nemesis.heal();
    assertEquals(calls, ["cut", "heal"]);
  }
});

Deno.test("nemesis: a kind that is named twice happens once at a time", async () => {
  const { time, calls } = startNemesis("--nemesis kill,kill --node-count 2", 1);
  await time.runUntil(() => calls.length >= 4);
  assertEquals(calls, ["kill", "restart", "kill", "restart"]);
});
