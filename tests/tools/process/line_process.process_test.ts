/** Real processes as nodes, with fakes in place of the processes and the timers. */
import { assertEquals, assertRejects } from "@std/assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { system } from "../../../lib/tools/system/system.ts";
import {
  LineProcess,
  type LineProcessOptions,
} from "../../../lib/tools/process/line_process.ts";
import {
  openMachine,
  realMachine,
} from "../../../lib/tools/process/open_machine.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import {
  type FakeProcess,
  fakeProcesses,
} from "../../support/system/fake_processes.ts";

/** Starts a node whose tree has some programs. Its timers fire only through `fire`. */
async function start(
  options: Partial<LineProcessOptions> = {},
  programs: Record<string, string> = {},
) {
  const events: unknown[] = [];
  const timers = new Map<number, () => void>();
  const folder = folderWith(programs);
  let child!: FakeProcess;
  const fakes = [
    fakeProcesses((started) =>
      child = Object.assign(started, { spawnfile: folder, spawnargs: [] })
    ),
    replaced(system, {
      hasSignals: true,
      piped: ({ file, args }) => ({ file: "piped", args: [file, ...args] }),
      treeOf: () => ({
        signal: (name) => events.push(name),
        programs: () =>
          Object.keys(programs).map((
            name,
            i,
          ) => [5_000_001 + i, join(folder, name)]),
        release: () => void events.push("released"),
      }),
    }),
    replaced(process, {
      kill: (pid, signal) => (events.push(`${signal} ${pid}`), true),
    }),
    replaced<object>(globalThis, {
      setTimeout: (fn: () => void, ms: number) => (timers.set(ms, fn), ms),
      clearTimeout: (ms: number) => timers.delete(ms),
    }),
  ];
  const node = await LineProcess.start({
    file: "node",
    onLine: (line) => events.push(line),
    onExit: (exit) => events.push(exit),
    ...options,
  });
  return {
    node,
    child,
    events,
    timers,
    fire(ms: number) {
      timers.get(ms)!();
      timers.delete(ms);
    },
    [Symbol.dispose]: () =>
      fakes.reverse().forEach((fake) => fake[Symbol.dispose]()),
  };
}

test("a real node gets its arguments, folder and variables", async () => {
  const probe = {
    variables: (env: object) => ({ ...env, B: "2" }),
    takes: () => false,
  };
  using piped = await start({
    args: ["x"],
    cwd: "/work",
    env: { A: "1" },
    probe,
    isPiped: true,
  });
  const { command, options: { cwd, env } } = piped.child;
  assertEquals(
    [command, cwd, env!["A"], env!["B"], env!["NO_COLOR"], piped.node.pid],
    [["piped", "node", "x"], "/work", "1", "2", "1", 4242],
  );
  using plain = await start();
  assertEquals(plain.child.command, ["node"]);
});

test("a real node that can't start rejects with the system's error", async () => {
  using _ = fakeProcesses((child) => {
    child.pid = undefined;
    queueMicrotask(() => child.emit("error", new Error("ENOENT")));
  });
  await assertRejects(
    () => LineProcess.start({ file: "node", onLine() {} }),
    Error,
    "ENOENT",
  );
});

test("a real node gets the lines of one turn together, after its hold or before the end of its input", async () => {
  const holds = [0.4, 6.6, 9];
  using run = await start({ holdMs: () => holds.shift()! });
  const { node, child: { stdin } } = run;
  node.send("a");
  node.send("b");
  assertEquals([node.unread, stdin.read()], [4, null]);
  await setImmediate();
  assertEquals([`${stdin.read()}`, node.unread], ["a\nb\n", 0]);
  node.send("c");
  await setImmediate();
  assertEquals(stdin.read(), null);
  run.fire(7);
  assertEquals(`${stdin.read()}`, "c\n");
  node.send("d");
  node.endInput();
  assertEquals([`${stdin.read()}`, stdin.writableEnded], ["d\n", true]);
  stdin.emit("error", new Error("EPIPE"));
});

test("a real node's exit ends its children, and is reported after its last output", async () => {
  using run = await start();
  const { node, child, events } = run;
  child.stdout.write("a\nb");
  child.stderr.write("log");
  await setImmediate();
  assertEquals(node.unfinished, "b");
  child.end(3);
  const exit = { code: 3, signal: null };
  assertEquals(
    [await node.exited, node.log, run.timers.size],
    [exit, ["log"], 0],
  );
  assertEquals(events.filter((event) => event !== "SIGKILL"), [
    "a",
    "b",
    "released",
    exit,
  ]);
  assertEquals(events.includes("SIGKILL"), true);
});

test("a real node gets 300 ms to stop, and its output may then stay open for 1 s", async () => {
  using run = await start();
  const stopped = run.node.stop();
  assertEquals(
    [run.events, run.child.stdin.writableEnded],
    [[
      "SIGCONT",
      "SIGTERM",
    ], true],
  );
  run.fire(300);
  assertEquals(run.events.at(-1), "SIGKILL");
  run.child.emit("exit", null, "SIGKILL");
  await setImmediate();
  run.fire(1000);
  assertEquals(await stopped, { code: null, signal: "SIGKILL" });
  using prompt = await start();
  prompt.child.end(0);
  await prompt.node.stop();
  assertEquals(prompt.timers.size, 0);
});

test("the option `kill` replaces a real node's own kills, after a slow stop and after its exit", async () => {
  using run = await start({ kill: () => run.events.push("kill") });
  const stopped = run.node.stop();
  run.fire(300);
  run.child.end(0);
  await stopped;
  const kills = run.events.filter((event) => /kill/i.test(`${event}`));
  assertEquals(kills, ["kill", "kill"]);
  run.node.signal("SIGKILL");
  assertEquals(run.events.at(-1), "SIGKILL");
});

test("only a runtime that understands it gets a signal, and its stacks go to the log", async () => {
  using run = await start(
    { onLoop: () => run.events.push("loop") },
    { sh: "\x7fELF", java: "" },
  );
  const { node, child, events } = run;
  node.askProbe();
  const dumped = node.dumpStacks();
  await setImmediate();
  child.stdout.write("stack\n");
  await setImmediate();
  run.fire(2000);
  await dumped;
  assertEquals(
    [events, node.log],
    [["SIGQUIT 5000002", "SIGQUIT 5000002"], ["stack"]],
  );
  child.end(0);
  await node.exited;
  events.length = 0;
  await node.dumpStacks();
  assertEquals(events, []);
  using shell = await start({}, { sh: "\x7fELF" });
  await shell.node.dumpStacks();
  assertEquals(shell.events, []);
});

test("a real node's coverage is that of its program, not of its wrapper", async () => {
  const coverageOf = async (programs: Record<string, string>) => {
    using run = await start({}, programs);
    return run.node.coverage();
  };
  assertEquals(
    await coverageOf({ sh: "\x7fELF", node1: "go:buildid __tsan_init" }),
    {
      runtime: "Go",
      machine: "real",
      detectsRaces: true,
      hasThreads: true,
      locks: "none-found",
    },
  );
  assertEquals((await coverageOf({ node1: "go:buildid" })).detectsRaces, false);
  assertEquals((await coverageOf({ java: "__tsan_init" })).detectsRaces, false);
});

test("a real machine starts its programs in a folder of its own, and removes that", async () => {
  const started: FakeProcess[] = [];
  using _ = fakeProcesses((child) => started.push(child));
  for (
    const machine of [
      realMachine(),
      await openMachine({
        bin: join(folderWith({ node: "" }), "node"),
        seed: 1,
      }),
    ]
  ) {
    const node = await machine.start({
      file: "node",
      env: { TMP: "own" },
      onLine() {},
    });
    const { cwd, env } = started.at(-1)!.options;
    assertEquals(
      [cwd, env!["TMPDIR"], env!["TMP"], existsSync(cwd!)],
      [machine.cwd, machine.cwd, "own", true],
    );
    await node.stop();
    machine.close();
    assertEquals(existsSync(cwd!), false);
  }
});
