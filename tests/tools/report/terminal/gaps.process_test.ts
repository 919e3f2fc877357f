/** Runs that pass, but prove less than their verdict suggests. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Step } from "../../../support/checkers/history.ts";
import { assertMatch, sim } from "../../../support/search/fake_sim.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { test } from "../../../support/permissions.ts";
import { testOn } from "../../../support/report/test_on.ts";

const SILENT = { status: "info", unanswered: "timeout", final: true } as const;
const SET: Step[] = [{ f: "add", value: 1 }, { f: "read", result: [1] }];
const LOG: Step[] = [
  { f: "send", key: "1", value: 5, result: 0 },
  { f: "poll", value: { 1: 0 }, result: { 1: [[0, 5]] } },
];
const txn = (...result: unknown[][]): Step => ({
  f: "txn",
  value: result.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
  result,
});
const atBoth = (step: Step) => [step, { ...step, node: "n1" }];

Deno.test("gaps: the first line and the row say what a valid run has not shown", () => {
  const cases: [workload: string, Step[], gap: string][] = [
    [
      "broadcast",
      [...SET, ...atBoth({ f: "read", ...SILENT })],
      "no node answered its final read",
    ],
    ["g-set", [
      ...SET,
      { ...SET[1]!, final: true },
      { f: "read", node: "n1", ...SILENT },
    ], "1 of 2 nodes answered no final read"],
    [
      "g-set",
      [...SET, { ...SET[1]!, final: true }],
      "1 of 2 nodes had no successful final read",
    ],
    ["g-counter", [
      SET[0]!,
      { f: "read", result: 1 },
      ...atBoth({ f: "read", status: "fail", code: 11, final: true }),
    ], "no final read succeeded"],
    ["g-counter", [
      { f: "add", value: 0 },
      ...atBoth({ f: "read", result: 0, final: true }),
    ], "no acknowledged request changed anything"],
    [
      "kafka",
      [...LOG, ...atBoth({ f: "poll", value: { 1: 0 }, ...SILENT })],
      "no node answered its final poll",
    ],
    [
      "kafka",
      [{ f: "poll", value: {}, result: {} }],
      "no acknowledged request changed anything",
    ],
    [
      "lin-kv",
      [{ f: "write", key: 0, value: 1 }],
      "no request read what another one had written",
    ],
    ["txn-rw-register --consistency-models read-uncommitted", [
      txn(["w", 1, 1], ["r", 1, 1]),
      txn(["r", 1, null]),
    ], "no request read what another one had written"],
    ["unique-ids", [{ f: "generate", result: 1 }], "there is only one id"],
    ["echo", [], "no request was sent"],
  ];
  for (const [workload, steps, gap] of cases) {
    const args = `-w ${workload} --node-count 2`.split(" ");
    const { summary, lines } = testOn(args, steps);
    const row = summary.diagnosis.story.headline.row;
    if (gap.includes("answered")) {
      assertStringIncludes(
        row,
        "to be stuck, although Maelstrom accepts the run",
      );
      assertStringIncludes(
        lines[0]!.toLowerCase(),
        `${row.toLowerCase()}. ${gap}, `,
      );
    } else {
      assertStringIncludes(lines[0]!, `Valid, but ${gap}, `);
      assertEquals(row, `passed, but ${gap}`);
    }
    assert(!/all nodes|\d of 2 nodes have/i.test(lines.join()), lines.join());
  }
});

Deno.test("gaps: limits that are met without final reads get a note", () => {
  const { lines } = testOn(["3d"], [...SET, { f: "read", ...SILENT }]);
  assertStringIncludes(lines.join("\n"), "latencies count only successful");
});

Deno.test("gaps: an early read that counts for lack of a final one is named, and no slow spreading is blamed", async () => {
  const { text } = await testProgram("3b --rate 50 --latency 300", (node) => {
    const messages: number[] = [];
    let isFrozen = false;
    node.sleep(2000).then(() => isFrozen = true);
    return ({ type, message }) => {
      if (isFrozen) return new Promise(() => {});
      if (type === "read") return { messages };
      messages.push(message);
      if (type === "x") return new Promise(() => {});
      for (const peer of node.peers) node.send(peer, { type: "x", message });
      return {};
    };
  });
  assertMatch(text, /failed\. No final read succeeded, .*: operation \d+, /);
  assert(!text.includes("still spreading"), text);
});

/** Registers that each node sends to its peers at an interval. The peers may ignore them. */
const registers = (everyMs: number, applies = true): FakeProgram => (node) => {
  const data: Record<number, number> = {};
  let fresh = {};
  (async () => {
    while (everyMs < Infinity) {
      await node.sleep(everyMs);
      for (const peer of node.peers) node.send(peer, { type: "x", fresh });
      fresh = {};
    }
  })();
  return (body) => {
    if (body.type === "x") {
      if (applies) Object.assign(data, body.fresh);
      return new Promise(() => {});
    }
    return {
      txn: body.txn.map(([f, key, value]: [string, number, number]) => {
        if (f === "w") Object.assign(fresh, { [key]: data[key] = value });
        return [f, key, data[key] ?? null];
      }),
    };
  };
};

Deno.test("replication: a test hints if no node read another node's write, unless it gave no chance", async () => {
  const hasHint = async (args: string, program: FakeProgram) => {
    const { passed, text } = await testProgram(`${args} --rate 50`, program);
    assert(passed, text);
    return text.includes("Hint: no node ever read another node's write");
  };
  const calm =
    "-w txn-rw-register --node-count 2 --consistency-models read-uncommitted";
  const cutOff = "6b --time-limit 4 --nemesis-interval 100000";
  assertEquals(
    [
      await hasHint("6b --time-limit 3", registers(Infinity)),
      await hasHint(`${calm} --time-limit 4`, registers(100, false)),
    ],
    [true, true],
  );
  assertEquals(
    [
      await hasHint(`${calm} --time-limit 4`, registers(1500)),
      await hasHint(`${calm} --time-limit 0.9`, registers(1500)),
      await hasHint(cutOff, registers(100)),
      await hasHint("6a --time-limit 3", registers(Infinity)),
    ],
    [false, false, false, false],
  );
});

test("replication: a search says if no seed replicated a write, or if its partitions cut nothing", async () => {
  const said = async (args: string, program: FakeProgram) => {
    const { code, text } = await sim(`${args} --bin BIN --seeds 18`, program);
    assertEquals(code, 0, text);
    return [/\nHint: no node ever read/, /\nThe partitions never cut/]
      .map((line) => line.test(text));
  };
  assertEquals(await said("6b", registers(Infinity)), [true, true]);
  assertEquals(await said("6b", registers(700)), [false, false]);
  assertEquals(await said("6a", registers(Infinity)), [false, false]);
});
