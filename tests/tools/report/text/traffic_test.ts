/** The figures that explain a test's messages and latencies. */
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";
import { endedRun, verdictLines } from "../../../support/verdict_lines.ts";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { analyseTraffic } from "../../../../lib/tools/diagnosis/analysis/traffic_figures.ts";
import { serviceLines } from "../../../../lib/tools/report/text/traffic_lines.ts";
import type {
  FakeNode,
  FakeProgram,
  Fields,
} from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { reportOf } from "../../../support/report/reports.ts";

const SMALL = "3d --node-count 3 --time-limit 2 --rate 40 --recovery-time 3";

interface Protocol {
  /** Returns the fields that carry some values. `round` counts the sender's batches. */
  pack(values: number[], round: number): Fields;
  unpack(body: Fields): number[];
  /** The time for which n0 keeps each value. */
  keepsMs?: number;
  /** Whether n0 also returns a value to the node that it came from. */
  returns?: boolean;
}

/** A star around n0, with one value in each message. */
function star({ pack, unpack, keepsMs = 0, returns }: Protocol): FakeProgram {
  return (node: FakeNode) => {
    const known = new Set<number>();
    let round = 0;
    const spread = async (value: number, from: string) => {
      const isHub = node.id === "n0";
      if (isHub) await node.sleep(keepsMs);
      for (const peer of isHub ? node.peers : ["n0"]) {
        if (peer === from && !(returns && isHub)) continue;
        node.call(peer, { type: "gossip", ...pack([value], round++) });
      }
    };
    return (body, src) => {
      if (body.type === "read") return { messages: [...known] };
      const values = body.type === "gossip" ? unpack(body) : [body.message];
      for (const value of values.filter((one) => !known.has(one))) {
        known.add(value);
        spread(value, src);
      }
      return {};
    };
  };
}

const PLAIN: Protocol = {
  pack: (values) => ({ values }),
  unpack: ({ values }) => values,
};

Deno.test("a missed latency names the node that kept the slowest value", async () => {
  const { text, traffic } = await testProgram(
    SMALL,
    star({ ...PLAIN, keepsMs: 900 }),
  );
  const { hops, totalMs } = traffic!.slowest!;
  assertEquals(hops.map(({ keptMs }) => Math.round(keptMs)), [1, 901]);
  assertEquals(hops[0]!.dest, "n0");
  assert(1100 <= totalMs && totalMs < 1105, `${totalMs}`);
  assert(!text.includes("brought nothing new"), "that limit is met");
  assert(!text.includes("latency is longer"));
});

Deno.test("a latency that the messages don't explain is not blamed on them", async () => {
  const { text } = await testProgram(SMALL, (node) => {
    const handle = star(PLAIN)(node);
    return (body, src) => {
      if (body.type !== "gossip" || node.id === "n0") return handle(body, src);
      return node.sleep(900).then(() => handle(body, src));
    };
  });
  match(
    text,
    /in 20\d ms and 2 hops.*\n.*\nThe maximum stable latency is longer than that: a read lacked/,
  );
});

Deno.test("too many messages are shown by type, with the share that brought nothing new", async () => {
  const { text, traffic, figures, result, options, challenge } =
    await testProgram(
      "3e --node-count 25 --time-limit 1 --rate 60 --recovery-time 1",
      star({ ...PLAIN, returns: true }),
    );
  const [gossip, reply] = traffic!.types;
  assertEquals(gossip!.count + reply!.count, figures.serverMessages);
  // Each value reaches 24 nodes, and each further message is a returned one.
  const values = /all (\d+) messages/.exec(text)![1];
  assertEquals(gossip!.count - gossip!.nothingNew!, 24 * Number(values));
  match(
    text,
    /the official options\.\n {4}gossip +1\d\.\d, with 1 value each; 4 % brought nothing new\n {4}gossip_ok +1\d\.\d\n/,
  );
  const official = { ...options, timeLimitMs: 20_000, rate: 100 };
  const missed = diagnose(endedRun(result, official, { challenge }));
  match(
    verdictLines(missed).join("\n"),
    /too many\n {4}gossip +1\d\.\d, with /,
  );
});

Deno.test("a lost message doesn't count as one that brought nothing new", async () => {
  const { traffic, result } = await testProgram(
    `${SMALL} --time-limit 6 --nemesis partition --nemesis-interval 1`,
    star(PLAIN),
  );
  assert(result.messages.some(({ arrivedUs }) => arrivedUs === undefined));
  // In this star, each message that arrives brings a new value.
  assertEquals(traffic!.types[0]!.nothingNew, 0);
});

const FOUND: Record<string, Protocol> = {
  "the keys of a map": {
    pack: ([value]) => ({ set: { [value!]: true } }),
    unpack: ({ set }) => Object.keys(set).map(Number),
  },
  "text": {
    pack: ([value]) => ({ value: String(value) }),
    unpack: ({ value }) => [Number(value)],
  },
  "a field beside a counter and a constant": {
    pack: ([value], round) => ({ value, round, hops: 0 }),
    unpack: ({ value }) => [value],
  },
  "pairs with a counter": {
    pack: ([value], round) => ({ pairs: [[value, round + 1]] }),
    unpack: ({ pairs }) => [pairs[0][0]],
  },
  "a number in some messages, and a list in others": {
    pack: (values, round) => round % 2 ? { values } : { value: values[0] },
    unpack: ({ value, values = [value] }) => values,
  },
  "objects with ids": {
    pack: ([data], round) => ({ deltas: [{ data, id: round + 1 }] }),
    unpack: ({ deltas }) => [deltas[0].data],
  },
  "a list beside one with ids in the same range": {
    pack: (values) => ({ values, ids: [(values[0]! + 10) % 30] }),
    unpack: ({ values }) => values,
  },
  "a list beside a position that is a known value": {
    pack: (values) => ({ values, position: values[0] }),
    unpack: ({ values }) => values,
  },
};

for (const [name, protocol] of Object.entries(FOUND)) {
  Deno.test(`values are found in ${name}`, async () => {
    const { traffic } = await testProgram(SMALL, star(protocol));
    const { count, values, nothingNew } = traffic!.types[0]!;
    assertEquals([values, nothingNew], [count, 0]);
    assertEquals(traffic!.slowest!.hops.length, 2);
  });
}

const HIDDEN: Record<string, Protocol> = {
  "a set of bits": {
    pack: ([value]) => ({ bits: (1n << BigInt(value!)).toString(16) + "h" }),
    unpack: (
      { bits },
    ) => [BigInt(`0x${bits.slice(0, -1)}`).toString(2).length - 1],
  },
  "two parts": {
    pack: ([value]) => ({ tens: Math.floor(value! / 10), ones: value! % 10 }),
    unpack: ({ tens, ones }) => [10 * tens + ones],
  },
};

for (const [name, protocol] of Object.entries(HIDDEN)) {
  Deno.test(`values in ${name} give only the types`, async () => {
    const { text, traffic } = await testProgram(
      SMALL,
      star({ ...protocol, keepsMs: 900 }),
    );
    assertEquals(traffic!.types.map(({ values }) => values), [
      undefined,
      undefined,
    ]);
    assertEquals(traffic!.slowest, undefined);
    assertStringIncludes(text, "Gyre can't find the values in the messages");
  });
}

/** Sends all its values as ranges every 200 ms, and each new one at once if `floods`. */
function ranges(floods = false, isFlat = false): FakeProgram {
  return (node) => {
    const known = new Set<number>();
    (async () => {
      for (;;) {
        await node.sleep(200);
        const starts = [...known].filter((value) => !known.has(value - 1));
        const ranges = starts.map((from) => {
          let to = from;
          while (known.has(to + 1)) to++;
          return [from, to];
        });
        for (const peer of node.peers) {
          node.call(peer, {
            type: "sync",
            ranges: isFlat ? ranges.flat() : ranges,
          });
        }
      }
    })();
    return ({ type, message, ranges = [] }) => {
      if (type === "read") return { messages: [...known] };
      if (type !== "sync") known.add(message);
      for (const ends = ranges.flat(); ends.length > 0;) {
        const [from, to] = ends.splice(0, 2);
        for (let value = from; value <= to; value++) known.add(value);
      }
      if (type !== "broadcast" || !floods) return {};
      for (const peer of node.peers) node.call(peer, { type: "tell", message });
      return {};
    };
  };
}

Deno.test("the ends of ranges don't count as values", async () => {
  for (
    const [floods, isFlat] of [
      [false, false],
      [true, false],
      [false, true],
      [true, true],
    ]
  ) {
    const { traffic } = await testProgram(SMALL, ranges(floods, isFlat));
    const sync = traffic!.types.find(({ type }) => type === "sync")!;
    assertEquals(sync.values, undefined);
  }
});

Deno.test("a run whose messages were cut off has figures for its start, and no routes", async () => {
  const { result } = await testProgram(SMALL, star(PLAIN));
  const messages = result.messages.filter(({ sentUs }) => sentUs < 1.5e6);
  const traffic = analyseTraffic({ ...result, messages }, ["n0", "n1", "n2"]);
  assertEquals(traffic.untilMs, messages.at(-1)!.sentUs / 1000);
  assert(traffic.operations! < result.history.length * 0.85);
  assertEquals([traffic.hasValues, traffic.slowest], [true, undefined]);
});

Deno.test("the report of a passed run has the types, and draws the slowest value's hops", async () => {
  const { result, ...summary } = await testProgram(SMALL, star(PLAIN));
  assert(summary.passed);
  summary.traffic!.types[1]!.type = "<b>\x1b[31mok";
  const { options } = summary;
  const html = await reportOf({
    result: { ...result, messages: [] },
    options,
    summary,
  });
  assertStringIncludes(html, "with 1 value each; 0 % brought nothing new");
  assertStringIncludes(html, "\n&lt;b>ok ");
  const [, chart] = /class="hops">([^]*?)<\/section>/.exec(html)!;
  assertEquals(chart!.match(/<i /g)!.length, 4);
  match(chart!, />n\d → n0</);
});

Deno.test("5c shows the requests to services, with the share of failed cas, beside the last run", async () => {
  const { text, traffic } = await testProgram(
    "5c --node-count 1 --time-limit 1 --rate 40",
    (node) => {
      const logs: Record<string, number[][]> = {};
      return async ({ type, key, msg, offsets }) => {
        if (type === "poll") {
          const polled = Object.entries<number>(offsets).map(([key, from]) => [
            key,
            (logs[key] ?? []).slice(from),
          ]);
          return { msgs: Object.fromEntries(polled) };
        }
        if (type === "commit_offsets") return {};
        if (type !== "send") return { offsets: {} };
        for (const from of [0, 0, 0, 1]) {
          const cas = { key: 0, from, to: 0, create_if_not_exists: true };
          await node.call("lin-kv", { type: "cas", ...cas });
        }
        const log = logs[key] ??= [];
        return { offset: log.push([log.length, msg]) - 1 };
      };
    },
  );
  match(
    text,
    /\n {2}per operation +this run\n {2}lin-kv cas +\d\.\d\d\n {4}failed +25 %\n {2}messages between nodes +0\.00/,
  );
  const read = { type: "read", service: "seq-kv", count: 5, failed: 0 };
  const last = { operations: 10, types: [read], betweenNodes: 20 };
  assertEquals(serviceLines(traffic!, last).slice(2), [
    "    failed                    25 %          -",
    "  seq-kv read                 0.00       0.50",
    "  messages between nodes      0.00       2.00",
  ]);
});

Deno.test("errors from other nodes count as failed requests", async () => {
  const { result, options } = await testProgram(SMALL, star(PLAIN));
  const messages = [
    { src: "n0", dest: "n1", body: { type: "tell", msg_id: 1 } },
    { src: "n1", dest: "n0", body: { type: "error", in_reply_to: 1 } },
  ].map((one) => ({ ...one, sentUs: 0, line: JSON.stringify(one) }));
  const run = { ...result, messages, messageCount: 2 };
  const { types } = analyseTraffic(run, options.nodeIds);
  assertEquals(types[0], { type: "tell", count: 1, failed: 1 });
});
