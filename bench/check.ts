/**
 * Compares the steadiest figures with their limits. Only counts can fail: times
 * vary too much on a shared machine, so they are only printed.
 */
import {
  inProcess,
  interleave,
  overRounds,
  type Sample,
  type Suite,
} from "./harness.ts";
import { nodes } from "./nodes.ts";
import { pump } from "./pipe_echoes.ts";
import { lost } from "./pipe_rpcs.ts";
import { Child } from "./process.ts";
import { echoBytes, init } from "./requests.ts";

const ECHOES = 200_000;

/** A figure and its limit. */
interface Check {
  what: string;
  /** The limit: the value on a busy machine, and a margin. */
  bound: number;
  unit: string;
  /** Whether the figure depends on time. */
  isTimed?: boolean;
  measure(): Promise<number>;
}

/** Returns the ratio of Gyre's figure to that of another variant. */
async function ratio(
  other: string,
  figure: string,
  rounds: number,
  run: (variant: string) => Promise<Sample>,
): Promise<number> {
  const figures = await interleave(["gyre", other], rounds, run);
  const values = overRounds(figures.find(({ name }) => name === figure)!);
  return values.gyre! / values[other]!;
}

/** Returns a figure of the table of pending RPCs. */
async function pendingFigure(figure: string, count = 1e5): Promise<number> {
  return (await inProcess("pending_run.ts", "gyre", count))[figure]!;
}

/** Returns a command that also writes its number of instructions to a file. */
function counted(command: readonly string[], file: string): string[] {
  const event = "--event=instructions:u";
  const options = ["--field-separator=,", event, "--output", file];
  return ["perf", "stat", ...options, ...command];
}

/** Reads the number of instructions; `NaN` if this machine can't count them. */
async function count(file: string): Promise<number> {
  const text = await Deno.readTextFile(file);
  return Number(text.match(/^(\d+),,instructions/m)?.[1] ?? NaN);
}

/** Counts the instructions of a process that answers echo requests. */
async function instructions(variant: string): Promise<Sample> {
  const file = await Deno.makeTempFile();
  try {
    const child = await Child.start(counted(nodes[variant]!.command, file));
    child.exchange(init);
    const writing = child.write(echoBytes(ECHOES));
    await child.readLines(ECHOES);
    await writing;
    await child.end();
    return { "instructions": await count(file) };
  } finally {
    await Deno.remove(file);
  }
}

/** Whether this machine can count instructions. */
async function canCount(): Promise<boolean> {
  const file = await Deno.makeTempFile();
  try {
    const [program, ...args] = counted(["true"], file);
    await new Deno.Command(program!, { args }).output();
    return !Number.isNaN(await count(file));
  } catch { // there is no perf
    return false;
  } finally {
    await Deno.remove(file);
  }
}

const checks: Check[] = [
  {
    what: "CPU of a pumped echo",
    bound: 1.4,
    isTimed: true,
    unit: "× the TextLineStream ceiling's",
    measure: () =>
      ratio("TextLineStream", "CPU", 5, (variant) => pump(variant, ECHOES)),
  },
  {
    what: "memory of a process 5 s after 1,000,000 RPCs were lost and reaped",
    bound: 25,
    isTimed: true, // the collection waits until the node is idle
    unit: "MiB more than before",
    measure: async () => {
      const sample = await lost("gyre", 1e6);
      return sample["5 s later, MiB"]! - sample["memory before, MiB"]!;
    },
  },
  {
    what: "memory of a pending RPC, 100,000 pending",
    bound: 160,
    unit: "bytes",
    measure: () => pendingFigure("pending, bytes each"),
  },
  {
    what: "memory left of an RPC that was settled",
    bound: 1,
    unit: "bytes",
    measure: () => pendingFigure("settled, bytes each", 1e6),
  },
  {
    what: "longest registration while growing to 100,000",
    bound: 20,
    unit: "ms of CPU time",
    isTimed: true,
    measure: () => pendingFigure("longest register, ms"),
  },
  {
    what: "longest turn of the event loop while 100,000 RPCs are due",
    bound: 20,
    unit: "ms of CPU time",
    isTimed: true,
    measure: async () =>
      (await inProcess("rpcs_run.ts", "lost", 1, "none", 1e5))[
        "longest turn, ms"
      ]!,
  },
];

const INSTRUCTIONS: Check = {
  what: "instructions of a process that answers 200,000 echoes",
  bound: 1.6,
  unit: "× the TextLineStream ceiling's",
  isTimed: true, // the compiler's and the collector's work depend on timing
  measure: () => ratio("TextLineStream", "instructions", 1, instructions),
};

async function report(): Promise<{ text: string; failed: boolean }> {
  const all = await canCount() ? [...checks, INSTRUCTIONS] : checks;
  const lines = [];
  let failed = false;
  for (const { what, bound, unit, isTimed, measure } of all) {
    const value = await measure();
    const verdict = value <= bound ? "ok" : isTimed ? "above" : "FAILED";
    failed ||= verdict === "FAILED";
    lines.push(
      `${verdict.padEnd(6)} ${what}: ${
        value.toPrecision(3)
      } ${unit} (at most ${bound})`,
    );
  }
  return { text: lines.join("\n"), failed };
}

export default { report } satisfies Suite;
