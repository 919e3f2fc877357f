/** Loading the user's code, its globals, and the guard against endless loops. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  CodeFailure,
  locateError,
} from "../../../playground/worker/code_failure.ts";
import {
  guardLoop,
  restartLoopTimer,
} from "../../../playground/worker/loop_guard.ts";
import { lockDown } from "../../../playground/worker/lockdown.ts";
import { OwnConsole } from "../../../playground/worker/own_console.ts";
import { createGlobals } from "../../../playground/worker/own_globals.ts";
import { loadCode } from "../../../playground/worker/own_node.ts";
import { createTimers } from "../../../playground/worker/own_timers.ts";
import { smallRun } from "../../support/sim/small_run.ts";
import { stopClock } from "../../support/stopped_clock.ts";
import { runScript } from "./samples.ts";

function loadError(script: string) {
  return assertThrows(
    () => loadCode(script, new OwnConsole(), runScript),
    CodeFailure,
  ).failure;
}

Deno.test("code: it may export setUp by name or as the default, import Gyre, and declare any name", () => {
  for (
    const script of [
      "exports.setUp = () => {}; exports.workload = 'echo';",
      "const Math = require('@gyre/node').RpcError.name; exports.default = () => {}; // the end",
    ]
  ) {
    const output = new OwnConsole();
    loadCode(`console.log(1); ${script}`, output, runScript);
    assertEquals([output.until(1), "gyreNode" in globalThis], [[], false]);
  }
});

Deno.test("code: a missing or wrong export or import is explained", () => {
  assertEquals(
    [
      "exports.set_up = () => {}",
      "exports.mySetup = 1",
      "exports.workload = {}",
      "require('constructor')",
    ].map((script) => loadError(script).message),
    [
      "The exported function must be called setUp, not set_up",
      "The code must export a function that sets a node up: export function setUp(node) { node.on(…) }",
      "A workload of your own runs on the command line only: save the code as mine.ts, and run deno task sim --node mine.ts",
      'Error: Cannot import "constructor": the playground only has "@gyre/node"',
    ],
  );
});

Deno.test("code: a setUp that is no function isn't taken for a wrong name", () => {
  assertEquals(loadError("exports.setUp = {}"), loadError(""));
});

Deno.test("code: an error while it loads has its position, and the output before it", () => {
  const { message, line, column, printed } = loadError(
    "console.log('a');\n  undeclared = 1;",
  );
  assertEquals(
    [message, line, column],
    ["ReferenceError: undeclared is not defined", 2, 14],
  );
  assertEquals(printed, [{
    atMs: 0,
    node: "",
    level: "info",
    text: "a",
    isOwn: true,
    line: undefined,
  }]);
  assert(loadError("a.b.;").message.length > 0);
});

Deno.test("code: any thrown value is described, also with a stack that lacks the message", () => {
  assertEquals(
    ["a\nb", null, {
      name: "TypeError",
      message: "No",
      stack: "f@lib.ts:1:1\ng@node.ts:12:34",
    }].map(locateError),
    [
      { message: "a" },
      { message: "null" },
      { message: "TypeError: No", line: 12, column: 34 },
    ],
  );
});

Deno.test("globals: random numbers and dates come from the process, also through globalThis", () => {
  const sources = { random: { fraction: () => 0.25 }, wallNow: () => 1000.9 };
  const own = createGlobals(
    sources,
    "console",
    createTimers(undefined),
  ) as unknown as typeof globalThis;
  assertEquals(
    [own.Math.random(), own.Math.max(1, 2), own.globalThis.Math.random()],
    [0.25, 2, 0.25],
  );
  assertEquals(
    [new own.Date().toISOString(), new own.Date(5).getTime()],
    ["2020-01-01T00:00:01.000Z", 5],
  );
  assertEquals<unknown>(
    [own.self.console, own.self.Map, own.self.structuredClone(1)],
    ["console", Map, 1],
  );
});

Deno.test("globals: Date() without new returns the process's date as text", () => {
  const sources = { random: { fraction: () => 0 }, wallNow: () => 5000 };
  const own = createGlobals(
    sources,
    console,
    createTimers(undefined),
  ) as unknown as typeof globalThis;
  const expected = new Date("2020-01-01T00:00:05Z").toString();
  assertEquals([own.Date(), own.globalThis.Date()], [expected, expected]);
});

Deno.test("timers: they use the node's, wait at least 1 ms, pass arguments, and can be cleared once", () => {
  const log: unknown[] = [];
  const callbacks: (() => unknown)[] = [];
  const record = (name: string) => (ms: number, fn: () => unknown) => {
    log.push(`${name} ${ms}`);
    callbacks.push(fn);
    return () => void log.push(`cancel ${name} ${ms}`);
  };
  const timers = createTimers({
    after: record("after"),
    every: record("every"),
  });
  const ids = [
    timers.setTimeout((x) => x, "5", "a"),
    timers.setInterval(() => "b", 0),
    timers.setTimeout(() => "c", 2 ** 40),
  ];
  assertEquals([ids, callbacks[0]!(), callbacks[1]!()], [[1, 2, 3], "a", "b"]);
  for (const id of [...ids, ...ids]) timers.clearTimeout(id);
  assertEquals(log, [
    "after 5",
    "every 1",
    "after 1",
    "cancel every 1",
    "cancel after 1",
  ]);
  assertEquals(createTimers(undefined).setTimeout(() => {}), 1);
});

Deno.test("loops: one is stopped after 1 s within a step, at its line", () => {
  using clock = stopClock();
  const spin = () => {
    for (let i = 0; i < 256; i++) guardLoop(7);
  };
  restartLoopTimer(-1);
  clock.skip(999);
  spin();
  clock.skip(1);
  assertEquals(locateError(assertThrows(spin)), {
    message: "Error: This loop doesn't end. It was stopped after 1 s",
    line: 7,
    column: 1,
  });
  restartLoopTimer();
  spin();
});

Deno.test("loops: one is stopped after 2000 steps in which no simulated time passes", () => {
  using _clock = stopClock();
  for (const atMs of [-2, -3]) {
    for (let i = 0; i <= 2000; i++) restartLoopTimer(atMs);
    restartLoopTimer(); // a pause is no step
    guardLoop(1);
  }
  restartLoopTimer(-3);
  assertThrows(
    () => guardLoop(1),
    Error,
    "This loop waits for 0 ms again and again",
  );
  guardLoop(1);
});

Deno.test("lockdown: the ways out are removed from the global object and its prototypes, and listeners are hidden", () => {
  const ways =
    `postMessage close importScripts fetch XMLHttpRequest WebSocket WebSocketStream WebTransport
    EventSource RTCPeerConnection Worker SharedWorker BroadcastChannel indexedDB IDBFactory caches
    CacheStorage navigator onmessage`.split(/\s+/);
  const all = () => Object.fromEntries(ways.map((name) => [name, 1]));
  const eventTarget = { ...all(), addEventListener: 1, removeEventListener: 1 };
  const scope = Object.assign(Object.create(eventTarget), all(), { Map });
  lockDown(scope);
  assertEquals(
    [Object.keys(scope), Object.keys(eventTarget)],
    [["Map"], ["addEventListener", "removeEventListener"]],
  );
  assertEquals(
    [scope.addEventListener, scope.removeEventListener],
    [undefined, undefined],
  );
});

Deno.test("code: a wrong restore is found, and the spare nodes print nothing", async () => {
  const output = new OwnConsole();
  const setUp = loadCode(
    `exports.setUp = (node) => {
      console.log("started");
      let id = 0;
      const machine = { apply: () => id++, read() {}, save: () => id, restore() {} };
      const replica = new (require("@gyre/node").Replica)(node, machine);
      node.on("echo", async ({ body }) => (await replica.command(1), { echo: body.echo }));
    }`,
    output,
    runScript,
  );
  const { violations } = await smallRun({ setUp, nodes: 1 }).run();
  assertEquals(violations.map(({ check }) => check), ["snapshots"]);
  assertEquals(output.until(Infinity).map(({ text }) => text), ["started"]);
});
