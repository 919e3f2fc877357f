/** Endless retries end a test in virtual time. Contention that resolves doesn't. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import {
  type RetryLoop,
  toRetryPatterns,
} from "../../../lib/testing/causes/messages/retry_loop.ts";
import {
  beganDuring,
  RetryLoops,
} from "../../../lib/tools/runner/retry_loops.ts";
import { NEVER } from "../../support/report/advice_nodes.ts";
import type {
  FakeNode,
  FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const TEST = "4 --virtual-time --time-limit 8 --recovery-time 1";

type Add = (node: FakeNode, delta: number) => Promise<void>;

async function read(node: FakeNode, key = "sum"): Promise<number | undefined> {
  return (await node.call("lin-kv", { type: "read", key }))["value"];
}

async function cas(
  node: FakeNode,
  from: unknown,
  to: unknown,
  key = "sum",
): Promise<boolean> {
  const body = { type: "cas", key, from, to, create_if_not_exists: true };
  return (await node.call("lin-kv", body))["type"] === "cas_ok";
}

const counter =
  (add: Add): FakeProgram => (node) => async ({ type, delta }) => {
    if (type === "read") return { value: await read(node) ?? 0 };
    await add(node, delta);
    return {};
  };

const correct: Add = async (node, delta) => {
  for (;;) {
    const old = await read(node) ?? 0;
    if (await cas(node, old, old + delta)) return;
  }
};

async function awaitKey(node: FakeNode): Promise<void> {
  while (await read(node, "missing") === undefined);
}

/** The loops of n0, by their fix. The other nodes keep changing the sum. */
const ENDLESS: Record<string, Add> = {
  "read the value again": async (node, delta) => {
    const old = await read(node) ?? 0;
    await node.sleep(200);
    while (!await cas(node, old, old + delta));
  },
  "error 20 only says": awaitKey,
  "'from' must equal": async (node) => {
    while (!await cas(node, String(await read(node)), 0));
  },
};

for (const [fix, add] of Object.entries(ENDLESS)) {
  Deno.test(`retries: an endless loop ends the test with "${fix}"`, async () => {
    const { text, result } = await testProgram(
      TEST,
      counter((node, delta) => (node.id === "n0" ? add : correct)(node, delta)),
    );
    match(text, RegExp(`no verdict.* n0 .*again and again[^]*Fix: ${fix}`));
    assert(result.endlessLoop!.tries < 1300 && result.elapsedMs < 6000);
    // The loop of equal requests ends the test first, and a looser one must not replace it.
    const { exact, loose } = toRetryPatterns(
      JSON.parse(result.messages.at(-1)!.line),
    );
    const changesFrom = fix.includes("'from'");
    assertEquals(result.endlessLoop?.pattern, changesFrom ? loose : exact);
  });
}

Deno.test("retries: a spin lock that is held for 4 s passes, with a hint", async () => {
  const { passed, text } = await testProgram(
    `${
      TEST.replace(
        "4",
        "-w g-counter --node-count 3 --rate 100 --nemesis partition",
      )
    } --strict`,
    counter(async (node, delta) => {
      while (!await cas(node, "free", "held", "lock"));
      if (await read(node) === undefined) await node.sleep(4000);
      await correct(node, delta);
      await cas(node, "held", "free", "lock");
    }),
  );
  assert(passed, text);
  match(text, /Gyre slowed that loop down/);
});

Deno.test("retries: a loop goes on if a partition has cut a message", async () => {
  const { result } = await testProgram(
    `${TEST} --nemesis-interval 1`,
    (node) => async ({ type }) => {
      while (type === "add" && !await read(node)) {
        node.send(node.peers[0]!, { type: "ping" });
      }
      return type === "read" ? { value: 0 } : NEVER;
    },
  );
  assert(result.slowedLoop && !result.failure);
});

Deno.test("retries: a loop in the background is not blamed for a later timeout", async () => {
  let adds = 0;
  const { result } = await testProgram(
    `${TEST} --node-count 1`,
    counter(async (node) => {
      if (adds++ === 0) awaitKey(node);
      else await NEVER;
    }),
  );
  assert(result.slowedLoop && !result.failure);
});

Deno.test("retries: one failed read for each request is no loop", async () => {
  const { result } = await testProgram(
    "1 --virtual-time --rate 1000 --time-limit 3",
    (node) => ({ echo }) => read(node).then(() => ({ echo })),
  );
  assert(result.history.length > 1100 && !result.slowedLoop);
});

Deno.test("retries: polling, lost races and a lock that changes hands are not slowed", () => {
  const isSlowed = (
    everyUs: number,
    fromOf: (turn: number) => number,
    hasWinner: boolean,
  ) => {
    const loops = new RetryLoops(() => {});
    for (let turn = 0; turn < 3000; turn++) {
      const body = { type: "cas", key: "k", from: fromOf(turn) };
      const add = (src: string, type: string) =>
        loops.delayReply(
          { src, dest: "lin-kv", body },
          { type },
          turn * everyUs,
        );
      if (hasWinner) add("n1", "cas_ok");
      add("n0", "error");
    }
    return loops.slowed !== undefined;
  };
  assertEquals(isSlowed(100, () => 0, false), true);
  assertEquals(isSlowed(5000, () => 0, false), false);
  assertEquals(isSlowed(100, (turn) => turn, true), false);
  assertEquals(isSlowed(100, () => 0, true), false);
});

Deno.test("retries: requests from before a loop don't excuse its failures", () => {
  const loops = new RetryLoops(() => {});
  for (let i = 0; i < 500; i++) loops.countRequest("n0");
  const read = { src: "n0", dest: "lin-kv", body: { type: "read", key: "k" } };
  for (let turn = 0; turn < 2000; turn++) {
    loops.delayReply(read, { type: "error" }, turn * 100);
  }
  assertEquals(loops.slowed?.node, "n0");
});

/** Returns a store whose replies are counted by `RetryLoops`. Its time passes only when a test sets it. */
function countingStore() {
  const long: RetryLoop[] = [];
  const loops = new RetryLoops((loop) => long.push(loop));
  const reply = (
    type: string,
    fields: object = {},
    src = "n0",
    dest = "lin-kv",
  ) => {
    const body = { type: "cas", key: "k", from: 1, ...fields };
    return loops.delayReply({ src, dest, body }, { type }, store.nowUs);
  };
  const store = {
    loops,
    long,
    reply,
    nowUs: 0,
    useFreeTries(fields = {}) {
      for (let i = 0; i < 1000; i++) assertEquals(reply("error", fields), 0);
      return store;
    },
  };
  return store;
}

Deno.test("retries: after 1,000 failures, each error waits 20 ms, unless the node pauses for 5 ms", () => {
  const store = countingStore().useFreeTries();
  assertEquals(store.reply("error"), 20_000);
  store.nowUs = 24_999;
  assertEquals(store.reply("error"), 20_000);
  store.nowUs += 25_000;
  assertEquals(store.reply("error"), 0);
});

Deno.test("retries: a loop belongs to one node, store, type and key", () => {
  const { reply } = countingStore().useFreeTries({ key: [1] });
  assertEquals(reply("error", { key: [1] }, "n1"), 0);
  assertEquals(reply("error", { key: [1] }, "n0", "seq-kv"), 0);
  assertEquals(reply("error", { key: [1], type: "read" }), 0);
  for (const key of ["[1]", "[[1]]", 1]) {
    assertEquals(reply("error", { key }), 0);
  }
  assertEquals(reply("error", { key: [1] }), 20_000);
});

Deno.test("retries: a node's own success ends its loop of changing requests, and any success ends one of equal requests", () => {
  const waitAfterSuccess = (src: string, from: number, nextFrom: number) => {
    const { reply } = countingStore().useFreeTries();
    reply("cas_ok", { from }, src);
    return reply("error", { from: nextFrom });
  };
  assertEquals(waitAfterSuccess("n0", 2, 3), 0);
  assertEquals(waitAfterSuccess("n1", 2, 3), 20_000);
  assertEquals(waitAfterSuccess("n0", 2, 1), 20_000);
  assertEquals(waitAfterSuccess("n1", 1, 1), 0);
});

Deno.test("retries: more than 100 requests restart the count, unless the loop is already slowed", () => {
  const waitAfter = (requests: number, isSlowed: boolean) => {
    const { loops, reply } = countingStore().useFreeTries();
    if (isSlowed) reply("error");
    for (let i = 0; i < requests; i++) loops.countRequest("n0");
    return reply("error");
  };
  assertEquals(
    [waitAfter(100, false), waitAfter(101, false), waitAfter(101, true)],
    [20_000, 0, 20_000],
  );
});

Deno.test("retries: a loop is forgotten after more than a second without a try, and so is a success", () => {
  const waitAfter = (idleUs: number) => {
    const store = countingStore();
    store.reply("cas_ok", { from: 2 }, "n1");
    store.nowUs = 10;
    store.useFreeTries().nowUs += idleUs;
    store.reply("error", { from: 2 });
    return [store.reply("error", { from: 2 }), store.reply("error")];
  };
  assertEquals(waitAfter(1_000_000), [20_000, 20_000]);
  assertEquals(waitAfter(1_000_001), [0, 0]);
});

Deno.test("retries: a loop is reported once, when it outlasts a client's timeout", () => {
  const store = countingStore().useFreeTries({ from: undefined });
  const retryUntil = (us: number) => {
    while (store.nowUs <= us) {
      store.nowUs += store.reply("error", { from: null });
    }
    return store.long.map(({ pattern }) => pattern);
  };
  assertEquals(retryUntil(5_000_000), []);
  assertEquals(retryUntil(5_100_000), [
    '["lin-kv","cas","k"][null]',
    '["lin-kv","cas","k"]',
  ]);
});

Deno.test("retries: a loop blocks a request to its node that was sent less than 5 s before it", () => {
  const loop = { node: "n0", firstUs: 6_000_000 } as RetryLoop;
  const blocks = (invokedAt: number) =>
    beganDuring(loop, { node: "n0", invokedAt });
  assertEquals([1000, 1001, 6000, 6001].map(blocks), [
    false,
    true,
    true,
    false,
  ]);
  assertEquals(beganDuring(loop, { node: "n1", invokedAt: 6000 }), false);
});
