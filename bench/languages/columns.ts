/** The commands of the table, and the figures of one cell. */
import type { Sample } from "../harness.ts";
import { type Command, measureFloor } from "./floor.ts";
import type { Installed } from "./install.ts";
import { record, type Recording } from "./record.ts";

/** The key of a cell's CPU time, divided by that of its floor. */
export const RATIO = "times the floor";
/** The key of the CPU time of one more seed. */
export const PER_SEED = "per seed, ms";
/** The key of the floor of one more seed. */
export const FLOOR_PER_SEED = "floor per seed, ms";

/** A search of this many seeds has all fixed costs on two cores, including the workers' start. */
const FIRST_SEEDS = 2;
const PASSED = [0];
const FAILED = [1];
/** A check for leaks may find one, or reach its time limit. */
const ANY_VERDICT = [0, 1, 3];

const TEST = "test 3c --virtual-time --seed 1";
const LEAKS = "leaks 3c --seed 1 --max-seconds";
const FIRST_FAILURE = "sim 3c --shrink-seconds 0";

/** A program, and the Gyre that runs it. */
export interface Subject extends Installed {
  /** The `main.ts` of a checkout. */
  main: string;
  /** The number of seeds from which the time per seed is taken. */
  seeds: number;
}

/** A column of the table. */
export interface Column {
  title: string;
  /** Whether the program gets its row's fault. */
  isFaulty: boolean;
  /** A short command that fills the same caches as the measured one. */
  warmUp: string;
  /** Returns the figures of a cell, or none if Gyre has no such step for the program. */
  measure(subject: Subject): Promise<Sample>;
}

/** The CPU time of a command and of its floor. */
interface Cost {
  cpuMs: number;
  floorMs: number;
  processes: number;
  /** The CPU time before the first run. */
  startMs: number;
}

function run(
  { main, args, env }: Subject,
  command: string,
  codes: readonly number[],
): Promise<Recording> {
  return record([...command.split(" "), ...args], { main, env, codes });
}

async function costOf(
  { cpuMs, runs }: Recording,
  floor: Command,
): Promise<Cost> {
  const feeds = runs.flatMap((run) => run.feeds);
  return {
    cpuMs,
    floorMs: await measureFloor(floor, feeds),
    processes: feeds.length,
    startMs: Math.min(...runs.map((run) => run.openedAtMs)),
  };
}

function figuresOf({ cpuMs, floorMs, processes, startMs }: Cost): Sample {
  return {
    [RATIO]: cpuMs / floorMs,
    "CPU, ms": cpuMs,
    "floor, ms": floorMs,
    "before the first node, ms": startMs,
    processes,
  };
}

async function measureSearch(subject: Subject): Promise<Sample> {
  const search = async (seeds: number): Promise<Cost> =>
    costOf(
      await run(subject, `sim 3c --seeds ${seeds}`, PASSED),
      subject.searchFloor,
    );
  const short = await search(FIRST_SEEDS);
  const long = await search(FIRST_SEEDS + subject.seeds);
  return {
    ...figuresOf(long),
    [PER_SEED]: (long.cpuMs - short.cpuMs) / subject.seeds,
    [FLOOR_PER_SEED]: (long.floorMs - short.floorMs) / subject.seeds,
  };
}

async function measureSecondRun(subject: Subject): Promise<Sample> {
  const { cpuMs, runs } = await run(subject, TEST, FAILED);
  const repeats = runs.filter(({ isRepeat }) => isRepeat);
  if (repeats.length === 0) return {};
  const firstRunMs = runs[0]!.closedAtMs;
  const cost = await costOf(
    { cpuMs: cpuMs - firstRunMs, runs: repeats },
    subject.floor,
  );
  return figuresOf({ ...cost, startMs: cost.startMs - firstRunMs });
}

/** Runs the warm-up of a column. */
export async function warmUp(column: Column, subject: Subject): Promise<void> {
  await run(subject, column.warmUp, [0, 1, 2, 3]);
}

/** The columns by name. */
export const COLUMNS: Record<string, Column> = {
  "test": {
    title: `\`gyre ${TEST}\`, which passes.`,
    isFaulty: false,
    warmUp: "test 3a --virtual-time --time-limit 1",
    measure: async (subject) =>
      figuresOf(await costOf(await run(subject, TEST, PASSED), subject.floor)),
  },
  "sim": {
    title: "`gyre sim 3c --seeds N`, which passes.",
    isFaulty: false,
    warmUp: "sim 3a --seeds 1",
    measure: measureSearch,
  },
  "leaks": {
    title: `\`gyre ${LEAKS} 20\`.`,
    isFaulty: false,
    warmUp: `${LEAKS} 1`,
    measure: async (subject) =>
      figuresOf(
        await costOf(
          await run(subject, `${LEAKS} 20`, ANY_VERDICT),
          subject.floor,
        ),
      ),
  },
  "second-run": {
    title:
      `A failing \`gyre ${TEST}\` from the end of its first run: the repeat that finds source lines, and the report.`,
    isFaulty: true,
    warmUp: `${TEST} --node-count 2 --time-limit 2`,
    measure: measureSecondRun,
  },
  "first-failure": {
    title: `\`gyre ${FIRST_FAILURE}\`, which fails, up to its report.`,
    isFaulty: true,
    warmUp: `${FIRST_FAILURE} --node-count 2`,
    measure: async (subject) =>
      figuresOf(
        await costOf(
          await run(subject, FIRST_FAILURE, FAILED),
          subject.searchFloor,
        ),
      ),
  },
};
