/** End-to-end tests that run the node as a process. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { show } from "../../../lib/core/rpc/message.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import {
  command,
  type Json,
  linesOf,
  nodeJs,
  NodeProcess,
} from "../../support/node_process.ts";
import { root } from "../../support/root.ts";
import { messagesIn, SAMPLES } from "../../support/samples.ts";
import { test } from "../../support/permissions.ts";

const posix = Deno.build.os !== "windows";
/** Keeps an unanswered RPC pending, however slow the machine is. */
const RPCS_STAY_PENDING = ["--rpc-timeout", "86400000"];

for (const { name, input, expected } of SAMPLES) {
  test(name, async () => {
    const node = new NodeProcess();
    await node.write(input);
    const { code, rest } = await node.end();
    assertEquals([code, rest], [0, messagesIn(expected)]);
  });
}

for (
  const [name, args] of [
    ["at its deadline", ["--rpc-timeout", "50"]],
    ["by `--reap-interval`", ["--rpc-timeout", "50", "--reap-interval", "20"]],
  ] as const
) {
  test(`an unanswered RPC is reaped ${name}, counted and logged`, async () => {
    const node = new NodeProcess(...args);
    await node.init("n1", "n2");
    await node.request({
      type: "send_fire_forget",
      msg_id: 2,
      target: "n2",
      payload: { type: "echo" },
    });
    await node.next();
    assertEquals((await node.next()).body.pending, 1);
    let stats: Json;
    do {
      await node.request({ type: "stats", msg_id: 3 });
      stats = (await node.next()).body;
    } while (stats.pending > 0);
    assertEquals([stats.registered, stats.reaped, stats.replied], [1, 1, 0]);
    const { code, stderr } = await node.end();
    assertEquals(code, 0);
    assertStringIncludes(stderr, "reaped 1 expired callback, the oldest ");
  });
}

test("100,000 requests written at once are answered in order", async () => {
  const node = new NodeProcess();
  await node.init("n1");
  const lines = Array.from(
    { length: 100_000 },
    (_, i) =>
      `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":${i},"echo":${i}}}\n`,
  );
  const written = node.write(lines.join(""));
  for (let i = 0; i < lines.length; i++) {
    const { body } = await node.next();
    assertEquals([body.in_reply_to, body.echo], [i, i]);
  }
  await written;
  assertEquals((await node.end()).code, 0);
});

for (const signal of ["SIGTERM", "SIGINT"] as const) {
  test({
    name: `${signal} cancels pending RPCs and ends the node with exit code 0`,
    ignore: !posix,
    fn: async () => {
      const node = new NodeProcess(...RPCS_STAY_PENDING);
      await node.init("n1", "n2");
      await node.request({
        type: "send_fire_forget",
        msg_id: 2,
        target: "n2",
        payload: { type: "echo" },
      });
      await node.next();
      await node.next();
      node.child.kill(signal);
      const { code, stderr } = await node.finished();
      assertEquals(code, 0);
      assertStringIncludes(
        stderr,
        `stopped at ${signal}: 1 RPC: 0 answered, 0 reaped, 1 cancelled`,
      );
    },
  });
}

/** Waits for the node to exit with `code` and returns its only line on stderr. */
async function lastWords(node: NodeProcess, code: number): Promise<string> {
  const { code: actual, stderr } = await node.finished();
  const lines = linesOf(stderr);
  assertEquals([actual, lines.length], [code, 1], stderr);
  return lines[0]!;
}

test("a closed stdout ends the node with one error line and exit code 1", async () => {
  const node = new NodeProcess("--log-level", "error");
  await node.init("n1");
  await node.closeStdout();
  let running = true;
  node.child.status.finally(() => running = false);
  while (running) { // the pipe may still accept the first replies
    await node.request({ type: "echo", msg_id: 2, echo: 1 }).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  assertStringIncludes(
    await lastWords(node, 1),
    "stdout can't be written to",
  );
});

test("at the end of the input, all requests are answered and pending RPCs are cancelled", async () => {
  const node = new NodeProcess(...RPCS_STAY_PENDING);
  await node.init("n1", "n2");
  await node.request({
    type: "send_fire_forget",
    msg_id: 2,
    target: "n2",
    payload: { type: "echo" },
  });
  await node.request({ type: "echo", msg_id: 3, echo: "last" });
  const { code, rest, stderr } = await node.end();
  assertEquals(
    [code, rest.map(({ body }) => body.type)],
    [0, [
      "echo",
      "send_fire_forget_ok",
      "echo_ok",
    ]],
  );
  assertStringIncludes(
    linesOf(stderr).at(-1)!,
    "stopped at the end of the input: 1 RPC: 0 answered, 0 reaped, 1 cancelled; 0 invalid lines",
  );
});

test("a last line without newline is handled, or counted as invalid if it is incomplete", async () => {
  const last = '{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2}}';
  for (
    const [line, answers, invalid] of [
      [last, 1, "0 invalid lines"],
      [last.slice(0, -1), 0, "1 invalid line"],
    ] as const
  ) {
    const node = new NodeProcess();
    await node.init("n1");
    await node.write(line);
    const { code, rest, stderr } = await node.end();
    assertEquals([code, rest.length], [0, answers]);
    assert(linesOf(stderr).at(-1)!.endsWith(`; ${invalid}`), stderr);
  }
});

test("a client that reads slowly gets all replies in order", async () => {
  const node = new NodeProcess();
  await node.init("n1");
  const text = "x".repeat(50_000);
  let written = Promise.resolve();
  for (let i = 0; i < 100; i++) {
    written = node.request({ type: "echo", msg_id: i, echo: text });
  }
  for (let i = 0; i < 100; i++) {
    if (i % 20 === 0) await new Promise((resolve) => setTimeout(resolve, 20));
    const { body } = await node.next();
    assertEquals([body.in_reply_to, body.echo.length], [i, text.length]);
  }
  await written;
  assertEquals((await node.end()).code, 0);
});

test("a blocked stdout stops reading input; once unblocked, all requests are answered in order", async () => {
  const node = new NodeProcess();
  await node.init("n1");
  const { taken, rest: writing } = await node.flood(200);
  assert(taken < 42, `${taken} requests of 100 kB were read`);
  for (let i = 0; i < 200; i++) {
    assertEquals((await node.next()).body.in_reply_to, i);
  }
  await writing;
  assertEquals((await node.end()).code, 0);
});

/** Starts a node that has stopped reading input because its stdout is blocked. */
async function blocked(): Promise<NodeProcess> {
  const node = new NodeProcess();
  await node.init("n1");
  await node.flood(100);
  return node;
}

test({
  name:
    "after SIGTERM, replies that wait for a blocked stdout are still written",
  ignore: !posix,
  fn: async () => {
    const node = await blocked();
    node.child.kill("SIGTERM");
    const { code, rest, stderr } = await node.finished();
    assertEquals(code, 0);
    assertEquals(
      rest.map(({ body }) => body.in_reply_to),
      rest.map((_, i) => i),
    );
    assertStringIncludes(linesOf(stderr).at(-1)!, "stopped at SIGTERM");
  },
});

test({
  name:
    "after SIGINT, a stdout blocked for 5 s ends the node with an error and exit code 1",
  ignore: !posix,
  fn: async () => {
    const node = await blocked();
    node.child.kill("SIGINT");
    const { code } = await node.child.status;
    const [last] = linesOf(await node.stderr).slice(-1);
    assertEquals(code, 1);
    assert(
      /error: stdout can't be written to: nobody read it for 5000 ms, and \d+ bytes are lost$/
        .test(last!),
      last,
    );
    await node.closeStdout();
    await node.finished();
  },
});

test({
  name:
    "a directory as stdin ends the node with one error line and exit code 1",
  ignore: !posix,
  fn: async () => {
    const { code, stdout, stderr } = await new Deno.Command("sh", {
      args: ["-c", 'exec "$0" "$@" </', ...command("--log-level", "error")],
      cwd: root,
    }).output();
    const lines = linesOf(new TextDecoder().decode(stderr));
    assertEquals([code, stdout.length, lines.length], [1, 0, 1]);
    assertStringIncludes(
      lines[0]!,
      `stdin can't be read: ${nodeJs ? "EISDIR" : "Is a directory"}`,
    );
  },
});

test({
  name:
    "a full disk behind stdout causes one error line and exit code 1, also for --help",
  ignore: Deno.build.os !== "linux",
  fn: async () => {
    for (const option of ["--help", "--version", "--log-level=error"]) {
      const { code, stderr } = await new Deno.Command("sh", {
        args: [
          "-c",
          `echo '{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1}}' |
          "$0" "$@" >/dev/full`,
          ...command(option),
        ],
        cwd: root,
      }).output();
      const lines = linesOf(new TextDecoder().decode(stderr));
      assertEquals([code, lines.length], [1, 1]);
      assertStringIncludes(
        lines[0]!,
        `stdout can't be written to: ${
          nodeJs ? "ENOSPC" : "No space left on device"
        }`,
      );
    }
  },
});

/** Runs the binary and returns its stdout; checks that stderr is empty. */
async function say(...args: string[]): Promise<string> {
  const [program, ...all] = command(...args);
  const { code, stdout, stderr } = await new Deno.Command(program, {
    args: all,
    cwd: root,
    stdin: "null",
  }).output();
  assertEquals([code, stderr.length], [0, 0]);
  return new TextDecoder().decode(stdout);
}

test("--help and --version print to stdout, also with other options", async () => {
  const version = await say("--version");
  // A build adds its commit, which the check `build` compares.
  assertEquals(
    version.replace(/ \(\w{12}(-dirty)?\)/, ""),
    `gyre ${config.version}\n`,
  );
  const help = await say("--help", "--max-pending", "7");
  assertStringIncludes(await say("-h"), "Run 'gyre --help' for all options");
  assertEquals(await say("help"), help);
  for (const option of OPTIONS) {
    assert(
      new RegExp(`^  (-h, )?${option}( [A-Z]+)?  +[a-z]`, "m").test(help),
      option,
    );
  }
});

test("--help lists the workloads, and a workload's --help lists its own options", async () => {
  const help = await say("--help");
  for (const [name, { does }] of Object.entries(SUBCOMMANDS)) {
    assert(new RegExp(`^  ${name}  +${does}$`, "m").test(help), name);
  }
  assert(!help.includes("--aim"));
  const broadcast = await say("broadcast", "-h");
  assertStringIncludes(
    broadcast,
    "gyre broadcast: broadcasts messages to all nodes",
  );
  assertStringIncludes(broadcast, "\n  --aim speed|thrift    speed: ");
  assertStringIncludes(broadcast, "\n  --rpc-timeout MS ");
  assert(!(await say("echo", "--help")).includes("--aim"));
  assertEquals(await say("echo", "--version"), await say("--version"));
});

/** A request for each workload, and the expected fields of the reply. */
const ASKED: Record<string, [request: Json, reply: Json]> = {
  callbacks: [{ type: "pending_count" }, { count: 0 }],
  echo: [{ type: "echo", echo: [1] }, { echo: [1] }],
  "unique-ids": [{ type: "generate" }, {}],
  broadcast: [{ type: "broadcast", message: 1 }, {}],
  "g-set": [{ type: "read" }, { value: [] }],
  "g-counter": [{ type: "read" }, { value: 0 }],
  "pn-counter": [{ type: "add", delta: -1 }, {}],
  "lin-kv": [{ type: "write", key: 1, value: 2 }, {}],
  kafka: [{ type: "send", key: "k", msg: 1 }, { offset: 0 }],
  "txn-rw-register": [
    { type: "txn", txn: [["w", 1, 2], ["r", 1, null]] },
    { txn: [["w", 1, 2], ["r", 1, 2]] },
  ],
  "txn-list-append": [
    { type: "txn", txn: [["append", 1, 2], ["r", 1, null], ["r", 3, null]] },
    { txn: [["append", 1, 2], ["r", 1, [2]], ["r", 3, null]] },
  ],
};

for (const name of Object.keys(SUBCOMMANDS)) {
  test(`gyre ${name} runs the ${name} workload`, async () => {
    const [request, expected] = ASKED[name]!;
    const node = new NodeProcess(name, "--first-msg-id", "41");
    await node.init("n1");
    await node.request({ ...request, msg_id: 2 });
    const { body: { id, ...body } } = await node.next();
    assertEquals(body, {
      ...expected,
      type: `${request.type}_ok`,
      in_reply_to: 2,
      msg_id: 42,
    });
    assertEquals(typeof id, name === "unique-ids" ? "string" : "undefined");
    await node.request({ type: "of no workload", msg_id: 3 });
    assertEquals((await node.next()).body.code, 10);
    assertEquals((await node.end()).code, 0);
  });
}

Deno.test("broadcast gossips within 200 ms with --aim speed, but not with --aim thrift", async () => {
  for (const [aim, inTime] of [["speed", true], ["thrift", false]] as const) {
    const test = new TestNode(await SUBCOMMANDS.broadcast!.load({ aim }));
    const body = { type: "broadcast", message: 1, msg_id: 1 };
    await test.deliver({ src: "c1", body });
    test.sent();
    await test.advance(200);
    const told = test.sent().some(({ body: { delta } }) => delta !== undefined);
    assertEquals(told, inTime, aim);
  }
});

test("message ids start at 0 for callbacks, and at a random number for other workloads", async () => {
  const first = async (...args: string[]) => {
    const node = new NodeProcess(...args);
    const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
    await node.request(init, "c0");
    const { body } = await node.next();
    await node.end();
    return body.msg_id;
  };
  assertEquals(await first(), 0);
  assertEquals(await first("callbacks"), 0);
  assertEquals(await first("--first-msg-id", "7"), 7);
  const random = await Promise.all([
    first("echo"),
    first("echo"),
    first("--first-msg-id", "random"),
  ]);
  assertEquals(new Set([...random, 0]).size, 4);
  assert(random.every((id) => Number.isSafeInteger(id) && id < 2 ** 52));
});

const OPTIONS = [
  "--rpc-timeout",
  "--reap-interval",
  "--max-pending",
  "--max-running",
  "--max-line-bytes",
  "--first-msg-id",
  "--log-level",
  "--help",
  "--version",
];

for (
  const [args, texts] of [
    [["--nope"], ["Unknown option '--nope' (try --help)"]],
    [["-n"], ["Unknown option '-n' (try --help)"]],
    [["extra"], ["there is no workload 'extra' (try --help)"]],
    [["toString"], ["no workload 'toString'"]],
    [["brodcast"], ["'brodcast': did you mean broadcast? (try --help)"]],
    [["--max-pending=1", "echo"], ["must be the first argument: gyre echo"]],
    [["--aims=speed"], ["did you mean gyre broadcast --aim? (try --help)"]],
    [["broadcast", "--aims=speed"], ["did you mean --aim? (try --help)"]],
    [["broadcast", "–-aim"], ["did you mean --aim? (try --help)"]],
    [["--help=yes"], ["'--help' takes no value"]],
    [["--rpc-timeout"], ["'--rpc-timeout' needs a value"]],
    [
      ["--log-level=loud"],
      ["--log-level must be one of error, warn, info, debug, not 'loud'"],
    ],
    [
      ["--rpc-timeout", "-5"],
      ["--rpc-timeout must be a number from 1 to 2073600000, not '-5'"],
    ],
    [
      ["--rpc-timeout", "--log-level"],
      ["write --rpc-timeout=--log-level if that is '--log-level'"],
    ],
  ] as const
) {
  test(`invalid arguments cause one error line and exit code 2: ${args}`, async () => {
    const [program, ...all] = command(...args);
    const { code, stdout, stderr } = await new Deno.Command(program, {
      args: all,
      cwd: root,
      stdin: "null",
    }).output();
    const lines = linesOf(new TextDecoder().decode(stderr));
    assertEquals([code, stdout.length, lines.length], [2, 0, 1]);
    for (const text of texts) assertStringIncludes(lines[0]!, text);
  });
}

test("an RPC beyond --max-pending is refused and not sent", async () => {
  for (const limit of [0, 2]) {
    const node = new NodeProcess(
      "--max-pending",
      String(limit),
      ...RPCS_STAY_PENDING,
    );
    await node.init("n1", "n2");
    for (let i = 0; i <= limit; i++) {
      await node.request({
        type: "send_fire_forget",
        msg_id: i,
        target: "n2",
        payload: { type: "echo" },
      });
    }
    const { rest, code } = await node.end();
    assertEquals([code, rest.length], [0, 2 * limit + 1]);
    assertEquals(rest.at(-1).body, {
      type: "error",
      code: 11,
      text: `${limit} RPCs are pending: the limit 'maxPending' is reached`,
      in_reply_to: limit,
      msg_id: 2 * limit + 1,
    });
  }
});

for (
  const [level, levels] of [
    ["error", []],
    ["warn", ["warn"]],
    ["info", ["info", "info", "warn", "info"]],
    ["debug", [
      ...["info", "debug", "info", "debug"], // version, init in, initialized, init_ok out
      ...["debug", "warn", "debug", "debug", "info"], // nonsense in, invalid line, a reply in, unknown RPC, stopped
    ]],
  ] as const
) {
  test(`--log-level ${level} prints only lines of that level or more important ones`, async () => {
    const node = new NodeProcess("--log-level", level);
    await node.init("n1");
    await node.write("nonsense\n");
    await node.request({ type: "echo_ok", in_reply_to: 7 });
    const { stderr } = await node.end();
    assertEquals(linesOf(stderr).map((line) => line.split(/[ :]+/)[2]!), [
      ...levels,
    ]);
  });
}

/** One line of input and the expected result. */
interface Case {
  /** Without the newline. */
  line: string | Uint8Array<ArrayBuffer>;
  /** Expected fields of the replies' bodies. */
  answers?: Json[];
  /** Expected part of the line on stderr. Without it, nothing is logged. */
  log?: string;
  /** Expected changes of the counters. By default, only `received` increases. */
  counts?: Record<string, number>;
}

/**
 * Feeds each line to a node, then `stats`, and compares the replies, counters and
 * log lines. The reply to `stats` shows that the process still runs.
 */
async function play(cases: Case[], ...args: string[]): Promise<void> {
  const node = new NodeProcess("--log-level", "warn", ...args);
  await node.init("n1", "n2");
  for (const { line, answers = [], counts = { received: 1 } } of cases) {
    const before = await node.stats();
    await node.write(line);
    await node.write("\n");
    await node.request({ type: "stats", msg_id: 0 }, "stats");
    const messages = await node.until("stats", 0);
    const after = messages.pop().body;
    const told = `${line}`.slice(0, 200);
    assertEquals(messages.length, answers.length, told);
    for (const [i, answer] of answers.entries()) {
      for (const [key, value] of Object.entries(answer)) {
        if (value instanceof RegExp) {
          assert(value.test(messages[i].body[key]), told);
        } else assertEquals(messages[i].body[key], value, told);
      }
    }
    for (const key of ["received", "invalid_lines", "failures", "registered"]) {
      const probe = key === "received" ? 1 : 0;
      assertEquals(
        after[key] - before[key] - probe,
        counts[key] ?? 0,
        `${key} at ${told}`,
      );
    }
  }
  await node.request({ type: "echo", msg_id: 1, echo: "probe" });
  assertEquals((await node.next()).body.echo, "probe");
  const { code, rest, stderr } = await node.end();
  assertEquals([code, rest], [0, []]);
  const expected = cases.flatMap(({ log }) => log ?? []);
  const lines = linesOf(stderr);
  assertEquals(lines.length, expected.length, stderr);
  for (const [i, text] of expected.entries()) {
    assertStringIncludes(lines[i]!, text);
  }
}

/** An invalid line. The log contains `reason` and the start of the line. */
function invalid(line: string, reason: string, ...answers: Json[]): Case {
  return {
    line,
    log: `warn: invalid line: ${reason}: ${
      answers.length > 0 || reason.includes("'")
        ? JSON.stringify(line.slice(0, 100))
        : ""
    }`,
    counts: { invalid_lines: 1 },
    answers,
  };
}
const error = (code: number, text: string | RegExp, inReplyTo = 5) => ({
  type: "error",
  code,
  text,
  in_reply_to: inReplyTo,
});
const message = (body: Json, src: unknown = "c1") =>
  JSON.stringify({ src, dest: "n1", body });
const request = (body: Json) => message({ msg_id: 5, ...body });
/** Invalid ids, and how an error text shows them. */
const NO_IDS = [
  ...[1.5, -1, "5", true, 2 ** 53].map((id) => [id, JSON.stringify(id)]),
  [{}, "an object"],
  [[5], "an array"],
];
const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);

test("bad input: an invalid message without a valid sender and msg_id is counted and logged", () =>
  play([
    ...["x", "{", '{"src":"c1",', "'a'", "NaN", "\u0000", "{}x"].map((
      line,
    ) => ({
      line,
      log: "warn: invalid line: not JSON: ",
      counts: { invalid_lines: 1 },
    })),
    ...["[]", "null", "42", '"text"', "true"].map((line) =>
      invalid(line, "the message is not an object")
    ),
    ...[undefined, null, "", 7, {}, ["c1"]].map((src) =>
      invalid(
        JSON.stringify({ src, dest: "n1", body: { type: "echo", msg_id: 5 } }),
        "'src' is not a non-empty string",
      )
    ),
    ...[undefined, null, [], "body", 7].map((body) =>
      invalid(message(body), "'body' is not an object")
    ),
    ...NO_IDS.map(([id, shown]) =>
      invalid(
        message({ type: "echo", msg_id: id }),
        `'body.msg_id' is not a non-negative integer below 2^53: ${shown}`,
      )
    ),
    invalid(
      '{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1e999}}',
      "'body.msg_id' is not a non-negative integer below 2^53: Infinity",
    ),
  ]));

test("bad input: an invalid message with a valid sender and msg_id gets error 12", () =>
  play([
    ...[undefined, null, "", 7, {}].map((dest) => {
      const reason = "'dest' is not a non-empty string";
      return invalid(
        JSON.stringify({ src: "c1", dest, body: { type: "echo", msg_id: 5 } }),
        reason,
        error(12, reason),
      );
    }),
    ...[undefined, null, 7, {}, ["echo"]].map((type) => {
      const reason = "'body.type' is not a string";
      return invalid(message({ type, msg_id: 5 }), reason, error(12, reason));
    }),
    ...NO_IDS.map(([id, shown]) => {
      const reason =
        `'body.in_reply_to' is not a non-negative integer below 2^53: ${shown}`;
      return invalid(
        request({ type: "echo_ok", in_reply_to: id }),
        reason,
        error(12, reason),
      );
    }),
  ]));

test("bad input: an unknown type gets error 10", () =>
  play(
    [
      "nope",
      "",
      "constructor",
      "__proto__",
      "toString",
      "hasOwnProperty",
      "echo_ok",
    ]
      .map((type) => ({
        line: request({ type }),
        answers: [
          error(10, `message type ${JSON.stringify(type)} is not supported`),
        ],
      })),
  ));

test("bad input: a request before init gets error 11, sent from the request's dest", async () => {
  const node = new NodeProcess("--log-level", "warn");
  for (const type of ["echo", "stats", "nope"]) {
    await node.request({ type, msg_id: 5 });
    assertEquals(await node.next(), {
      src: "n1",
      dest: "c1",
      body: {
        ...error(11, "n1 has not been initialized yet"),
        msg_id: ["echo", "stats", "nope"].indexOf(type),
      },
    });
  }
  await node.init("n1");
  assertEquals((await node.stats()).received, 5);
  assertEquals((await node.end()).stderr, "");
});

test("bad input: init with an invalid node_id or node_ids gets error 12 and can be repeated", async () => {
  const node = new NodeProcess("--log-level", "warn");
  for (
    const [fields, name] of [
      ...[undefined, null, "", 7, ["n1"]].map((id) =>
        [{ node_id: id, node_ids: ["n1"] }, "node_id"] as const
      ),
      ...[undefined, null, "n1", {}, [1], ["n1", null]].map((ids) =>
        [{ node_id: "n1", node_ids: ids }, "node_ids"] as const
      ),
    ]
  ) {
    await node.request({ type: "init", msg_id: 5, ...fields });
    const { src, body } = await node.next();
    assertEquals([src, body.code, body.in_reply_to], ["n1", 12, 5]);
    assertStringIncludes(body.text, `init: '${name}' is not`);
  }
  await node.init("n1");
  assertEquals((await node.stats()).received, 13);
  assertEquals((await node.end()).stderr, "");
});

test("bad input: a repeated init gets init_ok for the same identity and error 12 for another one", () =>
  play([
    {
      line: request({ type: "init", node_id: "n1", node_ids: ["n1", "n2"] }),
      answers: [{ type: "init_ok", in_reply_to: 5 }],
    },
    {
      line: request({ type: "init", node_id: "n2", node_ids: ["n1", "n2"] }),
      answers: [
        error(
          12,
          `init: 'node_id' is "n2", but this node has already been initialized as "n1"`,
        ),
      ],
    },
    ...[["n2", "n1"], ["n1"]].map((node_ids) => ({
      line: request({ type: "init", node_id: "n1", node_ids }),
      answers: [
        error(
          12,
          `init: 'node_ids' differs: this node has already been initialized as one of ["n1","n2"]`,
        ),
      ],
    })),
    { line: request({ type: "echo" }), answers: [{ type: "echo_ok" }] },
  ]));

test("bad input: a malformed send_fire_forget gets error 12 and sends no RPC", () =>
  play([
    ...[undefined, null, "", 7, ["n2"]].map((target) => ({
      line: request({
        type: "send_fire_forget",
        target,
        payload: { type: "x" },
      }),
      answers: [
        error(
          12,
          `send_fire_forget: 'target' must be a node id, got ${show(target)}`,
        ),
      ],
    })),
    ...[undefined, null, "x", 7, [{ type: "x" }]].map((payload) => ({
      line: request({ type: "send_fire_forget", target: "n2", payload }),
      answers: [error(
        12,
        `send_fire_forget: 'payload' must be an object, got ${show(payload)}`,
      )],
    })),
    ...[undefined, null, 7, {}].map((type) => ({
      line: request({
        type: "send_fire_forget",
        target: "n2",
        payload: { type },
      }),
      answers: [error(
        12,
        `send_fire_forget: 'payload.type' must be a string, got ${show(type)}`,
      )],
    })),
  ]));

test("bad input: a request without msg_id is handled but gets no reply", () =>
  play([
    { line: message({ type: "echo" }) },
    { line: message({ type: "nope" }) },
    {
      line: message({
        type: "send_fire_forget",
        target: "n2",
        payload: { type: "x" },
      }),
      answers: [{ type: "x" }],
      counts: { received: 1, registered: 1 },
    },
  ]));

test("a msg_id or in_reply_to of null is treated as absent", () =>
  play([
    {
      line: request({ type: "echo", echo: 1, in_reply_to: null }),
      answers: [{ type: "echo_ok", echo: 1, in_reply_to: 5 }],
      counts: { received: 1 },
    },
    {
      line: message({ type: "echo", msg_id: null }),
      answers: [],
      counts: { received: 1 },
    },
  ]));

test("bad input: a message nested too deeply gets error 12 and sends no RPC", async () => {
  const node = new NodeProcess("--log-level", "warn");
  await node.init("n1", "n2");
  for (const depth of [200, 200_000]) {
    const value = nested(depth);
    const written = node.write(
      request({ type: "echo" }).replace("}}", `,"echo":${value}}}\n`) +
        request({ type: "send_fire_forget", target: "n2" })
          .replace("}}", `,"payload":{"type":"x","x":${value}}}}\n`),
    );
    for (const type of ["echo_ok", "send_fire_forget_ok"]) {
      let { body } = await node.next();
      if (depth > 10_000) {
        const text = "the message is nested deeper than 10000 levels";
        assertEquals([body.code, body.text], [12, text]);
        continue;
      }
      if (body.type === "x") body = (await node.next()).body;
      assertEquals(body.type, type);
    }
    await written;
  }
  const { failures, invalid_lines, received, registered } = await node.stats();
  assertEquals([failures, invalid_lines, received, registered], [0, 2, 4, 1]);
  assertEquals(linesOf((await node.end()).stderr).length, 2);
});

test("bad input: a line longer than --max-line-bytes is skipped", () =>
  play(
    [1001, 5000, 1_000_000].map((length) => ({
      line: request({ type: "echo" }).padEnd(length),
      log: `warn: invalid line: longer than 1000 bytes: ${
        JSON.stringify(request({ type: "echo" })).slice(0, -1)
      }`,
      counts: { invalid_lines: 1 },
    })).concat({
      line: request({ type: "echo" }).padEnd(1000),
      answers: [{ type: "echo_ok" }],
      counts: { received: 1 },
    } as Json),
    "--max-line-bytes",
    "1000",
  ));

test("bad input: empty lines, CRLF, a BOM and split characters are accepted, invalid UTF-8 is not", async () => {
  const bytes = new TextEncoder();
  const bad = bytes.encode(request({ type: "echo", echo: "?" }));
  bad[bad.lastIndexOf(63)] = 0xff;
  await play([
    { line: "", counts: {} },
    { line: "\r", counts: {} },
    { line: "\n\r\n\n", counts: {} },
    {
      line: request({ type: "echo", echo: "crlf" }) + "\r",
      answers: [{ echo: "crlf" }],
    },
    {
      line: bad,
      log: "warn: invalid line: not UTF-8: ",
      counts: { invalid_lines: 1 },
    },
    {
      line: new Uint8Array([0xff, 0xfe, 0x00]),
      log: "warn: invalid line: not UTF-8: ",
      counts: { invalid_lines: 1 },
    },
  ]);
  const node = new NodeProcess();
  await node.write("\ufeff");
  await node.init("n1");
  const split = bytes.encode(request({ type: "echo", echo: "å∂🦕" }) + "\n");
  for (const byte of split) await node.write(new Uint8Array([byte]));
  assertEquals((await node.next()).body.echo, "å∂🦕");
  assertEquals((await node.stats()).invalid_lines, 0);
  assertEquals((await node.end()).code, 0);
});

test("bad input: the keys __proto__ and constructor are passed on as plain data", async () => {
  const payload = '{"type":"x","__proto__":{"toString":1},"constructor":2}';
  const node = new NodeProcess();
  await node.init("n1", "n2");
  await node.write(
    request({ type: "echo" }).replace("}}", `,"echo":${payload}}}\n`) +
      request({ type: "send_fire_forget", target: "n2" })
        .replace("}}", `,"payload":${payload}}}\n`),
  );
  assertEquals(JSON.stringify((await node.next()).body.echo), payload);
  const { msg_id: _, ...sent } = (await node.next()).body;
  assertEquals(JSON.stringify(sent), payload);
  assertEquals((await node.next()).body.type, "send_fire_forget_ok");
  assertEquals((await node.end()).code, 0);
});
