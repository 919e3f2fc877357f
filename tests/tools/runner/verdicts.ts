/**
 * Runs the nodes of `tests/fixtures/verdicts/` as processes, and compares the verdicts of
 * `gyre test` with those of a real Maelstrom.
 */
import table from "../../fixtures/verdicts/table.json" with { type: "json" };
import { readTask, usageError } from "../../../scripts/options.ts";
import { verdictOf } from "../../support/runner/program.ts";

const TASK = {
  name: "deno task verify verdicts",
  does: "compares the verdicts of gyre test with Maelstrom's",
  usage: ["[NAME…]"],
  notes: ["A NAME is a workload or a node, such as echo or echo/extra-field."],
  flags: {},
  positionals: true,
};
const { positionals: wanted } = readTask(TASK);
const all = Object.keys(table) as (keyof typeof table)[];
const named = (word: string) =>
  all.filter((name) => name === word || name.startsWith(`${word}/`));
const unknown = wanted.find((word) => named(word).length === 0);
if (unknown !== undefined) usageError(TASK, `there is no node '${unknown}'`);
const names = wanted.length === 0 ? all : wanted.flatMap(named);
/** A wrong node may pass by chance, for example if a busy computer sends it few requests. */
const MAX_ATTEMPTS = 3;
let different = 0;

/** Tests one node after the other, until none is left. */
async function work(waiting: Iterator<keyof typeof table>): Promise<void> {
  for (let next; !(next = waiting.next()).done;) {
    const name = next.value;
    const { options, maelstrom } = table[name];
    let attempts = 0;
    let verdict: string;
    let output: string;
    do {
      attempts++;
      ({ verdict, output } = await verdictOf(name, options));
    } while (verdict !== maelstrom && attempts < MAX_ATTEMPTS);
    const isSame = verdict === maelstrom;
    if (!isSame) different++;
    const text = !isSame
      ? `${verdict} ${attempts} times, Maelstrom: ${maelstrom}`
      : attempts > 1
      ? `${verdict}, but only at attempt ${attempts}`
      : verdict;
    console.log(`${isSame ? "      " : "DIFFER"} ${name}: ${text}`);
    if (!isSame) console.log(output.replaceAll(/^/gm, "         "));
  }
}

// Tests mostly wait. More at a time would compete for the processor.
const waiting = names.values();
await Promise.all(Array.from({ length: 6 }, () => work(waiting)));
console.log(`${names.length - different} of ${names.length} verdicts agree`);
Deno.exit(different > 0 ? 1 : 0);
