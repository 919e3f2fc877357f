/**
 * Compares virtual time with real time, and with Maelstrom if MAELSTROM names it.
 *
 * NODE names a program that solves challenges 3c and 3d. Without it, a node in Go is
 * built that sends each message to all peers. GYRE_BIN names the binary to use.
 * BASE names the commit with which the speed of a search is compared. With GYRE_BIN,
 * `3d-checks` needs BASE_BIN, the binary of the commit that it compares with.
 */
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { CHALLENGES } from "../lib/testing/maelstrom/challenges.ts";
import { BUGS, programOf } from "../tests/fixtures/bugs/bugs.ts";
import { CASES } from "../tests/fixtures/leaks/nodes.ts";
import { stopsPerMessage } from "../tests/tools/process/native/stops.ts";
import { mainOf } from "./commit.ts";
import { processCpuMs } from "./cpu.ts";
import type { Benchmark, Sample, Suite } from "./harness.ts";

const main = fileURLToPath(new URL("../main.ts", import.meta.url));
const binary = Deno.env.get("GYRE_BIN");
const gyre = binary === undefined
  ? [Deno.execPath(), "run", "-A", main]
  : [Deno.realPathSync(binary)];
const maelstrom = Deno.env.get("MAELSTROM");
const base = Deno.env.get("BASE") ?? "2b1b3ab";
const root = fileURLToPath(new URL("..", import.meta.url));
const LEAKS_BASE = "7954fbe";
const TICKER_BASE = "3c1253a";
const CHECKS_BASE = "8b817e7";
const CORRECT = /^\w+\/(fixed|patient|threaded|closes|alone)$/;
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

/** Returns the wall time of a command that must end with one of some exit codes, in s. */
async function secondsOf(
  [file, ...words]: string[],
  node: string[] = nodeArguments(),
  expected: readonly number[] = [0],
): Promise<number> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-virtual-" });
  const args = [...words, ...node];
  const start = performance.now();
  const { code, stdout } = await new Deno.Command(file!, { args, cwd })
    .output();
  const seconds = (performance.now() - start) / 1000;
  Deno.removeSync(cwd, { recursive: true });
  if (!expected.includes(code)) {
    throw new Error(new TextDecoder().decode(stdout));
  }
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

/** Builds the node that gossips every 100 ms. */
function tickerArguments(): string[] {
  const bin = `${root}dist/ticker`;
  const source = "bench/peers/ticker/main.go";
  execFileSync("go", ["build", "-o", bin, source], { cwd: root });
  return ["--bin", bin];
}

/** Returns the CPU time of the ended children of a process, in ms. */
function childrenCpuMs(pid: number): number {
  const stat = Deno.readTextFileSync(`/proc/${pid}/stat`);
  const [user, system] = stat.split(") ").at(-1)!.split(" ").slice(13, 15);
  return 10 * (Number(user) + Number(system));
}

/** Measures a passing 3d from the end of its nodes to the end of Gyre. */
async function checksOf([file, ...words]: string[]): Promise<Sample> {
  const cwd = Deno.makeTempDirSync({ prefix: "bench-virtual-" });
  const test = ["test", "3d", "--virtual-time", "--seed", "1"];
  const args = [...words, ...test, ...nodeArguments()];
  const cpuBeforeMs = childrenCpuMs(Deno.pid);
  const startMs = performance.now();
  const child = new Deno.Command(file!, { args, cwd, stdout: "piped" }).spawn();
  const output = child.output();
  const childrenFile = `/proc/${child.pid}/task/${child.pid}/children`;
  const children = () =>
    Deno.readTextFileSync(childrenFile).match(/\d+/g) ?? [];
  // The nodes are the only children that run side by side.
  while (children().length < 2) await sleep(50);
  while (children().length > 0) await sleep(3);
  const nodesEndMs = performance.now();
  const runCpuMs = processCpuMs(child.pid) + childrenCpuMs(child.pid);
  const { success, stdout } = await output;
  const endMs = performance.now();
  Deno.removeSync(cwd, { recursive: true });
  if (!success) throw new Error(new TextDecoder().decode(stdout));
  return {
    "wall time, ms": endMs - nodesEndMs,
    "CPU time, ms": childrenCpuMs(Deno.pid) - cpuBeforeMs - runCpuMs,
    "whole command, ms": endMs - startMs,
  };
}

function search(name: string, node: () => string[], seeds: number): Benchmark {
  return {
    title: `The speed of \`gyre sim 3c --seeds ${seeds}\` with ${name}.`,
    variants: [base, "this checkout"],
    base,
    async run(variant) {
      const file = variant === base ? mainOf(base) : main;
      const sim = [Deno.execPath(), "run", "-A", file, "sim", "3c"];
      const seconds = await secondsOf([...sim, "--seeds", `${seeds}`], node());
      return { "seeds a second": seeds / seconds };
    },
  };
}

export default {
  rounds: 1,
  benchmarks: {
    "3c": challenge("3c"),
    "3d": challenge("3d"),
    "3d-ticker": {
      title:
        "The wall time of challenge 3d with a node that gossips every 100 ms.",
      variants: [TICKER_BASE, "this checkout"],
      base: TICKER_BASE,
      async run(variant) {
        const file = variant === TICKER_BASE ? mainOf(TICKER_BASE) : main;
        const test = [
          Deno.execPath(),
          "run",
          "-A",
          file,
          "test",
          "--virtual-time",
          "--seed",
          "1",
        ];
        const options = CHALLENGES.get("3d")!.options.split(" ");
        return {
          "time, s": await secondsOf([...test, ...options], tickerArguments()),
        };
      },
    },
    "3d-checks": {
      title:
        "The time for checking and storing a passing 3d, after its nodes have ended.",
      variants: [CHECKS_BASE, "this checkout"],
      base: CHECKS_BASE,
      run(variant) {
        if (variant !== CHECKS_BASE) return checksOf(gyre);
        if (binary === undefined) {
          return checksOf([Deno.execPath(), "run", "-A", mainOf(CHECKS_BASE)]);
        }
        const baseBinary = Deno.env.get("BASE_BIN");
        if (baseBinary !== undefined) {
          return checksOf([Deno.realPathSync(baseBinary)]);
        }
        throw new Error(`set BASE_BIN to the binary of commit ${CHECKS_BASE}`);
      },
    },
    stops: {
      title:
        "The stops of that node in challenge 3d. Behind a wrapper, its stdin blocks.",
      variants: ["direct", "behind a wrapper"],
      base: "direct",
      async run(variant) {
        const bin = tickerArguments()[1]!;
        const stops = variant === "direct"
          ? await stopsPerMessage(bin, ["3d"])
          : await stopsPerMessage("/usr/bin/env", ["3d", bin]);
        return { "stops for each message": stops };
      },
    },
    search: search("a node that sends each message", nodeArguments, SEEDS),
    ticker: search("a node that gossips every 100 ms", tickerArguments, 60),
    "real-search": {
      title:
        "The speed of `gyre sim 3c --seeds 200` with a node that sends each message.",
      variants: ["virtual time", "real time"],
      base: "virtual time",
      async run(variant) {
        const flags = variant === "real time" ? ["--real-time"] : [];
        const sim = [...gyre, "sim", "3c", "--seeds", "200", ...flags];
        return { "seeds a second": 200 / await secondsOf(sim) };
      },
    },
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
    leaks: {
      title:
        "The wall time of `gyre leaks 3c` for all correct nodes of `deno task verify leaks` together.",
      variants: [LEAKS_BASE, "this checkout"],
      base: LEAKS_BASE,
      async run(variant) {
        const file = variant === LEAKS_BASE ? mainOf(LEAKS_BASE) : main;
        const deno = [Deno.execPath(), "run", "-A", file];
        let seconds = 0;
        for (const { name, args, env = {} } of CASES) {
          if (!CORRECT.test(name)) continue;
          const variables = Object.entries(env).map((pair) => pair.join("="));
          const leaks = ["env", ...variables, ...deno, "leaks", "--seed", "1"];
          // The base runs out of time for some nodes.
          seconds += await secondsOf(
            leaks,
            args(),
            variant === LEAKS_BASE ? [0, 3] : [0],
          );
        }
        return { "time, s": seconds };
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
