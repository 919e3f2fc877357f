import process from "node:process";
import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../lib/tools/process/guest.ts";
import {
  acceptSignal,
  isInterrupted,
  noteTakenSignals,
  signalProcess,
} from "../../../../lib/tools/process/native/signals.ts";
import type { Wait } from "../../../../lib/tools/process/native/outcome.ts";
import {
  PID,
  signalSet,
  type Task,
} from "../../../support/process/fake_kernel.ts";
import { FakeNode, ID } from "../../../support/process/fake_node.ts";

const USR1 = signalSet(10);
const wait: Wait = { untilNs: Infinity, finish: () => 0 };

Deno.test("signals: a pending signal ends a wait, unless it is blocked or has no effect", () => {
  const interrupts = (
    signals: Partial<Task["signals"]>,
    fields: Partial<Wait> = {},
    hasSignals = true,
  ) => {
    using node = new FakeNode();
    Object.assign(node.task(PID).signals, signals);
    node.main.process.hasSignals = hasSignals;
    return isInterrupted(node.main, { ...wait, ...fields });
  };
  const harmless = signalSet(17, 18, 23, 28);
  assertEquals([
    interrupts({ pending: USR1 }),
    interrupts({ shared: USR1 }),
    interrupts({ pending: harmless, caught: signalSet(17) }),
    interrupts({ pending: USR1, blocked: USR1 }, { blocked: 0n }),
    interrupts({ pending: USR1, blocked: USR1 }, { wanted: USR1 }),
  ], Array(5).fill(true));
  assertEquals([
    interrupts({}),
    interrupts({ pending: harmless }),
    interrupts({ pending: USR1, blocked: USR1 }),
    interrupts({ pending: USR1, ignored: USR1 }),
    interrupts({ pending: USR1 }, { blocked: USR1 }),
    interrupts({ pending: USR1 }, {}, false),
  ], Array(6).fill(false));
});

Deno.test("signals: Gyre stops looking for signals once all threads have taken theirs", () => {
  using node = new FakeNode();
  const { signals } = node.task(node.addThread().tid);
  const note =
    () => (noteTakenSignals(node.tasks), node.main.process.hasSignals);
  signals.pending = USR1;
  assertEquals(note(), false);
  node.main.process.hasSignals = true;
  assertEquals(note(), true);
  signals.pending = 0n;
  node.proc["100/status"] = ""; // it has ended
  assertEquals(note(), false);
});

Deno.test("signals: a process's signal goes to the first thread that can take it", () => {
  using node = new FakeNode();
  const { process } = node.main;
  const second = node.addThread();
  const send = (signal: number, options = {}) => {
    process.hasSignals = false;
    signalProcess(node.tasks, process, signal, options);
    return [...node.takeLog(), process.hasSignals];
  };
  assertEquals(send(10, { preferred: [second] }), ["tgkill 100 101 10", true]);
  node.task(PID).signals.blocked = -1n & 2n ** 64n - 1n;
  assertEquals(send(10), ["tgkill 100 101 10", true]);
  second.wait = { ...wait, blocked: -1n };
  assertEquals(send(10), ["kill 100 10", true]);
  node.main.wait = { ...wait, wanted: USR1 };
  assertEquals(send(10), ["tgkill 100 100 10", true]);
  assertEquals(
    [send(9), process.exit],
    [["kill 100 9", false], {
      code: null,
      signal: "SIGKILL",
    }],
  );
});

Deno.test("signals: a signal without a handler ends the process, or is unsupported if it would stop it", () => {
  using node = new FakeNode();
  Object.assign(node.task(PID).signals, {
    caught: signalSet(10),
    ignored: signalSet(12),
  });
  const ends = (signal: number) => {
    acceptSignal(node.main, signal);
    assertEquals(node.main.signal, signal);
    return node.main.isExiting;
  };
  assertEquals([10, 12, 17, 15].map(ends), [false, false, false, true]);
  for (const signal of [19, 20, 21, 22]) {
    assertThrows(() => ends(signal), Unsupported, "stops a process");
  }
  node.task(PID).signals.caught = signalSet(20);
  assertEquals(ends(20), false);
});

Deno.test("signals: a handler sees the sender's virtual id, and no CPU time of a child", () => {
  using node = new FakeNode();
  const child = node.addChild();
  const { info } = node.task(PID);
  const receive = (sender: number) => {
    info.writeInt32LE(sender, 16);
    info[32] = info[40] = 1;
    acceptSignal(node.main, 17);
    return [info.readInt32LE(16), info[32], info[40]];
  };
  assertEquals(receive(child.tid), [child.id, 0, 0]);
  assertEquals([PID, 0].map(receive), [[ID, 1, 1], [0, 1, 1]]);
  node.main.process.children.clear();
  assertEquals(receive(process.pid), [ID, 1, 1]);
});
