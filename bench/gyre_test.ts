/**
 * Compares `gyre test` with Maelstrom: the same node, the same options, one after
 * the other.
 *
 * MAELSTROM names Maelstrom's program.
 *
 * GYRE_BIN names the binary that runs the tests and the nodes; without it, both run
 * from source, which takes twice as long to start. NODE names another program that
 * answers broadcast and echo: then the CPU time is mostly that of the two tools.
 */
import { fileURLToPath } from "node:url";
import type { Sample, Suite } from "./harness.ts";

const root = new URL("../", import.meta.url);
const config = fileURLToPath(new URL("deno.json", root));
const main = fileURLToPath(new URL("main.ts", root));
const binary = Deno.env.get("GYRE_BIN");
const gyre = binary === undefined
  ? [Deno.execPath(), "run", "--no-check", "-A", `--config=${config}`, main]
  : [Deno.realPathSync(binary)];
const other = Deno.env.get("NODE");

const maelstrom = Deno.env.get("MAELSTROM");

/** The command of each tool. */
const TOOLS: Record<string, string[]> = {
  gyre: [...gyre, "test"],
  ...maelstrom && { Maelstrom: [maelstrom, "test"] },
};

const TESTS: Record<string, string> = {
  broadcast: "-w broadcast --node-count 5 --time-limit 20 --rate 10",
  echo: "-w echo --node-count 3 --concurrency 60 --time-limit 10 --rate 100000",
};

/** The last line of the shell's `times`: the CPU time of its children. */
const TIMES = /(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/;

/** Returns the peak memory of the process that the file `pid` names, in MiB, while it runs. */
function peakOf(directory: string): number | undefined {
  try {
    const pid = Deno.readTextFileSync(`${directory}/pid`).trim();
    const status = Deno.readTextFileSync(`/proc/${pid}/status`);
    return Number(/^VmHWM:\s*(\d+)/m.exec(status)![1]) / 1024;
  } catch {
    return undefined;
  }
}

/** Runs a test in a directory of its own. The CPU time includes that of the nodes. */
async function measure(tool: string, options: string): Promise<Sample> {
  const [workload] = options.split(" ").slice(1) as [string];
  const [bin, ...args] = gyre as [string, ...string[]];
  const node = other === undefined
    ? ["--bin", bin, "--", ...args, workload]
    : ["--bin", Deno.realPathSync(other)];
  const cwd = Deno.makeTempDirSync({ prefix: "bench-test-" });
  const start = performance.now();
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", '"$@" 2>&1 & echo $! >pid; wait; times', "sh", ...TOOLS[tool]!]
      .concat(options.split(" "), node),
    cwd,
    stdin: "null",
    stdout: "piped",
  }).spawn();
  let peakMib = 0;
  const watching = setInterval(() => peakMib = peakOf(cwd) ?? peakMib, 50);
  const { stdout } = await child.output();
  clearInterval(watching);
  const seconds = (performance.now() - start) / 1000;
  const results = Deno.readTextFileSync(`${cwd}/store/latest/results.edn`);
  Deno.removeSync(cwd, { recursive: true });
  const output = new TextDecoder().decode(stdout);
  const [, userMin, user, systemMin, system] = TIMES.exec(output)!.map(Number);
  return {
    "time, s": seconds,
    "CPU, s": 60 * (userMin! + systemMin!) + user! + system!,
    "the tool's peak memory, MiB": peakMib,
    "requests": Number(/:count (\d+)/.exec(results)![1]),
  };
}

const LONG = "-w echo --node-count 3 --rate 200 --concurrency 100";

export default {
  rounds: 1,
  benchmarks: {
    ...Object.fromEntries(
      Object.entries(TESTS).map(([name, options]) => [name, {
        title: `\`${options}\`.`,
        variants: Object.keys(TOOLS),
        base: "gyre",
        run: (tool: string) => measure(tool, options),
      }]),
    ),
    growth: {
      title:
        `\`${LONG}\`: time and memory must grow no faster than the test's length.`,
      variants: ["10 s", "100 s"],
      base: "10 s",
      run: (length) =>
        measure("gyre", `${LONG} --time-limit ${parseInt(length)}`),
    },
  },
} satisfies Suite;
