/** The finer rules of a conflict: ties, twins and strays. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import {
  describeStandoff,
  describeStop,
} from "../../../lib/protocols/nats/conflict_texts.ts";
import {
  isOlder,
  judgeConflict,
} from "../../../lib/protocols/nats/conflicts.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { announced, type Group } from "../../support/up/announcements.ts";

/** Returns the verdicts on the first nodes of an older and a newer launcher. */
function judge(
  older: Group,
  newer: Group,
  changeOlder = (_node: Presence) => {},
) {
  const [a, b] = [announced(older, 1), announced(newer, 2)];
  a.forEach(changeOlder);
  const running = [...a, ...b];
  return `${judgeConflict(a[0], b[0], running)}, ${
    judgeConflict(b[0], a[0], running)
  }`;
}

const withRaft = (fields: object) => (node: Presence) =>
  Object.assign(node.replica!.raft!, fields);
const X = { ids: "n1", cluster: "x" };
const Y = { ids: "n1", cluster: "y" };

Deno.test("conflicts: launchers of the same age are ordered by their names", () => {
  const [a, b] = [{ startedAt: 1, owner: "a" }, { startedAt: 1, owner: "b" }];
  assertEquals(
    [isOlder(a, b), isOlder(b, a), isOlder(a, a)],
    [true, false, false],
  );
  assert(isOlder(b, { ...a, startedAt: 2 }));
});

Deno.test("conflicts: of two twins, the member with a leader stays, or else the newer one", () => {
  const led = { ...X, hasLeader: true };
  assertEquals(judge(X, X), "stop, continue");
  assertEquals(judge(led, X), "continue, stop");
  assertEquals(judge(led, X, withRaft({ isMember: false })), "stop, continue");
});

Deno.test("conflicts: in a tie, a replacement wins, but a newcomer with other settings loses", () => {
  assertEquals(judge(X, Y), "stop, continue");
  assertEquals(
    judge({ ...X, workload: "a" }, { ...Y, workload: "b" }),
    "continue, stop",
  );
});

Deno.test("conflicts: at equal size, data ranks higher, and a quorum counts only with data", () => {
  const [data, quorum] = [{ hasData: true }, { members: "n1" }];
  assertEquals(judge({ ...X, ...data }, Y), "continue, stop");
  assertEquals(
    judge({ ...X, ...data, ...quorum }, { ...Y, ...data }),
    "continue, refuse",
  );
  assertEquals(judge({ ...X, ...quorum }, Y), "stop, continue");
});

Deno.test("conflicts: a stray stops only if it has a log", () => {
  const serving = { ...Y, ids: "n2,n3", hasLeader: true };
  assertEquals(judge(X, serving), "stop, continue");
  assertEquals(
    judge(
      X,
      serving,
      withRaft({ log: { members: [], lastTerm: 0, lastIndex: 0 } }),
    ),
    "continue, continue",
  );
});

Deno.test("conflict texts: a stray's fix depends on whether it has a journal", () => {
  const [stray] = announced(X);
  const rivals = announced({ ...Y, ids: "n3,n2" });
  const start =
    "n1 has the data of another cluster than n2 and n3: to join them, start it";
  assertStringIncludes(
    describeStop(stray, rivals),
    `${start} with another directory`,
  );
  withRaft({ hasJournal: false })(stray);
  assertEquals(describeStop(stray, rivals), `${start} again`);
});

Deno.test("conflict texts: a twin is named before other rivals, and a successor as such", () => {
  const text = describeStop(announced(X)[0], announced({ ...Y, ids: "n2,n1" }));
  assertStringIncludes(text, "n1 has been started again");
  assertStringIncludes(
    describeStandoff({ rival: "n2", isReplaced: true }),
    "n2 is in a cluster that --recover has made",
  );
});
