/** The counts of a repeat choose the quoted code, and fill its margin. */
import { assertEquals } from "@std/assert";
import { parse } from "node:path";
import { inFailedRun } from "../../../lib/tools/source_lines/in_failed_run.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";
import { findPlaces } from "../../../lib/tools/source_lines/places.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import {
  BROADCAST,
  ignoresPeers,
  neverTells,
  observe,
} from "../../support/source_lines/observed.ts";
import { programIn } from "../../support/source_lines/program.ts";

const folder = temporaryFolder();
const LONG_COUNTER =
  "4 --time-limit 5 --recovery-time 5 --node-count 2 --rate 5";

async function counted(source: string, nodes: FakeProgram, args = BROADCAST) {
  const { stackOf, count } = programIn(folder, source);
  return count(await observe(args, nodes, stackOf));
}

const placesOf = (run: Repeat) => findPlaces(run, openSourceFiles());
const quoted = (run: Repeat) =>
  placesOf(run).lines.functions?.map(({ code }) => code);

/** Counters that send their sum to their peers every 200 ms, but only so often, and ignore what they get. */
const gossips = (turns: number, error = 0): FakeProgram => (node) => {
  let value = error;
  (async () => {
    for (let turn = 0; turn < turns; turn++) {
      await node.sleep(200);
      for (const peer of node.peers) node.send(peer, { type: "sum", value });
    }
  })();
  return ({ type, delta = 0 }) => {
    if (type === "sum") return new Promise(() => {});
    value += delta;
    return type === "read" ? { value } : {};
  };
};

const DYNAMIC = `def read():
    return stdin.readline() # @any
def total(body):
    return known # @read
def store(body):
    known.add(body) # @broadcast
def merge(body):
    pass # @tell
def ready(body):
    pass # @setup`;

test("counts: a handler is the code that ran once for each message, whatever its name", async () => {
  assertEquals(quoted(await counted(DYNAMIC, ignoresPeers)), [
    "def merge(body):",
    "def total(body):",
    "def store(body):",
  ]);
});

test("counts: code that ran as often, but at other times, is no handler", async () => {
  const run = await counted(DYNAMIC, ignoresPeers);
  const shifted = (ms: number) => {
    const copy = structuredClone(run.processes);
    for (const { report } of copy) {
      const merge = report!.counts![0]!.lines.find(({ line }) => line === 8)!;
      merge.firstMs! += ms;
    }
    return quoted({ ...run, processes: copy })?.includes("def merge(body):");
  };
  assertEquals(
    [shifted(50), shifted(500), shifted(-5000)],
    [true, false, false],
  );
});

test("counts: a handler must fit the messages of each node", async () => {
  const run = await counted(DYNAMIC, ignoresPeers);
  const { lines } = run.processes[1]!.report!.counts![0]!;
  lines.find(({ line }) => line === 8)!.count++;
  assertEquals(quoted(run)?.includes("def merge(body):"), false);
});

test("counts: the handler of a set-up request must have run once, and have its name", async () => {
  const source = `def on_topology(body):
    peers = body # @topology
def topology(node):
    draw(node) # @never
def create():
    known = set() # @setup`;
  assertEquals(quoted(await counted(source, neverTells)), [
    "def on_topology(body):",
  ]);
});

test("counts: a handler is no callee just because a call has its name", async () => {
  const source = (runsFor: string) => `def on_broadcast(self):
    self.store.read() # @broadcast
def read(self):
    if self.values: # @${runsFor}
        work()`;
  const quotesRead = async (runsFor: string) =>
    quoted(await counted(source(runsFor), neverTells))?.includes(
      "def read(self):",
    );
  assertEquals(
    [await quotesRead("read"), await quotesRead("any")],
    [false, true],
  );
});

const CALLEES = `def on_read(request):
    pick(build(), repair()) # read_ok:1 @read
def pick(values):
    if values: # @read
        return values
def build():
    if size: # @setup
        return [size]
def repair():
    if broken: # @never
        mend()`;

test("counts: a callee is left out if it never ran, or only before the first request", async () => {
  assertEquals(quoted(await counted(CALLEES, ignoresPeers)), [
    "def on_read(request):",
    "def pick(values):",
  ]);
});

test("counts: nothing is left out if a node lacks its counts, or their times", async () => {
  const withoutCounts = await counted(CALLEES, ignoresPeers);
  withoutCounts.processes[1]!.report!.counts = undefined;
  assertEquals(quoted(withoutCounts)?.slice(2), [
    "def build():",
    "def repair():",
  ]);

  const withoutTimes = await counted(CALLEES, ignoresPeers);
  for (const { report } of withoutTimes.processes) {
    for (const line of report!.counts![0]!.lines) line.lastMs = undefined;
  }
  assertEquals(quoted(withoutTimes)?.slice(2), ["def build():"]);
});

test("counts: the set-up and its callees are quoted only if the node never heard from its peer", async () => {
  const source = `@node.on("topology")
def on_topology(request):
    peers = choose(request) # @setup
def choose(request):
    return [] if request else None # @setup`;
  assertEquals(quoted(await counted(source, neverTells)), [
    "def on_topology(request):",
    "def choose(request):",
  ]);
  assertEquals(quoted(await counted(source, ignoresPeers)), []);
});

const TIMER = `def main():
    period = 0.2 # @setup
    retries = 0 # @setup
    Thread(target=gossip).start() # sum:2 @setup
def gossip():
    sleep(period, retries) # @1x200-200
    send(peer, value) # sum:1 @1x200-200
def on_read(request):
    send(request, value) # read_ok:1 @read
def on_add(request):
    send(request, ok) # add_ok:1 @add`;

test("counts: a background sender comes first if it has stopped and the result lacks something", async () => {
  const firstFor = async (nodes: FakeProgram) =>
    quoted(await counted(TIMER, nodes, LONG_COUNTER))?.[0];
  assertEquals(await firstFor(gossips(1)), "def gossip():");
  assertEquals(await firstFor(gossips(10)), "def gossip():");
  assertEquals(await firstFor(gossips(0)), "def gossip():");
  assertEquals(await firstFor(gossips(100)) === "def gossip():", false);
  assertEquals(await firstFor(gossips(1, 1000)) === "def gossip():", false);
});

test("counts: of the set-up, a task needs only the lines that give it a time", async () => {
  const setUpLines = async (source: string) =>
    placesOf(await counted(source, gossips(1), LONG_COUNTER)).lines.functions
      ?.filter(({ line }) => line < 5)
      .map(({ code, isPartial }) => [code, isPartial]);
  assertEquals(await setUpLines(TIMER), [["period = 0.2", true]]);
  assertEquals(await setUpLines(TIMER.replace("Thread(", "Timer(0, ")), [
    ["period = 0.2", true],
    ["Timer(0, target=gossip).start()", true],
  ]);
  assertEquals(
    await setUpLines(
      TIMER.replace("0.2 #", "2 * retries #").replace("= 0 #", "= 3 #").replace(
        ", retries)",
        ")",
      ),
    ),
    [
      ["period = 2 * retries", true],
      ["retries = 3", true],
    ],
  );
  const withoutCount = TIMER.replace("0.2 # @setup", "0.2");
  assertEquals(await setUpLines(withoutCount), [["period = 0.2", true]]);
  // A variable that changes later has no single definition.
  const changing = TIMER.replace("0.2 # @setup", "0.2 # @add");
  assertEquals(
    (await setUpLines(changing))?.some(([, isPartial]) => isPartial),
    false,
  );
});

test("counts: a task that never ran is quoted with its start, unless the node has no peer", async () => {
  const source = `def main():
    if is_leader(): # @setup
        Thread(target=gossip).start() # @never
def gossip():
    sleep(1) # @never
    send(peer, value) # @never
def on_read(request):
    send(request, value) # read_ok:1 @read`;
  const codeWith = async (nodes: number) => {
    const args = LONG_COUNTER.replace(
      "--node-count 2",
      `--node-count ${nodes}`,
    );
    return quoted(await counted(source, gossips(0, -1000), args));
  };
  assertEquals((await codeWith(2))?.slice(0, 2), [
    "def gossip():",
    "Thread(target=gossip).start()",
  ]);
  assertEquals(await codeWith(1), ["def on_read(request):"]);
});

test("counts: an endless loop is a task if it has run since the set-up", async () => {
  const quotesLoop = async (word: string) => {
    const source =
      `def retry():\n  while True:\n    pause() # @${word}\n    send() # @never`;
    return quoted(await counted(source, gossips(1), LONG_COUNTER))?.[0] ===
      "def retry():";
  };
  assertEquals(
    [await quotesLoop("any"), await quotesLoop("9x100-900")],
    [true, false],
  );
});

test("counts: without times, an endless loop is a task if it has started only once", async () => {
  const quotesLoop = async (word: string) => {
    const source =
      `def retry():\n  while True: # @${word}\n    pause() # @9x100-900\n    send() # @never`;
    const run = await counted(source, gossips(1), LONG_COUNTER);
    for (const { report } of run.processes) {
      for (const line of report!.counts![0]!.lines) {
        line.firstMs = line.lastMs = undefined;
      }
    }
    return quoted(run)?.[0] === "def retry():";
  };
  assertEquals(
    [await quotesLoop("setup"), await quotesLoop("9x100-900")],
    [true, false],
  );
});

test("counts: a thread that only runs the handlers is no background sender", async () => {
  const source = `def serve(request):
    spawn(lambda: ( # @any
        send(handle(request)) # read_ok:1 broadcast_ok:1 @any
    ))`.replace("lambda: (", "async {");
  const run = await counted(source, neverTells);
  assertEquals(placesOf(run).margin?.files[0]?.lastMs, {});
});

test("counts: the blocks with a line in the timeline name that line", async () => {
  const { lines } = placesOf(await counted(CALLEES, ignoresPeers));
  assertEquals(lines.functions?.map(({ timelineLine }) => timelineLine), [
    2,
    undefined,
  ]);
});

test("margin: it has the counts of the blamed node, without the first lines of functions", async () => {
  const run = await counted(
    "def on_read(request): # @setup\n    a() # read_ok:1 @read\n    b() # @never",
    neverTells,
  );
  for (const node of ["n0", "n1"]) {
    const { margin } = placesOf({ ...run, blame: { ...run.blame!, node } });
    const reads = run.history.filter((entry) =>
      entry.f === "read" && entry.node === node
    );
    assertEquals(
      [margin?.node, margin?.isSinceRestart, margin?.files[0]?.counts],
      [node, false, { 2: reads.length, 3: 0 }],
    );
  }
});

test("margin: a node whose threads are listed matters more than the blamed one", async () => {
  const run = await counted(CALLEES, neverTells);
  const nodes = ["n0", "n1"].map((stuckNode) =>
    placesOf({ ...run, stuckNode }).margin?.node
  );
  assertEquals(nodes, ["n0", "n1"]);
});

test("margin: a line that only other nodes ran has their count", async () => {
  const run = await counted(
    "def f():\n    a() # @never\n    b() # @never",
    neverTells,
  );
  const other = run.processes.find(({ node }) => node !== run.blame!.node)!;
  other.report!.counts![0]!.lines[0]!.count = 7;
  assertEquals(placesOf(run).margin?.files[0]?.elsewhere, { 2: 7 });
});

test("counts: without stacks, the file that reads the input is a library if the handlers import it", async () => {
  const library = programIn(
    folder,
    "def run():\n    sleep(stdin.readline()) # @any\ndef rpc():\n    sleep(1) # @any",
  );
  const own = programIn(
    folder,
    `def total():\n    return known # @read\nimport ${
      parse(library.file).name
    }`,
  );
  const run = await observe(BROADCAST, ignoresPeers);
  const countsOf = ({ count }: typeof own) =>
    count(run).processes.map(({ report }) => report!.counts!);
  const ofLibrary = countsOf(library);
  assertEquals(quoted(run), ["def rpc():"]);
  for (const [i, counts] of countsOf(own).entries()) {
    run.processes[i]!.report!.counts = [...counts, ...ofLibrary[i]!];
  }
  assertEquals(quoted(run), ["def total():"]);
});

test("margin: after a restart it says so, and without counts there is none", async () => {
  const run = await counted(CALLEES, neverTells);
  const node = run.blame!.node;
  const processes = [{ node }, ...run.processes];
  assertEquals(placesOf({ ...run, processes }).margin?.isSinceRestart, true);
  const crashed = [...run.processes, { node }];
  assertEquals(placesOf({ ...run, processes: crashed }).margin, undefined);
});

test("margin: a last run is shown for senders, and for regular code that has stopped", async () => {
  const lastRuns = async (source: string) => {
    const run = await counted(source, gossips(1), LONG_COUNTER);
    return placesOf(run).margin?.files[0]?.lastMs;
  };
  // One line of a function stands for all that ended with it.
  assertEquals(await lastRuns(TIMER), { 7: 200 });
  const plain = (counts: string) => lastRuns(`def f():\n    a() # @${counts}`);
  assertEquals(await plain("50x0-1000"), { 2: 1000 });
  assertEquals(await plain("4x0-100"), {});
  assertEquals(await plain("50x0-4500"), {});
  assertEquals(await plain("5x0-2000"), {});
});

test("margin: a task's last run is shown if it has missed some turns, or never woke up", async () => {
  const lastRuns = async (first: string, second: string) => {
    const source =
      `Thread(target=f)\ndef f():\n    a() # @${first}\n    b() # @${second}`;
    const run = await counted(source, gossips(1), LONG_COUNTER);
    return placesOf(run).margin?.files[0]?.lastMs;
  };
  assertEquals(await lastRuns("setup", "1x250-250"), { 4: 250 });
  assertEquals(await lastRuns("setup", "5x0-8000"), {});
  assertEquals(await lastRuns("20x0-2000", "5x0-500"), { 3: 2000, 4: 500 });
  assertEquals(await lastRuns("setup", "never"), { 3: -5 });
  const loop =
    "Thread(target=f)\ndef f():\n  for a in b: # @1x0-0\n    c() # @9x0-9000";
  const run = await counted(loop, gossips(1), LONG_COUNTER);
  assertEquals(placesOf(run).margin?.files[0]?.lastMs, {});
});

test("margin: it is dropped if the story keeps a failed run that differs from the repeat", async () => {
  const first = await counted("a() # @any", neverTells);
  const other = await counted(
    "a() # @any",
    neverTells,
    `${BROADCAST} --rate 20`,
  );
  const marginAfter = (run: Repeat) =>
    inFailedRun(first, run, placesOf(run)).margin?.node;
  assertEquals(
    [marginAfter(first), marginAfter(other)],
    [first.blame!.node, undefined],
  );
});
