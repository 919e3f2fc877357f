/** Gyre's view of the callbacks in a Python solution, and its aim at the reaper. Each case changes `thread.py`. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { delimiter } from "node:path";
import process from "node:process";
import { shareGyre } from "../../gallery/gyre.ts";
import { byForm, isFull } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import {
  MINORS,
  provideEnvironment,
} from "../../support/languages/versions.ts";

/** A piece of the solution, and its replacement. */
type Change = [old: string, replacement: string];

const SOLUTION = Deno.readTextFileSync(
  new URL("solutions/thread.py", import.meta.url),
);
const TEST = "test --virtual-time --seed 1";
const SUBJECT = "-w callbacks --bin main.py";
const ROUNDS = 10;
const CALLBACK = "lambda reply: None";
const ON_TIMEOUT = 'callback({"type": "error", "code": 0})';
const SIGNATURE = "def async_rpc(self, dest, body, callback):";
const NEVER_CALLS: Change = [ON_TIMEOUT, "pass"];
const CATCHES_ERRORS: Change = [
  "reaped = self.reap_expired_callbacks()",
  "try: reaped = self.reap_expired_callbacks()\n            except Exception: continue",
];
const WITHOUT_THREAD: Change[] = [
  ["threading.Thread(target=node.reap_forever, daemon=True).start()", ""],
  [
    "    message = json",
    "    node.reap_expired_callbacks()\n    message = json",
  ],
];

const defining = (
  code: string,
): Change => ["node = Node()", `${code}\nnode = Node()`];
const onRpc = (
  code: string,
): Change => [SIGNATURE, `${SIGNATURE}\n        ${code}`];

/** Makes a function of the module the callback of all RPCs. */
const sharing = (
  code: string,
): Change[] => [defining(code), [CALLBACK, "done"]];
const DONE = "def done(reply): pass";
/** Runs a coroutine as the callback, in the way that `call` says. */
const withCoroutine = (call: string): Change[] => [
  ...sharing(
    "import asyncio\nasync def done(reply): await asyncio.sleep(0)\n" +
      `def call(callback, reply): ${call}`,
  ),
  ["callback(body)", "asyncio.run(callback(body))"],
  [ON_TIMEOUT, "call(callback, TimeoutError())"],
];

const MISTAKES: Record<string, [verdict: RegExp, ...Change[]]> = {
  "an expired callback is never called": [
    /^Invalid: .* never called it[^]*reap_expired_callbacks\(self\): +← Should call[^]*Fix: when the reaper/,
    NEVER_CALLS,
  ],
  "an answered callback is never called": [
    /^Invalid: .* never called it[^]*handle_reply\(self, body\): +← Should call[^]*Fix: when a reply/,
    ["callback(body)", "pass"],
  ],
  "a callback is called twice": [
    /^Invalid: n1 called the callbacks of \d+ RPCs \d+ times[^]*> 50 \|.*← Called the callback/,
    ["in expired:", "in expired * 2:"],
  ],
  "a shared callback gets a reply twice": [
    /^Invalid: .* with the 'msg_id' \d+ twice/,
    ...sharing(DONE),
    ["callback(body)", "callback(body); callback(body)"],
  ],
  "a hidden error keeps a callback's body from starting": [
    /^Invalid: .* never called it/,
    [ON_TIMEOUT, "with suppress(TypeError): callback()"],
    defining("from contextlib import suppress"),
  ],
  "nobody awaits a coroutine": [
    /^Invalid: .* never called it/,
    ...withCoroutine("callback(reply)"),
  ],
  "a callback gets None instead of its reply": [
    /^Invalid: .* without the reply/,
    ["callback(body)", "callback(None)"],
  ],
  "an expired callback gets a success": [/^Invalid: .* with "echo_ok"/, [
    ON_TIMEOUT,
    'callback({"body": {"type": "echo_ok"}})',
  ]],
  "a callback passed by name is never called": [
    /^Invalid: .* never called it/,
    [CALLBACK, `callback=${CALLBACK}`],
    NEVER_CALLS,
  ],
  "a reply leaves its timestamp": [
    /^Invalid: .*'callback_times' was still there/,
    ['self.callback_times.pop(body["in_reply_to"], None)', "pass"],
    [
      "> self.reap_threshold:",
      "> self.reap_threshold and msg_id in self.callbacks:",
    ],
  ],
  "a scan before each message has the wrong unit": [
    /^Invalid: .* never removed[^]*, in reap_expired_callbacks\n/,
    ...WITHOUT_THREAD,
    ["= 2.0", "= 2000"],
  ],
  "a caught error ends each scan": [
    /^Invalid: .* ended reap_expired_callbacks: RuntimeError: dictionary changed[^]*> 44 \|[^]*The scan ended here[^]*Fix: .*copy/,
    ["list(self.callback_times.items())", "self.callback_times.items()"],
    CATCHES_ERRORS,
  ],
  "one scan ends with a caught error": [
    /^Valid, with 1 hint[^]*Hint: the program caught .*: KeyError: 7\. Fix: correct/,
    ["expired = []", "expired = [{}[7] for _ in once]"],
    defining("once = iter([1])"),
    CATCHES_ERRORS,
  ],
  "the reaper returns the number that remains": [
    /^Valid, with 1 hint[^]*Hint: reap_expired_callbacks returned/,
    ["return len(expired)", "return len(self.callbacks)"],
  ],
};

/** Correct solutions whose calls Gyre must see. Some assert that it changes nothing. */
const WATCHED: Record<string, Change[]> = {
  "a callback that is compared, copied and inspected": [
    defining("import copy, inspect\ndef done(reply, extra=1): pass"),
    [CALLBACK, "done"],
    onRpc(
      "assert callback == done and callback in {done} and repr(callback) == repr(done)",
    ),
    onRpc(
      "assert inspect.isfunction(callback) and callback.__name__ == 'done'",
    ),
    onRpc("assert inspect.signature(callback) == inspect.signature(done)"),
    onRpc(
      "assert inspect.ismethod(self.async_rpc) and self.async_rpc.__name__ == 'async_rpc'",
    ),
    onRpc("callback = copy.deepcopy([copy.copy(callback)])[0]"),
  ],
  "a coroutine that goes on after an await": withCoroutine(
    "asyncio.run(callback(reply))",
  ),
  "a timeout that calls the original function": [
    ...sharing(DONE),
    onRpc("assert callback is done and type(callback) is type(done)"),
    [ON_TIMEOUT, "done(None)"],
  ],
  "a pool that calls a partial, which is bound to an earlier reply": [
    defining(
      "from concurrent.futures import ThreadPoolExecutor\nfrom functools import partial\n" +
        "pool, last = ThreadPoolExecutor(1), None\n" +
        "def done(request, *result, previous):\n    global last\n    last = result[0]",
    ),
    [CALLBACK, "partial(done, message, previous=last)"],
    ["callback(body)", "pool.submit(callback, body)"],
    [ON_TIMEOUT, "pool.submit(callback, None)"],
  ],
  "a subclass, a method as the callback, and no stderr": [
    defining(
      "import os\nos.dup2(os.open(os.devnull, os.O_WRONLY), 2)\nclass Node(Node):\n" +
        "    def async_rpc(self, dest, body, callback): super().async_rpc(dest, body, callback)\n" +
        "    def reap_expired_callbacks(self): return super().reap_expired_callbacks()\n" +
        "    def done(self, reply): pass",
    ),
    [CALLBACK, "node.done"],
  ],
  "a scan before each message, and no thread": WITHOUT_THREAD,
  "a reaper that leaves the calls to other threads": [[
    ON_TIMEOUT,
    "threading.Thread(target=callback, args=[None]).start()",
  ]],
};

/** Solutions that never call a function for a timeout, but may signal it in another way. */
const UNWATCHED: Record<string, Change[]> = {
  "a method with another name": [
    [SIGNATURE, SIGNATURE.replace("async_rpc", "rpc")],
    ["node.async_rpc", "node.rpc"],
  ],
  "a method with another parameter": [[
    "callback):",
    "callback, on_timeout=None):",
  ]],
  "no callback": [[CALLBACK, "None"]],
  "an object as the callback": [
    defining("class Call:\n    def __call__(self, reply): pass"),
    [CALLBACK, "Call()"],
  ],
};

/** Correct solutions whose callback's code has another job. They pass with a hint. */
const OTHER_USES: Record<string, Change[]> = {
  "a logger that calls itself as the callback, and is used elsewhere": [
    ...sharing("def done(item, again=True): again and done(item, False)"),
    ["    body = message", "    done(message)\n    body = message"],
  ],
  "a decorator that the callback shares with the reply's handler": [
    ...sharing(
      "import functools\ndef logged(function):\n" +
        "    return functools.wraps(function)(lambda *args: function(*args))\n" +
        `@logged\n${DONE}\nNode.handle_reply = logged(Node.handle_reply)`,
    ),
  ],
};

/** Correct solutions whose calls Gyre may miss. They must pass. */
const MISLEADING: Record<string, Change[]> = {
  "a profiler of its own around each scan": [
    defining("import cProfile\nassert sys.getprofile() is None"),
    [
      "reaped = self.reap_expired_callbacks()",
      "reaped = cProfile.Profile().runcall(self.reap_expired_callbacks)",
    ],
  ],
  "a worker that is older than the class": [
    [
      "class Node:",
      "import queue\njobs = queue.Queue()\ndef work():\n    while True: jobs.get()(None)\n" +
      "threading.Thread(target=work, daemon=True).start()\nclass Node:",
    ],
    [ON_TIMEOUT, "jobs.put(callback)"],
  ],
  "a signal handler as the reaper": [
    [
      WITHOUT_THREAD[0]![0],
      "import signal\nsignal.signal(signal.SIGALRM, lambda *_: node.reap_expired_callbacks())\n" +
      "signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)",
    ],
    ["threading.Lock()", "threading.RLock()"],
  ],
  "a future whose timeout is an exception": [
    defining("from concurrent.futures import Future"),
    [CALLBACK, "Future().set_result"],
    [ON_TIMEOUT, "callback.__self__.set_exception(TimeoutError())"],
  ],
};

const WITHOUT_LOCK: Change = [
  "expired = []\n        with self.lock:",
  "expired = []\n        if True:",
];
const RACES: Record<string, [verdict: RegExp, ...Change[]]> = {
  "a scan without a lock": [
    /died of RuntimeError: dictionary changed size[^]*Fix: .*copy.*lock/,
    WITHOUT_LOCK,
    [
      "list(self.callback_times.items())",
      "[one for one in self.callback_times.items() if time.time() - one[1] > 2]",
    ],
    [
      "expired.append(self.callbacks[msg_id])",
      "expired += filter(None, [self.callbacks.pop(msg_id, None)])",
    ],
    ["del self.callbacks[msg_id]", "pass"],
    [
      "del self.callback_times[msg_id]",
      "self.callback_times.pop(msg_id, None)",
    ],
  ],
  "a reply between the scan and the removal": [
    /died of KeyError[^]*Fix: \d+ is the 'msg_id'/,
    WITHOUT_LOCK,
  ],
};

function projectWith(changes: readonly Change[]): Project {
  const source = changes.reduce((text, [old, replacement]) => {
    assert(text.includes(old), `thread.py lacks ${old}`);
    return text.replace(old, replacement);
  }, SOLUTION);
  return new Project({ "main.py": source });
}

for (const minor of byForm([9], MINORS)) {
  const environment = await provideEnvironment(minor);
  if (environment === undefined) continue; // styles.system.ts reports that
  const PATH = [`${environment}/bin`, process.env["PATH"]].join(delimiter);
  const test = (name: string, fn: () => Promise<void>) =>
    Deno.test(`Python 3.${minor}: ${name}`, fn);

  const server = shareGyre({ PATH });
  const gyre = async (command: string, changes: readonly Change[]) => {
    using project = projectWith(changes);
    const args = `${command} ${SUBJECT}`.split(" ");
    const { stdout, stderr } = await server.run(project.folder, args);
    return stdout || stderr;
  };

  for (const [name, [verdict, ...changes]] of Object.entries(MISTAKES)) {
    test(`Gyre notices that ${name}`, async () =>
      match(await gyre(TEST, changes), verdict));
  }

  for (const [name, changes] of Object.entries(WATCHED)) {
    test(`Gyre sees the calls with ${name}`, async () => {
      const text = await gyre(TEST, changes);
      match(
        text,
        /^Valid: .*the callbacks got as many calls as there were RPCs/,
      );
      doesNotMatch(text, /Not checked: .*callback is called/);
    });
  }

  for (const [name, changes] of Object.entries(UNWATCHED)) {
    test(`a pass says that the calls are unchecked with ${name}`, async () =>
      match(
        await gyre(TEST, [...changes, NEVER_CALLS]),
        /^Valid: .*\nNot checked: whether each callback is called/,
      ));
  }

  for (const [name, changes] of Object.entries(MISLEADING)) {
    test(`a solution passes with ${name}`, async () =>
      match(
        await gyre(`${TEST} --strict --time-limit 3`, changes),
        /^Valid: /,
      ));
  }

  for (const [name, changes] of Object.entries(OTHER_USES)) {
    test(`a solution passes with ${name}`, async () =>
      match(
        await gyre(`${TEST} --strict --time-limit 3`, changes),
        /^Valid(: |, with 1 hint[^]*also has another job)/,
      ));
  }

  test("a second call of a function from a factory gets a hint with both lines", async () => {
    const text = await gyre(`${TEST} --strict`, [
      defining("def create():\n    def done(reply): pass\n    return done"),
      [CALLBACK, "create()"],
      ["del self.callbacks[msg_id]", "self.callbacks.pop(msg_id)(None)"],
    ]);
    const lines = ["del self.callbacks[msg_id]", ON_TIMEOUT].map((code) =>
      SOLUTION.split("\n").findIndex((line) => line.includes(code)) + 1
    );
    match(text, /^Valid, with 1 hint/);
    match(text, RegExp(`Hint: .*main.py:${lines[0]} and main.py:${lines[1]}`));
  });

  test("a seed with few requests notices a missing call", async () =>
    match(
      await gyre("sim --seed 1 --shrink-seconds 0", [NEVER_CALLS]),
      /^Seed 1 fails: .* never called it/,
    ));

  test("Gyre sees the calls in real time, too", async () => {
    const [wrong, right] = await Promise.all(
      [[NEVER_CALLS], []].map(async (changes) => {
        using project = projectWith(changes);
        const line = `test --time-limit 5 ${SUBJECT}`;
        return (await project.gyre(line, { PATH })).stdout;
      }),
    );
    match(wrong!, /never called it/);
    match(
      right!,
      /^Valid: .*the callbacks got as many calls as there were RPCs/,
    );
  });

  test("a search doesn't fail the correct solution", async () =>
    match(
      await gyre(`sim --strict --seeds ${byForm(4, 40)}`, []),
      /^All \d+ seeds passed in [\d.]+ s\./,
    ));

  for (const [name, [verdict, ...changes]] of Object.entries(RACES)) {
    test(`a search finds ${name}`, async () =>
      match(
        await gyre("sim --seed 1 --seeds 8 --shrink-seconds 0", changes),
        verdict,
      ));

    if (!isFull) continue;
    // A watch searches four seeds in a row.
    test(`at most one of ${ROUNDS} short searches misses ${name}`, async () => {
      const misses: string[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        const text = await gyre(
          `sim --seed ${1 + 4 * round} --seeds 4 --shrink-seconds 0`,
          changes,
        );
        if (!verdict.test(text)) misses.push(text);
      }
      assertEquals(misses.slice(1), []);
    });
  }
}
