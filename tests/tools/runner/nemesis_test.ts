import { assert, assertEquals } from "@std/assert";
import type { Fault } from "../../../lib/testing/trace/fault.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { drawPartition, Nemesis } from "../../../lib/tools/runner/nemesis.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import { ScriptedNemesis } from "../../../lib/tools/runner/scripted_nemesis.ts";
import { Random } from "../../../lib/util/random.ts";
import { optionsOf } from "../../support/runner/records.ts";

const FIVE = ["a", "b", "c", "d", "e"];

/** Returns the nemesis's actions, if each of its draws is in the middle or at the end of its range. */
async function actionsOf(
  changes: Partial<TestOptions>,
  stopMs: number,
  restartMs = 10,
) {
  const time = new VirtualTime();
  const actions: string[] = [];
  const note = (action: string) => (node: string) =>
    void actions.push(`${time.nowUs() / 1000} ${action} ${node}`);
  const random = {
    fraction: () => 0.5,
    int: (n: number) => n - 1,
    shuffle: (all: unknown) => all,
    pick: ([first]: unknown[]) => first,
  };
  const options = optionsOf("1", {
    nodeIds: FIVE,
    timeLimitMs: 100_000,
    nemesisIntervalMs: 1000,
    ...changes,
  });
  const nemesis = new Nemesis(options, time, random as unknown as Random, {
    partition: (drops) =>
      note("partition")(Object.keys(drops).length > 0 ? "on" : "off"),
    kill: note("kill"),
    pause: note("pause"),
    resume: note("resume"),
    restart: (node) => (note("restart")(node), time.sleep(restartMs)),
  });
  nemesis.start();
  await time.sleep(stopMs);
  await nemesis.stop();
  note("stopped")("all");
  nemesis.heal();
  await time.sleep(100_000);
  return actions;
}

Deno.test("the nemesis kills at most a minority, and stops only when all nodes run", async () => {
  assertEquals(await actionsOf({ nemesis: ["kill"] }, 2600), [
    "500 kill a",
    "500 kill b",
    "1500 restart a",
    "1500 restart b",
    "2500 kill a",
    "2500 kill b",
    "2600 restart a",
    "2600 restart b",
    "2610 stopped all",
  ]);
});

Deno.test("the nemesis spares nodes that are restarting", async () => {
  assertEquals(
    (await actionsOf({ nemesis: ["kill"] }, 2600, 5000)).slice(4, 6),
    ["2500 kill c", "2500 kill d"],
  );
});

Deno.test("a pause lasts at most 4 s, and a kill at most half of the time that is left", async () => {
  const slow = { nodeIds: ["a"], nemesisIntervalMs: 60_000 };
  assertEquals(await actionsOf({ ...slow, nemesis: ["pause"] }, 70_000), [
    "25000 pause a",
    "29000 resume a",
    "70000 stopped all",
  ]);
  assertEquals(await actionsOf({ ...slow, nemesis: ["kill"] }, 70_000), [
    "25000 kill a",
    "62500 restart a",
    "70000 stopped all",
  ]);
});

Deno.test("partitions take turns with calm, until they are healed, and need two nodes", async () => {
  assertEquals(await actionsOf({ nemesis: ["partition"] }, 2500), [
    "0 partition on",
    "1000 partition off",
    "2000 partition on",
    "2500 stopped all",
    "2500 partition off",
  ]);
  assertEquals(await actionsOf({ nemesis: ["partition"], nodeIds: ["a"] }, 1), [
    "1 stopped all",
  ]);
});

Deno.test("Maelstrom's four partitions are drawn, unless they cut nothing", () => {
  const choices = (nodes: string[]) =>
    drawPartition(
      nodes,
      { pick: (all: unknown) => all } as Random,
    ) as unknown as Record<string, string[]>[];
  const ofSeven = choices([...FIVE, "f", "g"]);
  assertEquals(
    [ofSeven.length, ofSeven[3]?.["b"], ofSeven[3]?.["c"]],
    [4, ["c", "d", "e", "f", "g"], ["a", "b"]],
  );
  assert(
    choices(["a", "b"]).every((drops) =>
      Object.values(drops).flat().length > 0
    ),
  );
});

async function scriptedActions(faults: Fault[], stopMs: number) {
  const time = new VirtualTime();
  const actions: string[] = [];
  const note = (action: string) => (node: string) =>
    void actions.push(`${time.nowUs() / 1000} ${action} ${node}`);
  const options = { ...optionsOf("1"), script: { requests: [], faults } };
  const nemesis = new ScriptedNemesis(options, time, new Random(0, ""), {
    partition() {},
    setClock() {},
    kill: note("kill"),
    pause: note("pause"),
    resume: note("resume"),
    restart: (node) => (note("restart")(node), time.sleep(10)),
  });
  nemesis.start();
  await time.sleep(stopMs);
  await nemesis.stop();
  note("stopped")("all");
  await time.sleep(1000);
  return actions;
}

const onNode = (
  kind: "pause" | "crash",
  node: string,
  at: number,
  until: number,
) => ({ kind, node, at, until });

Deno.test("a scripted node resumes when its last pause ends, and no fault begins after the stop", async () => {
  const drift = { kind: "drift", node: "a", rate: 2, at: 0, until: 9 } as const;
  const faults = [
    drift,
    onNode("pause", "a", 1, 3),
    onNode("pause", "a", 2, 4),
    onNode("pause", "b", 3, 9),
    onNode("pause", "a", 7, 8),
  ];
  assertEquals(await scriptedActions(faults, 6), [
    "1 pause a",
    "2 pause a",
    "3 pause b",
    "4 resume a",
    "6 resume b",
    "6 stopped all",
  ]);
});

Deno.test("a script spares a node until it has restarted, and its stop waits for that", async () => {
  const faults = [
    onNode("crash", "a", 1, 2),
    onNode("pause", "a", 11, 12),
    onNode("crash", "a", 13, 99),
  ];
  assertEquals(await scriptedActions(faults, 20), [
    "1 kill a",
    "2 restart a",
    "13 kill a",
    "20 restart a",
    "30 stopped all",
  ]);
});
