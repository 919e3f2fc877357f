/** Plants faults in Raft, one at a time: how many seeds does simulation need to find each? */
import { Simulation } from "../../../lib/testing/sim/mod.ts";
import { numberIn } from "../../../lib/util/usage.ts";
import { readTask, usageError } from "../../../scripts/options.ts";
import { RAFT_FAULTS, WIPE_FAULTS } from "./raft_faults.ts";
import { plan } from "../../../lib/tools/search/nodes/plan.ts";

/** How many seeds are simulated with a fault, at most. */
const SEEDS = 2000;
/** How many seeds must pass without a fault. */
const SEEDS_WITHOUT = 20;

const TASK = {
  name: "deno task verify simulation",
  does:
    "plants faults in Raft, one at a time, and simulates lin-kv until a check fails",
  flags: {
    fault: {
      value: "TEXT",
      help: "plant only faults whose names contain this",
    },
    limit: {
      value: "N",
      help: "plant at most N faults (default: all)",
      parse: numberIn({ min: 1 }),
    },
    seed: {
      value: "N",
      help: "the first seed",
      default: 0,
      parse: numberIn({ min: 0 }),
    },
    wipes: {
      value: "N",
      help: "plant nothing: N seeds in which nodes lose their disks must pass",
      parse: numberIn({ min: 1 }),
    },
    list: { help: "list the faults without planting them" },
  },
  notes: [
    "Exits with 1 if simulation misses a fault.",
  ],
} as const;
const { values } = readTask(TASK);
const { limit = Infinity, seed: firstSeed, wipes } = values;
const ALL_FAULTS = { ...RAFT_FAULTS, ...WIPE_FAULTS };
const faults = Object.entries(ALL_FAULTS)
  .filter(([name]) => name.includes(values.fault ?? ""))
  .slice(0, limit);
if (faults.length === 0) {
  usageError(TASK, `no fault's name contains '${values.fault}'`);
}
if (values.list) {
  for (const [name] of faults) console.log(name);
  Deno.exit(0);
}

/** Simulates seeds until one fails: returns how many it took, and the check that failed. */
async function simulate(
  seeds: number,
  hasWipes: boolean,
): Promise<{ seeds: number; check: string } | undefined> {
  for (let i = 0; i < seeds; i++) {
    const seed = firstSeed + i;
    const { options, faults } = await plan({ seed, workload: "lin-kv" });
    if (hasWipes) options.faults = [...faults, "wipe"];
    const { violations: [first] } = await new Simulation(options).run();
    if (first) return { seeds: i + 1, check: first.check };
  }
  return undefined;
}

/** Exits unless seeds pass without a planted fault. */
async function checkUnplanted(seeds: number, hasWipes: boolean): Promise<void> {
  const broken = await simulate(seeds, hasWipes);
  if (broken === undefined) return;
  console.error(
    `mutants: ${broken.check} fails without a planted fault, at seed ${
      firstSeed + broken.seeds - 1
    }${hasWipes ? " with wipes" : ""}`,
  );
  Deno.exit(1);
}

await checkUnplanted(wipes ?? SEEDS_WITHOUT, true);
if (wipes !== undefined) {
  console.log(`${wipes.toLocaleString("en")} seeds with wipes pass`);
  Deno.exit(0);
}
await checkUnplanted(SEEDS_WITHOUT, false);
let missed = 0;
for (const [name, plant] of faults) {
  const repair = plant();
  const found = await simulate(SEEDS, name in WIPE_FAULTS);
  repair();
  if (!found) missed++;
  const seeds = found ? found.seeds.toLocaleString("en") : "not found";
  console.log(
    `${seeds.padStart(9)}  ${(found?.check ?? "").padEnd(21)}${name}`,
  );
}
console.log(`${faults.length - missed} of ${faults.length} faults found`);
Deno.exit(missed === 0 ? 0 : 1);
