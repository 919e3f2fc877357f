/** The counts of a search. */
import { assertEquals } from "@std/assert";
import { ProgramEngine } from "../../../lib/tools/search/programs/engine.ts";
import { playRun } from "../../../lib/tools/search/programs/play_run.ts";
import { Seeds } from "../../../lib/tools/search/seeds.ts";
import { test } from "../../support/permissions.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { read } from "../../support/search/fake_sim.ts";

const echoes: FakeProgram = () => ({ echo }) => ({ echo });

test("a data race that is found later takes back a pass only if its seed was played", async () => {
  const { plan, space } = read("1 --bin BIN --seed 5 --seeds 3 --ops 2");
  const engine = new ProgramEngine(
    space,
    (run, demands) => playRun(run, demands, fakeMachine(echoes)),
  );
  const seeds = new Seeds(plan, engine);
  await seeds.run(1, () => {});
  seeds.revoke([4, 5, 7, 8]);
  assertEquals(
    [seeds.passed, seeds.onlyRaced, seeds.failed],
    [1, 2, [
      4,
      5,
      7,
      8,
    ]],
  );
});
