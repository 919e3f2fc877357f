/** The probe for Python, in programs that add 100 entries for each line of their input. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { basename, dirname } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { assert, assertEquals } from "@std/assert";
import { python } from "../../../lib/tools/languages/python/python.ts";
import type { Site } from "../../../lib/tools/languages/runtime.ts";
import {
  parseProbeLine,
  PROBE_VARIABLE,
} from "../../../lib/tools/languages/shared/probe.ts";
import { Project } from "../../support/project.ts";
import { PYTHON } from "../../support/process/transcript.ts";

/** The objects and bytes of each site, by the text of {@linkcode Program.nameOf}. */
type Report = Record<string, [objects: number, bytes: number]>;

/** The end of a program that defines `add(i)`. */
const LOOP = `
import sys
def serve():
    for round, _ in enumerate(sys.stdin):
        for i in range(1000 + 100 * round, 1100 + 100 * round):
            add(i)
        print(flush=True)
serve()
`;

class Program implements AsyncDisposable {
  /** The lines of stderr that are not the probe's. */
  readonly log: string[] = [];
  readonly #project = new Project();
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  readonly #stdout: AsyncIterator<string>;
  readonly #stderr: AsyncIterator<string>;

  /** @param files Further files. The folder "site-packages" is the user's `PYTHONPATH`. */
  constructor(main: string, files: Record<string, string> = {}) {
    const { dir } = this.#project;
    const all = { "main.py": main, requests: "", ...files };
    for (const [name, text] of Object.entries(all)) {
      Deno.mkdirSync(dirname(`${dir}/${name}`), { recursive: true });
      this.#project.write(name, text);
    }
    const load = python.probe!.install!(dir, {
      args: [],
      bin: PYTHON,
      source: undefined,
    });
    const env = load({
      ...process.env,
      PYTHONPATH: `${dir}/site-packages`,
      [PROBE_VARIABLE]: `${dir}/requests`,
    });
    this.#child = spawn(PYTHON, [`${dir}/main.py`], { env });
    this.#closed = once(this.#child, "close");
    const linesOf = (input: NodeJS.ReadableStream) =>
      createInterface({ input })[Symbol.asyncIterator]();
    this.#stdout = linesOf(this.#child.stdout);
    this.#stderr = linesOf(this.#child.stderr);
  }

  /** Lets the program play a round, and returns the report after it. */
  async round(): Promise<Report> {
    this.#child.stdin.write("\n");
    await this.#stdout.next();
    return await this.report();
  }

  async report(): Promise<Report> {
    this.#project.write("requests", `${this.#project.read("requests")}.`);
    const report: Report = {};
    while (true) {
      const { done, value } = await this.#stderr.next();
      assert(!done, this.log.join("\n"));
      const line = parseProbeLine(value);
      if (line && "end" in line) return report;
      if (line && "site" in line) {
        report[this.nameOf(line.site)] = [line.objects, line.bytes];
      } else this.log.push(value);
      // A probe that always fails would never end its report.
      assert(this.log.length < 50, this.log.join("\n"));
    }
  }

  /** Returns a site's variable or unit, and the text of its line. The standard library has only its file. */
  nameOf({ file = "", line = 0, variable, unit, dependency }: Site): string {
    const place = file.startsWith(this.#project.dir)
      ? Deno.readTextFileSync(file).split("\n")[line - 1]?.trim()
      : basename(file);
    return `${[variable, unit].filter(Boolean).join(", ")}${
      dependency ? ` of ${dependency}` : ""
    }: ${place}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
    await this.#project[Symbol.asyncDispose]();
  }
}

/** Returns the new objects of each site that has grown by more than 500 bytes. */
function growth(before: Report, after: Report): Record<string, number> {
  return Object.fromEntries(
    Object.entries(after)
      .filter(([site, [, bytes]]) => bytes - (before[site]?.[1] ?? 0) > 500)
      .map(([site, [objects]]) => [site, objects - (before[site]?.[0] ?? 0)]),
  );
}

Deno.test("Python's probe: each kind of variable has its name, its line and its entries", async () => {
  await using program = new Program(
    `
import collections, dataclasses, functools, io, queue, sys
from state import imported
import courier

failed = []
by_peer = {"n1": set(), "n2": set()}
jobs = queue.Queue()
simple = queue.SimpleQueue()
recent = collections.deque()
text = ""
buffer = bytearray()
stream = io.StringIO()
head = None
client = courier.Client()

class Link:
    def __init__(self, next):
        self.next = next

class Base:
    instances = []
    callbacks: dict
    def __init__(self):
        self.callbacks = {}
        self.__private = []
    def keep(self, i):
        self.__private.append(i)

class Node(Base):
    def reset(self):
        self.callbacks = dict()

class Slots:
    __slots__ = ("slot", "empty")
    def __init__(self):
        self.slot = []

@dataclasses.dataclass
class Fields:
    field: list

@functools.lru_cache(maxsize=None)
def cached(i):
    return i

def remember(i, memo=[]):
    memo.append(i)

def make():
    cell = []
    return lambda i: cell.append(i)

def main():
    global text, head
    node, slots, fields, close = Node(), Slots(), Fields([]), make()
    pending = {}
    for round, _ in enumerate(sys.stdin):
        for i in range(1000 + 100 * round, 1100 + 100 * round):
            for table in failed, recent, imported, Base.instances, slots.slot, fields.field, courier.sent:
                table.append(i)
            for put in jobs.put, simple.put, cached, remember, close, node.keep, client.call:
                put(i)
            by_peer["n1" if i % 2 else "n2"].add(i)
            text += "x" * 10
            buffer.extend(b"x" * 10)
            stream.write("x" * 10)
            head = Link(head)
            node.callbacks[i] = lambda: (node, pending)
            pending[i] = {"node": node, "values": [i, i]}
        print(flush=True)
main()
`,
    {
      "state.py": "imported = []",
      "site-packages/courier/__init__.py": `
sent = []
class Client:
    def __init__(self):
        self.calls = {}
    def call(self, i):
        self.calls[i] = i
`,
    },
  );
  await program.round();
  assertEquals(growth(await program.round(), await program.round()), {
    "failed: failed = []": 100,
    'by_peer: by_peer = {"n1": set(), "n2": set()}': 100,
    "jobs: jobs = queue.Queue()": 100,
    "simple: simple = queue.SimpleQueue()": 100,
    "recent: recent = collections.deque()": 100,
    'text: text = ""': 1000,
    "buffer: buffer = bytearray()": 1000,
    "stream: stream = io.StringIO()": 1000,
    "head: head = None": 100,
    "imported: imported = []": 100,
    "Base.instances: instances = []": 100,
    "Base.callbacks, callback: self.callbacks = {}": 100,
    "Base.callbacks: self.callbacks = {}": 100,
    "Base.__private: self.__private = []": 100,
    "Slots.slot: self.slot = []": 100,
    "Fields.field: field: list": 100,
    "cached: def cached(i):": 100,
    "memo in remember: def remember(i, memo=[]):": 100,
    "cell in make: cell = []": 100,
    "pending in main: pending = {}": 100,
    "courier.sent of courier: sent = []": 100,
    "Client.calls of courier: self.calls = {}": 100,
  });
});

Deno.test("Python's probe: it finds tasks, threads, recursion, timers and a handler's records", async () => {
  await using program = new Program(`
import asyncio, logging.handlers, sys, threading, time
logging.getLogger("node").addHandler(logging.handlers.BufferingHandler(10**9))
tasks, started = [], threading.Semaphore(0)

async def call(i):
    body = {"msg_id": i}
    await asyncio.Event().wait()

async def retry(attempts):
    await attempts.get()
    await retry(attempts)

def wait():
    started.release(); time.sleep(1e6)

async def main():
    loop, attempts = asyncio.get_running_loop(), asyncio.Queue()
    tasks.append(loop.create_task(retry(attempts)))
    while await loop.run_in_executor(None, sys.stdin.readline):
        for i in range(100):
            tasks.append(loop.create_task(call(i)))
            attempts.put_nowait(i)
            loop.call_later(1e6, print)
            logging.getLogger("node").error("lost")
            threading.Thread(target=wait).start()
            started.acquire()
        loop.call_soon(lambda: print(flush=True))
asyncio.run(main())
`);
  await program.round();
  assertEquals(growth(await program.round(), await program.round()), {
    "task: await asyncio.Event().wait()": 100,
    "calls of call: async def call(i):": 100,
    "tasks, future: tasks, started = [], threading.Semaphore(0)": 100,
    "tasks: tasks, started = [], threading.Semaphore(0)": 100,
    "calls of retry: async def retry(attempts):": 100,
    "waiting thread: started.release(); time.sleep(1e6)": 100,
    "calls of wait: def wait():": 100,
    "BaseEventLoop._scheduled: base_events.py": 100,
    "BufferingHandler.buffer: handlers.py": 100,
  });
});

Deno.test("Python's probe: sizes follow the entries, and not a table's capacity or the last name of an entry", async () => {
  await using program = new Program(`
values, drained = set(), {}
logs = {"a": [], "b": []}
def add(i):
    global log
    values.add(i)
    drained.update(dict.fromkeys(range(i)))
    for key in range(i):
        del drained[key]
    for log in logs.values():
        log.append(i)
    log = logs["ab"[i // 100 % 2]]
${LOOP}`);
  const first = await program.round();
  const [second, third] = [await program.round(), await program.round()];
  const bytesOf = (before: Report, after: Report) =>
    Object.entries(after)
      .map(([site, [, bytes]]) => [site, bytes - (before[site]?.[1] ?? 0)])
      .filter(([, bytes]) => bytes !== 0);
  assertEquals(bytesOf(first, second), bytesOf(second, third));
  assertEquals(growth(second, third), {
    "values: values, drained = set(), {}": 100,
    'logs: logs = {"a": [], "b": []}': 200,
  });
  assertEquals(await program.report(), third);
});

Deno.test("Python's probe: it runs none of the user's code, and doesn't disturb running threads", async () => {
  await using program = new Program(`
import os, sys, threading
is_watched = False

def spy(name, original):
    def method(*args):
        if is_watched:
            os.write(2, name.encode() + b" has run\\n")
        return original(*args)
    return method

def spies(base, *names):
    return {name: spy(name, getattr(base, name)) for name in names}

Meta = type("Meta", (type,), spies(type, "__getattribute__", "__hash__", "__eq__"))
COMMON = "__getattribute__", "__sizeof__", "__len__", "__iter__", "__eq__"
table = Meta("Table", (dict,), spies(dict, *COMMON, "keys", "values", "items", "copy"))(a=1)
items = Meta("Items", (list,), spies(list, *COMMON))([1])
hidden = Meta("Hidden", (), {"__dict__": property(spy("__dict__", id)), "__class__": property(spy("__class__", id))})()
entries = [table, items, Meta("Entry", (), spies(object, "__getattribute__", "__sizeof__", "__hash__"))()]
changing, changing_set = {}, set()

def churn():
    count = 0
    for expected in range(10**12):
        assert count == expected
        count += 1
        for name in tuple(f"v{count}_{i}" for i in range(50)):
            changing[name] = globals()[name] = setattr(churn, name, [])
            changing_set.add(name)
        for name in list(changing):
            del changing[name], globals()[name]
            delattr(churn, name)
            changing_set.remove(name)

sys.setswitchinterval(1e-5)
threading.Thread(target=churn).start()
is_watched = True
add = id
${LOOP}`);
  for (let i = 0; i < 3; i++) await program.round();
  assertEquals(program.log, []);
});

Deno.test("Python's probe: it reports an error of its own and tries again, beside the user's sitecustomize", async () => {
  await using program = new Program(
    `
import gc, sitecustomize
def fail_once(collect=gc.collect):
    gc.collect = collect
    raise MemoryError(sitecustomize.mine)
gc.collect = fail_once
add = id
${LOOP}`,
    { "site-packages/sitecustomize.py": "mine = 'mine'" },
  );
  await program.round();
  assertEquals(program.log.map(parseProbeLine), [{
    failed: "MemoryError: mine",
  }]);
});

Deno.test("Python's probe: functions and futures in tables are counted apart from data", async () => {
  await using program = new Program(`
from concurrent.futures import Future
class Call:
    def __init__(self, then):
        self.then = then
waiting, records, futures, data = {}, [], {}, []
state = {"handler": lambda: 0, "log": []}
def add(i):
    waiting[i] = (add, 2.0)
    records.append(Call(lambda: i))
    futures[i] = Future()
    state["log"].append(i)
    data.extend([Call(add), Call(state.get), Call(records[0].__init__)])
${LOOP}`);
  const grown = growth(await program.round(), await program.round());
  assertEquals(
    Object.entries(grown).filter(([site]) => /^\w+, /.test(site))
      .map(([site, count]) => `${site.split(":")[0]} ${count}`).sort(),
    ["futures, future 100", "records, callback 100", "waiting, callback 100"],
  );
});

Deno.test("Python's probe: it works after gevent has replaced the ids of threads", async () => {
  await using program = new Program(`
import _thread
_thread.get_ident = lambda: 1
kept = []
add = kept.append
${LOOP}`);
  const grown = growth(await program.round(), await program.round());
  assertEquals(grown, { "kept: kept = []": 100 });
});

Deno.test("Python's probe: its modules neither hide the user's nor count as such", async () => {
  await using program = new Program(
    `import report, walk\nadd = walk.kept.append\n${LOOP}`,
    { "walk.py": "from report import kept", "report.py": "kept = []" },
  );
  await program.round();
  const sites = Object.keys(await program.round());
  assertEquals(
    sites.filter((site) =>
      !/^calls of|serve|sys\.stdin|print\(|: \w+\.py$/.test(site)
    ),
    ["kept: kept = []"],
  );
});
