/** Measures how soon `gyre sim` finds each of the mistakes that are planted in two Rafts. */
import {
  FIRST_SEEDS,
  type Searched,
  searchRaft,
} from "../tests/end_to_end/raft/search.ts";
import {
  type AnyMistake,
  MISTAKES_BY_NODE,
} from "../tests/fixtures/raft/mistakes.ts";
import type { Suite } from "./harness.ts";

/** The limit of a search without options. */
const DEFAULT_MINUTES = 0.5;

function chooseMistakes(): string[] {
  const all: string[] = Object.values(MISTAKES_BY_NODE).flat();
  const named = Deno.env.get("GYRE_MISTAKES")?.split(",") ?? all;
  const unknown = named.find((name) => !all.includes(name));
  if (unknown === undefined) return named;
  throw new Error(
    `GYRE_MISTAKES must be among ${all.join(", ")}, got "${unknown}"`,
  );
}

function describe({ failedSeed, cpuSeconds }: Searched): string {
  const time = `${cpuSeconds.toFixed(1)} s`;
  return failedSeed === undefined
    ? `**none** in ${time}`
    : `${time}, seed ${failedSeed}`;
}

const toRow = (cells: readonly unknown[]) => `| ${cells.join(" | ")} |`;

/** Searches some mistakes, and returns the rows of their table. */
async function measure(
  mistakes: readonly AnyMistake[],
  minutes: number,
): Promise<string[]> {
  const searchesByMistake = new Map<AnyMistake, Searched[]>();
  for (const mistake of mistakes) {
    const searches: Searched[] = [];
    for (const seed of FIRST_SEEDS) {
      const flags = `--seed ${seed} --minutes ${minutes} --shrink-seconds 0`;
      searches.push(await searchRaft(mistake, flags));
    }
    console.error(`${mistake}: ${searches.map(describe).join("; ")}`);
    searchesByMistake.set(mistake, searches);
  }
  const foundCounts = FIRST_SEEDS.map((_, i) =>
    [...searchesByMistake.values()]
      .filter((searches) => searches[i]?.failedSeed !== undefined).length
  );
  return [
    toRow(["mistake", ...FIRST_SEEDS.map((seed) => `from seed ${seed}`)]),
    toRow([":--", ...FIRST_SEEDS.map(() => "--:")]),
    ...[...searchesByMistake].map(([mistake, searches]) =>
      toRow([mistake, ...searches.map(describe)])
    ),
    toRow([`found, of ${mistakes.length}`, ...foundCounts]),
  ];
}

async function report(): Promise<{ text: string }> {
  const minutes = Number(Deno.env.get("GYRE_MINUTES") ?? DEFAULT_MINUTES);
  const chosen = chooseMistakes();
  const lines = [
    "# CPU time to the first failure of a learner's Raft\n",
    `Each search is \`gyre sim -w lin-kv --minutes ${minutes} --shrink-seconds 0\`, on ${navigator.hardwareConcurrency} cores. The mistakes with the disk also get \`--faults crash\`. The time includes Gyre's start, all nodes and the report.`,
  ];
  for (const [node, all] of Object.entries(MISTAKES_BY_NODE)) {
    const mistakes = all.filter((name) => chosen.includes(name));
    if (mistakes.length === 0) continue;
    lines.push(`\n## ${node}\n`, ...await measure(mistakes, minutes));
  }
  return { text: `${lines.join("\n")}\n` };
}

export default { report } satisfies Suite;
