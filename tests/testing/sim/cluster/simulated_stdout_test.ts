import { assertEquals, assertRejects } from "@std/assert";
import { ExpectedOutput } from "../../../../lib/testing/sim/cluster/expected_output.ts";
import { SimulatedStdout } from "../../../../lib/testing/sim/cluster/simulated_stdout.ts";
import { TaskQueue } from "../../../../lib/testing/sim/cluster/task_queue.ts";
import { encode, envelope, FakePipesWorld, ScriptedRandom } from "./fakes.ts";

const READERS = { quick: 0, piecewise: 1, stalling: 2 };

/** Starts to write "abc\n" to a reader that is as slow as it may be. */
function startWrite(
  reader: keyof typeof READERS,
  { stallsUntilUs = 1, stalls = true } = {},
) {
  const world = new FakePipesWorld();
  const random = new ScriptedRandom({
    ints: [READERS[reader], Infinity, 1],
    chances: [stalls],
  });
  const tasks = new TaskQueue(world);
  const expected = new ExpectedOutput(world, 100);
  const stdout = new SimulatedStdout({
    world,
    random,
    tasks,
    expected,
    stallsUntilUs,
  });
  assertEquals(stdout.isWriting, false);
  expected.add(envelope("abc"), Infinity);
  return { world, tasks, stdout, written: stdout.write(encode("abc\n")) };
}

Deno.test("SimulatedStdout: a quick reader takes all at once, which the process learns in a task", async () => {
  const { world, tasks, stdout, written } = startWrite("quick");
  assertEquals(
    [world.sent, stdout.isWriting, stdout.isWaitingForReader],
    [["abc"], true, false],
  );
  tasks.runNext();
  assertEquals([await written, stdout.isWriting], [4, false]);
});

Deno.test("SimulatedStdout: a piecewise reader takes a part within a millisecond", () => {
  const { world } = startWrite("piecewise");
  assertEquals(world.queue.nextTime, 999);
  world.runTo(999);
  assertEquals([world.transfers, world.sent], [["write 2"], []]);
});

Deno.test("SimulatedStdout: a reader sometimes stalls for seconds, but only before `stallsUntilUs`", () => {
  const delays = [{}, { stalls: false }, { stallsUntilUs: 0 }].map((options) =>
    startWrite("stalling", options).world.queue.nextTime
  );
  assertEquals(delays, [2_999_999, 999, 999]);
});

Deno.test("SimulatedStdout: a broken pipe fails the pending write", async () => {
  const { world, tasks, stdout, written } = startWrite("piecewise");
  world.runTo(5);
  stdout.breakPipe();
  world.runTo(1000);
  tasks.runNext();
  await assertRejects(() => written, Error, "broken pipe");
  assertEquals([stdout.failedAtUs, world.transfers], [5, []]);
});

Deno.test("SimulatedStdout: the pending write of a killed process is lost", () => {
  const { world, tasks } = startWrite("piecewise");
  tasks.close();
  world.runTo(1000);
  assertEquals(world.transfers, []);
});
