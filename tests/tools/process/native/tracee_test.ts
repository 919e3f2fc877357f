/** A traced thread, and the list of a node's threads. */
import { assertEquals, assertThrows } from "@std/assert";
import { hasLeft } from "../../../../lib/tools/process/native/tasks.ts";
import { Tasks } from "../../../../lib/tools/process/native/tasks.ts";
import { Tracee } from "../../../../lib/tools/process/native/tracee.ts";
import { PID, STOP } from "../../../support/process/fake_kernel.ts";
import { A, FakeNode } from "../../../support/process/fake_node.ts";

Deno.test("tracee: memory that can't be read is 0, and address 0 is never written", () => {
  using node = new FakeNode();
  const end = node.memory.fill(7).length;
  node.memory[A + 70_000] = 8;
  assertEquals([...node.main.read(A, 70_002).slice(-3)], [7, 8, 7]);
  assertEquals([...node.main.read(end - 2, 4)], [7, 7, 0, 0]);
  assertEquals([...node.main.read(end, 2)], [0, 0]);
  node.libc.process_vm_writev = () => node.log.push("write");
  node.main.write(0, Uint8Array.of(1));
  assertEquals(node.log, []);
});

Deno.test("tracee: registers hold large and negative numbers", () => {
  using node = new FakeNode();
  node.enter(node.main, "read", 2 ** 40 + 5, -2);
  assertEquals(
    [node.main.long(0), node.main.int(0), node.main.long(1)],
    [2 ** 40 + 5, 5, -2],
  );
});

Deno.test("tracee: a wait outlasts ticks, but fails for a thread that is no child", () => {
  using node = new FakeNode();
  node.task(PID).script = (function* () {
    yield* [undefined, undefined, undefined, STOP.trap];
  })();
  assertEquals(
    [node.main.tryWait(), node.main.tryCollect(), node.main.waitFully()],
    [undefined, false, STOP.trap],
  );
  assertThrows(() => new Tracee(5).tryWait(), Error, "can't wait for thread 5");
});

Deno.test("tasks: a node's ids start at its first id", () => {
  using node = new FakeNode();
  assertEquals(new Tasks(5_020_015).addProcess(PID, node.node).id, 5_020_015);
});

Deno.test("tasks: the end of a process has its code or its signal, and signals its parent", () => {
  using node = new FakeNode();
  const end = (status: number) => {
    const { process } = node.addChild();
    node.tasks.ended(process, status);
    assertEquals(
      [hasLeft(process), node.main.process.hasSignals],
      [true, true],
    );
    return process.exit;
  };
  assertEquals(end(3 << 8), { code: 3, signal: null });
  assertEquals(end(0x80 | 11), { code: null, signal: "SIGSEGV" });
  assertEquals(end(40), { code: null, signal: "signal 40" });
});

Deno.test("tasks: a kill collects the first thread last, and frees all descriptors", () => {
  using node = new FakeNode();
  const { process } = node.main;
  const [second, child] = [node.addThread(), node.addChild()];
  node.give(0);
  process.pollsInput = true;
  node.wait("epoll_pwait", 0, 0, 0, -1);
  node.main.wait = node.wait("read", 0);
  node.task(second.tid).script = (function* () {
    yield STOP.call;
    node.log.push(`${node.tasks.threadsOf(process).length} threads`);
    return 1 << 8;
  })();
  node.tasks.kill(process);
  assertEquals(node.log.slice(0, 2), ["kill 100 9", "2 threads"]);
  assertEquals(
    [
      node.tasks.threads.map(({ id }) => id),
      second.isGone,
      process.exit?.signal,
    ],
    [[child.id], true, "SIGKILL"],
  );
  assertEquals(node.copies, 0); // the child's pidfd in place of its parent's
});
