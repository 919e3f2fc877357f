import { ArrivalTimes } from "../../../lib/core/stdio/arrivals.ts";
import { plainEventLoop } from "../../../lib/core/stdio/runtime.ts";
import { nextTurn, sleep } from "../../../lib/core/stdio/event_loop.ts";
import { pipe } from "../../../lib/core/stdio/pipe.ts";
import { Inbox } from "../../../lib/core/stdio/inbox.ts";
import { InputDecoder } from "../../../lib/core/stdio/input_decoder.ts";
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { setImmediate } from "node:timers";
import { TextLineStream } from "@std/streams/text-line-stream";
import {
  LOG_LEVELS,
  type LogLevel,
  Node,
  type NodeOptions,
  type RpcError,
} from "../../../lib/mod.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import {
  type Output,
  serve,
  type ServeOptions,
} from "../../../lib/core/stdio/mod.ts";
import { stderrLog } from "../../../lib/core/stdio/log.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

const encoder = new TextEncoder();
const INIT =
  `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}\n`;
const echo = (id: number, text: unknown) =>
  JSON.stringify({
    src: "c1",
    dest: "n1",
    body: { type: "echo", msg_id: id, echo: text },
  });

/** Fills the buffer of one read. */
const FULL_READ = " ".repeat(65_536) + "\n";

/** A time limit that no test could reach. */
const DAY_MS = 86_400_000;

/** Waits for one turn of the event loop. */
const turn = () => new Promise((resolve) => setTimeout(resolve, 0));

/** Blocks the event loop. */
function busy(ms: number): void {
  const until = performance.now() + ms;
  while (performance.now() < until);
}

/** Input to which a test adds chunks. */
class Feed {
  readonly #chunks: (Uint8Array | null)[] = [];
  #arrived = Promise.withResolvers<void>();
  reads = 0;
  prompt = false;

  /** Adds chunks, each for one read; `null` ends the input. */
  add(...chunks: (string | Uint8Array | null)[]): this {
    for (const chunk of chunks) {
      this.#chunks.push(
        typeof chunk === "string" ? encoder.encode(chunk) : chunk,
      );
    }
    this.#arrived.resolve();
    this.#arrived = Promise.withResolvers<void>();
    return this;
  }

  async read(buffer: Uint8Array): Promise<number | null> {
    this.reads++;
    while (this.#chunks.length === 0) await this.#arrived.promise;
    const chunk = this.#chunks.shift()!;
    if (chunk === null) return null;
    const now = chunk.subarray(0, buffer.length);
    if (now.length < chunk.length) {
      this.#chunks.unshift(chunk.subarray(now.length));
    }
    buffer.set(now);
    return now.length;
  }
}

/** Output that records each write. */
class Sink implements Output {
  readonly writes: string[] = [];
  /** Called before each write; can delay, fail or shorten it. */
  gate: (bytes: Uint8Array) => Promise<number> | number = (bytes) =>
    bytes.length;

  async write(bytes: Uint8Array): Promise<number> {
    const count = await this.gate(bytes);
    this.writes.push(new TextDecoder().decode(bytes.subarray(0, count)));
    return count;
  }

  get messages(): Json[] {
    return this.writes.join("").trim().split("\n").map((line) =>
      JSON.parse(line)
    );
  }
}

/** Blocks all writes to an output until `open` is called. */
function block(output: Sink) {
  const open = Promise.withResolvers<void>();
  const blocked = Promise.withResolvers<void>();
  output.gate = async (bytes) => {
    blocked.resolve();
    await open.promise;
    return bytes.length;
  };
  return { blocked: blocked.promise, open: open.resolve };
}

/** Creates an echo node with test input and output; `run` serves it. */
function setUp(
  options: Partial<ServeOptions> = {},
  nodeOptions: NodeOptions = {},
) {
  const logged: [LogLevel, string][] = [];
  const log = (level: LogLevel, text: string) =>
    void logged.push([level, text]);
  const node = new Node({
    log,
    replyLimitMs: DAY_MS,
    firstMsgId: 0,
    ...nodeOptions,
  });
  node.on("echo", ({ body }) => ({ echo: body.echo }));
  const input = new Feed();
  const output = new Sink();
  const run = () =>
    serve(node, {
      lines: new TextLineStream(),
      input,
      output,
      log,
      ...options,
    });
  return { node, input, output, logged, run };
}

Deno.test("serve's log receives the node's log lines, unless the node has its own log", async () => {
  const own: string[] = [];
  for (
    const nodeLog of [
      undefined,
      (_: LogLevel, text: string) => void own.push(text),
    ]
  ) {
    const { node, input, logged, run } = setUp({}, { log: nodeLog });
    node.on("throw", () => {
      throw new Error("oh no");
    });
    input.add(INIT + echo(2, "a").replace('"echo"', '"throw"') + "\n", null);
    assertEquals(await run(), 0);
    const failed = 'the handler of "throw" failed: Error: oh no';
    const texts = nodeLog ? own : logged.map(([, text]) => text);
    assertEquals(texts.filter((text) => text === failed).length, 1);
    assertEquals(logged.length, nodeLog ? 1 : 3); // "stopped", plus the node's "initialized" and "failed"
  }
});

Deno.test("`logLevel` hides less important lines, and debug shows every received and sent message", async () => {
  const levels: Record<string, string[]> = {};
  for (const logLevel of LOG_LEVELS) {
    const { input, output, logged, run } = setUp(
      { logLevel },
      { log: undefined },
    );
    input.add(INIT + "nonsense\n" + echo(2, "a") + "\n", null);
    await run();
    levels[logLevel] = logged.map(([level]) => level);
    if (logLevel !== "debug") continue;
    const texts = logged.map(([, text]) => text);
    for (const line of [INIT.trim(), "nonsense", echo(2, "a")]) {
      assert(texts.includes(`received ${line}`), line);
    }
    for (const message of output.messages) {
      assert(texts.includes(`sent ${JSON.stringify(message)}`));
    }
  }
  assertEquals(levels, {
    error: [],
    warn: ["warn"],
    info: ["info", "warn", "info"],
    debug: [
      "debug",
      "info",
      "debug",
      "debug",
      "warn",
      "debug",
      "debug",
      "info",
    ],
  });
  const { input, output, run } = setUp({
    logLevel: "debug",
    log() {
      throw new Error("a log that can't be written");
    },
  });
  input.add(INIT + echo(2, "a") + "\n", null);
  assertEquals(await run(), 0);
  assertEquals(output.messages.length, 2);
  for (const log of [undefined, () => {}]) {
    await assertRejects(
      () => setUp({ log, logLevel: "loud" as LogLevel }).run(),
      RangeError,
      "must be one of error, warn, info, debug, got loud",
    );
  }
});

Deno.test("serve answers the messages of its input and returns 0 at the end", async () => {
  const { input, output, logged, run } = setUp();
  input.add(INIT + echo(2, "a") + "\n", null);
  assertEquals(await run(), 0);
  assertEquals(output.messages.map(({ body }) => body.type), [
    "init_ok",
    "echo_ok",
  ]);
  assertStringIncludes(
    logged.at(-1)![1],
    "stopped at the end of the input: 0 RPCs",
  );
});

Deno.test("replies to messages from one read are written together", async () => {
  const { input, output, run } = setUp();
  input.add(
    INIT + Array.from({ length: 50 }, (_, i) => echo(i, i) + "\n").join(""),
    null,
  );
  await run();
  assertEquals([output.writes.length, output.messages.length], [1, 51]);
});

Deno.test("the reply to a single message is written before the event loop continues", async () => {
  const { input, output, run } = setUp();
  const running = run();
  input.add(INIT);
  for (let i = 0; i < 200; i++) await undefined; // promise callbacks only
  assertEquals(output.messages.length, 1);
  input.add(null);
  await running;
});

Deno.test("the first timer is set after the reply to init, because Deno takes 10 ms to load timers", async () => {
  const { input, output, run } = setUp();
  // Deno 2.7 has no type for `setImmediate`.
  const globals = globalThis as unknown as Record<string, () => unknown>;
  const { setImmediate, setTimeout } = globals;
  const repliesBefore: number[] = [];
  const observed =
    (fn: (...args: unknown[]) => unknown) => (...args: unknown[]) => {
      repliesBefore.push(output.writes.length);
      return fn(...args);
    };
  globals["setImmediate"] = observed(setImmediate!);
  globals["setTimeout"] = observed(setTimeout!);
  try {
    const running = run();
    input.add(INIT, null);
    await running;
  } finally {
    Object.assign(globalThis, { setImmediate, setTimeout });
  }
  assertEquals(repliesBefore[0], 1);
});

Deno.test("input chunks can end anywhere, even within a character", async () => {
  const text = INIT +
    ["å∂ß", "🦕", "plain"].map((s, i) => echo(i, s) + "\r\n").join("") + "\n\n";
  for (let size = 1; size < 40; size += 3) {
    const { input, output, run, logged } = setUp();
    const bytes = encoder.encode(text);
    for (let at = 0; at < bytes.length; at += size) {
      input.add(bytes.slice(at, at + size));
    }
    input.add(null);
    assertEquals(await run(), 0);
    assertEquals(output.messages.slice(1).map(({ body }) => body.echo), [
      "å∂ß",
      "🦕",
      "plain",
    ]);
    assertEquals(logged.filter(([level]) => level === "warn"), []);
  }
});

Deno.test("serve accepts a leading BOM, a line longer than one read and a last line without newline", async () => {
  const { input, output, run } = setUp();
  const long = "x".repeat(300_000);
  input.add("\ufeff" + INIT + echo(1, long) + "\n" + echo(2, "last"), null);
  await run();
  assertEquals(output.messages.map(({ body }) => body.echo), [
    undefined,
    long,
    "last",
  ]);
});

Deno.test("a BOM after the start of the input makes its line invalid", async () => {
  for (const chunks of [[INIT + "\ufeff\n"], [INIT, "\ufeff\n"]]) {
    const { node, input, run } = setUp();
    input.add(...chunks, null);
    await run();
    assertEquals(node.stats().invalid_lines, 1);
  }
  const bom = encoder.encode("\ufeff\n");
  for (
    const chunks of [
      ["x".repeat(200) + "\n", bom],
      [Uint8Array.of(0xff, 10, ...bom)], // invalid UTF-8, so each line is decoded separately
    ]
  ) {
    const { node, input, run } = setUp({ maxLineBytes: 80 });
    input.add(...chunks, null);
    await run();
    assertEquals(node.stats().invalid_lines, 2);
  }
});

Deno.test("the read buffer shrinks again after a long line", async () => {
  const { input, output, run } = setUp();
  const { read } = input;
  const sizes: number[] = [];
  input.read = (buffer) => {
    sizes.push(buffer.buffer.byteLength);
    return read.call(input, buffer);
  };
  input.add(
    INIT,
    echo(1, "x".repeat(400_000)) + "\n",
    echo(2, "b") + "\n",
    null,
  );
  await run();
  assertEquals(output.messages.length, 3);
  assert(Math.max(...sizes) >= 400_000);
  assertEquals(sizes.at(-1), sizes[0]);
});

Deno.test("lines with invalid UTF-8 don't affect valid lines of the same read", async () => {
  const { node, input, output, run } = setUp();
  const bad = new Uint8Array([0xff, 10]);
  const parts = [
    encoder.encode(INIT),
    bad,
    encoder.encode(echo(1, "a") + "\n" + echo(2, "\ufffd") + "\n"),
    bad,
    encoder.encode("\n" + echo(3, "c") + "\n"),
    bad.subarray(0, 1), // a last line without a newline
  ];
  input.add(new Uint8Array(parts.flatMap((part) => [...part])), null);
  await run();
  assertEquals(output.messages.map(({ body }) => body.echo), [
    undefined,
    "a",
    "\ufffd",
    "c",
  ]);
  assertEquals(node.stats().invalid_lines, 3);
});

Deno.test("a line with invalid UTF-8 is counted and logged, and the other lines are handled", async () => {
  const { node, input, output, run, logged } = setUp();
  const bad = encoder.encode(echo(1, "?"));
  bad[bad.indexOf(63)] = 0xff;
  input.add(
    encoder.encode(INIT + echo(0, "a") + "\n"),
    bad,
    "\n" + echo(2, "b"),
    null,
  );
  await run();
  assertEquals(output.messages.map(({ body }) => body.echo), [
    undefined,
    "a",
    "b",
  ]);
  assertEquals(node.stats().invalid_lines, 1);
  assertStringIncludes(
    logged.find(([level]) => level === "warn")![1],
    "not UTF-8",
  );
});

Deno.test("a line longer than `maxLineBytes` is skipped, counted and logged once", async () => {
  for (const size of [10, 1000, 100_000]) { // many chunks, a few, one
    const { node, input, output, run, logged } = setUp({ maxLineBytes: 200 });
    const bytes = encoder.encode(
      INIT + echo(0, "a") + "\n" + echo(1, "x".repeat(5000)) + "\n" +
        echo(2, "b") + "\n" +
        "y".repeat(201) + "\n" + "z".repeat(300),
    );
    for (let at = 0; at < bytes.length; at += size) {
      input.add(bytes.slice(at, at + size));
    }
    input.add(null);
    await run();
    assertEquals(output.messages.map(({ body }) => body.echo), [
      undefined,
      "a",
      "b",
    ]);
    assertEquals(node.stats().invalid_lines, 3);
    const warnings = logged.filter(([level]) => level === "warn").map((
      [, text],
    ) => text);
    assertEquals(warnings.length, 3);
    assertStringIncludes(warnings[0]!, "longer than 200 bytes");
    assertStringIncludes(warnings[0]!, '"{\\"src\\":\\"c1\\"');
  }
});

Deno.test("`maxLineBytes` is 16 MiB by default", async () => {
  const { node, input, output, run } = setUp();
  const limit = 16 * 1024 * 1024;
  input.add(INIT, echo(1, "a").padEnd(limit) + "\n");
  input.add(echo(2, "b").padEnd(limit + 1) + "\n", null);
  await run();
  assertEquals(output.messages.length, 2);
  assertEquals(node.stats().invalid_lines, 1);
});

Deno.test("a line of exactly `maxLineBytes` is accepted", async () => {
  for (const size of [7, 1000]) {
    const { input, output, run, node } = setUp({
      maxLineBytes: INIT.length - 1,
    });
    const text = INIT + echo(1, "x").padEnd(INIT.length - 1) + "\n" +
      echo(2, "y").padEnd(INIT.length - 1);
    for (let at = 0; at < text.length; at += size) {
      input.add(text.slice(at, at + size));
    }
    input.add(null);
    await run();
    assertEquals([output.messages.length, node.stats().invalid_lines], [3, 0]);
  }
});

Deno.test("a partial write is continued until everything is written", async () => {
  const { input, output, run } = setUp();
  output.gate = (bytes) => Math.min(7, bytes.length);
  input.add(INIT + echo(1, "é".repeat(50)) + "\n", null);
  assertEquals(await run(), 0);
  assertEquals(output.messages.length, 2);
});

Deno.test("stdin is read in chunks of 65,537 bytes, and stdout is written in chunks of 256 KiB", async () => {
  const { input, output, run } = setUp();
  const rooms: number[] = [];
  const { read } = input;
  input.read = (buffer) => {
    rooms.push(buffer.length);
    return read.call(input, buffer);
  };
  const pieces: number[] = [];
  output.gate = (bytes) => {
    pieces.push(bytes.length);
    return bytes.length;
  };
  input.add(INIT + echo(1, "x".repeat(600_000)) + "\n", null);
  await run();
  assertEquals([Math.max(...rooms), Math.max(...pieces)], [65_537, 262_144]);
});

Deno.test("no input is read while half of `maxOutputBytes` waits for stdout", async () => {
  const { input, output, run } = setUp({ maxOutputBytes: 4000 });
  const { blocked, open } = block(output);
  const text = "x".repeat(400);
  input.add(
    INIT,
    ...Array.from({ length: 20 }, (_, i) => echo(i, text) + "\n"),
    null,
  );
  const running = run();
  await blocked;
  for (let i = 0; i < 20; i++) {
    await turn();
  }
  assert(input.reads < 10, `${input.reads} reads`);
  open();
  assertEquals(await running, 0);
  assertEquals(output.messages.length, 21);
});

Deno.test("by default, no input is read while more than 256 KiB wait for stdout", async () => {
  for (const [bytes, reads] of [[262_144, 3], [262_145, 2]] as const) {
    const { node, input, output, run } = setUp();
    node.on("flood", () => {
      const room = bytes - JSON.stringify({
        src: "n1",
        dest: "n2",
        body: { type: "" },
      }).length - 1;
      node.send("n2", { type: "x".repeat(room) });
    });
    input.add(INIT);
    const running = run();
    while (input.reads < 2 || output.writes.length < 1) await turn();
    const { blocked, open } = block(output);
    input.add(`{"src":"c1","dest":"n1","body":{"type":"flood"}}\n`);
    await blocked;
    for (let i = 0; i < 20; i++) await turn();
    assertEquals(input.reads, reads, `${bytes} bytes wait`);
    open();
    input.add(null);
    assertEquals(await running, 0);
  }
});

Deno.test("send fails and logs an error when more than `maxOutputBytes` would wait for stdout", async () => {
  const { node, input, output, run, logged } = setUp({ maxOutputBytes: 400 });
  node.on("flood", () => {
    for (let i = 0; i < 10; i++) node.send("n2", { type: "x".repeat(60) });
  });
  const flooded = Promise.withResolvers<void>();
  output.gate = (bytes) => bytes.length;
  input.add(
    INIT,
    `{"src":"c1","dest":"n1","body":{"type":"flood","msg_id":9}}\n`,
    null,
  );
  flooded.resolve();
  assertEquals(await run(), 0);
  assert(output.messages.length < 6);
  assert(
    logged.some(([level, text]) =>
      level === "error" && text.includes("exceed the limit of 400")
    ),
  );
});

Deno.test("serve returns 1 and logs one error if stdout is closed", async () => {
  const { input, output, run, logged, node } = setUp();
  output.gate = () => Promise.reject(new Deno.errors.BrokenPipe("Broken pipe"));
  input.add(INIT);
  assertEquals(await run(), 1);
  assertEquals(logged.filter(([level]) => level === "error"), [
    ["error", "stdout can't be written to: Broken pipe"],
  ]);
  assertEquals(node.pendingCount, 0);
});

Deno.test(
  "serve returns 1 if stdout fails after the end of the input",
  {
    sanitizeOps: true, // no operation may keep the process running
  },
  async () => {
    const { input, output, run, logged } = setUp();
    const ended = Promise.withResolvers<never>();
    output.gate = () => ended.promise;
    input.add(INIT, null);
    const running = run();
    while (input.reads < 2) await turn();
    await turn();
    ended.reject(new Error("No space left"));
    assertEquals(await running, 1);
    assertEquals(logged.at(-1), [
      "error",
      "stdout can't be written to: No space left",
    ]);
  },
);

Deno.test("serve returns 1 and logs an error if stdin can't be read", async () => {
  const input = {
    read: () => Promise.reject(new Error("Is a directory (os error 21)")),
  };
  const { run, logged } = setUp({ input });
  assertEquals(await run(), 1);
  assertEquals(logged.at(-1), [
    "error",
    "stdin can't be read: Is a directory (os error 21)",
  ]);
});

Deno.test("`maxOutputBytes` is exact to the byte", async () => {
  const limit = 10_000;
  const { node, input, run } = setUp({ maxOutputBytes: limit });
  let waiting = 0;
  let next = 0;
  node.on("flood", () => {
    for (;;) {
      const body = { type: "x" };
      next = JSON.stringify({ src: "n1", dest: "n2", body }).length + 1;
      node.send("n2", { type: "x" });
      waiting += next;
    }
  });
  input.add(INIT);
  const running = run();
  while (node.nodeId === "") await turn();
  await turn(); // init_ok is written
  input.add(
    `{"src":"c1","dest":"n1","body":{"type":"flood","msg_id":9}}\n`,
    null,
  );
  await running;
  assert(waiting <= limit && waiting + next > limit, `${waiting}, ${next}`);
});

Deno.test("`maxOutputBytes` is 128 MiB by default", async () => {
  const { node, input, output, run } = setUp();
  const type = "x".repeat(1024 * 1024);
  let sent = 0;
  node.on("flood", () => {
    for (; sent < 1000; sent++) node.send("n2", { type });
  });
  output.gate = () => Promise.reject(new Error("gone")); // otherwise the output would drain
  input.add(
    INIT + `{"src":"c1","dest":"n1","body":{"type":"flood","msg_id":9}}\n`,
  );
  assertEquals([await run(), sent], [1, 127]);
});

Deno.test("a reply that is already readable is handled before its RPC expires", async () => {
  const { node, input, run } = setUp();
  input.add(INIT);
  const running = run();
  while (node.nodeId === "") {
    await turn();
  }
  const errors: unknown[] = [];
  node.rpc(
    "n2",
    { type: "x" },
    (error) => errors.push(error),
    { timeoutMs: 5 },
  );
  busy(20); // blocks until after the deadline
  input.add(
    `{"src":"n2","dest":"n1","body":{"type":"x_ok","in_reply_to":1}}\n`,
    null,
  );
  assertEquals(await running, 0);
  assertEquals([errors, node.stats().reaped], [[undefined], 0]);
});

Deno.test("no more requests are handled after stdout is closed", async () => {
  const { node, input, output, run } = setUp();
  const slow = Promise.withResolvers<void>();
  node.on("slow", () => slow.promise); // keeps the node from stopping at once
  output.gate = () => Promise.reject(new Error("gone"));
  input.add(
    INIT + `{"src":"c1","dest":"n1","body":{"type":"slow","msg_id":9}}\n`,
  );
  const running = run();
  while (input.reads < 2) await turn();
  await turn();
  const { received } = node.stats();
  input.add(echo(1, "late") + "\n");
  await turn();
  slow.resolve();
  assertEquals(await running, 1);
  assertEquals([received, node.stats().received], [2, 2]);
});

/** Measures how many ms an unanswered RPC takes to fail while `read` supplies the input. */
async function timeToFail(
  read: (buffer: Uint8Array) => Promise<number>,
  inputGraceMs: number,
): Promise<number> {
  const first = new Feed().add(INIT);
  let ended = false;
  const { node, run } = setUp(
    {
      input: {
        read: (buffer) =>
          ended
            ? Promise.resolve(null)
            : first.reads === 0
            ? first.read(buffer)
            : read(buffer),
      },
    },
    { inputGraceMs },
  );
  const running = run();
  while (node.nodeId === "") await turn();
  const startedAt = performance.now();
  const failed = Promise.withResolvers<number>();
  node.rpc("n2", { type: "x" }, (error) => {
    assertEquals(error!.code, 0);
    failed.resolve(performance.now() - startedAt);
  }, { timeoutMs: 5 });
  const ms = await failed.promise;
  ended = true;
  wakeUp();
  assertEquals(await running, 0);
  return ms;
}
let wakeUp = () => {};

Deno.test("an RPC times out without the input grace period if no input arrives", async () => {
  const ms = await timeToFail(
    () => new Promise((resolve) => wakeUp = () => resolve(0)),
    DAY_MS,
  );
  assert(ms >= 5, `${ms} ms`);
});

Deno.test("continuous short reads don't delay a timeout", async () => {
  const ms = await timeToFail((buffer) => {
    buffer[0] = 10;
    return new Promise((resolve) => setImmediate(() => resolve(1)));
  }, DAY_MS);
  assert(ms >= 5, `${ms} ms`);
});

for (
  const [what, before] of [
    ["a full read", FULL_READ],
    ["a short read that began earlier", "\n"],
  ] as const
) {
  Deno.test(`an RPC doesn't expire while another thread reads its reply, after ${what}`, async () => {
    const clock = new VirtualClock();
    const eventLoop = {
      ...plainEventLoop,
      now: clock.now.bind(clock),
      setTimer: clock.setTimer.bind(clock),
    };
    const advanceUntil = async (isDone: () => boolean) => {
      while (!isDone()) {
        clock.advance(1);
        await nextTurn(eventLoop);
      }
    };
    const { node, input, output } = setUp({}, { clock });
    // Like Deno.stdin, which can return readable input with a delay.
    const read = async (buffer: Uint8Array) => {
      const count = await input.read(buffer);
      await sleep(eventLoop, 8);
      return count;
    };
    input.add(INIT);
    let code: number | undefined;
    pipe({ read }, new TextLineStream(), node, output, {
      log() {},
      runtime: {
        stdin: { read },
        stdout: output,
        eventLoop,
        onSignals: () => ({ received: new Promise(() => {}), stop() {} }),
      },
    }).then((result) => code = result);
    await advanceUntil(() => node.nodeId !== "");
    const errors: unknown[] = [];
    node.rpc("n2", { type: "x" }, (error) => void errors.push(error), {
      timeoutMs: 1,
    });
    input.add(
      before,
      `{"src":"n2","dest":"n1","body":{"type":"x_ok","in_reply_to":1}}\n`,
    );
    clock.busy(20); // the timer is late
    await advanceUntil(() => errors.length > 0);
    assertEquals(errors, [undefined]);
    input.add(null);
    await advanceUntil(() => code !== undefined);
    assertEquals(code, 0);
  });
}

/** Creates an inbox whose reads and timers are completed by the test. */
function createManualInbox(prompt = false, handlingMs = 0) {
  const reads: ((text: string) => void)[] = [];
  const timers: (() => void)[] = [];
  const delays: number[] = [];
  const texts: string[] = [];
  let now = 0;
  const inbox = new Inbox({
    nodeClock: performance,
    input: {
      prompt,
      read: (buffer) =>
        new Promise((resolve) =>
          reads.push((text) =>
            resolve(new TextEncoder().encodeInto(text, buffer).written)
          )
        ),
    },
    loop: {
      now: () => now,
      afterMicrotasks: (fn) => fn(),
      onNextTurn: (fn) => fn(),
      setTimer: (fn, delayMs) => {
        timers.push(fn);
        delays.push(delayMs);
        return () => {};
      },
    },
    decoder: new InputDecoder({ maxLineBytes: 100_000, onSkipped: () => {} }),
    arrivalTimes: new ArrivalTimes({
      ...plainEventLoop,
      setTimer: () => () => {},
    }),
  });
  (async () => {
    for (;;) {
      texts.push((await inbox.read())!);
      now += handlingMs;
    }
  })();
  return {
    inbox,
    texts,
    /** Delays of the timers that check for input, in ms. */
    delays,
    /** Completes the latest read. */
    async read(text: string): Promise<void> {
      reads.at(-1)!(text);
      await turn();
    },
    /** Advances the time by `ms`, then fires the latest timer. */
    async look(ms: number): Promise<void> {
      now += ms;
      timers.at(-1)?.();
      await turn();
    },
  };
}

/** Returns the ms that `caughtUp` takes if it is called `afterMs` after some input. */
async function msToCatchUp(
  before: string,
  {
    prompt = false,
    lateMs = 0,
    afterMs = 0,
    timersLateMs = 0,
    handlingMs = 0,
  } = {},
): Promise<number> {
  const { inbox, delays, read, look } = createManualInbox(prompt, handlingMs);
  await read(before);
  await look(afterMs);
  let hasCaughtUp = false;
  inbox.caughtUp(lateMs).then(() => hasCaughtUp = true);
  let totalMs = 0;
  while (!hasCaughtUp && totalMs < 1000) {
    const ms = Math.max(1, delays.at(-1)!) + timersLateMs;
    await look(ms);
    totalMs += ms;
  }
  return totalMs;
}

Deno.test("caughtUp needs one look at an empty pipe, whatever came before", async () => {
  const large = " ".repeat(60_000);
  for (const before of ["\n", `${large}\n`, large, FULL_READ]) {
    assertEquals(await msToCatchUp(before, { lateMs: 3.9 }), 4);
    assertEquals(await msToCatchUp(before, { prompt: true, lateMs: 20 }), 1);
  }
});

Deno.test("caughtUp waits until 25 ms after a backlog, whose writer may have more", async () => {
  const backlog = "message\n".repeat(8000);
  assertEquals(await msToCatchUp(backlog), 28);
  assertEquals(await msToCatchUp(backlog, { handlingMs: 30 }), 28);
  assertEquals(await msToCatchUp(backlog, { prompt: true, afterMs: 10 }), 15);
  assertEquals(await msToCatchUp(backlog, { afterMs: 25 }), 4);
});

Deno.test("after a late timer, caughtUp gives the thread that reads 25 ms, once", async () => {
  assertEquals(await msToCatchUp("\n", { lateMs: 4 }), 28);
  assertEquals(await msToCatchUp("\n", { timersLateMs: 6 }), 40);
});

Deno.test("caughtUp checks again if a read completed during its check", async () => {
  const { inbox, texts, delays, read, look } = createManualInbox();
  let hasCaughtUp = false;
  inbox.caughtUp(0).then(() => hasCaughtUp = true);
  await read(FULL_READ);
  await look(4);
  assertEquals([hasCaughtUp, delays.length, texts.length], [false, 2, 1]);
  await read("reply\n");
  await look(4);
  assertEquals([hasCaughtUp, texts[1]], [true, "reply\n"]);
});

Deno.test("caughtUp checks again if handling the previous read took 4 ms or more", async () => {
  for (const [handledMs, looks] of [[3, 1], [4, 2]] as const) {
    const { inbox, read, look } = createManualInbox(true);
    let hasCaughtUp = false;
    inbox.caughtUp(0).then(() => hasCaughtUp = true);
    await read("one\n");
    await read("two\n"); // began after `caughtUp` was called
    for (let i = 1; i <= looks; i++) {
      assertEquals(hasCaughtUp, false);
      await look(i === 1 ? handledMs : 0);
    }
    assertEquals(hasCaughtUp, true);
  }
});

Deno.test("serve ends only after a running check for input has completed", async () => {
  const clock = new VirtualClock();
  const { node, input, run } = setUp({}, { clock });
  input.add(INIT);
  let ended = false;
  const running = run().finally(() => ended = true);
  while (input.reads < 2) await turn();
  node.rpc("n2", { type: "x" }, () => {}, { timeoutMs: 1 });
  const { setTimeout } = globalThis;
  const looking = Promise.withResolvers<() => void>();
  globalThis.setTimeout = ((fn: () => void) => {
    looking.resolve(fn);
  }) as typeof setTimeout;
  clock.advance(1);
  const over = await looking.promise;
  globalThis.setTimeout = setTimeout;
  input.add(null);
  for (let i = 0; i < 20; i++) await turn();
  assertEquals(ended, false);
  over();
  assertEquals(await running, 0);
});

for (const answered of [true, false]) {
  Deno.test(`no RPC expires while a blocked stdout stops reading; afterwards ${answered ? "its reply is handled" : "it times out"}`, async () => {
    const { node, input, output, run } = setUp(
      { maxOutputBytes: 4000 },
      { inputGraceMs: 1_000_000 },
    );
    const { blocked, open } = block(output);
    input.add(INIT, echo(1, "x".repeat(3000)) + "\n");
    const running = run();
    await blocked;
    while (node.stats().received < 2) await turn();
    const outcome = new Promise<RpcError | undefined>((resolve) =>
      node.rpc("n2", { type: "x" }, resolve, { timeoutMs: 5 })
    );
    busy(20);
    for (let i = 0; i < 20; i++) { // the deadline passes, and the inbox checks for input
      await turn();
    }
    assertEquals(node.pendingCount, 1);
    if (answered) {
      input.add(
        `{"src":"n2","dest":"n1","body":{"type":"x_ok","in_reply_to":2}}\n`,
      );
    }
    open();
    assertEquals((await outcome)?.code, answered ? undefined : 0);
    input.add(null);
    assertEquals(await running, 0);
  });
}

Deno.test("a reply that waits for stdout longer than `replyLimitMs` is dropped and counted", async () => {
  const { node, input, output, run } = setUp({}, { replyLimitMs: 60_000 });
  const now = node.now.bind(node);
  const { blocked, open } = block(output);
  input.add(INIT);
  const running = run();
  await blocked;
  input.add(echo(1, "late") + "\n");
  while (node.stats().received < 2) await turn();
  node.now = () => now() + 60_001;
  open();
  while (node.stats().dropped_replies === 0) await turn();
  input.add(null);
  assertEquals(await running, 0);
  assertEquals(output.messages.map(({ body }) => body.type), ["init_ok"]);
});

Deno.test("continuous input delays a timeout by `inputGraceMs`", async () => {
  const ms = await timeToFail((buffer) => {
    buffer.fill(10);
    return new Promise((resolve) => setImmediate(() => resolve(buffer.length)));
  }, 60);
  assert(ms >= 65, `${ms} ms`);
});

Deno.test("stderrLog escapes control characters in the text and the node's name", async () => {
  const output = new Sink();
  const { log, flush } = stderrLog("info", () => "gyre n\n1", output);
  log("info", "a\x1b[2J\tb\u2028c\x9b");
  await flush();
  assertEquals(output.writes, [
    "gyre n\\u000a1 info: a\\u001b[2J\\u0009b\\u2028c\\u009b\n",
  ]);
});

Deno.test("stderrLog replaces only white space that has a line break, in linear time", async () => {
  const output = new Sink();
  const { log, flush } = stderrLog("info", () => "n1", output);
  const padding = " ".repeat(1_000_000); // quadratic work would take many minutes
  log("info", `a${padding}b \r\n \n c\rd`);
  await flush();
  assert(output.writes.join("") === `n1 info: a${padding}b | c | d\n`);
});

Deno.test("stderrLog filters by level, joins lines, and counts the lines dropped while stderr is blocked", async () => {
  const output = new Sink();
  const { log, flush } = stderrLog("info", () => "gyre n1", output);
  log("debug", "hidden");
  log("info", "two\n  lines");
  await flush();
  assertEquals(output.writes, ["gyre n1 info: two | lines\n"]);
  /** Logs `count` long lines while stderr is blocked; returns how many are written, and the lines after them. */
  async function flood(count: number): Promise<[number, string[]]> {
    output.writes.length = 0;
    const { open } = block(output);
    for (let i = 0; i < count; i++) log("warn", "x".repeat(100_000));
    open();
    await flush();
    log("info", "after");
    await flush();
    const lines = output.writes.join("").trimEnd().split("\n");
    const written = lines.findIndex((line) => !line.endsWith("x"));
    return [written, lines.slice(written)];
  }
  const [written, after] = await flood(20);
  assert(written < 19);
  assertEquals(after, [
    `gyre n1 warn: ${20 - written} log lines were dropped`,
    "gyre n1 info: after",
  ]);
  assertEquals(await flood(written), [written, ["gyre n1 info: after"]]);
  assertEquals(await flood(written + 1), [written, [
    "gyre n1 warn: 1 log line was dropped",
    "gyre n1 info: after",
  ]]);
});
