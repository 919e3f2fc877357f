/** Mistakes that the playground finds in the user's handlers. */
import { assertEquals } from "@std/assert";
import { resolveWorkload } from "../../lib/testing/maelstrom/workload.ts";
import type { HistoryEntry, LogEntry } from "../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { createRun } from "../../playground/runs.ts";
import {
  addHandlerLine,
  explainTimeout,
  findSilentHandler,
  findUnhandledMessage,
  timeoutsMatter,
} from "../../playground/worker/handler_errors.ts";
import { LoopDetector } from "../../playground/worker/loop_detector.ts";
import { findOnlyCall } from "../../playground/worker/script_lines.ts";
import {
  findWrongField,
  lacksValue,
} from "../../playground/worker/wrong_field.ts";
import { findWrongMember } from "../../playground/worker/wrong_member.ts";

Deno.test("a handler that returned nothing is reported at its line, with the reply's fields", () => {
  const workload = resolveWorkload(
    toSimulationOptions(createRun("broadcast")).workload!,
  );
  const entry = (
    type: string,
    atMs: number,
    level: LogEntry["level"] = "info",
  ): LogEntry => ({
    atMs,
    node: "n0",
    level,
    text: "",
    kind: "no-reply",
    type,
  });
  const log = [
    entry("gossip", 10, "debug"), // of another node, which may not wait
    entry("broadcast", 20),
    entry("read", 30),
  ];
  const script =
    `node.on("read", f);\nnode.on('broadcast', f);\nnode.on("read", g);`;
  const fixAt = (nowMs: number, code = script, entries = log) => {
    const found = findSilentHandler(entries, nowMs, code, workload);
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
  const lineOf = (entry: Partial<LogEntry>, line?: number) =>
    addHandlerLine(
      { failure: { message: "", line }, entry: entry as LogEntry },
      script,
    ).line;
  assertEquals(lineOf({ type: "read" }), 2);
  assertEquals(lineOf({ type: "read" }, 7), 7);
  assertEquals(lineOf({}), undefined);
});

Deno.test("a handler is blamed for a timeout only if it has returned nothing, and the timeouts matter", () => {
  const log: LogEntry[] = [{
    atMs: 10,
    node: "n0",
    level: "debug",
    text: "",
    kind: "no-reply",
    type: "gossip",
  }];
  const script = 'node.on("gossip", () => {});';
  assertEquals(explainTimeout(log, 20, script)?.line, 1);
  assertEquals(explainTimeout([], 20, script), undefined); // the message or its reply was lost
  assertEquals(explainTimeout(log, 9, script), undefined);
  assertEquals(
    explainTimeout(log, 20, `${script}\nnode.reply(a, {});`),
    undefined,
  );
  const failed = [{ code: 0, invokedAt: 5 } as HistoryEntry];
  assertEquals(
    [
      timeoutsMatter(10, [], 20),
      timeoutsMatter(9, [], 20),
      timeoutsMatter(1, failed, 20),
    ],
    [true, false, true],
  );
});

Deno.test("a message without a handler is named, unless handlers may be added for computed types", () => {
  const script = 'node.on("gossip", f);\nnode.rpc("n1", {});';
  assertEquals(findUnhandledMessage(["gossip"], script), undefined);
  assertEquals(
    findUnhandledMessage(["gossip", "gosip"], script)?.message.slice(0, 29),
    'Nodes send each other "gosip"',
  );
  assertEquals(
    findUnhandledMessage(["gosip"], `${script}\nnode.on(type, f);`),
    undefined,
  );
  assertEquals(findOnlyCall("rpc", script), 2);
  assertEquals(findOnlyCall("rpc", `${script}\n${script}`), undefined);
});

Deno.test("a wrong field is named at its line, but only if a value is missing somewhere", () => {
  const fields = new Map([
    ["add", new Set(["type", "msg_id", "delta"])],
    ["read_ok", new Set(["type", "value"])],
  ]);
  const find = (handler: string) =>
    findWrongField(fields, `\nnode.on(${handler});\nf(body.other);`);
  assertEquals(
    [[null], [[3, null]], [3]].map((values) => lacksValue({ values })),
    [true, true, false],
  );
  const message = 'body.value is undefined: "add" only has body.delta';
  for (
    const [handler, line] of [
      ['"add", ({ body }) => {\nsum += body.value;\n}', 3],
      ['"add", ({ body: { delta, value: n } }) => f(n)', 2],
      ['"add", (m) => {\n\nconst { value } = m.body;\n}', 4],
    ] as const
  ) {
    assertEquals(find(handler), { message, line });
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
    const loopDetector = new LoopDetector(trace);
    const found = loopDetector.findWithin(trace.length);
    assertEquals(loopDetector.findWithin(14), undefined);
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
  assertEquals(findWrongMember("// node.peers\nconst me = node.id;"), {
    message: "There is no node.id. Do you mean node.nodeId?",
    line: 2,
  });
  for (
    const script of [
      "node.nodeId; node.rpc()",
      "node.id = 1; f(node.id)",
      "tree.node.id",
    ]
  ) assertEquals(findWrongMember(script), undefined, script);
});
