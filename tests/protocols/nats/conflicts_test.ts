/** The verdicts on two sides in a conflict. */
import { assertEquals } from "@std/assert";
import { judgeConflict } from "../../../lib/protocols/nats/conflicts.ts";
import { canServeClients } from "../../../lib/protocols/nats/election.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import {
  announced,
  FIVE,
  type Group,
  THREE,
} from "../../support/up/announcements.ts";

const A = { workload: "a", hasData: true };
const B = { workload: "b", hasData: true };
const OLD = { cluster: "old", hasData: true, hasLeader: true };
const OTHER = { ...OLD, cluster: "other" };
const SUCCESSOR = { ...OTHER, from: "old" };

/** Two sides, and the verdicts on their nodes. */
const CASES: Record<string, [Group, Group, string]> = {
  "a used cluster and a used node": [
    { ...A, ids: THREE },
    { ...B, ids: "n3" },
    "continue, stop",
  ],
  "a used majority and a used node": [
    { ...A, ids: "n1,n2" },
    { ...B, ids: "n3" },
    "continue, refuse",
  ],
  "an unused cluster and a used cluster of one node": [
    { ...A, ids: THREE, hasData: false },
    { ...B, ids: "n1", all: "n1" },
    "continue, refuse",
  ],
  "an unused cluster and an unused node": [
    { ...A, ids: THREE, hasData: false },
    { ids: "n3", all: "n3" },
    "continue, stop",
  ],
  "two used majorities of different workloads": [
    { ...A, ids: THREE },
    { ...B, ids: "n1,n2" },
    "refuse, refuse",
  ],
  "a used cluster of one node and a lone member": [
    { ...A, ids: "n3", all: "n3" },
    { ...B, ids: "n1" },
    "continue, refuse",
  ],
  "two clusters with data": [
    { ...OLD, ids: THREE },
    { ...OTHER, ids: THREE },
    "refuse, refuse",
  ],
  "two majorities of five nodes that share one id": [
    { ...OLD, ids: "n1,n2,n3", all: FIVE },
    { ...OTHER, ids: "n3,n4,n5", all: FIVE },
    "refuse, refuse",
  ],
  "a cluster and a smaller one between two leaders": [
    { ...OTHER, ids: THREE },
    { ...OLD, ids: "n1,n2", hasLeader: false },
    "refuse, refuse",
  ],
  "a majority with data and a larger, empty cluster": [
    { ...OLD, ids: "n1,n2" },
    { ...OTHER, ids: THREE, hasData: false },
    "continue, stop or continue", // n3 stops once it is alone
  ],
  "a cluster and a minority of another": [
    { ...OLD, ids: "n1,n2,n3", all: FIVE },
    { ...OTHER, ids: "n4,n5", all: FIVE, hasLeader: false },
    "continue, stop",
  ],
  "two minorities": [
    { ...OLD, ids: "n1,n2", all: FIVE, hasLeader: false },
    { ...OTHER, ids: "n3", all: FIVE, hasLeader: false },
    "continue, continue",
  ],
  "a cluster and a leader of one node": [
    { ...OLD, ids: THREE },
    { ...OTHER, ids: "n3", all: "n3" },
    "continue, refuse",
  ],
  "a cluster and its successor": [
    { ...OLD, ids: "n1,n2" },
    { ...SUCCESSOR, ids: "n2,n3" },
    "refuse, refuse",
  ],
  "a cluster and one member of its successor": [
    { ...OLD, ids: "n1,n2" },
    { ...SUCCESSOR, ids: "n3", hasLeader: false },
    "refuse, continue",
  ],
  "a cluster and a twin from its successor": [
    { ...OLD, ids: THREE },
    { ...SUCCESSOR, ids: "n3", hasLeader: false },
    "refuse, continue",
  ],
  "a cluster and a lone member of its successor's successor": [
    { ...OLD, ids: "n1,n2" },
    { ...OTHER, from: "between", ids: "n3", members: "n3" },
    "continue, continue",
  ],
  "an old member and a successor that serves": [
    { ...OLD, ids: "n1", hasLeader: false },
    { ...SUCCESSOR, ids: "n2,n3" },
    "stop, continue",
  ],
};

/** Returns the different verdicts that apply to the nodes of a side. */
function verdicts(side: Presence[], all: Presence[]): string {
  const each = side.map((own) => {
    const found = all.map((other) => judgeConflict(own, other, all));
    return (["stop", "refuse"] as const).find((one) => found.includes(one)) ??
      "continue";
  });
  return [...new Set(each)].join(" or ");
}

for (const [name, [first, second, expected]] of Object.entries(CASES)) {
  Deno.test(`conflict of ${name}: ${expected}, whichever is older`, () => {
    for (const startedAt of [0, 2]) {
      const sides = [announced(first, startedAt), announced(second, 1)];
      const found = sides.map((side) => verdicts(side, sides.flat()));
      assertEquals(found.join(", "), expected);
    }
  });
}

Deno.test("a replica that still waits for a cluster doesn't strengthen a side", () => {
  const [own] = announced({ ...OLD, ids: "n1", workload: "a" }, 2);
  const [rival] = announced({ ...OTHER, ids: "n3", workload: "b" }, 1);
  const [ally] = announced({ ...OLD, ids: "n2", workload: "a" }, 2);
  const waiting = { ...ally, replica: { pendingRpcs: 0, ageMs: 0 } };
  const judgeBeside = (node: Presence) =>
    judgeConflict(own, rival, [own, rival, node]);
  assertEquals(judgeBeside(ally), "continue");
  assertEquals(judgeBeside(waiting), "refuse");
});

Deno.test("serves: a majority of all nodes must follow one leader, and accept clients", () => {
  const majority = announced({ ...OLD, ids: "n1,n2" });
  const standoff = { rival: "n3", isReplaced: true };
  assertEquals(
    [
      majority,
      announced({ ...OLD, ids: "n1", members: "n1" }),
      announced({ ...OLD, ids: THREE, hasLeader: false }),
      majority.map((one) => ({ ...one, standoff })),
      [...majority, ...announced({ ...OTHER, ids: "n2,n3" })],
    ].map(canServeClients),
    [true, false, false, false, false],
  );
});

Deno.test("serves: without Raft, all nodes must run and accept clients", () => {
  const all = announced({ ids: THREE });
  const standoff = { rival: "n3", isReplaced: false };
  assertEquals(
    [all, all.slice(1), all.map((one) => ({ ...one, standoff })), []].map(
      canServeClients,
    ),
    [true, false, false, false],
  );
});
