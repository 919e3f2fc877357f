/** The lines of a thread switch in a native program. A script takes the place of addr2line. */
import { assertEquals } from "@std/assert";
import { keyOfPlace } from "../../../../lib/tools/process/lock_experiment.ts";
import { drawRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { Experiments } from "../../../../lib/tools/search/programs/experiments.ts";
import { findSwitch } from "../../../../lib/tools/search/programs/find_switch.ts";
import {
  folderWith,
  posixTest,
  withVariables,
} from "../../../support/languages/fakes.ts";
import { resultOf } from "../../../support/runner/records.ts";
import { FAILS, playedOf, spaceOf } from "../made_up_runs.ts";

const ADDR2LINE = `#!/bin/sh
printf '%s\\n' 0x1 std::mutex::lock /usr/include/mutex:9 0x2 update /a.cc:5 0x3 added '??:0'`;

/** Returns the frames of the switch, if a hold at any lock makes the run fail. */
async function framesOfSwitch(...stacks: number[][]) {
  using _ = withVariables({ PATH: folderWith({ addr2line: ADDR2LINE }) });
  const places = stacks.map((stack, site) => ({ file: "a", site, stack }));
  const original = playedOf(FAILS);
  const whole = drawRun(spaceOf("1", [], 1), 3);
  const experiments = new Experiments(
    whole,
    original,
    ({ experiment }) =>
      Promise.resolve({
        result: resultOf(experiment?.action === "hold" ? FAILS : {}),
        logs: [],
        suspects: [],
        record: {
          siteCount: places.length,
          places: new Map(places.map((place) => [keyOfPlace(place), place])),
          waits: [{ node: "n0", fromMs: 0, untilMs: 1 }],
        },
      }),
  );
  const found = await findSwitch(original, experiments);
  return found?.result.threadSwitch?.place?.frames.map((
    { name, line },
  ) => [name, line]);
}

posixTest(
  "a switch is at a lock that the user's code reaches, and has frames without lines only if it has no others",
  async () => {
    assertEquals(await framesOfSwitch([1, 3, 2, 9], [1]), [["update", 5]]);
    assertEquals(await framesOfSwitch([1, 3]), [["added", undefined]]);
  },
);

posixTest(
  "a switch in a program without symbols has a place, but no frames",
  async () => {
    assertEquals(await framesOfSwitch([9]), []);
  },
);
