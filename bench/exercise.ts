/** Compares a search with a workload's file to one with the built-in workload that it copies. */
import type { Benchmark, Sample, Suite } from "./harness.ts";
import { timeGyre } from "./time_gyre.ts";

const BUILT_IN = "built in";

/** A search with a built-in workload sends no probes, so the file has none either. */
const FILE = `import { uniqueIdsWorkload } from "@gyre/node/sim";
const { probe: _, ...withoutProbe } = uniqueIdsWorkload;
export const workload = withoutProbe;`;
const NODE = 'export { uniqueIds as setUp } from "@gyre/node";';
const PROGRAM = `import itertools, json, sys
for count, line in zip(itertools.count(), sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if body["type"] == "generate_ok":
        body["id"] = [message["dest"], count]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
`;

async function measure(args: string[]): Promise<Sample> {
  const { seconds } = await timeGyre(["sim", ...args], {
    files: { "ids.ts": FILE, "node.ts": NODE, "main.py": PROGRAM },
  });
  return { "time, s": seconds };
}

function search(flags: string): Benchmark {
  return {
    title:
      `The wall time of \`gyre sim 2 ${flags}\`, and of the same search with a file.`,
    variants: [BUILT_IN, "file"],
    base: BUILT_IN,
    run(variant) {
      const workload = variant === BUILT_IN
        ? "2"
        : "-w ids.ts --node-count 3 --nemesis partition --availability total";
      return measure(`${workload} ${flags}`.split(" "));
    },
  };
}

export default {
  rounds: 5,
  benchmarks: {
    "program": search("--bin main.py --seeds 50"),
    "program-long": search("--bin main.py --seeds 6 --ops 3000"),
    "library": search("--node node.ts --seeds 500"),
  },
} satisfies Suite;
