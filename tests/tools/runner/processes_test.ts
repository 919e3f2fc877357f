import { assertEquals, assertThrows } from "@std/assert";
import type {
  NodeProcess,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { TestNetwork } from "../../../lib/tools/runner/network.ts";
import { Processes } from "../../../lib/tools/runner/processes.ts";
import { Random } from "../../../lib/util/random.ts";
import { optionsOf } from "../../support/runner/records.ts";

const REPLY = '{"src":"n0","dest":"n1","body":{}}';

/** Starts n0 as a process whose output and end a test makes up. */
async function start(changes: Partial<NodeProcess> = {}, error?: Error) {
  const time = new VirtualTime();
  const calls: string[] = [];
  const log: string[] = [];
  let program!: Required<ProcessOptions>;
  const process = {
    log,
    unfinished: "",
    send: (line: string) => calls.push(`send ${line}`),
    endInput: () => calls.push(`eof at ${time.nowUs() / 1000}`),
    signal: (name: string) => calls.push(name),
    stop: () => calls.push("stop"),
    dumpStacks: () => calls.push("dump"),
    ...changes,
  } as unknown as NodeProcess;
  const options = optionsOf("1", { bin: "a.out" });
  const network = new TestNetwork(["n0", "n1"], {
    time,
    random: new Random(0, ""),
    latency: options.latency,
    services: {},
    onSend: ({ dest }) => calls.push(`to ${dest}`),
    onRejection: ({ text }) => calls.push(text),
  });
  const machine = {
    time,
    close() {},
    start(given: ProcessOptions) {
      program = given as typeof program;
      return error ? Promise.reject(error) : Promise.resolve(process);
    },
  };
  const processes = new Processes(options, {
    machine,
    network,
    failed: (text) => calls.push(text),
    unsupported: (text) => calls.push(text),
    onLogError: (node, { message }) => calls.push(`${node} ${message}`),
  });
  await processes.start("n0");
  const exit = (code: number, ...lines: string[]) => {
    for (const line of lines) {
      log.push(line);
      program.onLog(line);
    }
    program.onExit({ code, signal: null });
    return calls.at(-1);
  };
  return {
    time,
    calls,
    program,
    processes,
    network,
    exit,
    write: network.nodes.get("n0")!,
  };
}

Deno.test("a program that can't start, or can't be simulated, is named", async () => {
  const { calls, program, processes } = await start(
    {},
    new Error("no such file"),
  );
  program.onUnsupported("forks");
  program.onLogError!(new Error("disk full"));
  assertEquals(calls, [
    "a.out can't be started: no such file",
    "n0 forks",
    "n0 disk full",
  ]);
  assertEquals(processes.starts("n0"), 0);
});

Deno.test("each way to end has its own description", async () => {
  const describe = async (code: number, ...lines: string[]) => {
    const { write, exit } = await start();
    write("input", "c1");
    return exit(code, ...lines);
  };
  assertEquals(
    await describe(0),
    'n0 ended by itself, with code 0, without answering "init": it wrote nothing to stderr',
  );
  assertEquals(
    await describe(1, ""),
    "n0 crashed: it exited with code 1: its log shows no reason. Its last input was input",
  );
  assertEquals(
    await describe(66, "=".repeat(18)),
    "n0 crashed: it exited with code 66: its race detector ended it. Its last input was input",
  );
  assertEquals(
    await describe(66, "bye"),
    "n0 crashed: it exited with code 66: bye. Its last input was input",
  );
  assertEquals(
    await describe(1, "=".repeat(18)),
    "n0 crashed: it exited with code 1: its log shows no reason. Its last input was input",
  );
  assertEquals(
    await describe(2, "fatal error: all goroutines are asleep - deadlock!"),
    "n0 is deadlocked: Go ended it, as none of its goroutines could run",
  );
});

Deno.test("a crash names all inputs that the node may not have got past", async () => {
  const { write, exit, program } = await start();
  const give = (src: string, type?: string) =>
    write(JSON.stringify({ src, body: { type } }), src);
  give("c0", "init");
  program.onLine(REPLY);
  give("n1", "share_ok");
  give("c1", "read");
  program.onLine(REPLY);
  give("n1", "share_ok");
  give("n2");
  assertEquals(
    exit(1, "bye"),
    'n0 crashed: it exited with code 1: bye. Its last 4 inputs came close together: 2 times "share_ok" from n1, "read" from c1 and a message from n2',
  );
});

Deno.test("an exit with code 0 after the first message is a crash, with its time and an event", async () => {
  const { time, program, processes, exit } = await start({ unfinished: "{" });
  program.onLine(REPLY);
  await time.sleep(3);
  exit(0, "bye");
  assertEquals(processes.errors().crash, {
    node: "n0",
    atMs: 3,
    how: "crashed: it exited with code 0",
    text: "bye",
    stack: [],
    isEarlyEnd: false,
    lastInputs: [],
  });
  assertEquals(processes.pipeEvents(9), [
    { t: 3, e: "exit", node: "n0", text: "bye" },
    { t: 9, e: "unfinished", node: "n0", text: "{" },
  ]);
});

Deno.test("the end of a killed node is no crash, and nothing counts once stacks are dumped", async () => {
  const killed = await start();
  killed.processes.kill("n0");
  assertEquals([killed.exit(1), killed.network.nodes.size], ["SIGKILL", 0]);
  const { processes, program, exit, calls } = await start();
  await processes.dumpStacks(["n0"]);
  program.onLine(REPLY);
  exit(1);
  await processes.stop();
  await processes.start("n0");
  assertEquals([calls, processes.starts("n0")], [["dump", "stop"], 1]);
});

Deno.test("a node has a request from a client's message until its next line, and gets peers' messages only then", async () => {
  const { program, processes, write, calls } = await start();
  write('{"id":1}', "n1");
  assertEquals(program.hasRequest!(), false);
  write("init", "c1");
  assertEquals(program.hasRequest!(), true);
  program.onLine(REPLY);
  assertEquals(program.hasRequest!(), false);
  assertEquals(calls, ["send init", 'send {"id":1}', "to n1"]);
  assertEquals<unknown>(processes.heldBack, { id: 1 });
});

Deno.test("a silent node gets 3.5 s before its input ends, and as long afterwards", async () => {
  const { processes, calls, time, exit } = await start();
  await processes.watchSilence("n0", () => false);
  exit(0);
  assertEquals([calls, time.nowUs()], [["eof at 3500"], 7_000_000]);
  assertEquals(processes.pipeEvents(0), [{ t: 3500, e: "eof", node: "n0" }]);
});

Deno.test("a node keeps its input once it has printed anything", async () => {
  const slow = await start();
  await slow.processes.watchSilence("n0", () => slow.time.nowUs() > 6000);
  assertEquals([slow.calls, slow.time.nowUs()], [[], 10_000]);
  const unfinished = await start({ unfinished: "{" });
  await unfinished.processes.watchSilence("n0", () => false);
  assertEquals(unfinished.time.nowUs(), 0);
  const { program, processes, calls, time } = await start();
  program.onLongLine("a");
  await processes.watchSilence("n0", () => false);
  assertEquals(
    [calls, time.nowUs()],
    [[
      "n0 printed a line of more than 33554432 characters: end each message with a line break. Its later output is ignored",
    ], 0],
  );
});

Deno.test("a refusal of virtual time names the address or the system call", async () => {
  const refusal = async (needed?: object) =>
    (await start({ needed } as Partial<NodeProcess>)).processes.refusal();
  assertEquals(await refusal(), undefined);
  assertEquals(
    await refusal({ kind: "address", name: "port 80" }),
    "n0 sent nothing after it was refused port 80, as virtual time has no network. Test it in real time, which is the default of gyre test",
  );
  assertEquals(
    await refusal({ kind: "call", name: "io_setup" }),
    "n0 sent nothing after it was refused the system call io_setup, which virtual time doesn't have. Test it in real time, which is the default of gyre test",
  );
});

Deno.test("the log after an endless loop is read as stacks, and has no warnings", async () => {
  const { program, processes } = await start();
  program.onLog("warn: a");
  program.onLoop();
  program.onLog("warn: b");
  assertEquals(processes.threads.looping, "n0");
  assertEquals(
    processes.warnings({ history: [], messages: [] })["n0"]?.text,
    "warn: a",
  );
});

Deno.test("a runtime's report of a deadlock is no crash", async () => {
  const { exit } = await start();
  assertEquals(
    exit(2, "fatal error: all goroutines are asleep - deadlock!"),
    "n0 is deadlocked: Go ended it, as none of its goroutines could run",
  );
});

Deno.test("a node is not started after the end of the test, and one that is starting is stopped", async () => {
  const { processes, calls } = await start();
  const restarting = processes.start("n0");
  await undefined; // the wait for the previous process
  const stopping = processes.stop();
  await Promise.all([restarting, stopping]);
  await processes.start("n0");
  assertEquals([calls, processes.starts("n0")], [["stop", "stop"], 1]);
});

Deno.test("a node that never ran can't get a signal", async () => {
  const { processes } = await start();
  assertThrows(() => processes.kill("n1"), Error, "n1 has not been started");
});
