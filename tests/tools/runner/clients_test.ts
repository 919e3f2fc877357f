/** The effects of error replies and timeouts, and the hints on Maelstrom's own weaknesses. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { clientOf } from "../../../lib/testing/causes/messages/message.ts";
import { toTraceLines } from "../../../lib/tools/runner/trace.ts";
import { everyNth } from "../../support/form.ts";
import type { FakeProgram, Fields } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

/** Runs `gyre test`. By default it has one node, and takes 3 s. */
const test = (line: string, program: FakeProgram) =>
  testProgram(`--node-count 1 --time-limit 3 --rate 100 ${line}`, program);

const correct: FakeProgram = () => handlerOf();

Deno.test("a node that is killed in the middle of a line has printed nothing wrong", async () => {
  const line = "-w echo --node-count 3 --nemesis kill --nemesis-interval 0.5";
  const { result, text } = await test(line, (node) => {
    node.unfinished = '{"src":';
    return handlerOf();
  });
  assert(result.causedFaults.length > 0);
  assertEquals(result.rejections, [], text);
});

/** Handles the requests of a single node correctly. The offsets of its logs begin at `start`. */
function handlerOf(
  { start = 0n, isSet = false } = {},
): (body: Fields) => Fields {
  const values: unknown[] = [];
  const logs: Record<string, [bigint, unknown][]> = {};
  let sum = 0;
  const handlers: Record<string, (body: Fields) => Fields> = {
    echo: ({ echo }) => ({ echo }),
    broadcast: ({ message }) => (values.push(message), {}),
    add: ({ delta }) => (sum += delta, {}),
    read: () => isSet ? { messages: values } : { value: sum },
    send({ key, msg }) {
      const log = logs[key] ??= [];
      const offset = start + BigInt(log.length);
      log.push([offset, msg]);
      return { offset };
    },
    poll: ({ offsets }) => ({
      msgs: Object.fromEntries(
        Object.entries<number>(offsets)
          .map(([key, from]) =>
            [key, logs[key]?.filter(([at]) => at >= from) ?? []] as const
          )
          .filter(([, messages]) => messages.length > 0),
      ),
    }),
    commit_offsets: () => ({}),
    list_committed_offsets: () => ({ offsets: {} }),
  };
  return (body) => handlers[body.type]!(body);
}

/** Answers every nth request of a type with an error. */
const failing =
  (type: string, code: number, nth: number): FakeProgram => () => {
    const handle = handlerOf({ isSet: type === "broadcast" });
    let count = 0;
    return (body) =>
      body.type === type && ++count % nth === 0
        ? { type: "error", code, text: "no" }
        : handle(body);
  };

/** Changes the lines that a program prints. */
function printing(
  program: FakeProgram,
  change: (line: string) => string[],
): FakeProgram {
  return (node) => {
    const { onLine } = node.options;
    node.options.onLine = (line) => change(line).forEach((one) => onLine(one));
    return program(node);
  };
}

Deno.test("error replies have the same effects as in Maelstrom", async () => {
  for (
    const [workload, type, code, nth, verdict, client] of everyNth(
      3,
      [
        ["echo", "echo", 12, 3, "invalid", "stays"],
        ["echo", "echo", 13, 3, "valid", "goes"],
        ["broadcast", "broadcast", 11, 3, "valid", "stays"],
        ["broadcast", "broadcast", 13, 3, "valid", "goes"],
        ["g-counter", "add", 11, 3, "valid", "goes"],
        ["kafka", "send", 11, 3, "valid", "stays"],
        ["kafka", "poll", 11, 3, "valid", "stays"],
        ["kafka", "commit_offsets", 11, 3, "invalid", "stays"],
        ["kafka", "commit_offsets", 13, 7, "valid", "goes"],
        ["kafka", "list_committed_offsets", 13, 2, "valid", "stays"],
      ] as const,
    )
  ) {
    const { result: { outcome, history } } = await test(
      `-w ${workload} --concurrency 4 --rate 500`,
      failing(type, code, nth),
    );
    const failed = history.find((entry) => entry.code === code)!;
    const last = history.findLast((one) => clientOf(one) === clientOf(failed));
    assertEquals(
      [workload, type, code, outcome, last === failed ? "goes" : "stays"],
      [workload, type, code, verdict, client],
    );
  }
});

Deno.test("kafka: a failed commit fails its poll", async () => {
  const line = "-w kafka --rate 500";
  const refused = await test(line, failing("commit_offsets", 22, 3));
  assertStringIncludes(refused.text, "That fails the poll before it");
  const { operations, ok, fail } = refused.figures;
  assert(fail > 0 && ok === operations - fail);
  const share = (ok / operations + 0.001).toFixed(4);
  const { findings } = await test(
    `${line} --availability ${share}`,
    failing("commit_offsets", 22, 3),
  );
  assertEquals(findings.at(-1)!.outcome, "fail");
  const never = await test(line, failing("commit_offsets", 13, 1));
  assertStringIncludes(never.text, "no successful poll returned");
});

Deno.test("kafka: a client whose final poll has an unknown result polls no more", async () => {
  const { verdict, text } = await test("-w kafka", (node) => {
    const handle = handlerOf();
    let poll = (_: Fields): Fields => ({ msgs: {} });
    node.sleep(5000).then(() =>
      // after the load
      poll = () => (poll = handle, { type: "error", code: 13, text: "no" })
    );
    return (body) => body.type === "poll" ? poll(body) : handle(body);
  });
  assertEquals(verdict, "invalid");
  assertStringIncludes(text, '"poll", got "13: no"');
});

Deno.test("a client that timed out is gone only from its next request on", async () => {
  const slow: FakeProgram = (node) => {
    const handle = handlerOf();
    let additions = 0;
    return async (body) => {
      if (body.type === "add" && ++additions === 2) await node.sleep(6000);
      return handle(body);
    };
  };
  const idle = await test("-w g-counter", slow);
  assertEquals([idle.verdict, idle.rejectedOutput], ["valid", []]);
  assertEquals(idle.figures.info, 1);
  const busy = await test("-w g-counter --time-limit 8", slow);
  assertStringIncludes(busy.text, "to c2, which is gone: it waited 5 s");
});

Deno.test("lin-kv: a client waits for ten times the latency, but at least a second", async () => {
  const getsReply = async (latencyMs: number, delayMs: number) => {
    const { result } = await test(
      `-w lin-kv --concurrency 2 --latency ${latencyMs}`,
      (node) => async () => {
        await node.sleep(delayMs);
        return { value: 1 };
      },
    );
    return result.history.some(({ status }) => status === "ok");
  };
  assertEquals(await getsReply(20, 900), true);
  assertEquals(await getsReply(20, 1100), false);
  assertEquals(await getsReply(300, 2900), true);
  assertEquals(await getsReply(300, 3100), false);
});

Deno.test("the client of init is gone right after its reply", async () => {
  const { verdict, rejectedOutput } = await test(
    "-w echo --node-count 3",
    printing(
      correct,
      (line) => line.includes("init_ok") ? [line, line] : [line],
    ),
  );
  assertEquals([verdict, rejectedOutput.length], ["invalid", 3]);
});

Deno.test("a message that was held back until init gets a hint, which passes --strict", async () => {
  const greeting = (afterMs: number): FakeProgram => (node) =>
    printing(correct, (line) => {
      if (line.includes("init_ok")) {
        const hello = { type: "echo", echo: "hello" };
        node.sleep(afterMs).then(() => node.call(node.peers[0]!, hello));
      }
      return [line];
    })(node);
  const line = "-w echo --node-count 5 --strict";
  const early = await test(line, greeting(0));
  assertStringIncludes(early.hints[0]!, 'had answered "init". Gyre held it');
  assert(early.passed);
  assertEquals((await test(line, greeting(100))).hints, []);
});

Deno.test("a message that was held back after a restart gets no hint", async () => {
  const { result } = await test(
    "-w echo --node-count 3 --time-limit 1 --nemesis kill --nemesis-interval 0.2",
    (node) => {
      node.sleep(100).then(async () => {
        for (;; await node.sleep(1)) {
          for (const peer of node.peers) node.call(peer, { type: "echo" });
        }
      });
      return handlerOf();
    },
  );
  assert(result.causedFaults.length > 0);
  assertEquals(result.heldBack, undefined);
});

Deno.test("a msg_id above 2^53 keeps its digits", async () => {
  const asking = (idOf: (count: bigint) => bigint): FakeProgram => (node) => {
    let count = 0n;
    return ({ echo }) => {
      const id = idOf(count++);
      node.options.onLine(
        `{"src":"n0","dest":"lin-kv","body":{"type":"read","key":${count},"msg_id":${id}}}`,
      );
      return { echo };
    };
  };
  const { hints, result } = await test("-w echo", asking((i) => 2n ** 62n + i));
  assertEquals(hints, []);
  const trace = toTraceLines(result.messages, []).join();
  assertStringIncludes(trace, '"in_reply_to":4611686018427387905');
  const reused = await test("-w echo", asking(() => 2n ** 62n + 1n));
  assertStringIncludes(reused.text, "same 'msg_id', 4611686018427387905");
});

Deno.test("a retry may keep its msg_id, even if one of its fields changes", async () => {
  const writing = (keyOf: (count: number) => number): FakeProgram => (node) => {
    let count = 0;
    return ({ echo }) => {
      const fields = { key: keyOf(++count), value: count, msg_id: 1 };
      const body = { type: "write", ...fields };
      node.options.onLine(JSON.stringify({ src: "n0", dest: "lin-kv", body }));
      return { echo };
    };
  };
  const isReported = async (keyOf: (count: number) => number) =>
    (await test("-w echo", writing(keyOf))).text.includes("same 'msg_id'");
  assertEquals(await isReported(() => 7), false);
  assertEquals(await isReported((count) => count), true);
});

Deno.test("ids that Maelstrom can't compare are valid, but get a hint", async () => {
  const cases: [(n: number) => unknown, boolean][] = [
    [(n) => ({ n }), true],
    [(n) => n % 2 ? n : `${n}`, true],
    [(n) => ["n0", { n }], true],
    [(n) => [n, { n }], false],
    [(n) => ["n0", n, null], false],
    [(n) => n / 2, false],
  ];
  for (const [idOf, crashes] of cases) {
    let count = 0;
    const { verdict, passed, text } = await test(
      "-w unique-ids --strict",
      () => () => ({ id: idOf(count++) }),
    );
    assertEquals([verdict, passed], ["valid", !crashes], text);
    assertEquals(text.includes("can't compare the ids"), crashes);
  }
});

Deno.test("a log that polls return only without messages gets a hint, as Maelstrom crashes on it", async () => {
  const textWith = async (extra: (body: Fields) => Fields) => {
    const { verdict, text } = await test("-w kafka", () => {
      const handle = handlerOf();
      return (body) =>
        body.type === "poll"
          ? { msgs: { ...extra(body), ...handle(body).msgs } }
          : handle(body);
    });
    assertEquals(verdict, "valid", text);
    return text;
  };
  const hint = /checker crashes because polls returned the key "999"/;
  assert(hint.test(await textWith(() => ({ 999: [] }))));
  const filledLater = await textWith(() => ({ 9: [] }));
  assert(!filledLater.includes("checker crashes"), filledLater);
});

Deno.test("huge offsets are valid, but get a hint", async () => {
  for (const start of [1000n, 2n ** 40n, 2n ** 62n]) {
    const { verdict, text } = await test("-w kafka", () =>
      handlerOf({ start }));
    assertEquals(verdict, "valid", text);
    assertEquals(text.includes("runs out of memory"), start > 1000n);
  }
});
