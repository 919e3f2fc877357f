/** The choice and the wording of the error in the user's code. */
import { assertEquals } from "@std/assert";
import { NotConnectedError } from "../../../lib/core/node/sender.ts";
import { RpcError } from "../../../lib/mod.ts";
import type { LogEntry, NodeSnapshot } from "../../../lib/testing/sim/mod.ts";
import {
  type Evidence,
  explainRejection,
  findCodeError,
} from "../../../playground/worker/code_error.ts";
import { findSilentHandler } from "../../../playground/worker/handler_errors.ts";
import { readLog } from "../../../playground/worker/log.ts";
import { findWrongField } from "../../../playground/worker/wrong_field.ts";
import { findWrongMember } from "../../../playground/worker/wrong_member.ts";
import { nodeSnapshot, operation, send, toTrace } from "./samples.ts";

const SCRIPT = `node.on("add", ({ body }) => {
  total += body.dleta;
  if (done()) return;
  return { value: kv.read("k") };
});
node.on("gossip", () => {});
node.rpc("n1", {});`;

const entry = (fields: Partial<LogEntry>): LogEntry => ({
  atMs: 10,
  node: "n0",
  level: "error",
  text: "",
  ...fields,
});
const silence = (type: string, level: LogEntry["level"]) =>
  entry({ kind: "no-reply", type, level });
const timedOut = (reaped: number) =>
  nodeSnapshot({ stats: { reaped } as NonNullable<NodeSnapshot["stats"]> });
const refusals = (count: number, src: string, dest: string) =>
  toTrace(
    ...Array(count).fill(
      send(1, 1, src, dest, { type: "error", code: 20, in_reply_to: 1 }),
    ),
  );

const HEALTHY: Evidence = {
  snapshot: { nowMs: 20, nodes: [timedOut(5), timedOut(5), nodeSnapshot()] },
  trace: [],
  history: [],
  log: [],
  script: SCRIPT,
  workload: {},
  lastError: undefined,
  rejection: undefined,
  oneWayTypes: [],
  fields: new Map([["add", new Set(["type", "delta"])]]),
  problems: [],
  forwardingLoop: undefined,
  isFlood: false,
};

Deno.test("code error: each kind has its text and line, and hides all less important kinds", () => {
  const malformed = {
    check: "",
    text: "",
    kind: "malformed-reply",
    type: "gossip",
    nodes: ["n0"],
    detail: "no object",
  } as const;
  const leastImportantFirst: Partial<Evidence>[] = [
    {},
    { trace: refusals(100, "lin-kv", "n0") },
    { isFlood: true },
    { forwardingLoop: { message: "loop" } },
    { problems: [{ ...malformed, type: "unknown" }, malformed] },
    { problems: [malformed, { check: "", text: "", values: [[null]] }] },
    { oneWayTypes: ["gossip", "gosip"] },
    { log: [silence("gossip", "debug")] },
    { log: [silence("gossip", "debug"), silence("add", "info")] },
    {
      history: [
        operation({ code: 10, request: { type: "later" }, completedAt: 21 }),
        operation(),
        operation({ code: 10, request: { type: "read" } }),
      ],
    },
    { rejection: { message: "rejection" } },
    { lastError: { failure: { message: "logged" }, entry: entry({}) } },
    { script: `${SCRIPT}\nnode.id` },
  ];
  let evidence = HEALTHY;
  assertEquals(
    leastImportantFirst.map((more) =>
      findCodeError(evidence = { ...evidence, ...more })
    ),
    [
      undefined,
      {
        message:
          "lin-kv says again and again that a key doesn't exist, and nobody creates it. Use kv.readOr(key, 0), which returns 0 for a missing key",
        line: 4,
      },
      {
        message:
          "More than 450 messages are on their way. Do nodes pass on messages that they have seen before?",
      },
      { message: "loop" },
      { message: `n0's reply to "gossip" is malformed: no object`, line: 6 },
      {
        message: 'body.dleta is undefined: "add" only has body.delta',
        line: 2,
      },
      {
        message:
          'Nodes send each other "gosip", but have no handler for it: add node.on("gosip", …)',
      },
      {
        firstMs: 10,
        message:
          'n0 got "gossip", but sent no reply, as the handler returned nothing. Return {} to acknowledge',
        line: 6,
      },
      {
        message:
          'The handler of "add" returned nothing, so the client gets no reply. Return {} to acknowledge',
        line: 3,
        atMs: 10,
      },
      {
        atMs: 20,
        message:
          'Clients send "read", but the node has no handler for it: add node.on("read", …), or choose other requests in “New run”',
      },
      { message: "rejection" },
      { message: "logged" },
      { message: "There is no node.id. Do you mean node.nodeId?", line: 8 },
    ],
  );
});

Deno.test("code error: an unknown member is only reported once something has gone wrong", () => {
  const troubles = [
    {},
    { rejection: { message: "" } },
    { forwardingLoop: { message: "" } },
    { problems: [{ check: "", text: "" }] },
  ];
  assertEquals(
    troubles.map((trouble) =>
      findCodeError({ ...HEALTHY, script: "\nnode.id", ...trouble })?.line
    ),
    [undefined, 2, 2, 2],
  );
});

Deno.test("code error: a handler whose type is put together may handle any message", () => {
  for (const type of ["`sync_${name}`", '"sync_" + name']) {
    const script = `node.on(${type}, () => {});`;
    assertEquals(
      findCodeError({ ...HEALTHY, script, oneWayTypes: ["sync_a"] }),
      undefined,
    );
  }
});

Deno.test("code error: a few timeouts, or refusals of keys that clients choose, are no error", () => {
  const snapshot = { nowMs: 20, nodes: [timedOut(9)] };
  assertEquals(
    findCodeError({ ...HEALTHY, snapshot, log: [silence("gossip", "debug")] }),
    undefined,
  );
  const trace = [...refusals(1, "lin-kv", "n0"), ...refusals(5, "n0", "c1")];
  assertEquals(findCodeError({ ...HEALTHY, trace })?.line, 4);
  assertEquals(
    findCodeError({ ...HEALTHY, trace, workload: { replies: { cas: {} } } }),
    undefined,
  );
  assertEquals(
    findCodeError({ ...HEALTHY, trace: [...trace, ...Array(1995).fill("{}")] }),
    undefined,
  );
});

Deno.test("code error: a logged error gets its cause: a wrong field, or a missing await", () => {
  const explain = (message: string, line?: number, fields = {}) =>
    findCodeError({
      ...HEALTHY,
      lastError: { failure: { message, line }, entry: entry(fields) },
    });
  assertEquals(
    [
      explain("got NaN", 2),
      explain("got undefined", 4),
      explain("", undefined, { type: "add", field: "value" }),
    ],
    [{
      message: 'got NaN. body.dleta is undefined: "add" only has body.delta',
      line: 2,
    }, {
      message:
        'got undefined. In line 2, body.dleta is undefined: "add" only has body.delta',
      line: 4,
    }, {
      message: `'value' in the reply to "add" is a promise: add await`,
      line: 4,
    }],
  );
});

Deno.test("code error: an uncaught error names its likely cause, and the only request's line", () => {
  const log = [silence("gossip", "debug")];
  const placed = { name: "Error", stack: "Error: Oops\n at node.ts:3:1" };
  const reasons = [
    new RpcError(0, "timeout"),
    new RpcError(11, "busy"),
    new NotConnectedError("early"),
    placed,
  ];
  assertEquals(
    reasons.map((reason) => explainRejection(reason, log, 20, SCRIPT)),
    [{
      firstMs: 10,
      message:
        'n0 got "gossip", but sent no reply, as the handler returned nothing. Return {} to acknowledge',
      line: 6,
    }, {
      firstMs: 20,
      message:
        "RpcError: busy (no code catches this error). Is “await” missing before the call? Without it, try/catch has no effect",
      line: 7,
    }, {
      firstMs: 20,
      message:
        "In setUp, the node can't send yet. A handler can, such as that of init",
      line: 7,
    }, {
      firstMs: 20,
      message:
        "Error: Oops (no code catches this error). Is “await” missing before the call? Without it, try/catch has no effect",
      line: 3,
      column: 1,
    }],
  );
});

Deno.test("code error: a silent cas is told both of its replies", () => {
  assertEquals(
    findSilentHandler([silence("cas", "info")], 20, "", {})?.message,
    'The handler of "cas" returned nothing, so the client gets no reply. Return {} if the value was changed, or throw new RpcError(22, …)',
  );
  assertEquals(
    findSilentHandler(
      [silence("poll", "info")],
      20,
      "",
      { replies: { poll: { a: "any", b: "any" } } } as never,
    )?.message,
    'The handler of "poll" returned nothing, so the client gets no reply. Add: return { a: …, b: … }',
  );
});

Deno.test("code error: fields are found in each way to read them, and may be those of a reply", () => {
  const fields = new Map([
    ["a", new Set(["type"])],
    ["b", new Set(["x", "y"])],
  ]);
  const find = (type: string, code: string) =>
    findWrongField(fields, `node.on("${type}", ${code})`)?.message;
  assertEquals([
    find("a", "({ body: { msg_id, x: renamed, } }) => 1"),
    find("b", "(m) => { const { x, z } = m.body; }"),
    find("a", "() => node.rpc('n1', {}, ({ body }) => body.x)"),
    find("c", "({ body }) => body.z"),
  ], [
    'body.x is undefined: "a" has no fields',
    'body.z is undefined: "b" only has body.x and body.y',
    undefined,
    undefined,
  ]);
});

Deno.test("code error: the names of other libraries lead to Gyre's", () => {
  const meant = (name: string) =>
    findWrongMember(`node.${name}`)?.message.split(" ").at(-1);
  assertEquals(
    [
      "name",
      "node_id",
      "nodes",
      "nodeids",
      "handleMessage",
      "syncRPC",
      "request",
      "idle",
      "rpc",
    ].map(meant),
    [
      "node.nodeId?",
      "node.nodeId?",
      "node.nodeIds?",
      "node.nodeIds?",
      "node.on?",
      "node.rpc?",
      "node.rpc?",
      undefined,
      undefined,
    ],
  );
});

Deno.test("code error: text in a string is never taken for code", () => {
  const troubles: Partial<Evidence>[] = [
    { problems: [{ check: "", text: "", values: [[null]] }] },
    { log: [silence("add", "info")] },
    { oneWayTypes: ["gossip"] },
    { trace: refusals(100, "lin-kv", "n0") },
  ];
  const errorsWith = (literal: string) => {
    const script = `node.on("add", ({ body }) => {
      log(${literal});
      if (body.dleta) return;
      kv.read("k");
    });`;
    return troubles.map((trouble) =>
      findCodeError({ ...HEALTHY, script, ...trouble })
    );
  };
  const texts = [
    "my node.id",
    "body.other",
    ":)",
    "no reply",
    "return;",
    "node.on(/x/)",
    "kv.read(k)",
    "kv.update(k)",
  ];
  const literals = [
    ...texts.flatMap((text) => [`"${text}"`, `'${text}'`, `\`\${1} ${text}\``]),
    `"node.on('gossip', f)"`,
  ];
  for (const literal of literals) {
    assertEquals(errorsWith(literal), errorsWith('""'), literal);
  }
});

Deno.test("code error: an expression in a template is code", () => {
  assertEquals(
    [
      "`I am\n${node.id}`",
      "`${f({ a: `${node.id}` })}`",
      "`${f(`my node.id`)}`",
      "`\\${ node.id}`",
    ].map((script) => findWrongMember(script)?.line),
    [2, 1, undefined, undefined],
  );
});

Deno.test("code error: the fix for a missing key follows the calls that the code makes", () => {
  const cas = toTrace(send(1, 1, "n0", "lin-kv", { type: "cas" }));
  const fixFor = (script: string, ...more: string[][]) => {
    const trace = [...refusals(100, "lin-kv", "n0"), ...more.flat()];
    const error = findCodeError({ ...HEALTHY, script, trace });
    return error && `${error.line}: ${error.message.split("it. ")[1]}`;
  };
  const script = "kv.update(k, f);\nkv.cas(k, 0, 1);";
  assertEquals([
    fixFor(script, cas),
    fixFor(script, toTrace(send(1, 1, "n0", "seq-kv", { type: "cas" }))),
    fixFor("kv.update(k, f)", cas),
    fixFor(
      script,
      toTrace(send(1, 1, "lin-kv", "n0", { type: "write_ok", in_reply_to: 1 })),
    ),
  ], [
    "2: kv.cas never does: call kv.createIfNotExists(key, 0) before it",
    "1: The function of update must return the new value",
    "1: The function of update must return the new value",
    undefined,
  ]);
});

Deno.test("code error: a member that the code sets is no mistake, but one that it compares is", () => {
  const isReported = (script: string) => findWrongMember(script) !== undefined;
  assertEquals(
    [
      "node.id=1",
      "node.id ??= 1",
      "node.id ||= 1",
      "/node.id/",
      "node.id === 1",
      'log("a.id = 1", node.id)',
    ].map(isReported),
    [false, false, false, false, true, true],
  );
});

Deno.test("log: an error gets the line of its stack, and the console is merged in by time", () => {
  const log = [
    entry({ atMs: 1, text: "first" }),
    entry({ atMs: 3, text: "second" }),
    entry({ atMs: 3, level: "debug", text: "at node.ts:4:2" }),
    entry({ atMs: 4, level: "warn", kind: "timeouts", count: 2 }),
    entry({ atMs: 4, level: "debug", text: "at node.ts:9:9" }),
    entry({ atMs: 5, text: "later" }),
  ];
  const { shown, lastError } = readLog(log, 4, [{
    node: "n1",
    step: 1,
    atMs: 2,
    level: "warn",
    text: "own",
  }]);
  assertEquals(
    shown.map(({ text, line, level, isOwn }) => [text, line, level, isOwn]),
    [
      ["first", undefined, "error", false],
      ["own", undefined, "warn", true],
      ["second", 4, "error", false],
      ["2 requests timed out", undefined, "warn", false],
    ],
  );
  assertEquals(lastError, {
    failure: { message: "second", line: 4, column: 2 },
    entry: log[1]!,
  });
  const long = Array.from({ length: 501 }, (_, atMs) => entry({ atMs }));
  assertEquals(readLog(long, 500, []).shown[0]?.atMs, 1);
});
