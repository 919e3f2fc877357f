/** The requests and faults of `gyre test`, in virtual time. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { Load } from "../../../lib/tools/runner/load.ts";
import { Nemesis } from "../../../lib/tools/runner/nemesis.ts";
import { TestNetwork } from "../../../lib/tools/runner/network.ts";
import { Random } from "../../../lib/util/random.ts";
import { testCommand } from "../../support/test_command.ts";
import { ManualScheduler } from "../../support/runner/manual_scheduler.ts";

function optionsOf(args: string, seed = 1) {
  return { ...testCommand(args.split(" ")).options, seed };
}

const FIELDS: Record<string, object> = {
  read: { value: 0 },
  send: { offset: 0 },
  poll: { msgs: {} },
  list_committed_offsets: { offsets: {} },
};

/** Starts clients, by default those of a counter. Node n1 answers for all nodes, after 5 ms. */
function startLoad(args: string, time = new ManualScheduler()) {
  const options = optionsOf(`-w g-counter --node-count 2 ${args}`);
  const random = new Random(1, "test");
  const network = new TestNetwork(options.nodeIds, {
    ...{ time, random, latency: options.latency, services: {} },
    ...{ onSend() {}, onArrive() {}, onRejection() {} },
  });
  for (const node of options.nodeIds) {
    network.started(node, (line) => {
      const { src, body: { type, msg_id } } = JSON.parse(line);
      const body = {
        type: `${type}_ok`,
        in_reply_to: msg_id,
        ...FIELDS[type],
      };
      time.schedule(
        time.nowUs() + 5000,
        () => network.send({ src: "n1", dest: src, body }),
      );
    });
  }
  for (let i = 0; i < 4; i++) network.connect(() => {}); // the clients of the set-up
  const workload = createWorkload(options.workload, options);
  const load = new Load(options, {
    ...{ time, random, network, workload },
    ...{ incarnation: () => 1, isReady: () => true, violated() {} },
    failed(error) {
      throw error;
    },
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

/** Time whose timers fire late. */
class LateTime extends ManualScheduler {
  readonly #lateUs: number;

  constructor(lateUs: number) {
    super();
    this.#lateUs = lateUs;
  }

  override schedule(us: number, fn: () => void): () => void {
    return super.schedule(us + this.#lateUs, fn);
  }
}

/** Returns the number of requests in 10 s. */
async function countRequests(args: string, lateUs: number) {
  const { time, load } = startLoad(args, new LateTime(lateUs));
  await time.runUntil(() => time.nowUs() >= 10e6);
  return load.history.length;
}

Deno.test("load: imprecise timers don't lower the rate, but a slow machine does", async () => {
  const args = "--rate 100 --concurrency 25";
  const exact = await countRequests(args, 0);
  const imprecise = await countRequests(args, 2000);
  assert(Math.abs(imprecise - exact) <= 2, `${imprecise} of ${exact}`);
  const slow = await countRequests(args, 10_000);
  assert(slow < 0.8 * exact, `${slow} of ${exact}`);
});

Deno.test("load: a wait for an idle client delays all further requests", async () => {
  // Each gap is the longer of a reply's 5.5 ms and a pause of 0 to 10 ms: 6.5 ms on average.
  const count = await countRequests("--rate 200 --concurrency 1", 500);
  assert(count > 1450 && count < 1600, `${count}`);
});

Deno.test("load: clients take turns, and the first also gets that of the nemesis", async () => {
  const { time, load } = startLoad("--node-count 3 --rate 0.1");
  await time.runUntil(() => load.history.length >= 9);
  assertEquals(
    load.history.map(({ node }) => node).join(" "),
    "n0 n1 n2 n0 n0 n1 n2 n0 n0",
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
  const time = new ManualScheduler();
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
    assertEquals(
      [calls, nemesis.faults.map(({ kind }) => kind)],
      [["cut"], ["partition"]],
    );
    nemesis.heal();
    assertEquals(calls, ["cut", "heal"]);
  }
});

Deno.test("nemesis: a kind that is named twice happens once at a time", async () => {
  const { time, calls } = startNemesis("--nemesis kill,kill --node-count 2", 1);
  await time.runUntil(() => calls.length >= 4);
  assertEquals(calls, ["kill", "restart", "kill", "restart"]);
});

/** Returns the first requests of a test, which a correct node without data answers. */
async function requestsOf(args: string, count: number) {
  const { time, load } = startLoad(`--rate 1000 ${args}`);
  await time.runUntil(() => load.history.length >= count);
  return load.history;
}

const share = <T>(all: T[], has: (one: T) => boolean) =>
  all.filter(has).length / all.length;

Deno.test("requests: two thirds of g-counter's are reads", async () => {
  const history = await requestsOf("-w g-counter", 1500);
  assert(Math.abs(share(history, ({ f }) => f === "read") - 2 / 3) < 0.04);
});

Deno.test("requests: in lin-kv, two clients per node share a register, and the first only reads", async () => {
  const history = await requestsOf("-w lin-kv --concurrency 4n", 500);
  const seen = new Set(
    history.map(({ process, key, f }) =>
      `${process} ${key} ${f === "read" ? "r" : "w"}`
    ),
  );
  assertEquals(
    seen,
    new Set([
      "c4.0 0 r",
      "c5.0 0 r",
      "c6.0 0 w",
      "c7.0 0 w",
      "c8.0 1 r",
      "c9.0 1 r",
      "c10.0 1 w",
      "c11.0 1 w",
    ]),
  );
});

Deno.test("requests: kafka counts values from 1 in each log, and rarely lists offsets", async () => {
  const history = await requestsOf(
    "-w kafka --key-count 1 --max-writes-per-key 2",
    3000,
  );
  const sends = history.filter(({ f }) => f === "send").map(({ key, value }) =>
    `${key}:${value}`
  );
  assertEquals(sends.slice(0, 5), ["0:1", "0:2", "1:1", "1:2", "2:1"]);
  assert(
    Math.abs(share(history, ({ f }) => f === "committed") - 1 / 64) < 0.008,
  );
});

Deno.test("a challenge refuses --nodes 5, which would be one node", () => {
  assertThrows(
    () => optionsOf("3c --nodes 5"),
    Error,
    "did you mean --node-count 5?",
  );
});

Deno.test("nodes can't have the ids of clients or services", () => {
  for (const ids of ["c1,c2", "n1,lin-kv"]) {
    assertThrows(
      () => optionsOf(`--nodes ${ids}`),
      Error,
      "a node can't have the id",
    );
  }
});
