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

/** The command of each tool, and where its output has the number of requests. */
const TOOLS: Record<string, [command: string[], requests: RegExp]> = {
  gyre: [[...gyre, "test"], /(\d+) requests?,/],
  ...maelstrom && { Maelstrom: [[maelstrom, "test"], /:count (\d+)/] },
};

const TESTS: Record<string, string> = {
  broadcast: "-w broadcast --node-count 5 --time-limit 20 --rate 10",
  echo: "-w echo --node-count 3 --concurrency 60 --time-limit 10 --rate 100000",
};

/** The last line of the shell's `times`: the CPU time of its children. */
const TIMES = /(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/;

/** Runs a test in a directory of its own. The CPU time includes that of the nodes. */
async function measure(tool: string, options: string): Promise<Sample> {
  const [program, requests] = TOOLS[tool]!;
  const [workload] = options.split(" ").slice(1) as [string];
  const [bin, ...args] = gyre as [string, ...string[]];
  const node = other === undefined
    ? ["--bin", bin, "--", ...args, workload]
    : ["--bin", Deno.realPathSync(other)];
  const cwd = Deno.makeTempDirSync({ prefix: "bench-test-" });
  const start = performance.now();
  const { stdout } = await new Deno.Command("/bin/sh", {
    args: ["-c", '"$@" 2>&1; times', "sh", ...program]
      .concat(options.split(" "), node),
    cwd,
    stdin: "null",
  }).output();
  const seconds = (performance.now() - start) / 1000;
  Deno.removeSync(cwd, { recursive: true });
  const output = new TextDecoder().decode(stdout);
  const [, userMin, user, systemMin, system] = TIMES.exec(output)!.map(Number);
  return {
    "time, s": seconds,
    "CPU, s": 60 * (userMin! + systemMin!) + user! + system!,
    "requests": Number(requests.exec(output)?.[1] ?? 0),
  };
}

export default {
  rounds: 1,
  benchmarks: Object.fromEntries(
    Object.entries(TESTS).map(([name, options]) => [name, {
      title: `\`${options}\`.`,
      variants: Object.keys(TOOLS),
      base: "gyre",
      run: (tool) => measure(tool, options),
    }]),
  ),
} satisfies Suite;
