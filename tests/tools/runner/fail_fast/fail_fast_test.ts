/** When a test stops early, and what its verdict keeps. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { progressText } from "../../../../lib/tools/report/terminal/progress.ts";
import { TestRun } from "../../../../lib/tools/runner/run.ts";
import { broadcast, NEVER } from "../../../support/report/advice_nodes.ts";
import { testCommand } from "../../../support/test_command.ts";
import {
  fakeMachine,
  type FakeNode,
  type FakeProgram,
  type Fields,
} from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { byForm } from "../../../support/form.ts";

const FAST = "--virtual-time --fail-fast";

/** Makes unique ids, but `mistake` answers n0's request with a certain number. */
const ids =
  (
    number: number,
    mistake: (node: FakeNode) => Fields | Promise<Fields>,
  ): FakeProgram =>
  (node) => {
    let count = 0;
    return () =>
      count++ === number && node.id === "n0"
        ? mistake(node)
        : { id: `${node.id}-${count}` };
  };
const duplicate = () => ({ id: "n0-1" });

Deno.test("fail fast: a test stops soon after a duplicate, each time at the same point", async () => {
  for (const number of byForm([1, 500], [1, 500, 2000])) {
    const run = () => testProgram(`2 ${FAST}`, ids(number, duplicate));
    const { result, text } = await run();
    match(text, /failed\. Operations \d+ and \d+ both got[^]*stopped early/);
    const wrong = result.history[result.findings[0]!.operations![0]!]!;
    const ms = result.loadMs - wrong.completedAt;
    assert(ms >= 500 && ms <= 700 + wrong.completedAt / 5, `after ${ms} ms`);
    assertEquals((await run()).result.history, result.history);
  }
});

Deno.test("fail fast: a crash or an error soon after the failure is not lost", async () => {
  const after = (then: (node: FakeNode) => void) =>
    ids(1, (node) => {
      node.sleep(400).then(() => then(node));
      return duplicate();
    });
  const crashed = await testProgram(
    `2 ${FAST}`,
    after((node) => node.crash("Error: the counter is corrupt")),
  );
  match(crashed.text, /n0 crashed: .*the counter is corrupt/);
  const logged = await testProgram(
    `2 ${FAST}`,
    after(({ options }) => {
      options.onLog!("Exception in thread counter:");
      options.onLog!('  File "a.py", line 7, in count');
      options.onLog!("KeyError: 3");
    }),
  );
  match(logged.text, /both got[^]*KeyError: 3[^]*stopped early/);
});

Deno.test("fail fast: open requests end before the verdict", async () => {
  const { result } = await testProgram(
    `2 ${FAST}`,
    (node) => () => node.id === "n1" ? NEVER : { id: 1 },
  );
  assert(result.stoppedEarly);
  assertEquals(
    result.history.filter(({ node }) => node === "n1").map((one) =>
      one.unanswered
    ),
    ["timeout"],
  );
});

Deno.test("fail fast: an error reply stops a test only if none is allowed", async () => {
  const refuses = ids(1, () => ({ type: "error", code: 11 }));
  const line = `2 ${FAST} --time-limit 2`;
  const total = await testProgram(line, refuses);
  match(total.text, /1 of \d+ requests failed[^]*stopped early/);
  const most = await testProgram(`${line} --availability 0.9`, refuses);
  assertEquals([most.passed, most.result.loadMs], [true, 2000]);
});

Deno.test("fail fast: a type that is always refused leads the verdict, as in a whole test", async () => {
  const { text } = await testProgram(
    `6a ${FAST}`,
    () => () => ({ type: "error", code: 10 }),
  );
  match(text, /failed\. None of \d+ "txn" succeeded[^]*stopped early/);
});

Deno.test("fail fast: a late failure of a log skips the wait for the final polls", async () => {
  let count = 0;
  const { result, text } = await testProgram(
    `5a ${FAST} --time-limit 0.3`,
    () => ({ type }) =>
      type === "send"
        ? { offset: count++ % 3 }
        : { poll: { msgs: {} }, list_committed_offsets: { offsets: {} } }[
          type as string
        ] ?? {},
  );
  assert(result.stoppedEarly && result.elapsedMs < 2000);
  doesNotMatch(text, /no poll returned/);
});

Deno.test("a malformed reply that can't stop a test shows in its progress at once", async () => {
  const { options } = testCommand(["1"]);
  const machine = fakeMachine(() => () => ({ text: "" }));
  const run = new TestRun({ ...options, seed: 1 }, machine, { print() {} });
  const progress = machine.time.sleep(1000).then(() => run.progress);
  await run.run();
  match(
    progressText(await progress, options.timeLimitMs),
    /^0 of 10 s, .*, malformed reply to "echo": missing field 'echo'/,
  );
});

const WHOLE: Record<string, [line: string, FakeProgram]> = {
  "a missing reply": ["2 --rate 20 --time-limit 12", ids(1, () => NEVER)],
  "a hint": [
    "-w unique-ids --node-count 3 --rate 1000 --strict --time-limit 2",
    ids(1, () => ({ id: { incomparable: true } })),
  ],
  "a missed limit": [
    "3d --node-count 3 --time-limit 3",
    broadcast(async (node, message) => {
      node.sleep(900).then(() =>
        node.peers.map((peer) => node.send(peer, { type: "tell", message }))
      );
      await node.sleep(1);
    }),
  ],
  "a value that no other node has": ["3b --time-limit 3", broadcast(() => {})],
};

for (const [name, [line, program]] of Object.entries(WHOLE)) {
  Deno.test(`fail fast: ${name} doesn't stop a test`, async () => {
    const { passed, result } = await testProgram(`${line} ${FAST}`, program);
    const whole = await testProgram(`${line} --virtual-time`, program);
    assertEquals([passed, result.stoppedEarly], [false, undefined]);
    assertEquals(result.history, whole.result.history);
  });
}

/** A single broadcast node that misspells a field in some reads. */
const misspelling =
  (isWrong: (reads: number) => boolean): FakeProgram => () => {
    const messages: number[] = [];
    let reads = 0;
    return ({ type, message }) => {
      if (type === "read") {
        return isWrong(++reads) ? { values: messages } : { messages };
      }
      messages.push(message);
      return {};
    };
  };

Deno.test("fail fast: only a watch stops for malformed replies, and gives no verdict", async () => {
  const program = misspelling((reads) => reads < 50);
  const { text, result } = await testProgram(`3a ${FAST} --watch`, program);
  match(text, /no verdict\. .*missing field 'messages'[^]*So far, no "read"/);
  assert(result.elapsedMs < 8000);
  assert((await testProgram(`3a ${FAST}`, program)).passed);
});

Deno.test("fail fast: a watch goes on after a success, or if only the first replies are malformed", async () => {
  const cases: [string, (reads: number) => boolean][] = [
    ["3a", (reads) => reads > 1 && reads < 50],
    ["3a", (reads) => reads < 15],
    ["3a --rate 200 --time-limit 2", (reads) => reads < 50],
  ];
  for (const [line, isWrong] of cases) {
    const run = await testProgram(
      `${line} ${FAST} --watch`,
      misspelling(isWrong),
    );
    assert(run.passed, run.text);
  }
});
