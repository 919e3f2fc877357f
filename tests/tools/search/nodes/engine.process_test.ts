/** The engine for `--node`, with its worker's tasks in the test's own thread. */
import { match } from "node:assert/strict";
import { assert, assertEquals, assertRejects } from "@std/assert";
import type { Node } from "../../../../lib/core/node/node.ts";
import { Replica } from "../../../../lib/protocols/raft/replica.ts";
import type { Cut } from "../../../../lib/tools/search/engine.ts";
import {
  NodeEngine,
  type NodeSettings,
} from "../../../../lib/tools/search/nodes/engine.ts";
import type { Choices } from "../../../../lib/tools/search/nodes/plan.ts";
import { prepareNode } from "../../../../lib/tools/search/nodes/prepare.ts";
import { runTask } from "../../../../lib/tools/search/nodes/run_task.ts";
import type { Task } from "../../../../lib/tools/search/nodes/tasks.ts";
import {
  type Answer,
  WorkerError,
} from "../../../../lib/tools/search/watched_worker.ts";
import type { Workers } from "../../../../lib/tools/search/workers.ts";
import { UsageError } from "../../../../lib/util/command_line.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { replaced } from "../../../support/replaced.ts";
import { optionsOf } from "../../../support/runner/records.ts";
import { program } from "./program.ts";

const MODULE = new URL("program.ts", import.meta.url).href;
const LIMITS = {
  maxMs: Infinity,
  signal: new AbortController().signal,
  onAttempt() {},
};
const STALL = new WorkerError("stalled", "nothing happened");
type Ask = (task: Task, hear: (answer: Answer) => void) => Promise<unknown>;

function workersOf(ask: Ask) {
  const worker = {
    stallSeconds: 9,
    ask: (task: Task, hear = () => {}) => ask(task, hear),
  };
  return { use: (job: (worker: unknown) => unknown) => job(worker) } as Workers<
    Task
  >;
}

function engineOf(
  choices: Partial<Choices> = {},
  settings: Partial<NodeSettings> = {},
  ask: Ask = runTask,
) {
  return new NodeEngine({
    choices: { node: MODULE, nodes: 2, operations: 4, faults: [], ...choices },
    test: optionsOf("1"),
    isSingle: false,
    logLevel: undefined,
    traceFile: undefined,
    diagramFile: undefined,
    diagram: {},
    countsRareEvents: false,
    ...settings,
  }, workersOf(ask));
}

const trial = (seed = 1, cut: Cut = {}) => ({
  seed,
  cut,
  demands: { strict: false },
});

function play(
  setUp: (node: Node) => void,
  engine = engineOf(),
  seed = 1,
  cut: Cut = {},
) {
  program.setUp = setUp;
  return engine.play(trial(seed, cut));
}

const echoes = (node: Node) =>
  node.on("echo", ({ body }) => ({ echo: body["echo"] }));
const lies = (node: Node) => node.on("echo", () => ({ echo: "wrong" }));

test("the only seed gets its own tables, and its trace and diagram are written", async () => {
  const folder = temporaryFolder();
  const [traceFile, diagramFile] = [`${folder}/trace`, `${folder}/a.svg`];
  const engine = engineOf(
    { faults: ["pause"] },
    { isSingle: true, traceFile, diagramFile },
  );
  const { result, logs, options } = await play(echoes, engine, 1, {
    faults: [0],
  });
  assertEquals(
    [result.outcome, result.history, logs, options.nodeIds, options.workload],
    ["valid", [], [], ["n0", "n1"], "echo"],
  );
  assertEquals(engine.statistics(1), {
    lines: [
      "Seed 1: workload echo, 2 nodes, 4 operations",
      "  fault 0: 7889 to 10000 ms: pause: node n0",
      "",
      "counted  messages  lost  RPCs  replied  timed out  cancelled  late replies  ops ok  ops failed  ops unknown",
      "               16     0     0        0          0          0             0       6           0            0",
      "",
      "messages per operation  operations   all  between nodes  with services",
      "echo                             4  2.00           0.00           0.00",
      "",
      "latency in ms  count  median     p99     max",
      "echo echo          4     0.0  1282.5  1282.5",
      "",
      "pass: echo: 6 echoes",
      "pass: succeeded: 6 of 6 echo",
      "pass; 48 events, hash 4c4d76e886956d1b",
    ],
    passes: true,
  });
  match(Deno.readTextFileSync(traceFile), /^(\{.*\}\n)+$/);
  match(Deno.readTextFileSync(diagramFile), /<svg/);
});

test("several seeds are summed by workload and by fault", async () => {
  const engine = engineOf({ node: undefined, twice: true, faults: undefined });
  for (const seed of [3, 1, 2]) await engine.play(trial(seed));
  assertEquals(engine.statistics(1.25), {
    lines: [
      "",
      "                     seeds  messages  lost  RPCs  replied  timed out  cancelled  late replies  ops ok  ops failed  ops unknown",
      "workload pn-counter      2        67     0     0        0          0          0             0      20           0            0",
      "workload unique-ids      1        17     0     0        0          0          0             0       6           0            0",
      "busy                     1        17     0     0        0          0          0             0       6           0            0",
      "corruption               1        35     0     0        0          0          0             0      10           0            0",
      "drift                    3        84     0     0        0          0          0             0      26           0            0",
      "duplication              1        17     0     0        0          0          0             0       6           0            0",
      "partition                2        49     0     0        0          0          0             0      16           0            0",
      "refusal                  3        84     0     0        0          0          0             0      26           0            0",
      "stray                    2        67     0     0        0          0          0             0      20           0            0",
      "throw                    1        35     0     0        0          0          0             0      10           0            0",
      "wall-clock               2        67     0     0        0          0          0             0      20           0            0",
      "all                      3        84     0     0        0          0          0             0      26           0            0",
      "",
      "messages per operation  operations   all  between nodes  with services",
      "pn-counter                       8  3.38           1.38           0.00",
      "unique-ids                       4  2.00           0.00           0.00",
      "",
      "latency in ms        count  median  p99  max",
      "pn-counter read          5     0.0  0.0  0.0",
      "pn-counter add           3     0.0  0.0  0.0",
      "unique-ids generate      4     2.0  6.0  6.0",
      "",
      "3 seeds in 1.3 s, each twice: 0 failed, 0 undecided",
    ],
    passes: true,
  });
});

test("a rare event that never happens fails a search that counts them", async () => {
  const engine = engineOf({}, { countsRareEvents: true });
  await play(echoes, engine);
  const { lines, passes } = engine.statistics(1)!;
  assertEquals(passes, false);
  assert(lines.some((line) => /^rare events +count$/.test(line)));
  match(
    lines.at(-1)!,
    /^Rare events that never happened in 1 seed: [\w ]+ \(.+\); [\w ]+ \(/,
  );
});

test("a failing run keeps its messages, faults, log, first error and mistakes", async () => {
  const printed: unknown[] = [];
  using _console = replaced(console, {
    error: (line) => void printed.push(line),
  });
  const engine = engineOf(
    { faults: ["crash"], nodes: 1, operations: 1 },
    { isSingle: true, logLevel: "error" },
  );
  const { result, logs, notes } = await play((node) => {
    node.on("echo", () => {
      const body = { type: "write", key: 1, value: {} };
      Reflect.apply(node.send, node, ["lin-kv", body, "extra"]);
      throw new Error("oops");
    });
  }, engine);
  const {
    outcome,
    threadError,
    messages,
    messageCount,
    causedFaults,
    mistakes,
  } = result;
  assertEquals(
    [
      outcome,
      messages.length,
      messageCount,
      causedFaults.length,
      mistakes,
      notes,
    ],
    [
      "invalid",
      410,
      410,
      2,
      [{
        node: "n0",
        text: 'argument 3, "extra", is one too many: use node.send(dest, body)',
      }],
      ["In this run, the nodes had reapIntervalMs 500 (default: none)."],
    ],
  );
  assertEquals(messages.slice(0, 2), [{
    sentUs: 24768,
    src: "c00",
    dest: "n0",
    line:
      '{"src":"c00","dest":"n0","body":{"type":"init","node_id":"n0","node_ids":["n0"],"msg_id":1}}',
    arrivedUs: 66789,
    turn: 0,
  }, {
    sentUs: 66789,
    src: "n0",
    dest: "c00",
    line:
      '{"src":"n0","dest":"c00","body":{"type":"init_ok","in_reply_to":1,"msg_id":2344653171303022}}',
    arrivedUs: 91999,
    turn: 1,
  }]);
  assert(threadError?.stack?.[0]?.file?.endsWith("engine.process_test.ts"));
  assertEquals(
    logs.slice(0, 2).map((
      { text, sent },
    ) => [text.replace(/\(?file:.*|at \S+:\d+.*/, ""), sent]),
    [
      ["initialized as n0 of n0", 1],
      [
        'mistake: argument 3, "extra", is one too many: use node.send(dest, body)',
        3,
      ],
    ],
  );
  assertEquals(printed.length, 101);
});

test("a challenge's run keeps its history even if it passes, and has no tables", async () => {
  const engine = engineOf({
    challenge: { test: optionsOf("1"), clientsPerNode: 3 },
  });
  const { result, options } = await play(echoes, engine);
  assertEquals(
    [
      result.outcome,
      result.history.length,
      options.concurrency,
      engine.statistics(1),
    ],
    ["valid", 4, 6, undefined],
  );
  assertEquals(
    engine.flagsOf(trial(1, { nodes: [0], requests: [1, 2], faults: [] })),
    {
      concurrency: "3n",
      "node-count": undefined,
      nodes: "1",
      "only-nodes": undefined,
      "only-faults": "none",
      "only-ops": "1-2",
    },
  );
  assertEquals(
    (await engine.withinChallenge().play(trial())).options.concurrency,
    2,
  );
  assertEquals(Object.keys(engineOf({ replay: "" }).flagsOf(trial())), [
    "seed",
    "only-nodes",
    "only-faults",
    "only-ops",
  ]);
});

test("a node that depends on a global variable fails when it runs twice", async () => {
  let value = 0;
  const { result } = await play((node) => {
    node.on("echo", async ({ body }) => {
      await node.rpc("lin-kv", { type: "write", key: 1, value: value++ });
      return { echo: body["echo"] };
    });
  }, engineOf({ twice: true, operations: 1, nodes: 1 }));
  assertEquals(result.findings[0], {
    check: "repeatable",
    text:
      'repeatable: the traces of two runs differ from event 8 on:\n  first  {"t":4128.166,"e":"send","m":3,"src":"n0","dest":"lin-kv","body":{"type":"write","key":1,"value":0,"msg_id":1}}\n  second {"t":4128.166,"e":"send","m":3,"src":"n0","dest":"lin-kv","body":{"type":"write","key":1,"value":2,"msg_id":1}} (4128.166 ms, event 8)',
    outcome: "fail",
  });
});

test("a flood ends a run without a verdict", async () => {
  const engine = engineOf({ floodShare: 0.001 });
  const { result } = await play((node) => {
    node.every(1, () => {});
    echoes(node);
  }, engine);
  assertEquals(
    [result.outcome, result.failure, result.findings],
    [
      "unknown",
      "the nodes handled more than 21 messages and timers within a second, too many to simulate",
      [],
    ],
  );
  assertEquals(
    engine.statistics(0)?.lines.at(-1),
    "1 seed in 0.0 s: 0 failed, 1 undecided",
  );
});

test("a failure shrinks, unless it doesn't come again or the worker stalls", async () => {
  const engine = engineOf();
  const found = await play(lies, engine);
  const sizes: string[] = [];
  const { small, isCutShort } = await engine.shrink(found, {
    ...LIMITS,
    onAttempt: (size) => sizes.push(size),
  });
  assertEquals(
    [small.cut, isCutShort, sizes.at(-1)],
    [
      { nodes: [0], faults: undefined, requests: [] },
      false,
      "1 node, no requests, no faults",
    ],
  );
  assertEquals(
    (await engine.shrink(found, { ...LIMITS, cause: "another" })).small.result
      .history.length,
    found.result.history.length,
  );
  assert(
    (await engineOf({}, {}, () => Promise.reject(STALL)).shrink(found, LIMITS))
      .small === found,
  );
  program.setUp = echoes;
  assert((await engine.shrink(found, LIMITS)).small === found);
});

test("an observed run has the user's calls behind each message", async () => {
  const engine = engineOf({ operations: 1 });
  const found = await play(
    (node) =>
      node.on(
        "echo",
        (request) => void node.reply(request, { type: "echo_ok", echo: "" }),
      ),
    engine,
  );
  const { processes, printed, result } = (await engine.observerOf(found)!())!;
  assertEquals(printed[0]?.text.includes("init_ok"), true);
  const reply = result.messages.find(({ line }) => line.includes("echo_ok"))!;
  const { process, text } = printed[reply.printed!]!;
  assertEquals(
    [processes.length, process.node, text],
    [2, reply.src, reply.line],
  );
  const { writes, stacks, handlers } = process.report!;
  const [stack] = writes!.find(([, line]) => line === `${text}\n`)!;
  assert(stacks![stack]![0]!.file!.endsWith("engine.process_test.ts"));
  assert(handlers!.some(([type]) => type === "echo"));
  assertEquals(engine.observerOf({ ...found, hangs: true }), undefined);
  assertEquals(engineOf({ node: undefined }).observerOf(found), undefined);
});

test("messages have the same source lines whether or not they go through pipes", async () => {
  const setUp = (node: Node) => {
    node.on("tell", () => {});
    node.on("echo", (request) => {
      node.send("n0", { type: "tell" });
      node.reply(request, { type: "echo_ok", echo: "" });
    });
  };
  const findLinesByType = async (bytes: boolean) => {
    const engine = engineOf({ nodes: 1, operations: 1, bytes });
    const observe = engine.observerOf(await play(setUp, engine))!;
    const { writes, stacks } = (await observe())!.processes[0]!.report!;
    return new Map(
      writes.map((
        [index, text],
      ) => [JSON.parse(text).body.type, stacks[index]![0]?.line]),
    );
  };
  const direct = await findLinesByType(false);
  const piped = await findLinesByType(true);
  assertEquals(direct.get("echo_ok"), direct.get("tell")! + 1);
  for (const type of ["tell", "echo_ok"]) {
    assertEquals(piped.get(type), direct.get(type), type);
  }
});

test("a seed that stalls runs again, and the verdict has its last step", async () => {
  const steps: string[] = [];
  const engine = engineOf(
    { nodes: 1, operations: 1 },
    {},
    async (task, hear) => {
      if (task.task === "run") throw STALL;
      await runTask(task, (answer) => {
        if ("alive" in answer) {
          steps.push(answer.alive!.replace(/\S+\.ts:\d+/, "PLACE"));
        }
      });
      hear({ alive: "a step" });
      throw STALL;
    },
  );
  const { result, hangs } = await play((node) => {
    const stop = node.every(1, () => stop());
    node.on("echo", async ({ body }) => {
      await node.rpc("lin-kv", { type: "write", key: 1, value: 1 }).catch(
        () => {},
      );
      node.after(2, () => {});
      return { echo: body["echo"] };
    });
  }, engine);
  assertEquals(
    [result.failure, hangs],
    ["nothing happened. Last step: a step", true],
  );
  assertEquals(steps.slice(0, 8), [
    'at 66.789 ms, a node was handling {"src":"c00","dest":"n0","body":{"type":"init","node_id":"n0","node_ids":["n0"],"msg_id":1}}',
    "at 67.789 ms, n0 was running a task of every 1 ms at PLACE",
    'at 4128.166 ms, n0 was handling {"src":"c1","dest":"n0","body":{"type":"echo","echo":"please echo 0","msg_id":1}}',
    'at 4128.166 ms, n0 was handling {"src":"c1","dest":"n0","body":{"type":"echo","echo":"please echo 0","msg_id":1}}, in the handler at PLACE',
    'at 4130.831 ms, n0 was handling {"src":"lin-kv","dest":"n0","body":{"type":"write_ok","in_reply_to":1}}, for the request {"src":"c1","dest":"n0","body":{"type":"echo","echo":"please echo 0","msg_id":1}}',
    'at 4132.831 ms, n0 was running a task scheduled 2 ms before at PLACE, for the request {"src":"c1","dest":"n0","body":{"type":"echo","echo":"please echo 0","msg_id":1}}',
    'at 10000.001 ms, n0 was handling {"src":"c2","dest":"n0","body":{"type":"echo","echo":"still there, n0?","msg_id":1}}',
    'at 10000.001 ms, n0 was handling {"src":"c2","dest":"n0","body":{"type":"echo","echo":"still there, n0?","msg_id":1}}, in the handler at PLACE',
  ]);
  assertEquals(engine.statistics(0)?.lines, [
    "1 seed in 0.0 s: 1 failed, 0 undecided",
  ]);
});

test("a stall that doesn't come again says so", async () => {
  const ask: Ask = ({ task }) =>
    task === "run" ? Promise.reject(STALL) : Promise.resolve();
  assertEquals(
    (await play(echoes, engineOf({}, {}, ask))).result.failure,
    "nothing happened. Last step: unknown, as it did not hang again. Two runs of the seed differ: see --twice",
  );
});

test("errors name the flag, the node or the module", async () => {
  const usage = await assertRejects(
    () => play(echoes, engineOf(), 1, { requests: [9] }),
    WorkerError,
  );
  assertEquals(
    [usage.kind, usage.message],
    ["usage", "--only-ops has 9, but there are operations 0 to 3"],
  );
  const failsWith = (kind: WorkerError["kind"]) => () =>
    Promise.reject(new WorkerError(kind, "a"));
  await assertRejects(
    () => play(echoes, engineOf({}, {}, failsWith("forbidden"))),
    WorkerError,
    "the node a",
  );
  const loadError = async (kind: WorkerError["kind"]) =>
    (await assertRejects(
      () =>
        prepareNode({ seed: 1, node: "m.ts" }, workersOf(failsWith(kind)), []),
      Error,
    )).message;
  assertEquals(
    [
      await loadError("forbidden"),
      await loadError("stalled"),
      await loadError("error"),
    ],
    ["m.ts a", "m.ts: while it was being loaded, a", "m.ts: a"],
  );
  assertEquals(
    (await prepareNode({ seed: 1, node: MODULE }, workersOf(runTask), []))
      .nodeUrl,
    MODULE,
  );
});

test("nodes show life after every 1,000 messages and delayed functions", async () => {
  const beatsAfter = async (timers: number) => {
    let beats = 0;
    program.setUp = (node) => {
      for (let i = 0; i < timers; i++) node.after(1, () => {});
      echoes(node);
    };
    const choices = {
      seed: 1,
      node: MODULE,
      nodes: 1,
      operations: 1,
      faults: [],
    };
    await runTask({ task: "run", choices, inFull: false }, () => beats++);
    return beats;
  };
  // The node also gets init, a request and a probe.
  assertEquals([await beatsAfter(996), await beatsAfter(997)], [0, 1]);
});

test("a diagram refuses a node that the run doesn't have", async () => {
  const diagramFile = `${temporaryFolder()}/a.svg`;
  const engine = engineOf(
    {},
    { isSingle: true, diagramFile, diagram: { lanes: ["n9"] } },
  );
  await assertRejects(() => play(echoes, engine), UsageError, "--only-nodes");
});

test("a seed finds a wrong `restore`, and points to the replica", async () => {
  const node = new URL(
    "../../../gallery/entries/module_replica_restore.ts",
    import.meta.url,
  );
  const engine = engineOf({ node: node.href, workload: "lin-kv" });
  const played = await engine.play(trial());
  match(
    played.result.findings[0]?.text ?? "",
    /^snapshots: 'save' or 'restore' loses state/,
  );
  assertEquals(played.restoreGap, undefined);
  const observed = await engine.observerOf(played)?.();
  const [place] = observed?.result.findings[0]?.places ?? [];
  const lines = Deno.readTextFileSync(place?.file ?? "").split("\n");
  match(lines[(place?.line ?? 0) - 1] ?? "", /new Replica/);
});

test("a seed says why a replica's `restore` never ran", async () => {
  const { restoreGap } = await play((node) => {
    node.on("echo", ({ body }) => ({ echo: body.echo }));
    new Replica(node, { apply() {}, read() {}, save() {}, restore() {} });
  });
  assertEquals(restoreGap, "'restore' never ran, as no command was applied");
});

test("a bug in Gyre leaves a user's seed without a verdict", async () => {
  const { result } = await play((node) => {
    echoes(node);
    Object.defineProperty(node, "pendingCount", { value: 1 });
  });
  assertEquals([result.outcome, result.findings], ["unknown", []]);
  match(result.failure ?? "", /^nothing-leaks: .* a bug in Gyre, not in your/);
});
