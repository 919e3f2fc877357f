/** The limits of a challenge, when Gyre itself is late. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { gradeOf } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { endedRun, verdictLines } from "../../../support/verdict_lines.ts";
import { TestRun } from "../../../../lib/tools/runner/run.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../../support/runner/fake_machine.ts";
import { testCommand } from "../../../support/test_command.ts";
import { diagnose } from "../../../../lib/tools/diagnosis/diagnose.ts";

/** Sends all values to its peer on a ticker. Each copy costs two messages. */
const ticker = (tickMs: number, copies: number): FakeProgram => (node) => {
  const values = new Set<number>();
  (async () => {
    for (;;) {
      await node.sleep(tickMs);
      for (const peer of node.peers) {
        for (let i = 0; i < copies; i++) {
          node.call(peer, { type: "news", values: [...values] });
        }
      }
    }
  })();
  return (body) => {
    for (const value of body.values ?? []) values.add(value);
    if (body.type === "broadcast") values.add(body.message);
    return body.type === "read" ? { messages: [...values] } : {};
  };
};

/**
 * Plays challenge 3e as if in real time.
 *
 * @param stall The machine stands still for the first `ms` of each `everyMs`.
 */
async function play(
  program: FakeProgram,
  stall = { ms: 0, everyMs: 1000 },
  test = "3e",
) {
  const args =
    `${test} --node-count 2 --time-limit 3 --recovery-time 0.9 --latency 0`
      .split(" ");
  const command = testCommand(args);
  const options = { ...command.options, seed: 1 };
  const machine = fakeMachine(program);
  const schedule = machine.time.schedule.bind(machine.time);
  machine.time.schedule = (us, fn) => {
    const sinceUs = us % (stall.everyMs * 1000);
    return schedule(us + Math.max(0, stall.ms * 1000 - sinceUs), fn);
  };
  const result = await new TestRun(options, machine, { print() {} }).run();
  // The limit on messages applies only to a test of the official length.
  const graded = { ...options, timeLimitMs: 20_000 };
  return (wasFree: boolean) => {
    const summary = diagnose(
      endedRun(result, graded, { ...command, wasFree }),
    );
    const text = verdictLines(summary).join("\n");
    const { row } = summary.diagnosis.story.headline;
    return { grade: gradeOf(summary), summary, text, row };
  };
}

const BUSY = { ms: 60, everyMs: 90 };

Deno.test("a limit that Gyre's own delays can explain gives no verdict", async () => {
  const frugal = ticker(270, 60);
  const idle = (await play(frugal))(true);
  assertEquals([idle.grade, idle.summary.late], ["valid", undefined]);
  const busy = await play(frugal, BUSY);
  for (const { grade, summary, text, row } of [busy(false), busy(true)]) {
    assertEquals([grade, summary.passed], ["unknown", false]);
    assertStringIncludes(text.split("\n")[0]!, ": no verdict. ");
    assert(/it sent only 1\d\d of 2,000 requests/.test(text), text);
    assertStringIncludes(text, "--virtual-time");
    assert(!text.includes("too many"));
    assertStringIncludes(row, "no verdict");
  }
});

Deno.test("a miss fails if Gyre was on time, or if it is clear on a free machine", async () => {
  const narrow = await play(ticker(270, 130));
  assertEquals(
    [narrow(true).grade, narrow(false).grade],
    ["invalid", "invalid"],
  );
  const flood = await play(ticker(270, 300), BUSY);
  assertEquals([flood(true).grade, flood(false).grade], ["invalid", "unknown"]);
  assertStringIncludes(flood(true).text, "too many");
});

Deno.test("a starved run warns beside its figures, also without a challenge", async () => {
  const cases = [
    ["-w broadcast --rate 100", ticker(270, 1)],
    ["-w echo --rate 100", () => ({ echo }) => ({ echo })],
  ] satisfies [string, FakeProgram][];
  for (const [flags, program] of cases) {
    const warns = async (stall?: typeof BUSY) =>
      (await play(program, stall, flags))(false).text.includes(
        "lacked CPU time",
      );
    assertEquals([await warns(), await warns(BUSY)], [false, true]);
  }
});
