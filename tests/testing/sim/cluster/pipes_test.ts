import { assert, assertEquals } from "@std/assert";
import {
  type Ending,
  Pipes,
} from "../../../../lib/testing/sim/cluster/pipes.ts";
import { encode, envelope, FakePipesWorld, ScriptedRandom } from "./fakes.ts";

/** Creates pipes without delays, whose output buffer holds 8 bytes. */
function setUp() {
  const world = new FakePipesWorld();
  const random = new ScriptedRandom();
  const lines = () => new TransformStream<string, string>();
  const pipes = new Pipes(world, random, { lines, maxOutputBytes: 8 }, 0);
  const { stdin, stdout, eventLoop } = pipes.runtime;
  const read = () => void stdin.read(new Uint8Array(8));
  const write = (text: string) =>
    void Promise.resolve(stdout.write(encode(text))).catch(() => {});
  return { world, random, pipes, read, write, eventLoop: eventLoop! };
}

Deno.test("Pipes: the limits default to those of a real process", () => {
  const lines = () => new TransformStream<string, string>();
  const pipes = new Pipes(
    new FakePipesWorld(),
    new ScriptedRandom(),
    { lines },
    0,
  );
  const { maxLineBytes, maxOutputBytes } = pipes.createServeOptions();
  assertEquals([maxLineBytes, maxOutputBytes], [16_777_216, 524_288]);
});

Deno.test("Pipes: a step completes a read before it runs a task", () => {
  const { world, pipes, read, eventLoop } = setUp();
  eventLoop.onNextTurn(() =>
    world.transfers.push(`task at ${eventLoop.now()}`)
  );
  pipes.stdin.deliver(envelope("a"));
  read();
  pipes.step();
  world.runTo(2000);
  pipes.step();
  assertEquals(
    [world.transfers, pipes.canStep],
    [["read 2", "task at 2"], false],
  );
});

Deno.test("Pipes: backpressure means unwritten output and no pending read", () => {
  const { pipes, read, write } = setUp();
  assertEquals(pipes.hasBackpressure, false);
  pipes.expectOutput(envelope("a"));
  assertEquals(pipes.hasBackpressure, true);
  write("a\n");
  assertEquals(pipes.hasBackpressure, true);
  read();
  assertEquals(pipes.hasBackpressure, false);
});

Deno.test("Pipes: an idle process must read and write, unless it is ending", () => {
  const { world, pipes } = setUp();
  pipes.checkIdle();
  pipes.expectOutput(envelope("a"));
  pipes.checkIdle();
  pipes.end("end of input");
  pipes.checkIdle();
  assertEquals(world.violations, [
    "the idle process doesn't read its input",
    "the idle process doesn't write 1 pending lines",
  ]);
});

Deno.test("Pipes: a process must not read with a buffer more than half full, unless the pipe is broken", () => {
  const { world, pipes, read } = setUp();
  pipes.expectOutput(envelope("abc"));
  read();
  pipes.expectOutput(envelope(""));
  read();
  pipes.end("broken pipe");
  pipes.expectOutput(envelope("beyond the limit"));
  read();
  assertEquals(world.violations, [
    "the process reads stdin while 5 bytes are unwritten (limit: 4)",
  ]);
});

Deno.test("Pipes: no check expects a reply that the process has dropped", () => {
  const { world, pipes, read, write } = setUp();
  let dropped = 0;
  pipes.trackDroppedReplies(() => dropped);
  const afterDrop = (check: () => void) => {
    pipes.expectOutput(envelope("late"), 1);
    dropped++;
    check();
  };
  afterDrop(read);
  afterDrop(() => pipes.checkIdle());
  afterDrop(() => assert(!pipes.isWriting));
  afterDrop(() => {
    pipes.expectOutput(envelope("a"));
    write("a\n");
  });
  pipes.end("SIGTERM");
  while (pipes.canStep) pipes.step();
  world.runTo(4_000_000);
  afterDrop(() => assert(pipes.isOverdue));
  afterDrop(() => pipes.checkExit(0, 0));
  assertEquals(world.violations, []);
});

Deno.test("Pipes: a process is overdue three seconds after it was asked to end, if it is idle", () => {
  const { world, random, pipes, write } = setUp();
  world.runTo(10);
  pipes.end("end of input");
  world.runTo(3_000_010);
  assertEquals(pipes.isOverdue, false);
  world.runTo(3_000_011);
  assertEquals(pipes.isOverdue, true);
  pipes.expectOutput(envelope("a"));
  assertEquals(pipes.isOverdue, false);
  write("a\n");
  assertEquals(pipes.isOverdue, false);
  pipes.step();
  assertEquals(pipes.isOverdue, true);
  random.ints = [0, 5]; // delays a chunk
  pipes.stdin.deliver(envelope("a"));
  assertEquals(pipes.isOverdue, false);
});

Deno.test("Pipes: after a broken pipe, the three seconds start with the failed write", () => {
  const { world, pipes, write } = setUp();
  pipes.end("broken pipe");
  world.runTo(4_000_000);
  assertEquals(pipes.isOverdue, false);
  write("a\n");
  pipes.step();
  world.runTo(7_000_000);
  assertEquals(pipes.isOverdue, false);
  world.runTo(7_000_001);
  assertEquals(pipes.isOverdue, true);
});

Deno.test("Pipes: an exit needs a reason, the matching code, and no timers of the node", () => {
  const { world, pipes } = setUp();
  pipes.checkExit(0, 0);
  pipes.end("SIGTERM");
  pipes.checkExit(1, 0);
  pipes.checkExit(0, 1);
  assertEquals(world.violations, [
    "the process ended with exit code 0 although nothing asked it to end",
    'the process ended with exit code 1 after "SIGTERM"',
    "after the process had ended, timers of the node were still set",
  ]);
});

Deno.test("Pipes: a signal excuses unread lines, and a broken pipe also unwritten ones", () => {
  const exitWithWorkLeft = (ending: Ending, code: number) => {
    const { world, random, pipes, eventLoop } = setUp();
    random.usually = true;
    pipes.stdin.deliver(envelope("a"));
    pipes.stdin.deliver(envelope("b", { garbled: true }));
    pipes.expectOutput(envelope("c"));
    eventLoop.setTimer(() => {}, 1);
    pipes.end(ending);
    pipes.checkExit(code, 0);
    return world.violations;
  };
  const after = "after the process had ended,";
  assertEquals(exitWithWorkLeft("end of input", 0), [
    `${after} the node had not got 2 lines`,
  ]);
  assertEquals(exitWithWorkLeft("SIGTERM", 0), [
    `${after} 1 lines were unwritten`,
  ]);
  assertEquals(exitWithWorkLeft("broken pipe", 1), [
    `${after} 1 timers were still set`,
  ]);
});

Deno.test("Pipes: a killed process gets no signal", () => {
  const { pipes } = setUp();
  pipes.kill();
  pipes.end("SIGTERM");
  assertEquals(pipes.canStep, false);
});
