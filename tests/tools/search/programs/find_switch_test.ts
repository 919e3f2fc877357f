/** The limits and choices of the experiments. `threads.system.ts` and `python_races.system.ts` have real programs. */
import { assertEquals } from "@std/assert";
import { keyOfPlace } from "../../../../lib/tools/process/lock_experiment.ts";
import type { Played } from "../../../../lib/tools/search/engine.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import {
  Experiments,
  type Variant,
} from "../../../../lib/tools/search/programs/experiments.ts";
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

/** Returns the blamed line of a program whose threads reach lines 1 to 4 in turn. */
async function blamedLine(chosenLine: number, sufficientLines: number[]) {
  const places = [1, 2, 3, 4].map((line) => ({
    file: "",
    site: 0,
    stack: [line],
    frame: { name: "on_add", file: "missing.py", line },
    isChosen: line === chosenLine,
  }));
  const record = {
    siteCount: 1,
    places: new Map(places.map((place) => [keyOfPlace(place), place])),
    waits: [{ node: "n0", fromMs: 0, untilMs: 1 }],
  };
  const run = { result: { rejections: [], hasPauses: true } } as never;
  const play = (variant: Variant) => {
    const fails = variant.action === "hold" &&
      sufficientLines.includes(variant.place!.frame!.line!);
    return { variant, run, record, fails, passes: !fails };
  };
  const playAll = (variants: Variant[]) => variants.map(play);
  const found = await findSwitch(run, { width: 3, play, playAll } as never);
  return found?.result.threadSwitch?.place?.frames[0]?.line;
}

Deno.test("the last line at which a wait suffices is blamed, wherever the failing run has paused", async () => {
  for (const chosenLine of [1, 2, 3, 4]) {
    assertEquals(await blamedLine(chosenLine, [1, 3]), 3);
  }
});
