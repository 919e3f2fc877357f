/**
 * Compares virtual time with real time, and with Maelstrom if MAELSTROM names it.
 *
 * NODE names a program that solves challenges 3c and 3d. Without it, a node in Go is
 * built that sends each message to all peers. GYRE_BIN names the binary to use.
 */
import { fileURLToPath } from "node:url";
import { CHALLENGES } from "../lib/maelstrom/challenges.ts";
import { BUGS, programOf } from "../tests/virtual/bugs/bugs.ts";
import type { Benchmark, Sample, Suite } from "./harness.ts";

const main = fileURLToPath(new URL("../main.ts", import.meta.url));
const binary = Deno.env.get("GYRE_BIN");
const gyre = binary === undefined
  ? [Deno.execPath(), "run", "-A", main]
  : [Deno.realPathSync(binary)];
const maelstrom = Deno.env.get("MAELSTROM");
const SEEDS = 400;

const VIRTUAL = [...gyre, "test", "--virtual-time", "--seed", "1"];
const TOOLS: Record<string, string[]> = {
  "virtual time": VIRTUAL,
  "real time": [...gyre, "test"],
  ...maelstrom && { Maelstrom: [maelstrom, "test"] },
};

function nodeArguments(): string[] {
  const other = Deno.env.get("NODE");
  if (other !== undefined) return ["--bin", Deno.realPathSync(other)];
  const bug = BUGS.find(({ name }) => name === "retry-gives-up")!;
  const { bin, args } = programOf(bug, "fixed");
  return ["--bin", bin, "--", ...args];
}

/** Returns the wall time of a command that must succeed, in s. */
async function secondsOf([file, ...words]: string[]): Promise<number> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-virtual-" });
  const args = [...words, ...nodeArguments()];
  const start = performance.now();
  const { code, stdout } = await new Deno.Command(file!, { args, cwd })
    .output();
  const seconds = (performance.now() - start) / 1000;
  Deno.removeSync(cwd, { recursive: true });
  if (code !== 0) throw new Error(new TextDecoder().decode(stdout));
  return seconds;
}

async function timeOf(command: string[]): Promise<Sample> {
  return { "time, s": await secondsOf(command) };
}

function challenge(id: string): Benchmark {
  const options = CHALLENGES.get(id)!.options.split(" ");
  return {
    title: `The wall time of the test of challenge ${id}.`,
    variants: Object.keys(TOOLS),
    base: "virtual time",
    run: (tool) => timeOf([...TOOLS[tool]!, ...options]),
  };
}

export default {
  rounds: 1,
  benchmarks: {
    "3c": challenge("3c"),
    "3d": challenge("3d"),
    cores: {
      title: `The speed of \`gyre sim 3c --seeds ${SEEDS}\`.`,
      variants: ["1 core", "2 cores"],
      base: "1 core",
      async run(variant) {
        const cores = ["taskset", "-c", `0-${parseInt(variant) - 1}`];
        const sim = [...gyre, "sim", "3c", "--seeds", `${SEEDS}`];
        return {
          "seeds a second": SEEDS / await secondsOf([...cores, ...sim]),
        };
      },
    },
    growth: {
      title: "The wall time of challenge 3c at two lengths of virtual time.",
      variants: ["30 s", "300 s"],
      base: "30 s",
      run(length) {
        const load = `${parseInt(length) - 10}`; // the final reads wait for 10 s
        return timeOf([...VIRTUAL, "3c", "--time-limit", load]);
      },
    },
  },
} satisfies Suite;
