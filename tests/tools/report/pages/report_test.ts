/** The report page, without its player and without source files. */
import { doesNotMatch, match } from "node:assert/strict";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { focusOf } from "../../../../lib/tools/report/pages/player.ts";
import type { CausedFault } from "../../../../lib/tools/runner/nemesis.ts";
import type { SentMessage } from "../../../../lib/tools/runner/network.ts";
import { diagnosed } from "../../../support/diagnosis/diagnosed.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { reportOf, rowsOf, textsOf } from "../../../support/report/reports.ts";
import { testOn } from "../../../support/report/test_on.ts";

/** A stale read. The second write ends before it begins. */
const STALE = [
  { f: "read", key: 1, status: "fail", code: 20 },
  { f: "write", key: 0, value: 4 },
  { f: "write", key: 0, value: "<b>" },
  { f: "read", key: 0, result: 4, node: "n2" },
] as const;

function sent(
  ms: number,
  src: string,
  dest: string,
  body: object,
): SentMessage {
  const line = JSON.stringify({ src, dest, body });
  return { src, dest, sentUs: ms * 1000, arrivedUs: ms * 1000, line };
}

async function reportOn(line: string, program: FakeProgram): Promise<string> {
  const { result, options, ...summary } = await testProgram(line, program);
  return reportOf({ result, options, summary });
}

Deno.test("the report has the seed, and a bar for each conflicting operation", async () => {
  const html = await reportOf(testOn(["-w", "lin-kv"], STALE));
  assertStringIncludes(html, "seed 4711");
  const bars = html.matchAll(
    /data-operation="(\d)" style="color:(.*?)"[^]*?margin-left:(.*?);width:(.*?)"/g,
  );
  assertEquals([...bars].map(([, ...fields]) => fields.join(" ")), [
    "1 var(--accent) 0% 20%",
    "2 var(--accent) 40% 20%",
    "3 var(--bad) 80% 20%",
  ]);
  assertStringIncludes(html, "operation 2: the write of &quot;&lt;b>&quot;");
});

Deno.test("the player opens at the first of the conflicting operations", () => {
  const { result, summary } = testOn(["-w", "lin-kv"], STALE);
  const { startMs, lanes } = focusOf(result, summary.diagnosis);
  assertEquals([startMs, lanes], [2, ["n2", "n0"]]);
});

Deno.test("of 25 nodes, the diagram has the one that lacks a value, a few senders, and their partition", async () => {
  const ids = Array.from({ length: 25 }, (_, i) => `n${i}`);
  const tell = { type: "tell", message: 7 };
  const messages = [
    sent(100, "c1", "n0", { type: "broadcast", message: 7, msg_id: 1 }),
    ...ids.slice(1, 24).map((id) => sent(101, "n0", id, tell)),
    ...ids.slice(0, 24).map((id) => {
      const { arrivedUs: _, ...message } = sent(102, id, "n24", tell);
      return { ...message, lost: "partition" };
    }),
  ];
  const partition: CausedFault = {
    ...{ kind: "partition", fromUs: 0, untilUs: 800_000, nodes: [] },
    drops: { n24: ids.slice(0, 24), n20: ["n24"] },
  };
  const tested = testOn(
    ["3d"],
    [
      { f: "add", value: 7, invokedAt: 100, completedAt: 101 },
      ...ids.map((node) => ({
        ...{ f: "read", node, final: true, invokedAt: 900, completedAt: 901 },
        result: node === "n24" ? [] : [7],
      })),
    ],
    { messages, messageCount: messages.length, causedFaults: [partition] },
  );
  const focus = focusOf(tested.result, tested.summary.diagnosis);
  assertEquals(focus.lanes.toSorted(), ["c1", "n0", "n1", "n2", "n24", "n3"]);
  assertEquals(focus.startMs, 100);
  const html = await reportOf(tested);
  assertEquals(rowsOf(html), [
    "partition: n24 hears nothing from n0, n1, n2, n3",
    "broadcast message 7 operation 0",
    ...Array(4).fill("tell message 7 lost"),
  ]);
  // The wall is between n3 and n24, the last of six lanes.
  assertStringIncludes(html, '<i class="wall" style="left:83.3%">');
});

Deno.test("a partition is drawn if it began while the lost message was in flight", async () => {
  const { arrivedUs: _, ...tell } = sent(1, "n0", "n1", {
    type: "tell",
    message: 7,
  });
  const messages = [
    sent(0, "c1", "n0", { type: "broadcast", message: 7, msg_id: 1 }),
    { ...tell, lost: "partition" },
  ];
  const causedFaults = [50, 5000].map((ms): CausedFault => ({
    ...{ kind: "partition", nodes: [], drops: { n1: ["n0"] } },
    ...{ fromUs: ms * 1000, untilUs: ms * 2000 },
  }));
  const html = await reportOf(
    testOn(
      ["3c"],
      [
        { f: "add", value: 7 },
        { f: "read", node: "n1", final: true, result: [], invokedAt: 20_000 },
      ],
      { messages, messageCount: messages.length, causedFaults },
    ),
  );
  assertEquals(rowsOf(html).slice(1), [
    "tell message 7 lost",
    "partition: n1 hears nothing from n0",
  ]);
});

Deno.test("a lost value is drawn on its way from the client to the node that lost it", () => {
  const tell = { type: "tell", message: 7 };
  const { arrivedUs: _, ...last } = sent(4, "n2", "n3", tell);
  const messages = [
    sent(0, "c1", "n0", { type: "broadcast", message: 7, msg_id: 1 }),
    sent(1, "c2", "n0", { type: "broadcast", message: 8, msg_id: 1 }),
    sent(1, "n0", "n1", { type: "tell", message: 8 }),
    sent(2, "n0", "n1", tell),
    sent(3, "n1", "n2", tell),
    { ...last, lost: "partition" },
  ];
  const { result } = testOn(
    ["3c"],
    [
      { f: "add", value: 7 },
      { f: "read", node: "n3", final: true, result: [], invokedAt: 9000 },
    ],
    { messages, messageCount: messages.length },
  );
  assertEquals(
    diagnosed(result).diagnosis.story.arrows.map(({ m }) => m),
    [0, 3, 4, 5],
  );
});

Deno.test("an overdue reply is drawn as rejected output, because it is not among the messages", async () => {
  const [echo, ok] = [
    { type: "echo", msg_id: 1 },
    { type: "echo_ok", in_reply_to: 1 },
  ];
  const messages = [
    sent(0, "c1", "n0", echo),
    sent(1, "c3", "n0", echo),
    sent(2, "n0", "c3", ok),
    sent(9000, "c2", "n0", echo),
  ];
  const { line, sentUs: atUs } = sent(9020, "n0", "c1", ok);
  const fault = {
    kind: "invalid-output" as const,
    nodes: ["n0"],
    goneClient: "c1",
  };
  const tested = testOn(
    ["1"],
    [{
      f: "echo",
      status: "info",
      unanswered: "timeout",
    }],
    {
      ...{ messages, messageCount: messages.length },
      rejections: [{ ...fault, nodes: ["n0"], text: "gone", line, atUs }],
    },
  );
  const html = await reportOf(tested);
  assertStringIncludes(html, "only when the next one came");
  match(
    rowsOf(html).at(-1)!,
    /^n0 printed .*echo_ok.*, and is ignored from now on$/,
  );
});

Deno.test("a race shows both requests, the wait and its line", async () => {
  const reply = (id: number) => ({ type: "generate_ok", id, in_reply_to: 1 });
  const messages = [
    sent(0, "c3", "n0", { type: "generate", msg_id: 1 }),
    sent(1, "n0", "c3", reply(1)),
    sent(10, "c1", "n0", { type: "generate", msg_id: 1 }),
    sent(12, "c2", "n0", { type: "generate", msg_id: 1 }),
    sent(13, "n0", "c2", reply(2)),
    sent(25, "n0", "c1", reply(2)),
  ];
  const generate = (
    client: string,
    result: number,
    from: number,
    to: number,
  ) => ({
    ...{ f: "generate", process: `${client}.0`, result },
    ...{ invokedAt: from, completedAt: to },
  });
  const place = {
    node: "n0",
    frames: [{ name: "next" }],
    // The clocks of a wait and of a message differ by a µs.
    waits: [{ fromMs: 0.2, untilMs: 0.9 }, { fromMs: 11, untilMs: 25.001 }],
  };
  const html = await reportOf(
    testOn(
      ["2"],
      [
        generate("c3", 1, 0, 1),
        generate("c1", 2, 10, 25),
        generate("c2", 2, 12, 13),
      ],
      {
        ...{ messages, messageCount: messages.length, isShort: true },
        threadSwitch: { unit: "thread", place },
      },
    ),
  );
  assertEquals(rowsOf(html), [
    "generate operation 1",
    "a thread waits 14 ms at next",
    "generate operation 2",
    "generate_ok id 2 the same id",
    "the wait of 14 ms ends",
    "generate_ok id 2 the same id",
  ]);
  match(html, /<b>Cause<\/b><div>a thread of n0 was overtaken/);
  assertStringIncludes(html, "Gyre knows no line for this place.");
});

Deno.test("a race that only a final read reveals shows the requests during the wait", () => {
  const add = (ms: number, client: string) =>
    sent(ms, client, "n0", { type: "add", delta: 1 });
  const messages = [add(0, "c1"), add(10, "c2"), add(12, "c3")];
  const place = {
    node: "n0",
    frames: [],
    waits: [{ fromMs: 11, untilMs: 20 }],
  };
  const { result } = testOn(
    ["4"],
    [
      { f: "add", value: 1 },
      { f: "add", value: 1, process: "c2.0", invokedAt: 10, completedAt: 20 },
      { f: "add", value: 1, process: "c3.0", invokedAt: 12, completedAt: 13 },
      { f: "read", result: 2, final: true, invokedAt: 900, completedAt: 901 },
    ],
    { messages, isShort: true, threadSwitch: { unit: "thread", place } },
  );
  assertEquals(
    diagnosed(result).diagnosis.story.arrows.map(({ src }) => src),
    ["c2", "c3"],
  );
});

Deno.test("the end of a node that Gyre has stopped is no crash", async () => {
  const stack = [{ name: "main" }];
  const crash = {
    node: "n0",
    atMs: 1,
    how: "got SIGQUIT",
    text: "quit",
    stack,
  };
  const ended = {
    outcome: "failed",
    failure: "n0 loops",
    looping: "n0",
    crash,
  } as const;
  doesNotMatch(await reportOf(testOn(["1"], [], ended)), /crashed|SIGQUIT/);
});

Deno.test("a data race beside another failure is not called its cause", async () => {
  const access = { isWrite: true, frame: { name: "next", isOwn: true } };
  const races = [{ node: "n0", accesses: [access, access] as const }];
  const ids = [{ f: "generate", result: 1 }, { f: "generate", result: 1 }];
  const html = await reportOf(testOn(["2"], ids, { races }));
  match(
    html,
    /<b>Also<\/b><div>n0 has a data race, which may be a separate bug. Fix: hold/,
  );
  assertEquals(textsOf(html, "div", "remark related").length, 2);
});

Deno.test("a shrunken run without a cause in its messages shows its lost ones", async () => {
  const { arrivedUs: _, ...inc } = sent(0.5, "n1", "n0", {
    type: "inc",
    delta: 4,
  });
  const messages = [
    sent(0, "c1", "n1", { type: "add", delta: 4, msg_id: 1 }),
    { ...inc, lost: "partition" },
    ...Array.from(
      { length: 20 },
      () => sent(0.6, "n0", "n1", { type: "ping" }),
    ),
  ];
  const html = await reportOf(
    testOn(
      ["4"],
      [
        { f: "add", value: 4, node: "n1" },
        { f: "read", result: 0, final: true },
      ],
      { messages, messageCount: messages.length, isShort: true },
    ),
  );
  assertEquals(rowsOf(html), ["add delta 4 operation 0", "inc delta 4 lost"]);
});

Deno.test("the diagram says if it leaves out faults", async () => {
  const messages = [
    sent(0, "c1", "n0", { type: "broadcast", message: 7, msg_id: 1 }),
    sent(9000, "c1", "n0", { type: "read", msg_id: 2 }),
  ];
  const causedFaults = [1, 2, 3, 4, 5].map((s): CausedFault => (
    {
      kind: "kill",
      fromUs: s * 1e6,
      untilUs: s * 1e6 + 1000,
      nodes: ["n0"],
      drops: {},
    }
  ));
  const html = await reportOf(
    testOn(
      ["3a"],
      [
        { f: "add", value: 7 },
        {
          f: "read",
          result: [],
          final: true,
          invokedAt: 9000,
          completedAt: 9001,
        },
      ],
      { messages, messageCount: messages.length, causedFaults },
    ),
  );
  assertEquals(rowsOf(html).slice(-5, -1), [
    "Gyre kills n0",
    "n0 restarts",
    "2 faults not shown",
    "end of the 2 faults not shown",
  ]);
});

Deno.test("a stale read shows the old value beside the stored one", async () => {
  const html = await reportOn("4 --time-limit 2", (node) => {
    let own = 0;
    return async ({ type, delta }) => {
      if (type === "add") {
        await node.call("seq-kv", {
          type: "write",
          key: node.id,
          value: own += delta,
        });
        return {};
      }
      let value = 0;
      for (const key of [node.id, ...node.peers]) {
        value += (await node.call("seq-kv", { type: "read", key }))["value"] ??
          0;
      }
      return { value };
    };
  });
  const rows = rowsOf(html).join("\n");
  const [, key, latest] = /^write ("n\d") value (\d+)$/m.exec(rows)!;
  match(
    rows,
    RegExp(`^read ${key}\n.* stale: the value was ${latest}$`, "m"),
  );
  match(html, /<b>Fix<\/b><div>seq-kv may return old values/);
});

Deno.test("a crash shows the error, and the node's last messages", async () => {
  const html = await reportOn("1", (node) => {
    let count = 0;
    return ({ echo }) => {
      if (++count < 3) return { echo };
      node.crash("KeyError: 'echo'");
      return new Promise(() => {});
    };
  });
  match(html, /failed<\/span> n0 crashed: it exited with code 1\.<\/h1>/);
  match(html, /<b>Error<\/b><div>KeyError: 'echo'</);
  const rows = rowsOf(html);
  match(rows.at(-2)!, /^echo ".*" operation 2/);
  assertEquals(rows.at(-1), "n0 crashes");
  assertStringIncludes(html, "No lines of your code: Gyre found no stack");
});

Deno.test("a flood shows the request, and the message that comes again and again", async () => {
  const line = "3b --virtual-time --node-count 2 --latency 20 --time-limit 1";
  const html = await reportOn(line, (node) => ({ type, message }) => {
    if (type === "read") return { messages: [] };
    node.send(node.peers[0]!, { type: "broadcast", message });
    return new Promise(() => {});
  });
  const [request, first, ...copies] = rowsOf(html);
  match(request!, /^broadcast message 0 operation \d+/);
  assertEquals(first, "broadcast message 0");
  assertEquals(copies.length, 2);
  assertEquals([...new Set(copies)], ["broadcast message 0 the same again"]);
});

Deno.test("a pass has its figures beside the limits, and says what it did not check", async () => {
  const tested = testOn(
    ["3d"],
    [
      { f: "add", value: 7 },
      ...Array.from({ length: 25 }, (_, i) => (
        { f: "read", result: [7], final: true, node: `n${i}` }
      )),
    ],
    { messagesBetweenNodes: 12 * 26 },
  );
  const html = await reportOf(tested);
  match(html, /class="card verdict valid"[^]*>passed</);
  const [figures, unchecked] = textsOf(html, "section", "card pane");
  assertStringIncludes(figures!, "messages per operation 12.0 30.0 met");
  assertStringIncludes(figures!, "maximum stable latency 0 ms 600 ms met");
  match(
    unchecked!,
    /^Not checked rare orders .* partitions and restarts of nodes, .* leaks/,
  );
});

Deno.test("a missed limit is named, and a run with a partition has checked that", async () => {
  const steps = [
    { f: "add", value: 7 },
    { f: "read", result: [7], final: true },
  ];
  const over = await reportOf(
    testOn(["3d"], steps, { messagesBetweenNodes: 90 }),
  );
  match(over, /failed<\/span> .* misses the limit on messages per operation\./);
  assertStringIncludes(
    textsOf(over, "section", "card pane")[1]!,
    "45.0 30.0 too many",
  );
  const causedFaults: CausedFault[] = [
    { kind: "partition", fromUs: 0, untilUs: 1, nodes: [], drops: {} },
  ];
  const passed = await reportOf(testOn(["3c"], steps, { causedFaults }));
  doesNotMatch(textsOf(passed, "section", "card pane")[1]!, /partition/);
});

Deno.test("a pass of an old build says so, and is not green", async () => {
  const tested = testOn(["1"], [{ f: "echo", value: 1, result: 1 }]);
  const staleBuild = { file: "a.jar", step: "Run mvn package" };
  const html = await reportOf({
    ...tested,
    options: { ...tested.options, staleBuild },
  });
  match(
    html,
    /class="card verdict unknown"[^]*older than its source\. Run mvn/,
  );
});

Deno.test("the report leaves out charts that would show nothing", async () => {
  const charts = async (length: number, loadMs: number) => {
    const steps = Array.from(
      { length },
      () => ({ f: "echo", value: 1, result: 1 }),
    );
    const html = await reportOf(testOn(["-w", "echo"], steps, { loadMs }));
    return [
      ...html.matchAll(
        /<h2>(Latency of requests|Throughput)|>([\d.]+ s)<\/text><\/svg>/g,
      ),
    ]
      .map(([, title, end]) => title ?? end);
  };
  assertEquals(await charts(2, 3000), []);
  assertEquals(await charts(20, 40), ["Latency of requests", "0.04 s"]);
  assertEquals(await charts(20, 3000), [
    "Latency of requests",
    "3 s",
    "Throughput",
    "3 s",
  ]);
});
