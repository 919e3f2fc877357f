/** What the playground says about handlers that return nothing. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry, LogEntry } from "../../lib/sim/mod.ts";
import { optionsOf } from "../../lib/sim/scenarios/linked_run.ts";
import { runOf } from "../../playground/runs.ts";
import { Circles } from "../../playground/worker/circles.ts";
import { explainSet } from "../../playground/worker/lost_set.ts";
import { lostValueIn } from "../../playground/worker/lost_value.ts";
import {
  explainReaped,
  explainTimeout,
  placeHandler,
  requestLine,
  silentIn,
  unheardIn,
} from "../../playground/worker/own_handlers.ts";
import { wrongFieldIn } from "../../playground/worker/wrong_field.ts";
import { wrongMemberIn } from "../../playground/worker/wrong_member.ts";

Deno.test("a handler that returned nothing is reported at its line, with the reply's fields", () => {
  const { workload } = optionsOf(runOf("broadcast"));
  const entry = (
    type: string,
    atMs: number,
    level: LogEntry["level"] = "info",
  ): LogEntry => ({
    atMs,
    node: "n0",
    level,
    text: `the handler of "${type}" returned nothing: …`,
  });
  const log = [
    entry("gossip", 10, "debug"), // of another node, which may not wait
    entry("broadcast", 20),
    entry("read", 30),
  ];
  const script =
    `node.on("read", f);\nnode.on('broadcast', f);\nnode.on("read", g);`;
  const fixAt = (nowMs: number, code = script, entries = log) => {
    const found = silentIn(entries, nowMs, code, workload);
    return found && [found.message.split(". ")[1], found.line, found.atMs];
  };
  assertEquals(fixAt(19), undefined);
  assertEquals(fixAt(20), ["Return {} to acknowledge", 2, 20]);
  assertEquals(fixAt(30, script, log.slice(2)), [
    "Add: return { messages: … }",
    undefined, // either line may be meant
    30,
  ]);
  assertEquals(fixAt(20, `${script}\nnode.reply(message, {});`), undefined);
});

Deno.test("the error of a handler or its reply has the handler's line", () => {
  const script = 'node.on("add", f);\nnode.on("read", g);';
  const message = 'the reply to "read" failed: TypeError: Cannot reply with 3';
  assertEquals(placeHandler({ message }, script), { message, line: 2 });
  const failed = 'the handler of "add" failed: AggregateError: …';
  assertEquals(placeHandler({ message: failed }, script).line, 1);
  assertEquals(placeHandler({ message, line: 7 }, script).line, 7);
  assertEquals(placeHandler({ message: "another" }, script).line, undefined);
});

Deno.test("an error about a Set that arrived as an empty object says so", () => {
  const explain = (message: string, body: object) =>
    explainSet({ message }, [JSON.stringify({ e: "send", body })]).message
      .includes("'seen' arrived as {}");
  const error = "TypeError: body.seen is not iterable";
  assertEquals(explain(error, { seen: new Set([1]) }), true);
  assertEquals(explain("seen.has is not a function", { seen: {} }), true);
  assertEquals(explain(error, { seen: [1] }), false);
  assertEquals(explain("TypeError: oops", { seen: {} }), false);
});

Deno.test("a lost value has a hint: its message was lost, or the handler that got it has stopped", () => {
  const add = { f: "add", value: 7, node: "n1" } as HistoryEntry;
  const error = "0: no reply from n2 within 2000 ms";
  const explain = (text: string, entry: HistoryEntry, trace: string[] = []) =>
    lostValueIn({ text }, [entry], trace)?.text.split(/:|\./)[0];
  const gossip = (dest: string, body: object) => [
    JSON.stringify({ t: 9, e: "send", m: 3, src: "n1", dest, body }),
    JSON.stringify({ e: "lost", m: 3, why: "loss" }),
  ];
  for (
    const text of [
      "n1's final read contains 7, but n0's doesn't",
      "n0's final read is missing 2 of 9 elements: 7, 8",
      "n0's final read is missing 1 of 9 elements: 7",
    ]
  ) {
    assertEquals(
      explain(text, { ...add, error }),
      "n1 got 7, but its handler stopped at an error",
    );
    assertEquals(explain(text, add), undefined);
    assertEquals(explain(text, { ...add, value: 70, error }), undefined);
    const starts = (...times: number[]) =>
      times.map((t) => JSON.stringify({ t, e: "start", node: "n0" }));
    const early = { ...add, invokedAt: 10 };
    const forgot = "n0 restarted at 20 ms, and forgot 7";
    assertEquals(explain(text, early, starts(0, 20)), forgot);
    assertEquals(explain(text, early, starts(0, 5)), undefined);
    assertEquals(explain(text, early, starts(20)), undefined);
    const lost = "n1 sent the value 7 to n0, but that message was lost";
    assertEquals(explain(text, add, gossip("n0", { news: 7 })), lost);
    assertEquals(explain(text, add, gossip("n0", { all: [6, 7] })), lost);
    for (
      const trace of [
        gossip("n2", { news: 7 }),
        gossip("n0", { news: 17 }),
        gossip("n0", { news: 8, msg_id: 7 }),
        gossip("n0", { news: 7 }).slice(0, 1), // it has arrived
      ]
    ) assertEquals(explain(text, add, trace), undefined);
  }
});

Deno.test("a handler is blamed for a timeout only if it has returned nothing", () => {
  const entry = (node: string, level: LogEntry["level"]): LogEntry => ({
    atMs: 10,
    node,
    level,
    text: 'the handler of "gossip" returned nothing: …',
  });
  const script = 'node.on("gossip", () => {});';
  const error = "no reply from n0 within 2000 ms";
  const explain = (log: LogEntry[], nowMs = 20, code = script) =>
    explainTimeout(error, log, nowMs, code)?.line;
  assertEquals(explain([entry("n0", "debug")]), 1);
  assertEquals(explain([]), undefined); // the message or its reply was lost
  assertEquals(explain([entry("n1", "debug")]), undefined);
  assertEquals(explain([entry("n0", "debug")], 9), undefined);
  // Many timeouts are reported, even if the code handles their errors.
  assertEquals(explainReaped(10, [entry("n0", "debug")], 20, script)?.line, 1);
  assertEquals(explainReaped(9, [entry("n0", "debug")], 20, script), undefined);
  assertEquals(explainReaped(99, [], 20, script), undefined);
  assertEquals(
    explain([entry("n0", "debug")], 20, `${script}\nnode.reply(a, {});`),
    undefined,
  );
});

Deno.test("a message without a handler is named, unless handlers may be added for computed types", () => {
  const script = 'node.on("gossip", f);\nnode.rpc("n1", {});';
  assertEquals(unheardIn(["gossip"], script), undefined);
  assertEquals(
    unheardIn(["gossip", "gosip"], script)?.message.slice(0, 29),
    'Nodes send each other "gosip"',
  );
  assertEquals(unheardIn(["gosip"], `${script}\nnode.on(type, f);`), undefined);
  assertEquals(requestLine(script), 2);
  assertEquals(requestLine(`${script}\n${script}`), undefined);
});

Deno.test("a wrong field is named at its line, but only if a value is missing somewhere", () => {
  const fields = new Map([
    ["add", new Set(["type", "msg_id", "delta"])],
    ["read_ok", new Set(["type", "value"])],
  ]);
  const find = (handler: string, problem = "n0 returned null") =>
    wrongFieldIn([problem], fields, `\nnode.on(${handler});\nf(body.other);`);
  const message = 'body.value is undefined: "add" only has body.delta';
  for (
    const [handler, line] of [
      ['"add", ({ body }) => {\nsum += body.value;\n}', 3],
      ['"add", ({ body: { delta, value: n } }) => f(n)', 2],
      ['"add", (m) => {\n\nconst { value } = m.body;\n}', 4],
    ] as const
  ) {
    assertEquals(find(handler), { message, line });
    assertEquals(find(handler, "n0 returned 3"), undefined);
  }
  for (
    const handler of [
      '"add", ({ body }) => f(body.delta, body.msg_id)',
      '"gossip", ({ body }) => f(body.known)', // none has arrived
      '"add", () => node.rpc("n1", {}, (_, { body }) => f(body.value))',
    ]
  ) assertEquals(find(handler), undefined, handler);
});

Deno.test("a message that goes round is reported, but not retries or changing ones", () => {
  const find = (bodyOf: (hop: number) => object, waitMs = 0) => {
    const trace = ["c1", ..."01010101".split("").map((i) => `n${i}`)]
      .flatMap((src, m, all) => [
        {
          t: 10 * m + waitMs,
          e: "send",
          m,
          src,
          dest: all[m + 1] ?? "n0",
          body: { type: "tell", msg_id: m, ...bodyOf(m) },
        },
        { t: 10 * m + 10, e: "recv", m },
      ]).map((event) => JSON.stringify(event));
    const circles = new Circles(trace);
    const found = circles.within(trace.length);
    assertEquals(circles.within(14), undefined);
    return found && [found.message.split(". ")[0], found.atMs];
  };
  assertEquals(find(() => ({ news: 7 })), [
    'The same "tell" goes round and round: n0 → n1 → n0',
    70,
  ]);
  assertEquals(find((hop) => ({ news: 7, hop })), undefined);
  assertEquals(find(() => ({ news: 7 }), 1), undefined);
});

Deno.test("a name of another library after `node.` is corrected, unless the code sets it", () => {
  assertEquals(wrongMemberIn("// node.peers\nconst me = node.id;"), {
    message: "There is no node.id. Do you mean node.nodeId?",
    line: 2,
  });
  for (
    const script of [
      "node.nodeId; node.rpc()",
      "node.id = 1; f(node.id)",
      "tree.node.id",
    ]
  ) assertEquals(wrongMemberIn(script), undefined, script);
});
