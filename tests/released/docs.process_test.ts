/**
 * The names, command lines and examples in the user docs of commit f8e3e4a1 still
 * work. `docs.slow.ts` checks their types.
 *
 * Change a frozen file only to apply an upgrade step of the changelog, and mark
 * the change with a comment.
 */
import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import config from "../../deno.json" with { type: "json" };
import {
  isChallengeWord,
  singleRequest,
} from "../../lib/commands/challenges/arguments.ts";
import { SUBCOMMANDS } from "../../lib/commands/nodes.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { readNodeSearch } from "../../lib/commands/sim/node_options.ts";
import { readCommandLine } from "../../lib/core/stdio/program.ts";
import { CHALLENGES } from "../../lib/testing/maelstrom/challenges.ts";
import * as sim from "../../lib/testing/sim/mod.ts";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { parseFlags, parseWithoutHelp } from "../../lib/util/command_line.ts";
import { COMMAND_LINES } from "../support/command_lines.ts";
import {
  hasPermissions,
  temporaryFolder,
  test,
} from "../support/permissions.ts";
import { Project } from "../support/project.ts";
import { readFromRoot, root } from "../support/root.ts";
import { succeed } from "../support/succeed.ts";
import { testCommand } from "../support/test_command.ts";
import { filesIn, writeModules } from "./frozen.ts";

/** The examples that solve a built-in workload. */
const WORKLOADS: Readonly<Record<string, sim.Workload>> = {
  "node.ts": sim.uniqueIdsWorkload,
  "broadcast.ts": sim.broadcastWorkload,
  "gossip.ts": sim.broadcastWorkload,
  "kafka.ts": sim.kafkaWorkload,
  "sum.ts": sim.gCounterWorkload,
  "counter.ts": sim.pnCounterWorkload,
  "replica.ts": sim.pnCounterWorkload,
};

const folder = temporaryFolder();

for (const [name, code] of hasPermissions ? writeModules(folder) : []) {
  const load = () => import(pathToFileURL(join(folder, name)).href);
  if (code.includes("Deno.exit(")) continue; // a program would end the tests
  if (code.includes("Deno.test(")) {
    await load();
    continue;
  }
  test(`released docs: ${name} runs`, async () => {
    const { setUp, workload: own } = await load();
    if (setUp === undefined) return;
    const workload = WORKLOADS[name] ?? own;
    if (workload === undefined) return await new TestNode(setUp).advance(1000);
    const options = { seed: 1, nodes: 3, operations: 20, setUp, workload };
    const { outcome, reasons } = await new sim.Simulation(options).run();
    assertEquals(outcome, "pass", reasons.join("; "));
  });
}

/** Returns the words of each command line in `commands.txt`. */
function readCommands(): string[][] {
  return readFromRoot("tests/released/commands.txt")
    .replaceAll("\\\n", "")
    .split("\n")
    .filter((line) => /^\w/.test(line))
    .flatMap((line) => expandChoices(line.split(/ +/)));
}

/** Turns `a b|c` into `a b` and `a c`. */
function expandChoices([first, ...rest]: string[]): string[][] {
  if (first === undefined) return [[]];
  return first.split("|").flatMap((word) =>
    expandChoices(rest).map((others) => [word, ...others])
  );
}

/** Throws unless `gyre` accepts the arguments, as those of a command or a node. */
async function parseGyre(args: string[]): Promise<void> {
  const [name = "", ...others] = args;
  const command = COMMAND_LINES[name];
  if (command === undefined) {
    await readCommandLine(SUBCOMMANDS, args, { name: "gyre", version: "0" });
    return;
  }
  const parsed = parseFlags(command, others);
  if (parsed === "help") return;
  const { positionals, rest, given } = parsed;
  for (const word of positionals.filter(isChallengeWord)) {
    assert(word === "all" || CHALLENGES.has(word), `no challenge ${word}`);
  }
  // `gyre sim` checks the values of these flags only when it plans a search.
  if (name === "sim" && ["workload", "faults"].includes(given.join())) {
    await readNodeSearch(singleRequest(parseWithoutHelp(SIM, others), others));
  }
  const startsOwnNodes = name === "up"
    ? positionals.length > 0
    : others.includes("dist/gyre");
  if (startsOwnNodes) await parseGyre([...positionals, ...rest]);
}

/** Throws unless the task exists and accepts the arguments. */
async function parseTask([name = "", ...args]: string[]): Promise<void> {
  const tasks: Record<string, { command: string }> = config.tasks;
  const task = tasks[name];
  assert(task, `no task ${name}`);
  if (args.length === 0) return;
  if (name === "start") return await parseGyre(args);
  if (name === "test") return assert(existsSync(new URL(args[0]!, root)));
  // A script refuses an unknown flag before it prints its help.
  const script = task.command.split(" ").at(-1)!;
  await succeed([Deno.execPath(), "run", "-A", script, ...args, "--help"]);
}

test("released docs: each command line is accepted", async () => {
  const refusals: string[] = [];
  for (const words of readCommands()) {
    // Gyre also stands in for the program `maelstrom`.
    const parsing = words[0] === "deno"
      ? parseTask(words.slice(2))
      : parseGyre(words.slice(1));
    await parsing.catch((error) =>
      refusals.push(`${words.join(" ")}: ${error.message}`)
    );
  }
  assertEquals(refusals, []);
});

test("released docs: the flags of gyre test keep their meaning", () => {
  const { options, testCount } = testCommand(
    `-w kafka --node-count 2 --time-limit 1.5 --rate 7 --concurrency 2n --latency 10
    --latency-dist uniform --nemesis partition,kill --nemesis-interval 2 --topology tree4
    --availability total --consistency-models read-committed --key-count 3
    --max-txn-length 2 --max-writes-per-key 5 --log-stderr --log-net-send
    --log-net-recv --test-count 6 --seed 9 one`.split(/\s+/),
  );
  const expected = {
    ...{ workload: "kafka", args: ["one"], nodeIds: ["n0", "n1"] },
    ...{ concurrency: 4, timeLimitMs: 1500, rate: 7, topology: "tree4" },
    latency: { distribution: "uniform", meanMs: 10 },
    ...{ nemesis: ["partition", "kill"], nemesisIntervalMs: 2000 },
    ...{ availability: 1, consistencyModels: ["read-committed"] },
    ...{ keyCount: 3, maxTxnLength: 2, maxWritesPerKey: 5 },
    ...{ logStderr: true, logNetSend: true, logNetRecv: true, seed: 9 },
  };
  assertEquals<unknown>(options, { ...options, ...expected });
  assertEquals(testCount, 6);
});

test("a released project that links to the clone gets its own versions of @std from set-up", async () => {
  await using project = new Project();
  const { links: _, ...settings } = JSON.parse(
    filesIn("projects.txt").get("linked/deno.json")!,
  );
  project.write("deno.json", JSON.stringify(settings));
  project.write(
    "main.ts",
    'import "@std/assert"; import "@std/streams/text-line-stream";',
  );
  await project.script("setup.ts", ".", "--no-wait");
  const { code, stderr } = await project.deno(["run", "main.ts"]);
  assertEquals(code, 0, stderr);
});
