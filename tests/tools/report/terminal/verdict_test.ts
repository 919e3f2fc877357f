/** The verdict that `gyre test` prints for a history. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import type { SentMessage } from "../../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import type { Step } from "../../../support/checkers/history.ts";
import { testOn } from "../../../support/report/test_on.ts";

/** Returns the verdict on sequential successful operations of 1 ms each. */
function verdictOn(
  workloadName: string,
  operations: readonly Step[],
  fields: Partial<TestResult> = {},
  nodes = "n0,n1",
): string[] {
  const args = ["-w", workloadName, "--nodes", nodes];
  return testOn(args, operations, fields).lines.filter(Boolean);
}

Deno.test("equal ids that look like printed floats get a hint", () => {
  const hints = (result: unknown) =>
    verdictOn("unique-ids", [
      { f: "generate", result },
      { f: "generate", result },
    ]).filter((line) => line.startsWith("Hint: ")).length;
  const ids = [1152921504606847000n, 2n ** 60n, 1767000000123000000n, 2 ** 50];
  assertEquals(ids.map(hints), [1, 0, 0, 0]);
});

Deno.test("the verdict counts only nodes that answered their last read", () => {
  const lines = verdictOn("g-counter", [
    { f: "add", value: 3 },
    { f: "read", result: 3, final: true },
    {
      f: "read",
      status: "fail",
      error: "22: no",
      code: 22,
      final: true,
      node: "n1",
    },
  ]);
  assertStringIncludes(
    lines[0]!,
    "1 of 2 nodes had no successful final read, which Maelstrom's checks miss. The other node returned the sum of all 1 add",
  );
  assertEquals(lines[2], "Hint: n1 failed its last read: 22: no");
});

/** A message at a time in ms. It arrives at once, unless it is lost. */
function sent(
  ms: number,
  src: string,
  dest: string,
  body: object,
  lost?: "partition",
): SentMessage {
  const message = {
    sentUs: ms * 1000,
    src,
    dest,
    line: JSON.stringify({ src, dest, body }),
  };
  return lost ? { ...message, lost } : { ...message, arrivedUs: ms * 1000 };
}

/** A request to seq-kv, and its reply. */
function kv(
  ms: number,
  node: string,
  request: object,
  reply: object,
): SentMessage[] {
  return [
    sent(ms, node, "seq-kv", { key: "sum", ...request, msg_id: ms * 10 }),
    sent(ms + 0.01, "seq-kv", node, { ...reply, in_reply_to: ms * 10 }),
  ];
}

function fault(
  kind: "kill" | "partition",
  fromMs: number,
  untilMs: number,
  ...nodes: string[]
) {
  return {
    kind,
    nodes,
    fromUs: fromMs * 1000,
    untilUs: untilMs * 1000,
    drops: {},
  };
}

/** Returns the lines that state a cause, a fact or a hint. */
function reasons(lines: readonly string[]): string[] {
  return lines.filter((line) => /^(Cause|Seen|Hint): /.test(line));
}

/** Returns the verdict on a broadcast of 8 to n0 at 1 s, which n1 lacks at 20 s. */
function missing(
  messages: SentMessage[],
  fields: Partial<TestResult> = {},
  result: unknown[] = [],
): string[] {
  return verdictOn("broadcast", [
    { f: "add", value: 8, invokedAt: 1000, completedAt: 1001 },
    {
      f: "read",
      final: true,
      node: "n1",
      result,
      invokedAt: 20_000,
      completedAt: 20_001,
    },
  ], {
    messages: [
      sent(1000, "c1", "n0", { type: "broadcast", message: 8, msg_id: 1 }),
      ...messages,
    ],
    ...fields,
  });
}

const tell = (message: number) => ({ type: "tell", message });

Deno.test("a missing value has its cause, a timeline, a fix and the number of messages", () => {
  const lines = missing([
    sent(1000, "n0", "n2", tell(8)),
    sent(1000, "n0", "n1", tell(8), "partition"),
    sent(1010, "n2", "n1", tell(8), "partition"),
    sent(1020, "c2", "n0", { type: "broadcast", message: 9 }),
    sent(1020, "n0", "n1", { ...tell(9), msg_id: 8 }), // another value
    sent(1030, "n3", "n1", { type: "hello", round: 8 }), // n3 can't know the value
  ], {
    causedFaults: [{
      ...fault("partition", 500, 3000),
      drops: { n1: ["n0", "n2"] },
    }],
    messagesBetweenNodes: 5,
  });
  assertEquals(lines, [
    "Invalid: n1 is missing 1 of 1 acknowledged message, for example 8.",
    "2 requests, 2.5 messages each, 1.0 s.",
    "     0.500 s  until 3.000 s, partition: n1 hears nothing from n0, n2",
    "     1.000 s  c1 → n0  broadcast message 8  operation 0",
    "  >           n0 → n1  tell message 8  ← lost",
    "  >  1.010 s  n2 → n1  tell message 8  ← lost",
    "    20.000 s  operation 1: c1 sent read to n1, result at 20.001 s: []",
    "  expected  a list with 8  every message must reach every node",
    "  found     []             operation 1, final read at n1",
    "Cause: n0 sent the value 8 to n1, but that message was lost in a partition, like 1 later message with that value. No node tried again.",
    "Fix: wait for each acknowledgement with a timeout, and repeat the message until one comes, but don't let the client wait for that.",
  ]);
});

Deno.test("a value that was lost on its way to a third node has that loss as its cause", () => {
  assertStringIncludes(
    reasons(missing([sent(2000, "n0", "n2", tell(8), "partition")])).join(),
    "n0 sent the value 8 to n2, but that message was lost",
  );
});

Deno.test("an ignored value names its first arrival since the node's restart", () => {
  const copies = [2000, 3500, 4000].map((ms) => sent(ms, "n0", "n1", tell(8)));
  const killed = { causedFaults: [fault("kill", 2400, 3000, "n1")] };
  assertStringIncludes(reasons(missing(copies)).join(), "from n0 at 2.000 s");
  assertStringIncludes(reasons(missing(copies, killed)).join(), "at 3.500 s");
});

Deno.test("of a long route, the timeline has the start and the last step", () => {
  const hops = Array.from(
    { length: 12 },
    (_, i) => sent(1001 + i, `n${i && i + 1}`, `n${i + 2}`, tell(8)),
  );
  assertEquals(missing(hops).join().match(/n\d+ → n\d+/g), [
    "n0 → n2",
    "n2 → n3",
    "n12 → n13",
  ]);
});

/** Returns 110 messages from n0 to n1. */
function many(valueOf: (i: number) => number): SentMessage[] {
  return Array.from(
    { length: 110 },
    (_, i) => sent(1001 + i, "n0", "n1", { ...tell(valueOf(i)), msg_id: i }),
  );
}

Deno.test("in a storm, neither the storm nor the handler is blamed for a missing value", () => {
  assertEquals(reasons(missing(many(() => 8))), [
    `Seen: The nodes sent 110 messages per request. n0 sent the same "tell" to n1 at least 110 times.`,
  ]);
});

Deno.test("among many nodes, many messages are a storm only if they repeat, or no last read was answered", () => {
  const isStorm = (
    valueOf: (i: number) => number,
    status: "ok" | "info" = "ok",
  ) =>
    verdictOn("broadcast", [
      { f: "read", result: [] },
      ...["n0", "n1", "n2", "n3"].map((node) => ({
        f: "read",
        node,
        final: true,
        status,
        result: [],
        invokedAt: 9000,
      })),
    ], { messages: many(valueOf) }).join().includes("110 messages per request");
  assertEquals(
    [isStorm(() => 8), isStorm((i) => i), isStorm((i) => i, "info")],
    [true, false, true],
  );
});

Deno.test("a valid counter that only read another node's value from seq-kv gets a hint", () => {
  const hints = (writer: string, ...more: SentMessage[]) =>
    reasons(verdictOn("g-counter", [
      { f: "add", value: 1 },
      { f: "read", result: 1, final: true }, // from 2 to 3 ms
    ], {
      messages: [
        ...kv(0.5, writer, { type: "write", value: 1 }, { type: "write_ok" }),
        ...more,
        ...kv(2.5, "n0", { type: "read" }, { type: "read_ok", value: 1 }),
      ],
    })).length;
  const sync = kv(
    2.4,
    "n0",
    { type: "write", key: "sync", value: 9 },
    { type: "write_ok" },
  );
  assertEquals([hints("n1"), hints("n0"), hints("n1", ...sync)], [1, 0, 0]);
});

/** Returns the reasons for a counter that returns 1 instead of 7. */
function wrongSum(
  messages: SentMessage[],
  fields: Partial<TestResult> = {},
): string[] {
  return reasons(verdictOn("g-counter", [
    { f: "add", value: 7, completedAt: 6000 },
    { f: "read", final: true, result: 1, invokedAt: 9000, completedAt: 9001 },
  ], { messages, ...fields }));
}

Deno.test("a write is an overwrite if its node was killed and has not read the key, but not if nobody reads the key", () => {
  const write = (ms: number, value: number, node = "n0") =>
    kv(ms, node, { type: "write", value }, { type: "write_ok" });
  const read = (ms: number, value: number) =>
    kv(ms, "n0", { type: "read" }, { type: "read_ok", value });
  const killed = { causedFaults: [fault("kill", 2000, 3000, "n0")] };
  const forgets = [...write(1000, 6), ...write(4000, 1), ...read(9000, 1)];
  assertEquals(wrongSum(forgets, killed), [
    `Cause: n0 stored 6 in key "sum" of seq-kv. At 4.000 s, n0 overwrote that with 1 without reading it after its crash.`,
  ]);
  assertEquals(wrongSum(forgets), []);
  assertEquals(
    wrongSum([...write(1000, 6), ...read(3500, 6), ...write(4000, 1)], killed),
    [],
  );
  assertEquals(wrongSum([...write(1000, 6, "n1"), ...write(4000, 1)]), []);
});

Deno.test("two sends with one offset are traced to their reads, also if other messages came in between", () => {
  const send = (value: number): Step => ({
    f: "send",
    key: "1",
    value,
    result: 0,
    invokedAt: 0,
    completedAt: 9,
  });
  const lines = verdictOn("kafka", [send(5), send(6)], {
    messages: [
      ...[1, 2].flatMap((ms) =>
        kv(ms, "n0", { type: "read" }, { type: "read_ok", value: [] })
      ),
      sent(3, "c3", "n0", { type: "poll" }),
      ...[5, 6].flatMap((ms) =>
        kv(ms, "n0", { type: "write", value: [ms] }, { type: "write_ok" })
      ),
    ],
  });
  assertStringIncludes(
    reasons(lines).join(),
    "n0 read [], then another of its requests stored [5]",
  );
});

Deno.test("an overwrite after an old value is told in the order of its events", () => {
  const send = { f: "send", key: "1", result: 0, invokedAt: 0, completedAt: 9 };
  const lines = verdictOn(
    "kafka",
    [5, 6].map((value) => ({ ...send, value })),
    {
      messages: [5, 6].flatMap((ms) => [
        ...kv(ms, "n0", { type: "read" }, { type: "read_ok", value: [] }),
        ...kv(
          ms + 0.5,
          "n0",
          { type: "write", value: [ms] },
          { type: "write_ok" },
        ),
      ]),
    },
  );
  assertStringIncludes(
    reasons(lines).join(),
    "n0 read [], although another of its requests had stored [5]",
  );
});

Deno.test("no cause rests on the missing messages of a node whose output is ignored", () => {
  const lost = [sent(1000, "n0", "n1", tell(8), "partition")];
  const rejections = [{
    kind: "invalid-output",
    nodes: ["n0"],
    text: "n0 printed text",
    line: "hello",
  }] as const;
  assertEquals(reasons(missing(lost)).length, 1);
  assertEquals(reasons(missing(lost, { rejections })), []);
});

Deno.test("a storm shows the error that feeds it, and gets no advice on retries", () => {
  const error = { type: "error", code: 12, text: "no list" };
  const lines = missing(
    many(() => 8).flatMap((one, i) => [
      one,
      sent(1001 + i, "n1", "n0", { ...error, in_reply_to: i }),
    ]),
  ).join("\n");
  assertStringIncludes(lines, "110 times, and got error 12 (no list).");
  assertEquals(lines.includes("Fix:"), false);
});

Deno.test("kafka: a message that no poll returned comes with the last poll of its log", () => {
  const [headline, ...steps] = verdictOn("kafka", [
    { f: "send", key: "1", value: 5, result: 1 },
    { f: "poll", value: { 1: 0 }, result: {}, final: true },
  ]);
  assertStringIncludes(
    headline!,
    'no poll returned message 5 of key "1".',
  );
  assertStringIncludes(
    steps.at(-1)!,
    "nothing  operation 1, final poll offsets {1:0} at n0",
  );
  assertStringIncludes(steps.join(), 'sent poll {"offsets":{"1":0}} to n0');
});

Deno.test("a cycle of transactions has one line for each step", () => {
  const txn = (...result: unknown[][]): Step => ({
    f: "txn",
    value: result.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
    result,
    invokedAt: 0,
    completedAt: 9,
  });
  const lines = verdictOn("txn-rw-register", [
    txn(["w", 1, 5], ["r", 2, 6]),
    txn(["w", 2, 6], ["r", 1, 5]),
  ]);
  assertEquals(lines.slice(-2).map((line) => line.replace(";", "")).sort(), [
    "  operation 0 (n0) wrote 5 to key 1, read by operation 1",
    "  operation 1 (n0) wrote 6 to key 2, read by operation 0",
  ]);
});

Deno.test("a history that is not linearizable shows the operations that conflict", () => {
  const said = (...steps: Step[]) =>
    verdictOn("lin-kv", steps.map((step) => ({ key: 0, ...step }))).filter((
      line,
    ) => !/^ +(expected|found) /.test(line));
  const write = (value: number): Step => ({ f: "write", value });
  const lines = said(write(3), write(4), write(1), {
    f: "read",
    node: "n1",
    result: 4,
  }, write(2));
  assertEquals(
    lines.slice(1, -1).flatMap((line) => /operation \d/.exec(line) ?? []),
    [
      "operation 1",
      "operation 2",
      "operation 3",
    ],
  );
  // The headline has the proof, so no note repeats it.
  assertEquals(lines.filter((line) => /^Seen: .* key 0/.test(line)), []);
});

/** Returns the verdict on an echo without a reply, after which the node sent some messages. */
function unanswered(
  messages: SentMessage[],
  fields: Partial<TestResult> = {},
): string[] {
  const step: Step = {
    f: "echo",
    value: 1,
    status: "info",
    error: "no reply",
    unanswered: "timeout",
  };
  const request = sent(0, "c1", "n0", { type: "echo", msg_id: 7 });
  return verdictOn("echo", [step], {
    messages: [request, ...messages],
    ...fields,
  });
}

Deno.test("a missing reply is explained by what the node sent instead", () => {
  const reply = { type: "echo_ok", in_reply_to: 7 };
  const error = { type: "error", code: 20, text: "no key" };
  const cases: [SentMessage[], string][] = [
    [[sent(1, "n0", "c1", { type: "echo_ok" })], "has no 'in_reply_to'"],
    [
      [sent(1, "n0", "c1", { ...reply, in_reply_to: "7" })],
      `has the 'in_reply_to' "7"`,
    ],
    [[sent(1, "n0", "n0", reply)], "the 'src' n0 and the 'dest' n0"],
    [[sent(1, "n0", "c0", reply)], "the 'src' n0 and the 'dest' c0"],
    [
      kv(1, "n0", { type: "read" }, error),
      "and got error 20 (no key)",
    ],
  ];
  for (const [messages, text] of cases) {
    assertStringIncludes(reasons(unanswered(messages)).join(), text);
  }
  assertEquals(
    reasons(unanswered([sent(900, "n0", "n1", { type: "gossip", msg_id: 1 })])),
    [],
  );
});

Deno.test("a reply right after the next input is pointed out, unless the node may have waited for something else", () => {
  const pair = (ms: number, replyMs: number, src: string) => [
    sent(ms, src, "n0", { type: "echo", msg_id: 1 }),
    sent(replyMs, "n0", src, { type: "echo_ok", in_reply_to: 1 }),
  ];
  const reply = sent(9020, "n0", "c1", { type: "echo_ok", in_reply_to: 7 });
  const [next, fast] = pair(9000, 9030, "c2") as [SentMessage, SentMessage];
  const isSaid = (messages: SentMessage[], fields = {}) =>
    unanswered(messages, fields).join().includes("only when the next one came");
  const after = (first: SentMessage) => isSaid([first, next, reply, fast]);
  const causedFaults = [fault("kill", 2, 9000, "n0")];
  assertEquals(isSaid([next, reply, fast]), true);
  const rejections = [{
    ...{ kind: "invalid-output", nodes: ["n0"], text: "gone" },
    ...{ goneClient: "c1", atUs: reply.sentUs, line: reply.line },
  }];
  assertEquals(isSaid([...pair(1, 2, "c3"), next], { rejections }), true);
  assertEquals([
    isSaid([next, reply]), // it is always slow
    isSaid([...pair(2000, 2001, "c2"), reply]), // no input woke it
    isSaid([next, reply, fast], { causedFaults }),
    after(sent(1, "n0", "n1", { type: "ask", msg_id: 1 }, "partition")),
    after(sent(8500, "n0", "n1", { type: "gossip" })),
    after(sent(8500, "n1", "n0", { type: "gossip" })),
    after(sent(8990, "n1", "n0", { type: "done" })),
  ], Array(7).fill(false));
});

/** Returns the result of a test in which a node has not replied to `init`. */
function withoutInit(node: string): Partial<TestResult> {
  const text = `${node} has not replied to "init"`;
  return {
    outcome: "failed",
    failure: text,
    findings: [
      {
        check: "set-up",
        outcome: "fail",
        text,
        kind: "no-set-up",
        nodes: [node],
      },
    ],
  };
}

Deno.test("flushing is blamed only if the reply came when the input was closed", () => {
  const said = (...replyMs: number[]) =>
    verdictOn("echo", [], {
      ...withoutInit("n0"),
      messages: [
        sent(0, "c0", "n0", { type: "init", msg_id: 1 }),
        ...replyMs.map((ms) =>
          sent(ms, "n0", "c0", { type: "init_ok", in_reply_to: 1 })
        ),
      ],
      pipeEvents: [{ t: 13_500, e: "eof", node: "n0" }],
    }).join("\n");
  const blames = (
    text: string,
  ) => [/flush/.test(text), /"init" only after/.test(text)];
  assertEquals([said(13_510), said(11_000), said(16_000), said()].map(blames), [
    [true, false],
    [false, true],
    [false, true],
    [false, false],
  ]);
});

Deno.test("rejected output comes before the missing reply that it causes, and is its only reason", () => {
  const text = "n0 printed text";
  const rejections = [{
    kind: "invalid-output",
    nodes: ["n0"],
    text,
    line: "hello",
  }] as const;
  const [verdict, ...rest] = unanswered([], { rejections });
  assertEquals(
    [verdict, ...rest.slice(-2)],
    [`Invalid: ${text}.`, "  hello", `  none of 1 "echo" succeeded: no reply`],
  );
});

Deno.test("a value is not called unsent if a message may have it in another form, or has it later", () => {
  const said = (ms: number, body: object) =>
    reasons(missing([sent(ms, "n0", "n1", { type: "tell", ...body })])).join();
  for (const body of [{ all: "7,8" }, { range: [5, 9] }, { bits: "AAE=" }]) {
    assertEquals(said(2000, body), "");
  }
  assertStringIncludes(said(20_500, { message: 8 }), "still spreading");
  assertStringIncludes(said(2000, { all: [] }), "no message with it was sent");
  const others = [
    sent(1000, "n0", "n2", tell(8)),
    sent(2000, "n2", "n1", { type: "tell", message: "7,8" }),
  ];
  assertEquals(reasons(missing(others)), []);
});

Deno.test("a skipped message is not blamed on a spare key, but on the list that lost it", () => {
  const said = (key: string, wrap: (...values: number[]) => unknown) => {
    const change = (ms: number, node: string, ...values: number[]) => [
      ...kv(
        ms,
        node,
        { type: "read", key },
        { type: "read_ok", value: wrap() },
      ),
      ...kv(
        ms + 2,
        node,
        { type: "write", key, value: wrap(...values) },
        { type: "write_ok" },
      ),
    ];
    const send = { f: "send", key: "1", invokedAt: 0, completedAt: 9 };
    return reasons(verdictOn("kafka", [
      { ...send, value: 5, result: 0 },
      { ...send, value: 6, result: 1, node: "n1" },
      {
        f: "poll",
        value: { 1: 0 },
        result: { 1: [[1, 6]] },
        invokedAt: 10,
        completedAt: 11,
      },
    ], { messages: [...change(1, "n0", 5), ...change(2, "n1", 6)] })).join();
  };
  const [list, last] = [(...all: number[]) => all, (one = 0) => one];
  assertStringIncludes(said("log-1", list), "n1 overwrote that with [6]");
  assertEquals(
    [said("newest", last), said("newest-1", last), said("log-2", list)],
    ["", "", ""],
  );
});

Deno.test("a loop of retries names the request that fails, its error, and its count", () => {
  const error = (code: number, text: string) => ({ type: "error", code, text });
  const loop = (rounds: number) =>
    Array.from({ length: rounds }, (_, i) => [
      ...kv(
        1 + i,
        "n0",
        { type: "read" },
        i === 0 ? error(20, "no key") : { type: "read_ok", value: [1] },
      ),
      ...kv(1.5 + i, "n0", { type: "cas" }, error(22, "[1] is not nil")),
    ]).flat();
  assertStringIncludes(
    reasons(unanswered(loop(300)))[0]!,
    `"cas" to seq-kv at least 300 times, and got error 22 ([1] is not nil)`,
  );
  assertStringIncludes(
    reasons(unanswered(loop(12).slice(0, -1)))[0]!,
    `sent "cas" to seq-kv, and got error 22 ([1] is not nil)`,
  );
});

Deno.test("a storm without the missing value is no cause", () => {
  assertStringIncludes(
    reasons(missing(many(() => 7))).join(),
    "Seen: The nodes sent 110 messages",
  );
});

Deno.test("a late reply to an earlier request is not taken for a wrong id", () => {
  const messages = [
    sent(-9, "c1", "n0", { type: "echo", msg_id: 6 }),
    sent(1, "n0", "c1", { type: "echo_ok", in_reply_to: 6 }),
  ];
  assertEquals(reasons(unanswered(messages)), []);
});

Deno.test("a counter in a message is not taken for the missing value", () => {
  const beats = [7, 8, 9].map((round) =>
    sent(500 * round, "n0", "n1", { type: "beat", round })
  );
  const lost = sent(1000, "n0", "n1", tell(8), "partition");
  assertEquals(reasons(missing([lost, ...beats])), reasons(missing([lost])));
});

Deno.test("a node that never replies to init is shown with the error in its log", () => {
  const error = "OSError: [WinError 10038] (raft.py:86)";
  const lines = verdictOn("echo", [], {
    ...withoutInit("n1"),
    warnings: {
      n0: { node: "n0", atMs: 0, text: "warning: other" },
      n1: { node: "n1", atMs: 0, text: error },
    },
  });
  assertEquals(lines[1], `  The log of n1: ${error}`);
  assertEquals(lines[2]!.startsWith("Fix: on Windows, select()"), true);
});

Deno.test("a failed set-up gets a verdict also if its finding names no node", () => {
  const text = 'set-up: n0 replied to "topology" with error 13';
  const lines = verdictOn("echo", [], {
    outcome: "invalid",
    findings: [{ check: "set-up", outcome: "fail", text, kind: "no-set-up" }],
  });
  assertEquals(lines[0], `Invalid: ${text}.`);
});

Deno.test("a challenge's verdict starts with a capital, but a node's id keeps its case", () => {
  const headline = (result: number[]) =>
    testOn(
      ["3a", "--nodes", "alpha"],
      [
        { f: "add", value: 1, node: "alpha" },
        { f: "read", result, final: true, node: "alpha" },
      ],
    ).lines[0]!;
  assertStringIncludes(headline([1]), " changed. The node has");
  assertStringIncludes(headline([]), "failed. alpha is missing");
});

Deno.test("the further lines of a node's error text are indented below the timeline", () => {
  const error = "13: Traceback:\nKeyError";
  const [first, ...rest] = verdictOn("unique-ids", [
    { f: "generate", status: "fail", code: 13, error },
  ]);
  assertStringIncludes(first!, "Traceback.");
  assertStringIncludes(rest.join("\n"), "\n  KeyError");
});

Deno.test("an overwrite is found also if it follows the reply that shows the problem", () => {
  const none = { type: "error", code: 20 };
  const access = (ms: number, node: string, request: object, reply: object) =>
    kv(ms, node, { key: "log-0", ...request }, reply);
  const send = (
    node: string,
    value: number,
    invokedAt: number,
    completedAt: number,
  ): Step => ({
    f: "send",
    key: "0",
    value,
    result: 0,
    node,
    invokedAt,
    completedAt,
  });
  const lines = verdictOn(
    "kafka",
    [send("n0", 1, 0, 70), send("n1", 2, 1, 40)],
    {
      messages: [
        ...access(10, "n0", { type: "read" }, none),
        ...access(20, "n1", { type: "read" }, none),
        ...access(
          30,
          "n1",
          { type: "write", value: [2] },
          { type: "write_ok" },
        ),
        ...access(
          60,
          "n0",
          { type: "write", value: [1] },
          { type: "write_ok" },
        ),
      ],
    },
  );
  assertStringIncludes(reasons(lines).join(), "n0 overwrote that with [1]");
});

Deno.test("beside a lost value, another node's uncaught error adds no messages to the timeline", () => {
  const lines = missing([
    sent(500, "n2", "n1", { type: "hello" }),
    sent(1000, "n0", "n1", tell(8), "partition"),
  ], { threadError: { node: "n2", atMs: 600, text: "KeyError" } });
  assertEquals(lines.filter((line) => /hello|KeyError/.test(line)), [
    "Seen: a thread or task of n2 had an uncaught error or a panic at 0.60 s: KeyError",
  ]);
});
