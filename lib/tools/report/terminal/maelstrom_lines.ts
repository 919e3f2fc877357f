/** The lines that scripts look for at the end of Maelstrom's output. */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import type { Grade } from "../../diagnosis/analysis/ending.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import { type CommandResult, runOf } from "./command_result.ts";

const UNKNOWN = "Errors occurred during analysis, but no anomalies found. ಠ~ಠ";
const INVALID = "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";
/**
 * Maelstrom's last line for each grade. After a crash, Maelstrom prints an
 * exception instead. Gyre prints the "invalid" line then, so that a script that
 * looks for it doesn't mistake the crash for a pass.
 */
const LAST_LINES: Readonly<Partial<Record<Grade, string>>> = {
  valid: "Everything looks good! ヽ(‘ー`)ノ",
  invalid: INVALID,
  failed: INVALID,
  unknown: UNKNOWN,
};

/** Returns the end of Maelstrom's `jepsen.log`: the text of `results.edn`, and the verdict. */
export function jepsenLog(edn: string, verdict: Summary["verdict"]): string {
  const prefix = `${timeNow()}{GMT}\tINFO\t[jepsen test runner] jepsen.core:`;
  return `${prefix} ${edn}\n\n${LAST_LINES[verdict]}\n`;
}

/** Formats the time as Jepsen's log does, such as "2026-12-26 04:39:53,123". */
function timeNow(): string {
  return new Date().toISOString().replace(/T(.*)\.(.*)Z/, " $1,$2");
}

/** Returns Maelstrom's last lines, if the result has a verdict and a stored run. */
export function maelstromLines(result: CommandResult): string[] {
  const last = LAST_LINES[result.ending.grade];
  const directory = runOf(result)?.stored?.directory;
  if (directory === undefined || last === undefined) return [];
  const results = join(realpathSync(directory), "results.edn");
  return [
    `INFO [${timeNow()}] jepsen results - jepsen.store Wrote ${results}`,
    "",
    last,
  ];
}
