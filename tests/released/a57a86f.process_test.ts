/**
 * The exports, command lines, tasks and projects that commit a57a86f added still
 * work. `released.process_test.ts` covers those of fc372aa, and has the rules for changes.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { readArguments } from "../../lib/commands/test_options.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { Project } from "../support/project.ts";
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

test("a57a86f: gyre up, ask and playground know their flags, and wrong ones keep their exit codes", async () => {
  const cluster = "--nats 127.0.0.1:1 --cluster c --user u";
  const cases = {
    [`up lin-kv ${cluster} --nodes a,b --only a --new --help -- --journal j`]:
      0,
    [`ask n1 read key=x ${cluster} -h`]: 0,
    "playground --build --output p.html --port 0 --help": 0,
    "up --nope": 2,
    "test --nope": 254,
  };
  for (const [line, expected] of Object.entries(cases)) {
    const main = [Deno.execPath(), "run", "--quiet", "-A", "main.ts"] as const;
    const said = await outcome([...main, ...line.split(" ")], { cwd: root });
    assertEquals(said.code, expected, `${line}: ${said.stderr}`);
  }
});

Deno.test("a57a86f: tasks exist", () => {
  const tasks = [
    ...["test:nats", "test:projects", "test:verdicts"],
    ...["bench:nats", "bench:growth", "bench:test"],
  ];
  assertEquals(tasks.filter((name) => !(name in config.tasks)), []);
});

test("a57a86f: the tasks of a project that deno task new made still run", async () => {
  await using project = new Project();
  const read = (name: string) =>
    Deno.readTextFileSync(new URL(name, import.meta.url));
  const checkout = relative(project.dir, fileURLToPath(root)).replaceAll(
    "\\",
    "/",
  );
  project.write(
    "deno.json",
    read("project.json").replaceAll("../..", checkout),
  );
  project.write("node.ts", read("counter.ts"));
  const sim = await project.deno(["task", "sim", "--seed", "1", "--ops", "20"]);
  assertStringIncludes(sim.stdout, "\npass; ", sim.stderr);
  const compile = await project.deno([
    "task",
    "compile",
    "--runtime=npm",
    "--help",
  ]);
  assertEquals(compile.code, 0, compile.stderr);
});
