/** Saves a run of `gyre leaks` to its directory. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringifyExact } from "../../util/exact_json.ts";
import { restrictFiles } from "../report/secrets/env_file.ts";
import { markFinished } from "../report/store/running.ts";
import { isLineSample, type LineSample } from "./by_line/samples.ts";
import { type EndedExperiment, leaksPage } from "./page.ts";
import type { Sample } from "./sample.ts";
import { FIX_FILE } from "./words.ts";

/**
 * Writes the results, the samples, the end of the node's log, and the report.
 */
export async function saveLeaks(
  directory: string,
  run: EndedExperiment,
): Promise<void> {
  const { stored, result, options } = run;
  const write = (name: string, lines: readonly string[]) =>
    writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
  // A result may quote messages with bigints, which `JSON.stringify` rejects.
  const plain: unknown = JSON.parse(stringifyExact(stored));
  write("results.json", [JSON.stringify(plain, undefined, 2)]);
  markFinished(directory);
  write("samples.jsonl", result.samples.map(formatSample));
  write(`node-logs/${options.nodeIds[0]}.log`, result.log);
  if (result.library) write(FIX_FILE, [result.library.details]);
  write("index.html", [await leaksPage(run)]);
  restrictFiles(directory, run.invocation.env);
}

/**
 * Formats a sample as a line of `samples.jsonl`, with its sites as arrays
 * instead of maps.
 */
function formatSample(sample: Sample | LineSample): string {
  if (!isLineSample(sample)) return JSON.stringify(sample);
  const { live, control } = sample;
  return JSON.stringify({
    ...sample,
    live: Object.values(live),
    control: control ? Object.values(control) : undefined,
  });
}
