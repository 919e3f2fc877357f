/** A node process under faults: blocked pipes, signals, failing handlers and clock changes. */
import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { ErrorCode, Node, RpcError, systemClock } from "../../../lib/mod.ts";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import {
  command,
  type Json,
  linesOf,
  nodeJs,
  NodeProcess,
} from "../../support/node_process.ts";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { stoppedBeyond } from "../../support/stopped.ts";
import { byForm } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";

const FAULTY = "tests/end_to_end/node/faulty_node.ts";
const posix = Deno.build.os !== "windows";

test("RPCs expire while stdout is blocked, and sent messages arrive once it is read", async () => {
  const node = new NodeProcess("--rpc-timeout", "50");
  await node.init("n1", "n2");
  const rpc = {
    type: "send_fire_forget",
    msg_id: 0,
    target: "n2",
    payload: { type: "x" },
  };
  const text = "x".repeat(100_000);
  // Replies to a peer have no time limit, so they may wait for stdout for any time.
  const request = (body: Json) => node.request(body, "n2");
  const writing = Promise.all([
    request(rpc),
    ...Array.from(
      { length: 20 },
      (_, i) => request({ type: "echo", msg_id: i + 1, echo: text }),
    ),
  ]);
  // While stdin and stdout wait, Bun may have no thread left to write the log.
  const isBun = nodeJs !== undefined && /bun[^/]*$/.test(nodeJs);
  const reaped = node.logged("reaped 1 expired callback");
  if (!isBun) await reaped;
  const messages = await node.until("n2", 20);
  assertEquals(
    messages.slice(1).map(({ body }) => body.in_reply_to), // after the RPC
    Array.from({ length: 21 }, (_, i) => i),
  );
  await Promise.all([writing, reaped]);
  assertEquals((await node.stats()).reaped, 1);
  assertEquals((await node.end()).code, 0);
});

test("a stdout closed within a message ends the node with one error line and exit code 1", async () => {
  const node = new NodeProcess("--log-level", "error");
  await node.init("n1");
  // Much more than the pipe and the test's buffers hold.
  const long = "x".repeat(8 * 1024 * 1024);
  await node.request({ type: "echo", msg_id: 2, echo: long });
  await node.closeStdout();
  const { code, stderr } = await node.finished();
  assertEquals([code, linesOf(stderr).length], [1, 1], stderr);
  assertStringIncludes(stderr, "stdout can't be written to");
});

test("a node that frees memory when it is idle logs no error", async () => {
  const node = new NodeProcess("--rpc-timeout", "1500");
  await node.init("n1", "n2");
  const long = "x".repeat(15 * 1024 * 1024);
  // The reply to a peer has no time limit.
  await node.request({ type: "echo", msg_id: 2, echo: long }, "n2");
  await node.until("n2", 2);
  // It checks its memory within a second, and so before it reaps this RPC.
  await node.request({
    type: "send_fire_forget",
    msg_id: 3,
    target: "n2",
    payload: { type: "x" },
  });
  await node.logged("reaped 1 expired callback");
  const { code, stderr } = await node.end();
  const errors = linesOf(stderr).filter((line) => line.includes(" error: "));
  assertEquals([code, errors], [0, []]);
});

test({
  name:
    "after SIGSTOP and SIGCONT, waiting replies are handled before expired RPCs are reaped",
  ignore: !posix,
  fn: async () => {
    const node = new NodeProcess(FAULTY);
    await node.init("n1", "n2");
    const timeouts = [900, 600, 750, 600, 3_600_000];
    await node.request({
      type: "rpcs",
      msg_id: 2,
      timeouts,
      stops: true,
      expectsReply: true,
    });
    await stoppedBeyond(node.child.pid, 900);
    // The node may have stopped before it wrote its RPCs.
    await node.request({ type: "x_ok", in_reply_to: 3 }, "n2");
    node.child.kill("SIGCONT");
    assertEquals((await node.until("c1", 2))[2].body.msg_id, 3);
    const settled = [];
    for (let i = 0; i < 4; i++) {
      const { body: { index, code, early } } = await node.next();
      settled.push([index, code, early]);
    }
    assertEquals(settled, [
      [2, undefined, false], // its reply was in the pipe
      [1, 0, false],
      [3, 0, false],
      [0, 0, false],
    ]);
    const { stderr } = await node.end();
    assertStringIncludes(stderr, "reaped 3 expired callbacks, the oldest ");
    assertStringIncludes(stderr, "5 RPCs: 1 answered, 3 reaped, 1 cancelled");
  },
});

test({
  name:
    "a request that arrived while the process was stopped gets no overdue reply",
  ignore: !posix,
  fn: async () => {
    const node = new NodeProcess(FAULTY);
    await node.init("n1");
    node.child.kill("SIGSTOP");
    await stoppedBeyond(node.child.pid, 0);
    await node.request({ type: "quick", msg_id: 2 });
    await stoppedBeyond(node.child.pid, 2000); // as long as its client waits
    node.child.kill("SIGCONT");
    const reply = node.next();
    await Promise.race([
      node.logged("replies dropped as their clients had timed out: 1"),
      reply, // an overdue reply fails the next assertion
    ]);
    await node.request({ type: "quick", msg_id: 3 });
    const { body } = await reply;
    assertEquals([body.type, body.in_reply_to], ["quick_ok", 3]);
    const { code, stderr } = await node.end();
    assertEquals(code, 0);
    assertStringIncludes(stderr, "; overdue replies dropped: 1");
  },
});

test({
  name: "a handler that never finishes only delays the exit, by 1 s",
  ignore: !posix,
  fn: async () => {
    const node = new NodeProcess(FAULTY);
    await node.init("n1", "n2");
    await node.request({ type: "hang", msg_id: 2 });
    await node.request({ type: "rpcs", msg_id: 3, timeouts: [20] });
    await node.until("c1", 3);
    assertEquals((await node.next()).body.type, "settled");
    node.child.kill("SIGTERM");
    const { code, stderr } = await node.finished();
    assertEquals(code, 0);
    const lines = linesOf(stderr).slice(-2);
    assertStringIncludes(
      lines[0]!,
      "warn: 1 handler was still running after 1000 ms",
    );
    assertStringIncludes(lines[1]!, "stopped at SIGTERM");
  },
});

test({
  name: "a second signal ends the process at once",
  ignore: !posix,
  fn: async () => {
    const node = new NodeProcess(FAULTY);
    await node.init("n1", "n2");
    await node.request({ type: "hang", msg_id: 2, graceMs: 60_000 });
    await node.request({ type: "rpcs", msg_id: 3, timeouts: [60_000] });
    await node.until("c1", 3);
    node.child.kill("SIGTERM");
    // The node now waits for the handler.
    assertEquals((await node.next()).body.code, ErrorCode.crash);
    node.child.kill("SIGTERM");
    assertEquals((await node.child.status).signal, "SIGTERM");
    await node.finished();
  },
});

test({
  name: "an RPC doesn't expire if its reply is readable behind 20,000 requests",
  ignore: !posix,
  fn: async () => {
    const message = (body: Json, src = "c1") =>
      JSON.stringify({ src, dest: "n1", body }) + "\n";
    const file = await Deno.makeTempFile();
    await Deno.writeTextFile(
      file,
      [
        message({ type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] }),
        message({ type: "rpcs", msg_id: 2, timeouts: [1], expectsReply: true }),
        message({ type: "echo", msg_id: 3 }).repeat(20_000),
        message({ type: "x_ok", in_reply_to: 1 }, "n2"),
      ].join(""),
    );
    try {
      const script = 'input=$1; shift; exec "$@" <"$input"';
      const { stderr } = await outcome(
        ["sh", "-c", script, "sh", file, ...command(FAULTY)],
        { cwd: root },
      );
      assertStringIncludes(stderr, "1 RPC: 1 answered, 0 reaped");
    } finally {
      await Deno.remove(file);
    }
  },
});

/** Creates node n1 of n1 and n2 with a virtual clock. */
function setUp(log: (text: string) => void = () => {}) {
  const clock = new VirtualClock();
  const node = new Node({ clock, log: (_, text) => log(text) });
  const sent: string[] = [];
  node.connect({ send: (line) => sent.push(line) });
  const receive = (body: Json) =>
    node.receive(JSON.stringify({ src: "c1", dest: "n1", body }));
  receive({ type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1", "n2"] });
  return { clock, node, sent, receive };
}

test("an unhandled rejection is logged and counted, and the node continues", async () => {
  const node = new NodeProcess(FAULTY);
  await node.init("n1", "n2");
  await node.request({ type: "forget", msg_id: 2 });
  assertEquals((await node.next()).body.type, "forget_ok");
  await node.logged("Error: forgotten");
  await node.request({ type: "stats", msg_id: 3 });
  assertEquals((await node.next()).body.failures, 2);
  const { code, stderr } = await node.end();
  assertEquals(code, 0);
  // `init` and the rejection at the start have no fixed order.
  const errors = linesOf(stderr).flatMap((line) =>
    line.split(/^(?:node|n1) error: /).slice(1)
  );
  const place = /\(.*\/faulty_node\.m?[jt]s:\d+:\d+\)$/;
  assertEquals(errors.map((text) => text.replace(place, "(its place)")), [
    "a promise that nobody handles failed: forgotten at the start",
    "a promise that nobody handles failed: Error: forgotten (its place)",
  ]);
});

Deno.test("RPC callbacks that throw, send RPCs or abort others all run exactly once, in order", async () => {
  const logged: string[] = [];
  const { clock, node } = setUp((text) => logged.push(text));
  const runs: [index: number, code: number | undefined][] = [];
  const abort = new AbortController();
  const { signal } = abort;
  const withSignal = (i: number) => i < 100 ? i % 10 === 5 : i === 1500;
  const rpc = (index: number, timeoutMs: number, then = () => {}) =>
    node.rpc("n2", { type: "x" }, (error) => {
      runs.push([index, error?.code]);
      then();
    }, { timeoutMs, ...(withSignal(index) ? { signal } : {}) });
  for (let i = 0; i < 100; i++) {
    rpc(i, 100, () => {
      if (i === 10) throw new Error("callback 10");
      if (i === 20) {
        for (let more = 0; more < 1000; more++) rpc(1000 + more, 50);
      }
      if (i === 30) abort.abort();
    });
  }
  clock.advance(100);
  await nextMacrotask();
  const aborted = (i: number) => withSignal(i) && i > 30;
  const all = Array.from({ length: 2000 }, (_, i) => i)
    .filter((i) => i < 100 || i >= 1000);
  const expected = [
    ...all.filter((i) => i <= 30),
    ...all.filter(aborted), // by callback 30: older RPCs and one of the new ones
    ...all.filter((i) => i > 30 && i < 100 && !aborted(i)),
  ];
  assertEquals(runs, expected.map((i) => [i, aborted(i) ? 13 : 0]));
  clock.advance(50);
  await nextMacrotask();
  const later = all.filter((i) => i >= 1000 && !aborted(i));
  assertEquals(runs.slice(expected.length), later.map((i) => [i, 0]));
  assertEquals(logged.filter((text) => text.includes("failed")), [
    "an RPC callback failed: Error: callback 10",
  ]);
  assertEquals(node.pendingCount, 0);
});

Deno.test("requests are answered while very many RPCs expire in the same millisecond", async () => {
  const { clock, node, sent, receive } = setUp();
  const count = byForm(30_000, 1_000_000);
  let ran = 0;
  let ordered = true;
  for (let i = 0; i < count; i++) {
    node.rpc("n2", { type: "x" }, (error) => {
      if (i !== ran || error?.code !== 0) ordered = false;
      ran++;
      clock.busy(0.001); // 1 µs each
    }, { timeoutMs: 10 });
    sent.length = 0;
  }
  // One request per ms, starting at the deadline.
  let last = 10;
  let longestWaitMs = 0;
  let answered = 0;
  const request = () => {
    sent.length = 0;
    receive({ type: "pending_count", msg_id: answered });
    answered += sent.length;
    longestWaitMs = Math.max(longestWaitMs, clock.now() - last);
    last = clock.now();
    if (ran < count) clock.setTimer(request, 1);
  };
  clock.setTimer(request, 10);
  do await nextMacrotask(); while (clock.fireNext(2000));
  assertEquals([ran, ordered, node.pendingCount], [count, true, 0]);
  assert(answered > count / 5000, `${answered} answers`);
  assert(longestWaitMs < 6, `a request waited ${longestWaitMs} ms`);
});

Deno.test("a change of the wall clock by a year doesn't affect timeouts", async () => {
  const { now } = Date;
  const yearMs = 365 * 24 * 60 * 60 * 1000;
  const node = new Node({ clock: systemClock });
  node.connect({ send: () => {} });
  node.receive(
    '{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"]}}',
  );
  try {
    for (const shiftMs of [-yearMs, yearMs]) {
      const startedAt = performance.now();
      const reply = node.rpc("n2", { type: "x" }, { timeoutMs: 30 });
      Date.now = () => now() + shiftMs;
      const error = await reply.catch((error) => error);
      const afterMs = performance.now() - startedAt;
      assert(error instanceof RpcError && error.code === 0);
      assert(afterMs >= 30, `${afterMs} ms`);
    }
  } finally {
    Date.now = now;
  }
});

/** Repeats a request after temporary errors: a busy machine may not elect a leader, or write to the disk, in time. */
async function askUntilDecided(
  node: NodeProcess,
  request: Json,
): Promise<Json> {
  for (;;) {
    await node.request({ ...request, msg_id: 2 });
    const { body } = (await node.until("c1", 2)).at(-1);
    const isTemporary = body.code === ErrorCode.timeout ||
      body.code === ErrorCode.temporarilyUnavailable;
    if (!isTemporary) return body;
  }
}

test("a node with a journal keeps its state when it is killed", async () => {
  const dir = await Deno.makeTempDir();
  for (let value = 0; value < 3; value++) {
    const node = new NodeProcess("tests/end_to_end/node/journal_node.ts", dir);
    await node.init("n1");
    const body = await askUntilDecided(node, { type: "read", key: "x" });
    if (value === 0) assertEquals(body.code, ErrorCode.keyDoesNotExist);
    else assertEquals(body.value, value - 1);
    await askUntilDecided(node, { type: "write", key: "x", value });
    node.child.kill("SIGKILL");
    await node.finished();
  }
  await Deno.remove(dir, { recursive: true });
});

test("a journal in use is refused with its holder, until SIGKILL has ended that", async () => {
  const dir = await Deno.makeTempDir();
  const start = async () => {
    const node = new NodeProcess("tests/end_to_end/node/journal_node.ts", dir);
    await node.init("n1");
    return node;
  };
  const write = { type: "write", key: "x", value: 1 };
  const first = await start();
  await askUntilDecided(first, write);
  const second = await start();
  await second.request({ ...write, value: 2, msg_id: 3 });
  const { text } = (await second.until("c1", 3)).at(-1).body;
  assertStringIncludes(text, "is in use by a node of journal_node.");
  assertStringIncludes(text, `(process ${first.child.pid})`);
  // This process may be another runtime than the nodes.
  assertThrows(() => new FileJournal(`${dir}/n1`).replace(""), Error, "in use");
  assertEquals((await askUntilDecided(first, write)).type, "write_ok");

  first.child.kill("SIGKILL");
  await first.finished();
  const read = await askUntilDecided(second, { type: "read", key: "x" });
  assertEquals(read.value, 1);
  second.child.kill("SIGKILL");
  await second.finished();
  await Deno.remove(dir, { recursive: true });
});
