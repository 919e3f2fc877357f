import { assert, assertEquals } from "@std/assert";
import type {
  LockAction,
  NodeExperiment,
} from "../../../../lib/tools/process/lock_experiment.ts";
import type { Breakpoints } from "../../../../lib/tools/process/native/breakpoints.ts";
import { Scheduler } from "../../../../lib/tools/process/native/scheduler.ts";
import type { Wait } from "../../../../lib/tools/process/native/outcome.ts";
import { signalSet } from "../../../support/process/fake_kernel.ts";
import { FakeNode, START_NS } from "../../../support/process/fake_node.ts";

const PLAIN = { busyMs: 1, interleaves: false };
const INTERLEAVING = { busyMs: 1, interleaves: true };
const place = { file: "/bin/node", site: 0, stack: [7] };
const breakpoints = {
  lockPlaceOf: () => place,
  executable: { runtime: { name: "Go" } },
} as unknown as Breakpoints;

const waitFor = (fields: Partial<Wait> = {}): Wait => ({
  untilNs: Infinity,
  finish: () => 0,
  ...fields,
});

/** Makes the node's draws return `dice.int`, and lists their ranges. A pick takes the last item. */
function loadDice({ node: { order } }: FakeNode) {
  const dice = { int: 0, ranges: [] as number[] };
  order.int = (range) => (dice.ranges.push(range), dice.int);
  order.pick = (items) => items.at(-1)!;
  order.exponential = () => 2;
  return dice;
}

function experimentWith(
  action: LockAction | undefined,
  seen: unknown[] = [],
): NodeExperiment {
  return {
    sites: [2, 0, 9],
    recordSiteCount: (count) => seen.push(count),
    atLock: (...args) => (seen.push(...args), action && { action, ns: 500 }),
  };
}

Deno.test("scheduler: a thread can run once its hold or its wait is over, or a signal is pending", () => {
  using node = new FakeNode();
  const { main } = node;
  const scheduler = new Scheduler(node.node, PLAIN);
  const runs = (wait: Wait | undefined, heldUntilNs = 0) => {
    Object.assign(main, { wait, heldUntilNs });
    return [undefined, main].map((last) => scheduler.next(last) === main)
      .concat(scheduler.readyMain() === main);
  };
  const [yes, no] = [[true, true, true], [false, false, false]];
  assertEquals(
    [runs(undefined, START_NS), runs(undefined, START_NS + 1)],
    [yes, no],
  );
  assertEquals(
    [
      runs(waitFor({ untilNs: START_NS })),
      runs(waitFor({ untilNs: START_NS + 1 })),
    ],
    [yes, no],
  );
  assertEquals(
    [
      runs(waitFor({ isReady: () => true })),
      runs(waitFor({ isReady: () => false })),
    ],
    [yes, no],
  );
  main.process.hasSignals = true;
  node.task(main.tid).signals.pending = signalSet(10);
  assertEquals(runs(waitFor()), yes);
});

Deno.test("scheduler: the node is next due at its first timeout, hold or timer", () => {
  using node = new FakeNode();
  const scheduler = new Scheduler(node.node, PLAIN);
  node.main.wait = waitFor({ untilNs: START_NS + 3e9 });
  assertEquals(scheduler.dueNs, START_NS + 3e9);
  node.addThread().heldUntilNs = START_NS + 2e9;
  assertEquals(scheduler.dueNs, START_NS + 2e9);
  node.call("alarm", 1);
  assertEquals(
    [scheduler.dueNs, scheduler.next(undefined)],
    [START_NS + 1e9, undefined],
  );
  node.clock.ns += 1e9;
  assertEquals(scheduler.next(undefined)?.id, node.main.id);
});

Deno.test("scheduler: a thread usually goes on, and otherwise threads take turns", () => {
  using node = new FakeNode();
  const dice = loadDice(node);
  const scheduler = new Scheduler(node.node, PLAIN);
  node.main.isAtCall = true;
  assertEquals([scheduler.next(node.main)?.tid, dice.ranges], [100, []]);
  const [second] = [node.addThread(), node.addThread()];
  assertEquals([1, 2, 3, 4].map(() => scheduler.next(node.main)?.tid), [
    100,
    101,
    102,
    100,
  ]);
  assertEquals(dice.ranges, [4, 4, 4, 4]);
  dice.int = 1;
  assertEquals(scheduler.next(node.main)?.tid, 100);
  node.tasks.remove(second);
  assertEquals(scheduler.next(second)?.tid, 102);
});

Deno.test("scheduler: a thread that yields lets the others go first, once", () => {
  using node = new FakeNode();
  loadDice(node).int = 1;
  const scheduler = new Scheduler(node.node, PLAIN);
  node.main.hasYielded = true;
  assertEquals(
    [scheduler.readyMain(), scheduler.next(node.main)?.tid],
    [undefined, 100],
  );
  node.addThread();
  node.main.hasYielded = true;
  assertEquals(
    [scheduler.next(node.main)?.tid, node.main.hasYielded],
    [101, false],
  );
});

Deno.test("scheduler: a thread that is ready when the node is idle comes last", () => {
  using node = new FakeNode();
  const scheduler = new Scheduler(node.node, PLAIN);
  node.main.wait = waitFor({ isReadyWhenIdle: () => true });
  const other = node.addThread();
  assertEquals(scheduler.next(undefined)?.tid, 101);
  other.wait = waitFor();
  assertEquals(scheduler.next(undefined)?.tid, 100);
});

Deno.test("scheduler: with interleaving, the seed picks threads, and holds them up at calls and locks", () => {
  using node = new FakeNode();
  const dice = loadDice(node);
  const scheduler = new Scheduler(node.node, INTERLEAVING);
  node.main.isAtCall = true;
  scheduler.atLock(node.main, breakpoints);
  assertEquals([scheduler.next(node.main)?.tid, dice.ranges], [100, []]); // nobody could overtake it
  const [second, third] = [node.addThread(), node.addThread()];
  assertEquals([scheduler.next(second)?.tid, second.heldUntilNs], [102, 0]);
  assertEquals(
    [scheduler.next(node.main)?.tid, node.main.heldUntilNs],
    [102, START_NS + 2e6],
  );
  scheduler.atLock(third, breakpoints);
  assertEquals([third.heldUntilNs, dice.ranges], [START_NS + 2e6, [4, 8, 2]]);
  dice.int = 1;
  scheduler.atLock(second, breakpoints);
  assertEquals(second.heldUntilNs, 0);
});

Deno.test("scheduler: in an experiment, a thread runs until it blocks, even across turns", () => {
  using node = new FakeNode();
  const dice = loadDice(node);
  const scheduler = new Scheduler(
    node.node,
    INTERLEAVING,
    experimentWith(undefined),
  );
  node.main.heldUntilNs = START_NS;
  scheduler.next(undefined);
  node.addThread();
  assertEquals([scheduler.next(undefined)?.tid, dice.ranges], [100, []]);
  node.main.heldUntilNs++;
  assertEquals(scheduler.next(undefined)?.tid, 101);
});

Deno.test("scheduler: an experiment holds up a thread, stalls the node, or has a stack printed", () => {
  const act = (action: LockAction | undefined, hasThreads = true) => {
    using node = new FakeNode();
    const seen: unknown[] = [];
    if (hasThreads) node.addThread();
    new Scheduler(node.node, INTERLEAVING, experimentWith(action, seen)).atLock(
      node.main,
      breakpoints,
    );
    assertEquals(seen, hasThreads ? [place, "Go"] : []);
    return [node.main.heldUntilNs, node.clock.ns - START_NS, node.main.signal];
  };
  assertEquals(act("hold"), [START_NS + 500, 0, 0]);
  assertEquals(act("stall"), [0, 500, 0]);
  assertEquals(act("print"), [0, 0, 5]);
  assertEquals([act(undefined), act("hold", false)], [[0, 0, 0], [0, 0, 0]]);
});

Deno.test("scheduler: the experiment or the seed chooses the locks, and each group gets its share", () => {
  using node = new FakeNode();
  const sites = [[10], [20, 21, 22, 23, 24]];
  const seen: unknown[] = [];
  assertEquals(new Scheduler(node.node, PLAIN).chooseLockAddresses(sites), []);
  assertEquals(
    new Scheduler(node.node, INTERLEAVING, experimentWith(undefined, seen))
      .chooseLockAddresses(sites),
    [21, 10],
  );
  assertEquals(seen, [6]);
  node.node.order.shuffle = (items) => items.toReversed();
  const scheduler = new Scheduler(node.node, INTERLEAVING);
  assertEquals(scheduler.chooseLockAddresses(sites), [10, 24, 23, 22]);
  assert(scheduler.chooseLockAddresses(sites.slice(1)).includes(21));
});

Deno.test("scheduler: the seed isn't asked if only one thread can run", () => {
  using node = new FakeNode();
  const scheduler = new Scheduler(node.node, INTERLEAVING);
  const { ranges } = loadDice(node);
  node.node.order.pick = (items) => (ranges.push(items.length), items[0]!);
  assertEquals([scheduler.next(undefined)?.tid, ranges], [100, []]);
});
