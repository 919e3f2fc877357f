/** `deno task sim`: options, exit codes, files. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { plan } from "../../../lib/tools/search/nodes/plan.ts";
import { diagram } from "../../../lib/testing/sim/mod.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { test } from "../../support/permissions.ts";
import {
  directory,
  ECHO,
  lib,
  sim,
  simFile,
  simWithoutScript,
  write,
} from "./sim_task.ts";
import { byForm } from "../../support/form.ts";

const FEW_OPS = byForm(["--ops", "20"], []);

test("sim: a seed gives the same output, --trace and --diagram each time", async () => {
  const run = async (name: string) => {
    const trace = `${directory}/${name}.jsonl`;
    const picture = `${directory}/${name}.svg`;
    const options = ["--seed", "7", "--workload", "callbacks", "--ops", "20"];
    const result = await sim(
      ...options,
      "--trace",
      trace,
      "--diagram",
      picture,
    );
    assertEquals([result.code, result.stderr], [0, ""]);
    return [
      result.stdout,
      Deno.readTextFileSync(trace),
      Deno.readTextFileSync(picture),
    ] as const;
  };
  const [one, another] = await Promise.all([run("a"), run("b")]);
  assertEquals(one, another);
  const [stdout, trace, picture] = one;
  const lines = trace.trimEnd().split("\n");
  assertStringIncludes(stdout, "Seed 7: workload callbacks");
  assertStringIncludes(stdout, `${lines.length} events, hash `);
  assertEquals(picture, diagram(lines));
});

test("sim: --seeds prints the totals of all seeds", async () => {
  const { code, stdout } = await sim(
    ...["--seeds", "6", "--ops", "100", "--faults", "loss,pause"],
    ...byForm(["--workload", "broadcast", "--nodes", "2"], []),
  );
  assertEquals(code, 0, stdout);
  assert(
    /^Seeds from (\d+): .* task sim --ops 100 .* --seed \1 --seeds 6\n/m.test(
      stdout,
    ),
    stdout,
  );
  const lines = stdout.trimEnd().split("\n");
  for (const line of [lines[0]!, lines.at(-1)!]) {
    assertStringIncludes(line, "Gyre's own nodes");
  }
  assert(/^loss +6 +\d+/m.test(stdout), stdout);
  assert(/^all +6 +\d+/m.test(stdout), stdout);
  assertStringIncludes(stdout, "6 seeds in ");
  assertStringIncludes(stdout, "0 failed, 0 undecided");
  assert(/^messages per operation +operations +all/m.test(stdout), stdout);
  assert(/^latency in ms +count +median +p99 +max/m.test(stdout), stdout);
  assert(!stdout.includes("late reply "), stdout); // only with --sometimes
});

test("sim: --seed prints messages and latencies without a row of totals", async () => {
  const { code, stdout } = await sim(
    ...["--seed", "1", "--workload", "broadcast", "--nodes", "1"],
    ...["--faults", "none", "--ops", "40"],
  );
  assertEquals(code, 0, stdout);
  assertStringIncludes(
    stdout,
    "Seed 1: workload broadcast, 1 node, 40 operations\n",
  );
  assertStringIncludes(stdout, "broadcast until all know");
  assert(!/^all/m.test(stdout), stdout);
  assert(/^pass; \d+ events, hash [0-9a-f]{16}$/m.test(stdout), stdout);
});

test("sim: --sometimes lists rare events that never happened and exits with 1", async () => {
  const options = ["--seed", "1", "--workload", "echo", "--faults", "none"];
  assertEquals((await sim(...options)).code, 0);
  const { code, stdout } = await sim(...options, "--sometimes");
  assertEquals(code, 1);
  assert(
    /^rare events +count\nreply on the deadline +0$/m.test(stdout),
    stdout,
  );
  assertStringIncludes(
    stdout,
    "Rare events that never happened in 1 seed: reply on the",
  );
});

test("sim: --node runs a module's export `setUp` or its default export", async () => {
  const counter = (start: string, echo: string) =>
    `${start} (node: any) { node.on("echo", ({ body }: any) => ({ echo: ${echo} })); }`;
  const run = (file: string, ...options: string[]) =>
    sim(
      "--node",
      file,
      "--workload",
      "echo",
      "--seed",
      "1",
      ...FEW_OPS,
      ...options,
    );
  for (const start of ["export default function", "export function setUp"]) {
    const file = write(start, counter(start, "body.echo"));
    const { code, stdout } = await run(file, "--seeds", "2");
    assertEquals(code, 0, stdout);
  }
  const file = write("one", counter("export default function", "1"));
  const { code, stdout } = await run(file);
  assertEquals(code, 1);
  assertStringIncludes(stdout, "came back as 1");
  assertStringIncludes(stdout, `--node ${quoted(file)}`);
  const wrong = await run(write("no node", "export const x = 1;"));
  assertEquals(wrong.code, 2);
  assertStringIncludes(wrong.stderr, "must export a function 'setUp'");
});

test("sim: --workload overrides the module's export `workload`, and one of them is required", async () => {
  const run = (name: string, more: string, ...options: string[]) => {
    const text = `import { echo } from "${lib}mod.ts"; export default echo;`;
    const file = write(name, `${text} ${more}`);
    return sim("--node", file, "--seed", "1", "--ops", "40", ...options);
  };
  const isEcho = 'export const workload = "echo";';
  const { code, stdout } = await run("says echo", isEcho);
  assertStringIncludes(stdout, "Seed 1: workload echo, ");
  assertEquals(code, 0, stdout);
  const other = await run("overruled", isEcho, "--workload", "unique-ids");
  assertStringIncludes(other.stdout, "Seed 1: workload unique-ids, ");
  for (
    const [name, more, reason] of [
      [
        "says nothing",
        "",
        "it exports no 'workload': use --workload NAME",
      ],
      [
        "says toString",
        'export const workload = "toString";',
        "there is no workload 'toString': use",
      ],
    ] as const
  ) {
    const wrong = await run(name, more);
    assertEquals(wrong.code, 2);
    assertStringIncludes(wrong.stderr, reason);
  }
});

test("sim: --twice detects a seed that gives different runs", async () => {
  const file = write(
    "dice",
    `export default (node: any) => node.on("generate", () => ({ id: Math.random() }));`,
  );
  const options = [...["--node", file, "--workload", "unique-ids"], ...[
    "--seed",
    "1",
    "--ops",
    "20",
  ]];
  assertEquals((await sim(...options)).code, 0);
  const { code, stdout } = await sim(...options, "--twice");
  assertEquals(code, 1);
  assert(
    / fails: repeatable: the traces of two runs differ from event \d+ on\.\n[^]*\n +first +\{.*"id":0.*\n +second \{.*"id":0/m
      .test(stdout),
    stdout,
  );
});

test("sim: a failure that doesn't repeat is not shrunk", async () => {
  const { code, stdout, stderr } = await simFile(
    "first time",
    `let nodes = 0;
    export default (node: any) => {
      const wrong = nodes++ < 2;
      node.on("echo", ({ body }: any) => ({ echo: wrong ? 0 : body.echo }));
    };`,
    ...["--nodes", "2"],
  );
  assertEquals(code, 1, stderr);
  assertStringIncludes(stdout, "\nThe run: ");
  assertStringIncludes(
    stdout,
    "not repeatable: a second run differed, and passed.",
  );
});

test("sim: the report of a failed run names ids read too early and requests without a reply", async () => {
  const { code, stdout } = await simFile(
    "silent",
    `export default (node: any) => {
      const ids = node.nodeIds;
      node.on("echo", () => { ids; });
    };`,
  );
  assertEquals(code, 1);
  assertStringIncludes(stdout, "node.nodeIds was read before init");
  assertEquals(
    stdout.match(/ the handler of "echo" returned nothing: /g)?.length,
    1,
  );
});

test("sim: an unhandled rejection is a violation, with --seed and --seeds", async () => {
  const forgetful = `export default (node: any) =>
    node.on("echo", ({ body: { echo } }: any) => {
      if (echo.endsWith("3")) void Promise.reject(new Error("oops"));
      return { echo };
    });`;
  const [one, many] = await Promise.all([
    simFile("forgetful", forgetful),
    simFile("forgetful many", forgetful, "--seeds", "2"),
  ]);
  assertEquals([one.code, many.code], [1, 1], one.stderr + many.stderr);
  for (const { stdout } of [one, many]) {
    for (
      const line of [
        /^Seed 1( of 2)? fails: unhandled: a promise was rejected that nobody handles: Error: oops; .* \(n\d, [\d.]+ ms, event \d+\)\.$/m,
        / logged: a promise that nobody handles failed: Error: oops\n.* +at .*forgetful.*:3:\d+$/m,
        /Repeat: .* --only-ops 3$/m,
      ]
    ) assert(line.test(stdout), stdout);
  }
});

test("sim: --seeds goes on after a wrong reply, and lists the other failing seeds", async () => {
  const { code, stdout } = await simFile(
    "always wrong",
    `export default (node: any) => node.on("echo", () => ({ echo: "?" }));`,
    ...["--seeds", "4", "--shrink-seconds", "0"],
  );
  assertEquals(code, 1);
  assertStringIncludes(stdout, "\nOther seeds that did not pass: 2, 3, 4\n");
  assertStringIncludes(stdout, "\nSeed 1 of 4 fails: ");
});

test("sim: --shrink-seconds limits shrinking, and 0 disables it", async () => {
  const options = ["--seed", "1", "--workload", "pn-counter"];
  const wrong = [...options, "--faults", "duplication"];
  const [one, none, short] = await Promise.all([
    sim(...wrong),
    sim(...wrong, "--shrink-seconds", "0"),
    sim(...wrong, "--shrink-seconds", "0.001"),
  ]);
  assertStringIncludes(one.stdout, "\nSmallest failing run: 1 node, ");
  assert(!one.stdout.includes("may exist"), one.stdout);
  assertEquals(none.code, 1);
  assert(!none.stdout.includes("Smallest"), none.stdout);
  assertEquals(none.stderr, "");
  assertStringIncludes(
    short.stdout,
    "A smaller run may exist: --shrink-seconds",
  );
});

test("sim: a node that fails under all kinds of faults gets a hint about --faults", async () => {
  const file = write(
    "alone",
    `export function setUp(node: any) {
      const messages: unknown[] = [];
      node.on("topology", () => ({}));
      node.on("broadcast", ({ body }: any) => void messages.push(body.message) ?? {});
      node.on("read", () => ({ messages }));
    }`,
  );
  const run = (...options: string[]) =>
    sim(
      ...["--node", file, "--workload", "broadcast", "--nodes", "2"],
      ...["--seed", "1", "--shrink-seconds", "0", ...FEW_OPS, ...options],
    );
  const [all, many, chosen] = await Promise.all([
    run(),
    run("--seeds", "2"),
    run("--faults", "crash"),
  ]);
  assertEquals([all.code, many.code, chosen.code], [1, 1, 1]);
  const hint = "Maelstrom's challenges have only partitions: ";
  for (const { stdout } of [all, many]) assertStringIncludes(stdout, hint);
  assert(!chosen.stdout.includes(hint), chosen.stdout);
});

test("sim: the last --node is used, so that it overrides the one of a project's task", async () => {
  const text = `export { echo as setUp } from "${lib}mod.ts";`;
  const file = write("second", text);
  const options = ["--node", "missing.ts", "--node", file, ...ECHO];
  const { code, stdout } = await sim(...options, "--ops", "2e1");
  assertEquals(code, 0, stdout);
  assertStringIncludes(stdout, "workload echo, ");
  assertStringIncludes(stdout, ", 20 operations");
});

test("sim: --needs raises the number of nodes that the seed chooses", async () => {
  const { stdout } = await sim(...ECHO, "--needs", "7");
  assertStringIncludes(stdout, "workload echo, 7 nodes");
});

test("sim: a violation exits with 1 and prints a command that runs the shrunk failure", async () => {
  // The counter adds a duplicated request twice.
  const { code, stdout } = await sim(
    ...["--seed", "1", "--workload", "pn-counter", "--faults", "duplication"],
  );
  assertEquals(code, 1, stdout);
  const again = /Repeat: .* task sim (.* --only-ops .*)$/m.exec(stdout)!;
  const shrunk = await sim(...again[1]!.split(" "));
  assertEquals(shrunk.code, 1);
  const left = /^Smallest .*, (\d+) requests?, /m.exec(stdout)!;
  assert(Number(left[1]) <= 10, stdout);
});

test("sim: an invalid option prints one line that names it and exits with 2", async () => {
  const cases: [string[], string][] = [
    [["--sed", "1"], "Unknown option '--sed': did you mean --seed?"],
    [["\u2013-seeds", "1"], "'\u2013-seeds': did you mean --seeds?"],
    [["mine.ts"], "'mine.ts': did you mean --node mine.ts?"],
    [["echo"], "'echo': did you mean --workload echo?"],
    [
      ["--faults", "loss,", "crash"],
      "'crash': separate faults by commas, without spaces",
    ],
    [["--nodes", "0"], "--nodes must be a whole number from 1 to 100, not '0'"],
    [["3c", "--bin="], "--bin is empty"],
    [["--latency", "5"], "--latency needs a challenge or --bin"],
    [["--timing", "5"], "--timing needs --bin"],
    [["9", "--node", "x.ts"], "there is no challenge '9'"],
    [["3c", "--node", "x.ts", "-w", "echo"], "has the workload broadcast"],
    [
      ["4", "--node", "x.ts", "-w", "echo"],
      "challenge 4 has the workload g-counter, not echo",
    ],
    [["--ops", "x"], "--ops must be"],
    [["--faults", "loss,fire"], "not 'fire'"],
    [["--workload", "brodcast"], "'brodcast': did you mean broadcast?"],
    [["--bytes", "maybe"], "--bytes must be one of yes, no, not 'maybe'"],
    [["--only-ops", "1,-2"], "--only-ops must be like 1,4-7 or none, not '-2'"],
    [["--stall-seconds", "0"], "--stall-seconds must be a number from 0.1"],
    [["--minutes", "0"], "--minutes must be a number from 0.01"],
    [["--trace", "x"], "--trace needs one seed: add --seed N"],
    [
      ["--topology", "x"],
      "--topology must be one of grid, line, total, tree4, tree, tree2, tree3, not 'x'",
    ],
    [["--from", "5"], "--from needs --diagram FILE"],
    [
      ["--seed", "1", "--trace", `${directory}/none/x`],
      `--trace can't be written to '${directory}/none/x': ENOENT`,
    ],
    [
      ["--seed", "1", "--diagram", directory],
      `--diagram can't be written to '${directory}': EISDIR`,
    ],
    [["--only-nodes", "n0"], "--only-nodes needs --diagram FILE"],
    [
      ["--seed", "-1"],
      "--seed must be a whole number from 0 to 4503599627370496, not '-1'",
    ],
    [["--seed", "1", "--seed", "2"], "Option '--seed' is given twice"],
    [["--seeds", "5", "--minutes", "1"], "use --minutes or --seeds, not both"],
    [
      ["--needs", "9", "--nodes", "3"],
      "--needs must be at most the number of nodes (3), not 9",
    ],
    [
      ["--from", "100", "--to", "50", "--diagram", "x", "--seed", "1"],
      "--from must not be after --to: 100 is after 50",
    ],
    [
      ["--only-faults", "9999", "--seed", "1"],
      "--only-faults has 9999, but there are faults 0 to",
    ],
    [
      ["--only-ops", "20", "--ops", "2e1", "--seed", "1"],
      "--only-ops has 20, but there are operations 0 to 19",
    ],
    [["--only-ops", "7-4", "--seed", "1"], "or none, not '7-4'"],
    [["--only-faults", "1"], "--only-faults needs one seed: add --seed N"],
    [
      [...["--only-nodes", "n99", "--diagram", `${directory}/x.svg`], ...ECHO],
      `--only-nodes has "n99", but in the trace are c1, `,
    ],
    [["--shrink-seconds", "x"], "--shrink-seconds must be a number from 0"],
    [["--log-level", "all"], "--log-level must be one of error, warn, info"],
    [["--log-level", "info"], "--log-level needs one seed"],
    [["--ops", "1e9"], "--ops must be a whole number from 0 to 1000000, not"],
  ];
  await Promise.all(cases.map(async ([args, text]) => {
    const { code, stdout, stderr } = await simWithoutScript(...args);
    assertEquals(
      [code, stdout.replace(/^This search tests .*\n/, "")],
      [2, ""],
    );
    assertStringIncludes(stderr, text);
    assertEquals(stderr.trimEnd().split("\n").length, 1, stderr);
    assert(stderr.endsWith(" (try --help)\n"), stderr);
  }));
});

test("sim: --help prints the usage", async () => {
  const { code, stdout } = await sim("--help");
  assertEquals(code, 0);
  assertStringIncludes(stdout, "Usage: gyre sim CHALLENGE… [--bin PROGRAM]");
  assertEquals((await sim("--bin", "--help")).stdout, stdout);
});

test("sim: --replay repeats a failing run from its link, with the same hash", async () => {
  const failing = ["--seed", "5", "--workload", "pn-counter"];
  const wrong = [...failing, "--faults", "duplication"];
  const first = await sim(...wrong);
  assertEquals(first.code, 1);
  const [whole, shrunk] = [await sim(...wrong, "--shrink-seconds", "0"), first]
    .map(({ stdout }) => /^Its link: (#\S+)$/m.exec(stdout)![1]!);
  const last = (text: string) => /^fail; \d+ events, hash \w+$/m.exec(text)![0];
  const again = await sim("--replay", whole!);
  assertEquals([again.code, again.stderr], [1, ""]);
  const inProject = await sim("--node", "./node.ts", "--replay", whole!);
  assertEquals(
    [inProject.code, last(inProject.stdout)],
    [1, last(first.stdout)],
  );
  assertStringIncludes(
    inProject.stderr,
    "--node is ignored: --replay runs the link's nodes",
  );
  assertEquals(last(again.stdout), last(first.stdout));
  const smaller = await sim("--replay", `https://example.org/play${shrunk}`);
  assertEquals(smaller.code, 1);
  assertStringIncludes(smaller.stdout, "Seed 5: workload pn-counter, 1 node");
  assertStringIncludes(smaller.stdout, "\nSeed 5 fails: ");
  assertStringIncludes(first.stdout, "n0's final read returned -");
  assertStringIncludes(smaller.stdout, "n0's final read returned -");
});

test("sim: --replay rejects an invalid link and options that the link defines", async () => {
  const { code, stderr } = await sim("--replay", "#1.abc");
  assertEquals(code, 2);
  assertStringIncludes(stderr, "--replay: the link can't be read: it has been");
  const both = await sim("--replay", "#1.abc", "--nodes", "3");
  assertEquals(both.code, 2);
  assertStringIncludes(
    both.stderr,
    "--replay can't be combined with --nodes: the link defines the run",
  );
});

test("sim: a user's node has a low maxPending only with that fault, and a failure names its settings", async () => {
  const file = write(
    "eleven_rpcs",
    `export function setUp(node) {
    node.on("ping", () => ({}));
    node.on("echo", ({ body: { echo } }) => {
      try {
        for (let i = 0; i < 11; i++) node.rpc(node.nodeId, { type: "ping" }, () => {});
      } catch {
        return { echo: "refused" };
      }
      return { echo };
    });
  }`,
  );
  const run = (line: string) =>
    sim(...line.split(" "), "--node", file, "--ops", "3");
  // Gyre's own nodes have the low limit with this seed.
  const own = await plan({ seed: 8, workload: "echo" });
  assertEquals(own.options.nodeOptions?.maxPending, 10);
  assertEquals((await run("-w echo --seed 8 --faults none")).code, 0);
  for (const line of ["-w echo --seed 8", "1 --seed 1"]) {
    const { code, stdout } = await run(`${line} --faults max-pending`);
    assertEquals(code, 1, stdout);
    assertStringIncludes(
      stdout,
      "the nodes had maxPending 10 (default: 1000000).",
    );
  }
  const { stdout } = await run(
    "-w echo --seed 8 --faults max-pending --bytes yes",
  );
  assertStringIncludes(stdout, "maxLineBytes 70000 (default: 16777216)");
});
