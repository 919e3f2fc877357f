/** Tests each invariant with a fault that is planted in the library. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { callbacks, Node } from "../../../lib/mod.ts";
import type { Clock } from "../../../lib/util/clock.ts";
import type {
  NodeOptions,
  RpcOptions,
  Transport,
} from "../../../lib/core/node/node.ts";
import { rpcPartsOf } from "../../../lib/core/node/hooks.ts";
import type { Rpcs } from "../../../lib/core/node/rpcs.ts";
import { onAbort, sharedListenerOf } from "../../../lib/util/on_abort.ts";
import type { RpcCallback } from "../../../lib/core/rpc/pending_rpcs.ts";
import type { ReapReport } from "../../../lib/core/rpc/rpc_stats.ts";
import {
  callbacksWorkload,
  echoWorkload,
  type FaultKind,
  Simulation,
  type SimulationOptions,
  type Violation,
} from "../../../lib/testing/sim/mod.ts";
import type { Invariant } from "../../../lib/testing/checkers/oracle_world.ts";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";

async function firstViolation(
  options: Partial<SimulationOptions>,
): Promise<Violation | undefined> {
  const { violations } = await new Simulation({
    seed: 1,
    setUp: callbacks,
    workload: callbacksWorkload,
    ...options,
  }).run();
  return violations[0];
}

/** Creates a node class with a changed table of RPCs, which the observer then wraps. */
function withTable(change: (rpcs: Rpcs) => void): typeof Node {
  return class extends Node {
    constructor(options: NodeOptions) {
      super(options);
      change(rpcPartsOf(this).rpcs);
    }
  } as typeof Node;
}

/** Creates a node class that uses other options than it claims. */
function withOptions(
  change: (options: NodeOptions) => NodeOptions,
): typeof Node {
  return class extends Node {
    constructor(options: NodeOptions) {
      super({ ...options, ...change(options) });
      rpcPartsOf(this).options = options;
    }
  } as typeof Node;
}

/** Creates a node class that changes the callbacks and options of RPCs. */
function withRpc(
  change: (
    callback: RpcCallback,
    options: RpcOptions,
  ) => [RpcCallback, RpcOptions],
): typeof Node {
  return withTable((rpcs) => {
    const start = rpcs.start.bind(rpcs);
    rpcs.start = (dest, body, givenOptions, givenCallback) => {
      const [callback, options] = change(givenCallback, givenOptions);
      return start(dest, body, options, callback);
    };
  });
}

/** Creates a node class that changes the clock. */
function withClock(
  change: (clock: NonNullable<NodeOptions["clock"]>) => void,
): typeof Node {
  return class extends Node {
    constructor(options: NodeOptions) {
      const clock = { ...options.clock! };
      change(clock);
      super({ ...options, clock });
    }
  } as typeof Node;
}

Deno.test("a correct node violates no invariant under faults", async () => {
  const faults: FaultKind[] = ["loss", "crash", "pause", "busy", "throw"];
  assertEquals(await firstViolation({ faults }), undefined);
});

async function assertBreaks(
  invariant: Invariant,
  text: string,
  options: Partial<SimulationOptions>,
): Promise<void> {
  const violation = await firstViolation(options);
  assert(violation, `${invariant} was not seen to break`);
  assertEquals(violation.check, invariant, violation.text);
  assertStringIncludes(violation.text, text);
  assert(violation.event > 0 && violation.isGyreBug);
}

Deno.test("exactly-once: finds a callback that is called twice", () =>
  assertBreaks("exactly-once", "a second time", {
    nodeClass: withRpc((callback, options) => [(error, reply) => {
      callback(error, reply);
      callback(error, reply);
    }, options]),
  }));

Deno.test("exactly-once: finds a callback that is not called with its reply", () =>
  assertBreaks("exactly-once", "its callback was not called", {
    nodeClass: withRpc((callback, options) => [(error, reply) => {
      if (error) callback(error, reply);
    }, options]),
  }));

Deno.test("exactly-once: finds a callback that gets another reply", () =>
  assertBreaks("exactly-once", "not called with the reply", {
    nodeClass: withRpc((callback, options) => [(error, reply) => {
      callback(error, reply && { ...reply, type: "other" });
    }, options]),
  }));

Deno.test("exactly-once: finds a missing timer", () =>
  assertBreaks("exactly-once", "no timer is set", {
    nodeClass: withClock((clock) => clock.setTimer = () => () => {}),
  }));

Deno.test("exactly-once: finds a late timeout", () =>
  assertBreaks("exactly-once", "ms late for no reason", {
    nodeClass: withRpc((callback, options) => [callback, {
      ...options,
      timeoutMs: 2500,
    }]),
  }));

Deno.test("nothing-leaks: finds a settled RPC that still counts as pending", () =>
  assertBreaks("nothing-leaks", "the node counts ", {
    nodeClass: class extends Node {
      override get pendingCount(): number {
        return Math.max(super.pendingCount, this.stats().registered);
      }
    },
  }));

Deno.test("never-early: finds an early timeout", () =>
  assertBreaks("never-early", "before its deadline", {
    nodeClass: withRpc((callback, options) => [callback, {
      ...options,
      timeoutMs: 1500,
    }]),
  }));

Deno.test("never-early: finds a timeout while the reply is readable", async () => {
  const options: Partial<SimulationOptions> = {
    nodes: 2,
    setUp(node) {
      callbacks(node);
      node.every(7, () => {
        node.rpc("n1", { type: "echo" }, () => {});
      });
    },
    workload: echoWorkload,
    nodeOptions: { rpcTimeoutMs: 100 },
    faults: Array.from({ length: 40 }, (_, i) => ({
      kind: "pause" as const,
      at: 200 * i + 100,
      until: 200 * i + 250,
      node: "n0",
    })),
  };
  assertEquals(await firstViolation(options), undefined);
  await assertBreaks("never-early", "while its reply could be read", {
    ...options,
    nodeClass: class extends Node {
      override connect({ send }: { send(line: string): void }): void {
        super.connect({ send }); // without `caughtUp`
      }
    },
  });
});

Deno.test("in-order: finds timeouts in the wrong order", () => {
  let held: (() => void) | undefined;
  return assertBreaks("in-order", "timed out after RPC", {
    nodes: 1,
    operations: 0,
    setUp(node) {
      node.on("init", () => {
        for (let i = 0; i < 2; i++) {
          node.rpc("nobody", { type: "x" }, () => {});
        }
      });
    },
    nodeClass: withRpc((callback, options) => [(error, reply) => {
      if (held === undefined) {
        held = () => callback(error, reply);
        return;
      }
      callback(error, reply);
      held();
    }, options]),
  });
});

Deno.test("in-proportion: finds a timer while no RPC is pending", () =>
  assertBreaks("in-proportion", "timers are set", {
    nodeClass: withClock(({ setTimer }) => {
      const poll = () => void setTimer(poll, 500);
      poll();
    }),
  }));

Deno.test("in-proportion: finds timers that often fire without effect", () =>
  assertBreaks("in-proportion", "timers fired in vain", {
    operations: 10,
    nodeClass: withClock((clock) => {
      const { now, setTimer } = clock;
      clock.setTimer = (fn, delayMs) => {
        const end = now() + delayMs;
        let cancel = () => {};
        const poll = () => {
          if (now() >= end) fn();
          else cancel = setTimer(poll, Math.min(10, Math.ceil(end - now())));
        };
        poll();
        return () => cancel();
      };
    }),
  }));

/** A hundred RPCs that expire at the same time, with callbacks that take 1 ms each. */
const manySlowCallbacks: Partial<SimulationOptions> = {
  nodes: 1,
  operations: 0,
  recoveryMs: 0,
  setUp(node) {
    node.on("init", () => {
      for (let i = 0; i < 100; i++) {
        node.rpc("nobody", { type: "x" }, () => {});
      }
    });
  },
  faults: [{
    kind: "busy",
    at: 1000,
    until: 9000,
    node: "n0",
    messageMs: 0,
    callbackMs: 1,
  }],
};

Deno.test("no-long-stalls: finds a long reap without time slices", () => {
  const frozen = class extends Node {
    static times = new WeakMap<Node, { now: number; read(): number }>();
    constructor(options: NodeOptions) {
      const clock = options.clock!;
      const time = { now: clock.now(), read: () => clock.now() };
      super({
        ...options,
        clock: {
          now: () => time.now,
          setTimer: (fn, delayMs) =>
            clock.setTimer(() => {
              time.now = clock.now();
              fn();
            }, delayMs),
        },
      });
      frozen.times.set(this, time);
    }
    override receive(line: string): void {
      const time = frozen.times.get(this)!;
      time.now = time.read();
      super.receive(line);
    }
  } as typeof Node & { times: WeakMap<Node, { now: number; read(): number }> };
  return assertBreaks("no-long-stalls", "RPCs timed out in one turn", {
    ...manySlowCallbacks,
    nodeClass: frozen,
  });
});

Deno.test("no-long-stalls: a correct reap with many slow callbacks passes", async () => {
  const violation = await firstViolation(manySlowCallbacks);
  assertEquals(violation, undefined);
});

/** n0 sends an RPC to n1, and n2 replies. */
function forwarding(node: Node): void {
  node.on("init", () => {
    if (node.nodeId !== "n0") return;
    node.every(500, () => {
      node.rpc("n1", { type: "ask" }, () => {});
    });
  });
  node.on("ask", ({ body }) => {
    node.send("n2", { type: "forward", to: body.msg_id });
  });
  node.on("forward", ({ body }) => {
    node.send("n0", { type: "ask_ok", in_reply_to: body.to });
  });
}

Deno.test("replies-checked: finds an RPC that is settled by another node's reply", async () => {
  const options = { setUp: forwarding, operations: 0, recoveryMs: 0 };
  assertEquals(await firstViolation(options), undefined);
  await assertBreaks("replies-checked", "by a message that is not its reply", {
    ...options,
    nodeClass: withTable((rpcs) => {
      const settle = rpcs.settle.bind(rpcs);
      rpcs.settle = (reply) => settle({ ...reply, src: "n1" });
    }),
  });
});

Deno.test("replies-checked: finds a node that ignores the sender of replies", () =>
  assertBreaks("replies-checked", "by a message that is not its reply", {
    network: { latency: { distribution: "uniform", meanMs: 20 } },
    faults: [{ kind: "stray", at: 0, until: 10_000, probability: 0.9 }],
    nodeClass: withRpc((callback, options) => [callback, {
      ...options,
      mayForward: true,
    }]),
  }));

Deno.test("replies-checked: finds a callback that fails without a reason", () =>
  assertBreaks("replies-checked", "which nobody sent", {
    nodeClass: withRpc((callback, options) => {
      const controller = new AbortController();
      queueMicrotask(() => controller.abort());
      return [callback, { ...options, signal: controller.signal }];
    }),
  }));

Deno.test("bounded: finds more pending RPCs than `maxPending`", () =>
  assertBreaks("bounded", "(limit: 2)", {
    nodeOptions: { maxPending: 2 },
    nodeClass: withOptions(() => ({ maxPending: 1000 })),
  }));

Deno.test("bounded: finds an RPC that is refused below `maxPending`", async () => {
  const nodeOptions = { maxPending: 2 };
  assertEquals(await firstViolation({ nodeOptions }), undefined);
  await assertBreaks("bounded", "an RPC was refused with 1 pending", {
    nodeOptions,
    nodeClass: withOptions(() => ({ maxPending: 1 })),
  });
});

Deno.test("bounded: finds a wait for input longer than `inputGraceMs`", () =>
  assertBreaks("bounded", "ms ago still waits for input (limit: 2000 ms)", {
    nodeClass: class extends withOptions(() => ({ inputGraceMs: 10_000 })) {
      readonly #clock: Clock;
      #received = () => {};
      constructor(options: NodeOptions) {
        super(options);
        this.#clock = options.clock!;
      }
      override connect({ send, caughtUp }: Transport): void {
        super.connect({
          send,
          caughtUp: (lateMs) => {
            caughtUp!(lateMs);
            const since = this.#clock.now();
            return new Promise((resolve) => {
              this.#received = () => {
                if (this.#clock.now() < since + 2500) return;
                caughtUp!(lateMs);
                resolve();
              };
            });
          },
        });
      }
      override receive(line: string): void {
        this.#received();
        super.receive(line);
      }
    } as typeof Node,
  }));

Deno.test("nothing-leaks: finds an abort listener that is not removed", async () => {
  const setUp = (node: Node) => {
    callbacks(node);
    const { signal } = new AbortController();
    node.every(1000, () => void node.rpc("n2", { type: "echo" }, { signal }));
  };
  assertEquals(await firstViolation({ setUp }), undefined);
  await assertBreaks("nothing-leaks", "a signal has 1 listeners although", {
    setUp,
    nodeClass: withTable((rpcs) => {
      const start = rpcs.start.bind(rpcs);
      rpcs.start = (dest, body, options, callback) => {
        const { signal } = options;
        const id = start(dest, body, options, (error, reply) => {
          for (const listener of listeners) onAbort(signal, listener);
          callback(error, reply);
        });
        const listeners = [
          ...signal && sharedListenerOf(signal)?.callbacks || [],
        ];
        return id;
      };
    }),
  });
});

Deno.test("reported: finds wrong and missing calls of `onReap`", async () => {
  const reporting = (change: (report: ReapReport) => ReapReport | undefined) =>
    withOptions(({ onReap }) => ({
      onReap(report) {
        const other = change(report);
        if (other) onReap!(other);
      },
    }));
  for (
    const [text, change] of [
      ["`onReap` got ", (report: ReapReport) => ({
        ...report,
        count: report.count + 1,
      })],
      ["`onReap` got ", (report: ReapReport) => ({
        ...report,
        oldestAgeMs: report.oldestAgeMs - 1,
      })],
      ["was never called", () => undefined],
    ] as const
  ) {
    await assertBreaks("reported", text, { nodeClass: reporting(change) });
  }
});

Deno.test("bad-input: finds a node that throws on invalid input", () =>
  assertBreaks("bad-input", "the node threw SyntaxError", {
    faults: ["corruption"],
    nodeClass: class extends Node {
      override receive(line: string): void {
        JSON.parse(line);
        super.receive(line);
      }
    },
  }));

Deno.test("bad-input: finds a node that sends invalid messages", async () => {
  for (const spoil of [JSON.stringify, (line: string) => line + "}"]) {
    await assertBreaks("bad-input", "the node sent an invalid message", {
      nodeClass: class extends Node {
        override connect({ send }: { send(line: string): void }): void {
          super.connect({ send: (line) => send(spoil(line)) });
        }
      },
    });
  }
});

Deno.test("failures-contained: finds failures that are not counted", () =>
  assertBreaks(
    "failures-contained",
    "callbacks threw, but the node counted only 0",
    {
      faults: [{ kind: "throw", at: 0, until: 10_000, probability: 0.5 }],
      nodeClass: class extends Node {
        override stats() {
          return { ...super.stats(), failures: 0 };
        }
      },
    },
  ));

Deno.test("failures-contained: finds errors of callbacks that the node doesn't catch", async () => {
  const raw = (deliver: (fn: () => void) => void) =>
    withRpc((callback, options) => [
      (error, reply) => deliver(() => callback(error, reply)),
      options,
    ]);
  let thrown: unknown;
  const keep = (fn: () => void) => {
    try {
      fn();
    } catch (error) {
      thrown = error;
    }
  };
  await assertBreaks("failures-contained", "the node threw PlannedError", {
    faults: [{ kind: "throw", at: 0, until: 10_000, probability: 1 }],
    nodeClass: class extends raw(keep) {
      override receive(line: string): void {
        super.receive(line);
        if (thrown) throw thrown;
      }
    },
  });
  await assertBreaks("failures-contained", "a timer of the node threw", {
    nodeClass: withClock((clock) => {
      const { setTimer } = clock;
      clock.setTimer = (fn, delayMs) =>
        setTimer(() => {
          fn();
          throw new Error("x");
        }, delayMs);
    }),
  });
});

Deno.test("a broken invariant is a bug in Gyre, and leaves the run undecided", async () => {
  const { outcome, reasons } = await new Simulation({
    seed: 1,
    setUp: callbacks,
    workload: callbacksWorkload,
    nodeClass: withClock((clock) => clock.setTimer = () => () => {}),
  }).run();
  assertEquals(outcome, "undecided");
  assertStringIncludes(reasons.join(), "a bug in Gyre, not in your node");
});

Deno.test("exactly-once: finds an RPC that is long overdue at the end", () =>
  assertBreaks("exactly-once", "never ended", {
    nodeClass: withRpc((callback, options) => [callback, {
      ...options,
      timeoutMs: 1e9,
    }]),
  }));

Deno.test("a custom check runs after each step of a node", async () => {
  const violation = await firstViolation({
    checks: [{
      name: "few",
      check: (nodes, nowMs) =>
        [...nodes.values()].some(({ pendingCount }) => pendingCount > 1)
          ? `too many at ${nowMs}`
          : undefined,
    }],
  });
  assertEquals(violation!.check, "few");
  assertStringIncludes(violation!.text, "too many at ");
});

Deno.test("inconsistent node statistics are found at the end", async () => {
  for (
    const [check, wrong] of [
      ["exactly-once", "reaped"],
      ["replies-checked", "stray"],
    ] as const
  ) {
    const violation = await firstViolation({
      nodeClass: class extends Node {
        override stats() {
          return { ...super.stats(), [wrong]: 1000 };
        }
      },
    });
    assertEquals(violation!.check, check);
    assertStringIncludes(violation!.text, `'${wrong}' is 1000, not `);
  }
});

Deno.test("a timeout may be late while nobody reads the process's output", async () => {
  const options: LinkedRun["options"] = {
    ...{ seed: 1737839737, operations: 141, nodes: 5, burst: 1 },
    network: { latency: { distribution: "exponential", meanMs: 100 } },
    bytes: { maxLineBytes: 70_000, maxOutputBytes: 2048 },
    faults: [
      ...["loss", "reordering", "corruption", "partition"] as const,
      ...["pause", "drift", "wall-clock"] as const,
    ],
    topology: "total",
    nodeOptions: {
      rpcTimeoutMs: 500,
      inputGraceMs: 2000,
      maxPending: 1_000_000,
    },
    onlyFaults: [1],
    onlyOperations: [
      ...[0, 1, 2, 3, 4, 5, 7, 8, 9, 10, 15, 16, 17, 18],
      ...[20, 22, 25, 26, 27, 28, 34, 35, 57],
    ],
  };
  const workload = "lin-kv-proxy";
  const run = toSimulationOptions({ workload, leavesOut: true, options });
  assertEquals((await new Simulation(run).run()).violations, []);
});
