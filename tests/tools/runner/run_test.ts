/** The phases of a test, and the ways in which it ends. */
import { assert, assertEquals } from "@std/assert";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import { TestRun } from "../../../lib/tools/runner/run.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { optionsOf } from "../../support/runner/records.ts";

const NEVER = new Promise<never>(() => {});
const echoes: FakeProgram = () => ({ echo }) => ({ echo });
const PACE = { busyMs: 1, interleaves: false };

function testOf(
  line: string,
  program: FakeProgram,
  changes: Partial<TestOptions> = {},
  processChanges: object = {},
) {
  const fake = fakeMachine(program);
  const printed: string[] = [];
  const machine: typeof fake = {
    ...fake,
    start: async (options) =>
      Object.assign(await fake.start(options), {
        dumpStacks: () => printed.push(`stacks of ${options.node}`),
      }, processChanges),
    close: () => printed.push("closed"),
  };
  const options = optionsOf(line, {
    timeLimitMs: 300,
    recoveryMs: 100,
    rate: 10,
    ...changes,
  });
  const test = new TestRun(options, machine, {
    print: (text) => printed.push(text),
  });
  return { test, printed, time: machine.time };
}

async function endOf(...args: Parameters<typeof testOf>) {
  const { outcome, failure, needsRealTime, findings } = await testOf(...args)
    .test.run();
  return {
    outcome,
    failure,
    needsRealTime,
    checks: findings.map(({ check }) => check),
  };
}

Deno.test("a crash fails a test, but an action that can't be simulated leaves no verdict", async () => {
  const acts =
    (act: (node: Parameters<FakeProgram>[0]) => void): FakeProgram =>
    (node) =>
    () => (act(node), NEVER);
  assertEquals(
    (await endOf("1", acts((node) => node.crash("oops")))).outcome,
    "failed",
  );
  assertEquals(
    await endOf("1", acts((node) => node.options.onUnsupported!("forks"))),
    {
      outcome: "unknown",
      failure: "n0 forks",
      needsRealTime: true,
      checks: [],
    },
  );
  const loops = acts((
    { options },
  ) => (options.onLoop!(), options.onUnsupported!("loops")));
  assertEquals((await endOf("1", loops)).needsRealTime, false);
});

Deno.test("a refusal of virtual time replaces a failure, but not a pass", async () => {
  const refused = { needed: { kind: "call", name: "io_setup" } };
  assertEquals(await endOf("1", () => () => NEVER, {}, refused), {
    outcome: "unknown",
    failure:
      "n0 sent nothing after it was refused the system call io_setup, which virtual time doesn't have. Test it in real time, which is the default of gyre test",
    needsRealTime: true,
    checks: [],
  });
  const { outcome, needsRealTime } = await endOf("1", echoes, {}, refused);
  assertEquals([outcome, needsRealTime], ["valid", false]);
});

Deno.test("a node that doesn't answer init is watched, and asked for its stacks", async () => {
  const { test, printed } = testOf(
    "1",
    (node) => (node.print = () => {}, () => ({})),
  );
  const { outcome, findings, pipeEvents } = await test.run();
  assertEquals(
    [outcome, findings, pipeEvents.map(({ e }) => e), printed],
    [
      "failed",
      [{
        check: "set-up",
        outcome: "fail",
        text: 'n0 has not replied to "init" within 10 s',
        kind: "no-set-up",
        nodes: ["n0"],
      }],
      ["eof"],
      ["stacks of n0", "closed"],
    ],
  );
});

Deno.test("a node that misses its last request is asked for its stacks, unless they are skipped", async () => {
  for (const skipsStacks of [false, true]) {
    const { test, printed } = testOf("1", () => () => NEVER, { skipsStacks });
    await test.run();
    assertEquals(
      printed,
      skipsStacks ? ["closed"] : ["stacks of n0", "closed"],
    );
  }
});

Deno.test("messages are printed when they are sent or arrive, if the user asks for that", async () => {
  const firstWords = async (changes: Partial<TestOptions>) => {
    const { test, printed } = testOf("1", echoes, { rate: 0, ...changes });
    await test.run();
    return printed.map((line) => line.slice(0, 12));
  };
  assertEquals(await firstWords({ logNetSend: true }), [
    'sent {"id":0',
    'sent {"id":1',
    "closed",
  ]);
  assertEquals(await firstWords({ logNetRecv: true }), [
    'received {"i',
    'received {"i',
    "closed",
  ]);
});

Deno.test("progress has the active faults, and the time until the final requests", async () => {
  const { test, time } = testOf("3c", () => () => ({}), { rate: 0 });
  assertEquals(test.progress.nowMs, 0);
  const running = test.run();
  while (test.progress.nowMs === 0) await time.sleep(1);
  await time.sleep(50 - test.progress.nowMs);
  const duringLoad = test.progress;
  await time.sleep(270);
  const { faults, recoveryLeftMs } = test.progress;
  await running;
  assertEquals(
    [
      duringLoad.faults,
      duringLoad.recoveryLeftMs,
      Math.round(duringLoad.nowMs),
    ],
    [["partition"], undefined, 50],
  );
  assertEquals([faults, Math.round(recoveryLeftMs!)], [[], 80]);
});

Deno.test("a test doesn't wait for nodes whose output is ignored", async () => {
  const prints: FakeProgram = (node) => () => (node.options.onLine("text"), {});
  const { loadMs, elapsedMs, rejections } = await testOf("3a", prints, {
    timeLimitMs: 60_000,
    recoveryMs: 60_000,
  }).test.run();
  assertEquals(
    [loadMs, rejections.map(({ text, atUs }) => [text, atUs])],
    [1, [[
      "n0 printed text to stdout: only messages may go to stdout; print logs to stderr. Maelstrom ignores all later output of n0",
      1000,
    ]]],
  );
  assert(elapsedMs < 60_000);
});

Deno.test("all times count from the first request, which follows the wait", async () => {
  const crashes: FakeProgram = (node) => () => {
    node.crash("oops");
    return NEVER;
  };
  const { history, messages, setUp, crash, startUs } = await testOf(
    "1",
    crashes,
    { waitMs: 1000 },
  ).test.run();
  assertEquals(
    [
      history[0]?.invokedAt,
      messages[0]?.sentUs,
      messages[0]?.arrivedUs,
      Math.round(crash!.atMs),
    ],
    [0, 0, 0, 1],
  );
  assertEquals([setUp?.at(-1)?.sentUs, startUs! > 1e6], [-1e6, true]);
});

Deno.test("only real time has a lag, and only virtual time or a script has coverage", async () => {
  const facts = async (changes: Partial<TestOptions>) => {
    const { lag, longestLagMs, coverage } = await testOf("1", echoes, changes, {
      coverage: () => "some",
    }).test.run();
    return [lag, longestLagMs, coverage] as unknown[];
  };
  assertEquals(await facts({}), [{ share: 0, longestMs: 0 }, 0, []]);
  assertEquals(await facts({ pace: PACE }), [undefined, undefined, ["some"]]);
  assertEquals((await facts({ script: { requests: [], faults: [] } }))[2], [
    "some",
  ]);
});
