/** The playground's explanations of wrong nodes, from the user's code to the links. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Node } from "../../lib/mod.ts";
import {
  explain,
  type LogEntry,
  Simulation,
  type SimulationOptions,
} from "../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { describeLinked } from "../../playground/linked_text.ts";
import { createRun } from "../../playground/runs.ts";
import { describeViolation } from "../../playground/worker/violation.ts";
import { tellOnce } from "../fixtures/verdicts/variant.ts";

/** Describes the first violation of a run, or the first of a check. */
async function brokenIn(
  workload: string,
  options: Partial<SimulationOptions>,
  check?: string,
) {
  const trace: string[] = [];
  const { violations, history } = await new Simulation({
    ...toSimulationOptions(createRun(workload, { nodes: 3 })),
    checks: [],
    onTrace: (line) => trace.push(line),
    ...options,
  }).run();
  const found = violations.find((one) => one.check === (check ?? one.check))!;
  const causes = found.node
    ? []
    : explain({ findings: [found], history, trace });
  const broken = describeViolation(found, history, causes);
  return {
    ...broken,
    text: broken.details.map(describeLinked).join(""),
    trace,
  };
}

Deno.test("a second reply is not taken for a duplicate value", async () => {
  const setUp = (node: Node) =>
    node.on("echo", (request) => {
      node.reply(request, { echo: request.body.echo });
      return { echo: request.body.echo };
    });
  assertStringIncludes(
    (await brokenIn("echo", { setUp })).said,
    'replied to "echo" more than once',
  );
});

Deno.test("a wrong sum links to the lesson on its cause", async () => {
  const lessonOf = async (store: "lin-kv" | "seq-kv") => {
    const setUp = (node: Node) => {
      const kv = node.kv(store);
      node.on("read", async () => ({ value: await kv.readOr("sum", 0) }));
      node.on("add", async ({ body }) => {
        const plus = (sum: unknown = 0) => Number(sum) + Number(body.delta);
        if (store === "seq-kv") await kv.update("sum", plus);
        else await kv.write("sum", plus(await kv.readOr("sum", 0)));
        return {};
      });
    };
    const { details } = await brokenIn("g-counter", { setUp, operations: 300 });
    return details.filter((part) =>
      typeof part === "object" && "lesson" in part
    );
  };
  assertEquals(await lessonOf("lin-kv"), [{ lesson: "lost-updates" }]);
  assertEquals(await lessonOf("seq-kv"), [{ lesson: "stale-reads" }]);
});

Deno.test("a lost value links to the message that was lost", async () => {
  const setUp = (node: Node) => {
    const value: unknown[] = [];
    node.on("read", () => ({ value }));
    node.on("tell", ({ body }) => void value.push(body.element));
    node.on("add", ({ body: { element } }) => {
      value.push(element);
      tellOnce(node, { type: "tell", element });
      return {};
    });
  };
  const { details, text, trace } = await brokenIn("g-set", {
    setUp,
    faults: ["partition"],
  });
  const { m } = details.find((part) =>
    typeof part === "object" && "m" in part
  )!;
  assert(trace.some((line) => line.includes(`"e":"lost","m":${m},`)));
  assertStringIncludes(text, "Use node.rpc");
});

Deno.test("a silent node leads to the time at which others were out of reach, unless it has another reason", async () => {
  const progress = (handle: (node: Node) => unknown) =>
    brokenIn("echo", {
      faults: ["crash"],
      needs: 1,
      setUp(node) {
        node.on("ask", () => ({}));
        node.on(
          "echo",
          async ({ body }) =>
            await handle(node) ? { echo: body.echo } : undefined,
        );
      },
    }, "progress");
  const waits = await progress((node) =>
    Promise.all(node.nodeIds.map((id) => node.rpc(id, { type: "ask" })))
  );
  assert(waits.seenMs! > 100 && waits.nodes.length > 1, waits.text);
  const forgets = await progress(() => false);
  assertEquals(
    [forgets.seenMs, forgets.said],
    [undefined, 'The handler of "echo" returned nothing'],
  );
});

Deno.test("log lines carry the facts that place an error in the code", async () => {
  const log: LogEntry[] = [];
  await new Simulation({
    ...toSimulationOptions(createRun("g-counter", { nodes: 1 })),
    onLog: (entry) => log.push(entry),
    setUp(node) {
      node.on("add", () => {});
      node.on("read", () => ({ value: Promise.resolve(1) }));
    },
  }).run();
  const facts = new Set(
    log.map(({ kind, type, field }) => [kind, type, field].join()),
  );
  for (const one of ["no-reply,add,", "failure,read,value", ",,"]) {
    assert(facts.has(one), one);
  }
});

Deno.test("a callback that throws because of a fault is no failure of the code", async () => {
  const kinds = new Set<unknown>();
  await new Simulation({
    ...toSimulationOptions(createRun("callbacks", { nodes: 2 })),
    faults: [{ kind: "throw", probability: 1, at: 0, until: 20_000 }],
    onLog: ({ level, kind }) => level === "error" && kinds.add(kind),
  }).run();
  assertEquals([...kinds], ["planned-failure"]);
});
