import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { Admission } from "../../../lib/protocols/nats/admission.ts";
import { Endpoint } from "../../../lib/protocols/nats/endpoint.ts";
import type {
  NodeState,
  Presence,
} from "../../../lib/protocols/nats/presence.ts";
import { test } from "../../support/permissions.ts";
import { announced } from "../../support/up/announcements.ts";
import {
  FakeClient,
  SUBJECTS,
  virtualTimers,
} from "../../support/nats/fake_client.ts";

const LATER = Number.MAX_SAFE_INTEGER;
const [N2] = announced({ ids: "n2" });
const [NEWER_N1] = announced({ ids: "n1" }, LATER);
/** A majority with another workload, beside which a used n1 refuses clients. */
const RIVALS = announced({ ids: "n2,n3", workload: "kafka", hasData: true });

/** Starts a launcher of n1, and returns while it waits for objections. */
async function starting(client = new FakeClient()) {
  const timers = virtualTimers();
  const state: NodeState = { pid: 5, heard: [] };
  const events: string[] = [];
  const observed: string[] = [];
  const admission = new Admission(client.connection, SUBJECTS, {
    nodeIds: ["n1", "n2", "n3"],
    only: ["n1"],
    workload: "echo",
    isNew: false,
    stateOf: () => state,
    print: (text) => events.push(text),
    observe: (own) => observed.push(own.id),
    onEvicted: (id, { message }) => events.push(`evicted ${id}: ${message}`),
  });
  const started = admission.start();
  await timers.untilWaiting();
  const endpoint = new Endpoint(client.connection, SUBJECTS, "n1", () => {});
  return {
    ...timers,
    client,
    admission,
    state,
    events,
    observed,
    started,
    sent: () => client.take().map(({ text }) => JSON.parse(text)),
    hear(...nodes: Presence[]) {
      for (const node of nodes) {
        client.deliver(`gyre.up.${node.id}`, JSON.stringify(node));
      }
    },
    admits(src: string, ids: object = { msg_id: 1 }) {
      const message = { src, dest: "n1", body: { type: "read", ...ids } };
      return admission.admitOrRefuse("n1", JSON.stringify(message), endpoint);
    },
  };
}

async function running() {
  const launcher = await starting();
  launcher.clock.advance(500);
  await launcher.started;
  launcher.sent();
  return launcher;
}

test("admission: without objections, nodes run after 500 ms, and learn whether they ran before", async () => {
  using launcher = await starting();
  launcher.hear({ ...N2, uptimeMs: 1, heard: ["n1"] });
  assertEquals(launcher.observed, []);
  launcher.clock.advance(500);
  assertEquals([...await launcher.started], ["n1"]);
  assertEquals(launcher.sent().map(({ isStarting }) => isStarting), [
    true,
    false,
  ]);
  assertEquals([...launcher.client.subscriptions.keys()], ["gyre.up.*"]);
  assertEquals(launcher.events, []);
});

test("admission: the first objection ends the start and the announcements", async () => {
  using launcher = await starting();
  launcher.sent();
  launcher.hear(NEWER_N1, ...RIVALS);
  await assertRejects(() => launcher.started, Error, "n1 is already running");
  await launcher.client.close();
  assertEquals([launcher.sent(), launcher.clock.timers], [[], 0]);
});

test("admission: of two starting launchers, the later one gives way", async () => {
  using launcher = await starting();
  launcher.sent();
  launcher.hear({ ...NEWER_N1, isStarting: true });
  assertEquals(launcher.sent().length, 1);
  launcher.hear({ ...NEWER_N1, isStarting: true, startedAt: 0, ownerPid: 9 });
  await assertRejects(() => launcher.started, Error, "process 9");
  launcher.clock.advance(1000);
  assertEquals(launcher.sent(), []);
});

test("admission: a user who may not hear all nodes gets a warning, and hears its own", async () => {
  const client = new FakeClient();
  client.forbidden.add("gyre.up.*");
  using launcher = await starting(client);
  assertStringIncludes(launcher.events[0]!, "may not subscribe to gyre.up.*:");
  assertEquals([...client.subscriptions.keys()], ["gyre.up.n1"]);
});

test("admission: it announces each second, at a roll call, and to a starting launcher", async () => {
  using launcher = await running();
  launcher.clock.advance(1000);
  launcher.client.deliver("gyre.up.c1");
  launcher.hear({ ...N2, isStarting: true });
  const own = launcher.sent();
  assertEquals(own.length, 3);
  launcher.hear(...own);
  assertEquals(launcher.admission.running.length, 1);
});

test("admission: a silent node is forgotten after three rounds, which pause without a server", async () => {
  using launcher = await running();
  const ids = () => launcher.admission.running.map(({ id }) => id);
  launcher.hear(N2);
  await launcher.client.report({ type: "disconnect" });
  launcher.clock.advance(9000);
  launcher.admission.update();
  await launcher.client.report({ type: "reconnect" });
  assertEquals(launcher.sent().length, 1);
  launcher.clock.advance(3000);
  assertEquals(ids(), ["n1", "n2"]);
  launcher.clock.advance(1000);
  assertEquals(ids(), ["n1"]);
});

test("admission: only a new node, cluster or spent value is settled before the next round", async () => {
  using launcher = await running();
  const settles = (node: Presence) => {
    launcher.observed.length = 0;
    launcher.hear(node);
    return launcher.observed.join();
  };
  const [member] = announced({ ids: "n2", cluster: "k" });
  assertEquals([N2, N2, member, { ...member, spent: { k: 1 } }].map(settles), [
    "n1",
    "",
    "n1",
    "n1",
  ]);
});

test("admission: a replaced node is muted at once, and evicted if that lasts for two rounds", async () => {
  using launcher = await running();
  assert(launcher.admits("c1"));
  for (let round = 0; round < 2; round++) {
    launcher.hear(NEWER_N1);
    assertEquals(launcher.admits("n2"), false);
    launcher.clock.advance(1000);
  }
  assertEquals(launcher.events, []);
  launcher.hear(NEWER_N1, NEWER_N1);
  assertEquals(launcher.events, [
    "evicted n1: n1 has been started again as process 1 on h: this one stops",
  ]);
});

test("admission: a muted node goes on if its rival falls silent", async () => {
  using launcher = await running();
  launcher.hear(NEWER_N1);
  launcher.clock.advance(4000);
  assertEquals([launcher.admits("c1"), launcher.events], [true, []]);
});

test("admission: during a standoff, only requests of clients are refused", async () => {
  using launcher = await running();
  launcher.state.hasClients = true;
  launcher.hear(...RIVALS);
  const text =
    "n1 refuses clients during a conflict: n2 (process 1 on h) is in another cluster of the same name. Stop all nodes of the cluster that you give up, then start the missing ones with new directories";
  assertEquals(launcher.sent().map(({ standoff }) => standoff), [{
    rival: "n2 (process 1 on h)",
    isReplaced: false,
  }]);
  assert(
    launcher.admits("n2") && launcher.admits("lin-kv", { in_reply_to: 1 }),
  );
  assertEquals(launcher.admits("c1"), false);
  assertEquals(launcher.sent()[0].body, {
    type: "error",
    code: 11,
    text,
    in_reply_to: 1,
  });
  launcher.clock.advance(4000);
  assertEquals(launcher.events, [text, "n1 accepts clients again"]);
  assert(launcher.admits("c1"));
});

test("admission: a client gets no definite error while a twin may execute its request", async () => {
  using launcher = await running();
  launcher.state.hasClients = true;
  const [twin] = announced({ ids: "n1", workload: "kafka", hasData: true });
  function countRefusals(node: Presence) {
    launcher.hear(node);
    launcher.sent();
    assertEquals(launcher.admits("c1"), false);
    return launcher.sent().length;
  }
  assertEquals(countRefusals(twin), 0);
  assertEquals(countRefusals(N2), 0); // whatever other nodes run beside the twin
  assertEquals(
    countRefusals({ ...twin, standoff: { rival: "n1", isReplaced: false } }),
    1,
  );
});

test("admission: clients make a node used only while it has no rival", async () => {
  using launcher = await running();
  launcher.hear(N2, NEWER_N1);
  launcher.state.hasClients = true;
  launcher.clock.advance(4000);
  assertEquals(launcher.sent().map(({ hasClients }) => hasClients), [
    false,
    false,
    false,
    true,
  ]);
});

test("admission: a user who may not run a node announces nothing", async () => {
  const client = new FakeClient();
  client.forbidden.add("gyre.n1.>");
  const admission = new Admission(client.connection, SUBJECTS, {
    nodeIds: ["n1"],
    only: ["n1"],
    isNew: false,
    stateOf: () => ({ pid: 5, heard: [] }),
    print() {},
    onEvicted() {},
  });
  await assertRejects(
    () => admission.start(),
    Error,
    "doesn't let this user run n1",
  );
  assertEquals(client.take(), []);
});
