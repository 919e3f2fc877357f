/** Violates each property of `raftChecks` on purpose, and expects the check to fail. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import type { Payload } from "../../../lib/protocols/raft/messages.ts";
import type { Raft } from "../../../lib/protocols/raft/raft.ts";
import { Replica } from "../../../lib/protocols/raft/replica.ts";
import { raftOf } from "../../../lib/protocols/raft/inspection.ts";
import {
  linKvWorkload,
  raftChecks,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { linKv } from "../../../lib/protocols/solutions/lin_kv.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { recordingMachine } from "../../support/raft/replicas.ts";
import { byForm } from "../../support/form.ts";

/** Delivers a forged message from each other member. */
function forge(raft: Raft, payload: Payload): void {
  for (const from of raft.log.members) {
    if (from === raft.id) continue;
    raft.step({ from, to: raft.id, term: raft.currentTerm, ...payload });
  }
}

/** Makes a member the leader without votes. */
function usurp(raft: Raft): void {
  raft.campaign();
  forge(raft, { type: "requestVoteReply", preVote: false, voteGranted: true });
}

/** Appends a member's own command as if it came from the leader and was committed. */
function invent(raft: Raft): void {
  const { lastIndex, lastTerm } = raft.log;
  raft.step({
    ...{ from: raft.leader!, to: raft.id, term: raft.currentTerm },
    ...{ type: "appendEntries", round: 0, leaderCommit: lastIndex + 1 },
    ...{ prevLogIndex: lastIndex, prevLogTerm: lastTerm },
    entries: [{ term: raft.currentTerm, command: raft.id }],
  });
}

/** The violation of each property: some nodes run the function every 10 ms once the cluster works. */
const BROKEN: Record<
  string,
  [nodes: string[], (raft: Raft) => void]
> = {
  "election-safety": [["n1", "n2"], usurp],
  // It requests votes and claims a longer log than it has.
  "election-restriction": [["n1"], (raft) => {
    const { id, currentTerm: term, log } = raft;
    raft.step({ type: "timeoutNow", from: id, to: id, term });
    log.truncate(log.lastIndex);
  }],
  "leader-append-only": [["n0"], ({ log }) => log.truncate(log.lastIndex)],
  "log-matching": [["n1"], ({ log, id }) => {
    const { lastIndex, lastTerm: term } = log;
    log.truncate(lastIndex);
    log.append({ term, command: id });
  }],
  "match-index": [["n1"], ({ log }) => log.truncate(log.lastIndex)],
  "leader-completeness": [["n1"], (raft) => {
    raft.log.truncate(raft.log.firstIndex);
    usurp(raft);
  }],
  "state-machine-safety": [["n1", "n2"], invent],
  // It treats each heartbeat round as acknowledged, so it answers reads at once.
  "read-linearizability": [["n0"], (raft) =>
    forge(raft, {
      ...{ type: "appendEntriesReply", success: true, matchIndex: 0 },
      ...{ prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0, round: 1e9 },
    })],
};

/** The load at which the expected violation is the first one. */
const LOAD: Record<string, Partial<SimulationOptions>> = {
  // With more, the false leader lacks committed entries, which is found first.
  "election-safety": { operations: 20 },
  // With less, the leader has no entry yet at the index of the invented one.
  "state-machine-safety": { operations: 3000, clients: 50, durationMs: 5000 },
};

Deno.test("raftChecks: every property has a test", () => {
  assertEquals(Object.keys(BROKEN), raftChecks().map(({ name }) => name));
});

for (const [property, [nodes, harm]] of Object.entries(BROKEN)) {
  // Earlier, an invented entry violates another property first.
  const fromMs = property === "state-machine-safety"
    ? 4000
    : byForm(1500, 4000);
  const simulate = async (seed: number) => {
    const { violations } = await new Simulation({
      seed,
      setUp: (node) => {
        linKv(node);
        node.every(10, () => {
          if (node.now() > fromMs && nodes.includes(node.nodeId)) {
            harm(raftOf(node)!);
          }
        });
      },
      workload: linKvWorkload,
      operations: 1000,
      ...LOAD[property],
      checks: raftChecks,
      // The other nodes must continue without the leader in this case.
      faults: property === "read-linearizability"
        ? [{ kind: "partition", shape: "single", at: fromMs, until: 9000 }]
        : [],
    }).run();
    return violations.map(({ check }) => check);
  };
  Deno.test(`raftChecks: finds a violation of ${property}`, async () => {
    // A run ends at its first violation, which may concern another property.
    const found: string[] = [];
    // Seed 4 comes first, as the slowest property needs it.
    for (const seed of [4, 1, 2, 3, 5]) {
      if (!found.includes(property)) found.push(...await simulate(seed));
    }
    assert(found.includes(property), found.join());
  });
}

Deno.test("raftChecks: finds a member without all committed entries that could be elected", async () => {
  const nodes: AnyNode[] = [];
  const { violations } = await new Simulation({
    seed: 1,
    setUp: (node) => {
      nodes.push(node);
      linKv(node);
      node.after(4000, () => {
        // Two of three lose entries that they have acknowledged.
        if (node.nodeId !== "n0") return;
        for (const other of nodes) {
          const { log } = raftOf(other)!;
          if (other !== node) log.truncate(log.firstIndex);
        }
      });
    },
    workload: linKvWorkload,
    checks: raftChecks,
  }).run();
  assert(
    violations.some(({ text }) => text.includes("would be elected by")),
    JSON.stringify(violations),
  );
});

Deno.test("raftChecks: finds that no entry of the last term was committed", async () => {
  const { violations } = await new Simulation({
    seed: 1,
    setUp: (node) => {
      linKv(node);
      node.after(25_000, () => {
        const raft = raftOf(node)!;
        const from = raft.id;
        const term = raft.currentTerm + 1;
        raft.step({
          type: "installSnapshotReply",
          from,
          to: from,
          term,
          lastIncludedIndex: 0,
          offset: 0,
          matchIndex: 0,
          round: 0,
        });
        raft.tick = () => {}; // nobody starts an election
      });
    },
    workload: linKvWorkload,
    checks: raftChecks,
  }).run();
  assertStringIncludes(violations[0]!.text, "none of the current term");
});

Deno.test("raftChecks: a cluster that is busy until the end need not have committed its last commands", async () => {
  const { reasons } = await new Simulation({
    seed: 1,
    setUp(node) {
      const replica = new Replica(node, recordingMachine());
      node.every(30, () => void replica.command(1).catch(() => {}));
      // It keeps the simulation going long after Raft's last tick.
      node.every(
        500,
        () => node.rpc("nobody", { type: "a" }, () => {}, { timeoutMs: 9000 }),
      );
    },
    services: () => ({ nobody: { handle: () => undefined } }),
    network: { latency: { distribution: "constant", meanMs: 20 } },
    durationMs: 1000,
    quietMs: 0,
    checks: raftChecks,
  }).run();
  assertEquals(reasons, []);
});

Deno.test("raftChecks: a command must be committed everywhere within 5 s of ticks", async () => {
  const test = new TestNode(linKv, { nodeIds: ["n1"] });
  await test.advance(1000);
  const raft = raftOf(test.node)!;
  raft.log.append({ term: raft.currentTerm, command: 1 });
  raft.ready = () => ({
    snapshot: undefined,
    committed: [],
    reads: [],
    messages: [],
  }); // it commits nothing more
  const nodes = new Map([
    ["n1", test.node],
    ["idle", new TestNode(() => {}).node],
  ]);
  const checks = raftChecks();
  const problemsAfter = async (ms: number) => {
    checks[0]!.check(nodes, 0, "n1");
    await test.advance(ms);
    return checks.flatMap((check) => check.atEnd?.(nodes) ?? []);
  };
  assertEquals(await problemsAfter(4900), []);
  assertStringIncludes((await problemsAfter(200)).join(), "not committed");
});

Deno.test("raftChecks: at the end, all nodes are members with the same settled state", async () => {
  const test = new TestNode(linKv, { nodeIds: ["n1"] });
  await test.advance(1000);
  const raft = raftOf(test.node);
  assert(raft);
  const nodes = new Map<string, AnyNode>([[
    "plain",
    new TestNode(() => {}).node,
  ]]);
  const checkEnd = () =>
    raftChecks().flatMap((check) => check.atEnd?.(nodes) ?? []);
  const summarize = (
    { currentTerm, leader, commitIndex, log: { lastIndex, lastTerm } }: Raft,
  ) =>
    JSON.stringify({ currentTerm, leader, commitIndex, lastIndex, lastTerm });
  assertEquals(checkEnd(), []);
  nodes.set("a", test.node);
  assertEquals(checkEnd(), []);

  const { log, currentTerm: term } = raft;
  log.truncate(log.lastIndex);
  log.append({ term, members: ["other"] });
  assertEquals(checkEnd(), ["at the end, a is not a member of the cluster"]);
  log.append({ term });
  const unsettled = summarize(raft);
  assertEquals(checkEnd(), [
    `at the end, some entries are not committed, or none of the current term (§8): ${unsettled}`,
  ]);

  const other = new TestNode(linKv, { nodeIds: ["n1"] });
  await other.advance(1000);
  const otherRaft = raftOf(other.node);
  assert(otherRaft);
  nodes.set("b", other.node);
  const states = [raft, otherRaft].map(summarize).join(" and ");
  assertEquals(checkEnd(), [
    `at the end, a and b have different states: ${states}`,
  ]);
});
