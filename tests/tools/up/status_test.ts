/** The status of a cluster. */
import { assertEquals } from "@std/assert";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { describeWait } from "../../../lib/tools/up/recovery.ts";
import { summarize } from "../../../lib/tools/up/status.ts";
import { announced } from "../../support/up/announcements.ts";

const WAIT = { missing: 1, awaited: ["n2"], strangers: [] };

/** Returns a member of the cluster "c", with changes to its replica and its state of Raft. */
function member(id: string, replica = {}, raft = {}): Presence {
  const [node] = announced({ ids: id, cluster: "c" });
  return {
    ...node,
    uptimeMs: 1,
    replica: {
      ...node.replica!,
      raft: { ...node.replica!.raft!, ...raft },
      ...replica,
    },
  };
}

Deno.test("status: a node may be missing, starting or frozen, and one that runs twice is listed twice", () => {
  const nodes = [member("n1", { ageMs: 2000 }), member("n1", { ageMs: 2001 }), {
    ...member("n2"),
    uptimeMs: undefined,
  }];
  const status = summarize(nodes);
  assertEquals(status.nodes.map(({ id, state, role }) => [id, state, role]), [
    ["n1", "running", "follower"],
    ["n1", "frozen", undefined],
    ["n2", "starting", undefined],
    ["n3", "not running", undefined],
  ]);
  assertEquals(
    [status.canServe, status.clusters!.length, status.isRecovering],
    [false, 1, undefined],
  );
  assertEquals(Object.keys(summarize([{ ...nodes[2]!, recovery: WAIT }])), [
    "canServe",
    "nodes",
    "isRecovering",
  ]);
});

Deno.test("status: a replica has its role, and its lag within its own cluster", () => {
  const { nodes } = summarize([
    member("n1", {}, { role: "leader", isMember: false, commitIndex: 7 }),
    member("n2", {}, { isMember: false, commitIndex: 5, leader: "n1/c" }),
    member("n3", {}, { cluster: "other", commitIndex: 99 }),
    member("n4", { raft: undefined }),
  ]);
  assertEquals(nodes.map(({ role, lag, leader }) => [role, lag, leader]), [
    ["leader", 0, undefined],
    ["joining", 2, "n1"],
    ["follower", 0, undefined],
    ["waiting", undefined, undefined],
  ]);
});

Deno.test("status: a node shows its most serious problem", () => {
  const problem = (replica: object, fields = {}) =>
    summarize([{ ...member("n1", replica), ...fields }]).nodes[0]!.problem;
  assertEquals(problem({ journalError: "disk" }, { recovery: WAIT }), "disk");
  assertEquals(
    problem({ refusal: "no" }, { recovery: WAIT }),
    "waits for n2 to start with the same --recover",
  );
  assertEquals(
    [
      problem({ refusal: "no", waiting: "later" }),
      problem({ waiting: "later" }),
    ],
    ["no", "later"],
  );
  assertEquals(
    describeWait({ missing: 1, awaited: ["n2", "n3"], strangers: ["n4"] }),
    "waits for 1 more of n2,n3 to start with the same --recover. Another cluster runs on n4: to give up its data, stop it, then use new directories there",
  );
});
