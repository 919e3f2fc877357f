/** The workload `callbacks`: the exercise of the callback reaper. It is Gyre's own, not Maelstrom's. */
import {
  checkCallbacks,
  GONE_MS,
  type SeenRpc,
} from "../../checkers/callbacks.ts";
import { Random } from "../../../util/random.ts";
import { checkEcho } from "../../checkers/echo.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { ErrorCode } from "../../../util/errors.ts";
import { plural } from "../../../util/plural.ts";
import type { Workload } from "../workload.ts";
import {
  acknowledged,
  type Sample,
  SAMPLE_TIMEOUT_MS,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";

/** The RPCs of the first so many ms get one reply or none, so that the simpler mistakes show first. */
const PLAIN_MS = 2500;
/** The delays of the replies to an RPC, in ms: lost, answered, answered slowly, twice, and late. */
const PLAIN_FATES = [[], [0], [700]];
const FATES = [...PLAIN_FATES, [0, 100], [GONE_MS + 100]];

/**
 * The workload of the example node `callbacks`. Clients let nodes send RPCs to other nodes
 * and to one that doesn't exist, and ask for the number of pending callbacks, which
 * must be 0 at the end. They also send `echo`.
 */
export const callbacksWorkload: Workload = {
  generate(random, index, nodes) {
    if (random.chance(0.6)) {
      const target = random.pick([...nodes, "nobody"]);
      const type = random.chance(0.8) ? "echo" : "unheard-of";
      return { f: "fire", value: { target, payload: { type, echo: index } } };
    }
    return random.chance(0.5)
      ? { f: "echo", value: index }
      : { f: "pending", key: "pending" };
  },
  request({ f, value }) {
    if (f === "echo") return { type: "echo", echo: value };
    if (f === "pending") return { type: "pending_count" };
    return { type: "send_fire_forget", ...(value as Record<string, unknown>) };
  },
  result: ({ f }, { echo, count, pending }) =>
    f === "echo" ? echo : f === "pending" ? count : pending,
  probe: (node) => [
    { f: "fire", value: { target: node, payload: { type: "echo" } } },
    { f: "echo", value: node },
    { f: "pending", key: "pending" },
  ],
  final: () => [{ f: "pending", key: "pending" }],
  check(history) {
    const wrong = history.filter(({ f, status, final, result }) =>
      f === "pending" && status === "ok" &&
      (!Number.isSafeInteger(result) || (result as number) < 0 ||
        (final && result !== 0))
    );
    return [
      ...checkEcho(history),
      ...wrong.map(({ index, node, result, final }) => ({
        check: "drained",
        outcome: "fail" as const,
        kind: "wrong-value" as const,
        nodes: [node],
        operations: [index],
        values: [result],
        text:
          `operation ${index}: ${node} reported ${result} pending callbacks${
            final ? " at the end" : ""
          }`,
      })),
    ];
  },
};

/** One node and a few seconds are enough. Faults would hide when a reply arrives. */
export const CALLBACKS_FLAGS = {
  defaults: ["--nodes=n1", "--time-limit=7", "--rate=20"],
  refused: ["nemesis", "latency"],
};

function message(src: string, dest: string, body: Message["body"]): Message {
  return { src, dest, body };
}

function init(...node_ids: string[]): Message {
  return message("c0", "n1", {
    type: "init",
    msg_id: 1,
    node_id: "n1",
    node_ids,
  });
}

/** The two sample cases of the exercise. */
function samples(): Sample[] {
  const initOk = message("n1", "c0", {
    type: "init_ok",
    in_reply_to: 1,
    msg_id: 0,
  });
  const payload = { type: "echo", echo: "lost" };
  const cases = [{
    input: [
      init("n1"),
      message("c1", "n1", { type: "pending_count", msg_id: 2 }),
    ],
    output: [
      initOk,
      message("n1", "c1", {
        type: "pending_count_ok",
        count: 0,
        in_reply_to: 2,
        msg_id: 1,
      }),
    ],
  }, {
    input: [
      init("n1", "n2"),
      message("c1", "n1", {
        type: "send_fire_forget",
        msg_id: 2,
        target: "n2",
        payload,
      }),
    ],
    output: [
      initOk,
      message("n1", "n2", { ...payload, msg_id: 1 }),
      message("n1", "c1", {
        type: "send_fire_forget_ok",
        pending: 1,
        in_reply_to: 2,
        msg_id: 2,
      }),
    ],
  }];
  return cases.map(({ input, output }, i) => ({
    name: `sample case ${i + 1}`,
    input: input.map((one) => JSON.stringify(one)),
    expected: output.map((one) => JSON.stringify(one)),
    timeoutMs: SAMPLE_TIMEOUT_MS,
  }));
}

/** The workload as `gyre test` runs it. The test plays the target of the RPCs. */
export function callbacksTest(
  { nodeIds, delayMs, seed }: WorkloadOptions,
): TestWorkload {
  // The samples' target is n2, so a node that always sends there must fail.
  let number = Math.max(3, nodeIds.length + 1);
  while (nodeIds.includes(`n${number}`)) number++;
  const target = `n${number}`;
  const random = new Random(seed, "target");
  const rpcs = new Map<unknown, SeenRpc>();
  /** The number of each node's RPCs. */
  const sent = new Map<string, number>();
  let firstMs: number | undefined;
  const fire = (echo: number) => ({
    f: "fire",
    value: { target, payload: { type: "echo", echo } },
  });
  return {
    ...callbacksWorkload,
    generate: (random, index) =>
      index === 0 || random.chance(0.5) ? fire(index) : { f: "pending" },
    replies: {
      send_fire_forget: { pending: "integer" },
      pending_count: { count: "integer" },
    },
    keepsClient: () => true,
    leakLoad: { first: fire, repeated: [fire(0)], goneMs: GONE_MS },
    unchecked: [
      "whether an expired callback is called with a timeout error",
      "whether an answered one is called",
      "whether the node reports how many it reaped",
      "when a callback goes between 2 and 3 s",
      "whether the node also reaps while it is idle",
      "the reaper's CPU time",
      "a wall clock that jumps",
      "unknown or malformed requests",
    ],
    samples: samples(),
    get recoveryMs() {
      return GONE_MS + 10 + (delayMs?.() ?? 0);
    },
    peer: {
      id: target,
      receive({ src, body }, time, send) {
        const { echo, msg_id } = body;
        if (body.type !== "echo" || rpcs.has(echo)) return;
        const rpc: SeenRpc = { msgId: msg_id, repliedAt: [] };
        const nowMs = time.nowUs() / 1000;
        firstMs ??= nowMs;
        const fates = nowMs - firstMs < PLAIN_MS ? PLAIN_FATES : FATES;
        // A node's first RPCs have each fate once, so that even a short test has them.
        const earlier = sent.get(src) ?? 0;
        sent.set(src, earlier + 1);
        const delays = PLAIN_FATES[earlier] ?? random.pick(fates);
        // An error settles an RPC, too.
        const reply = earlier % 4 === 2
          ? {
            type: "error",
            code: ErrorCode.notSupported,
            text: "refused by the test",
          }
          : { type: "echo_ok", echo };
        rpcs.set(echo, rpc);
        for (const ms of msg_id === undefined ? [] : delays) {
          time.schedule(time.nowUs() + ms * 1000, () => {
            rpc.repliedAt.push(time.nowUs() / 1000);
            send(message(target, src, { ...reply, in_reply_to: msg_id! }));
          });
        }
      },
    },
    check: (history) => checkCallbacks(history, rpcs, nodeIds, delayMs?.()),
    // An RPC that has not reached its target may still come, and counts may include it.
    isProvisional: ({ kind }, history) =>
      kind !== "unavailable" && kind !== "no-progress" &&
      history.some(({ f, index, status }) =>
        f === "fire" && status !== "fail" && !rpcs.has(index)
      ),
    summary: (history) =>
      `both sample cases match, the counts were right for ${
        plural(acknowledged(history, "fire"), "RPC")
      }, and the count after the last deadline was 0`,
  };
}
