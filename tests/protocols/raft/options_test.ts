/** Each option of a replica, and of its calls, has its effect. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import {
  ErrorCode,
  type ReplicaOptions,
  RpcError,
  type RpcOptions,
} from "../../../lib/mod.ts";
import { raftOf } from "../../../lib/protocols/raft/inspection.ts";
import { MemoryJournal } from "../../../lib/protocols/raft/journal.ts";
import { sharedListenerOf } from "../../../lib/util/on_abort.ts";
import {
  type Id,
  type Outcome,
  recordingMachine,
  Replicas,
} from "../../support/raft/replicas.ts";

/** The longest wait between two attempts. A call doesn't begin a wait that ends too late. */
const RETRY_DELAY_MS = 40;

function assertFailedAfter({ error, tookMs }: Outcome, ms: number): void {
  assert(error instanceof RpcError, String(error));
  assert(
    tookMs > ms - RETRY_DELAY_MS && tookMs <= ms + 1,
    `it took ${tookMs} ms`,
  );
}

/** Starts a cluster, and cuts one node off for a while. */
async function isolate(id: Id, ms: number, options?: ReplicaOptions) {
  const cluster = await Replicas.start(recordingMachine, options);
  cluster.cutOff = [id];
  await cluster.advance(ms);
  return cluster;
}

/** The situations in which a call can't succeed. */
const BLOCKED: Record<string, [Id, cutOffMs: number]> = {
  "the leader waits for a majority": ["n1", 0],
  "a follower waits for the leader": ["n2", 0],
  "no leader is known": ["n2", 1000],
};

type Call = (options: RpcOptions) => Promise<unknown>;
type LimitTest = (cluster: Replicas, id: Id, call: Call) => Promise<void>;

const LIMITS: Record<Exclude<keyof RpcOptions, "mayForward">, LimitTest> = {
  async timeoutMs(cluster, _id, call) {
    assertFailedAfter(await cluster.outcomeOf(call({ timeoutMs: 100 })), 100);
    assertFailedAfter(await cluster.outcomeOf(call({ timeoutMs: 2500 })), 2500);
    await assertRejects(
      () => call({ timeoutMs: NaN }),
      RangeError,
      "'timeoutMs'",
    );
  },
  async deadline(cluster, id, call) {
    const deadline = cluster.nodes[id].now() + 100;
    assertFailedAfter(
      await cluster.outcomeOf(call({ deadline, timeoutMs: 900 })),
      100,
    );
  },
  async signal(cluster, id, call) {
    const controller = new AbortController();
    const { signal } = controller;
    cluster.nodes[id].after(70, () => controller.abort("enough"));
    assertEquals(
      await cluster.outcomeOf(call({ signal, timeoutMs: Infinity })),
      { error: "enough", tookMs: 70 },
    );
    assertEquals(cluster.nodes[id].pendingCount, 0);
    assertEquals(await cluster.outcomeOf(call({ signal })), {
      error: "enough",
      tookMs: 0,
    });
  },
};

for (const method of ["command", "read"] as const) {
  for (const [option, test] of Object.entries(LIMITS)) {
    Deno.test(`replica.${method}: ${option} ends the call wherever it waits`, async () => {
      for (const [id, cutOffMs] of Object.values(BLOCKED)) {
        const cluster = await isolate(id, cutOffMs);
        await test(
          cluster,
          id,
          (options) => cluster.replicas[id][method](1, options),
        );
      }
    });
  }

  Deno.test(`replica.${method}: a call that succeeds leaves no listener on its signal`, async () => {
    const cluster = await Replicas.start(recordingMachine);
    const { signal } = new AbortController();
    for (const replica of [cluster.replicas.n1, cluster.replicas.n2]) {
      const { value } = await cluster.outcomeOf(replica[method](7, { signal }));
      assertEquals([value, sharedListenerOf(signal)], [7, undefined]);
    }
  });

  Deno.test(`replica.${method}: mayForward accepts the leader's reply from another node`, async () => {
    const cluster = await Replicas.start(recordingMachine);
    cluster.rewrite = (line) =>
      line.includes("raft_request_ok") ? line.replace('"n1"', '"n3"') : line;
    const valueWith = async (mayForward: boolean) => {
      const call = cluster.replicas.n2[method](7, {
        mayForward,
        timeoutMs: 100,
      });
      return (await cluster.outcomeOf(call)).value;
    };
    assertEquals(
      [await valueWith(false), await valueWith(true)],
      [undefined, 7],
    );
  });
}

Deno.test("replica.command: a call with a signal is still sent again as soon as the leader changes", async () => {
  const { signal } = new AbortController();
  const outcomeWith = async (options: RpcOptions) => {
    const cluster = await isolate("n1", 300);
    return await cluster.outcomeOf(cluster.replicas.n2.command(7, options));
  };
  assertEquals(await outcomeWith({ signal }), await outcomeWith({}));
});

Deno.test("replica.command: options that are shared with reads can't make an unknown outcome definite", async () => {
  const cluster = await isolate("n1", 0);
  const shared = { readOnly: true, timeoutMs: 1500 };
  const { error } = await cluster.outcomeOf(
    cluster.replicas.n1.command(7, shared),
  );
  assert(error instanceof RpcError && !error.definite, String(error));
});

function countSent({ lines }: Replicas, type: string): number {
  return lines.filter((line) => JSON.parse(line).body.type === type).length;
}

/** Lets n3 miss ten commands and catch up. */
async function catchUp(options: ReplicaOptions): Promise<Replicas> {
  const cluster = await isolate("n3", 0, options);
  for (let n = 0; n < 10; n++) {
    await cluster.outcomeOf(cluster.replicas.n1.command("x".repeat(100)));
  }
  cluster.cutOff = [];
  cluster.lines.length = 0;
  await cluster.advance(300);
  return cluster;
}

const OPTIONS: Record<keyof ReplicaOptions, () => Promise<void>> = {
  async electionTimeoutMs() {
    const cluster = await isolate("n1", 0, { electionTimeoutMs: 1000 });
    cluster.lines.length = 0;
    await cluster.advance(900);
    assertEquals(countSent(cluster, "requestVote"), 0);
    await cluster.advance(1200);
    assert(countSent(cluster, "requestVote") > 0);
  },
  async heartbeatMs() {
    const cluster = await Replicas.start(recordingMachine, {
      heartbeatMs: 100,
    });
    cluster.lines.length = 0;
    await cluster.advance(1000);
    assertEquals(countSent(cluster, "appendEntries"), 2 * 10);
  },
  async requestTimeoutMs() {
    const cluster = await isolate("n1", 0, { requestTimeoutMs: 300 });
    assertFailedAfter(
      await cluster.outcomeOf(cluster.replicas.n1.command(1)),
      300,
    );
  },
  async unavailableAfterMs() {
    const cluster = await isolate("n2", 1000, { unavailableAfterMs: 300 });
    const { error, tookMs } = await cluster.outcomeOf(
      cluster.replicas.n2.command(1),
    );
    assertEquals((error as RpcError).code, ErrorCode.temporarilyUnavailable);
    assert(
      tookMs >= 300 && tookMs <= 300 + RETRY_DELAY_MS,
      `it took ${tookMs} ms`,
    );
  },
  async compactAfter() {
    assertEquals(countSent(await catchUp({}), "installSnapshot"), 0);
    assert(
      countSent(await catchUp({ compactAfter: 4 }), "installSnapshot") > 0,
    );
  },
  async maxMessageSize() {
    const longest = ({ lines }: Replicas) =>
      Math.max(...lines.map(({ length }) => length));
    assert(longest(await catchUp({})) > 1000);
    assert(longest(await catchUp({ maxMessageSize: 200 })) < 500);
  },
  async plainElections() {
    const termAfterIsolation = async (plainElections: boolean) => {
      const cluster = await isolate("n2", 1000, { plainElections });
      return raftOf(cluster.nodes.n2)!.currentTerm;
    };
    assertEquals(await termAfterIsolation(false), 1);
    assert(await termAfterIsolation(true) > 1);
  },
  async journal() {
    const journals = new Map<string, MemoryJournal>();
    const journal = (id: string) =>
      journals.set(id, new MemoryJournal()).get(id)!;
    const cluster = await Replicas.start(recordingMachine, { journal });
    await cluster.outcomeOf(cluster.replicas.n1.command("kept"));
    const holders = [...journals].filter(([, one]) =>
      one.read().join().includes("kept")
    );
    assertEquals(holders.map(([id]) => id).sort(), ["n1", "n2", "n3"]);
  },
};

for (const [option, test] of Object.entries(OPTIONS)) {
  Deno.test(`new Replica: ${option} has its effect`, test);
}
