/** Every simulation compares the results and states of its replicas. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import {
  type AnyNode,
  Replica,
  RpcError,
  type StateMachine,
} from "../../../../lib/mod.ts";
import {
  raftChecks,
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
      const replica = new Replica<number, null>(
        node,
        {
          apply: (n) => own.state.numbers.push(n),
          read: () => own.state,
          save: () => own.state,
          restore: (saved) => own.state = saved as State,
          ...change(own, node),
        },
        { compactAfter, journal },
      );
      node.after(200, async () => {
        if (node.nodeId !== "n0" || node.isRestarted) return;
        for (let n = 1; n <= 12; n++) {
          await replica.command(n).catch(() => {});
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
  const hint = result.hints.map(({ text }) => text).join("\n");
  return { ...result, logs, hint, text: texts.join("\n") };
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
    `replicas-agree: the states of n0 and n1 first differ after the command 7 (log entry 8): save().note is "n0" on n0, but "n1" on n1, and at the end, read(null).note is "n0" on n0, but is "n1" on n1. 'apply' may depend only on its command and on the state that 'save' returns, not on a clock, random numbers or the node's id`,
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
  const stamping: Change = (own, node) => ({
    apply: (n) => n === 3 ? own.state.note = node.now() : null,
  });
  const { text } = await simulate(stamping, {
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
      (own) => ({ read: () => void (own.state.note = "read") }),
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
    const { text, hint } = await simulate((own, node) => ({
      read: () => null,
      ...change(own, node),
    }));
    assertEquals(text, "");
    assertStringIncludes(hint, `differ ${time}`);
    assertStringIncludes(hint, "no command has caused that: save().note is ");
    assertStringIncludes(hint, "only 'apply' and 'restore' may change it");
  }
});

Deno.test("replicas: states that differ without changing a result only get a hint", async () => {
  const { text, hints } = await simulate((own, node) => ({
    ...noting(7, (node) => node.nodeId)(own, node),
    read: () => own.state.numbers,
  }));
  assertEquals(
    [text, hints],
    ["", [{
      check: "replicas-agree",
      text:
        `the states of n0 and n1 first differ after the command 7 (log entry 8): save().note is "n0" on n0, but "n1" on n1. No result differed, so this may be harmless, like a label or another order. 'apply' may depend only on its command and on the state that 'save' returns, not on a clock, random numbers or the node's id`,
    }]],
  );
});

Deno.test("replicas: different results fail, and a label is not named as their cause", async () => {
  const sources = [
    (node: AnyNode) => node.nodeId,
    (node: AnyNode) => node.random(),
    Math.random,
  ];
  for (const source of sources) {
    for (const method of ["apply", "read"]) {
      const { text, hint } = await simulate((own, node) => ({
        save: () => ({ ...own.state, savedBy: node.nodeId }),
        [method]: () => source(node),
      }));
      const call = method === "apply"
        ? "at log entry 2, apply(1)"
        : "at the end, read(null)";
      assertStringIncludes(
        text,
        `replicas-agree: the replicas' results differ: ${call} returns `,
      );
      assertEquals([text.includes("savedBy"), hint], [false, ""]);
    }
  }
});

Deno.test("replicas: a result and an error are shown whole, with the rules", async () => {
  const { text } = await simulate((_, node) => ({
    read() {
      if (node.nodeId === "n1") throw new RpcError(20, "no");
      return { a: 1 };
    },
  }));
  assertEquals(
    text,
    `replicas-agree: the replicas' results differ: at the end, read(null) returns {"a":1} on n0, but fails with error 20 "no" on n1. A result may depend only on the command or query and on the state, not on a clock, random numbers or the node's id. All replicas must start with the same state, each with its own, and only 'apply' and 'restore' may change it, not 'read', a handler or a timer`,
  );
});

Deno.test("replicas: a different result of `apply` ends the run at once", async () => {
  const { violations } = await simulate((_, node) => ({
    apply: () => node.nodeId,
  }));
  assertEquals(violations[0]?.nodes, ["n0", "n1"]);
  assert(violations[0]!.atMs < 400);
});

Deno.test("replicas: a `restore` that loses a part of the state is blamed", async () => {
  const { text, violations } = await simulate(
    () => ({ restore() {} }),
    LATE_N2,
  );
  assertStringIncludes(
    text,
    "n2 has restored a snapshot, and 'restore' must replace the whole state",
  );
  assertEquals(violations[0]?.nodes, ["n0", "n2"]);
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
  const reversed = await simulate(reversing, LATE_N2);
  assertEquals([reversed.text, reversed.hint], ["", ""]);
  assert(restoreCount > 0);
  const { text } = await simulate((own, node) => ({
    apply: (n) =>
      own.state.numbers[node.nodeId === "n1" ? "unshift" : "push"](n),
  }));
  assertStringIncludes(text, "first differ after the command 2 ");
});

Deno.test("replicas: the order of fields and the text of an error may differ", async () => {
  const { text, hint } = await simulate((own, node) => ({
    apply() {
      own.state.note = node.nodeId === "n1" ? { a: 1, b: 2 } : { b: 2, a: 1 };
      throw new RpcError(22, node.nodeId);
    },
  }));
  assertEquals([text, hint], ["", ""]);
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
  const { hint } = await simulate(
    (own, node) => ({
      ...noting(9, (node) => node.nodeId)(own, node),
      read: () => null,
      save: () => [own.state, ballast],
    }),
    {},
    1000,
  );
  match(
    hint,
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
  assertEquals(await gapsWith(() => NaN), [
    "pass: the states were not compared after 12 of 12 commands, as 'save' fails",
  ]);
});

Deno.test("replicas: no check fails a machine whose saved text has another order after a restore", async () => {
  const { outcome, reasons } = await simulate(
    (own) => ({
      read: () => own.state.numbers.length,
      save: () => own.state.numbers.join(" "),
      restore(text) {
        const words = String(text).split(" ").filter(Boolean);
        own.state = { numbers: words.map(Number).reverse() };
      },
    }),
    { ...LATE_N2, checks: raftChecks() },
    2,
  );
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("replicas: only the first difference is reported, even if a node applies several commands at once", async () => {
  const { violations } = await simulate(
    (_, node) => ({ apply: () => node.nodeId === "n2" }),
    LATE_N2,
    1000,
  );
  assertEquals(violations.length, 1);
});
