/** Compares the CPU time and start-up of a node in the working tree with those at an earlier commit, and with a bare program. */
import { formatThousands } from "../lib/tools/util/format_thousands.ts";
import { mainOf } from "./commit.ts";
import type { Benchmark, Sample, Suite } from "./harness.ts";
import { gyreAt, nodes } from "./nodes.ts";
import { oneAtATime, pump } from "./pipe_echoes.ts";
import { answered, reapedSoon } from "./pipe_rpcs.ts";

const BASE = "3ab41e45";

const BARE = "TextLineStream";
const LAYERS_MAIN = "bench/ceilings/layers.ts";

/** The steps from the bare program to Gyre. Each includes the earlier ones. */
const LAYERS = {
  "+ pipe": gyreAt(LAYERS_MAIN),
  "+ decode": gyreAt(LAYERS_MAIN, "decode"),
  "+ encode": gyreAt(LAYERS_MAIN, "decode", "encode"),
};

function cpuOf(
  what: string,
  count: number,
  measure: (variant: string, count: number) => Promise<Sample>,
): Benchmark {
  return {
    title: `${formatThousands(count)} ${what}.`,
    variants: [BASE, "gyre"],
    base: BASE,
    paired: true,
    async run(variant, scale) {
      const sample = await measure(variant, Math.ceil(count * scale));
      return Object.fromEntries(
        Object.entries(sample).filter(([name]) => /^(CPU|start-up)/.test(name)),
      );
    },
  };
}

export default {
  rounds: 40,
  benchmarks: {
    "echo": cpuOf("echo requests pumped", 200_000, pump),
    "one-at-a-time": cpuOf("echo requests, one at a time", 10_000, oneAtATime),
    "rpc-answered": cpuOf(
      "RPCs that get a reply, 1,000 in flight",
      60_000,
      (variant, count) =>
        answered(variant, count, { overtake: true, inFlight: 1000 }),
    ),
    "rpc-lost": cpuOf("RPCs that are lost and reaped", 60_000, reapedSoon),
    "layers": {
      ...cpuOf(
        "echo requests pumped, from a bare program to Gyre",
        200_000,
        pump,
      ),
      variants: [BARE, ...Object.keys(LAYERS), "gyre"],
      base: BARE,
      long: true,
    },
  },
  prepare() {
    nodes[BASE] = gyreAt(mainOf(BASE));
    Object.assign(nodes, LAYERS);
    return Promise.resolve({});
  },
} satisfies Suite;
