/** The report on a made-up leak. */
import { join } from "node:path";
import {
  NO_WORDS,
  readTestCommand,
} from "../../../lib/commands/test_options/options.ts";
import { idOf } from "../../../lib/tools/leaks/by_line/probes.ts";
import {
  type EndedExperiment,
  leaksPage,
} from "../../../lib/tools/leaks/page.ts";
import type { LeakOptions } from "../../../lib/tools/leaks/sample.ts";
import type { LeakResult } from "../../../lib/tools/leaks/verdict.ts";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { byLine, leak, lineSample } from "./made_up.ts";

/** Returns the report on a result. It has no samples unless the result does. */
export function pageOf(
  bin: string,
  result: Omit<LeakResult, "samples" | "log"> & Partial<LeakResult>,
): Promise<string> {
  const program = { bin, args: [] };
  const options = {
    ...readTestCommand({}, NO_WORDS, program).options,
    seed: 1,
  };
  const load = createWorkload("echo", options) as LeakOptions["load"];
  return leaksPage({
    stored: { text: [] } as unknown as EndedExperiment["stored"],
    result: { samples: [], log: [], ...result },
    options: { ...options, load },
    invocation: { gyre: "gyre", program: undefined, startedMs: Infinity },
    shown: "store",
    repeat: "",
  });
}

/** Writes a node into a folder, and returns a report in which its five lines grow to large numbers. */
export function leakReport(folder: string): Promise<string> {
  const file = join(folder, "leaky.py");
  Deno.writeTextFileSync(file, "table = {}\n".repeat(5));
  const sites = [1, 2, 3, 4, 5].map((line) => (
    { file, line, objects: 100, bytes: 1000 }
  ));
  const samples = [1, 70_000].map((rounds) => {
    const live = Object.fromEntries(sites.map((site) => [
      idOf(site),
      { site, objects: rounds, bytes: 2000 * rounds / site.line },
    ]));
    return lineSample({ rounds, live });
  });
  return pageOf(file, {
    verdict: leak(),
    samples,
    byLine: byLine({ question: "lost", sites }),
  });
}
