/** kafka: the node, its checker, and faulty nodes that the checker must detect. */
import { assert, assertEquals } from "@std/assert";
import { lastingLogs } from "../../../bench/lasting_logs.ts";
import { ErrorCode, RpcError } from "../../../lib/util/errors.ts";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import { kafkaWorkload } from "../../../lib/testing/sim/mod.ts";
import { partitionDrops } from "../../../lib/testing/sim/cluster/partition_drops.ts";
import { measurePollLags } from "../../../lib/testing/checkers/kafka.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { kafka } from "../../../lib/protocols/solutions/kafka.ts";
import { byForm, everyNth } from "../../support/form.ts";
import { Trials } from "./trials.ts";

type Pair = [offset: number, msg: unknown];

const trials = new Trials(kafkaWorkload);

/** Changes that make a node faulty. */
interface Wrong {
  send?: (msg: unknown) => void;
  offset?: (length: number) => number;
  keep?: (msg: unknown) => boolean;
  poll?: (pairs: Pair[], from: number) => unknown;
  commit?: (before: number, offset: number) => number;
  committed?: (offsets: [key: string, offset: number][]) => unknown;
}

/** Creates a single correct node, except for the given changes. */
function alone(
  {
    offset = (length) => length,
    keep = () => true,
    poll = (pairs, from) => pairs.filter(([offset]) => offset >= from),
    commit = Math.max,
    send = () => {},
    committed: say = (offsets) => Object.fromEntries(offsets),
  }: Wrong = {},
) {
  return (node: AnyNode) => {
    const logs = new Map<string, Pair[]>();
    const counts = new Map<string, number>();
    const committed = new Map<string, number>();
    node.on<{ key: string; msg: unknown }>("send", ({ body: { key, msg } }) => {
      const count = counts.get(key) ?? 0;
      counts.set(key, count + 1);
      const log = logs.get(key) ?? [];
      logs.set(key, log);
      if (keep(msg)) log.push([offset(count), msg]);
      send(msg);
      return { offset: offset(count) };
    });
    node.on<{ offsets: Record<string, number> }>("poll", ({ body }) => ({
      msgs: Object.fromEntries(
        Object.entries(body.offsets).filter(([key]) => logs.has(key))
          .map(([key, from]) => [key, poll(logs.get(key)!, from)]),
      ),
    }));
    node.on<{ offsets: Record<string, number> }>(
      "commit_offsets",
      ({ body }) => {
        for (const [key, offset] of Object.entries(body.offsets)) {
          committed.set(key, commit(committed.get(key) ?? -1, offset));
        }
        return {};
      },
    );
    node.on<{ keys: string[] }>("list_committed_offsets", ({ body }) => ({
      offsets: say(
        body.keys.filter((key) => committed.has(key))
          .map((key) => [key, committed.get(key)!]),
      ),
    }));
  };
}

const assertFound = (check: string, wrong: Wrong, nodes = 1) =>
  trials.finds(check, alone(wrong), { nodes });

Deno.test("kafka: passes under every fault except crashes and duplication", () =>
  trials.withstandsFaults(kafka));

Deno.test("kafka: all nodes reply during partitions", () =>
  trials.answersInPartitions(kafka));

Deno.test("kafka: needs few messages per operation, and polls are at most 145 ms behind", async () => {
  for (const [nodes, most] of everyNth(2, [[2, 0.1], [5, 0.4]] as const)) {
    const { outcome, reasons, metrics } = await trials.run(kafka, {
      nodes,
      operations: 2000,
      durationMs: 2000,
      workload: lastingLogs(60),
      network: { latency: { distribution: "constant", meanMs: 10 } },
    });
    assertEquals([outcome, reasons], ["pass", []]);
    const { betweenNodes, withServices } = metrics.messagesPerOperation!;
    assert(betweenNodes > 0.01 && betweenNodes <= most, `${betweenNodes}`);
    assertEquals(withServices, 0);
    const behind = metrics.latencies["polls behind"]!;
    assert(
      behind.maxMs > 50 && behind.maxMs <= 4 * 25 + 4 * 10 + 5,
      `${behind.maxMs}`,
    );
  }
});

Deno.test("kafka: polls catch up within 1.3 s and six latencies after a partition", async () => {
  const wayMs = 10;
  const recoveryMs = 1300 + 6 * wayMs;
  const [at, until] = [1500, 2500];
  for (const nodes of byForm([2], [2, 5])) {
    const ids = Array.from({ length: nodes }, (_, i) => `n${i}`);
    for (
      const drops of [
        partitionDrops("single", ids), // the first one from all others
        partitionDrops("single", ids.toReversed()),
        partitionDrops("one-way", ids),
      ]
    ) {
      const { outcome, reasons, history } = await trials.run(kafka, {
        nodes,
        operations: 750,
        durationMs: 5000,
        workload: lastingLogs(60),
        network: { latency: { distribution: "constant", meanMs: wayMs } },
        faults: [{ kind: "partition", at, until, shape: "single", drops }],
      });
      assertEquals([outcome, reasons], ["pass", []]);
      assert(history.every(({ status }) => status === "ok"));
      const behind = (from: number) =>
        Math.max(...measurePollLags(
          history.filter(({ f, invokedAt }) =>
            f === "send" || invokedAt > from
          ),
        ));
      assert(behind(0) > until - at);
      assert(behind(0) <= until - at + recoveryMs, `${behind(0)}`);
      const after = behind(until + recoveryMs);
      assert(after <= 4 * 25 + 4 * wayMs + 5, `${after}`);
    }
  }
});

async function ask(
  test: TestNode,
  body: { type: string; [field: string]: unknown },
) {
  test.sent();
  await test.deliver({ src: "c1", body: { ...body, msg_id: 1 } });
  return test.sent()[0]!.body;
}

Deno.test("kafka: poll returns messages only up to the first offset that a node could still use", async () => {
  const test = new TestNode(kafka, { nodeIds: ["n1", "n2", "n3"] });
  const polled = async () =>
    (await ask(test, { type: "poll", offsets: { a: 0 } })).msgs;
  const told = (
    src: string,
    batch: number,
    from: number,
    to: number,
    entries: Pair[],
  ) =>
    test.deliver({
      src,
      body: {
        type: "gossip",
        epoch: 1,
        batch,
        delta: {
          segments: [{ node: src, key: "a", from, to, entries }],
          committed: {},
        },
      },
    });
  assertEquals(
    (await ask(test, { type: "send", key: "a", msg: "x" })).offset,
    0,
  );
  assertEquals(await polled(), {});
  await told("n2", 1, 2, 5, [[4, "z"]]); // out of order
  await told("n3", 0, 0, 6, []);
  assertEquals(await polled(), {});
  await told("n2", 0, 0, 2, [[1, "y"]]);
  assertEquals(await polled(), { a: [[0, "x"], [1, "y"], [4, "z"]] });
  await told("n2", 2, 0, 5, [[1, "y"], [4, "z"]]); // again
  assertEquals(await polled(), { a: [[0, "x"], [1, "y"], [4, "z"]] });
  assertEquals(
    (await ask(test, { type: "send", key: "a", msg: "w" })).offset,
    6,
  );
});

Deno.test("kafka: invalid requests get error 12", async () => {
  const test = new TestNode(kafka);
  for (
    const [body, text] of [
      [{ type: "send", msg: 1 }, "send: 'key' must be a string, got undefined"],
      [{ type: "send", key: "a" }, "send: 'msg' is missing"],
      [
        { type: "poll" },
        "poll: 'offsets' must be an object with an integer for each key, got undefined",
      ],
      [
        { type: "commit_offsets", offsets: { a: "1" } },
        "commit_offsets: 'offsets' must be an object with an integer for each key, got an object",
      ],
      [
        { type: "list_committed_offsets" },
        "list_committed_offsets: 'keys' must be a list, got undefined",
      ],
    ] as const
  ) {
    const { code, text: told } = await ask(test, body);
    assertEquals([code, told], [12, text]);
  }
});

Deno.test("logs: a correct node passes, also with gaps between offsets", async () => {
  for (const wrong of [{}, { offset: (length: number) => 3 * length }]) {
    const { outcome, reasons } = await trials.run(alone(wrong), { nodes: 1 });
    assertEquals([outcome, reasons], ["pass", []]);
  }
});

Deno.test("logs: the checker finds an offset that is used twice", () =>
  assertFound("offsets", { offset: (length) => length >> 1 }));

Deno.test("logs: the checker finds nodes that don't share their messages", async () => {
  await assertFound("offsets", {}, 2);
  await assertFound("lost", {}, 2);
  await assertFound("committed", {}, 2);
});

Deno.test("logs: the checker finds lost messages", () =>
  assertFound("lost", { keep: (msg) => (msg as number) % 5 !== 0 }));

Deno.test("logs: the checker finds a message at two offsets", () =>
  assertFound("duplicates", {
    poll: (pairs) => [...pairs, ...pairs.map(([at, msg]) => [at + 99, msg])],
  }));

Deno.test("logs: the checker finds polls that skip messages or return them in the wrong order", async () => {
  const after = (pairs: Pair[], from: number) =>
    pairs.filter(([offset]) => offset >= from);
  await assertFound("skipped", {
    poll: (pairs, from) => after(pairs, from).filter((_, i) => i !== 1),
  });
  await assertFound("skipped", {
    poll: (pairs, from) => after(pairs, from + 1),
  });
  await assertFound("order", {
    poll: (pairs, from) => after(pairs, from).reverse(),
  });
  await assertFound("order", { poll: (pairs) => pairs });
});

Deno.test("logs: the checker finds decreasing offsets", () =>
  assertFound("order", { offset: (length) => 1000 - length }));

Deno.test("logs: the checker finds unsent messages and malformed replies", async () => {
  await assertFound("unsent", { poll: () => [[7, "no one's"]] });
  await assertFound("malformed-reply", { poll: (pairs) => pairs.length });
  await assertFound("shape", { offset: (length) => -length });
});

Deno.test("logs: the checker finds committed offsets that decrease or were never committed", async () => {
  await assertFound("committed", {
    commit: (_, offset) => offset,
    // A client that starts at the beginning commits lower offsets than others.
    poll: (pairs, from) => pairs.filter(([at]) => at >= from).slice(0, 2),
  });
  await assertFound("committed", { commit: () => 1000 });
});

Deno.test("logs: the checker finds committed offsets of other keys", () =>
  assertFound("committed", {
    committed: (offsets) =>
      Object.fromEntries(
        offsets.map(([key], i) => [key, offsets[(i + 1) % offsets.length]![1]]),
      ),
  }));

Deno.test("logs: empty polls are allowed", async () => {
  let polls = 0;
  const setUp = alone({
    poll: (pairs, from) =>
      ++polls % 10 === 0 ? [] : pairs.filter(([offset]) => offset >= from),
  });
  const { outcome, reasons } = await trials.run(setUp, { nodes: 1 });
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("logs: the checker finds a refused message that is polled", () =>
  assertFound("unsent", {
    send(msg) {
      if ((msg as number) % 10 > 0) return;
      throw new RpcError(ErrorCode.temporarilyUnavailable, "no");
    },
  }));

Deno.test("logs: the checker finds polls that repeat the last message at a new offset", () => {
  let polls = 0;
  return assertFound("duplicates", {
    poll(pairs, from) {
      const rest = pairs.filter(([offset]) => offset >= from);
      const [offset, msg] = rest.at(-1) ?? [0, undefined];
      return ++polls % 20 > 0 || rest.length === 0
        ? rest
        : [...rest, [offset + 1, msg]];
    },
  });
});

Deno.test("kafka: a gossip message has one segment per log", async () => {
  const test = new TestNode(kafka);
  for (let i = 0; i < 6; i++) {
    await ask(test, { type: "send", key: i % 2 === 0 ? "a" : "b", msg: i });
  }
  await test.advance(25);
  const { delta } = test.sent()[0]!.body as unknown as {
    delta: { segments: { key: string; from: number; entries: Pair[] }[] };
  };
  assertEquals(
    delta.segments.map(({ key, from, entries }) => [key, from, entries]),
    [
      ["a", 0, [[0, 0], [3, 2], [6, 4]]],
      ["b", 0, [[0, 1], [3, 3], [6, 5]]],
    ],
  );
});

Deno.test("kafka: segments received out of order are sent on, split into parts", async () => {
  const test = new TestNode(kafka);
  const tell = (src: string, from: number, to: number, entries: Pair[] = []) =>
    test.deliver({
      src,
      body: {
        type: "gossip",
        epoch: 7,
        batch: from,
        delta: {
          segments: [{ node: "n3", key: "a", from, to, entries }],
          committed: {},
        },
      },
    });
  const told = () =>
    test.sent().filter(({ body }) => body.delta !== undefined)
      .map(({ dest, body }) =>
        [
          dest,
          (body.delta as unknown as {
            segments: { node: string; from: number; to: number }[];
          }).segments.filter(({ node }) => node === "n3")
            .map(({ from, to }) => [from, to]),
        ] as const
      ).filter(([, segments]) => segments.length > 0);
  await tell("n2", 1, 3, [[2, "x"]]);
  await tell("n3", 0, 1);
  await test.advance(25);
  assertEquals(told(), [["n2", [[1, 3], [0, 1]]], ["n3", [[1, 3]]]]);
  const many = Array.from({ length: 2500 }, (_, i): Pair => [3 * i + 5, i]);
  await tell("n3", 3, 7503, many);
  await test.advance(25);
  assertEquals(told(), [
    ["n2", [[3, 3005]]],
    ["n2", [[3005, 6005]]],
    ["n2", [[6005, 7503]]],
  ]);
});
