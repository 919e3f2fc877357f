import { assertEquals } from "@std/assert";
import { hasLeft } from "../../../../../lib/tools/process/native/tasks.ts";
import { addStartedTask } from "../../../../../lib/tools/process/native/calls/processes.ts";
import type { After } from "../../../../../lib/tools/process/native/outcome.ts";
import { PID, STOP } from "../../../../support/process/fake_kernel.ts";
import { A, B, FakeNode, ID } from "../../../../support/process/fake_node.ts";

const [CLONE, VFORK, ESRCH] = [56, 58, 3];
const [THREAD, PARENT_SETTID, CHILD_SETTID] = [0x10000, 0x100000, 0x1000000];
const [WNOHANG, WNOWAIT] = [1, 0x1000000];

/** Lets the main thread start task 200, and returns that. */
function start(node: FakeNode, event: number, call: number, ...args: number[]) {
  node.task(PID).started = 200;
  node.task(PID).enter(call, ...args);
  node.task(200).script = (function* () {
    node.log.push("first stop");
    yield STOP.interrupted;
  })();
  addStartedTask(node.main, event);
  assertEquals(node.takeLog(), ["first stop"]);
  return node.tasks.threads.at(-1)!;
}

Deno.test("processes: a new thread gets the next virtual id, also in its creator's memory", () => {
  using node = new FakeNode();
  const thread = start(node, 3, CLONE, THREAD | PARENT_SETTID, 0, A, B);
  assertEquals(
    [thread.tid, thread.id, node.main.after!(200)],
    [200, ID + 1, ID + 1],
  );
  assertEquals([node.longs(A, 1), node.longs(B, 1)], [[ID + 1], [0]]);
  assertEquals(
    [node.main.process.hasThreads, node.main.wait],
    [true, undefined],
  );
  assertEquals(
    [node.callIn(thread, "getpid"), node.callIn(thread, "gettid")],
    [ID, ID + 1],
  );
  assertEquals(node.after("set_tid_address")(PID), ID);
});

Deno.test("processes: a child has its own id, and its parent's group", () => {
  using node = new FakeNode();
  const child = start(node, 1, CLONE, CHILD_SETTID, 0, A, B);
  assertEquals([node.longs(A, 1), node.longs(B, 1)], [[0], [ID + 1]]);
  assertEquals(node.main.process.hasThreads, undefined);
  const names = ["getpid", "getppid", "getpgrp", "getsid"] as const;
  assertEquals(names.map((name) => node.callIn(child, name)), [
    ID + 1,
    ID,
    ID,
    5_000_000,
  ]);
  assertEquals(node.call("getppid"), 5_000_000);
});

Deno.test("processes: after vfork, no signal wakes the parent before its child has left", () => {
  using node = new FakeNode();
  const child = start(node, 2, VFORK, THREAD); // vfork has no flags
  const wait = node.main.wait!;
  assertEquals(
    [wait.isReady!(), wait.untilNs, wait.blocked],
    [false, Infinity, -1n],
  );
  child.process.execCount++;
  assertEquals(
    [wait.isReady!(), wait.finish("ready"), hasLeft(node.main.process)],
    [true, undefined, false],
  );
});

Deno.test("processes: groups are virtual", () => {
  using node = new FakeNode();
  const child = node.addChild();
  assertEquals(
    [
      node.call("setpgid", child.id, 0),
      node.call("getpgid", child.id),
      node.call("getpgid", 0),
    ],
    [0, child.id, ID],
  );
  assertEquals(
    [node.callIn(child, "setpgid", 0, 77), child.process.group],
    [0, 77],
  );
  assertEquals(
    [node.callIn(child, "setsid"), child.process.group],
    [child.id, child.id],
  );
  assertEquals(
    [node.call("setpgid", PID, 0), node.call("getpgid", PID)],
    [-ESRCH, -ESRCH],
  );
});

Deno.test("processes: the kernel gets a real id, and the program gets its argument back", () => {
  using node = new FakeNode();
  assertEquals(
    [node.call("prlimit64", 0), node.call("prlimit64", 1)],
    [undefined, -ESRCH],
  );
  const after = node.after("prlimit64", ID, 7);
  assertEquals(node.task(PID).args.slice(0, 2), [PID, 7]);
  assertEquals([after(-1), node.main.long(0)], [-1, ID]);
});

Deno.test("processes: the first thread exits last, unless it ends the whole process", () => {
  using node = new FakeNode();
  const other = node.addThread();
  const wait = node.wait("exit");
  assertEquals(
    [node.callIn(other, "exit"), wait.isReady!()],
    [undefined, false],
  );
  node.tasks.remove(other);
  assertEquals([wait.isReady!(), node.main.isExiting], [true, false]);
  assertEquals(
    [node.call("exit_group"), node.main.isExiting],
    [undefined, true],
  );
});

Deno.test("processes: wait4 waits for the named child, and hides its real id and its usage", () => {
  using node = new FakeNode();
  const [first, second] = [node.addChild(), node.addChild()];
  const named = node.wait("wait4", second.id, 0, 0, node.put(A, 5));
  node.tasks.ended(first.process, 0);
  assertEquals([named.isReady!(), named.untilNs], [false, Infinity]);
  node.tasks.ended(second.process, 0);
  assertEquals(named.isReady!(), true);
  const after = named.finish("ready") as After;
  assertEquals(node.task(PID).args[0], second.tid);
  assertEquals([after(second.tid), node.longs(A, 1)], [second.id, [0]]);
  assertEquals([...node.main.process.children].map(({ id }) => id), [first.id]);
});

Deno.test("processes: wait4 for any child ends with the first one, or at once without children or with WNOHANG", () => {
  using node = new FakeNode();
  assertEquals(node.wait("wait4", -1).isReady!(), true);
  const [child] = [node.addChild(), node.addChild()];
  assertEquals(
    [node.after("wait4", -1, 0, WNOHANG, node.put(A, 5))(0), node.longs(A, 1)],
    [0, [5]],
  );
  assertEquals(node.task(PID).args[0], -1);
  node.after("wait4", 77, 0, WNOHANG);
  assertEquals(node.task(PID).args[0], 77);
  const wait = node.wait("wait4", 0);
  assertEquals(wait.isReady!(), false);
  node.tasks.ended(child.process, 0);
  assertEquals(wait.isReady!(), true);
  wait.finish("ready");
  assertEquals(node.task(PID).args[0], 0);
});

Deno.test("processes: waitid reports a virtual id, and keeps the child with WNOWAIT", () => {
  using node = new FakeNode();
  const child = node.addChild();
  const collect = (idType: number, flags: number, result: number) => {
    node.put(A, 17, 1, child.tid, 0, 8, 9);
    const after = node.after(
      "waitid",
      idType,
      child.id,
      A,
      flags | WNOHANG,
      node.put(B, 5),
    );
    return [
      node.task(PID).args[1],
      after(result),
      ...node.longs(A + 16, 4),
      ...node.longs(B, 1),
      node.main.process.children.size,
    ];
  };
  assertEquals(collect(0, 0, -10), [child.id, -10, child.tid, 0, 8, 9, 5, 1]);
  assertEquals(collect(1, WNOWAIT, 0), [child.tid, 0, child.id, 0, 0, 0, 0, 1]);
  assertEquals(collect(1, 0, 0), [child.tid, 0, child.id, 0, 0, 0, 0, 0]);
});
