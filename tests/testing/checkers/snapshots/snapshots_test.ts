/** Every simulation tests `save` and `restore`, even if it is too short for a snapshot. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import {
  type AnyNode,
  Replica,
  type ReplicaOptions,
  RpcError,
  type StateMachine,
} from "../../../../lib/mod.ts";
import {
  type Finding,
  shrink,
  Simulation,
  type SimulationOptions,
  type Workload,
} from "../../../../lib/testing/sim/mod.ts";

type Machine = StateMachine<number, null>;
/** Returns the methods that differ from those of a correct list of numbers. */
type Change = (own: { list: number[] }, node: AnyNode) => Partial<Machine>;

const PASS: Finding = { check: "list", outcome: "pass", text: "fine" };
const FAIL: Finding = { check: "list", outcome: "fail", text: "wrong" };

/** Appends 1, 2, 3, …, and reads after each. */
const ANY_ORDER: Workload = {
  generate: (_, index) =>
    index % 2 === 0 ? { f: "append", value: index / 2 + 1 } : { f: "read" },
  request: ({ f, value }) => ({ type: f, value }),
  result: (_, body) => body.value,
  check: () => [PASS],
};
const ASCENDING: Workload = {
  ...ANY_ORDER,
  check(history) {
    const isSorted = (list: number[] = []) =>
      list.every((n, i) => n > (list[i - 1] ?? 0));
    const results = history.map(({ result }) => result as { list?: number[] });
    return [results.every((result) => isSorted(result?.list)) ? PASS : FAIL];
  },
};
const FAILING: Workload = { ...ANY_ORDER, check: () => [FAIL] };

function serve(node: AnyNode, change: Change, options: ReplicaOptions = {}) {
  const own = { list: [] as number[] };
  const replica = new Replica<number, null>(node, {
    apply: (n) => void own.list.push(n),
    read: () => own,
    save: () => own.list,
    restore: (state) => own.list = state as number[],
    ...change(own, node),
  }, options);
  node.on<{ value: number }>("append", async ({ body }) => {
    await replica.command(body.value);
    return {};
  });
  node.on("read", async () => ({ value: await replica.read(null) }));
}

function optionsFor(
  change: Change,
  replicaOptions: ReplicaOptions = {},
): SimulationOptions {
  return {
    seed: 1,
    nodes: 1,
    setUp: (node, { journal }) =>
      serve(node, change, { journal, ...replicaOptions }),
    workload: ANY_ORDER,
    operations: 16,
    durationMs: 1000,
    quietMs: 100,
  };
}

function run(
  change: Change,
  options: Partial<SimulationOptions> = {},
  replicaOptions: ReplicaOptions = {},
) {
  return new Simulation({ ...optionsFor(change, replicaOptions), ...options })
    .run();
}

async function reasons(...args: Parameters<typeof run>): Promise<string> {
  return (await run(...args)).reasons.join("\n");
}

async function gaps(...args: Parameters<typeof run>): Promise<string[]> {
  const { findings, violations } = await run(...args);
  assertEquals(violations, []);
  return findings.filter(({ check }) => check === "snapshots")
    .map(({ text }) => text);
}

const correct: Change = () => ({});
const ignoring: Change = () => ({ restore() {} });
const reversing: Change = (own) => ({
  restore: (state) => own.list = (state as number[]).reverse(),
});
const fail = () => {
  throw new Error("to do");
};

Deno.test("snapshots: a correct machine passes without a remark", async () => {
  assertEquals(await gaps(correct), []);
});

Deno.test("snapshots: a `restore` that does nothing is named, with the facts", async () => {
  assertEquals(
    await reasons(ignoring),
    "snapshots: 'restore' keeps old state. Gyre took the snapshot [1,2] after the run's first 2 commands, and restored it on a new machine. Then read(null).list[0] is undefined; without the snapshot, it is 1. 'restore' must replace the whole state with the one that it gets",
  );
});

Deno.test("snapshots: a `restore` that merges is found on a machine that lags behind", async () => {
  match(
    await reasons((own) => ({
      restore: (state) => own.list.push(...state as number[]),
    })),
    /^snapshots: 'restore' keeps old state.* first 4 commands, and restored it on a machine that had applied 2 commands/,
  );
});

Deno.test("snapshots: both methods are named if either may be at fault", async () => {
  const cases: [Change, string][] = [
    [(own) => ({ save: () => own.list.slice(1) }), "read(null).list[0] is 2;"],
    [
      (own) => ({
        save: () => own.list.join(),
        restore: (state) => own.list = String(state).split(",") as never,
      }),
      'read(null).list[0] is "1"; without the snapshot, it is 1',
    ],
    [(own) => {
      let nextId = 0;
      return { apply: (n) => own.list.push(n) && nextId++ };
    }, "apply(3) returns 0; without the snapshot, it returns 2"],
    [(own) => {
      let isEmpty = true;
      return {
        apply: (n) => isEmpty = !own.list.push(n),
        read() {
          if (isEmpty) throw new RpcError(20, "empty");
          return 1;
        },
      };
    }, 'read(null) fails with error 20 "empty"; without the snapshot, it re'],
    [
      (own) => ({
        save: () => [...own.list],
        restore: () => own.list = {} as never,
      }),
      "read(null).list is {}; without the snapshot, it is [1,2]",
    ],
  ];
  for (const [change, fact] of cases) {
    const text = await reasons(change);
    match(text, /^snapshots: 'save' or 'restore' loses state/);
    assertStringIncludes(text, fact);
  }
});

Deno.test("snapshots: a lost part that shows only in a later `save` gets a hint", async () => {
  const { outcome, hints } = await run((own) => {
    let count = 0;
    return { apply: () => void own.list.push(++count), read: () => null };
  });
  assertEquals(
    [outcome, hints.map(({ check }) => check)],
    ["pass", [
      "snapshots",
    ]],
  );
  assertStringIncludes(
    hints[0]!.text,
    "Then save()[2] is 1; without the snapshot, it is 3. No result differed",
  );
});

Deno.test("snapshots: a label in the snapshot hides no flaw", async () => {
  const labelled: Change = (own, node) => ({
    save: () => ({ list: own.list, label: node.random() }),
    restore: (state) => own.list = (state as typeof own).list.slice(1),
  });
  match(await reasons(labelled), /^snapshots: 'save' or 'restore' loses state/);
});

Deno.test("snapshots: a new order in a text is a flaw only if the workload rejects it", async () => {
  const asText: Change = (own, node) => ({
    ...reversing(own, node),
    read: () => ({ list: own.list.join() }),
  });
  const workload: Workload = {
    ...ASCENDING,
    check: (
      history,
    ) => [
      history.some(({ result }) => /2,1\b/.test(JSON.stringify(result)))
        ? FAIL
        : PASS,
    ],
  };
  assertEquals(await gaps(asText), []);
  match(await reasons(asText, { workload }), /rejects the new order/);
});

Deno.test("snapshots: the details of an error count, but its text doesn't", async () => {
  const refusing = (toError: (count: number) => RpcError): Change => () => {
    let count = 0;
    return {
      apply: () => void count++,
      read() {
        throw toError(count);
      },
    };
  };
  assertStringIncludes(
    await reasons(
      refusing((count) => new RpcError(20, "no", { details: { count } })),
    ),
    'fails with error 20 {"text":"no","count":0}',
  );
  assertEquals(await gaps(refusing((n) => new RpcError(20, `no ${n}`))), []);
});

Deno.test("snapshots: a method that throws is named", async () => {
  assertEquals(
    await reasons(() => ({ save: fail }), { operations: 2 }),
    "snapshots: 'save' fails after the run's first command: Error: to do",
  );
  match(
    await reasons(() => ({ restore: fail })),
    /^snapshots: 'restore' fails: Error: to do. Gyre took the snapshot \[1,2\]/,
  );
});

Deno.test("snapshots: a `save` that changes the state is named instead of the failure that it causes", async () => {
  match(
    await reasons((own) => ({ save: () => own.list.splice(0) }), {
      workload: FAILING,
    }),
    /^snapshots: 'save' changes the state.* without that call, it is 1$/,
  );
});

Deno.test("snapshots: a new order is a flaw only if the workload rejects it", async () => {
  assertEquals(await gaps(reversing), []);
  match(
    await reasons(reversing, { workload: ASCENDING }),
    /^snapshots: .*returns {"list":\[2,1,3,.*The workload's check rejects the new order/,
  );
});

Deno.test("snapshots: a check that fails anyway says nothing about order", async () => {
  const faults = [{ kind: "crash", node: "n0", at: 900, until: 950 }] as const;
  assertEquals(
    await reasons(
      reversing,
      { workload: FAILING, faults },
      { compactAfter: 2 },
    ),
    "list: wrong",
  );
});

Deno.test("snapshots: a cache need not be saved, but `restore` must clear it", async () => {
  const caching = (clearers: string[]): Change => (own) => {
    let cached: number | undefined;
    return {
      apply(n) {
        own.list.push(n);
        if (clearers.includes("apply")) cached = undefined;
      },
      read: () => cached ??= own.list.length,
      restore(state) {
        own.list = state as number[];
        if (clearers.includes("restore")) cached = undefined;
      },
    };
  };
  assertEquals(await gaps(caching(["apply", "restore"])), []);
  match(await reasons(caching(["apply"])), /had applied 2 .* returns 2; /);
  // This bug is in `apply`.
  assertEquals(await gaps(caching(["restore"])), []);
});

Deno.test("snapshots: a result that varies by itself is not blamed on a snapshot", async () => {
  let sharedCount = 0;
  const sources = [
    (node: AnyNode) => node.random(),
    (node: AnyNode) => node.random() < 0.5,
    (node: AnyNode) => node.random() < 0.05,
    (node: AnyNode) => node.now(),
    () => sharedCount++,
  ];
  for (const source of sources) {
    const inResults: Change = (_, node) => ({ read: () => source(node) });
    const inState: Change = (own, node) => ({
      apply: () => own.list.push(Number(source(node))),
    });
    assertEquals([await gaps(inResults), await gaps(inState)], [[], []]);
  }
});

Deno.test("snapshots: a flaw replaces another failure only if the run has restored a snapshot", async () => {
  const faults = [{ kind: "crash", node: "n0", at: 900, until: 950 }] as const;
  const options = { workload: FAILING, faults };
  const shortening: Change = (own) => {
    let count = 0;
    return { apply: (n) => own.list.push(n) && count++ };
  };
  assertEquals(await reasons(shortening, options), "list: wrong");
  match(
    await reasons(shortening, options, { compactAfter: 2 }),
    /^replicas-agree: .*\nsnapshots: .*$/,
  );
});

Deno.test("snapshots: a pass says why `restore` never ran", async () => {
  const never = { compactAfter: Number.MAX_SAFE_INTEGER };
  const lateReplica = (node: AnyNode) =>
    void node.after(1, () => serve(node, ignoring));
  const lateState: Change = (own, node) => {
    node.after(0, () => own.list.push(0));
    return {};
  };
  let startCount = 0;
  const onlyOnce = (node: AnyNode) =>
    startCount++ === 0 ? serve(node, ignoring) : fail();
  assertEquals(
    [
      await gaps(() => ({ restore: fail }), {}, never),
      await gaps(ignoring, { onlyOperations: [1] }),
      await gaps(ignoring, { setUp: lateReplica }),
      await gaps(lateState),
      await gaps(ignoring, { setUp: onlyOnce }),
    ].flat(),
    [
      "'compactAfter' is 9007199254740991",
      "no command was applied",
      "'setUp' and 'init' alone don't create the replica",
      "'setUp' and 'init' alone don't give a new machine its initial state",
      "'setUp' fails for a spare node",
    ].map((reason) => `'restore' never ran, as ${reason}`),
  );
});

Deno.test("snapshots: a high `compactAfter` that a real log reaches is no excuse", async () => {
  match(await reasons(ignoring, {}, { compactAfter: 1e6 }), /^snapshots: /);
});

Deno.test("snapshots: a replica that `init` creates is tested", async () => {
  const setUp = (node: AnyNode) => node.on("init", () => serve(node, ignoring));
  match(await reasons(ignoring, { setUp }), /^snapshots: 'restore' keeps/);
});

Deno.test("snapshots: each command counts once, however many replicas apply it", async () => {
  assertStringIncludes(
    await reasons(() => ({ restore: fail }), { nodes: 3, clients: 1 }),
    "the snapshot [1,2] after the run's first 2 commands",
  );
});

Deno.test("snapshots: the test changes neither the trace nor the logs", async () => {
  const observe = async (checksSnapshots: boolean) => {
    const logs: string[] = [];
    const logging: Change = (_, node) => ({
      read: () => node.send("lin-tso", { type: "ts" }) && fail(),
    });
    const { hash } = await run(logging, {
      nodes: 3,
      checksSnapshots,
      nodeOptions: { log: (_, text) => logs.push(text) },
    });
    assert(logs.join().includes("to do"));
    return { hash, logs };
  };
  assertEquals(await observe(true), await observe(false));
});

Deno.test("snapshots: a failure shrinks to a single command and a query", async () => {
  const { options, result } = await shrink({
    ...optionsFor(ignoring),
    nodes: 3,
  });
  assertEquals([options.nodes, result.history.length], [1, 2]);
});
