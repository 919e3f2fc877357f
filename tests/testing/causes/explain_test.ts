/** The causes that the explainer finds in simulations of faulty nodes. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Node } from "../../../lib/mod.ts";
import {
  type Cause,
  describeCause,
  explain,
  gCounterWorkload,
  gSetWorkload,
  linKvWorkload,
  Simulation,
  type SimulationOptions,
  uniqueIdsWorkload,
} from "../../../lib/testing/sim/mod.ts";
import { rankViolations } from "../../../lib/testing/sim/shrink.ts";
import { peers, tellOnce } from "../../fixtures/verdicts/variant.ts";
import {
  assertSameCauses,
  causeLines,
} from "../../support/diagnosis/oddities.ts";

type Options = Omit<SimulationOptions, "seed">;

/** Explains the first seed that fails. The evidence must be in the trace, and the causes plain data. */
async function causesOf(
  options: Options,
  isTruncated = false,
): Promise<Cause[]> {
  for (let seed = 1; seed <= 20; seed++) {
    const trace: string[] = [];
    const onTrace = (line: string) => trace.push(line);
    const result = await new Simulation({
      seed,
      operations: 40,
      durationMs: 1000,
      ...options,
      onTrace,
    }).run();
    if (result.outcome === "pass") continue;
    const findings = [...rankViolations(result), ...result.findings];
    const causes = explain({
      findings,
      history: result.history,
      trace,
      isTruncated,
    });
    for (const { m, src, dest } of causes.flatMap(({ messages }) => messages)) {
      const sent = `"e":"send","m":${m},"src":"${src}","dest":"${dest}"`;
      assert(trace.some((line) => line.includes(sent)), sent);
    }
    assertSameCauses({
      findings,
      history: result.history,
      trace: trace.map((line) => JSON.parse(line)),
      isTruncated,
    });
    assertEquals(structuredClone(causes), causes);
    assert(
      !/undefined|NaN/.test(causeLines(causes).join("\n")),
      causeLines(causes).join("\n"),
    );
    return causes;
  }
  throw new Error("all seeds passed");
}

/** A set whose nodes call `share` with each new element, and `take` with those of others. */
function set(
  share: (node: Node, element: unknown) => unknown,
  take = (element: unknown) => [element],
): Options {
  return {
    workload: gSetWorkload,
    setUp(node) {
      const all = new Set<unknown>();
      node.on("add", async ({ body: { element } }) => {
        all.add(element);
        await share(node, element);
        return {};
      });
      node.on("tell", ({ body }) => {
        for (const element of take(body.element)) all.add(element);
        return {};
      });
      node.on("read", () => ({ value: [...all] }));
    },
  };
}

const tell = (node: Node, element: unknown) =>
  tellOnce(node, { type: "tell", element });

type Kv = ReturnType<Node["kv"]>;

/** A counter in a store. */
function stored(
  store: "lin-kv" | "seq-kv",
  add: (kv: Kv, delta: number) => Promise<unknown>,
  read: (kv: Kv) => unknown = (kv) => kv.readOr("sum", 0),
): Options {
  return {
    workload: gCounterWorkload,
    setUp(node) {
      const kv = node.kv(store);
      node.on(
        "add",
        ({ body }) => add(kv, Number(body.delta)).then(() => ({})),
      );
      node.on("read", async () => ({ value: await read(kv) ?? 0 }));
    },
  };
}

const update = (kv: Kv, delta: number) =>
  kv.update("sum", (sum: unknown = 0) => sum as number + delta);

/** A counter whose nodes tell each other their additions. */
function told(
  merge: (sum: number, delta: number) => number,
  share = tell,
): Options {
  return {
    workload: gCounterWorkload,
    setUp(node) {
      let sum = 0;
      node.on("add", ({ body: { delta } }) => {
        sum = merge(sum, Number(delta));
        share(node, delta);
        return {};
      });
      node.on(
        "tell",
        ({ body }) => void (sum = merge(sum, Number(body.element))),
      );
      node.on("read", () => ({ value: sum }));
    },
  };
}

const plus = (a: number, b: number) => a + b;

/** Nodes that pass all requests on to another node or a service. */
function proxy(types: string[], dest: string, own?: () => object) {
  return (node: Node) => {
    for (const type of types) {
      node.on(
        type,
        ({ body: { msg_id: _, ...body } }) =>
          node.nodeId === dest ? own!() : node.rpc(dest, body),
      );
    }
  };
}

const CASES: Record<string, [Options, kinds: Cause["kind"][], words?: string]> =
  {
    "a set that tells nobody": [
      set(() => {}),
      ["value-not-sent"],
      "no message with it was sent to n0",
    ],
    "a set that tells once, in a partition": [
      { ...set(tell), faults: ["partition"], recoveryMs: 0 },
      ["value-lost"],
      "lost in a partition. No node tried again",
    ],
    "a set that ignores others": [set(tell, () => []), ["value-ignored"]],
    "a set that forgets in a crash": [{
      ...set(tell),
      faults: [{ kind: "crash", node: "n0", at: 900, until: 950 }],
    }, [
      "value-forgotten",
    ]],
    "a set that is read and written: its handler is not blamed": [
      {
        workload: gSetWorkload,
        setUp(node) {
          const kv = node.kv("lin-kv");
          const read = async () => await kv.readOr("set", []) as unknown[];
          node.on(
            "add",
            async (
              { body },
            ) => (await kv.write("set", [...await read(), body.element]), {}),
          );
          node.on("read", async () => ({ value: await read() }));
        },
      },
      ["overwrite", "operations"],
    ],
    "a sum that is read and written": [
      stored(
        "lin-kv",
        async (kv, delta) =>
          kv.write("sum", await kv.readOr("sum", 0) as number + delta),
      ),
      ["overwrite", "operations"],
      "overwrote that with",
    ],
    "a sum that is only written": [
      stored("lin-kv", (kv, delta) => kv.write("sum", delta)),
      ["overwrite", "operations"],
      "without reading it",
    ],
    "a sum that is read from seq-kv": [stored("seq-kv", update), [
      "stale-read",
      "operations",
    ], `from key "sum" of seq-kv`],
    "a sum in seq-kv that is confirmed by a cas without a change": [{
      workload: gCounterWorkload,
      setUp(node) {
        const kv = node.kv("seq-kv");
        node.on(
          "add",
          async ({ body }) => (await update(kv, body.delta as number), {}),
        );
        node.on("read", async () => {
          for (;;) {
            const value = await kv.readOr("sum", 0);
            const isSame = kv.cas("sum", value, value).then(
              () => true,
              () => false,
            );
            if (await isSame) return { value };
          }
        });
      },
    }, ["stale-read", "operations"]],
    "a sum whose cas is not repeated": [
      stored("lin-kv", async (kv, delta) => {
        await kv.createIfNotExists("sum", 0);
        const sum = await kv.read("sum") as number;
        await kv.cas("sum", sum, sum + delta).catch(() => {});
      }),
      ["ignored-conflict"],
    ],
    "a sum that becomes null": [
      stored("lin-kv", (kv) => kv.write("sum", null)),
      [
        "null-stored",
        "operations",
      ],
    ],
    "a sum with a key for each node, which reads only its own: seq-kv is not blamed":
      [
        {
          workload: gCounterWorkload,
          setUp(node) {
            const kv = node.kv("seq-kv");
            let sum = 0;
            node.on(
              "add",
              ({ body }) =>
                kv.write(node.nodeId, sum += Number(body.delta)).then(
                  () => ({}),
                ),
            );
            node.on(
              "read",
              async () => ({ value: await kv.readOr(node.nodeId, 0) }),
            );
          },
          network: { latency: { distribution: "constant", meanMs: 5 } },
        },
        ["operations"],
      ],
    "a sum that is not shared": [told(plus, () => {}), [
      "no-messages",
      "operations",
    ]],
    "a sum with duplicated messages": [{
      ...told(plus),
      faults: ["duplication"],
    }, ["operations"]],
    "a sum that is merged by its maximum": [told(Math.max), ["operations"]],
    "registers in seq-kv": [
      {
        workload: linKvWorkload,
        setUp: proxy(["read", "write", "cas"], "seq-kv"),
        operations: 100,
      },
      ["stale-read", "conflict"],
    ],
    "ids from one node that doesn't count": [
      {
        workload: uniqueIdsWorkload,
        setUp: proxy(["generate"], "n0", () => ({ id: 7 })),
      },
      ["same-id"],
      "got 7 from n0 through n",
    ],
    "a handler that waits for nodes that don't reply": [
      {
        workload: uniqueIdsWorkload,
        operations: 3,
        setUp(node) {
          node.on("ask", () => {});
          node.on(
            "generate",
            () =>
              node.rpc(peers(node)[0]!, { type: "ask" }, { timeoutMs: 9000 }),
          );
        },
      },
      ["waiting"],
      "and got no reply",
    ],
  };

for (const [name, [options, kinds, words = ""]] of Object.entries(CASES)) {
  Deno.test(`explain: ${name}`, async () => {
    const causes = await causesOf(options);
    const lines = causeLines(causes).join("\n");

    assertEquals(causes.map(({ kind }) => kind), kinds, lines);
    assertStringIncludes(describeCause(causes[0]!), words);
  });
}

Deno.test("explain: a truncated trace doesn't prove that a message was never sent", async () => {
  const causes = await causesOf(set(() => {}), true);
  assertEquals(causes.map(({ kind }) => kind), ["operations"]);
});

Deno.test("explain: a finding without facts has no cause", () => {
  const findings = [{
    check: "set",
    outcome: "fail",
    text: "n0's final read is missing 7",
  }];
  assertEquals(explain({ findings, history: [], trace: [] }), []);
});
