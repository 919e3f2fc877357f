/** The pool of workers, and the passing of runs between threads. */
import { assertEquals, assertRejects } from "@std/assert";
import { packForParent } from "../../../lib/tools/search/programs/tasks.ts";
import { Workers } from "../../../lib/tools/search/workers.ts";
import { WholeFloat } from "../../../lib/util/whole_float.ts";
import { test } from "../../support/permissions.ts";
import { historyOf, resultOf } from "../../support/runner/records.ts";
import { WRONG } from "./made_up_runs.ts";

test("a further job waits for the first worker that is idle, and the end rejects all jobs", async () => {
  const workers = new Workers("none", 7);
  const cores: number[] = [];
  const ends = Array.from(
    { length: workers.size + 2 },
    () => Promise.withResolvers<void>(),
  );
  const jobs = ends.map(({ promise }) =>
    workers.use((_, core) => (cores.push(core), promise))
  );
  const all = [...Array(workers.size).keys()];
  assertEquals(cores, all);
  ends[0]!.resolve();
  await jobs[0];
  assertEquals(cores, [...all, 0]);
  workers.end();
  await Promise.all(
    [...jobs.slice(1), workers.use(() => Promise.resolve())].map((job) =>
      assertRejects(() => job, Error, "interrupted")
    ),
  );
});

test("a worker is idle again after its job, even if that fails", async () => {
  const workers = new Workers("none", 7);
  await assertRejects(() => workers.use(() => Promise.reject(new Error())));
  assertEquals(
    await workers.use((worker, core) =>
      Promise.resolve([worker.stallSeconds, core])
    ),
    [7, 0],
  );
});

Deno.test("the values from nodes travel as text, each converted once", () => {
  const finding = { ...WRONG, values: [new WholeFloat(1)] };
  const result = resultOf({
    history: historyOf({ result: "a" }, {}),
    findings: [finding],
    hints: [finding, { ...WRONG, values: [2] }],
  });
  const { history, hints } =
    packForParent({ result, logs: [], suspects: [] }).result;
  assertEquals(history.map(({ result }) => result), ['"a"', undefined]);
  assertEquals<unknown>(hints.map(({ values }) => values), ["[1.0]", "[2]"]);
});
