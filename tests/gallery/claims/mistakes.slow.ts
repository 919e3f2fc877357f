/** Checks the claims about small mistakes that have no entry in the gallery. */
import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { everyNth } from "../../support/form.ts";
import { latestRun } from "../../support/latest_run.ts";
import { test } from "../../support/permissions.ts";
import { startGyre } from "../gyre.ts";
import { folderFor } from "../transcript.ts";
import { auditClaims, reached } from "./audit.ts";
import { KINDS_OF_MISTAKES } from "./coverage.ts";
import { runsIn } from "./run.ts";

const NAME = "mistakes.cjs";
const LISTS = "test -w txn-list-append --node-count 1 --rate 50";
const REGISTERS = "test -w txn-rw-register --node-count 1 --rate 50";
type Case = readonly [mistake: string, command: string];
/** These reach the kinds of claims that no entry has. */
const OWN_KINDS: readonly Case[] = [
  ["needs arguments", "test 1"],
  ["selects a pipe", "test 1"],
  ["greets early", "test 1 --node-count 2"],
  ["refuses some", REGISTERS],
  ["retries for a while", "test 1"],
];
/** `gallery.slow.ts` checks the same kinds of claims, so the short form takes a few of these. */
const OTHERS: readonly Case[] = [
  ["invents a value", "test 3a"],
  ["invents a value", "sim 3a --strict"],
  ["appends twice", "sim 3a --strict"],
  ["counts down", "test 5a --rate 50"],
  ["changes messages", "test 5a --rate 50"],
  ["appends twice", "test 5a --rate 50"],
  ["forgets commits", "sim 5a --strict"],
  ["raises commits", "sim 5a --strict"],
  ["invents a value", LISTS],
  ["appends twice", LISTS],
  ["drops writes", LISTS],
  ["drops writes", REGISTERS],
  ["aborts too late", REGISTERS],
  ["drops a step", "sim 6a"],
];

test("the claims about small mistakes are true", async (t) => {
  await using gyre = startGyre();
  const source = Deno.readTextFileSync(new URL(NAME, import.meta.url));
  // The node uses the library of the entries.
  const path = fileURLToPath(new URL(`../entries/${NAME}`, import.meta.url));
  for (const [mistake, command] of [...OWN_KINDS, ...everyNth(5, OTHERS)]) {
    await t.step(`${mistake}: gyre ${command}`, async () => {
      const folder = folderFor(
        { name: NAME, path, isOldBuild: false },
        source.replace('MISTAKE = ""', `MISTAKE = "${mistake}"`),
      );
      const options = command.startsWith("sim")
        ? "--seeds 30"
        : "--virtual-time --time-limit 1";
      const { stdout } = await gyre.run(
        folder,
        `${command} ${options} --bin ${NAME} --seed 1`.split(" "),
      );
      assertEquals(runsIn(latestRun(folder)).flatMap(auditClaims), [], stdout);
    });
  }
  assertEquals(KINDS_OF_MISTAKES.filter((kind) => !reached.has(kind)), []);
});
