/** Results that must not be taken at face value. */
import { assertEquals } from "@std/assert";
import { withCaveats } from "../../lib/commands/challenges/caveats.ts";
import type {
  Finished,
  RunContext,
} from "../../lib/commands/challenges/command.ts";
import { summaryOfRow } from "../../lib/commands/challenges/table.ts";

const FAILED = { grade: "invalid", summary: "wrong", lines: [] } as const;

Deno.test("the failure of an old build says so before and after the search for lines", async () => {
  const staleBuild = { file: "node", step: "Build it again" };
  const text = ["wrong", "details"];
  const finish = () => Promise.resolve({ json: { text } } as Finished);
  const { telling } = await withCaveats(
    { ...FAILED, telling: { opening: text, finish } },
    { options: {}, needs: "core", errorGrade: "failed", staleBuild },
  );
  const marked = ["(build older than its source) wrong", "details"];
  assertEquals(telling?.opening, marked);
  const finished = await telling?.finish({} as RunContext);
  assertEquals(finished?.json, { text: marked, staleBuild });
});

Deno.test("a test that passes doesn't hide the finding of its short search", () => {
  const row = { id: "1", program: "node", finding: FAILED };
  assertEquals(summaryOfRow({ ...row, result: FAILED }), "wrong");
  assertEquals(
    summaryOfRow({ ...row, result: { ...FAILED, grade: "valid" } }),
    "failed the short search, but passed the test",
  );
});
