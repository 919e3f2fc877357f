/**
 * Runs the programs of `tests/fixtures/verdicts/programs/`, which handle the wire format
 * themselves, and expects the exit codes of Maelstrom 0.2.4. They need Python.
 * With `MAELSTROM` set, that program runs them instead of `gyre test`.
 */
import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { seed as formSeed } from "../../support/form.ts";
import { outcome } from "../../support/outcome.ts";
import programs from "../../fixtures/verdicts/programs.json" with {
  type: "json",
};
import { gyreTest } from "../../support/runner/program.ts";

const maelstrom = Deno.env.get("MAELSTROM");
/** The tests mostly wait, but Maelstrom needs the processor. */
const AT_ONCE = maelstrom ? 2 : 6;

/** Some partitions separate all neighbours of a line. No request to this program can succeed then. */
const SEEDS: Record<string, number> = { "late-reply-after-time-limit.py": 1 };

async function run(
  args: string[],
  seed: number,
): Promise<{ code: number; stdout: string }> {
  if (!maelstrom) return await gyreTest(["--seed", `${seed}`, ...args]);
  const cwd = Deno.makeTempDirSync();
  const { code } = await outcome([maelstrom, "test", ...args], { cwd });
  Deno.removeSync(cwd, { recursive: true });
  return { code, stdout: "" };
}

/** Maelstrom's checker fails on some invalid histories, and then has no verdict. */
const asVerdict = (code: number) => code === 2 ? 1 : code;

Deno.test("programs get Maelstrom's verdicts", async () => {
  const waiting = Object.entries(programs).values();
  const differences: string[] = [];
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    for (const [name, { options, exitCode }] of waiting) {
      const bin = fileURLToPath(
        new URL(`../../fixtures/verdicts/programs/${name}`, import.meta.url),
      );
      const args = [...options.split(" "), "--bin", bin];
      const seed = SEEDS[name] ?? formSeed;
      const { code, stdout } = await run(args, seed);
      if (asVerdict(code) !== asVerdict(exitCode)) {
        differences.push(`${name}, seed ${seed}: exit code ${code}\n${stdout}`);
      }
    }
  }));
  assertEquals(differences, []);
});
