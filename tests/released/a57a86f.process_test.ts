/**
 * The exports, command lines, tasks and projects that commit a57a86f added still
 * work. `released.process_test.ts` covers those of fc372aa, and has the rules for changes.
 */
import { assert, assertEquals } from "@std/assert";
import { readArguments } from "../support/test_command.ts";
import { test } from "../support/permissions.ts";

Deno.test("a57a86f: exports exist", async () => {
  // A missing value fails the import, and a missing type fails the type check.
  const added = await import("./exports/a57a86f.ts");
  assertEquals(typeof added.connect, "function");
});

/** Reads a command line of `gyre test`. */
function testCommand(line: string) {
  const command = readArguments(["--bin", Deno.execPath(), ...line.split(" ")]);
  assert(command !== "help");
  return command;
}

test("a57a86f: the flags of gyre test keep their meaning", () => {
  const { options, testCount } = testCommand(
    "-w kafka --node-count 2 --time-limit 1.5 --rate 7 --concurrency 2n --latency 10 " +
      "--latency-dist uniform --nemesis partition,kill --nemesis-interval 2 --topology tree4 " +
      "--availability total --consistency-models read-committed --key-count 3 " +
      "--max-txn-length 2 --max-writes-per-key 5 --log-stderr --log-net-send " +
      "--log-net-recv --test-count 6 --seed 1 --seed 9 one -- --two",
  );
  const expected = {
    workload: "kafka",
    args: ["one", "--two"],
    nodeIds: ["n0", "n1"],
    concurrency: 4,
    timeLimitMs: 1500,
    rate: 7,
    latency: { distribution: "uniform", meanMs: 10 },
    nemesis: ["partition", "kill"],
    nemesisIntervalMs: 2000,
    topology: "tree4",
    availability: 1,
    consistencyModels: ["read-committed"],
    ...{ keyCount: 3, maxTxnLength: 2, maxWritesPerKey: 5 },
    ...{ logStderr: true, logNetSend: true, logNetRecv: true, seed: 9 },
  };
  assertEquals<unknown>(options, { ...options, ...expected });
  assertEquals(testCount, 6);
});

test("a57a86f: gyre test keeps its defaults, and accepts Maelstrom's other flags", () => {
  const { options, ignored } = testCommand(
    "--nodes a,b -n c --node d --username u --password p --no-ssh --logging-json " +
      "--strict-host-key-checking --ssh-private-key k --leave-db-running",
  );
  const expected = {
    workload: "lin-kv",
    nodeIds: ["a", "b", "c", "d"],
    ...{ concurrency: 4, timeLimitMs: 60_000, rate: 5 },
    latency: { distribution: "constant", meanMs: 0 },
    ...{ nemesis: [], nemesisIntervalMs: 10_000, topology: "grid" },
    consistencyModels: ["strict-serializable"],
    ...{ keyCount: 10, maxTxnLength: 4, maxWritesPerKey: 16 },
  };
  assertEquals<unknown>(options, { ...options, ...expected });
  assertEquals(ignored.length, 7);
});
