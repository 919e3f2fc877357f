/** A replica shares no object with its caller or its state machine. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { ErrorCode, RpcError, type StateMachine } from "../../../lib/mod.ts";
import fc from "../../support/fast_check.ts";
import {
  type Id,
  recordingMachine,
  Replicas,
} from "../../support/raft/replicas.ts";

/** Changes every array and object in a value. */
function spoil(value: unknown): void {
  if (typeof value !== "object" || value === null) return;
  Object.values(value).forEach(spoil);
  if (Array.isArray(value)) value.push("spoilt");
  else Reflect.set(value, "spoilt", true);
}

interface Call {
  method: "command" | "read";
  at: Id;
  value: unknown;
}

/**
 * Makes the calls while n3 is cut off, and lets n3 catch up. Every object that
 * crosses the replica's interface is passed to `touch` soon afterwards.
 */
async function observe(
  calls: Call[],
  compactAfter: number,
  touch: (value: unknown) => void,
) {
  const seen: unknown[] = [];
  const handOver = (value: unknown) => {
    const copy = structuredClone(value);
    queueMicrotask(() => touch(copy));
    return copy;
  };
  const receive = (value: unknown) => {
    const copy = structuredClone(value);
    seen.push(structuredClone(value));
    touch(value);
    return copy;
  };
  const createMachine = (): StateMachine<unknown, unknown> => {
    let commands: unknown[] = [];
    return {
      apply(command) {
        commands.push(receive(command));
        if (!Array.isArray(commands.at(-1))) return handOver(commands);
        const details = handOver({ commands }) as object;
        throw new RpcError(ErrorCode.preconditionFailed, "no", { details });
      },
      read: (query) => handOver([receive(query), commands]),
      save: () => handOver(commands),
      restore: (state) => void (commands = receive(state) as unknown[]),
    };
  };
  const cluster = await Replicas.start(createMachine, { compactAfter });
  cluster.cutOff = ["n3"];
  for (const { method, at, value } of calls) {
    const argument = structuredClone(value);
    const call = cluster.replicas[at][method](argument);
    touch(argument);
    await cluster.outcomeOf(
      call.then(receive, (error) => receive({ ...error.details })),
    );
  }
  cluster.cutOff = [];
  await cluster.advance(200);
  const journals = Object.values(cluster.journals).map((one) => one.read());
  return { seen, journals, lines: cluster.lines };
}

Deno.test("replica: changing each object after each call changes no message, journal or result", async () => {
  const call = fc.record({
    method: fc.constantFrom("command", "command", "read"),
    at: fc.constantFrom("n1", "n2"),
    value: fc.oneof(
      fc.record({ part: fc.jsonValue({ maxDepth: 2 }) }),
      fc.array(fc.jsonValue({ maxDepth: 1 }), { maxLength: 2 }),
    ),
  }) as fc.Arbitrary<Call>;
  await fc.assert(
    fc.property(
      fc.array(call, { minLength: 3, maxLength: 8 }),
      fc.constantFrom(1, 2, 1000),
      async (calls, compactAfter) =>
        assertEquals(
          await observe(calls, compactAfter, spoil),
          await observe(calls, compactAfter, () => {}),
        ),
    ),
    { numRuns: 15 },
  );
});

Deno.test("replica: a machine may keep a part of a command, and a late follower gets the same balance", async () => {
  type Account = { balance: number };
  const accounts = {} as Record<Id, Account>;
  const cluster = await Replicas.start((id) => ({
    ...recordingMachine(),
    apply(command) {
      if (typeof command === "number") accounts[id].balance += command;
      else accounts[id] = command as Account;
    },
  }));
  cluster.cutOff = ["n3"];
  await cluster.outcomeOf(cluster.replicas.n1.command({ balance: 0 }));
  await cluster.outcomeOf(cluster.replicas.n1.command(5));
  cluster.cutOff = [];
  await cluster.advance(200);
  assertEquals(Object.values(accounts), Array(3).fill({ balance: 5 }));
});

Deno.test("replica: the leader sees the same JSON as its followers", async () => {
  const value = { at: new Date(0), gone: undefined, list: [null, undefined] };
  const json = { at: "1970-01-01T00:00:00.000Z", list: [null, null] };
  const inputs: unknown[] = [];
  const answer = (input: unknown) => {
    inputs.push(input);
    return value;
  };
  const cluster = await Replicas.start(() => ({
    ...recordingMachine(),
    apply: answer,
    read: answer,
  }));
  for (const replica of [cluster.replicas.n1, cluster.replicas.n2]) {
    assertEquals((await cluster.outcomeOf(replica.command(value))).value, json);
    assertEquals((await cluster.outcomeOf(replica.read(value))).value, json);
  }
  assertEquals(inputs, Array(8).fill(json));
});

Deno.test("replica: a command or query that is not JSON gets the definite error 12", async () => {
  const machine = recordingMachine();
  const cluster = await Replicas.start(() => machine);
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (
    const [method, name] of [["command", "command"], ["read", "query"]] as const
  ) {
    for (const value of [cycle, { amount: 10n ** 1000n }]) {
      const { error } = await cluster.outcomeOf(
        cluster.replicas.n1[method](value),
      );
      assert(error instanceof RpcError);
      assertEquals(error.code, ErrorCode.malformedRequest);
      assertStringIncludes(error.message, `'${name}' is not JSON`);
    }
  }
  assertEquals(machine.commands, []);
});

Deno.test("replica: a result that is not JSON becomes error 13", async () => {
  const cluster = await Replicas.start(() => ({
    ...recordingMachine(),
    apply: () => 10n ** 1000n,
  }));
  const { error } = await cluster.outcomeOf(cluster.replicas.n2.command(1));
  assert(error instanceof RpcError);
  assertEquals(error.code, ErrorCode.crash);
  assertStringIncludes(error.message, "'apply()' is not JSON");
});

Deno.test("replica: a refusal keeps its details if they are JSON, and its code in any case", async () => {
  for (
    const [details, expected] of [
      [{ by: "ann" }, { by: "ann" }],
      [{ by: 10n ** 1000n }, {}],
    ]
  ) {
    const cluster = await Replicas.start(() => ({
      ...recordingMachine(),
      apply() {
        throw new RpcError(ErrorCode.preconditionFailed, "held", { details });
      },
    }));
    for (const replica of [cluster.replicas.n1, cluster.replicas.n2]) {
      const { error } = await cluster.outcomeOf(replica.command(1));
      assert(error instanceof RpcError);
      assertEquals(
        [error.code, error.message, error.details],
        [22, "held", expected],
      );
    }
    const isLogged = cluster.logs.some((text) => text.includes("bigint"));
    assertEquals(isLogged, typeof details?.by === "bigint");
  }
});

Deno.test("replica: a command or query that JSON would change gets error 12, with its path", async () => {
  const machine = recordingMachine();
  const cluster = await Replicas.start(() => machine);
  const { n2 } = cluster.replicas;
  for (
    const [call, text] of [
      [() => n2.command({ tags: new Set([1]) }), "'command.tags' is a Set"],
      [() => n2.command([1, Infinity]), "'command[1]' is Infinity"],
      [() => n2.read(new Map()), "'query' is a Map"],
    ] as const
  ) {
    const { error } = await cluster.outcomeOf(call());
    assert(error instanceof RpcError);
    assertEquals(error.code, ErrorCode.malformedRequest);
    assertStringIncludes(error.message, text);
  }
  assertEquals(machine.commands, []);
});

Deno.test("replica: a Map in a result becomes error 13", async () => {
  const apply = () => ({ map: new Map([[1, 2]]) });
  const cluster = await Replicas.start(() => ({
    ...recordingMachine(),
    apply,
  }));
  const { error } = await cluster.outcomeOf(cluster.replicas.n2.command(1));
  assert(error instanceof RpcError);
  assertEquals(error.code, ErrorCode.crash);
  assertStringIncludes(error.message, "'apply().map' is a Map");
});

Deno.test("replica: an `apply` that returns a Map or a Set itself is told how to return nothing", async () => {
  for (const state of [new Map(), new Set()]) {
    const machine = { ...recordingMachine(), apply: () => state };
    const cluster = await Replicas.start(() => machine);
    const { error } = await cluster.outcomeOf(cluster.replicas.n1.command(1));
    assertStringIncludes(`${error}`, "put braces around its body");
  }
});

Deno.test("replica: a Map in the result of `save` is logged, and the log stays whole", async () => {
  const machines = {} as Record<Id, ReturnType<typeof recordingMachine>>;
  const save = () => ({ map: new Map([[1, 2]]) });
  const cluster = await Replicas.start(
    (id) => machines[id] = { ...recordingMachine(), save },
    { compactAfter: 1 },
  );
  cluster.cutOff = ["n3"];
  for (const n of [1, 2, 3]) {
    await cluster.outcomeOf(cluster.replicas.n1.command(n));
  }
  cluster.cutOff = [];
  await cluster.advance(200);
  assertEquals(machines.n3.commands, [1, 2, 3]);
  assertStringIncludes(cluster.logs.join(), "'save().map' is a Map");
});

Deno.test("replica: an async `save` is logged, and never replaces the log with an empty state", async () => {
  const machines: ReturnType<typeof recordingMachine>[] = [];
  const cluster = await Replicas.start(() => {
    machines.push({ ...recordingMachine(), save: () => Promise.resolve([]) });
    return machines.at(-1)!;
  }, { compactAfter: 1 });
  cluster.cutOff = ["n3"];
  for (const n of [1, 2, 3]) {
    await cluster.outcomeOf(cluster.replicas.n1.command(n));
  }
  cluster.cutOff = [];
  await cluster.advance(200);
  assertEquals(
    machines.map(({ commands }) => commands),
    Array(3).fill([1, 2, 3]),
  );
  assertStringIncludes(cluster.logs.join("\n"), "'save' must be synchronous");
});

Deno.test("replica: after `save` has failed, it is tried again only when the next snapshot is due", async () => {
  const savedCounts: number[] = [];
  const cluster = await Replicas.start((id) => ({
    ...recordingMachine(),
    save(this: { commands: unknown[] }) {
      if (id === "n1") savedCounts.push(this.commands.length);
      throw new Error("no");
    },
  }), { compactAfter: 3 });
  for (let n = 0; n < 7; n++) {
    await cluster.outcomeOf(cluster.replicas.n1.command(n));
  }
  assertEquals(savedCounts, [2, 5]); // the log's first entry has no command
});

Deno.test("replica: an async `restore` gets a warning, and a state of `undefined` stays that", async () => {
  const states: unknown[] = [];
  const cluster = await Replicas.start(() => ({
    ...recordingMachine(),
    save: () => undefined,
    restore: (state) => Promise.resolve(states.push(state)),
  }), { compactAfter: 1 });
  cluster.cutOff = ["n3"];
  for (const n of [1, 2, 3]) {
    await cluster.outcomeOf(cluster.replicas.n1.command(n));
  }
  cluster.cutOff = [];
  await cluster.advance(200);
  assertEquals(states, [undefined]);
  assertStringIncludes(
    cluster.logs.join("\n"),
    "mistake: 'restore' returned a promise",
  );
});

Deno.test("replica: a journal whose writes are async gets a warning", async () => {
  const journal = {
    read: () => [],
    append() {},
    replace: () => Promise.resolve(),
  };
  const { logs } = await Replicas.start(recordingMachine, { journal });
  assertStringIncludes(
    logs.join("\n"),
    "mistake: 'journal.replace' returned a promise",
  );
});

Deno.test("replica: after `restore` has failed, the node gives no answers and no snapshots until another succeeds", async () => {
  const calls: string[] = [];
  const cluster = await Replicas.start((id) => {
    const note = (method: string) => id === "n3" && calls.push(method);
    return {
      apply: () => note("apply"),
      read: () => note("read"),
      save: () => void note("save"),
      restore() {
        if (note("restore") === 1) throw new Error("damaged");
      },
    };
  }, { compactAfter: 1 });
  const missSomeCommands = async () => {
    cluster.cutOff = ["n3"];
    for (const n of [1, 2, 3]) {
      await cluster.outcomeOf(cluster.replicas.n1.command(n));
    }
    cluster.cutOff = [];
    await cluster.advance(200);
    await cluster.outcomeOf(cluster.replicas.n1.command(4));
    await cluster.advance(100);
  };
  calls.length = 0;
  await missSomeCommands();
  assertEquals(calls, ["restore"]);
  assertStringIncludes(cluster.logs.join("\n"), "damaged");
  await missSomeCommands();
  assertEquals(calls, ["restore", "restore", "apply", "save"]);
});

Deno.test("replica: a refusal without details is sent as released versions send it", async () => {
  const cluster = await Replicas.start(() => ({
    ...recordingMachine(),
    apply() {
      throw new RpcError(ErrorCode.preconditionFailed, "held");
    },
  }));
  await cluster.outcomeOf(cluster.replicas.n2.command(1));
  assertStringIncludes(
    cluster.lines.join("\n"),
    '"result":{"code":22,"text":"held"}',
  );
});
