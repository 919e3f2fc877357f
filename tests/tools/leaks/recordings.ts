/** The samples of real runs of `gyre leaks`. `deno task verify leaks --seeds 1 --record` stores them. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { type Held, idOf } from "../../../lib/tools/leaks/by_line/probes.ts";
import type { LineSample } from "../../../lib/tools/leaks/by_line/samples.ts";

const FOLDER = new URL("recordings/", import.meta.url);

/** Stores the samples of a run under the name of its node. Files lose their folders. */
export function record(name: string, store: string): void {
  const lines = readFileSync(`${store}/samples.jsonl`, "utf8").trim();
  const samples = lines.split("\n").map((line) =>
    JSON.parse(line, (key, value) => key === "file" ? basename(value) : value)
  );
  if (samples[0].live === undefined) return;
  mkdirSync(FOLDER, { recursive: true });
  const file = new URL(`${name.replace("/", "_")}.json.gz`, FOLDER);
  writeFileSync(file, gzipSync(JSON.stringify(samples), { level: 9 }));
}

/** Returns the samples by the name of their node, such as "go/table". */
export function recordings(): Map<string, LineSample[]> {
  return new Map(
    readdirSync(FOLDER).map((file) => [
      file.replace("_", "/").replace(".json.gz", ""),
      JSON.parse(
        gunzipSync(readFileSync(new URL(file, FOLDER))).toString(),
        (key, value) =>
          key === "live" || key === "control" ? byId(value) : value,
      ),
    ]),
  );
}

function byId(sites: Held[]) {
  return Object.fromEntries(sites.map((held) => [idOf(held.site), held]));
}
