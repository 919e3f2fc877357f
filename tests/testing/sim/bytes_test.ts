/** Messages as bytes: the real inbox and outbox in virtual time. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { callbacks, Node } from "../../../lib/mod.ts";
import {
  type BytesOptions,
  echoWorkload,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

const lines = () => new TextLineStream();

/** Simulates nodes on pipes; returns the result and the trace. */
async function simulate(
  options: Partial<SimulationOptions> = {},
  bytes: Partial<BytesOptions> = {},
) {
  const trace: string[] = [];
  const result = await new Simulation({
    seed: 1,
    setUp: callbacks,
    workload: echoWorkload,
    bytes: { lines, ...bytes },
    onTrace: (line) => trace.push(line),
    ...options,
  }).run();
  const of = (event: string): Json[] =>
    trace.filter((line) => line.includes(`"e":"${event}"`))
      .map((line) => JSON.parse(line)).filter(({ e }) => e === event);
  return { ...result, of };
}

Deno.test("bytes: reads and writes can split lines", async () => {
  const { of } = await simulate({ nodes: 6, operations: 300 });
  const reads = of("read").map(({ bytes }) => bytes);
  assert(reads.length > 350, "some lines are cut");
  assert(new Set(reads).size > 50);
  const sizes = (node: string) =>
    of("write").filter((one) => one.node === node).map(({ bytes }) => bytes);
  const least = ["n0", "n1", "n2", "n3", "n4", "n5"]
    .map((node) => Math.min(...sizes(node)));
  assert(least.some((size) => size < 10), "a reader takes it piece by piece");
  assert(least.some((size) => size > 50), "a reader takes whole lines");
});

Deno.test("bytes: every process exits with code 0 or 1, also after a crash", async () => {
  const codes = new Map<string, number>();
  for (let seed = 0; seed < 20; seed++) {
    const { of, violations, counts } = await simulate({
      seed,
      nodes: 2,
      faults: [{ kind: "crash", at: 3000, until: 7000, node: "n0" }],
    });
    assertEquals(violations, []);
    assert(counts.ok > 30);
    const during = of("exit").filter(({ t }) => t < 7000);
    const how = during.map(({ node, code }) => `${node} ${code}`).join();
    codes.set(how, (codes.get(how) ?? 0) + 1);
    assertEquals(of("exit").filter(({ t }) => t > 19_000).length, 2);
  }
  assertEquals([...codes.keys()].sort(), ["", "n0 0", "n0 1"]);
});

async function firstViolation(
  options: Partial<SimulationOptions>,
  bytes: Partial<BytesOptions> = {},
) {
  return (await simulate(options, bytes)).violations[0];
}

/** Creates a line splitter that passes each line through `spoil`. */
function spoiled(spoil: (line: string) => string[]): () => TransformStream {
  return () => {
    const { writable, readable } = new TextLineStream();
    const spoiler = new TransformStream<string, string>({
      transform(line, controller) {
        for (const other of spoil(line)) controller.enqueue(other);
      },
    });
    return { writable, readable: readable.pipeThrough(spoiler) };
  };
}

Deno.test("every-line: finds lost, repeated and truncated lines", async () => {
  let count = 0;
  for (
    const spoil of [
      (line: string) => ++count % 10 === 0 ? [] : [line],
      (line: string) => ++count % 10 === 0 ? [line, line] : [line],
      (line: string) => [line.slice(0, 100)],
    ]
  ) {
    const violation = await firstViolation({}, { lines: spoiled(spoil) });
    assertEquals(violation?.check, "every-line");
    assertStringIncludes(violation!.text, " from stdin instead of ");
  }
});

Deno.test("every-line: finds a process that exits without a reason", async () => {
  const failing = () => {
    const { writable, readable } = new TextLineStream();
    let count = 0;
    const failure = new TransformStream<string, string>({
      transform(line, controller) {
        if (++count > 9) throw new Error("x");
        controller.enqueue(line);
      },
    });
    return { writable, readable: readable.pipeThrough(failure) };
  };
  const violation = await firstViolation({}, { lines: failing });
  assertEquals(violation?.check, "every-line");
  assertStringIncludes(
    violation!.text,
    "the process ended with exit code 1 although nothing asked it to end",
  );
});

Deno.test("every-line: finds a process that doesn't exit", async () => {
  const violation = await firstViolation({
    nodeClass: class extends Node {
      override close(): Promise<void> {
        return new Promise(() => {});
      }
    },
  });
  assertEquals(violation?.check, "every-line");
  assertStringIncludes(violation!.text, "the process did not end after ");
});

Deno.test("bad-input: finds a wrong number of invalid lines", async () => {
  const faults = [{ kind: "corruption", at: 0, until: 1e4, probability: 0.5 }];
  const options = { faults } as Partial<SimulationOptions>;
  const { violations, counts } = await simulate(options, {
    maxLineBytes: 300,
  });
  assertEquals(violations, []);
  assert(counts.garbled > 3);
  const violation = await firstViolation({
    ...options,
    nodeClass: class extends Node {
      override stats() {
        const stats = super.stats();
        return { ...stats, invalid_lines: stats.invalid_lines - 1 };
      }
    },
  });
  assertEquals(violation?.check, "bad-input");
});

Deno.test("bytes: an undefined option selects its default", async () => {
  const { hash } = await simulate({ bytes: {} });
  for (const name of ["lines", "maxLineBytes", "maxOutputBytes"]) {
    const result = await simulate({ bytes: { [name]: undefined } });
    assertEquals(result.hash, hash, name);
  }
});
