/** Each figure in a verdict's headline is true of the chart in its report. */
import { assert } from "@std/assert";
import { isLineSample } from "../../../lib/tools/leaks/by_line/samples.ts";
import { findPlateau } from "../../../lib/tools/leaks/by_size/growth.ts";
import { chartsOf } from "../../../lib/tools/leaks/charts.ts";
import type { Curve } from "../../../lib/tools/leaks/line_chart.ts";
import { Random } from "../../../lib/util/random.ts";
import { byForm, seed } from "../../support/form.ts";
import { experiment } from "../../support/leaks/experiment.ts";
import type { Program } from "../../support/leaks/fake_machine.ts";
import { PLAIN, programOf } from "../../support/leaks/fake_nodes.ts";
import { test } from "../../support/permissions.ts";
import { sample } from "../../support/leaks/made_up.ts";

/** Returns the rise of a curve in kB from its first point to its last, in bytes. */
function riseOf({ points }: Curve): number {
  return 1000 * (points.at(-1)![1] - points[0]![1]);
}

/** Runs a node, and returns its headline, its chart's curves, and the counts of a question. */
async function run(program: Program, random: Random) {
  const setting = { nodes: 2, tableLimit: 100, isSampled: random.chance(0.3) };
  const result = await experiment(program, setting);
  const lost = result.samples.filter(isLineSample)
    .filter(({ question }) => question === "lost");
  return {
    headline: result.text.split("\n")[0]!,
    curves: chartsOf(result)[0]!.curves,
    gainOf: (name: "unanswered" | "rpcs") =>
      lost.at(-1)![name] - lost[0]![name],
  };
}

test("figures: a pass's curve rises by less than its bound, whatever data, warm-up and timeouts the nodes have", async () => {
  const random = new Random(seed, "passes");
  for (let i = 0; i < byForm(2, 40); i++) {
    const node = programOf({
      ...PLAIN,
      spreads: random.pick(["once", "batches"] as const),
      deadlineMs: random.pick([1000, 20_000]),
      valueBytes: random.pick([8, 300]),
      electionBytes: random.pick([0, 40]),
    });
    // Each timeout adds a little to a new site, as a compiler's warm-up does.
    const warmingUp: Program = (host) => {
      const handle = node(host);
      let line = 100;
      return (body, src) => {
        if (body.isRepeated) {
          host.heap.allocate({ file: "a", line: line++ }, 90);
        }
        handle(body, src);
      };
    };
    const { headline, curves, gainOf } = await run(warmingUp, random);
    const [, each, perRpc = each] =
      /^No leak: .*less than (\d+) bytes? each(?:, or (\d+))?/.exec(headline) ??
        [];
    const rise = riseOf(curves.find(({ label }) => label.startsWith("lost"))!);
    const text = `seed ${seed}: a rise of ${rise} bytes, but ${headline}`;
    assert(rise < Number(each) * gainOf("unanswered"), text);
    assert(perRpc === each || rise < Number(perRpc) * gainOf("rpcs"), text);
  }
});

test("figures: a leak's curves rise by its amount for each lost RPC", async () => {
  const random = new Random(seed, "leaks");
  for (let i = 0; i < byForm(2, 20); i++) {
    const node = programOf({
      ...PLAIN,
      spreads: "once",
      leak: random.pick(["callback", "table-entry", "library"] as const),
      leakBytes: random.pick([100, 300]),
    });
    const { headline, curves, gainOf } = await run(node, random);
    const [, each] = /no reply leaves ([\d,]+) bytes/.exec(headline) ?? [];
    const rise = curves.reduce((sum, curve) => sum + riseOf(curve), 0);
    const ratio = rise / gainOf("rpcs") / Number(each?.replace(",", ""));
    const text = `seed ${seed}: a rise of ${rise} bytes, but ${headline}`;
    assert(Math.abs(ratio - 1) < 0.01, text);
  }
});

Deno.test("figures: the bound of a pass by size includes the garbage in its last sample", () => {
  for (const garbage of [0, 1e6, 9e6]) {
    const samples = Array.from(
      { length: 401 },
      (_, i) => sample({ ms: 1000 * i, bytes: i < 400 ? 5e6 : 5e6 + garbage }),
    );
    assert(findPlateau(samples)!.visibleBytes > garbage);
  }
});
