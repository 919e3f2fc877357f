/** Runs the nodes in `tests/fixtures/verdicts/` with a real Maelstrom, and saves its verdicts. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { BY_NAME, VARIANTS } from "../../fixtures/verdicts/variants.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** Maelstrom's verdict. `none` means that the run crashed or there was nothing to check. */
export type Verdict = "valid" | "invalid" | "none";

/** The verdict on a node. */
export interface Judged {
  /** Maelstrom's options. */
  options: string;
  /** Its verdict. */
  maelstrom: Verdict;
  /** Its version. */
  release: string;
  /** The number of successive runs with this verdict. */
  runs: number;
  /** The reason why the simulator fails a node that Maelstrom accepts. Edited manually. */
  stricter?: string;
}

/** The verdicts, by workload and name. */
export type Table = Record<string, Judged>;

/** The number of equal verdicts that are needed. */
const RUNS = 2;

const VERDICTS: Readonly<Record<number, Verdict>> = {
  0: "valid",
  1: "invalid",
};

/** Options of {@linkcode judge}. */
export interface JudgeOptions {
  /** Returns the path of Maelstrom's program. Called only if there is something to run. */
  maelstrom: () => string;
  /** Its version. */
  release: string;
  /** The directory that Maelstrom writes to. */
  store: string;
  /** The table's file. */
  table: string;
  /** The nodes to run again even if their verdicts are known. */
  again: readonly string[];
}

/** Returns the arguments of Maelstrom for a node. */
export function verdictCommand(name: string): string[] {
  const { workload, maelstrom } = BY_NAME.get(name)!;
  return [
    ...["test", "-w", workload, "--bin", Deno.execPath()],
    ...maelstrom.split(" "),
    ...["--", "run", "--quiet", "--no-check"],
    ...["--config", join(root, "deno.json")],
    ...[join(root, "tests/fixtures/verdicts/main.ts"), name],
  ];
}

/** Returns the nodes with a name, or all nodes of a workload. */
export function nodesNamed(name: string): string[] {
  return [...BY_NAME].filter(([full, { workload }]) =>
    name === full || name === workload
  ).map(([full]) => full);
}

/**
 * Runs each node twice, and saves the table after each run. Known verdicts are kept
 * unless the options or Maelstrom's version have changed.
 *
 * @returns The nodes whose verdicts differ from run to run.
 */
export async function judge(
  { maelstrom, release, store, table, again }: JudgeOptions,
): Promise<string[]> {
  const known = readTable(table);
  for (const name of again) if (known[name]) known[name].runs = 0;
  const unsteady = new Set<string>();
  for (let run = 1; run <= RUNS; run++) {
    const names = [...BY_NAME.keys()].filter((name) =>
      (again.length === 0 || again.includes(name)) &&
      !isKnown(known[name], name, release, run)
    );
    for (const [index, name] of names.entries()) {
      const verdict = await verdictOf(name, maelstrom(), store);
      const before = known[name];
      const counts = isKnown(before, name, release, 1);
      const isSame = counts && before!.maelstrom === verdict;
      if (counts && !isSame) unsteady.add(name);
      known[name] = {
        options: BY_NAME.get(name)!.maelstrom,
        maelstrom: verdict,
        release,
        runs: isSame ? before!.runs + 1 : 1,
        ...before?.stricter ? { stricter: before.stricter } : {},
      };
      writeTable(table, known);
      const done = `run ${run} of ${RUNS}, ${index + 1} of ${names.length}`;
      const change = unsteady.has(name) ? `, before: ${before!.maelstrom}` : "";
      console.log(`${done}: ${verdict}: ${name}${change}`);
    }
  }
  writeTable(table, known);
  return [...unsteady];
}

/** Runs a node with Maelstrom once. */
async function verdictOf(
  name: string,
  maelstrom: string,
  store: string,
): Promise<Verdict> {
  mkdirSync(store, { recursive: true });
  const { code } = await new Deno.Command(maelstrom, {
    args: verdictCommand(name),
    cwd: store,
    stdin: "null",
    stdout: "null",
    stderr: "null",
  }).output();
  return VERDICTS[code] ?? "none";
}

/** Returns a Markdown table in the format of `deno fmt`. */
function markdown(rows: readonly string[][]): string {
  const widths = rows[0]!.map((_, column) =>
    Math.max(...rows.map((row) => row[column]!.length))
  );
  const line = (cells: string[]) =>
    `| ${cells.map((cell, i) => cell.padEnd(widths[i]!)).join(" | ")} |`;
  const [head, ...body] = rows;
  const rule = widths.map((width) => "-".repeat(width));
  return [head!, rule, ...body].map(line).join("\n");
}

/** Returns the table for readers, with a description and the verdicts of each node. */
export function report(table: Table): string {
  const sections = Object.entries(VARIANTS).map(([workload, variants]) => {
    const rows = variants.flatMap(({ name, why }) => {
      const judged = table[`${workload}/${name}`];
      if (judged === undefined) return [];
      const { maelstrom, stricter } = judged;
      const verdict = stricter ? `${maelstrom}; simulator: invalid` : maelstrom;
      return [[`\`${name}\``, verdict, stricter ? `${why} ${stricter}` : why]];
    });
    return `## \`${workload}\`\n\n${
      markdown([["node", "verdict", "behaviour"], ...rows])
    }`;
  });
  return `# Verdicts

Small nodes, correct and incorrect, with the verdict of a real Maelstrom. The
simulator must agree, except where the table says why it is stricter. "none"
means that the run crashed or had nothing to judge.

\`deno task verify maelstrom --verdicts\` writes this file and \`table.json\`.

${sections.join("\n\n")}
`;
}

/** Whether a node's verdict is known. */
function isKnown(
  judged: Judged | undefined,
  name: string,
  release: string,
  runs: number,
): boolean {
  return judged !== undefined && judged.runs >= runs &&
    judged.release === release &&
    judged.options === BY_NAME.get(name)!.maelstrom;
}

function readTable(file: string): Table {
  try {
    return JSON.parse(Deno.readTextFileSync(file));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return {};
    throw error;
  }
}

/** Writes the table, and the one for readers, without nodes that no longer exist. */
function writeTable(file: string, table: Table): void {
  const rows = [...BY_NAME.keys()].filter((name) => table[name]);
  const sorted: Table = Object.fromEntries(
    rows.map((name) => [name, table[name]!]),
  );
  Deno.writeTextFileSync(file, `${JSON.stringify(sorted, null, 2)}\n`);
  Deno.writeTextFileSync(join(dirname(file), "README.md"), report(sorted));
}
