import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { checkRecovery } from "../../../lib/testing/elections/stall.ts";

const STALL = { fromMs: 10_000, untilMs: 80_000 };
const SILENT = { status: "info", unanswered: "timeout" } as const;
const REFUSED = { status: "fail", code: 11 } as const;

function historyOf(...entries: Partial<HistoryEntry>[]): HistoryEntry[] {
  const defaults = { f: "write", node: "n0", probe: true, invokedAt: 10_000 };
  return entries.map((entry, index) =>
    ({ ...defaults, ...entry, index }) as HistoryEntry
  );
}

Deno.test("without a stall, there is no finding", () => {
  assertEquals(checkRecovery(undefined, historyOf(SILENT)), []);
});

Deno.test("a stall counts the outcomes of its own probe, and of no other request", () => {
  const [finding] = checkRecovery(
    STALL,
    historyOf(
      { status: "ok", invokedAt: 0 },
      { ...SILENT, probe: false },
      { status: "ok" },
      { ...SILENT, f: "read" },
      REFUSED,
      REFUSED,
    ),
  );
  assertEquals(
    finding?.text,
    'the cluster stopped serving. In 70 s on a healthy network, 1 "write" succeeded, 1 "read" got no reply and 2 "write" got error 11',
  );
  assertEquals([finding?.outcome, finding?.period], ["fail", STALL]);
});

Deno.test("a stall in a partition names both minorities, and counts no request of a later partition", () => {
  const partition = { behind: ["n1"], cutOff: ["n2"] };
  const history = historyOf(SILENT, { ...REFUSED, invokedAt: STALL.untilMs });
  const [finding] = checkRecovery({ ...STALL, partition }, history);
  assertEquals(
    finding?.text,
    `the cluster served without n1, but after n1 had returned, it didn't serve without n2. In 70 s, 1 "write" got no reply`,
  );
  assertEquals([finding?.kind, finding?.cutOff], ["no-recovery", ["n2"]]);
});

Deno.test("a stall names the request that has waited longest, and then the latest refusal", () => {
  const history = historyOf({ status: "ok" }, REFUSED, SILENT, SILENT, REFUSED);
  assertEquals(checkRecovery(STALL, history)[0]?.operations, [2, 4]);
});

Deno.test("the leader's refusal is a better example than a follower's", () => {
  const history = historyOf(REFUSED, REFUSED, { ...REFUSED, node: "n1" });
  assertEquals(checkRecovery(STALL, history)[0]?.operations, [1]);
});
