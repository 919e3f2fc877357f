/**
 * Programs written for commit fc372aa run unchanged: the examples of its
 * documentation, all exports, the options of `gyre` and the names of the tasks.
 *
 * Don't change the files in `released/` to make a test pass. If a wrong result was
 * fixed on purpose, change the expectation and say why in the file. Its journals
 * and links have tests of their own: `journals.process_test.ts`, `first_links.slow.ts`.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { pnCounterWorkload, Simulation } from "@gyre/node/sim";
import { readCommandLine } from "../../lib/core/stdio/program.ts";
import { SUBCOMMANDS } from "../../lib/commands/nodes.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";
import { setUp, workload } from "./counter.ts";

/** Examples that check their own results. `deno check` covers the literal paths. */
const EXAMPLES = {
  gossip: () => import("./gossip.ts"),
  intervention: () => import("./intervention.ts"),
  journal: () => import("./journal.ts"),
  quorum: () => import("./quorum.ts"),
  replica: () => import("./replica.ts"),
  retry: () => import("./retry.ts"),
  service: () => import("./service.ts"),
  shrink: () => import("./shrink.ts"),
  unit_test: () => import("./unit_test.ts"),
  workload: () => import("./workload.ts"),
};

for (const [name, run] of Object.entries(EXAMPLES)) {
  Deno.test(`released example: ${name}`, async () => void await run());
}

Deno.test("released exports exist", async () => {
  const entries = await Promise.all([
    import("./exports/journal.ts"),
    import("./exports/node.ts"),
    import("./exports/sim.ts"),
    import("./exports/stdio.ts"),
    import("./exports/testing.ts"),
  ]);
  // A missing value fails the import, and a missing type fails the type check.
  for (const entry of entries) assert(Object.keys(entry).length > 0);
});

Deno.test("released example: the counter passes its simulation", async () => {
  assertEquals(workload, "pn-counter");
  const result = await new Simulation({
    seed: 1,
    setUp,
    workload: pnCounterWorkload,
    faults: ["loss", "slow", "partition", "pause", "crash"],
  }).run();
  assertEquals(result.outcome, "pass", result.reasons.join());
});

/** Runs a program with messages on its stdin. Returns the bodies of its messages. */
async function converse(
  args: string[],
  ...bodies: Record<string, unknown>[]
): Promise<Record<string, unknown>[]> {
  const init = { type: "init", node_id: "n1", node_ids: ["n1"] };
  const input = [init, ...bodies].map((body, i) =>
    JSON.stringify({
      src: "c1",
      dest: "n1",
      body: { ...body, msg_id: i + 1 },
    }) + "\n"
  ).join("");
  const command = [Deno.execPath(), "run", "--quiet", ...args] as const;
  const { code, stdout, stderr } = await outcome(command, { cwd: root, input });
  assertEquals(code, 0, stderr);
  return stdout.trimEnd().split("\n").map((line) => JSON.parse(line).body);
}

test("released program: proxy", async () => {
  const [initialized, request, reply] = await converse(
    [
      "tests/released/proxy.ts",
      ...["--rpc-timeout", "1000", "--first-msg-id", "7"],
      ...["--log-level", "error"],
    ],
    { type: "read", key: "x" },
  );
  assertEquals(initialized, { type: "init_ok", in_reply_to: 1, msg_id: 7 });
  assertEquals(request, { type: "read", key: "x", msg_id: 8 });
  // The input has ended, so lin-kv can't reply.
  assertEquals([reply!["type"], reply!["in_reply_to"]], ["error", 2]);
});

test("released program: a program with several nodes runs the chosen one", async () => {
  const [, added, read] = await converse(
    ["tests/released/several_nodes.ts", "counter"],
    { type: "add", delta: -2 },
    { type: "read" },
  );
  assertEquals(added!["type"], "add_ok");
  assertEquals(read!["value"], -2);
});

Deno.test("released options of gyre are accepted", async () => {
  const raft = ["--election-timeout=400", "--heartbeat=50"];
  for (
    const args of [
      ["--rpc-timeout=2000", "--reap-interval=100", "--max-pending=1000000"],
      ["--max-running=100000", "--max-line-bytes=16777216", "--first-msg-id=0"],
      ["callbacks", "--first-msg-id=random", "--log-level=debug"],
      ["broadcast", "--aim=thrift"],
      ["broadcast", "--aim", "speed"],
      ["kafka", "--log=gossip"],
      ["kafka", "--log=raft", ...raft],
      ["txn-rw-register", "--on=gossip"],
      ["txn-rw-register", "--on=raft", ...raft],
      ["txn-list-append", ...raft],
      ["lin-kv", "--request-timeout=2000", ...raft],
      ...["echo", "unique-ids", "g-set", "g-counter", "pn-counter"]
        .map((name) => [name]),
    ]
  ) {
    const result = await readCommandLine(SUBCOMMANDS, args, { name: "gyre" });
    assert("setUp" in result, args.join(" "));
  }
  for (const args of [["--help"], ["-h"], ["help", "kafka"], ["--version"]]) {
    const about = { name: "gyre", version: "0.1.0" };
    const result = await readCommandLine(SUBCOMMANDS, args, about);
    assert("text" in result);
    assertStringIncludes(result.text, "gyre");
  }
});

test("released options of deno task sim are accepted", async () => {
  const directory = Deno.makeTempDirSync({ prefix: "gyre-released-" });
  const { code, stdout, stderr } = await outcome([
    ...[
      Deno.execPath(),
      "run",
      "--quiet",
      "-A",
      "lib/commands/sim/cli.ts",
    ] as const,
    ...["--node", "tests/released/counter.ts", "--seed", "42", "--twice"],
    ...["--nodes", "3", "--needs", "2", "--ops", "60", "--topology", "grid"],
    ...["--workload", "pn-counter", "--faults", "loss,slow", "--bytes", "no"],
    ...["--only-faults", "0", "--only-ops", "0-50", "--log-level", "error"],
    ...["--trace", `${directory}/run.jsonl`],
    ...["--diagram", `${directory}/run.svg`, "--only-nodes", "n0,n1"],
    ...["--from", "0", "--to", "9000"],
    ...["--shrink-seconds", "0", "--stall-seconds", "30"],
  ], { cwd: root });
  assertEquals(code, 0, stdout + stderr);
  assert(Deno.statSync(`${directory}/run.jsonl`).size > 0);
  assert(Deno.statSync(`${directory}/run.svg`).size > 0);
  Deno.removeSync(directory, { recursive: true });
});
