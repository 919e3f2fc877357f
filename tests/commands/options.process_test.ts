/** From the flags of `gyre test`, `gyre sim` and `gyre leaks` to a task, without running it. */
import { match } from "node:assert/strict";
import { join } from "node:path";
import { assertEquals, assertThrows } from "@std/assert";
import { LEAKS } from "../../lib/commands/leaks/flags.ts";
import { LEAKS_COMMAND } from "../../lib/commands/leaks/main.ts";
import { prepareExperiment } from "../../lib/commands/leaks/prepare.ts";
import { singleRequest } from "../../lib/commands/challenges/arguments.ts";
import { withNodeAsBin } from "../../lib/commands/challenges/node_flag.ts";
import { withArguments } from "../../lib/commands/challenges/raw_arguments.ts";
import { TEST } from "../../lib/commands/test_options/flags.ts";
import { needsBin } from "../../lib/commands/sim/arguments.ts";
import { parseNumbers, SIM } from "../../lib/commands/sim/flags.ts";
import { readNodeSearch } from "../../lib/commands/sim/node_options.ts";
import { readProgramSearch } from "../../lib/commands/sim/program_options.ts";
import { prepareTest } from "../../lib/commands/test/prepare.ts";
import { FAULT_KINDS } from "../../lib/testing/trace/fault.ts";
import { NOT_IN_REAL_TIME } from "../../lib/tools/search/real_time/engine.ts";
import {
  type CommandLine,
  type Flags,
  parseWithoutHelp,
  UsageError,
} from "../../lib/util/command_line.ts";
import { quoted } from "../../lib/tools/util/shell.ts";
import { test } from "../support/permissions.ts";
import { replaced } from "../support/replaced.ts";
import { GO, inFolder } from "../support/commands/folder.ts";
import { fakeWorkshop, refusal, refusals, words } from "./helpers.ts";

const DENO = Deno.execPath();
const LACK = { reason: "there is no tracer", step: "get one" };

function requestFrom<T extends Flags>(
  line: CommandLine<T>,
  args: string[],
  bin?: string,
) {
  const all = bin ? withArguments(args, ["--bin", bin]) : args;
  return singleRequest(
    parseWithoutHelp(line, all),
    all,
    line.name === TEST.name,
  );
}

async function prepared(line: string, bin = DENO) {
  const { workshop, calls } = fakeWorkshop();
  const task = await prepareTest(requestFrom(TEST, words(line), bin), workshop);
  return {
    ...task,
    ...task.options,
    calls: calls.map((text) => text.replace(quoted(bin), "BIN")),
  };
}

test("test: the flags have Maelstrom's defaults", async () => {
  const {
    test: { bin: _, named, date: __, ...options },
    count,
    processes,
    name,
  } = await prepared("");
  assertEquals(options, {
    workload: "lin-kv",
    workloadFile: undefined,
    args: [],
    pace: undefined,
    nodeIds: ["n1", "n2", "n3", "n4", "n5"],
    concurrency: 5,
    timeLimitMs: 60000,
    recoveryMs: 10000,
    rate: 5,
    latency: { distribution: "constant", meanMs: 0 },
    nemesis: [],
    nemesisIntervalMs: 10000,
    topology: "grid",
    availability: undefined,
    consistencyModels: ["strict-serializable"],
    keyCount: 10,
    maxTxnLength: 4,
    maxWritesPerKey: 16,
    logStderr: false,
    logNetSend: false,
    logNetRecv: false,
    seed: undefined,
    failFast: false,
    stopsIfMalformed: false,
  });
  assertEquals(
    [named, count, processes, name],
    [{ bin: DENO, args: [] }, 1, 5, "lin-kv"],
  );
});

test("test: wrong flags are refused with a fix", async () => {
  const lines = [
    "--real-time --virtual-time",
    "--date 2020-01-01",
    "1 --nodes 3",
    "--nodes a,a",
    "--nodes c1",
    "--nodes lin-kv",
    "echo",
    "-w echo --nemesis partition pause",
    "-w callbacks --nemesis partition",
    "--concurrency 0",
    "--concurrency 2nn",
    "--concurrency 100001",
    "--env 1A=b",
    "--env A=[hidden]",
    "1 --samples x",
    "--samples x -w echo",
  ];
  assertEquals(await refusals(lines, (args) => prepared(args.join(" "))), [
    "use --real-time or --virtual-time, not both",
    "--date needs --virtual-time",
    "'3' is not a list of node ids: did you mean --node-count 3?",
    "two nodes have the same id: a, a",
    "a node can't have the id 'c1': c1, c2, … are clients, and services have their own names. Use n1, n2, …",
    "a node can't have the id 'lin-kv': c1, c2, … are clients, and services have their own names. Use n1, n2, …",
    "'echo' would be an argument for the program: did you mean -w echo?",
    "separate faults by commas, without spaces: --nemesis partition,pause",
    "the workload callbacks can't be checked with --nemesis: leave it out",
    "--concurrency must be a number of clients, such as 10, or 2n for two per node, not '0'",
    "--concurrency must be a number of clients, such as 10, or 2n for two per node, not '2nn'",
    "--concurrency must be at most 100000 clients, not 100001",
    "--env must have the form NAME=VALUE, got '1A=b'",
    "--env A: replace [hidden] with the value, which reports hide",
    "--samples runs only the samples: leave out the challenge",
    "--samples runs only the samples: leave out -w",
  ]);
  const accepted = [
    "lin-kv",
    "1 echo",
    "-w echo echo",
    "-w echo pause",
    "--concurrency 100000",
    "--nodes 3",
    "1 --nodes a3,3a",
  ];
  assertEquals(
    await refusals(accepted, (args) => prepared(args.join(" "))),
    accepted.map(() => "accepted"),
  );
  match(
    await refusal(() => prepared("--nodes-file missing")),
    /^--nodes-file can't be read: .*missing/,
  );
});

test("test: a file without ids is refused, unless another flag names nodes", () =>
  inFolder({ "ids": " \n\n" }, async (folder) => {
    const file = join(folder, "ids");
    const prepare = (...more: string[]) =>
      prepareTest(
        requestFrom(TEST, ["3b", "--nodes-file", file, ...more], DENO),
        fakeWorkshop().workshop,
      );
    assertEquals(
      await refusal(prepare),
      `--nodes-file has no node ids: write one id per line in ${file}`,
    );
    assertEquals((await prepare("--nodes", "a")).test?.nodeIds, ["a"]);
  }));

test("test: ids come from all three flags, unless there is a count", () =>
  inFolder({ "ids": "a\n\n b \n" }, async (folder) => {
    const request = requestFrom(TEST, [
      ...words("3b --nodes c,d -n e --concurrency 2n --nodes-file"),
      join(folder, "ids"),
    ], DENO);
    const { test } = await prepareTest(request, fakeWorkshop().workshop);
    assertEquals([test?.nodeIds, test?.concurrency], [[..."abcde"], 10]);
    assertEquals((await prepared("--nodes a --node-count 2")).test.nodeIds, [
      "n0",
      "n1",
    ]);
  }));

test("test: likely mistakes get a warning", async () => {
  const lines = [
    "1 --no-ssh",
    "-w echo --nodes 3",
    "-w echo --nodes 3,4",
    "--rate 1",
    "--rate 1 4",
    "-- 4",
  ];
  assertEquals(
    await Promise.all(lines.map(async (line) => (await prepared(line)).calls)),
    [
      ["--no-ssh has no effect"],
      ['there is one node, with the id "3", as in Maelstrom. For a number of nodes, use --node-count 3'],
      [],
      ["the workload is lin-kv. For another, use -w, or start with a challenge: gyre test 3b --bin …"],
      ["as in Maelstrom, 4 is an argument for the program, and the workload is lin-kv. For challenge 4, run: gyre test 4 --rate 1 --bin BIN"],
      ["the workload is lin-kv. For another, use -w, or start with a challenge: gyre test 3b --bin …"],
    ],
  );
});

test("test: only a limit in real time needs the whole machine", async () => {
  const needs = async (line: string) => (await prepared(line)).needs;
  assertEquals(
    [await needs("3c"), await needs("3d"), await needs("3d --virtual-time")],
    ["cpu-time", "machine", "core"],
  );
});

test("test: only changes that matter make a challenge unofficial, and those go to gyre sim", async () => {
  const { grading, sim } = await prepared(
    "3b --rate 10 --latency 5 --seed 1 --strict --node-count 2 --env A=1 -- x",
  );
  assertEquals(grading, {
    challenge: {
      id: "3b",
      changed: ["latency", "node-count"],
      weakened: ["node-count"],
    },
    strict: true,
  });
  assertEquals(sim, [
    "3b",
    "--bin",
    DENO,
    ...words("--env A=1 --nodes 2 --latency 5 --strict -- x"),
  ]);
  assertEquals((await prepared("-w echo --nodes a,b")).sim, [
    "-w",
    "echo",
    "--bin",
    DENO,
    "--nodes",
    "a,b",
  ]);
});

test("test: source is built for the kind of time that runs it", () =>
  inFolder({ "go.mod": "module a\n", "main.go": GO }, async (folder) => {
    const { calls, test } = await prepared("1", folder);
    assertEquals([calls, test.bin], [["build for real-time"], "/built/node"]);
    assertEquals(
      (await prepared("1 --virtual-time", folder)).calls[0],
      "build for virtual-time",
    );
  }));

test("test: --node takes a file in place of --bin, but leaves ids alone", () =>
  inFolder({ "a.ts": "", "plain": "" }, async (folder) => {
    const rewritten = (line: string) => {
      const args = words(line).map((word) => word.replace("@", `${folder}/`));
      return withNodeAsBin(parseWithoutHelp(TEST, args), args).join(" ")
        .replaceAll(`${folder}/`, "@");
    };
    const lines = [
      "--node @a.ts -- --node",
      "-n @plain",
      "--node=@a.ts",
      "-n@a.ts",
      "-n n1",
      "-n a.b --bin x",
      "-n a.b -n c.d",
    ];
    assertEquals(lines.map(rewritten), [
      "--bin @a.ts -- --node",
      "--bin @plain",
      "--bin @a.ts",
      "--bin @a.ts",
      ...lines.slice(4),
    ]);
    assertEquals(
      await refusals(
        ["-n a.ts --bin x", "--node a.ts --node b.py", "-n a.b"],
        (args) => rewritten(args.join(" ")),
      ),
      [
        "use --bin or -n a.ts, not both",
        "use --node b.py or --node a.ts, not both",
        "-n: a.b does not exist. If it is a node's id, use --nodes",
      ],
    );
  }));

const programSearch = (line: string, lack?: typeof LACK) =>
  readProgramSearch(requestFrom(SIM, words(line), DENO), lack);

test("sim: a program's search has default limits, which a seed or a count lifts", () => {
  const limits = (line: string) => {
    const { firstSeed, seeds, maxMs } = programSearch(`1 ${line}`).plan;
    return [firstSeed, seeds, maxMs];
  };
  assertEquals(["", "--seed 7", "--seeds 3", "--minutes 2"].map(limits), [
    [1, 500, 30_000],
    [7, 1, Infinity],
    [1, 3, Infinity],
    [1, Infinity, 120_000],
  ]);
  assertEquals(
    programSearch(
      "3c --faults loss,partition --strict --must-succeed read --concurrency 7",
    ).plan,
    {
      firstSeed: 1,
      isVerbose: false,
      seeds: 500,
      maxMs: 30000,
      playsAll: false,
      demands: { strict: true, mustSucceed: "read" },
      cut: undefined,
      shrinkMs: 45000,
      challenge: {
        id: "3c",
        changed: ["concurrency"],
        weakened: undefined,
        clientsPerNode: 2,
        addedFaults: ["loss"],
      },
      virtualTimeFix: undefined,
      offersRealTime: true,
      json: false,
    },
  );
});

test("sim: only the numbers that the user gives are fixed", () => {
  assertEquals(programSearch("6a").space.fixed, {
    requests: undefined,
    concurrency: undefined,
    keyCount: undefined,
    nodeCount: undefined,
  });
  assertEquals(
    programSearch("6a --ops 9 --concurrency 3 --key-count 2 --nodes 3").space
      .fixed,
    { requests: 9, concurrency: 3, keyCount: 2, nodeCount: 3 },
  );
  assertEquals(
    ["--nodes 2", "--nodes a,b"].map((flag) =>
      programSearch(`3b ${flag}`).space.test.nodeIds
    ),
    [["n0", "n1"], ["a", "b"]],
  );
  assertEquals(
    programSearch(
      "3b --seed 1 --only-ops 0,2-3, --only-nodes 0 --only-faults none --wait 5",
    ).plan.cut,
    {
      nodes: [0],
      requests: [0, 2, 3],
      faults: [],
      waitMs: 5,
      maxGapMs: undefined,
      maxFaultMs: undefined,
      timing: undefined,
    },
  );
});

test("sim: wrong flags for a program are refused", async () => {
  const lines = [
    "1 --node x",
    "1 --twice",
    "1 --watch",
    "1 --seeds 2 --minutes 1",
    "1 --wait 1",
    "1 --seed 1 --seeds 2 --timing 1",
    "--seed 1",
    "-w callbacks --faults loss",
    "1 --ops 0",
    "1 --seed 1 --only-nodes none",
    "1 --seed 1 --only-nodes 1",
    "1 --seed 1 --ops 2 --only-ops 2",
    "1 --seed 1 --only-faults 0",
    "1 --seed 1 --only-ops 3-1",
  ];
  assertEquals(
    await refusals(lines, (args) => programSearch(args.join(" "))),
    [
      "use --bin or --node, not both",
      "--twice can't be used with a program: leave it out, or name a module with --node",
      "--watch is only for gyre test",
      "use --minutes or --seeds, not both",
      "--wait needs one seed: add --seed N",
      "--timing needs one seed: add --seed N",
      "name a challenge or a workload: gyre sim 3b --bin …, or gyre sim -w broadcast --bin …",
      "the workload callbacks can't be checked with --faults: leave it out",
      "--ops must be a whole number from 1 to 100000, not '0'",
      "--only-nodes must leave at least one node",
      "--only-nodes has the number 1, but the run has 1 nodes, counted from 0",
      "--only-ops has the number 2, but the run has 2 requests, counted from 0",
      "--only-faults has the number 0, but the run has 0 faults, counted from 0",
      "--only-ops must be like 1,4-7 or none, not '3-1'",
    ],
  );
});

test("sim: without a tracer, a native program runs in real time, and the user learns why", () => {
  const facts = (line: string, lack?: typeof LACK) => {
    const { isRealTime, warnings, plan } = programSearch(line, lack);
    return [
      isRealTime,
      plan.offersRealTime,
      plan.virtualTimeFix,
      warnings.map((text) => text.replace(/ The runs have no .*/, "")),
    ];
  };
  assertEquals(
    [facts("1 --rate 2"), facts("1", LACK), facts("1 --real-time")],
    [
      [false, true, undefined, ["--rate has no effect"]],
      [true, false, "get one", [
        "running in real time, as there is no tracer. A seed repeats only the requests and faults.",
      ]],
      [true, false, undefined, [
        "running in real time. A seed repeats only the requests and faults.",
      ]],
    ],
  );
  match(
    programSearch("1 --real-time --faults all").warnings[0]!,
    /faults\. The runs have no .+ faults\.$/,
  );
  const [kind] = NOT_IN_REAL_TIME;
  assertThrows(
    () => programSearch(`1 --real-time --faults ${kind}`),
    UsageError,
    `real time can't cause the fault ${kind}`,
  );
});

const nodeSearch = (line: string) =>
  readNodeSearch(requestFrom(SIM, words(line)));

test("sim: Gyre's own nodes play 100 seeds to the end, but a challenge stops at a failure", async () => {
  const facts = async (line: string) => {
    const { plan, settings } = await nodeSearch(line);
    const { seeds, playsAll, shrinkMs, drawsAllFaults } = plan;
    return [
      seeds,
      playsAll,
      shrinkMs,
      drawsAllFaults,
      settings.choices.workload,
      settings.choices.challenge?.clientsPerNode,
    ];
  };
  const lines = [
    "",
    "--node x --seeds 3 -w echo",
    "--node x --faults none --shrink-seconds 1",
    "--node x -w broadcast 3C --concurrency 11",
  ];
  assertEquals(await Promise.all(lines.map(facts)), [
    [100, true, 30000, false, undefined, undefined],
    [3, true, 30000, true, "echo", undefined],
    [100, true, 1000, false, undefined, undefined],
    [500, false, 30000, false, "broadcast", 3],
  ]);
  const { plan, settings } = await nodeSearch(
    "--seed 4 --only-ops 1 --node-count 3 --topology line --bytes yes --faults all",
  );
  const { nodes, topology, bytes, faults } = settings.choices;
  assertEquals(
    [plan.firstSeed, plan.cut, nodes, topology, bytes, faults],
    [4, { faults: undefined, requests: [1] }, 3, "line", true, FAULT_KINDS],
  );
});

test("sim: wrong flags for Gyre's own nodes are refused", async () => {
  const lines = [
    "echo",
    "a.ts",
    "wipe",
    "x",
    "--save",
    "--wait 1",
    "--strict",
    "1 --needs 1",
    "--replay x -w echo",
    "--trace x",
    "--seed 1 --from 1",
    "--seed 1 --diagram x --from 2 --to 1",
    "--needs 4 --nodes 3",
    "--seed 1 --seed 2",
    "--node-count 101",
    "--needs 3 --nodes 3",
    "1 --seed 1 --seed 2",
  ];
  assertEquals(
    await refusals(lines, (args) => nodeSearch(args.join(" "))),
    [
      "Unexpected argument 'echo': did you mean --workload echo?",
      "Unexpected argument 'a.ts': did you mean --node a.ts?",
      "Unexpected argument 'wipe': separate faults by commas, without spaces",
      "Unexpected argument 'x'",
      "--save is only for gyre test",
      "--wait needs --bin",
      "--strict needs a challenge or --bin",
      "--needs can't be used with a challenge",
      "--replay can't be combined with -w: the link defines the run",
      "--trace needs one seed: add --seed N",
      "--from needs --diagram FILE",
      "--from must not be after --to: 2 is after 1",
      "--needs must be at most the number of nodes (3), not 4",
      "Option '--seed' is given twice",
      "--node-count must be a whole number from 1 to 100, not '101'",
      "accepted",
      "accepted",
    ],
  );
  assertEquals(
    await refusal(() => nodeSearch("--seed 1 --trace .")),
    "--trace can't be written to '.': EISDIR: it is a directory",
  );
});

test("leaks: an experiment in real time gets the machine, more time, and a probe", () =>
  inFolder({ "go.mod": "module a\n", "main.go": GO }, async (folder) => {
    const { workshop, calls } = fakeWorkshop();
    const prepare = (line: string) =>
      prepareExperiment(requestFrom(LEAKS, words(line), folder), workshop);
    const { options, needs, logMs, errorGrade, test } = await prepare(
      "3c --real-time --seed 2",
    );
    assertEquals(
      [needs, logMs, errorGrade, test?.bin, calls],
      ["machine", 20_000, "unknown", "/built/node", [
        "build for real-time, probed",
      ]],
    );
    const { maxMs, hasFixedNodeCount, source, test: { seed, pace } } = options;
    assertEquals(
      [maxMs, hasFixedNodeCount, source, seed, pace],
      [300_000, false, folder, 2, undefined],
    );
    const limited =
      (await prepare("3c --max-seconds 2 --node-count 2 --table-limit 9"))
        .options;
    assertEquals(
      [limited.maxMs, limited.hasFixedNodeCount, limited.tableLimit],
      [
        2000,
        true,
        9,
      ],
    );
    assertEquals(calls[1], "build for virtual-time, probed");
    assertEquals(
      await refusals(["", "-w unique-ids"], (args) => prepare(args.join(" "))),
      [
        "name a challenge or a workload: gyre leaks 3c --bin …, or gyre leaks -w broadcast --bin …",
        "every request of unique-ids may give a node something to remember, so growth would prove no leak: choose another workload",
      ],
    );
    assertEquals(
      LEAKS_COMMAND.ids?.join(" "),
      "1 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c",
    );
  }));

test("sim: a list has numbers and ranges of up to six digits, and nothing else", async () => {
  assertEquals(parseNumbers("2-2,10-12,999999", "--x"), [
    2,
    10,
    11,
    12,
    999999,
  ]);
  const wrong = ["a1", "1a", "1-", "1000000", "1-1000000", "1,,2"];
  assertEquals(
    await refusals(wrong, ([text = ""]) => parseNumbers(text, "--x")),
    [...wrong.slice(0, -1), ""].map((text) =>
      `--x must be like 1,4-7 or none, not '${text}'`
    ),
  );
});

test("sim: each flag that makes a program's run smaller reaches its cut", () => {
  const { cut } = programSearch(
    "3c --seed 1 --max-gap 6 --max-fault 7 --timing 8",
  ).plan;
  assertEquals([cut?.maxGapMs, cut?.maxFaultMs, cut?.timing], [6, 7, 8]);
  assertEquals(programSearch("1 --shrink-seconds 2").plan.shrinkMs, 2000);
});

test("sim: an error names a flag as the user has spelled it", async () => {
  const flagIn = async (run: () => unknown) =>
    (await refusal(run)).split(" ")[0];
  for (const flag of ["-w", "--workload"]) {
    assertEquals(await flagIn(() => nodeSearch(`${flag} x`)), flag);
    assertEquals(await flagIn(() => programSearch(`${flag} x`)), flag);
  }
  assertEquals(await flagIn(() => nodeSearch("--nodes 0")), "--nodes");
  assertEquals(await flagIn(() => programSearch("1 --nodes 0")), "--nodes");
  assertEquals(await flagIn(() => programSearch("1 --faults x")), "--faults");
});

test("sim: only a number alone counts a program's nodes", () => {
  const idsFor = (text: string) =>
    programSearch(`3b --nodes ${text}`).space.test.nodeIds;
  assertEquals(
    [idsFor("n2"), idsFor("2n"), idsFor("10").length],
    [["n2"], ["2n"], 10],
  );
});

test("sim: a challenge means the user's programs, unless there is --node", () => {
  const needs = (line: string) => needsBin(parseWithoutHelp(SIM, words(line)));
  assertEquals(
    ["3b", "all", "3b --node a.ts", "-w echo", "--twice"].map(needs),
    [
      true,
      true,
      false,
      false,
      false,
    ],
  );
});

test("test: a variable's value may be empty, or have any character", async () => {
  const { values } = parseWithoutHelp(TEST, [
    "--env",
    "_a1=",
    "--env",
    "B=x=\ny",
  ]);
  assertEquals(values.env, [["_a1", ""], ["B", "x=\ny"]]);
  assertEquals(
    await refusal(() => parseWithoutHelp(TEST, ["--env", "A-B=1"])),
    "--env must have the form NAME=VALUE, got 'A-B=1'",
  );
});

test("test: a date may be any day from 1970 until now", async () => {
  const now = Date.parse("2026-01-02");
  using _ = replaced(Date, { now: () => now });
  assertEquals(
    await refusals(
      ["--date 1970-01-01", "--date 2026-01-02", "--date 2026-01-03"],
      (args) => parseWithoutHelp(TEST, args),
    ),
    [
      "accepted",
      "accepted",
      "--date 2026-01-03 is in the future, where programs that clean their caches would delete your files: choose an earlier day",
    ],
  );
});
