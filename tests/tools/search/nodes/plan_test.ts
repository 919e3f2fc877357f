/** The simulations that seeds and flags choose. */
import { assertEquals, assertRejects } from "@std/assert";
import { challengeOptions } from "../../../../lib/tools/search/nodes/challenge.ts";
import { withFloodLimit } from "../../../../lib/tools/search/nodes/flood_limit.ts";
import { toModuleUrl } from "../../../../lib/tools/search/nodes/load.ts";
import {
  errorText,
  ownFrames,
  ownPlace,
} from "../../../../lib/tools/modules/own_frames.ts";
import {
  type Choices,
  plan,
  planReplay,
} from "../../../../lib/tools/search/nodes/plan.ts";
import {
  createRunLink,
  settingsLines,
} from "../../../../lib/tools/search/nodes/run_notes.ts";
import { optionsOf } from "../../../support/runner/records.ts";
import { fingerprint } from "../fingerprint.ts";

const moduleWith = (code: string) =>
  `data:text/javascript,export default () => {};${code}`;
const seeds = (length: number) => [...Array(length).keys()];

async function planned(choices: Partial<Choices>) {
  const {
    workload,
    options: { setUp: _, workload: __, checks: ___, crashes: ____, ...options },
  } = await plan({ seed: 1, ...choices });
  return { workload, ...options };
}

Deno.test("seeds keep their simulations", async () => {
  // One plan follows the other, because Deno would load a module for each at once.
  const fingerprintOf = async (count: number, choices: Partial<Choices>) =>
    fingerprint(
      await Array.fromAsync(
        seeds(count),
        (seed) => planned({ ...choices, seed }),
      ),
    );
  assertEquals(await fingerprintOf(400, {}), "034a3fb8fd01");
  assertEquals(
    await fingerprintOf(150, {
      workload: "lin-kv",
      node: moduleWith(""),
      faults: undefined,
    }),
    "d114e2751342",
  );
  assertEquals(
    await fingerprintOf(150, {
      workload: "echo",
      faults: ["max-pending", "loss"],
      needs: 3,
    }),
    "2fd36a843050",
  );
});

Deno.test("the user's choices replace those of the seed, also in a challenge", async () => {
  const chosen = {
    nodes: 9,
    operations: 7,
    onlyFaults: [1],
    onlyOperations: [2],
  };
  const challenge = { test: optionsOf("3b"), clientsPerNode: 3 };
  for (const choices of [{}, { challenge, node: moduleWith("") }]) {
    const {
      nodes,
      operations,
      onlyFaults,
      onlyOperations,
      bytes,
      nodeOptions,
    } = await planned({
      ...chosen,
      ...choices,
      bytes: true,
      faults: ["max-pending"],
    });
    assertEquals<unknown>(
      { nodes, operations, onlyFaults, onlyOperations },
      chosen,
    );
    assertEquals([bytes !== undefined, nodeOptions?.maxPending], [true, 10]);
  }
  const { bytes, nodeOptions, clientsPerNode, workload } = await planned({
    challenge,
    node: moduleWith(""),
  });
  assertEquals(
    [bytes, nodeOptions, clientsPerNode, workload],
    [undefined, undefined, 3, "broadcast"],
  );
  assertEquals((await planned({ topology: "line" })).topology, "line");
});

Deno.test("a challenge's seeds keep their simulations", () => {
  const drawn = ["3c", "3d --nemesis kill"].flatMap((line) =>
    seeds(20).map((seed) => {
      const choices = { test: optionsOf(line), clientsPerNode: undefined };
      return {
        ...challengeOptions(choices, seed, ["loss"], { strict: false }),
        workload: undefined,
      };
    })
  );
  assertEquals(fingerprint(drawn), "6f0dc1de2f8a");
});

Deno.test("a module needs a set-up function, and a workload that exists", async () => {
  const errorOf = async (node: string) =>
    (await assertRejects(() => planned({ node }), Error)).message;
  assertEquals(
    await errorOf("data:text/javascript,export const setUp = 1"),
    "it must export a function 'setUp', such as export function setUp(node) { node.on(…) }",
  );
  assertEquals(
    await errorOf(moduleWith("")),
    `it exports no 'workload': use --workload NAME, or export const workload = "echo"`,
  );
  assertEquals(
    await errorOf(moduleWith("export const workload = 'constructor'")),
    `there is no workload 'constructor': use --workload NAME, or export const workload = "echo"`,
  );
  assertEquals(
    await errorOf(moduleWith("export const workload = {}")),
    "Invalid 'workload' export: 'workload.generate' must be a function, got undefined",
  );
  assertEquals(
    (await planned({ node: moduleWith("export const workload = 'echo'") }))
      .workload,
    "echo",
  );
});

Deno.test("a link plans the same simulation again", async () => {
  const { workload, faults, options } = await plan({
    seed: 5,
    workload: "echo",
    faults: ["loss"],
  });
  const again = await planReplay(await createRunLink(workload, options));
  assertEquals(
    [again.workload, again.faults, again.options.seed],
    [workload, faults, 5],
  );
});

Deno.test("only settings that differ from their defaults are named", () => {
  const lines = (options: object) =>
    settingsLines({ seed: 0, setUp() {}, ...options });
  assertEquals(
    lines({ nodeOptions: { rpcTimeoutMs: 2000, maxPending: undefined } }),
    [],
  );
  assertEquals(
    lines({
      nodeOptions: { rpcTimeoutMs: 100, reapIntervalMs: 500 },
      bytes: { maxLineBytes: 9 },
    }),
    ["In this run, the nodes had rpcTimeoutMs 100 (default: 2000), reapIntervalMs 500 (default: none) and maxLineBytes 9 (default: 16777216)."],
  );
});

Deno.test("a flood is more steps within a second than the nodes and their requests allow", () => {
  const own = { name: "own", check: () => undefined };
  const { checks } = withFloodLimit({
    seed: 0,
    setUp() {},
    nodes: 2,
    operations: 625,
    checks: () => [own],
  }, 0.0001);
  const [first, limit] = typeof checks === "function" ? checks() : [];
  assertEquals<unknown>(first, own);
  const floods = [0, 0, 0, 0, 1000, 1000, 1000, 1999].map((ms) =>
    limit!.check(new Map(), ms, "n0")
  );
  assertEquals(floods.filter(Boolean), []);
  assertEquals(
    limit!.check(new Map(), 1999, "n0"),
    "the nodes handled more than 4 messages and timers within a second, too many to simulate",
  );
});

Deno.test("an error keeps only the user's frames, with the paths of the originals", () => {
  const frames = [
    "    at f (file:///tmp/gyre-sim-a1/C/a.ts.mjs:3:5)",
    "    at g (file:///p/node_modules/b.js:1:1)",
    "    at h (ext:core:1:1)",
  ];
  const stack = ["Error: \x1b[31mred\x1b[0m", "file:///a.ts:1:1", ...frames]
    .join("\n");
  assertEquals(
    errorText({ stack }).replace("C:", "C"),
    "red\nfile:///a.ts:1:1\n    at f (file:///C/a.ts:3:5)",
  );
  assertEquals([ownFrames(stack).length, ownPlace(frames[0]!)?.line], [1, 3]);
  assertEquals(errorText(null), "null");
});

Deno.test("an error loses a name that helps nobody", () => {
  const stacks = [
    "TypeError: The module's source code could not be parsed: a",
    "TypeError: Module not found a",
    "TypeError: Import a",
    "TypeError: SyntaxError: a",
    "TypeError: a",
  ];
  assertEquals(stacks.map((stack) => errorText({ stack })), [
    "SyntaxError: a",
    "Module not found a",
    "Import a",
    "SyntaxError: a",
    "TypeError: a",
  ]);
});

Deno.test("a module's URL stays as it is", () => {
  assertEquals(toModuleUrl("https://a/b.ts"), "https://a/b.ts");
});
