/** The commands in the last lines of a failure. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { canShrink } from "../../../lib/commands/test/can_shrink.ts";
import type { SentMessage } from "../../../lib/tools/runner/network.ts";
import { nextStepsOf } from "../../../lib/tools/debugging/next_steps.ts";
import { nextStepLines } from "../../../lib/commands/suggestions/next_steps.ts";
import { resultWith, storedIn } from "../../support/results.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { diagnosed } from "../../support/diagnosis/diagnosed.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

/** Sends each value to all peers, once. The node `deaf` ignores those messages. */
const sendsOnce = (deaf?: string): FakeProgram => (node) => {
  const messages: number[] = [];
  return ({ type, message }) => {
    if (type === "broadcast") {
      for (const peer of node.peers) node.send(peer, { type: "tell", message });
    }
    if (type === "broadcast" || type === "tell" && node.id !== deaf) {
      messages.push(message);
    }
    if (type === "tell") return new Promise(() => {}); // no reply
    return type === "read" ? { messages } : {};
  };
};

async function failure(line: string, program: FakeProgram) {
  const { result, options, ...summary } = await testProgram(line, program);
  assert(!summary.passed);
  const nextSteps = nextStepsOf(result, options, summary.diagnosis);
  return {
    nextSteps,
    result,
    options,
    summary,
    show: nextSteps.show!.join(" "),
  };
}

Deno.test("nextSteps: a lost value leads to its sender, until its last attempt", async () => {
  const { nextSteps, show, summary, result, options } = await failure(
    "3c",
    sendsOnce(),
  );
  const [, sender, value, dest] = /Cause: (\w+) sent the value (\d+) to (\w+)/
    .exec(summary.text)!;
  assertEquals(nextSteps.replay, sender);
  match(show, RegExp(`^--node ${sender} --value ${value} --to [\\d.]+$`));
  const { symptom, messages: [m] } = diagnosed(result).diagnosis.blame!;
  assertEquals(symptom, {
    kind: "withheld",
    value: Number(value),
    dest: dest!,
  });
  assertEquals([...result.setUp!, ...result.messages][m!]!.lost, "partition");
  assert(canShrink(result, options));
});

Deno.test("nextSteps: a value that has arrived leads to its receiver", async () => {
  const { nextSteps } = await failure("3b", sendsOnce("n2"));
  match(
    nextStepLines(
      resultWith("invalid", {
        stored: {
          ...storedIn("store/a/1"),
          nextSteps: { ...nextSteps, sim: ["3b"] },
        },
      }),
      "gyre",
      true,
    ).join("\n"),
    /: gyre sim 3b\nMessages and logs: gyre show store\/a\/1 --node n2 --value .* Debug: gyre replay n2 store\/a\/1$/,
  );
});

Deno.test("nextSteps: a duplicate id shows both operations, and a race gets no replay", async () => {
  const { show, nextSteps, result, options } = await failure(
    "2 --time-limit 0.1",
    () => ({ type }) => type === "generate" ? { id: 1 } : {},
  );
  assertEquals(show, "--operation 0,1");
  assert(nextSteps.replay);
  const raced = { ...result, threadSwitch: { unit: "thread" } };
  assertEquals(
    nextStepsOf(raced, options, diagnosed(raced).diagnosis).replay,
    undefined,
  );
});

Deno.test("nextSteps: nothing is suggested that has nothing to show", async () => {
  const { result, options, summary } = await failure("3b", sendsOnce("n2"));
  const node = summary.diagnosis.blame!.node;
  const stepsWith = (setUp: SentMessage[], messages: SentMessage[] = []) => {
    const run = { ...result, history: [], causedFaults: [], setUp, messages };
    const { show, replay } = nextStepsOf(run, options, summary.diagnosis);
    return [show !== undefined, replay];
  };
  const init = result.setUp!.find(({ dest }) => dest === node)!;
  const { arrivedUs: _, ...undelivered } = init;
  assertEquals([
    stepsWith([]),
    stepsWith([init]),
    stepsWith([], [init, undelivered]),
    stepsWith([undelivered]),
    stepsWith([{ ...init, dest: "other" }]),
  ], [
    [false, undefined],
    [true, node],
    [true, node],
    [true, undefined],
    [true, undefined],
  ]);
});

Deno.test("nextSteps: a late crash shows only the last two screens of its node", async () => {
  const { show, result } = await failure("1 --rate 100", (node) => {
    let count = 0;
    return ({ echo }) => {
      if (++count === 300) node.crash("Error: oops");
      return { echo };
    };
  });
  const [, from, to] = /^--node n0 --from (\S+) --to (\S+)$/.exec(show)!;
  const shown = result.messages.filter(({ sentUs }) =>
    sentUs >= Number(from) * 1e6 && sentUs <= Number(to) * 1e6
  );
  assert(shown.length >= 60 && shown.length <= 80, `${shown.length} lines`);
  assertEquals(shown.at(-1), result.messages.at(-1));
});

Deno.test("nextSteps: a missed limit gets neither a search nor a replay", async () => {
  const { nextSteps, show, result, options } = await failure(
    "3e --node-count 45",
    sendsOnce(),
  );
  match(show, /^--type tell /);
  assertEquals(
    [nextSteps.replay, canShrink(result, options)],
    [undefined, false],
  );
});

Deno.test("nextSteps: a missing value without a known cause leads to the node that accepted it", async () => {
  const { nextSteps, summary } = await failure("3b", (node) => {
    const { send } = node;
    node.send = (dest, body) =>
      send(dest, { ...body, message: `v${body.message}` });
    return sendsOnce(node.options.node)(node);
  });
  assert(!summary.text.includes("Cause:"), summary.text);
  const [, reader] = /(\w+) is missing/.exec(summary.text)!;
  assert(nextSteps.replay !== undefined && nextSteps.replay !== reader);
});

Deno.test("nextSteps: a data race rules out a replay only if the failed operations overlap", async () => {
  for (const [clients, isRace] of [[1, undefined], [2, true]]) {
    const { result } = await failure(
      `2 --node-count 1 --concurrency ${clients} --time-limit 0.1`,
      (node) => () => node.sleep(20).then(() => ({ id: 1 })),
    );
    const access = { isWrite: true, frame: undefined };
    const races: TestResult["races"] = [{
      node: "n0",
      accesses: [access, access],
    }];
    assertEquals(
      diagnosed({ ...result, races }).diagnosis.blame!.isRace,
      isRace,
    );
  }
});
