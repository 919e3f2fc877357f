/** Runs a command of any checkout of Gyre, and records its runs. */
import { pathToFileURL } from "node:url";
import { timeGyre, type TimingOptions } from "../time_gyre.ts";
import { type RecordedRun, RUNS_VARIABLE } from "./recorded_run.ts";

const OPEN_MACHINE = "lib/tools/process/open_machine.ts";

/** The CPU time of a command, or of a part of it, and the runs in that time. */
export interface Recording {
  cpuMs: number;
  runs: RecordedRun[];
}

/** Returns the import map of a checkout, changed so that it loads `recording_machine.ts`. */
function importMapFor(main: string): object {
  const checkout = pathToFileURL(main);
  const config = Deno.readTextFileSync(new URL("deno.json", checkout));
  const packages: Record<string, string> = JSON.parse(config).imports;
  // Unlike `deno.json`, an import map needs a second entry for a package's modules.
  const modules = Object.entries(packages).map((
    [name, specifier],
  ) => [`${name}/`, `${specifier.replace(":", ":/")}/`]);
  const original = new URL(OPEN_MACHINE, checkout).href;
  const standIn = import.meta.resolve("./recording_machine.ts");
  return {
    imports: {
      ...packages,
      ...Object.fromEntries(modules),
      [original]: standIn,
    },
    scopes: {
      [standIn]: { [import.meta.resolve(`../../${OPEN_MACHINE}`)]: original },
    },
  };
}

/**
 * Runs a command, and returns its runs in the order in which they have ended.
 *
 * @throws The command has an unexpected exit code, or no run in virtual time.
 */
export async function record(
  args: readonly string[],
  options: TimingOptions & { main: string },
): Promise<Recording> {
  const folder = Deno.makeTempDirSync({ prefix: "bench-runs-" });
  const [importMap, runsFile] = [
    `${folder}/imports.json`,
    `${folder}/runs.jsonl`,
  ];
  try {
    Deno.writeTextFileSync(
      importMap,
      JSON.stringify(importMapFor(options.main)),
    );
    Deno.writeTextFileSync(runsFile, "");
    const { cpuMs, stderr } = await timeGyre(args, {
      ...options,
      denoFlags: [`--import-map=${importMap}`],
      env: { ...options.env, [RUNS_VARIABLE]: runsFile },
    });
    const lines = Deno.readTextFileSync(runsFile).split("\n").slice(0, -1);
    if (lines.length === 0) throw new Error(`no run was recorded:\n${stderr}`);
    return { cpuMs, runs: lines.map((line) => JSON.parse(line)) };
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}
