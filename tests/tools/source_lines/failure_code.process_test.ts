/** The functions and lines that a failure of fake nodes gets, from their stacks and their source. */
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import {
  findLines,
  linesIn,
} from "../../../lib/tools/source_lines/find_lines.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";
import { findPlaces } from "../../../lib/tools/source_lines/places.ts";
import type { FailedRun } from "../../../lib/tools/source_lines/repeat.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";
import { withUnusedReaper } from "../../../lib/tools/source_lines/unused_reaper.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import {
  BROADCAST,
  COUNTER,
  ignoresPeers,
  neverTells,
  observe,
  overwrites,
} from "../../support/source_lines/observed.ts";
import { programIn } from "../../support/source_lines/program.ts";

const folder = temporaryFolder();
const { signal } = new AbortController();
const program = (source: string) => programIn(folder, source);

const linesOf = (run: Repeat) => findPlaces(run, openSourceFiles()).lines;
const functionsOf = (run: Repeat) =>
  linesOf(run).functions?.map(({ code }) => code);
const sendsOf = (run: Repeat) =>
  linesOf(run).sent.map(({ role, stack }) =>
    `${role}: ${stack.map(({ code }) => code).join(" < ")}`
  );

const GOSSIP = `def send(dest, body):
    print(dest, body) # *:1
def copy(values):
    return list(values)
def select(values):
    if values:
        return values
def on_read(request):
    values = select(copy(known))
    send(request, values) # read_ok:2
def on_broadcast(request):
    send(peer, request) # tell:2
    send(request, ok) # broadcast_ok:2
@node.on("tell")
def on_tell(request):
    pass
def on_topology(request):
    send(request, ok) # topology_ok:2
def spread():
    send(peer, known)
def tidy():
    sleep(1)
for line in sys.stdin:
    dispatch(line) # *:3`;

test("functions: a handler is followed by its callees, those that decide first, but not by helpers", async () => {
  const run = await observe(BROADCAST, ignoresPeers, program(GOSSIP).stackOf);
  assertEquals(functionsOf(run), [
    "def on_tell(request):",
    "def on_read(request):",
    "def select(values):",
    "def copy(values):",
    "def on_broadcast(request):",
    "def tidy():",
  ]);
  assertEquals(sendsOf(run), [
    "reply: send(request, values)",
    "carrier: send(peer, request)",
  ]);
});

test("functions: if nodes never send, a function that could send is quoted", async () => {
  const run = await observe(BROADCAST, neverTells, program(GOSSIP).stackOf);
  assertEquals(functionsOf(run), [
    "def on_broadcast(request):",
    "def tidy():",
    "def on_topology(request):",
    "def spread():",
    "send(request, values)",
  ]);
});

test("functions: each is followed by its constants, and getters are left out", async () => {
  const source = "WAIT = 1\nUNUSED = 2\n" +
    GOSSIP.replace("sleep(1)", "sleep(WAIT)").replace("list(values)", "known");
  const run = await observe(BROADCAST, ignoresPeers, program(source).stackOf);
  assertEquals(functionsOf(run), [
    "def on_tell(request):",
    "def on_read(request):",
    "def select(values):",
    "def on_broadcast(request):",
    "def tidy():",
    "WAIT = 1",
  ]);
});

test("functions: a misspelt field needs only its handler, and a wrong value also what that calls", async () => {
  const { stackOf, count } = program(GOSSIP.replace("read_ok:2", "$& @read"));
  const quotedFor = async (reply: object) =>
    functionsOf(count(
      await observe(
        BROADCAST,
        () => ({ type }) => type === "read" ? { ...reply } : {},
        stackOf,
      ),
    ));
  assertEquals(await quotedFor({ mesages: [] }), ["def on_read(request):"]);
  assertEquals(await quotedFor({ type: "red_ok" }), ["def on_read(request):"]);
  assertEquals(await quotedFor({ messages: "x" }), [
    "def on_read(request):",
    "def select(values):",
    "def copy(values):",
  ]);
});

test("functions: a file that is newer than the program gets no quotes", async () => {
  const run = await observe(BROADCAST, neverTells, program(GOSSIP).stackOf, {
    builtMs: 0,
  });
  assertEquals(functionsOf(run), []);
});

test("functions: a dispatcher's branch comes before the code around the branches", async () => {
  const { stackOf } = program(`for line in sys.stdin:
    if kind == "read":
        print(known) # read_ok:1
    elif kind == "broadcast":
        print(ok) # broadcast_ok:1
    elif kind == "unused":
        pass
    flush()`);
  const { functions } = linesOf(await observe(BROADCAST, neverTells, stackOf));
  assertEquals(functions?.map(({ line, lastLine }) => `${line}-${lastLine}`), [
    "4-5",
    "3-3",
    "1-2",
    "4-4",
    "6-6",
    "8-8",
  ]);
});

test("lines: a function that only calls a store is skipped for its caller", async () => {
  const { stackOf } = program(`def load():
    return rpc("read") # read:1
def store(value):
    rpc("write", value) # write:1
def on_add(request):
    value = load() # read:2
    store(value + request.delta) # write:2
    print(ok) # add_ok:1`);
  const run = await observe(COUNTER, overwrites, stackOf);
  assertEquals(sendsOf(run), [
    "access: store(value + request.delta)",
    "read: value = load()",
  ]);
  assertEquals(functionsOf(run), ["def on_add(request):"]);
});

test("lines: a request without a reply shows the handler that Gyre's library has for it", async () => {
  const { file } = program('node.on("echo", on_echo)');
  const stack = [{ file, line: 1, isHandler: true }];
  const never = () => () => new Promise<never>(() => {});
  const run = await observe("1 --time-limit 1", never, () => [], {
    handlers: [["echo", stack]],
  });
  assertEquals(
    linesOf(run).stuck.map((
      { node, isRunning, handles },
    ) => [node, isRunning, handles]),
    [["n0", false, "echo"]],
  );
});

test("lines: a repeat with the same messages keeps the failed run's story, and any other replaces it", async () => {
  const { stackOf } = program(GOSSIP);
  const first = await observe(BROADCAST, ignoresPeers, stackOf);
  const failed = { ended: first.ended, first };
  const same = linesIn(failed, first, signal);
  assertEquals([same.other, same.lines.fromOtherRun], [undefined, undefined]);
  assertEquals(same, findPlaces(first, openSourceFiles()));

  const second = await observe(`${BROADCAST} --rate 20`, ignoresPeers, stackOf);
  const other = linesIn(failed, second, signal);
  assertEquals(other.lines.fromOtherRun, "all");
  assertEquals(other.other?.result === second.result, true);
});

test("lines: without a repeat that fails alike, there is a reason and no error", async () => {
  const first = await observe(BROADCAST, ignoresPeers);
  const failed = { ended: first.ended, first };
  const lackOf = (run?: Repeat, interruption = signal) =>
    linesIn(failed, run, interruption).lines.lack?.kind;
  assertEquals(lackOf(first, AbortSignal.abort()), "interrupted");
  assertEquals(lackOf(), "no-report");
  assertEquals(lackOf({ ...first, processes: [{ node: "n0" }] }), "no-report");
  assertEquals(lackOf(await observe(BROADCAST, neverTells)), "other-failure");

  const bin = join(folder, "unknown");
  Deno.writeTextFileSync(bin, "?");
  const { lines } = await findLines(
    { ...failed, options: { bin } } as unknown as FailedRun,
    signal,
  );
  assertEquals(
    [lines.lack, lines.sent, lines.isRealTime],
    [{ kind: "language" }, [], undefined],
  );
});

test("lines: a reaper's blocks that never ran need counts", async () => {
  const { file, stackOf, count } = program(
    GOSSIP.replace("if values:", "$& # @read")
      .replace("return values", "values.pop() # @never")
      .replace("send(peer, known)", "$& # @never"),
  );
  const run = await observe(BROADCAST, ignoresPeers, stackOf);
  const bin = join(folder, "start.py");
  Deno.writeTextFileSync(bin, "#!/usr/bin/env python3\n");
  const failed = { options: { bin } } as unknown as FailedRun;
  const unused = () => {
    const files = openSourceFiles();
    const { lines } = withUnusedReaper(
      findPlaces(run, files),
      failed,
      run,
      files,
    );
    return [lines.neverRan, lines.lack];
  };
  assertEquals(unused(), [[], undefined]);
  count(run);
  assertEquals(unused(), [
    [{ file, line: 7, lastLine: 7, code: "values.pop()" }],
    undefined,
  ]);
});

test("lines: a flood gets its frequent lines instead of those of single messages", async () => {
  const run = await observe(BROADCAST, ignoresPeers, program(GOSSIP).stackOf);
  assertEquals(linesOf(run).frequent, []);
  const { sent, frequent } = linesOf({
    ...run,
    symptoms: { failure: { kind: "" }, isFlood: true },
  });
  assertEquals(sent, []);
  assertEquals(
    frequent.map((
      { type, share, stack },
    ) => [type, share, stack.map(({ code }) => code)]),
    [
      ["tell", 1, ["send(peer, request)"]],
    ],
  );
});

test("lines: a rejected line is blamed instead of the marked messages, unless the run is only slow", async () => {
  const run = await observe(BROADCAST, ignoresPeers, program(GOSSIP).stackOf);
  const { line, src } = run.result.messages.find(({ line }) =>
    line.includes("broadcast_ok")
  )!;
  const rejections = [{ kind: "other", nodes: [src], line }];
  const rejected = {
    ...run,
    result: { ...run.result, rejections },
  } as unknown as Repeat;
  assertEquals(sendsOf(rejected), ["rejected: send(request, ok)"]);
  assertEquals(
    sendsOf({ ...rejected, symptoms: { failure: { kind: "" }, isSlow: true } }),
    sendsOf(run),
  );
});

test("lines: an uncaught error of the blamed node comes first, and then the one in the log", async () => {
  const stack = [{ line: 1 }];
  const run = await observe(BROADCAST, neverTells, () => [], {
    uncaught: [{ text: "observed", stack }],
  });
  const threadError = { node: "n0", text: "logged", stack };
  const errorWhenBlaming = (node: string) => {
    const result = { ...run.result, threadError };
    const { uncaught } = linesOf(
      { ...run, result, blame: { node } } as unknown as Repeat,
    );
    return `${uncaught?.node} ${uncaught?.text}`;
  };
  assertEquals(["n1", "n9"].map(errorWhenBlaming), [
    "n1 observed",
    "n0 logged",
  ]);
});

test("lines: a stack keeps its callers, except those in the main loop", async () => {
  const { stackOf } = program(`def tell(peer):
    print(peer) # tell:1
def on_broadcast(request):
    tell(peer) # tell:2
for line in sys.stdin:
    on_broadcast(line) # tell:3`);
  const run = await observe(BROADCAST, ignoresPeers, stackOf);
  assertEquals(sendsOf(run), ["carrier: print(peer) < tell(peer)"]);
});
