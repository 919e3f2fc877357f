import { assert, assertEquals } from "@std/assert";
import { TaskQueue } from "../../../../lib/testing/sim/cluster/task_queue.ts";
import { FakePipesWorld } from "./fakes.ts";

function setUp() {
  const world = new FakePipesWorld();
  const ran: string[] = [];
  return { world, ran, tasks: new TaskQueue(world) };
}

Deno.test("TaskQueue: completions run before immediates, and each wakes the process", () => {
  const { world, ran, tasks } = setUp();
  tasks.addImmediate(() => ran.push("immediate"));
  tasks.addCompletion(() => ran.push("completion"));
  while (!tasks.isEmpty) tasks.runNext();
  tasks.runNext();
  assertEquals(ran, ["completion", "immediate"]);
  assertEquals(world.wakes, 2);
});

Deno.test("TaskQueue: a timer counts until its task has run", () => {
  const { world, ran, tasks } = setUp();
  const cancel = tasks.setTimer(() => ran.push("timer"), 1);
  world.runTo(1000);
  assertEquals([tasks.timerCount, ran], [1, []]);
  tasks.runNext();
  assertEquals([tasks.timerCount, ran], [0, ["timer"]]);
  cancel();
  assertEquals(tasks.timerCount, 0);
});

Deno.test("TaskQueue: a timer can be cancelled before and after it is due", () => {
  const { world, ran, tasks } = setUp();
  const cancels = [1, 2].map((ms) =>
    tasks.setTimer(() => ran.push("timer"), ms)
  );
  world.runTo(1000);
  for (const cancel of cancels) cancel();
  tasks.runNext();
  assertEquals([tasks.timerCount, world.queue.size, ran], [0, 0, []]);
});

Deno.test("TaskQueue: a closed queue takes no tasks", () => {
  const { tasks } = setUp();
  tasks.close();
  tasks.addCompletion(() => {});
  assert(tasks.isClosed && tasks.isEmpty);
});
