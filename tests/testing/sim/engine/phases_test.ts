import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { type AnyNode, Replica } from "../../../../lib/mod.ts";
import { ErrorCode, RpcError } from "../../../../lib/util/errors.ts";
import { recordingMachine } from "../../../support/raft/replicas.ts";
import { echoNode, idleRun, smallRun } from "../../../support/sim/small_run.ts";

Deno.test("the end: counts operations by status", async () => {
  const codes = [ErrorCode.abort, ErrorCode.crash, ErrorCode.crash];
  const { counts } = await smallRun({
    operations: 6,
    setUp: (node) =>
      node.on("echo", ({ body }) => {
        const code = codes.shift();
        if (code !== undefined) throw new RpcError(code, "no");
        return { echo: body.echo };
      }),
  }).run();
  assertEquals([counts.failed, counts.unknown, counts.ok], [1, 2, 3]);
});

Deno.test("the end: counts RPCs, late replies and rare events", async () => {
  const { simulation, n0 } = await idleRun();
  for (const timeoutMs of [5, 50]) {
    n0.rpc("n1", { type: "echo" }, () => {}, { timeoutMs });
  }
  const { counts: { rpcs, replied, reaped, late }, sometimes } =
    await simulation.run();
  assertEquals(
    { rpcs, replied, reaped, late },
    { rpcs: 2, replied: 1, reaped: 1, late: 1 },
  );
  assertEquals(sometimes["late reply"], 1);
});

Deno.test("the end: stops periodic work, and waits twenty times for endless retries", async () => {
  const { simulation, n0 } = await idleRun();
  let ticks = 0;
  n0.every(1000, () => ticks++);
  const retry = (): number =>
    n0.rpc("nobody", { type: "a" }, retry, { timeoutMs: 2000 });
  retry();
  const { outcome, counts } = await simulation.run();
  assertEquals([outcome, ticks], ["undecided", 1]);
  assert(counts.reaped >= 20);
});

Deno.test("the end: reports a node that has not answered init", async () => {
  const { violations } = await smallRun({
    nodes: 1,
    setUp: (node) => node.on("init", () => new Promise(() => {})),
  }).run();
  assertEquals(violations.map(({ check, kind }) => [check, kind]), [
    ["set-up", "no-set-up"],
    ["unfinished", undefined],
  ]);
});

Deno.test("the end: waits for the `init` of a node that has just restarted", async () => {
  const { violations } = await smallRun({
    nodes: 1,
    durationMs: 1000,
    quietMs: 0,
    faults: [{ kind: "crash", node: "n0", at: 900, until: 1000 }],
  }).run();
  assertEquals(violations, []);
});

Deno.test("the end: a bug in Gyre is marked, and is not the node's failure", async () => {
  const { outcome, violations } = await smallRun({
    setUp: (node) => Object.defineProperty(node, "pendingCount", { value: 1 }),
  }).run();
  assertEquals([outcome, violations[0]?.isGyreBug], ["undecided", true]);
});

Deno.test("the end: later messages change neither the trace nor the counts", async () => {
  const { simulation, n0, events } = await idleRun();
  const result = await simulation.run();
  n0.rpc("n1", { type: "echo" }, () => {});
  await simulation.step();
  assert(simulation.result === result);
  assertEquals(
    [events, result.counts.rpcs, simulation.snapshot().messages],
    [[], 0, []],
  );
});

/** Returns the violations of a run in which one of two nodes also does some other work. */
async function violationsWith(work: (node: AnyNode) => void) {
  let setUpCount = 0;
  const { violations } = await smallRun({
    setUp(node) {
      echoNode(node);
      if (setUpCount++ === 0) work(node);
    },
  }).run();
  return violations.map(({ check, text }) => `${check}: ${text}`);
}

/** Asks the node itself, soon after `init`. */
function askItself(node: AnyNode, type: string): void {
  node.after(100, () => node.rpc(node.nodeId, { type }, () => {}));
}

async function sleepForever(node: AnyNode): Promise<void> {
  for (;;) await node.sleep(70);
}

const CORRECT_WORK: Record<string, (node: AnyNode) => void> = {
  "periodic work that sleeps a hundred times": (node) =>
    node.every(500, async () => {
      for (let i = 0; i < 100; i++) await node.sleep(20);
    }),
  "periodic work that waits for other periodic work": (node) => {
    const waiting: (() => void)[] = [];
    node.every(100, () => new Promise<void>((wake) => waiting.push(wake)));
    node.every(3000, () => waiting.splice(0).forEach((wake) => wake()));
  },
  "an endless loop that sleeps": (node) =>
    node.after(1, () => sleepForever(node)),
  "an endless loop that sleeps and sends RPCs": (node) => {
    node.on("slow", () => node.sleep(50).then(() => ({})));
    node.after(100, async () => {
      for (;;) {
        await node.sleep(1);
        await node.rpc(node.nodeId, { type: "slow" });
      }
    });
  },
  "a handler that replies, and then loops": (node) => {
    node.on("start", (request) => {
      node.reply(request, {});
      return sleepForever(node);
    });
    askItself(node, "start");
  },
  "a handler of a one-way message that loops": (node) => {
    node.on("start", () => sleepForever(node));
    node.after(100, () => node.send(node.nodeId, { type: "start" }));
  },
  "a handler that sleeps for long, beside periodic work": (node) => {
    node.every(50, () => {});
    node.on("slow", () => node.sleep(50_000));
    askItself(node, "slow");
  },
};

for (const [name, work] of Object.entries(CORRECT_WORK)) {
  Deno.test(`the end: accepts ${name}`, async () => {
    assertEquals(await violationsWith(work), []);
  });
}

Deno.test("the end: accepts a periodic command of a replica that finds no leader", async () => {
  const { reasons } = await smallRun({
    setUp(node) {
      echoNode(node);
      const replica = new Replica(node, recordingMachine(), {
        heartbeatMs: 5000,
      });
      node.every(500, () => replica.command(null).catch(() => {}));
    },
  }).run();
  assertEquals(reasons, []);
});

Deno.test("the end: blames a real timer if the node waits for none of its own, despite periodic work", async () => {
  const [violation] = await violationsWith((node) => {
    node.every(100, () => node.sleep(250));
    node.after(200, () => new Promise(() => {}));
  });
  match(
    violation!,
    /^unfinished: the function of node.after\(200, …\).* not ended\. .*Real timers.*use node\.sleep to wait$/,
  );
});

Deno.test("the end: reports a handler that never replies, without blaming a real timer for the node's own", async () => {
  const [violation] = await violationsWith((node) => {
    node.on("poll", () => sleepForever(node));
    askItself(node, "poll");
  });
  match(
    violation!,
    /^unfinished: the handler of "poll".* its own timers or RPCs/,
  );
  assert(!violation!.includes("Real timers"));
});

Deno.test("the end: doesn't blame a real timer for a handler that keeps waiting for RPCs", async () => {
  const violations = await violationsWith((node) => {
    node.on("ignore", () => {});
    node.on("poll", async () => {
      for (;;) await node.rpc(node.nodeId, { type: "ignore" }).catch(() => {});
    });
    askItself(node, "poll");
  });
  match(violations.join("\n"), /^unfinished: .* its own timers or RPCs/m);
});
