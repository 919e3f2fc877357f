/** A suggested command must test the same program, in the same way. */
import { assertEquals } from "@std/assert";
import { LEAKS } from "../../../lib/commands/leaks/flags.ts";
import { prepareExperiment } from "../../../lib/commands/leaks/prepare.ts";
import { singleRequest } from "../../../lib/commands/challenges/arguments.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { simCommand } from "../../../lib/commands/sim/command.ts";
import { SIM } from "../../../lib/commands/sim/flags.ts";
import { prepareTest } from "../../../lib/commands/test/prepare.ts";
import type { CommandName } from "../../../lib/tools/diagnosis/words/note.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { Random } from "../../../lib/util/random.ts";
import { byForm, seed } from "../../support/form.ts";
import { posixTest } from "../../support/languages/fakes.ts";
import { fakeComputer } from "../fake_computer.ts";
import { fakeWorkshop, words } from "../helpers.ts";

/** Prepares a command as Gyre would, which throws for any flag that it refuses. */
async function prepare(name: CommandName, args: readonly string[]) {
  const { workshop } = fakeWorkshop();
  const task = name === "test"
    ? await prepareTest(
      singleRequest(parseWithoutHelp(TEST, args), args),
      workshop,
    )
    : name === "sim"
    ? await simCommand("gyre sim").prepare(
      singleRequest(parseWithoutHelp(SIM, args), args),
      workshop,
    )
    : await prepareExperiment(
      singleRequest(parseWithoutHelp(LEAKS, args), args),
      workshop,
    );
  return { test: task.test!, others: task.options.invocation.otherCommands! };
}

const WORKLOADS = ["3b", "3c", "5b", "6a", "-w g-set", "-w lin-kv"];
/** Each list has alternatives. */
const FLAGS = [
  ["--node-count 4", "--nodes a,b", "-n x -n y -n z"],
  ["--env A=1", "--env A=1 --env B=x=y"],
  ["--virtual-time", "--virtual-time --date 2026-02-03"],
  ["--nemesis partition", "--nemesis kill,pause"],
  ["--consistency-models read-committed,serializable"],
  ["--availability total", "--availability 0.5"],
  ["--topology line"],
  ["--latency 7 --latency-dist uniform"],
  ["--concurrency 2n"],
  ["--time-limit 3"],
  ["--rate 9"],
  ["--seed 3"],
  ["--strict"],
  ["--json", "--verbose", "--log-stderr", "--no-fail-fast", "--test-count 2"],
];

posixTest(
  "suggestions: any test leads to commands that Gyre accepts, with the same program and cluster",
  async () => {
    using _ = fakeComputer();
    const random = new Random(seed, "flags");
    for (let round = 0; round < byForm(15, 60); round++) {
      const flags = FLAGS.filter(() => random.chance(0.4))
        .map((choices) => random.pick(choices));
      const args = [
        ...words([random.pick(WORKLOADS), ...flags].join(" ")),
        ...["--bin", Deno.execPath()],
        ...random.pick([[], ["--", "--seed", "a b"]]),
      ];
      const line = args.join(" ");
      const { test, others } = await prepare("test", args);
      const sim = await prepare("sim", others.sim!);
      const ownToTest = {
        seed: 0,
        rate: 0,
        pace: 0,
        logStderr: 0,
        failFast: 0,
        stopsIfMalformed: 0,
      };
      assertEquals(
        { ...sim.test, ...ownToTest },
        { ...test, ...ownToTest },
        line,
      );
      assertEquals(others.sim!.includes("--strict"), args.includes("--strict"));
      assertEquals(sim.others.leaks, others.leaks, line);

      const leaks = await prepare("leaks", others.leaks!);
      const back = await prepare("test", leaks.others.test!);
      const subjectOf = (
        { named, workload, topology, nodeIds }: typeof test,
      ) => [named, workload, topology, nodeIds.length];
      assertEquals(subjectOf(leaks.test), subjectOf(test), line);
      assertEquals(subjectOf(back.test), subjectOf(test), line);
      assertEquals(leaks.test.date, test.date, line);
    }
  },
);

posixTest(
  "suggestions: a workload that can't reveal a leak doesn't lead to gyre leaks",
  async () => {
    const args = ["-w", "unique-ids", "--bin", Deno.execPath()];
    const { others } = await prepare("test", args);
    assertEquals(Object.keys(others), ["sim"]);
  },
);
