import { assertEquals } from "@std/assert";
import {
  findObjection,
  findRestarted,
  type PlannedStart,
} from "../../../lib/protocols/nats/objections.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { announced } from "../../support/up/announcements.ts";

const START = {
  nodeIds: ["n1", "n2", "n3"],
  only: ["n1"],
  isNew: false,
  workload: "echo",
};
const N2 = { ...announced({ ids: "n2" })[0], uptimeMs: 5 };
const BLANK = { replica: { waiting: "for n3", pendingRpcs: 0, ageMs: 0 } };

function objection(
  start: Partial<PlannedStart>,
  fields: Partial<Presence> = {},
) {
  const other = { ...N2, ...fields };
  return findObjection({ ...START, ...start }, other, [other]);
}

Deno.test("objections: a node must not run twice, and its launcher's process is named", () => {
  assertEquals(objection({}), undefined);
  assertEquals(
    objection({ only: ["n2"] }, { ownerPid: 7 }),
    "n2 is already running: process 7 on h",
  );
});

Deno.test("objections: all nodes need the same nodes, and the same workload if they know it", () => {
  assertEquals(
    objection({}, { workload: "kafka" }),
    "n2 runs kafka, not echo: use the same workload, or another name with --cluster",
  );
  assertEquals(
    objection({}, { nodeIds: ["n2"] }),
    "n2 runs with the nodes n2, not n1,n2,n3: use --nodes n2 and choose nodes with --only, or another name with --cluster",
  );
  assertEquals(
    objection({ workload: undefined }, { workload: "kafka" }),
    undefined,
  );
});

Deno.test("objections: a recovery in progress allows no other journal for the same failure", () => {
  const source = { id: "n1", cluster: "k", number: 1 };
  const theirs = { source: { ...source, id: "n2" }, journal: {} as never };
  assertEquals(
    objection({ recoverFrom: source }, theirs),
    "n2 runs with --recover n2@k: use the same value on all machines",
  );
  assertEquals(objection({}, theirs), undefined);
  for (const change of [{ id: "n2" }, { cluster: "m" }, { number: 2 }]) {
    assertEquals(
      objection({ recoverFrom: { ...source, ...change } }, theirs),
      undefined,
    );
  }
  for (
    const change of [
      { journal: undefined },
      { source: undefined },
      { spent: { k: 1 } },
    ]
  ) {
    assertEquals(
      objection({ recoverFrom: source }, { ...theirs, ...change }),
      undefined,
    );
  }
});

Deno.test("objections: --new is refused beside a serving node, unless both are part of one new start", () => {
  const refusal =
    "--new is refused while n2 is running (process 1 on h): leave it out to join the cluster, or stop all nodes first";
  for (const other of [{}, { isNew: true, heard: ["n1"] }]) {
    assertEquals(objection({ isNew: true }, other), refusal);
  }
  for (const other of [{ isNew: true }, { uptimeMs: undefined }, BLANK]) {
    assertEquals(objection({ isNew: true }, other), undefined);
  }
});

Deno.test("objections: only a serving node proves that another has run before", () => {
  const witness = { ...N2, heard: ["n1", "n3"] };
  assertEquals(findRestarted(START, witness), ["n1"]);
  assertEquals(findRestarted(START, { ...witness, ...BLANK }), []);
});
