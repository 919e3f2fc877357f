/** Every simulation compares the states of its replicas. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import {
  type AnyNode,
  Replica,
  type StateMachine,
} from "../../../../lib/mod.ts";
import {
  Simulation,
  type SimulationOptions,
} from "../../../../lib/testing/sim/mod.ts";

type Machine = StateMachine<number, null>;

interface State {
  numbers: number[];
  note?: unknown;
}

/** Returns the methods that differ from those of a correct machine. */
type Change = (own: { state: State }, node: AnyNode) => Partial<Machine>;

/** n2 misses the first commands, and catches up with a snapshot. */
const LATE_N2: Partial<SimulationOptions> = {
  faults: [{ kind: "crash", node: "n2", at: 150, until: 700 }],
};

/**
 * Simulates a list of numbers. From 200 ms on, n0 appends 1 to 12, one every 50 ms,
 * and reads after each.
 */
async function simulate(
  change: Change,
  options: Partial<SimulationOptions> = {},
  compactAfter = 4,
) {
  const logs: string[] = [];
  const result = await new Simulation({
    seed: 1,
    setUp(node, { journal }) {
      const own: { state: State } = { state: { numbers: [] } };
      const replica = new Replica<number, null>(node, {
        apply: (n) => own.state.numbers.push(n),
        read: () => null,
        save: () => own.state,
        restore: (saved) => own.state = saved as State,
        ...change(own, node),
      }, { compactAfter, journal });
      node.after(200, async () => {
        if (node.nodeId !== "n0" || node.isRestarted) return;
        for (let n = 1; n <= 12; n++) {
          await replica.command(n);
          await replica.read(null);
          await node.sleep(50);
        }
      });
    },
    network: { latency: { distribution: "constant", meanMs: 1 } },
    durationMs: 1500,
    quietMs: 100,
    checksSnapshots: false,
    onLog: ({ text }) => logs.push(text),
    ...options,
  }).run();
  const texts = result.violations.map(({ check, text }) => `${check}: ${text}`);
  return { ...result, logs, text: texts.join("\n") };
}

/** A machine that notes a value when it gets the command `at`. */
function noting(at: number, value: (node: AnyNode) => unknown): Change {
  return (own, node) => ({
    apply(n) {
      own.state.numbers.push(n);
      if (n === at) own.state.note = value(node);
    },
  });
}

Deno.test("replicas: the first command after which the states differ is named, with the place", async () => {
  const { text, violations } = await simulate(noting(7, (node) => node.nodeId));
  assertEquals(
    text,
    `replicas-agree: the states of n0 and n1 first differ after the command 7 (log entry 8): save().note is "n0" on n0, but "n1" on n1. 'apply' may depend only on its command and on the state that 'save' returns, not on a clock, random numbers or the node's id`,
  );
  assertEquals(violations[0]?.nodes, ["n0", "n1"]);
});

Deno.test("replicas: a machine that reads a clock or draws random numbers is found", async () => {
  for (
    const value of [
      (node: AnyNode) => node.now(),
      (node: AnyNode) => node.random(),
      Math.random,
    ]
  ) {
    assertStringIncludes(
      (await simulate(noting(3, value))).text,
      "first differ after the command 3 ",
    );
  }
});

Deno.test("replicas: a single node that replays its journal is compared with its earlier self", async () => {
  const { text } = await simulate(noting(3, (node) => node.now()), {
    nodes: 1,
    durationMs: 2500,
    faults: [{ kind: "crash", node: "n0", at: 1000, until: 1100 }],
  }, 1000);
  assertStringIncludes(
    text,
    "n0's earlier process and n0 first differ after the command 3 ",
  );
});

Deno.test("replicas: no command is blamed for a change by a read, a timer or the initial state", async () => {
  const changes: [Change, string][] = [
    [
      (own) => ({ read: () => own.state.note = "read" }),
      "before the command 2 ",
    ],
    [(own, node) => {
      own.state.note = node.random();
      return {};
    }, "before the command 1 "],
    [(own, node) => {
      node.after(1400, () => own.state.note = node.nodeId);
      return {};
    }, "at the end"],
  ];
  for (const [change, time] of changes) {
    const { text } = await simulate(change);
    assertStringIncludes(text, `differ ${time}`);
    assertStringIncludes(text, "no command has caused that: save().note is ");
  }
});

Deno.test("replicas: a `restore` that loses a part of the state is blamed", async () => {
  const { text, violations } = await simulate(
    () => ({ restore() {} }),
    LATE_N2,
  );
  assertStringIncludes(
    text,
    "n2 has restored a snapshot, but has another state: save().numbers[0] is 1 in the snapshot, but undefined after 'restore'",
  );
  assertEquals(violations[0]?.nodes, ["n2"]);
});

Deno.test("replicas: a `restore` that throws is blamed, and nothing else", async () => {
  const { text } = await simulate(
    () => ({ restore: () => JSON.parse("") }),
    LATE_N2,
  );
  match(
    text,
    /^replicas-agree: n2 can't restore a snapshot, as 'restore' fails: SyntaxError.*$/,
  );
});

Deno.test("replicas: order counts, unless a snapshot may have changed it", async () => {
  let restoreCount = 0;
  const reversing: Change = (own) => ({
    restore(saved) {
      restoreCount++;
      own.state.numbers = (saved as State).numbers.reverse();
    },
  });
  assertEquals((await simulate(reversing, LATE_N2)).text, "");
  assert(restoreCount > 0);
  const { text } = await simulate((own, node) => ({
    apply: (n) =>
      own.state.numbers[node.nodeId === "n1" ? "unshift" : "push"](n),
  }));
  assertStringIncludes(text, "first differ after the command 2 ");
});

Deno.test("replicas: results and the order of fields may differ", async () => {
  const { text } = await simulate((own, node) => ({
    apply() {
      own.state.note = node.nodeId === "n1" ? { a: 1, b: 2 } : { b: 2, a: 1 };
      return node.nodeId;
    },
  }));
  assertEquals(text, "");
});

Deno.test("replicas: a faulty `save` gets a warning, and fails the comparison only if a snapshot is due", async () => {
  const faulty: Change = () => ({ save: () => Promise.resolve() });
  const { text, logs } = await simulate(faulty, {}, 1000);
  assertEquals(text, "");
  assertStringIncludes(
    logs.join("\n"),
    "mistake: the replicas' states can't be compared",
  );
  assertStringIncludes(
    (await simulate(faulty)).text,
    "n0 can't save a snapshot, as 'save' fails: TypeError: 'save' must be synchronous",
  );
});

Deno.test("replicas: huge states are compared less often, and then no single command is blamed", async () => {
  const ballast = "x".repeat(4_000_000);
  const { text } = await simulate(
    (own, node) => ({
      ...noting(9, (node) => node.nodeId)(own, node),
      save: () => [own.state, ballast],
    }),
    {},
    1000,
  );
  match(
    text,
    /differ at the end: save\(\)\[0\].note .* not compared during the last 10 commands/,
  );
});

Deno.test("replicas: a pass says which commands were not compared, and why", async () => {
  const gapsWith = async (save: () => unknown) => {
    const { findings } = await simulate(() => ({ save }), {}, 1000);
    return findings.filter(({ check }) => check === "replicas-agree")
      .map(({ outcome, text }) => `${outcome}: ${text}`);
  };
  assertEquals(await gapsWith(() => 1), []);
  assertEquals(await gapsWith(() => "x".repeat(4_000_000)), [
    "pass: the states were not compared after 10 of 12 commands, as they are too large",
  ]);
  assertEquals(await gapsWith(() => 1n), [
    "pass: the states were not compared after 12 of 12 commands, as 'save' fails",
  ]);
});

Deno.test("replicas: only the first difference is reported, even if a node applies several commands at once", async () => {
  const { violations } = await simulate(
    noting(3, (node) => node.nodeId === "n2"),
    LATE_N2,
    1000,
  );
  assertEquals(violations.length, 1);
});
