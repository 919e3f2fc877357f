/** Runs `gyre sim` on the Rafts in `tests/fixtures/raft/`, and on their mistakes. It needs Python and Linux. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DISK_MISTAKES } from "../../fixtures/raft/full_mistakes.ts";
import { type AnyMistake, plantMistake } from "../../fixtures/raft/mistakes.ts";
import { GYRE } from "../../support/gyre.ts";
import { outcome } from "../../support/outcome.ts";
import { PYTHON } from "../../support/process/transcript.ts";

/** Searches from these seeds share no run. */
export const FIRST_SEEDS = [1, 10_001, 20_001];

const TICKS_PER_SECOND = 100;
/** The positions of the children's user and system time in `/proc/self/stat`, after the name. */
const CHILDREN_FIELDS = [13, 14];

/** The end of a search. */
export interface Searched {
  code: number;
  text: string;
  /** The lowest seed that failed. */
  failedSeed: number | undefined;
  /** The kind of the proven cause. */
  cause: string | undefined;
  /** The CPU time of Gyre and all nodes. */
  cpuSeconds: number;
}

/** Searches a program with `-w lin-kv` and further flags. */
export function searchProgram(
  bin: readonly string[],
  flags: string,
): Promise<Searched> {
  return inFolder((cwd) => search(bin, flags, cwd));
}

/** Searches the node with a mistake. A mistake with the disk gets `--faults crash`, too. */
export function searchRaft(
  mistake: AnyMistake,
  flags: string,
): Promise<Searched> {
  const faults = DISK_MISTAKES.includes(mistake) ? " --faults crash" : "";
  return inFolder((cwd) =>
    search([PYTHON, plantMistake(mistake, cwd)], flags + faults, cwd)
  );
}

async function search(
  [bin = "", ...args]: readonly string[],
  flags: string,
  cwd: string,
): Promise<Searched> {
  const options = ["-w", "lin-kv", "--json", ...flags.split(" ")];
  const before = readChildrenSeconds();
  const { code, stdout, stderr } = await outcome(
    [...GYRE, "sim", ...options, "--bin", bin, "--", ...args],
    { cwd },
  );
  const cpuSeconds = readChildrenSeconds() - before;
  if (stdout === "") throw new Error(`gyre sim printed no result: ${stderr}`);
  const { text: lines, seeds, run } = JSON.parse(stdout);
  const text = lines.join("\n");
  const cause = run?.diagnosis?.cause?.kind;
  return { code, text, failedSeed: seeds.failed[0], cause, cpuSeconds };
}

async function inFolder<T>(use: (path: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "gyre-raft-"));
  try {
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the CPU time of this process's ended children, and of theirs. */
function readChildrenSeconds(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const ticks = CHILDREN_FIELDS.map((position) => Number(fields[position]));
  return ticks.reduce((a, b) => a + b) / TICKS_PER_SECOND;
}
