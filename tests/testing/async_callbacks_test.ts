/** No async callback of a test or a simulation goes unnoticed. */
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import {
  diagram,
  echoWorkload,
  type Explorable,
  explore,
  type HistoryEntry,
  isLinearizable,
  registerModel,
  replay,
  shrink,
  type SimulationOptions,
  type Workload,
} from "../../lib/testing/sim/mod.ts";
import type { AnyNode } from "../../lib/mod.ts";
import type { BuiltInMembers } from "../../lib/testing/maelstrom/built_in.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { printedWarnings } from "../support/printed_warnings.ts";
import {
  echoNode,
  idleRun,
  SMALL_RUN,
  smallRun,
} from "../support/sim/small_run.ts";

/** An async callback. Its rejection would fail the test if nothing handled it. */
const rejecting = () => Promise.reject(new Error("async failure")) as never;

const refusal = (name: string) => `'${name}' must be synchronous`;

/** Writes to `lin-kv` before it echoes. */
function storingNode(node: AnyNode): void {
  node.on(
    "echo",
    ({ body }) =>
      node.kv("lin-kv").write("k", 1).then(() => ({ echo: body.echo })),
  );
}

type WorkloadMethod = Exclude<
  keyof Workload,
  | keyof BuiltInMembers
  | "replies"
  | "keepsClients"
  | "needsAllNodes"
  | "repeatsFinal"
  | "dataKind"
  | "leakLoad"
>;

/** The further options with which a simulation calls each method. */
const WORKLOAD_METHODS: Record<WorkloadMethod, Partial<SimulationOptions>> = {
  generate: {},
  request: {},
  result: {},
  followUp: {},
  timeoutMs: {},
  prepare: {},
  probe: { recoveryMs: 100 },
  final: {},
  latencies: {},
  check: {},
  checkForHints: {},
  checkStored: { setUp: storingNode },
};

const ASYNC_OPTIONS: Record<string, Partial<SimulationOptions>> = {
  workload: { workload: rejecting },
  checks: { checks: rejecting },
  services: { services: rejecting },
  "my check": { checks: [{ name: "my check", check: rejecting }] },
  "my last check": {
    checks: [{
      name: "my last check",
      check: () => undefined,
      atEnd: rejecting,
    }],
  },
  'services["lin-kv"].handle': {
    setUp: storingNode,
    services: () => ({ "lin-kv": { handle: rejecting } }),
  },
};
for (const [method, options] of Object.entries(WORKLOAD_METHODS)) {
  const workload = { ...echoWorkload, [method]: rejecting };
  ASYNC_OPTIONS[`workload.${method}`] = { ...options, workload };
}

for (const [name, options] of Object.entries(ASYNC_OPTIONS)) {
  Deno.test(`a simulation fails if \`${name}\` is async`, async () => {
    const run = async () => await smallRun(options).run();
    await assertRejects(run, TypeError, refusal(name));
  });
}

Deno.test("runUntil fails if `when` is async", async () => {
  const run = () => smallRun().runUntil({ when: rejecting });
  await assertRejects(run, TypeError, refusal("when"));
});

Deno.test("a snapshot has an error if the function of `show` is async", async () => {
  const simulation = smallRun({ setUp: (_, { show }) => show(rejecting) });
  await simulation.runUntil({ atMs: 100 });
  const { shownError = "" } = simulation.snapshot().nodes[0]!;
  assertStringIncludes(shownError, refusal("show"));
});

Deno.test("a simulation warns of an async `setUp`, and fails only if it rejects", async () => {
  using _printed = printedWarnings();
  const lines: string[] = [];
  const onLog = ({ text }: { text: string }) => void lines.push(text);
  const setUp = (node: AnyNode) => Promise.resolve(echoNode(node));
  assertEquals((await smallRun({ setUp, onLog }).run()).outcome, "pass");
  assertStringIncludes(lines[0]!, "mistake: 'setUp' returned a promise");

  const { violations } = await smallRun({ setUp: rejecting, onLog }).run();
  assertEquals(violations[0]?.check, "unhandled");
});

Deno.test("a TestNode warns of an async `setUp`, and logs its rejection", async () => {
  using printed = printedWarnings();
  const test = new TestNode(rejecting);
  await test.advance(0);
  assertStringIncludes(printed[0]!, "mistake: 'setUp' returned a promise");
  assert(test.logged.some(([, text]) => text.includes("async failure")));
});

Deno.test("a TestNode fails if a service is async", async () => {
  const services = { "lin-kv": { handle: rejecting } };
  const test = new TestNode(storingNode, { services });
  const deliver = () => test.deliver({ src: "c1", body: { type: "echo" } });
  await assertRejects(deliver, TypeError, refusal('services["lin-kv"].handle'));
});

Deno.test("shrink rejects with the rejection of `onRun` or `accepts`", async () => {
  const checks = [{ name: "mine", check: () => "fails" }];
  for (const name of ["onRun", "accepts"]) {
    const search = () =>
      shrink({ ...SMALL_RUN, checks }, { [name]: rejecting });
    await assertRejects(search, Error, "async failure");
  }
});

const SYSTEM: Explorable = {
  actions: () => ["a"],
  act: () => {},
  state: () => "",
  problem: () => undefined,
};

Deno.test("explore fails if `start`, `actions`, `state` or `problem` is async", () => {
  assertThrows(
    () => explore({ start: rejecting }),
    TypeError,
    refusal("start"),
  );
  for (const name of ["actions", "state", "problem"]) {
    const start = () => ({ ...SYSTEM, [name]: rejecting });
    assertThrows(() => explore({ start }), TypeError, refusal(name));
  }
});

Deno.test("replay notices an async `problem`", () => {
  const start = () => ({ ...SYSTEM, problem: rejecting });
  assertThrows(() => replay(start, ["a"]), TypeError, refusal("problem"));
});

Deno.test("explore warns of an async `act`", () => {
  using printed = printedWarnings();
  explore({ start: () => ({ ...SYSTEM, act: () => Promise.resolve() }) });
  assertStringIncludes(printed[0]!, "mistake: 'act' returned a promise");
});

Deno.test("isLinearizable fails if a method of the model is async", () => {
  const write = { f: "write", value: 1, invokedAt: 0, completedAt: 1 };
  const history = [{ ...write, status: "ok" }, { ...write, status: "fail" }];
  const { initial, step } = registerModel;
  for (const name of ["step", "constrainsState", "isReadOnly"]) {
    const model = { initial, step, [name]: rejecting };
    const check = () => isLinearizable(history as HistoryEntry[], model);
    assertThrows(check, TypeError, refusal(`model.${name}`));
  }
});

Deno.test("diagram fails if `describe` is async", async () => {
  const trace: string[] = [];
  await smallRun({ onTrace: (line) => trace.push(line) }).run();
  const draw = () => diagram(trace, { describe: rejecting });
  assertThrows(draw, TypeError, refusal("describe"));
});

Deno.test("Simulation: a rejection of onReap is logged, as in a real node", async () => {
  const logs: string[] = [];
  const { simulation, n0 } = await idleRun({
    nodeOptions: { onReap: () => Promise.reject(new Error("no metrics")) },
    onLog: ({ text }) => logs.push(text),
  });
  n0.rpc("n1", { type: "echo" }, () => {}, { timeoutMs: 1 });
  assertEquals((await simulation.run()).violations, []);
  assertStringIncludes(logs.join("\n"), "no metrics");
});
