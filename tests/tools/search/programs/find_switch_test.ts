/** The limits of the experiments. `threads.system.ts` and `python_races.system.ts` have real programs. */
import { assertEquals } from "@std/assert";
import type { Played } from "../../../../lib/tools/search/engine.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { Experiments } from "../../../../lib/tools/search/programs/experiments.ts";
import { findSwitch } from "../../../../lib/tools/search/programs/find_switch.ts";

function findWithoutTime(facts: object) {
  const result = { rejections: [], ...facts };
  const failing = { result, notes: ["An earlier note."] } as unknown as Played;
  const play = () => Promise.reject(new Error("no run may start"));
  const budget = { width: 3, maxMs: -1 };
  const experiments = new Experiments({} as ScriptedRun, failing, play, budget);
  return findSwitch(failing, experiments);
}

Deno.test("experiments that run out of time say so, and name no switch", async () => {
  const { notes, result } = (await findWithoutTime({ hasPauses: true }))!;
  assertEquals(notes, [
    "An earlier note.",
    "Gyre ran out of time while it tested whether the failure needs a thread switch.",
  ]);
  assertEquals(result.threadSwitch, undefined);
});

Deno.test("a line with several messages gets no experiments", async () => {
  const rejections = [{ sharedLine: { count: 2, type: "echo_ok" } }];
  assertEquals(
    await findWithoutTime({ hasPauses: true, rejections }),
    undefined,
  );
});

Deno.test("a program with one thread gets no experiments", async () => {
  const coverage = [{ machine: "traced", hasThreads: false }];
  assertEquals(await findWithoutTime({ coverage }), undefined);
});
