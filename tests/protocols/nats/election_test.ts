import { assert, assertEquals } from "@std/assert";
import {
  canServeClients,
  examineClusters,
} from "../../../lib/protocols/nats/election.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { parseRecoverValue } from "../../../lib/protocols/nats/recover_value.ts";
import { announced, FIVE, THREE } from "../../support/up/announcements.ts";

const STANDOFF = { standoff: { rival: "n9", isReplaced: false } };

/** Returns a node of the cluster k, with some other fields of its Raft. */
function member(id: string, raft: object = {}, all = THREE): Presence {
  const [node] = announced({ ids: id, cluster: "k", all });
  Object.assign(node.replica!.raft!, raft);
  return node;
}

Deno.test("election: each member that can't vote has a reason", () => {
  const all = `n7,n6,${FIVE}`;
  const outsider = (id: string, status: object) => ({
    ...member(id),
    replica: { pendingRpcs: 0, ageMs: 0, ...status },
  });
  const [cluster] = examineClusters([
    member("n1", {}, all),
    member("n2", { member: "n2/new" }, all),
    member("n3", { cluster: "other" }, all),
    outsider("n4", {}),
    outsider("n5", { journalError: "full" }),
    ...announced({ ids: "n6" }),
  ]);
  assertEquals(cluster, {
    id: "k",
    nodes: ["n1", "n2"],
    entries: 9,
    serves: false,
    needed: 4,
    votes: {
      n1: "able",
      n2: "otherMember",
      n3: "otherCluster",
      n4: "blank",
      n5: "journalError",
      n6: "absent",
      n7: "absent",
    },
    canElect: false,
    recover: "n1@k",
  });
  assertEquals(Object.keys(cluster!.votes)[0], "n1");
});

Deno.test("election: a cluster serves if a majority of members follows a running leader in its term", () => {
  const leader = member("n1", {
    role: "leader",
    leader: "n1/k",
    isMember: false,
  });
  const follower = (raft = {}) => member("n2", { leader: "n1/k", ...raft });
  assert(canServeClients([leader, follower(), ...announced({ ids: "n3" })]));
  for (const change of [{ term: 2 }, { leader: "n3/k" }, { isMember: false }]) {
    assert(!canServeClients([leader, follower(change)]));
  }
  assert(!canServeClients([leader, { ...follower(), ...STANDOFF }]));
  assert(!canServeClients([member("n1", { leader: "n1/k" }), follower()]));
  assert(!canServeClients([{ ...leader, nodeIds: ["n1", "n2"] }]));
});

Deno.test("election: without Raft, all nodes must run and accept clients", () => {
  const [n1, ...others] = announced({ ids: THREE });
  const groups = [
    [n1, ...others],
    others,
    [{ ...n1, ...STANDOFF }, ...others],
    [],
  ];
  assertEquals(groups.map(canServeClients), [true, false, false, false]);
});

Deno.test("election: recovery is suggested from the newest journal, by term and then by length", () => {
  const members = FIVE.split(",").map((id) => `${id}/k`);
  const log = (lastTerm: number, lastIndex: number) => ({
    log: { members, lastTerm, lastIndex },
  });
  const suggest = (...rafts: object[]) =>
    examineClusters(rafts.map((raft, i) => member(`n${i + 1}`, raft, FIVE)))[0]!
      .recover;
  assertEquals(suggest(log(1, 9), log(2, 1)), "n2@k");
  assertEquals(suggest(log(1, 1), log(1, 2)), "n2@k");
  assertEquals(suggest(log(1, 1), { ...log(2, 2), hasJournal: false }), "n1@k");
  assertEquals(suggest(log(0, 0), log(0, 0)), undefined);
  assertEquals(suggest(log(1, 1), log(1, 1), log(1, 1)), undefined);
});

Deno.test("recover values: the failure's number is optional, and nothing may surround a value", () => {
  assertEquals(parseRecoverValue("n-1@k3"), {
    id: "n-1",
    cluster: "k3",
    number: 1,
  });
  assertEquals(parseRecoverValue("n1@k3_120"), {
    id: "n1",
    cluster: "k3",
    number: 120,
  });
  for (const text of ["n1", "n1@", " n1@k", "n1@k "]) {
    assertEquals(parseRecoverValue(text), undefined);
  }
});
