/** The rules of founding and of the reports to the launcher, on one node whose peers the test plays. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { linKv } from "../../../lib/mod.ts";
import { clusterIdOf } from "../../../lib/protocols/raft/identity.ts";
import { clusterOf, raftOf } from "../../../lib/protocols/raft/inspection.ts";
import {
  LAUNCHER,
  type ReplicaStatus,
} from "../../../lib/protocols/raft/status.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const THREE = ["n1", "n2", "n3"];
const OTHERS = ["n1/x", "n2/x", "n3/x"];

/** Starts n2 without data. */
async function blankNode(
  { isNew = false, restarted = false, nodeIds = THREE, launcher = LAUNCHER } =
    {},
) {
  const test = new TestNode((node) => linKv(node), { init: false });
  const tell = (src: string, type: string, fields: object) =>
    test.deliver({ src, dest: "n2", body: { type, ...fields } });
  await tell("c0", "init", {
    node_id: "n2",
    node_ids: nodeIds.toReversed(),
    restarted,
  });
  await tell(launcher, "raft_launch", { isNew });
  await test.advance(50);
  const reports = () => test.messages.filter(({ dest }) => dest === LAUNCHER);
  return {
    test,
    tell,
    reports,
    id: raftOf(test.node)!.id,
    /** Returns the node's own introductions in response, such as "n1 answer". */
    async introduce(src: string, fields: object = {}) {
      test.sent();
      await tell(src, "raft_introduction", {
        member: `${src}/x`,
        nodeIds,
        candidates: [],
        ...fields,
      });
      return test.sent().map(({ dest, body }) =>
        body["isAnswer"] ? `${dest} answer` : dest
      );
    },
    async status() {
      await test.advance(50);
      return reports().at(-1)!.body as unknown as ReplicaStatus;
    },
  };
}

Deno.test("introductions: a node answers questions, and tells all when it knows all or has founded", async () => {
  const { introduce, id, status } = await blankNode();
  assertEquals(await introduce("c9"), []);
  assertEquals(await introduce("n1"), ["n1 answer"]);
  assertEquals(await introduce("n1", { isAnswer: true }), []);
  assertEquals(await introduce("n3"), ["n3", "n1"]);
  const candidates = ["n1/x", id, "n3/x"];
  assertEquals(await introduce("n1", { candidates }), ["n1 answer"]);
  assertEquals((await status()).waiting, "n2 is founding a cluster");
  assertEquals(await introduce("n3", { candidates }), ["n3", "n1"]);
  assertEquals((await status()).raft?.founders, candidates);
});

Deno.test("introductions: the reason to wait follows from the recent peers", async () => {
  const { test, introduce, status } = await blankNode();
  await introduce("n1", { founders: OTHERS });
  await introduce("n3");
  assertEquals(
    (await status()).waiting,
    "n2 has no data, and waits for n1 to elect a leader",
  );
  await introduce("n3", { founders: ["n3/y"] });
  assertEquals(
    (await status()).waiting,
    "n2 has no data, and n3 and n1 are not in one cluster",
  );
  await introduce("n3", {
    nodeIds: ["n3"],
    founders: ["n3/y"],
    hasLeader: true,
  });
  await test.advance(1950);
  assertEquals(
    (await status()).waiting,
    "n3 runs with the nodes n3, not n1,n2,n3: start all nodes alike",
  );
  assertStringIncludes(
    (await status()).waiting!,
    "waits for n3 and n1: a new cluster needs",
  );
});

Deno.test("introductions: half of the nodes are no majority that has lost no data", async () => {
  const { introduce, id, status } = await blankNode({
    nodeIds: ["n1", "n2"],
    restarted: true,
  });
  await introduce("n1", { candidates: ["n1/x", id] });
  assertStringIncludes(
    (await status()).waiting!,
    "most nodes have lost their data",
  );
});

Deno.test("introductions: with --new, a majority founds once a peer with data has fallen silent", async () => {
  const { test, introduce, id, status } = await blankNode({ isNew: true });
  await introduce("n3", { founders: OTHERS });
  await test.advance(1500);
  await introduce("n1", { isNew: true, candidates: ["n1/x", id] });
  assertEquals((await status()).raft, undefined);
  await test.advance(600);
  assertEquals((await status()).raft?.founders, ["n1/x", id, "n3/absent"]);
});

Deno.test("introductions: an unused founder moves, as a new member, to another cluster with a leader", async () => {
  const { test, introduce, id } = await blankNode();
  const founders = ["n1/x", id, "n3/x"];
  await introduce("n1", { founders });
  await introduce("n1", { founders, hasLeader: true });
  await introduce("n3", { founders: OTHERS });
  assertEquals(
    [clusterOf(test.node), raftOf(test.node)!.id],
    [clusterIdOf(founders), id],
  );
  await introduce("n3", { founders: OTHERS, hasLeader: true });
  assertEquals(clusterOf(test.node), clusterIdOf(OTHERS));
  assert(raftOf(test.node)!.id !== id);
});

/** Starts n2 as a founder that follows n1, and has these entries. */
async function follower(entries: object[]) {
  const node = await blankNode();
  const founders = ["n1/x", node.id, "n3/x"];
  const cluster = clusterIdOf(founders);
  const append = (fields: object) =>
    node.tell("n1", "appendEntries", {
      from: "n1/x",
      to: node.id,
      term: 1,
      cluster,
      prevLogIndex: 0,
      prevLogTerm: 0,
      leaderCommit: 0,
      round: 0,
      ...fields,
    });
  await node.introduce("n1", { founders });
  await append({ entries });
  return { ...node, founders, cluster, append };
}

Deno.test("introductions: a node with a leader stays, refuses nothing, and asks nobody", async () => {
  const { test, introduce, status, cluster } = await follower([]);
  for (const peer of ["n1", "n3"]) {
    await introduce(peer, { founders: OTHERS, hasLeader: true });
  }
  await test.advance(100);
  const { raft, refusal } = await status();
  assertEquals([raft?.cluster, refusal], [cluster, undefined]);
  assertEquals(test.sent().filter(({ dest }) => dest !== LAUNCHER), []);
});

Deno.test("introductions: a node with a log refuses only if a majority follows a leader of another cluster", async () => {
  const { test, introduce, status, founders } = await follower([{ term: 1 }]);
  await test.advance(800);
  const stranger = { founders: OTHERS, hasLeader: true };
  await introduce("n3", stranger);
  for (
    const change of [
      { founders },
      { founders: undefined },
      { hasLeader: false },
      { nodeIds: ["n1"] },
    ]
  ) {
    await introduce("n1", { ...stranger, ...change });
    assertEquals((await status()).refusal, undefined);
  }
  await introduce("n1", stranger);
  assertEquals(
    (await status()).refusal,
    "n2 has the data of another cluster than n1 and n3",
  );
});

Deno.test("introductions: a leader's entries alone don't make a blank node join", async () => {
  const { tell, status } = await blankNode();
  await tell("n1", "appendEntries", {});
  await tell("n1", "appendEntries", { cluster: "k" });
  assertEquals((await status()).raft, undefined);
});

Deno.test("reports: a launcher that doesn't answer gets only one", async () => {
  const { test, reports } = await blankNode({ launcher: "c1" });
  await test.advance(500);
  assertEquals(reports().map(({ body }) => body.type), ["raft_status"]);
});

Deno.test("reports: a new leader is reported at once, but a longer log only after 250 ms", async () => {
  const { test, reports, append, status, id, founders, cluster } =
    await follower([]);
  await append({ entries: [{ term: 1 }], leaderCommit: 1 });
  await test.advance(200);
  assertEquals(reports().length, 2);
  assertEquals((await status()).raft, {
    member: id,
    role: "follower",
    term: 1,
    leader: "n1/x",
    commitIndex: 1,
    cluster,
    founders,
    log: { members: founders, lastTerm: 1, lastIndex: 1 },
    hasJournal: false,
    isMember: true,
    hasData: false,
  });
});
