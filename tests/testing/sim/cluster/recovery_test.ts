import { assertEquals } from "@std/assert";
import { Recovery } from "../../../../lib/testing/sim/cluster/recovery.ts";
import type { HistoryEntry } from "../../../../lib/testing/sim/mod.ts";
import { VirtualClock } from "../../../../lib/testing/unit/mod.ts";

/** Begins a recovery in which n0 must write and then read. */
function setUp(unreachable: string[] = []) {
  const clock = new VirtualClock();
  const asked: string[] = [];
  const recovery = new Recovery(
    {
      sendOperation: (_, { f }) => asked.push(f),
      scheduleAfter: (ms, fn) => clock.setTimer(fn, ms),
    },
    ["n0"],
    (_, attempt) => [{ f: `write ${attempt}` }, { f: `read ${attempt}` }],
  );
  recovery.begin({ unreachable, nodeCount: 9, at: 10, until: 20 });
  const end = (entry: Partial<HistoryEntry>) =>
    recovery.onOperationEnd(
      {
        node: "n0",
        f: "write",
        index: 4,
        status: "fail",
        ...entry,
      } as HistoryEntry,
    );
  return { clock, asked, recovery, end };
}

Deno.test("Recovery: a failure starts a new attempt after 100 ms", () => {
  const { clock, asked, recovery, end } = setUp();
  end({ status: "ok" });
  end({ status: "fail" });
  assertEquals(clock.nextTime, 100);
  clock.advance(100);
  end({ status: "info" });
  clock.advance(100);
  end({ status: "ok" });
  end({ status: "ok" });
  assertEquals(asked, ["write 0", "read 0", "write 1", "write 2", "read 2"]);
  assertEquals(recovery.findStuckNodes(), []);
});

Deno.test("Recovery: sends nothing after its end", () => {
  const { asked, recovery, end } = setUp();
  recovery.end();
  end({ status: "ok" });
  assertEquals(asked, ["write 0"]);
});

Deno.test("Recovery: the problem describes the last request", () => {
  const cases: [Partial<HistoryEntry>, string][] = [
    [
      { status: "ok" },
      "2 requests; the last one has no reply yet. write (operation 4) before it succeeded",
    ],
    [
      { error: "11", request: { type: "put" } },
      "1 request; the last one, put (operation 4), failed: 11",
    ],
    [
      { error: "no reply", unanswered: "timeout" },
      "1 request; the last one, write (operation 4), got no reply",
    ],
  ];
  for (const [entry, ending] of cases) {
    const { recovery, end } = setUp();
    end(entry);
    const text = `n0 made no progress after the faults. It was sent ${ending}`;
    assertEquals(recovery.findStuckNodes(), [{
      node: "n0",
      problem: { kind: "no-progress", nodes: ["n0"], operations: [4], text },
    }]);
  }
});

Deno.test("Recovery: the problem names up to four nodes that were out of reach", () => {
  const subjects = {
    a: "a was",
    abcd: "a, b, c and d were",
    abcde: "a, b, c and 2 others were",
  };
  for (const [[...unreachable], subject] of Object.entries(subjects)) {
    const healthy = 9 - unreachable.length;
    assertEquals(setUp(unreachable).recovery.findStuckNodes()[0]?.problem, {
      kind: "no-progress",
      nodes: ["n0", ...unreachable],
      operations: [],
      period: { fromMs: 10, untilMs: 20 },
      text:
        `n0 made no progress while ${subject} out of reach (10 to 20 ms), although ${healthy} of 9 nodes must be enough. It was sent 1 request; the last one has no reply yet`,
    });
  }
});
