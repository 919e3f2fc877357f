/** A failure quotes the faulty line, and claims nothing false. `deno task bench quotes` prints the shares. */
import { assert, assertEquals } from "@std/assert";
import { failedClaims } from "../../gallery/claims/check.ts";
import { runsIn } from "../../gallery/claims/run.ts";
import { isFull } from "../../support/form.ts";
import {
  isQuoted,
  LEAST_SHARE,
  medianLines,
  MOST_LINES,
} from "../../support/quoted.ts";
import { failingMutants, type Run, runSolution } from "./runs.ts";
import { SOLUTIONS } from "./solutions.ts";

/** These mutants must be quoted. Their changes reveal whether an edit has moved their lines. */
const QUOTED = {
  "3c-python-35-2": "neighbor != sender → False",
  "4-python-49-2":
    "total += await get_count(node_id) → total -= await get_count(node_id)",
  "4-go-43-2": "old+body.Delta → old-body.Delta",
  "5b-python-50-9": "len(result) < POLL_LIMIT → len(result) > POLL_LIMIT",
};

const checkout = Deno.env.get("GYRE_CHECKOUT");

function falseClaimsOf({ stored }: Run): string[] {
  return runsIn(stored).flatMap(failedClaims).map((text) =>
    `${stored}: ${text}`
  );
}

for (const [name, change] of Object.entries(QUOTED)) {
  Deno.test(`the changed line of ${name} is quoted`, async () => {
    const [run] = await Array.fromAsync(
      failingMutants({ checkout, only: [name] }),
    );
    assert(run, "the mutant doesn't exist, or doesn't fail");
    assertEquals(run.mutant.change, change);
    assertEquals(falseClaimsOf(run), []);
    assert(isQuoted(run.stdout, run.mutant), run.stdout);
  });
}

if (isFull) {
  for (const solution of SOLUTIONS) {
    Deno.test(`${solution.name} passes without a change`, async () => {
      const { code, stdout, stderr } = await runSolution(solution, {
        checkout,
      });
      assertEquals(code, 0, stdout + stderr);
    });
  }

  Deno.test("nine in ten failing mutants have their changed line quoted", async (t) => {
    const runs = await Array.fromAsync(failingMutants({ checkout }));
    await t.step("none gets a false claim", () => {
      assertEquals(runs.flatMap(falseClaimsOf), []);
    });
    await t.step("the quotes are short", () => {
      assert(medianLines(runs) <= MOST_LINES, `${medianLines(runs)} lines`);
    });
    const misses = runs.filter(({ stdout, mutant }) =>
      !isQuoted(stdout, mutant)
    )
      .map(({ mutant }) => `${mutant.name}: ${mutant.change}`);
    const hits = runs.length - misses.length;
    assert(
      hits / runs.length >= LEAST_SHARE,
      `only ${hits} of ${runs.length} are quoted. Misses:\n${
        misses.join("\n")
      }`,
    );
  });
}
