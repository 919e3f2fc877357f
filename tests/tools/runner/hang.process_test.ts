/** Requests that hang for good, and correct nodes that only seem to hang. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { assertMatch, sim } from "../../support/search/fake_sim.ts";
import { test } from "../../support/permissions.ts";
import type {
  FakeNode,
  FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const NEVER = new Promise<never>(() => {});

/** A counter behind a lock in lin-kv. An addition of 0 keeps the lock. */
const keepsLock: FakeProgram = (node) => async ({ type, delta }) => {
  const call = (type: string, key: string, fields = {}) =>
    node.call("lin-kv", { type, key, ...fields });
  const sum = async () => (await call("read", "sum")).value ?? 0;
  if (type === "read") return { value: await sum() };
  const take = { from: 0, to: 1, create_if_not_exists: true };
  for (let i = 0; (await call("cas", "lock", take)).code; i++) {
    await (i < 8 ? node.sleep(2 ** i) : NEVER);
  }
  if (delta === 0) return {};
  await call("write", "sum", { value: await sum() + delta });
  await call("write", "lock", { value: 0 });
  return {};
};

/** Echoes after `wait`, which gets the number of the node's request, from 0. */
const echoAfter =
  (wait: (node: FakeNode, n: number) => unknown): FakeProgram => (node) => {
    let requests = 0;
    return async ({ echo }) => (await wait(node, requests++), { echo });
  };

Deno.test("hang: gyre test stays valid, and shows the first request with its refused cas", async () => {
  const { row, passed, text } = await testProgram("4", keepsLock);
  assert(passed, text);
  assertMatch(
    text,
    /\nHint: n\d may be stuck, as it left its last \d+ "add" requests, from operation (\d+) on, unanswered:\n.*operation \1: .*\n.*sent cas .*\n.*"code":22/,
  );
  assertEquals(
    row,
    "n0, n1 and n2 seem to be stuck, although Maelstrom accepts the run",
  );
});

test("hang: gyre sim fails, shrinks, and its command repeats the failure", async () => {
  const { code, text } = await sim("4 --bin BIN --seeds 9 --ops 10", keepsLock);
  assertMatch(
    text,
    /^Seed \d of 9 fails: n0 never answered operation \d, "add"/,
  );
  assertStringIncludes(text, "run: 1 node, 2 requests, no faults");
  assertMatch(
    text,
    /\nSeen: n0 got "add" .* "cas" to lin-kv, and got error 22/,
  );
  const again = await sim(text.split("Repeat: sim ")[1]!, keepsLock);
  assertStringIncludes(again.text, "fails: n0 never answered");
  assertEquals([code, again.code], [1, 1]);
});

test("hang: a search in real time confirms it with the full wait", async () => {
  const line = "1 --bin BIN --real-time --seed 1 --ops 4";
  const { code, text } = await sim(line, echoAfter((_, n) => n > 0 && NEVER));
  assertMatch(text, /no reply in 30 s\.\n.* 2 requests.*failed again in/s);
  assertEquals(code, 1);
});

test("hang: one key is enough, also without final reads", async () => {
  const { text } = await sim(
    "-w txn-list-append --node-count 1 --key-count 3 --bin BIN --seeds 9",
    () => {
      const lists: number[][] = [];
      return ({ txn }: { txn?: [string, number, number][] }) =>
        txn!.some(([f, key]) => f === "r" && key === 0) ? NEVER : {
          txn: txn!.map(([f, key, value]) => {
            const list = lists[key] ??= [];
            if (f !== "r") list.push(value);
            return [f, key, f === "r" ? [...list] : value];
          }),
        };
    },
  );
  assertMatch(text, /fails: n0 never answered operation 0, "txn"/);
});

test("hang: a request is sent again with a new value, which the checks don't see", async () => {
  const { code, text } = await sim("3a --bin BIN --seeds 3 --ops 30", () => {
    const messages = new Set<number>();
    return ({ type, message }) => {
      if (type === "read") return { messages: [...messages] };
      const isAnswered = !messages.has(message) && message !== 2;
      messages.add(message);
      return isAnswered ? {} : NEVER;
    };
  });
  assertEquals(code, 0, text);
  assertMatch(text, /\nHint: in seed \d, n0 left a request unanswered, /);
});

test("hang: a node passes without a hint if it drops requests until it is ready", async () => {
  let starts = 0;
  const line = "1 --bin BIN --seeds 3 --ops 2 --time-limit 1";
  const { code, text } = await sim(line, (node) => {
    let isReady = starts++ > 0;
    node.sleep(25_000).then(() => isReady = true);
    return ({ echo }) => isReady ? { echo } : NEVER;
  });
  assertEquals([code, text.includes("Hint")], [0, false], text);
});

test("hang: a backlog is no hang, and its late replies don't count", async () => {
  const line = "1 --bin BIN --seed 1 --concurrency 8 --ops 9 --time-limit 0.01";
  const { code, text } = await sim(line, (node) => {
    let queue = Promise.resolve();
    return echoAfter((_, n) =>
      n > 0 && (queue = queue.then(() => node.sleep(n < 6 ? 12_000 : 0)))
    )(node);
  });
  assertEquals(code, 0, text);
});

test("hang: a crash or a wrong line after the history leaves only the hint", async () => {
  for (const isCrash of [true, false]) {
    const { code, text } = await sim(
      "1 --bin BIN --seed 1 --concurrency 1 --ops 2",
      echoAfter((node, n) => {
        if (n === 2) isCrash ? node.crash("no") : node.options.onLine("hello");
        return n > 0 && NEVER;
      }),
    );
    assertEquals(code, 0, text);
    assertStringIncludes(text, 'n0 may be stuck, as it left its last "echo"');
  }
});

test("hang: no hint for late replies, or for requests that a partition or a crash explains", async () => {
  const asksPeer: FakeProgram = (node) => {
    let count = 0;
    return async ({ type }) => {
      if (type === "generate") {
        await node.call(node.peers[0]!, { type: "ping" });
      }
      return { id: `${node.id} ${count++}` };
    };
  };
  const ids = "-w unique-ids --node-count 2 --rate 5 --time-limit 30";
  const cut = await testProgram(`${ids} --nemesis partition`, asksPeer);
  const slow = await testProgram(ids, (node) => {
    let count = 0;
    return async () => {
      const id = `${node.id} ${count++}`;
      await node.sleep(count === 3 ? 6000 : 0);
      return { id };
    };
  });
  for (const { figures, hints } of [cut, slow]) {
    assertEquals([figures.info > 0, hints], [true, []]);
  }
  const { code, text } = await sim(
    "1 --bin BIN --seeds 9 --faults crash,pause",
    echoAfter((node) => node.sleep(200)),
  );
  assertEquals([code, text.includes("Hint")], [0, false], text);
});
