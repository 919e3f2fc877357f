/** The runs that workers may play at once. */
import { assertEquals, assertRejects } from "@std/assert";
import { drawRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import {
  poolOf,
  withSeparateIds,
} from "../../../../lib/tools/search/programs/tasks.ts";
import { resultOf } from "../../../support/runner/records.ts";
import { spaceOf } from "../made_up_runs.ts";

Deno.test("runs with the same process ids take turns, even after an error, while others go on", async () => {
  const runs = [1, 2, 3].map((seed) => drawRun(spaceOf("3b"), seed));
  const run = runs[0]!;
  const other = runs.find((other) => poolOf(other) !== poolOf(run))!;
  const firstEnd = Promise.withResolvers<void>();
  const started: number[] = [];
  const play = withSeparateIds(async ({ seed }) => {
    if (started.push(seed) === 1) await firstEnd.promise;
    return { result: resultOf({}), logs: [], suspects: [] };
  });
  const demands = { strict: false };
  const [first, second] = [play(run, demands), play(run, demands)];
  await play(other, demands);
  assertEquals(started, [run.seed, other.seed]);
  firstEnd.reject(new Error("stalled"));
  await assertRejects(() => first, Error, "stalled");
  await second;
  assertEquals(started, [run.seed, other.seed, run.seed]);
});
